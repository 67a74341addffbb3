package export

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/lookup"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/quality"
)

// itemFile is the file of one item. It is loaded again when its hash file is rewritten.
type itemFile struct {
	Table
	item   *source.Mapping
	office source.Office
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
	modified time.Time        // modification time of the export
	file     *source.FileLoad // for swap
	large    bool
	err      error // why this version cannot be parsed; then index is nil
	index    *source.Index
}

// has reports whether s is the result of loading the content with this hash, and need not be loaded again.
func (s *snapshot) has(hash gm.Digest) bool {
	return s != nil && s.hash == hash && (s.err != nil || s.usable())
}

// AsOf returns the time of the data of a usable snapshot.
func (s *snapshot) asOf() time.Time { return source.EarlierTime(s.modified, s.index.StatedTime()) }

// noteOrigin tells the request which data it reads.
func (s *snapshot) noteOrigin(ctx context.Context) {
	origin := lookup.OriginOf(ctx)
	origin.Version = s.version.String()
	origin.Stated = s.index.StatedTime()
}

func (s *snapshot) usable() bool { return s != nil && s.err == nil && !s.index.Damaged.Load() }

// closeUnless closes the index of s unless other shares it. Either may be nil.
func (s *snapshot) closeUnless(other *snapshot) {
	if s != nil && s.index != nil && (other == nil || other.index != s.index) {
		s.index.Close()
	}
}

func (x *itemFile) errorf(format string, args ...any) error {
	return source.Unusable(fmt.Errorf("%s: %w", x.File, fmt.Errorf(format, args...)))
}

// read calls lookup with the version that the hash file names. While a new export is written or indexed, that is the
// previous one.
func (x *itemFile) read(lookup func(*snapshot) error) error {
	if err := x.refresh(); err != nil {
		return err
	}
	x.reading.RLock()
	defer x.reading.RUnlock()
	switch s := x.loaded.Load(); {
	case s == nil: // closed meanwhile
		return source.ErrCircuitOpen
	case s.err != nil:
		return s.err
	default:
		return lookup(s)
	}
}

func (x *itemFile) findAll(ctx context.Context, id string) (found source.RecordSet, err error) {
	err = x.read(func(s *snapshot) error {
		s.noteOrigin(ctx)
		rows, doubt, err := s.index.Lookup(x.item.Keys(id), lookup.Name(ctx))
		found = source.RecordSet{AsOf: s.asOf(), Evidence: source.IndexEvidence(doubt)}
		found.Gaps = s.index.Gaps
		found.Intact = true
		for _, at := range rows {
			if at.Line == s.index.LastLine {
				found.Intact = false // a partial file may end within this row
			}
			found.Records = append(found.Records, x.record(s, id, at))
		}
		return err
	})
	return found, err
}

func (x *itemFile) record(s *snapshot, id string, at source.IndexedRow) source.Record {
	found := source.Record{Subject: id, Values: map[exchange.Field]string{}, Line: at.Line, Columns: x.Fields,
		Status: at.Status}
	for i, f := range x.item.Fields {
		found.Values[f.Name] = at.Values[i]
	}
	if fields := len(x.item.Fields); len(at.Values) > fields {
		found.BirthDate = at.Values[fields]
	}
	return found
}

func (x *itemFile) report() quality.Report { return x.reportOf(x.loaded.Load()) }

func (x *itemFile) reportOf(s *snapshot) quality.Report {
	if s == nil || s.err != nil {
		return quality.Report{}
	}
	r := s.index.CurrentReport()
	r.AsOf = s.asOf()
	if r.WarningKey = x.warning.Load(); r.WarningKey != nil {
		r.Warning = r.WarningKey.Error()
	}
	return r
}
