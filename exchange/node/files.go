package node

import (
	"context"
	"errors"
	"fmt"
	"io"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/admin"
	"xinqiao/exchange/api"
	"xinqiao/exchange/broker"
	"xinqiao/exchange/node/internal/cluster"
	"xinqiao/exchange/node/internal/host"
	"xinqiao/exchange/source"
)

// files is the broker towards systems that fetch files which their answers name, or send those of
// licences.
type files struct{ n *Node }

// Copy returns the annotated copy of one.
func (f files) Copy(ctx context.Context, system, id string, field exchange.Field) (api.Copy, error) {
	if !f.n.cluster.Current() {
		return nil, cluster.NotCurrent("node.Copy")
	}
	c, err := f.n.broker.Copy(ctx, system, id, field)
	if err != nil {
		return nil, err // and no Copy that is nil inside
	}
	return c, nil
}

// roomFor refuses files for which there is not enough room on the disk: a node that cannot write its
// ledger stops, and with it everything that its department gives and asks.
func (f files) roomFor(size int64) error {
	switch left, err := host.FreeSpace(f.n.host.Config); {
	case err != nil:
		return err
	case left < host.MinFreeSpace+uint64(size):
		return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeBusy, Op: "node.Upload", Msg: "the node's disk has no room for the file",
			Hint: "tell whoever runs the node (xinqiao doctor), and go on with the same file afterwards"}
	}
	return nil
}

// Upload begins to take a file.
func (f files) Upload(ctx context.Context, system string, form exchange.FileForm) (exchange.Upload, error) {
	if err := f.roomFor(2 * form.Size); err != nil { // in pieces, and then whole
		return exchange.Upload{}, err
	}
	return f.n.broker.Upload(ctx, system, form)
}

// Receive takes a piece of it.
func (f files) Receive(ctx context.Context, system, id string, n int, piece []byte) (exchange.Upload, error) {
	if err := f.roomFor(exchange.MaxPart); err != nil { // others send theirs meanwhile
		return exchange.Upload{}, err
	}
	return f.n.broker.Receive(ctx, system, id, n, piece)
}

// Piece gives another department a piece of a file.
func (a lateAsked) Piece(ctx context.Context, from exchange.Dept, asked []byte) ([]byte, error) {
	if !a.n.published.Load() {
		return nil, starting("node.Piece")
	}
	return a.n.broker.Piece(ctx, from, asked)
}

// Attach stores a file for a licence.
func (n *Node) Attach(_ context.Context, a admin.Attachment) (admin.None, error) {
	return admin.None{}, n.broker.PlacePart(a.Form, a.Content)
}

// DescribePart reads a file once and says what it is.
func DescribePart(r io.Reader) (exchange.Part, error) { return source.DescribePart(gm.Emmansun(), r) }

// AnnotationHolder is the name of the holder's certificate in an annotated copy.
const AnnotationHolder = broker.AnnotationHolder

// NotesOf returns the files that an annotated copy has in front of it, by what its holder has signed.
func NotesOf(signed []byte) ([]broker.Note, error) { return broker.NotesOf(signed) }

// CheckCopy returns that, if the holder has signed it about this very file.
func (n *Node) CheckCopy(ctx context.Context, a admin.CopyAct) (exchange.Annotation, error) {
	return n.broker.ReadAnnotation(ctx, a.Signed, a.File)
}

// CheckCopyAlone is CheckCopy without a node: root is the exchange's root certificate, and holder
// the one in the copy, both in PEM. That the holder's was not withdrawn only a node knows.
func CheckCopyAlone(root, holder []byte, c admin.CopyAct) (a exchange.Annotation, err error) {
	trusted, err := cert.DecodeChain(root)
	if err != nil {
		return a, err
	}
	chain, err := cert.DecodePEM(holder)
	if err != nil {
		return a, err
	}
	id, err := cert.Inspect(chain)
	if err != nil {
		return a, err
	}
	for _, e := range []gm.Engine{gm.Emmansun(), gm.Tjfoc()} {
		if a, err = broker.OpenAnnotation(e, id.Key, c.Signed); err != nil {
			return a, fmt.Errorf("the note is not signed with the key in %s: %w", AnnotationHolder, err)
		}
	}
	if id, err = cert.Verify(trusted, chain, a.Made); err != nil {
		return a, fmt.Errorf("%s is no certificate of this exchange: %w", AnnotationHolder, err)
	}
	if id.Usage != cert.Signing || id.Dept != string(a.Holder) || a.File != c.File {
		return a, errors.New("the note is of another file, or of another department than has signed it")
	}
	return a, nil
}
