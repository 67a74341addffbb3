package detect

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/ledger"
)

func named(b *ledger.Body) { b.Supervisor = "chief" }

func (s *site) pending() Batch {
	s.t.Helper()
	list, err := s.Batches("chief:0123")
	if s.ok(err); len(list) != 1 {
		s.t.Fatalf("%d batches wait, want 1", len(list))
	}
	return list[0]
}

func (s *site) confirmAs(key string, b Batch) error {
	return s.Confirm(s.t.Context(), b, signing.Signed{Key: key})
}

func TestOnlyTheSupervisorsSignatureExempts(t *testing.T) {
	s := newSite(t).start()
	s.read(40, named, func(b *ledger.Body) { b.Signed = []exchange.Operator{"chief"} })
	s.wants()
	s.read(40, named, func(b *ledger.Body) { b.Signed = []exchange.Operator{b.Operator} })
	s.wants("open bulk-reads 40")
}

func TestConfirmation(t *testing.T) {
	s := newSite(t)
	down, sent := errors.New("the holder is down"), 0
	s.cfg.Send = func(context.Context, exchange.Dept, []byte) error { sent++; return down }
	s.start()
	s.read(2, func(b *ledger.Body) { b.Case = "ORDINARY" })
	s.read(20, named)
	b := s.pending()
	s.refuses(exchange.Denied, s.confirmAs("another key", b))
	notice := canon.MustMarshal(batch{Supervisor: "chief", Rows: b.Entries, Confirmed: 1})
	s.ok(s.ReceiveConfirmation(t.Context(), "renshe", notice))
	s.wants("open bulk-reads 22")

	s.ok(s.confirmAs(s.chiefsKey(), b))
	s.refuses(exchange.Conflict, s.confirmAs(s.chiefsKey(), b))
	s.read(1)
	s.wants("closed bulk-reads 22")
	s.start().wants("closed bulk-reads 22")
	for down, sent = nil, 0; s.Size() < 25; s.read(1) {
		s.ok(s.deliverConfirmations(t.Context()))
	}
	if sent != 1 {
		t.Errorf("after the restart the holder was told %d times, want 1", sent)
	}
	s.ok(s.start().deliverConfirmations(t.Context()))
	s.now = s.now.Add(repeatEvery)
	s.ok(s.deliverConfirmations(t.Context()))
	if sent != 3 {
		t.Errorf("after another restart and a day the holder was told %d times, want 3", sent)
	}
	s.ok(s.SetReview(t.Context(), b.Flag.ID, "review", false))
	s.erase(0, 21)
	if f := s.wants("in_review bulk-reads 0")[0]; f.Batches != nil {
		t.Errorf("after the erasure: %+v", f)
	}
}

func TestConfirmationCoversOnlyWhatWasShown(t *testing.T) {
	for name, edits := range map[string][]func(*ledger.Body){"later requests": {named}, "other requests": nil} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t).start()
			s.read(20, named)
			b := s.pending()
			s.read(12, edits...)
			s.ok(s.confirmAs(s.chiefsKey(), b))
			s.wants("open bulk-reads 32")
		})
	}
}

func TestErasureLeavesNoNameInAGroup(t *testing.T) {
	s := newSite(t).start()
	for i := range 3 {
		s.read(3, func(b *ledger.Body) { b.Operator = exchange.Operator(fmt.Sprint("op-", i)) })
	}
	s.erase(0, 2)
	if g := s.wants("open case-subjects 6")[0].Group; fmt.Sprint(*g) != "{case ZJ-SECRET [op-1 op-2]}" {
		t.Errorf("got %v", *g)
	}
	s.erase(3, 8)
	if s.wants("closed case-subjects 0"); s.flags[0].Case != "" || s.flags[0].Operators != nil {
		t.Errorf("got %+v", s.flags[0])
	}
}

func (s *site) chiefsKey() string { return fmt.Sprintf("%x", s.chief.Key) }

// newHolder returns the holder's detector with a flagged batch, and the supervisor's signed notice about it.
func newHolder(t *testing.T) (*site, notice) {
	s := newSite(t)
	s.cfg.Self = "minzheng"
	s.start().read(20, named)
	statement := signing.Statement{Kind: signing.KindBatch, Department: "zhujian",
		Split: signing.NewSplit(map[exchange.Dept][]uint64{"minzheng": s.wants("open bulk-reads 20")[0].Entries})}
	payload := statement.Payload(s.cfg.Engine)
	signature, err := s.keys.Sign(payload.Domain, payload.Body)
	s.ok(err)
	rows, proof := signing.Prove(s.cfg.Engine, "minzheng",
		&signing.Signed{Statement: statement.Encode(), Key: s.chiefsKey(), Signature: signature[:]})
	return s, notice{Supervisor: "chief", Rows: rows, Confirmed: 1, Ticket: new(s.chief), Proof: proof}
}

func (s *site) receive(n notice) error {
	return s.ReceiveConfirmation(s.t.Context(), "zhujian", canon.MustMarshal(n))
}

func (s *site) wantsBatch(flag string, verified bool) {
	s.t.Helper()
	b := s.wants(flag)[0].Batches
	if len(b) != 1 || b[0].Confirmed.IsZero() == verified || b[0].Unverified.IsZero() != verified {
		s.t.Errorf("got %+v, want verified: %t", b, verified)
	}
}

func TestHolderVerifiesConfirmation(t *testing.T) {
	s, signed := newHolder(t)
	unsigned := notice{Supervisor: "chief", Rows: signed.Rows, Confirmed: 1}
	s.ok(s.receive(unsigned))
	s.wantsBatch("open bulk-reads 20", false)

	altered := signed
	altered.Rows = signed.Rows[1:]
	s.refuses(exchange.Forged, s.receive(altered))
	for _, edit := range []func(){func() { s.chief.Key[1]++ }, func() { s.chief.Role = "clerk" },
		func() { s.chief.Operator = "another" }} {
		edit()
		s.ok(s.receive(signed)) // its ticket is not on the roster
		altered = signed
		altered.Ticket = &s.chief
		s.ok(s.receive(altered)) // its ticket is, but not as this supervisor with this key
		s.wantsBatch("open bulk-reads 20", false)
		s.chief = *signed.Ticket
	}

	s.ok(s.receive(signed))
	s.ok(s.receive(unsigned))
	s.start().wantsBatch("closed bulk-reads 20", true)
}

func TestUpgradeReopensFlagClosedWithoutSignature(t *testing.T) {
	s, _ := newHolder(t)
	old := *s.flags[0]
	old.Closed = true
	old.Batches[0].Confirmed = 1
	s.ok(s.tables.flags.Put(old.ID[:], old))
	s.start().wantsBatch("open bulk-reads 20", false)
}
