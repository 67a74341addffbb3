package bench

import "syscall"

// ProfileSignal cannot be sent on Windows, where nodes do not run.
const ProfileSignal = syscall.SIGTRAP
