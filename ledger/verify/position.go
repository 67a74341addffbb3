package verify

import (
	"errors"
	"io"

	"xinqiao/ledger/checkpoint"
)

// errNoEntries reports a file that a time-stamp cannot date.
var errNoEntries = errors.New("a citizen's certificate or a fork file proves no ledger entry, so it cannot be dated")

// A Position is the place of a file's entries in the ledger.
type Position struct {
	Checkpoint checkpoint.Checkpoint // under which the file proves them
	Newest     uint64                // the highest of their indices
}

// ReadPosition reads the position of an evidence file, a printable statement or a response certificate. It verifies
// nothing. The error is errNoEntries, ErrNotZip or a *Failure, unless reading fails.
func ReadPosition(file io.ReaderAt, size int64) (Position, error) {
	fork, forkErr := forkIn(file, size)
	page, pageErr := certificateIn(file, size)
	if err := errors.Join(forkErr, pageErr); err != nil {
		return Position{}, err
	}
	if isResponseCertificate(page) {
		var f responseFile
		if err := f.openPage(page); err != nil {
			return Position{}, err
		}
		return f.position()
	}
	if fork != nil || page != nil {
		return Position{}, errNoEntries
	}
	var v verifier
	if err := v.openFile(file, size); err != nil {
		return Position{}, err
	}
	return v.archive.position()
}

func (a archive) position() (Position, error) {
	var m Manifest
	if err := strictJSON(a.files[fileManifest], &m); err != nil {
		return Position{}, fail(ReasonManifest, fileManifest, "%w", err)
	}
	head, err := checkpoint.Parse(a.files[fileCheckpoint])
	if err != nil {
		return Position{}, fail(ReasonCheckpoint, fileCheckpoint, "%w", err)
	}
	switch {
	case m.Range != nil && m.Range.First < m.Range.Next:
		return Position{head.Checkpoint, m.Range.Next - 1}, nil
	case len(m.Entries) > 0 && ascending(m.Entries):
		return Position{head.Checkpoint, m.Entries[len(m.Entries)-1]}, nil
	}
	return Position{}, fail(ReasonManifest, fileManifest, "the entry list is missing or out of order")
}
