package licence

import (
	"context"
	"fmt"
	"io"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
)

// Stage keeps pieces of files until they are whole; package source has it.
type Stage interface {
	// Stage keeps a piece, counted from 0. A file of a type that is not taken is refused with
	// its first.
	Stage(id [16]byte, n int, piece []byte) error
	// Staged reads the pieces one behind the other, and Unstage deletes them.
	Staged(id [16]byte, pieces int) io.Reader
	Unstage(id [16]byte, pieces int) error
	// Describe says what a file is.
	Describe(r io.Reader) (exchange.Part, error)
}

// upload is a file that a system is giving this node.
type upload struct {
	System   string            `cbor:"1,keyasint"`
	Form     exchange.FileForm `cbor:"2,keyasint"`
	Received int               `cbor:"3,keyasint"`
	Value    string            `cbor:"4,keyasint,omitempty"` // exchange.Part, once it is in the vault
}

func (u *upload) public(id ledger.ID) exchange.Upload {
	return exchange.Upload{ID: id.String(), Pieces: u.Form.Pieces(), Received: u.Received, Value: u.Value}
}

const (
	// maxUploads bounds the files that are on their way at once, and with it the disk that they take.
	maxUploads = 64
	// reservedUploads is how many a system may have even so, whatever other systems have left unfinished.
	reservedUploads = 4
	// stalledFor is after how long one makes room for another.
	stalledFor = time.Hour
)

func uploadLock(key []byte) string { return "upload\x00" + string(key) }

// Upload begins to take a file for a licence, or says how far it has come. The same system and
// form are the same file, for a day after its last piece.
func (r *Registry) Upload(ctx context.Context, system string, f exchange.FileForm) (exchange.Upload, error) {
	if err := f.Check(r.member.PopulationOf(f.Subject)); err != nil {
		return exchange.Upload{}, err
	}
	tag, err := r.member.Keys.LocalTag("upload", append([]byte(system+"\x00"), canon.MustMarshal(f)...))
	if err != nil {
		return exchange.Upload{}, err
	}
	id := ledger.ID(tag[:len(ledger.ID{})])
	defer r.member.DB.Lock(uploadLock(id[:]))()
	u, known, err := r.upload(id)
	if known && u.Value != "" && !r.placed(exchange.LicenceForm{Subject: f.Subject, Item: f.Item}, u.Value) {
		known, err = false, r.uploaded.Delete(id[:]) // it was purged with a deposit
	}
	if known || err != nil {
		return u.public(id), err
	}
	full, err := r.uploadsFull(system)
	if err == nil && full && r.member.ClockAgreed(ctx) {
		if err = r.dropIdle(ctx, r.uploading, stalledFor); err == nil {
			full, err = r.uploadsFull(system)
		}
	}
	if err != nil {
		return exchange.Upload{}, err
	}
	if full {
		return exchange.Upload{}, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeBusy, Op: "broker.Upload",
			Msg: "too many uploads are in progress", Hint: "finish the pending uploads, or retry in an hour"}
	}
	u = upload{System: system, Form: f}
	return u.public(id), r.keepUpload(id, u)
}

// uploadsFull reports whether a system may begin no further upload.
func (r *Registry) uploadsFull(system string) (bool, error) {
	open, err := r.uploading.Keys()
	if err != nil || len(open) < maxUploads {
		return false, err
	}
	own := 0
	for _, key := range open {
		u, _, err := r.uploading.Get(key)
		if err != nil {
			return false, err
		}
		if u.System == system {
			own++
		}
	}
	return own >= reservedUploads, nil
}

// upload finds one by its id, be it on its way or whole.
func (r *Registry) upload(id ledger.ID) (u upload, known bool, err error) {
	if u, known, err = r.uploading.Get(id[:]); known || err != nil {
		return u, known, err
	}
	return r.uploaded.Get(id[:])
}

