package verify

import (
	"fmt"
	"io"
	"time"
)

// progressEvery is how often whoever waits is told how far it is.
const progressEvery = 5 * time.Second

// ProgressTo returns an Options.Progress that tells a person, in lines that begin with prefix.
func ProgressTo(w io.Writer, prefix string, clock func() time.Time) func(done, total uint64) {
	return ProgressAs(w, prefix, ProgressFormat, clock)
}

// ProgressFormat is the line that ProgressTo prints: the entries done, all entries, and the time left.
const ProgressFormat = "%d of %d entries, %s to go\n"

// ProgressAs is ProgressTo with a translation of ProgressFormat.
func ProgressAs(w io.Writer, prefix, format string, clock func() time.Time) func(done, total uint64) {
	var started, said time.Time
	var before uint64 // done when it started: what comes in front of the entries takes time of its own
	return func(done, total uint64) {
		now := clock()
		if started.IsZero() {
			started, said, before = now, now, done
		}
		if now.Sub(said) < progressEvery || done <= before {
			return
		}
		said = now
		left := time.Duration(float64(now.Sub(started)) / float64(done-before) * float64(total-done))
		fmt.Fprintf(w, "%s"+format, prefix, done, total, left.Round(time.Second))
	}
}
