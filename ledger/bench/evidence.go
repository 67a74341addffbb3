package bench

import (
	"bufio"
	"context"
	"errors"
	"io"
	"path/filepath"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger/archive"
	"xinqiao/ledger/verify"
)

// Evidence fills a ledger in o.Dir, and writes what an outsider is given of it, to be measured
// with the programs that check it: into create's files trust.json and evidence.zip, which holds
// every entry, and into a directory an archive with the entries that are old enough for one.
func Evidence(ctx context.Context, o SizeOptions, create func(name string) (io.WriteCloser, error), into string) (err error) {
	var r SizeReport
	s, err := fill(ctx, filepath.Join(o.Dir, "ledger.db"), o.Entries, &r, o.Progress)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.close()) }()
	for name, write := range map[string]func(context.Context, io.Writer) error{"trust.json": s.trust, "evidence.zip": s.export} {
		f, err := create(name)
		if err != nil {
			return err
		}
		started, to := time.Now(), bufio.NewWriterSize(f, 1<<20)
		if err = errors.Join(write(ctx, to), to.Flush(), f.Close()); err != nil {
			return err
		}
		o.Progress("%s is written in %.1f s", name, time.Since(started).Seconds())
	}
	started := time.Now()
	done, err := archive.Write(ctx, into, outsiders{s})
	o.Progress("the archive is written in %.1f s, with %d files of entries", time.Since(started).Seconds(), len(done.Shards))
	return err
}

// trust is what the authority of a run gives out.
func (s *single) trust(_ context.Context, w io.Writer) error {
	t := verify.Trust{Format: verify.FormatTrust, Origin: origin, Root: s.realm.root, Quorum: len(depts()),
		Authority: verify.Fingerprint(gm.Emmansun(), s.realm.parties[exchange.Authority].cert)}
	for _, d := range depts() {
		t.Members = append(t.Members, verify.Member{Dept: d, Name: string(d), Certificates: []string{verify.Fingerprint(gm.Emmansun(), s.realm.parties[d].cert)}})
	}
	b, err := t.Encode()
	if err == nil {
		_, err = w.Write(b)
	}
	return err
}

func (s *single) certificates() (list []verify.Certificate) {
	for _, d := range append(depts(), exchange.Authority) {
		p := s.realm.parties[d]
		list = append(list, verify.Certificate{Dept: d, DER: p.cert, Key: p.keys.SignPublic()})
	}
	return list
}

func (s *single) export(ctx context.Context, w io.Writer) error {
	whole, next, err := s.Whole(ctx, 0, 0)
	if err != nil {
		return err
	}
	all := verify.Range{Next: next}
	_, err = verify.ExportRange(w, gm.Emmansun(), s.realm.parties[depts()[0]].keys, verify.RangeSelection{Range: all, Exporter: depts()[0], Created: time.Now(),
		Note: whole.Note, Edge: whole.Edge, Path: whole.Path, Certificates: s.certificates(), Parts: verify.PartsOf(s.store, all, nil)})
	return err
}

// outsiders are given what a node gives them.
type outsiders struct{ *single }

var _ archive.Source = outsiders{}

// State implements archive.Source.
func (s outsiders) State(context.Context) (st archive.State, err error) {
	var certs [][]byte
	for _, c := range s.certificates() {
		certs = append(certs, c.DER)
	}
	st.Sealed, st.Certificates = s.store.Shards(), archive.EncodeCertificates(certs)
	_, st.Note, err = s.Checkpoint()
	return st, err
}

// Shard implements archive.Source.
func (s outsiders) Shard(ctx context.Context, number uint64, w io.Writer) error {
	return s.store.CopyShard(ctx, number, w)
}

// Evidence implements archive.Source.
func (s outsiders) Evidence(ctx context.Context, number uint64, w io.Writer) error {
	p, err := s.Proof(ctx, s.store.Shards()[number].Next-1)
	if err != nil {
		return err
	}
	b, err := verify.Export(gm.Emmansun(), s.realm.parties[depts()[0]].keys, verify.Selection{Exporter: depts()[0], Created: time.Now(),
		Proofs: []exchange.LedgerProof{p}, Certificates: s.certificates()})
	if err == nil {
		_, err = w.Write(b)
	}
	return err
}

// Hashes implements archive.Source.
func (s outsiders) Hashes(_ context.Context, from, to uint64, w io.Writer) error {
	out := bufio.NewWriterSize(w, 1<<16)
	err := s.LeafHashes(from, to, func(h gm.Digest) error { _, err := out.Write(h[:]); return err })
	return errors.Join(err, out.Flush())
}
