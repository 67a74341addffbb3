package source

import (
	"io"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange/source/internal/diskmap"
	"xinqiao/exchange/source/internal/profile"
)

// indexState is the part of a finished index that is not in its rows.
type indexState struct {
	Report                 Report
	Rows, Stated, LastLine int
	Quarantine, Doubtful   suspects
	Profile                *profile.Profile
	Day                    string
	Unidentified           unidentifiedRows
	Counted                bool
	StatedTime             time.Time
	Gaps                   []gap
}

// storedSize returns about how many bytes save writes.
func (x *index) storedSize() int64 { return x.rows.Size() }

// save writes the finished index of an export. wrap encrypts its key.
func (x *index) save(w io.Writer, e gm.Engine, wrap func(key []byte) ([]byte, error)) error {
	return x.rows.Save(w, e, wrap, indexState{x.report, x.size.rows, x.size.stated, x.lastLine, x.quarantine,
		x.doubtful, x.size.load.Profile, x.day, x.unidentified, x.size.counted, x.size.load.stated, x.gaps})
}

// loadIndex opens a file that save has written. unwrap decrypts its key.
func loadIndex(item *mapping, path string, e gm.Engine, unwrap func(wrapped []byte) ([]byte, error)) (*index, error) {
	var s indexState
	rows, err := diskmap.Load(path, e, unwrap, &s)
	if err != nil {
		return nil, err
	}
	size := loadSize{rows: s.Rows, stated: s.Stated, counted: s.Counted,
		load: &measuredLoad{Profile: s.Profile, stated: s.StatedTime}}
	return &index{item: item, rows: rows, report: s.Report, size: size,
		lastLine: s.LastLine, quarantine: s.Quarantine, doubtful: s.Doubtful, day: s.Day,
		unidentified: s.Unidentified, gaps: s.Gaps}, nil
}
