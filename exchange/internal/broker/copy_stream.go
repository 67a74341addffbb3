package broker

import (
	"context"
	"io"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/chunks"
)

// A download fetches several chunks at once only while that helps. On a slow network they would each take longer, and
// might time out. Many downloads keep both nodes busy anyway, and would exceed the holder's limit on concurrent calls.
const (
	quickChunk   = time.Second
	fewDownloads = 2
)

// WriteFrom writes the copy from a byte on.
func (c *Copy) WriteFrom(ctx context.Context, w io.Writer, from int64) error {
	c.b.downloads.Add(1)
	defer c.b.downloads.Add(-1)
	if from < int64(len(c.head)) {
		if _, err := w.Write(c.head[from:]); err != nil {
			return err
		}
		from = int64(len(c.head))
	}
	d := download{Copy: c, to: w, at: from - int64(len(c.head))}
	for d.at < c.file.Size {
		if err := d.writeOne(ctx); err != nil {
			return err
		}
		if err := d.writeWhileQuick(ctx); err != nil {
			return err
		}
	}
	_, err := w.Write(c.tail[d.at-c.file.Size:])
	return err
}

// A download passes the chunks of a Copy to one caller.
type download struct {
	*Copy
	to    io.Writer
	at    int64     // the next byte of the file
	began time.Time // when the wait for the last written chunk began
}

func (d *download) next() int { return int(d.at / exchange.PieceSize) }

func (d *download) quick() bool {
	return d.b.member.Clock().Sub(d.began) < quickChunk && d.b.downloads.Load() <= fewDownloads
}

func (d *download) writeOne(ctx context.Context) error {
	d.began = d.b.member.Clock()
	chunk, err := d.verifiedPiece(ctx, d.next())
	if err != nil {
		return err
	}
	return d.write(chunk)
}

// writeWhileQuick fetches ahead until the file ends or a chunk is slow, and then drops what it has not written.
//
// A chunk that was fetched ahead passed the holder's gate up to a few seconds ago. This node therefore catches up with
// the leader and checks again, so that a withdrawal still stops the very next chunk.
func (d *download) writeWhileQuick(ctx context.Context) error {
	if d.at == d.file.Size || !d.quick() {
		return nil
	}
	d.began = d.b.member.Clock()
	for chunk, err := range chunks.ReadAhead(ctx, d.next(), d.file.Count(), d.verifiedPiece) {
		if err != nil {
			return err
		}
		if err := d.b.member.CatchUp(ctx); err != nil {
			return err
		}
		if err := d.checkPermitted(ctx); err != nil {
			return err
		}
		if err := d.write(chunk); err != nil || !d.quick() {
			return err
		}
		d.began = d.b.member.Clock()
	}
	return nil
}

func (d *download) write(chunk []byte) error {
	n, err := d.to.Write(chunk[d.at%exchange.PieceSize:])
	d.at += int64(n)
	if peer, ok := d.b.cfg.Peer.(recycler); ok {
		peer.Recycle(chunk)
	}
	return err
}

// A recycler is a Peer that reads later chunks into the memory of earlier ones, so that a download makes no garbage.
type recycler interface{ Recycle(chunk []byte) }
