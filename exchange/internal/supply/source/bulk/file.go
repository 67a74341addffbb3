package bulk

import (
	"context"
	"encoding/hex"
	"fmt"
	"hash"
	"hash/crc32"
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/internal/diskmap"
	"xinqiao/exchange/internal/supply/tablefile"
)

// File is a prepared delivery. It is immutable.
type File struct {
	Part     exchange.Part
	Manifest exchange.Manifest
	hashes   []byte // of the pieces
	spool    *diskmap.Spool
}

func (f *File) close() {
	if f != nil {
		_ = f.spool.Close() // it is temporary
	}
}

// write reads the source, and writes the selected rows and columns to a new file.
func (t *Table) write(ctx context.Context, s Selection) (*File, error) {
	return source.WithHindsight(func() (*File, error) { return t.writeOnce(ctx, s) })
}

func (t *Table) writeOnce(ctx context.Context, s Selection) (_ *File, err error) {
	spool, err := diskmap.NewSpool(t.office.Engine, t.office.IndexDir)
	if err != nil {
		return nil, err
	}
	file := &File{spool: spool,
		Manifest: exchange.Manifest{Area: s.Area, Schema: t.item.Version, Columns: s.Columns}}
	defer func() {
		if err != nil {
			file.close()
		}
	}()
	pieces := &pieceWriter{engine: t.office.Engine, file: file, whole: t.office.Engine.NewHash()}
	if err := t.writeRows(ctx, s, pieces, &file.Manifest); err != nil {
		return nil, err
	}
	if err := pieces.finish(); err != nil {
		return nil, err
	}
	return file, nil
}

func (t *Table) writeRows(ctx context.Context, s Selection, to *pieceWriter, m *exchange.Manifest) error {
	c, err := source.NewRowConverter(t.item, t.rows, t.office)
	if err != nil {
		return err
	}
	defer c.Close()
	clear(c.Wanted)
	var fields []exchange.CatalogueField
	var positions []int
	for _, name := range s.Columns {
		at := t.item.Position(name)
		fields, positions, c.Wanted[at] = append(fields, t.item.Fields[at]), append(positions, at), true
	}
	out, err := tablefile.NewWriter(to, fields)
	if err != nil {
		return err
	}
	values, invalid := make([]string, len(fields)), make([]bool, len(fields))
	yieldRow := source.RowYielder(ctx)
	state, err := t.rows.Scan(ctx, func(r source.Row) error {
		yieldRow()
		if wanted, err := c.Convert(r, s.Area); !wanted {
			return err
		}
		for i, at := range positions {
			values[i], invalid[i] = c.Values[at], c.Invalid[at]
		}
		if m.Rows++; slices.Contains(invalid, true) {
			m.InvalidRows++
		}
		return out.Write(values, invalid)
	})
	if err != nil {
		return err
	}
	report, err := c.Finish(state)
	if err != nil {
		return err
	}
	found := source.Evidence{Read: true, Doubt: state.Unchecked}
	if err := t.noteLoad(s.version, report); err != nil {
		return err
	}
	if report.Held {
		t.report.Store(&report)
		found.Held = source.Heldf("%s", report.Incomplete)
	} else if report.Incomplete != "" {
		found.Doubt = fmt.Errorf("%w: %s", source.ErrIncomplete, report.Incomplete)
	}
	if err := found.Certify(source.AllRows); err != nil {
		return err
	}
	m.AsOf, m.UnassignedRows = state.AsOf, report.Unidentified
	return out.Flush()
}

// pieceWriter cuts what is written into the pieces of a file, and describes the file.
type pieceWriter struct {
	engine gm.Engine
	file   *File
	whole  hash.Hash
	piece  []byte
}

func (w *pieceWriter) Write(b []byte) (int, error) {
	if w.file.Part.Size += int64(len(b)); w.file.Part.Size > exchange.MaxPart {
		return 0, &exchange.Error{Kind: exchange.Integrity, Code: exchange.DenyRows,
			Msg: "the table is larger than 512 MiB", Reasons: []exchange.Reason{{Code: exchange.DenyRows,
				Detail: "size"}}}
	}
	for rest := b; len(rest) > 0; {
		n := min(len(rest), exchange.PieceSize-len(w.piece))
		if w.piece, rest = append(w.piece, rest[:n]...), rest[n:]; len(w.piece) == exchange.PieceSize {
			if err := w.endPiece(); err != nil {
				return 0, err
			}
		}
	}
	return len(b), nil
}

func (w *pieceWriter) endPiece() error {
	f, sum := w.file, w.engine.Sum(w.piece)
	w.whole.Write(w.piece)
	f.hashes, f.Part.CRC = append(f.hashes, sum[:]...), crc32.Update(f.Part.CRC, crc32.IEEETable, w.piece)
	err := f.spool.Add(w.piece)
	w.piece = w.piece[:0]
	return err
}

func (w *pieceWriter) finish() error {
	if len(w.piece) > 0 {
		if err := w.endPiece(); err != nil {
			return err
		}
	}
	p, list := &w.file.Part, w.engine.Sum(w.file.hashes)
	p.Type, p.Hash, p.Pieces = exchange.TableType, hex.EncodeToString(w.whole.Sum(nil)), hex.EncodeToString(list[:])
	return w.file.spool.Finish()
}
