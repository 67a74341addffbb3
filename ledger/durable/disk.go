package durable

// Disk describes a file system.
type Disk struct {
	Free uint64 // bytes available to an unprivileged user
	Type int64  // f_type of statfs(2); zero on Windows
}
