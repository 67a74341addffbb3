// Package licence keeps the electronic licences that this department issues, with their status and attachments.
package licence

import (
	"context"
	"errors"
	"io"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/core/memo"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/core/seal"
	"xinqiao/exchange/internal/supply/licence/refused"
)

// Vault keeps the materials that this department issues; package source has it.
type Vault interface {
	// Place stores m as the subject's record of its item, in place of an earlier one.
	Place(subject exchange.Subject, m material.Material) error
	// StoreFile stores a file of the record, which has to be what p says. Piece returns a part
	// of it, and behind the last the list of the others' hashes. DropPart deletes it, if it is there.
	PlacePart(s exchange.Subject, item exchange.Item, p exchange.Part, content io.Reader) error
	Piece(s exchange.Subject, item exchange.Item, p exchange.Part, n int) ([]byte, error)
	DropPart(s exchange.Subject, item exchange.Item, p exchange.Part) error
}

// A Registry issues and tracks one department's licences. It is safe for concurrent use.
type Registry struct {
	member    *local.Member
	vault     Vault
	stage     Stage
	keepFiles time.Duration
	mayIssue  func() error // fails while a restore has put issuing on hold
	statuses  batcher
	refused   *refused.Rows
	sealRoots func() seal.Roots
	seals     memo.Table[exchange.Part, *exchange.SealReport]

	licences  records.Table[licence]         // by item and subject, and slot if there are several
	serials   records.Unencrypted[[]byte]    // key in licences, by serial number; and each subject's slots
	expiries  records.Unencrypted[time.Time] // when a licence expires
	lastAsked records.Ordered[time.Time]     // when an expiring licence was last requested
	files     records.Timed[placed]          // when to delete a file from the vault
	uploading records.Timed[upload]          // uploads in progress
	uploaded  records.Timed[upload]          // completed uploads
	queued    records.Unencrypted[struct{}]  // the table of unsettled
	unsettled jobs.Queue[struct{}]           // licences with changes to commit to the vault or the ledger
}

// New returns a Registry and declares its tables. Attachments outlive their licence by keepFiles.
func New(p *local.Member, vault Vault, stage Stage, keepFiles time.Duration, mayIssue func() error) *Registry {
	unsettled := records.NewPlain(p.DB, "unsettled", records.Empty(), records.UntilDone, records.Kept)
	r := &Registry{
		member: p, vault: vault, stage: stage, keepFiles: keepFiles, mayIssue: mayIssue, refused: refused.New(p),
		sealRoots: func() seal.Roots { return seal.Roots{} },
		licences:  newLicences(p.DB),
		serials:   newSerials(p.DB),
		expiries:  records.NewPlain(p.DB, "end", records.Times(), records.UntilDone, records.Kept),
		lastAsked: records.ByTime(records.NewPlain(p.DB, "askedfor", records.Times(), records.Indefinite, records.Kept)),
		files:     records.NewTimed[placed](p.DB, "file", records.UntilExpired, records.Kept),
		uploading: records.NewTimed[upload](p.DB, "upload", records.UntilExpired, records.Kept),
		uploaded:  records.NewTimed[upload](p.DB, "uploaded", records.UntilExpired, records.Kept),
		queued:    unsettled,
		unsettled: jobs.NewQueue(unsettled, p.Clock, jobs.Options[struct{}]{Quiet: local.IsTransient}),
	}
	r.statuses = batcher{write: r.writeStatus, size: p.Ledger.Size, clock: p.Clock}
	return r
}

// QueueStats describes the queue of uncommitted changes.
func (r *Registry) QueueStats() jobs.Stats { return r.unsettled.Stats() }

// Sweep deletes expired attachments, and uploads that have been idle for a day.
func (r *Registry) Sweep(ctx context.Context) error {
	return errors.Join(r.dropFiles(ctx),
		r.dropIdle(ctx, r.uploading, unusedFor), r.dropIdle(ctx, r.uploaded, unusedFor))
}
