// Package logs carries a program's log to standard error. It never lets the reader of the log stop the program, and
// tells systemd's journal the priority of each line.
package logs

import (
	"bytes"
	"fmt"
	"io"
)

// A priority orders lines by importance, lowest first.
type priority int

const (
	debug priority = iota
	info
	warning
	failure
	priorities // their number
)

// String returns the name that log_level has for p.
func (p priority) String() string { return [priorities]string{"debug", "info", "warn", "error"}[p] }

// syslog returns the severity of RFC 5424.
func (p priority) syslog() int { return [priorities]int{7, 6, 4, 3}[p] }

// priorityOf classifies a record of slog's JSON handler, or a plain message of a command.
func priorityOf(text []byte) priority {
	if bytes.HasPrefix(text, []byte("xinqiao: ")) {
		return failure
	}
	if bytes.HasPrefix(text, []byte("warning: ")) {
		return warning
	}
	// The level follows the time, so no text of the record can come before it.
	_, level, _ := bytes.Cut(text, []byte(`","level":"`))
	switch {
	case bytes.HasPrefix(level, []byte("DEBUG")):
		return debug
	case bytes.HasPrefix(level, []byte("WARN")):
		return warning
	case bytes.HasPrefix(level, []byte("ERROR")):
		return failure
	}
	return info
}

// Journal returns a writer that starts each line with its priority, as sd-daemon(3) specifies. Each write must be one
// record or message.
func Journal(w io.Writer) io.Writer { return journal{w} }

type journal struct{ out io.Writer }

func (j journal) Write(text []byte) (int, error) {
	severity := priorityOf(text).syslog()
	var marked []byte
	for line := range bytes.Lines(text) {
		marked = fmt.Appendf(marked, "<%d>%s", severity, line)
	}
	if _, err := j.out.Write(marked); err != nil {
		return 0, err
	}
	return len(text), nil
}
