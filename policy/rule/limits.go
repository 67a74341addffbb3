package rule

import (
	"fmt"

	"xinqiao/exchange"
	authorities "xinqiao/policy/authority"
)

// Limits of what a department or the authority publishes.
const (
	MaxFile     = 32 << 10 // bytes of a rule, a matter definition or the restrictions
	MaxFiles    = 2000     // rules, or matter definitions, of one department
	MaxText     = 3 << 20  // bytes of all those files
	MaxBaseline = 1 << 20  // bytes
	// MaxWhole bounds an encoded bundle in parts together with its files, in bytes.
	MaxWhole = MaxText + 1<<19
)

// ErrTooLarge reports files that are too many or too large together. It wraps ErrBundle.
var ErrTooLarge = fmt.Errorf("%w: too large", ErrBundle)

// maxUndividedFiles bounds the files of a bundle that stands in one entry.
const maxUndividedFiles = 256

// TextSize returns the bytes of all files.
func TextSize(files map[string][]byte) (size int) {
	for _, text := range files {
		size += len(text)
	}
	return size
}

// FitsOneEntry reports whether a baseline or bundle may have these files without standing in parts,
// provided that its encoding is within MaxBundle.
func FitsOneEntry(files map[string][]byte) bool {
	return len(files) <= maxUndividedFiles && len(files[RosterFile]) <= authorities.MaxSize &&
		len(exchange.Typed(files[BaselineFile])) <= MaxFile
}

func tooLarge(name string, size, limit int) *Error {
	return &Error{File: name, Msg: fmt.Sprintf("%d bytes are over the limit of %d", size, limit)}
}
