package source

import (
	"context"
	"encoding/hex"
	"fmt"
	"hash"
	"hash/crc32"
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/tablefile"
	"xinqiao/exchange/source/internal/diskmap"
)

// tableFile is a prepared delivery. It is immutable.
type tableFile struct {
	part     exchange.Part
	manifest exchange.Manifest
	hashes   []byte // of the pieces
	spool    *diskmap.Spool
}

func (f *tableFile) close() {
	if f != nil {
		_ = f.spool.Close() // it is temporary
	}
}

// write reads the source, and writes the selected rows and columns to a new file.
func (t *tableItem) write(ctx context.Context, s selection) (*tableFile, error) {
	return withHindsight(func() (*tableFile, error) { return t.writeOnce(ctx, s) })
}

func (t *tableItem) writeOnce(ctx context.Context, s selection) (_ *tableFile, err error) {
	spool, err := diskmap.NewSpool(t.office.Engine, t.office.IndexDir)
	if err != nil {
		return nil, err
	}
	file := &tableFile{spool: spool,
		manifest: exchange.Manifest{Area: s.area, Schema: t.item.Version, Columns: s.columns}}
	defer func() {
		if err != nil {
			file.close()
		}
	}()
	pieces := &pieceWriter{engine: t.office.Engine, file: file, whole: t.office.Engine.NewHash()}
	if err := t.writeRows(ctx, s, pieces, &file.manifest); err != nil {
		return nil, err
	}
	if err := pieces.finish(); err != nil {
		return nil, err
	}
	return file, nil
}

func (t *tableItem) writeRows(ctx context.Context, s selection, to *pieceWriter, m *exchange.Manifest) error {
	c, err := newRowConverter(t.item, t.rows, t.office)
	if err != nil {
		return err
	}
	defer c.close()
	clear(c.wanted)
	var fields []exchange.CatalogueField
	var positions []int
	for _, name := range s.columns {
		at := t.item.position(name)
		fields, positions, c.wanted[at] = append(fields, t.item.Fields[at]), append(positions, at), true
	}
	out, err := tablefile.NewWriter(to, fields)
	if err != nil {
		return err
	}
	values, invalid := make([]string, len(fields)), make([]bool, len(fields))
	yieldRow := rowYielder(ctx)
	state, err := t.rows.scan(ctx, func(r row) error {
		yieldRow()
		if wanted, err := c.convert(r, s.area); !wanted {
			return err
		}
		for i, at := range positions {
			values[i], invalid[i] = c.values[at], c.invalid[at]
		}
		if m.Rows++; slices.Contains(invalid, true) {
			m.InvalidRows++
		}
		return out.Write(values, invalid)
	})
	if err != nil {
		return err
	}
	report, err := c.finish(state)
	if err != nil {
		return err
	}
	found := evidence{read: true, doubt: state.unchecked}
	if err := t.noteLoad(s.version, report); err != nil {
		return err
	}
	if report.Held {
		t.report.Store(&report)
		found.held = heldf("%s", report.Incomplete)
	} else if report.Incomplete != "" {
		found.doubt = fmt.Errorf("%w: %s", ErrIncomplete, report.Incomplete)
	}
	if err := found.certify(allRows); err != nil {
		return err
	}
	m.AsOf, m.UnassignedRows = state.asOf, report.Unidentified
	return out.Flush()
}

// pieceWriter cuts what is written into the pieces of a file, and describes the file.
type pieceWriter struct {
	engine gm.Engine
	file   *tableFile
	whole  hash.Hash
	piece  []byte
}

func (w *pieceWriter) Write(b []byte) (int, error) {
	if w.file.part.Size += int64(len(b)); w.file.part.Size > exchange.MaxPart {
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
	f.hashes, f.part.CRC = append(f.hashes, sum[:]...), crc32.Update(f.part.CRC, crc32.IEEETable, w.piece)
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
	p, list := &w.file.part, w.engine.Sum(w.file.hashes)
	p.Type, p.Hash, p.Pieces = exchange.TableType, hex.EncodeToString(w.whole.Sum(nil)), hex.EncodeToString(list[:])
	return w.file.spool.Finish()
}
