package operate

import (
	"log/slog"

	"golang.org/x/sys/unix"
)

// hide keeps the keys out of core dumps, debuggers of the same user, and the swap
// where the limits allow it. What is refused is said and does not stop the agent.
func hide(log *slog.Logger) {
	if err := unix.Prctl(unix.PR_SET_DUMPABLE, 0, 0, 0, 0); err != nil {
		log.Warn("this process can be dumped and traced", "err", err)
	}
	// With a limit, memory that is needed later could not be had and the process
	// would die of it.
	var limit unix.Rlimit
	if err := unix.Getrlimit(unix.RLIMIT_MEMLOCK, &limit); err != nil || limit.Cur != unix.RLIM_INFINITY {
		log.Warn("memory is not locked: run without swap, or with LimitMEMLOCK=infinity")
		return
	}
	if err := unix.Mlockall(unix.MCL_CURRENT | unix.MCL_FUTURE); err != nil {
		log.Warn("memory is not locked: run without swap", "err", err)
		return
	}
	log.Info("memory is locked")
}