// keepUpload keeps it for another day.
func (r *Registry) keepUpload(id ledger.ID, u upload) error {
	table, changes := r.uploading, []records.Change(nil)
	if u.Value != "" {
		table, changes = r.uploaded, []records.Change{r.uploading.Unset(id[:])}
	}
	c, err := table.Set(id[:], r.member.Clock().Add(unusedFor), u)
	if err != nil {
		return err
	}
	return r.member.DB.Commit(append(changes, c)...)
}

// Receive takes a piece of a file, the next one. A piece that is there already changes nothing.
// With the last the file is held to its form and stored; then the Upload has its value.
func (r *Registry) Receive(_ context.Context, system, id string, n int, piece []byte) (exchange.Upload, error) {
	var none exchange.Upload
	eid, err := ledger.ParseID(id)
	if err != nil {
		return none, noUpload()
	}
	defer r.member.DB.Lock(uploadLock(eid[:]))()
	u, known, err := r.upload(eid)
	switch {
	case err != nil:
		return none, err
	case !known || u.System != system || n < 0 || n >= u.Form.Pieces():
		return none, noUpload()
	case n > u.Received:
		return none, &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeConflict, Op: "broker.Receive",
			Msg: fmt.Sprintf("the next chunk is %d", u.Received), Hint: "send the chunks in order"}
	case len(piece) != u.Form.Length(n):
		return none, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "broker.Receive",
			Msg: fmt.Sprintf("chunk %d has %d bytes, want %d", n, len(piece), u.Form.Length(n)),
			Hint: fmt.Sprintf("split the file into chunks of %d bytes; only the last may be shorter",
				exchange.PieceSize)}
	}
	if n == u.Received {
		if err := r.stage.Stage(eid, n, piece); err != nil {
			return none, err
		}
		u.Received++
		if err := r.keepUpload(eid, u); err != nil {
			return none, err
		}
	}
	if u.Received == u.Form.Pieces() && u.Value == "" {
		if u.Value, err = r.assemble(eid, u.Form); err != nil {
			return none, err
		}
		if err := r.keepUpload(eid, u); err != nil {
			return none, err
		}
		if err := r.stage.Unstage(eid, u.Form.Pieces()); err != nil {
			return none, err
		}
		r.member.Log.Info("licence attachment uploaded", "system", system, "item", string(u.Form.Item),
			"bytes", u.Form.Size)
	}
	return u.public(eid), nil
}

func noUpload() error {
	return &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Op: "broker.Receive",
		Msg: "this system has no such upload or chunk", Hint: "begin with POST /api/v1/files"}
}

// assemble stores a file that has come whole, and returns its value. One that is not what was
// announced, or could harm whoever opens it, is thrown away.
func (r *Registry) assemble(id ledger.ID, f exchange.FileForm) (string, error) {
	p, err := r.stage.Describe(r.stage.Staged(id, f.Pieces()))
	if err == nil && p.Hash != f.Hash {
		err = &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Pointer: "/sm3", Op: "broker.Receive",
			Msg: "the file does not match the declared hash", Hint: "compare the hash, and send the file again"}
	}
	if err == nil {
		err = r.StoreFile(exchange.PartForm{Subject: f.Subject, Item: f.Item, Part: p}, r.stage.Staged(id, f.Pieces()))
	}
	if exchange.Is(err, exchange.Invalid) {
		if failed := r.dropUpload(id, f.Pieces()); failed != nil {
			return "", failed
		}
	}
	return p.String(), err
}

func (r *Registry) dropUpload(id ledger.ID, pieces int) error {
	if err := r.stage.Unstage(id, pieces); err != nil {
		return err
	}
	return r.member.DB.Commit(r.uploading.Unset(id[:]), r.uploaded.Unset(id[:]))
}

// dropIdle throws away those of a kind that nobody has gone on with for so long.
func (r *Registry) dropIdle(ctx context.Context, table records.Timed[upload], idle time.Duration) error {
	lock := func(key []byte) (string, error) { return uploadLock(key), nil }
	return table.Sweep(ctx, r.member.Clock().Add(unusedFor-idle), lock, func(key []byte) error {
		u, _, err := table.Get(key)
		if err != nil {
			return err
		}
		return r.dropUpload(ledger.ID(key), u.Form.Pieces())
	})
}
