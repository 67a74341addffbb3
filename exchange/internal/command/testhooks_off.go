//go:build !testhooks

package command

import "context"

// withTestHooks adds nothing to a released program.
func withTestHooks(ctx context.Context) context.Context { return ctx }
