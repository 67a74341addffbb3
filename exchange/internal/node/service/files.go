package service

import (
	"cmp"
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/broker"
	"xinqiao/exchange/internal/node/cluster"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/readable"
	"xinqiao/exchange/internal/server"
)

// files is the broker towards systems that fetch files which their answers name, or send those of
// licences.
type files struct{ service *Service }

// OnCopy sets a function that is called before a file from another department is handed to a system. An error stops
// that. Call it before the service is in use.
func (s *Service) OnCopy(fn func(exchange.Part) error) { s.onCopy = fn }

// Copy returns the annotated copy of one.
func (f files) Copy(ctx context.Context, system, id string, field exchange.Field) (server.Copy, error) {
	c, err := f.open(ctx, system, id, field)
	if err != nil {
		return nil, err // and no Copy that is nil inside
	}
	return c, nil
}

func (f files) open(ctx context.Context, system, id string, field exchange.Field) (*broker.Copy, error) {
	if !f.service.cluster.CaughtUp() {
		return nil, cluster.NotCaughtUp("node.Copy")
	}
	c, err := f.service.broker.Copy(ctx, system, id, field)
	if err == nil && f.service.onCopy != nil {
		err = f.service.onCopy(c.File())
	}
	return c, err
}

// ReadableCopy returns the copy with a visible annotation.
func (f files) ReadableCopy(ctx context.Context, system, id string, field exchange.Field) ([]byte, error) {
	c, err := f.open(ctx, system, id, field)
	if err != nil {
		return nil, err
	}
	maker := readable.Maker{Member: f.service.services.Member, Department: func(d exchange.Dept) string {
		return cmp.Or(f.service.host.Members()[d].Name, string(d))
	}, SealRoots: f.service.host.SealRoots()}
	archive, hash, err := maker.Make(ctx, c)
	if err == nil && f.service.onCopy != nil { // the annotated document is another department's file too
		err = f.service.onCopy(exchange.Part{Hash: hash})
	}
	return archive, err
}

// roomFor refuses files for which there is not enough room on the disk: a node that cannot write its
// ledger stops, and with it everything that its department gives and asks.
func (f files) roomFor(size int64) error {
	switch left, err := host.FreeSpace(f.service.host.Config); {
	case err != nil:
		return err
	case left < host.MinFreeSpace+uint64(size):
		return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeBusy, Op: "node.Upload",
			Msg:  "the node's disk has no space for the file",
			Hint: "ask the node's operator to run xinqiao doctor, then resume with the same file"}
	}
	return nil
}

// Upload begins to take a file.
func (f files) Upload(ctx context.Context, system string, form exchange.FileForm) (exchange.Upload, error) {
	if err := f.roomFor(2 * form.Size); err != nil { // in pieces, and then whole
		return exchange.Upload{}, err
	}
	return f.service.services.Licences.Upload(ctx, system, form)
}

// Receive takes a piece of it.
func (f files) Receive(ctx context.Context, system, id string, n int, piece []byte) (exchange.Upload, error) {
	if err := f.roomFor(exchange.MaxPart); err != nil { // others send theirs meanwhile
		return exchange.Upload{}, err
	}
	return f.service.services.Licences.Receive(ctx, system, id, n, piece)
}

// Attach stores a file for a licence.
func (s *Service) Attach(_ context.Context, a admin.Attachment) (admin.None, error) {
	return admin.None{}, s.services.Licences.StoreFile(a.Form, a.Content)
}

// CheckCopy returns that, if the holder has signed it about this very file.
func (s *Service) CheckCopy(ctx context.Context, a admin.CopyAct) (exchange.Annotation, error) {
	return s.broker.ReadAnnotation(ctx, a.Signed, a.File)
}

// CheckReadable verifies the annotated document of a readable copy.
func (s *Service) CheckReadable(ctx context.Context, a admin.ReadableAct) (string, error) {
	p := s.services.Member
	return readable.Verify(p.Engine, readable.Claim(a), readable.ByLedger(ctx, p))
}
