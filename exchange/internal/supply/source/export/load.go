package export

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/internal/diskmap"
	"xinqiao/exchange/internal/supply/source/internal/realtime"
	"xinqiao/exchange/internal/supply/source/quality"
	"xinqiao/exchange/internal/supply/table"
)

// version is what a hash file says.
type version struct {
	hash   gm.Digest
	hashed time.Time // modification time of the hash file
}

func (v version) String() string { return fmt.Sprintf("%x %d", v.hash[:], v.hashed.UnixNano()) }

func (v version) equal(other version) bool {
	return v.hash == other.hash && v.hashed.Equal(other.hashed)
}

// readHash reads the hash file. empty is true if it has no content, as while a shell waits for the hash.
func (x *itemFile) readHash() (v version, empty bool, err error) {
	f, err := os.Open(x.path + ".sm3")
	if errors.Is(err, os.ErrNotExist) {
		err = fmt.Errorf("%w: write it with xinqiao sm hash FILE > FILE.sm3", err)
	}
	if err != nil {
		return v, false, err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return v, false, err
	}
	raw, err := io.ReadAll(io.LimitReader(f, 64<<10))
	if err != nil {
		return v, false, err
	}
	text := exchange.Typed(raw)
	if n, err := hex.Decode(v.hash[:], text[:min(len(text), 2*gm.HashSize)]); err != nil || n != gm.HashSize {
		return v, len(raw) == 0, x.errorf("its .sm3 file does not begin with a hexadecimal SM3 hash in ASCII")
	}
	v.hashed = info.ModTime()
	return v, false, nil
}

// load reads version v. Content that cannot be parsed gives a snapshot with an error. An error of load itself says
// that the version could not be read now. If previous has the same content, only the time is new.
func (x *itemFile) load(ctx context.Context, v version, previous *snapshot) (*snapshot, error) {
	file, modified, done, err := x.openVerified(ctx, v.hash)
	if err == nil {
		defer done()
	}
	if previous.has(v.hash) && (err != nil || previous.index.HoldsOn(modified)) {
		return previous.redelivered(v, modified, x.item), ctx.Err()
	}
	if err != nil {
		return nil, err
	}
	comparison := x.comparison(v.hash, modified)
	comparison.Order = source.NewRowOrder(x.item, x.office)
	defer comparison.Order.Close()
	damaged := previous != nil && previous.hash == v.hash // or it would have been kept above
	index, err := x.cache.index(ctx, x, file, v.hash, !damaged && comparison.HasRecord(),
		func() (*source.Index, error) { return x.parse(ctx, file, comparison.Order) })
	next := &snapshot{version: v, modified: modified, large: x.isLarge(file.size), index: index}
	switch {
	case err == nil:
		if next.file, err = comparison.Run(index.Size); err != nil {
			index.Close()
			return nil, err
		}
	case errors.Is(file.err, errChanged):
		return nil, x.errorf("%w", file.err)
	case file.err != nil, ctx.Err() != nil:
		return nil, err
	case errors.Is(err, diskmap.ErrStorage):
		return nil, fmt.Errorf("%s: %w: %w", x.File, source.ErrIndexFile, err)
	default:
		next.err = x.errorf("%w", err)
	}
	return next, nil
}

// redelivered returns s for another delivery of its content. modified is zero if the file could not be read.
func (s *snapshot) redelivered(v version, modified time.Time, item *source.Mapping) *snapshot {
	next := *s
	next.version = v
	if !modified.IsZero() {
		next.modified = modified
	}
	if next.err == nil {
		next.file = new(*s.index.Size.File()) // the owner may have accepted it
		next.file.Modified = next.modified
		next.file.Day = item.DayOf(next.asOf())
	}
	return &next
}

// openVerified opens the export if it has the given hash. The caller calls done to close it.
func (x *itemFile) openVerified(ctx context.Context, hash gm.Digest) (
	file *pinnedFile, modified time.Time, done func() error, err error) {
	f, err := os.Open(x.path)
	if err != nil {
		return nil, modified, nil, err
	}
	defer func() {
		if err != nil {
			_ = f.Close() // it was only read
		}
	}()
	info, err := f.Stat()
	if err != nil {
		return nil, modified, nil, err
	}
	if err := table.CheckSize(f, info.Size()); err != nil {
		return nil, modified, nil, x.errorf("%w", err)
	}
	if realtime.Until(info.ModTime()) > source.ClockSkew && info.ModTime().Sub(x.office.Clock()) > source.ClockSkew {
		return nil, modified, nil, x.errorf("it was modified in the future: correct the clock of the exporting host")
	}
	h := x.office.Engine.NewHash()
	file, err = pin(ctx, f, info.Size(), h)
	if errors.Is(err, errChanged) || err == nil && gm.Digest(h.Sum(nil)) != hash {
		err = x.errorf("it does not match %s.sm3: write the hash after the export is complete", x.File)
	}
	if err == nil && x.office.UseExport != nil {
		err = x.office.UseExport(x.item.Item, hash, info.ModTime())
	}
	if err != nil {
		return nil, modified, nil, err
	}
	file.modified = info.ModTime()
	return file, info.ModTime(), f.Close, nil
}

// parse indexes the rows with their mapped cells. Its errors quote no cell.
func (x *itemFile) parse(ctx context.Context, file *pinnedFile, order *source.RowOrder) (*source.Index, error) {
	x.item.ForgetFamilies()
	var asOf time.Time
	return source.WithHindsight(func() (*source.Index, error) {
		index, err := x.parseOnce(ctx, file, order, asOf)
		if err != nil || index.HoldsOn(file.modified) {
			return index, err
		}
		asOf = source.EarlierTime(file.modified, index.StatedTime()) // a footer may state it
		index.Close()
		return nil, source.ErrReadAgain
	})
}

// parseOnce judges the rows' end dates at AsOf or, if that is zero, at the time that the start of the file shows.
func (x *itemFile) parseOnce(
	ctx context.Context, file *pinnedFile, order *source.RowOrder, asOf time.Time,
) (*source.Index, error) {
	if err := order.Restart(); err != nil {
		return nil, err
	}
	index, err := source.NewIndex(x.item, x.Subject, x.item.Contract.FieldColumns, x.office, true)
	if err != nil {
		return nil, err
	}
	defer index.EndBuild()
	index.Order = order
	rows := fileReader{itemFile: x, file: file, subjects: index.Subjects}
	rows.begin = func(stated time.Time) { index.SetTime(cmp.Or(asOf, source.EarlierTime(file.modified, stated))) }
	yieldRow := source.RowYielder(ctx)
	err = rows.each(func(r source.Row) error {
		yieldRow()
		return index.Add(r)
	})
	if err != nil {
		return nil, err
	}
	if err := rows.eachUndeclared(index.NoteOtherSheet); err != nil {
		return nil, err
	}
	index.Report.Skipped = rows.skipped
	if err := index.Finish(ctx, rows.state); err != nil {
		return nil, err
	}
	return index, nil
}

func (v version) describe(r quality.Report, modified time.Time) source.Load {
	return source.Load{Report: r, Version: v.String(), Hash: v.hash, Hashed: v.hashed, Modified: modified}
}

// comparison returns that of the content with this hash.
func (x *itemFile) comparison(hash gm.Digest, modified time.Time) *source.FileComparison {
	return &source.FileComparison{Mapping: x.item, File: x.File, Subject: x.Subject, Hash: hash, Modified: modified}
}
