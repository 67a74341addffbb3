//go:build !linux

package demo

import "syscall"

// Nodes run only on Linux. These declarations let the other commands build elsewhere.

const continueSignal = syscall.Signal(0)

func childAttributes() *syscall.SysProcAttr { return nil }
