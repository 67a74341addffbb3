//go:build !linux

package main

import "log/slog"

func hide(log *slog.Logger) { log.Warn("this process can be dumped and traced") }
