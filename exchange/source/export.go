package source

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/lookup"
)

// export is the file of one item. It is loaded again when its hash file is rewritten.
type export struct {
	Table
	item   *mapping
	office Office
	cache  *IndexCache // may be nil
	path   string

	loading         sync.Mutex // held while the files are examined; protects the next three fields
	running, failed *attempt
	closed          bool
	background      sync.WaitGroup

	reading sync.RWMutex // shared during a lookup, so that its version stays open
	loaded  atomic.Pointer[snapshot]
	warning atomic.Pointer[exchange.Message] // why loaded is not the file's present content
}

// snapshot is one version of an export. It is immutable.
type snapshot struct {
	version
	modified time.Time // modification time of the export
	file     *fileLoad // for swap
	large    bool
	err      error // why this version cannot be parsed; then index is nil
	index    *index
}

// has reports whether s is the result of loading the content with this hash, and need not be loaded again.
func (s *snapshot) has(hash gm.Digest) bool {
	return s != nil && s.hash == hash && (s.err != nil || s.usable())
}

// asOf returns the time of the data of a usable snapshot.
func (s *snapshot) asOf() time.Time { return earlierTime(s.modified, s.index.statedTime()) }

// noteOrigin tells the request which data it reads.
func (s *snapshot) noteOrigin(ctx context.Context) {
	origin := lookup.OriginOf(ctx)
	origin.Version = s.version.String()
	origin.Stated = s.index.statedTime()
}

func (s *snapshot) usable() bool { return s != nil && s.err == nil && !s.index.damaged.Load() }

// closeUnless closes the index of s unless other shares it. Either may be nil.
func (s *snapshot) closeUnless(other *snapshot) {
	if s != nil && s.index != nil && (other == nil || other.index != s.index) {
		s.index.close()
	}
}

func (x *export) errorf(format string, args ...any) error {
	return unusable(fmt.Errorf("%s: %w", x.File, fmt.Errorf(format, args...)))
}

// read calls lookup with the version that the hash file names. While a new export is written or indexed, that is the
// previous one.
func (x *export) read(lookup func(*snapshot) error) error {
	if err := x.refresh(); err != nil {
		return err
	}
	x.reading.RLock()
	defer x.reading.RUnlock()
	switch s := x.loaded.Load(); {
	case s == nil: // closed meanwhile
		return ErrResting
	case s.err != nil:
		return s.err
	default:
		return lookup(s)
	}
}

func (x *export) findAll(ctx context.Context, id string) (found recordSet, err error) {
	err = x.read(func(s *snapshot) error {
		s.noteOrigin(ctx)
		rows, doubt, err := s.index.lookup(x.item.keys(id), lookup.Name(ctx))
		found = recordSet{asOf: s.asOf(), evidence: indexEvidence(doubt)}
		found.gaps = s.index.gaps
		found.intact = true
		for _, at := range rows {
			if at.line == s.index.lastLine {
				found.intact = false // a partial file may end within this row
			}
			found.records = append(found.records, x.record(s, id, at))
		}
		return err
	})
	return found, err
}

func (x *export) record(s *snapshot, id string, at indexed) record {
	found := record{subject: id, values: map[exchange.Field]string{}, line: at.line, columns: x.Fields,
		status: at.status}
	for i, f := range x.item.Fields {
		found.values[f.Name] = at.values[i]
	}
	if fields := len(x.item.Fields); len(at.values) > fields {
		found.birthDate = at.values[fields]
	}
	return found
}

func (x *export) report() Report { return x.reportOf(x.loaded.Load()) }

func (x *export) reportOf(s *snapshot) Report {
	if s == nil || s.err != nil {
		return Report{}
	}
	r := s.index.currentReport()
	r.AsOf = s.asOf()
	if r.WarningKey = x.warning.Load(); r.WarningKey != nil {
		r.Warning = r.WarningKey.Error()
	}
	return r
}
