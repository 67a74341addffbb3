package loads

import (
	"context"
	"errors"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

// An Approval is a fully signed upload that is not on the ledger yet. It is stored before the file is installed, so
// that the entry names its signers even after a crash.
type Approval struct {
	Hash     gm.Digest `cbor:"1,keyasint"`
	DataTime int64     `cbor:"2,keyasint"` // Unix ms
	By       []string  `cbor:"3,keyasint"`
	Follows  uint64    `cbor:"4,keyasint"` // the load in force when it was signed; any later one voids it
}

func approvalKey(item exchange.Item) []byte { return []byte("upload-approved/" + item) }

// approval returns the zero Approval unless one is to follow last.
func (r *Recorder) approval(item exchange.Item, last entry) (Approval, error) {
	a, _, err := r.Approvals.Get(approvalKey(item))
	if err != nil || a.Follows != last.load() {
		return Approval{}, err
	}
	return a, nil
}

// Approve notes who has signed an upload for the items, and calls install. If that fails, the approval is void.
func (r *Recorder) Approve(ctx context.Context, items []exchange.Item, x Export, by []string,
	install func() error) (err error) {
	defer func() {
		for _, item := range items {
			if err != nil {
				err = errors.Join(err, r.Approvals.Delete(approvalKey(item)))
			}
		}
	}()
	for _, item := range items {
		last, err := r.latest(ctx, item)
		if err != nil {
			return err
		}
		if err := r.Approvals.Put(approvalKey(item), Approval{x.Hash, x.dataTime(), by, last.load()}); err != nil {
			return err
		}
	}
	return install()
}

// ApproveContract names the signers in the entry of an item's new contract, if that is recorded before done is called.
func (r *Recorder) ApproveContract(item exchange.Item, by []string) (done func()) {
	s := r.state(item)
	s.signers.Store(&by)
	return func() { s.signers.Store(nil) }
}

// upload returns the upload that is in force or about to be, or the zero Export.
func (r *Recorder) upload(item exchange.Item, last entry) (Export, error) {
	switch a, err := r.approval(item, last); {
	case a.DataTime != 0:
		return Export{Hash: a.Hash, Modified: time.UnixMilli(a.DataTime)}, nil
	case last.Uploaded:
		return Export{Hash: last.Hash, Modified: last.dataTime()}, err
	default:
		return Export{}, err
	}
}

// Reinstate installs an item's upload on a host that lacks it, as after a takeover or restore. It acts once.
func (r *Recorder) Reinstate(ctx context.Context, item exchange.Item) error {
	if r.state(item).reinstated.Load() {
		return nil
	}
	return r.inTurn(ctx, item, func(s *state) (err error) {
		if path := r.Sources.Path(item); path != "" && !s.reinstated.Load() {
			err = r.reinstate(ctx, item, path)
		}
		s.reinstated.Store(err == nil)
		return err
	})
}

func (r *Recorder) reinstate(ctx context.Context, item exchange.Item, path string) error {
	last, err := r.latest(ctx, item)
	if err != nil || !last.isExport() { // without an entry, nothing shows that an upload was not replaced
		return err
	}
	upload, err := r.upload(item, last)
	present, found := ReadExport(path)
	if err != nil || found && present.Hash == upload.Hash || !r.Uploads.Has(upload.Hash) {
		return err
	}
	if may, err := r.mayOverwrite(last, path); !may || err != nil {
		return err
	}
	return r.Sources.Install(item, upload)
}

// Prune deletes the stored uploads, except those of the items and those that wait for a signature.
func (r *Recorder) Prune(ctx context.Context, items []exchange.Item, waiting []gm.Digest) error {
	if stored, err := r.Uploads.paths(); len(stored) == 0 {
		return err
	}
	if err := r.Sync(ctx); err != nil {
		return err
	}
	keep := slices.Clone(waiting)
	for _, item := range items {
		last, err := r.inForce(ctx, item)
		if err != nil {
			return err
		}
		next, err := r.upload(item, last)
		if err != nil {
			return err
		}
		keep = append(keep, last.Hash, next.Hash)
	}
	return r.Uploads.keepOnly(keep)
}
