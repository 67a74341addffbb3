package node_test

import (
	"bytes"
	"crypto/rand"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/envelope"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/query"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/ledger"
	"xinqiao/ledger/audit"
	"xinqiao/ledger/store"
)

// disclosesWhatItCan: a requester's file opens for the authority although the holder had sealed
// the detail to others, and a detail that is erased while the file is written is not withheld.
// It stops a node, so it comes before what runs all at once.
func disclosesWhatItCan(t *testing.T, n *network) {
	people, err := demo.People()
	if err != nil {
		t.Fatal(err)
	}
	began := nodetest.Now()
	form, q := people.Subsidy(2)
	consent, err := n.Clients[demodata.Renshe].Register(soon(t), client.NewKey(), form)
	if err != nil {
		t.Fatal(err)
	}
	q.Authority = consent.ID
	kept, erased := n.ask(t, demodata.Renshe, q), n.ask(t, demodata.Renshe, q)
	n.Stop(t, demodata.Renshe)
	n.sealToItselfOnly(t, demodata.Renshe, kept)
	n.Start(t, demodata.Renshe)
	n.Ready(t)

	period := audit.Period{From: began, To: nodetest.Now()}
	var first, second bytes.Buffer
	erase := sync.OnceFunc(func() {
		if _, err := n.Erase(t, demodata.Shuiwu, erased.Receipt.Index, ledger.EraseCourt); err != nil {
			t.Error(err)
		}
	})
	if _, err := n.Nodes[demodata.Renshe].Components().Query.Disclose(soon(t), admin.Principal{}, began,
		&first); err != nil {
		t.Fatal(err)
	}
	var during bytes.Buffer
	if _, err := n.Nodes[demodata.Shuiwu].Components().Query.Disclose(soon(t), admin.Principal{}, began, writer(func(b []byte) (int, error) { erase(); return during.Write(b) })); err != nil {
		t.Fatal(err)
	}
	if _, err := n.Nodes[demodata.Gongan].Components().Query.Disclose(soon(t), admin.Principal{}, began,
		&second); err != nil {
		t.Fatal(err)
	}
	judged := func(files ...[]byte) (audit.Report, []uint64) {
		a := query.NewAudit(n.trusts(t), gm.Emmansun(), n.opener(t))
		for _, f := range files {
			if err := a.Add(bytes.NewReader(f)); err != nil {
				t.Fatal(err)
			}
		}
		rows, err := a.Search(exchange.LedgerQuery{Subject: q.Subject.ID, From: period.From, To: period.To})
		if err != nil {
			t.Fatal(err)
		}
		var found []uint64
		for _, r := range rows {
			found = append(found, r.Index)
		}
		return a.Report(period), found
	}
	if r, found := judged(first.Bytes()); len(r.Findings)+len(r.Short) > 0 || !slices.Equal(found, []uint64{erased.Receipt.Index, kept.Receipt.Index}) {
		t.Errorf("the requester's file: %v, %+v", found, r)
	}
	r, found := judged(during.Bytes())
	if len(r.Findings) != 1 || r.Findings[0].Kind != audit.Later || r.Findings[0].Entry != erased.Receipt.Index || !slices.Equal(found, []uint64{kept.Receipt.Index}) {
		t.Errorf("the holder's file, while it erases: %v, %+v", found, r)
	}
	r, _ = judged(during.Bytes(), second.Bytes())
	if len(r.Findings) > 0 || r.Complete() || len(r.Erased) != 1 || r.Erased[0].By != demodata.Shuiwu || r.Erased[0].Access != erased.Receipt.Index {
		t.Errorf("with a newer file: %+v", r)
	}
}

type writer func([]byte) (int, error)

func (w writer) Write(b []byte) (int, error) { return w(b) }

// opener opens what is sealed to the authority.
func (n *network) opener(t *testing.T) audit.Opener {
	t.Helper()
	id := inspected(t, filepath.Join(n.Dir, "authority", "enc.pem"))
	return func(entry ledger.ID, sealed []byte) ([]byte, error) {
		return envelope.Open(gm.Emmansun(), id.Fingerprint, n.authority(t).keys, ledger.BodyContext(entry), sealed)
	}
}

func inspected(t *testing.T, file string) cert.Identity {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	der, err := cert.DecodePEM(text)
	if err != nil {
		t.Fatal(err)
	}
	id, err := cert.Inspect(der)
	if err != nil {
		t.Fatal(err)
	}
	return id
}

// sealToItselfOnly puts into a stopped party's store what a holder sends that keeps the
// authority out: the requester can open it and notices nothing.
func (n *network) sealToItselfOnly(t *testing.T, dept exchange.Dept, a exchange.Answer) {
	t.Helper()
	cfg := n.Config(t, dept)
	secret, err := cfg.Passphrase()
	if err != nil {
		t.Fatal(err)
	}
	keys, err := keyring.Open(cfg.Keyring, secret, gm.Emmansun())
	if err != nil {
		t.Fatal(err)
	}
	s, err := store.Open(filepath.Join(cfg.Data, "ledger.db"), store.Options{})
	if err != nil {
		t.Fatal(err)
	}
	entry, err := ledger.ParseID(a.Receipt.Entry)
	if err != nil {
		t.Fatal(err)
	}
	own, key := inspected(t, cfg.EncCert), append(entry[:], a.Holder...)
	sealed, ok, err := s.Get(store.KindBody, key)
	if err != nil || !ok {
		t.Fatalf("the detail: %v, %v", ok, err)
	}
	raw, err := envelope.Open(gm.Emmansun(), own.Fingerprint, keys, ledger.BodyContext(entry), sealed)
	if err != nil {
		t.Fatal(err)
	}
	sealed, err = envelope.Seal(gm.Emmansun(), rand.Reader, ledger.BodyContext(entry), raw, envelope.Recipient{ID: own.Fingerprint, Key: own.Key})
	if err := errors.Join(err, s.Put(store.KindBody, key, sealed), s.Close(), keys.Close()); err != nil {
		t.Fatal(err)
	}
}
