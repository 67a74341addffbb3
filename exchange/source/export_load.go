package source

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
	"xinqiao/exchange/source/internal/diskmap"
	"xinqiao/exchange/source/internal/realtime"
	"xinqiao/exchange/table"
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
func (x *export) readHash() (v version, empty bool, err error) {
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
func (x *export) load(ctx context.Context, v version, previous *snapshot) (*snapshot, error) {
	file, modified, done, err := x.openVerified(ctx, v.hash)
	if err == nil {
		defer done()
	}
	if previous.has(v.hash) && (err != nil || previous.index.holdsOn(modified)) {
		return previous.redelivered(v, modified, x.item), ctx.Err()
	}
	if err != nil {
		return nil, err
	}
	comparison := x.comparison(v.hash, modified)
	comparison.order = newRowOrder(x.item, x.office)
	defer comparison.order.close()
	damaged := previous != nil && previous.hash == v.hash // or it would have been kept above
	index, err := x.cache.index(ctx, x, file, v.hash, !damaged && comparison.hasRecord(),
		func() (*index, error) { return x.parse(ctx, file, comparison.order) })
	next := &snapshot{version: v, modified: modified, large: x.isLarge(file.size), index: index}
	switch {
	case err == nil:
		if next.file, err = comparison.run(index.size); err != nil {
			index.close()
			return nil, err
		}
	case errors.Is(file.err, errChanged):
		return nil, x.errorf("%w", file.err)
	case file.err != nil, ctx.Err() != nil:
		return nil, err
	case errors.Is(err, diskmap.ErrStorage):
		return nil, fmt.Errorf("%s: %w: %w", x.File, ErrIndexFile, err)
	default:
		next.err = x.errorf("%w", err)
	}
	return next, nil
}

// redelivered returns s for another delivery of its content. modified is zero if the file could not be read.
func (s *snapshot) redelivered(v version, modified time.Time, item *mapping) *snapshot {
	next := *s
	next.version = v
	if !modified.IsZero() {
		next.modified = modified
	}
	if next.err == nil {
		next.file = new(*s.index.size.file()) // the owner may have accepted it
		next.file.Modified = next.modified
		next.file.Day = item.dayOf(next.asOf())
	}
	return &next
}

// openVerified opens the export if it has the given hash. The caller calls done to close it.
func (x *export) openVerified(ctx context.Context, hash gm.Digest) (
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
	if realtime.Until(info.ModTime()) > clockSkew && info.ModTime().Sub(x.office.Clock()) > clockSkew {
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
func (x *export) parse(ctx context.Context, file *pinnedFile, order *rowOrder) (*index, error) {
	x.item.forgetFamilies()
	var asOf time.Time
	return withHindsight(func() (*index, error) {
		index, err := x.parseOnce(ctx, file, order, asOf)
		if err != nil || index.holdsOn(file.modified) {
			return index, err
		}
		asOf = earlierTime(file.modified, index.statedTime()) // a footer may state it
		index.close()
		return nil, errReadAgain
	})
}

// parseOnce judges the rows' end dates at asOf or, if that is zero, at the time that the start of the file shows.
func (x *export) parseOnce(ctx context.Context, file *pinnedFile, order *rowOrder, asOf time.Time) (*index, error) {
	if err := order.restart(); err != nil {
		return nil, err
	}
	index, err := newIndex(x.item, x.Subject, x.item.contract.fieldColumns, x.office, true)
	if err != nil {
		return nil, err
	}
	defer index.endBuild()
	index.order = order
	rows := exportReader{export: x, file: file, subjects: index.subjects}
	rows.begin = func(stated time.Time) { index.setTime(cmp.Or(asOf, earlierTime(file.modified, stated))) }
	yieldRow := rowYielder(ctx)
	err = rows.each(func(r row) error {
		yieldRow()
		return index.add(r)
	})
	if err != nil {
		return nil, err
	}
	if err := rows.eachUndeclared(index.noteOtherSheet); err != nil {
		return nil, err
	}
	index.report.Skipped = rows.skipped
	if err := index.finish(ctx, rows.state); err != nil {
		return nil, err
	}
	return index, nil
}

func (v version) describe(r Report, modified time.Time) Load {
	return Load{Report: r, Version: v.String(), Hash: v.hash, Hashed: v.hashed, Modified: modified}
}

// comparison returns that of the content with this hash.
func (x *export) comparison(hash gm.Digest, modified time.Time) *fileComparison {
	return &fileComparison{item: x.item, file: x.File, subject: x.Subject, hash: hash, modified: modified}
}
