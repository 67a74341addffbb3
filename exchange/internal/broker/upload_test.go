package broker

import (
	"bytes"
	"encoding/binary"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/ledger/store"
)

// The limits that package licence sets on uploads.
const (
	maxUploads = 64
	stalledFor = time.Hour
	unusedFor  = 24 * time.Hour
)

// TestUpload: a file comes in pieces, over a restart, and only from the system that has begun it.
func TestUpload(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		content, file := scan()
		w.licences(scanned)
		s := w.sites[holder]
		f := exchange.FileForm{Subject: wife(), Item: marriage, Hash: file.Hash, Size: file.Size}
		begin := func() exchange.Upload {
			t.Helper()
			return must[exchange.Upload](t)(s.broker.licences.Upload(t.Context(), "register", f))
		}
		u := begin()
		send := func(system string, n int, piece []byte) error {
			got, err := s.broker.licences.Receive(t.Context(), system, u.ID, n, piece)
			if err == nil {
				u = got
			}
			return err
		}
		pieceOf := func(n int) []byte { return content[n*exchange.PieceSize:][:file.Length(n)] }
		for name, c := range map[string]struct {
			kind exchange.Kind
			err  error
		}{
			"another system": {exchange.NotFound, send("portal", 0, pieceOf(0))},
			"out of order":   {exchange.Conflict, send("register", 1, pieceOf(1))},
			"cut short":      {exchange.Invalid, send("register", 0, pieceOf(0)[1:])},
			"behind the end": {exchange.NotFound, send("register", 3, nil)},
		} {
			if !exchange.Is(c.err, c.kind) {
				t.Errorf("%s: %v", name, c.err)
			}
		}
		w.ok(send("register", 0, pieceOf(0)))
		s.restart()
		if u = begin(); u.Received != 1 || u.Pieces != 3 || u.Value != "" {
			t.Errorf("after a restart: %+v", u)
		}
		for _, n := range []int{0, 1, 2, 2} { // some twice, as when an answer was lost
			w.ok(send("register", n, pieceOf(n)))
		}
		if again := begin(); u.Value != file.String() || again != u || len(s.source.staged) != 0 {
			t.Errorf("%+v, and again %+v", u, again)
		}
		form := licenceForm("A1", "married")
		form.Fields[2].Value = u.Value
		w.issueLicence(form)
		if got := must[[]byte](t)(s.source.Piece(wife(), marriage, file, 1)); !bytes.Equal(got, pieceOf(1)) {
			t.Error("the vault has another file")
		}
	})
}

// TestUploadRefused: a file that is not what was announced leaves nothing behind, nor does one with
// which nobody goes on, and nobody fills the disk with beginnings.
func TestUploadRefused(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		content, file := scan()
		s := w.sites[holder]
		f := exchange.FileForm{Subject: wife(), Item: marriage, Hash: file.Pieces, Size: file.Size}
		u := must[exchange.Upload](t)(s.broker.licences.Upload(t.Context(), "register", f))
		var err error
		for n := range file.Count() {
			_, err = s.broker.licences.Receive(t.Context(), "register", u.ID, n,
				content[n*exchange.PieceSize:][:file.Length(n)])
		}
		if !exchange.Is(err, exchange.Invalid) || len(s.source.staged)+len(s.source.files) != 0 {
			t.Errorf("another hash: %v, and %d pieces stay", err, len(s.source.staged))
		}
		for i := range maxUploads {
			f.Size = int64(i + 1)
			u = must[exchange.Upload](t)(s.broker.licences.Upload(t.Context(), "register", f))
		}
		must[exchange.Upload](t)(s.broker.licences.Upload(t.Context(), "register", f)) // one of them
		f.Size++
		if _, err := s.broker.licences.Upload(t.Context(), "register", f); !exchange.Is(err, exchange.Unavailable) {
			t.Errorf("one more: %v", err)
		}
		w.advance(stalledFor)
		must[exchange.Upload](t)(s.broker.licences.Upload(t.Context(), "register",
			f)) // in the place of those that stalled
		w.advance(unusedFor)
		w.ok(s.broker.licences.Sweep(t.Context()))
		if _, err := s.broker.licences.Receive(t.Context(), "register", u.ID, 0, nil); !exchange.Is(err,
			exchange.NotFound) {
			t.Errorf("after a day: %v", err)
		}
		must[exchange.Upload](t)(s.broker.licences.Upload(t.Context(), "register", f))
	})
}

// TestResumedUploadStays: what somebody goes on with while others are thrown away is not thrown away.
func TestResumedUploadStays(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		_, file := scan()
		s := w.sites[holder]
		for i := range int64(3) {
			must[exchange.Upload](t)(s.broker.licences.Upload(t.Context(), "register", exchange.FileForm{Subject: wife(), Item: marriage, Hash: file.Hash, Size: i + 1}))
		}
		w.advance(unusedFor)
		until := uint64(s.broker.member.Clock().Add(unusedFor).UnixMilli())
		s.store.setFault(func(kind string) (fails, done bool) {
			for id, raw := range s.store.rows[store.KindUpload] { // a piece of each has come
				s.store.rows[store.KindUpload][id] = append(binary.BigEndian.AppendUint64(nil, until), raw[8:]...)
			}
			return false, true
		})
		w.ok(s.broker.licences.Sweep(t.Context()))
		if n := len(s.store.rows[store.KindUpload]); n != 2 {
			t.Errorf("%d of 3 are left, after one was thrown away", n)
		}
	})
}
