//go:build !testhooks

package main

import "context"

// withTestHooks adds nothing to a released program.
func withTestHooks(ctx context.Context) context.Context { return ctx }
