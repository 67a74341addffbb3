//go:build !linux

package trial

import (
	"context"
	"errors"
	"os"
	"os/exec"
)

var errNeedsLinux = errors.New("a node needs Linux")

func startDetached(*exec.Cmd, *os.File) error { return errNeedsLinux }

func locked(string) bool { return false }

func listenerPID(string) (int, error) { return 0, errNeedsLinux }

func stopProcess(context.Context, string) error { return errNeedsLinux }
