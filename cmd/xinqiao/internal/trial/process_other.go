//go:build !linux

package trial

import (
	"context"
	"errors"
	"os/exec"
)

var errNeedsLinux = errors.New("a node needs Linux")

func startDetached(*exec.Cmd) error { return errNeedsLinux }

func stopProcess(context.Context, string) error { return errNeedsLinux }
