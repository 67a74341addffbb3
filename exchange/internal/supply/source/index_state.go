package source

import (
	"io"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange/internal/supply/source/internal/diskmap"
	"xinqiao/exchange/internal/supply/source/internal/profile"
	"xinqiao/exchange/internal/supply/source/quality"
)

// indexState is the part of a finished index that is not in its rows.
type indexState struct {
	Report                 quality.Report
	Rows, Stated, LastLine int
	Quarantine, Doubtful   suspects
	Profile                *profile.Profile
	Day                    string
	Unidentified           unidentifiedRows
	Counted                bool
	StatedTime             time.Time
	Gaps                   []Gap
}

// StoredSize returns about how many bytes save writes.
func (x *Index) StoredSize() int64 { return x.rows.Size() }

// Save writes the finished index of an export. wrap encrypts its key.
func (x *Index) Save(w io.Writer, e gm.Engine, wrap func(key []byte) ([]byte, error)) error {
	return x.rows.Save(w, e, wrap, indexState{x.Report, x.Size.Rows, x.Size.Stated, x.LastLine, x.quarantine,
		x.doubtful, x.Size.load.Profile, x.day, x.unidentified, x.Size.counted, x.Size.load.stated, x.Gaps})
}

// LoadIndex opens a file that save has written. unwrap decrypts its key.
func LoadIndex(item *Mapping, path string, e gm.Engine, unwrap func(wrapped []byte) ([]byte, error)) (*Index, error) {
	var s indexState
	rows, err := diskmap.Load(path, e, unwrap, &s)
	if err != nil {
		return nil, err
	}
	size := LoadSize{Rows: s.Rows, Stated: s.Stated, counted: s.Counted,
		load: &measuredLoad{Profile: s.Profile, stated: s.StatedTime}}
	return &Index{Mapping: item, rows: rows, Report: s.Report, Size: size,
		LastLine: s.LastLine, quarantine: s.Quarantine, doubtful: s.Doubtful, day: s.Day,
		unidentified: s.Unidentified, Gaps: s.Gaps}, nil
}
