// Package realtime reads the system's clock, for what the node's own clock cannot tell: how long work takes, and how
// the file system stamps files.
package realtime

import "time"

// A Stopwatch measures elapsed time. The zero value has run for ever.
type Stopwatch struct{ started time.Time }

// Start returns a running Stopwatch.
func Start() Stopwatch { return Stopwatch{time.Now()} }

// Elapsed returns the time since Start.
func (s Stopwatch) Elapsed() time.Duration { return time.Since(s.started) }

// Until returns the time until a context's deadline or a file's time stamp.
func Until(t time.Time) time.Duration { return time.Until(t) }
