package query

import (
	"archive/tar"
	"context"
	"fmt"
	"io"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/citizen/public"
	"xinqiao/ledger"
)

// Site builds the public site.
type Site struct {
	Ledger *ledger.Ledger
	Source public.Source
	Ready  func() error
}

// Build writes the site for a checkpoint as a tar archive.
func (p Site) Build(ctx context.Context, _ admin.Principal, size uint64, w io.Writer) (admin.Site, error) {
	size, err := p.checkpoint(ctx, size)
	if err != nil {
		return admin.Site{}, err
	}
	archive, files := tar.NewWriter(w), 0
	report, err := public.Build(ctx, p.Source, size, func(name string, content []byte) error {
		files++
		if err := archive.WriteHeader(&tar.Header{Name: name, Mode: 0o644, Size: int64(len(content))}); err != nil {
			return err
		}
		_, err := archive.Write(content)
		return err
	})
	if err != nil {
		return admin.Site{}, err
	}
	return admin.Site{Checkpoint: size, Root: report.Root, Time: report.Time, Files: files}, archive.Close()
}

// checkpoint waits until size entries are cosigned and stored. For zero it chooses the newest checkpoint.
func (p Site) checkpoint(ctx context.Context, size uint64) (uint64, error) {
	const patience = 5 * time.Second
	if err := p.Ready(); err != nil {
		return 0, err
	}
	if size == 0 {
		soon, cancel := context.WithTimeout(ctx, patience)
		defer cancel()
		_ = p.Ledger.AwaitCheckpoint(soon, p.Ledger.Verified()) // without a quorum, the last checkpoint will do
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	_, end, err := p.Ledger.Whole(ctx, 0, size)
	if err != nil {
		newest, _, _ := p.Ledger.Checkpoint()
		return 0, &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Op: "node.Public", Err: err,
			Msg:  fmt.Sprintf("no such checkpoint: this node's newest has %d entries", newest),
			Hint: "choose a smaller --checkpoint, or wait until the node has caught up"}
	}
	return end, nil
}
