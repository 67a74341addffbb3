package client_test

import (
	"bytes"
	"context"
	"errors"
	"io"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/server"
)

// brittle is a file whose connection breaks off after each two bytes.
type brittle struct{}

func (brittle) Size() int64 { return 8 }
func (brittle) Tag() string { return "brittle" }

func (f brittle) WriteFrom(_ context.Context, w io.Writer, from int64) error {
	if _, err := io.WriteString(w, "abcdefgh"[from:min(from+2, 8)]); err != nil || from >= 6 {
		return err
	}
	return errors.New("the connection broke off")
}

func (b *broker) Copy(_ context.Context, _, _ string, _ exchange.Field) (server.Copy, error) {
	return brittle{}, b.next()
}

// TestFileGoesOn: a connection that breaks off loses nothing of a file and repeats nothing.
func TestFileGoesOn(t *testing.T) {
	t.Parallel()
	c := dial(t, &broker{})
	var got bytes.Buffer
	if n, err := c.File(t.Context(), someID, "scan", 0, &got); err != nil || n != 8 || got.String() != "abcdefgh" {
		t.Errorf("%d bytes, %q: %v", n, got.String(), err)
	}
	got.Reset()
	if n, err := c.File(t.Context(), someID, "scan", 5, &got); err != nil || n != 3 || got.String() != "fgh" {
		t.Errorf("%d bytes, %q: %v", n, got.String(), err)
	}
	withdrawn := &exchange.Error{Kind: exchange.Denied, Code: exchange.DenyWithdrawn}
	if n, err := dial(t, &broker{errs: []error{nil, withdrawn}}).File(t.Context(), someID, "scan", 0, io.Discard); n != 2 || exchange.AsError(err).Code != exchange.DenyWithdrawn {
		t.Errorf("withdrawn after the first bytes: %d bytes, %v", n, err)
	}
	if _, err := dial(t, &broker{}).File(t.Context(), someID, "scan", 0, full{}); !errors.Is(err, errFull) {
		t.Errorf("nowhere to write: %v", err)
	}
}

func (b *broker) Upload(_ context.Context, _ string, f exchange.FileForm) (exchange.Upload, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.file = f
	return exchange.Upload{ID: someID, Pieces: f.Pieces(), Received: b.came}, nil
}

func (b *broker) Receive(_ context.Context, _, id string, n int, piece []byte) (exchange.Upload, error) {
	if err := b.next(); err != nil {
		return exchange.Upload{}, err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	u := exchange.Upload{ID: id, Pieces: b.file.Pieces(), Received: b.came}
	if n == b.came && len(piece) == b.file.Length(n) {
		b.came++
		u.Received++
	}
	if b.came == u.Pieces {
		u.Value = "whole"
	}
	return u, nil
}

// TestSendFile: a file is sent on from where it stopped, and a node that is busy is asked again.
func TestSendFile(t *testing.T) {
	t.Parallel()
	file := bytes.Repeat([]byte("x"), 3*exchange.PieceSize+1)
	busy := &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeBusy}
	b := &broker{came: 1, errs: []error{nil, busy, nil}}
	value, err := dial(t, b).SendFile(t.Context(), exchange.Subject{Kind: exchange.Person, ID: subject}, "civil/marriage-record", bytes.NewReader(file), int64(len(file)))
	if err != nil || value != "whole" || b.came != 4 {
		t.Errorf("%q after %d pieces: %v", value, b.came, err)
	}
	refused := &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField}
	if _, err := dial(t, &broker{errs: []error{refused}}).SendFile(t.Context(), exchange.Subject{Kind: exchange.Person, ID: subject}, "civil/marriage-record", bytes.NewReader(file), 9); exchange.AsError(err).Code != exchange.CodeField {
		t.Errorf("refused: %v", err)
	}
}

var errFull = errors.New("the disk is full")

type full struct{}

func (full) Write([]byte) (int, error) { return 0, errFull }
