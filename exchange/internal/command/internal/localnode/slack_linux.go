package localnode

import (
	"syscall"
	"time"
)

// relaxTimers lets the kernel delay this process's timers by a millisecond, the resolution of Go's own on an idle
// process. Otherwise the runtime's monitor thread polls every 20 µs after each wake-up, which costs a quiet node a
// tenth of its CPU. It has no effect in a program that is linked with cgo.
func relaxTimers() {
	_, _, _ = syscall.AllThreadsSyscall(syscall.SYS_PRCTL, syscall.PR_SET_TIMERSLACK, uintptr(time.Millisecond), 0)
}
