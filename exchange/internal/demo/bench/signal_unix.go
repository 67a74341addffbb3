//go:build unix

package bench

import "syscall"

// ProfileSignal tells a benchmark node to start profiling.
const ProfileSignal = syscall.SIGUSR1
