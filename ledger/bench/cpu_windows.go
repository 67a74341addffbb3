package bench

import (
	"syscall"
	"time"
)

// processCPU is what this process has used so far.
func processCPU() time.Duration {
	var created, exited, kernel, user syscall.Filetime
	self, err := syscall.GetCurrentProcess()
	if err != nil || syscall.GetProcessTimes(self, &created, &exited, &kernel, &user) != nil {
		return 0
	}
	high := time.Duration(kernel.HighDateTime) + time.Duration(user.HighDateTime)
	return 100 * (high<<32 + time.Duration(kernel.LowDateTime) + time.Duration(user.LowDateTime))
}
