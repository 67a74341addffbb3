//go:build !linux

package operate

import "log/slog"

func hide(log *slog.Logger) { log.Warn("this process can be dumped and traced") }
