package growth

import (
	"errors"
	"fmt"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/envelope"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
	"xinqiao/ledger/store"
	"xinqiao/policy/authority"
)

// template is a real exchange, from which the generated ones are copied. It is read-only.
type template struct {
	about                   func(i int, at time.Time) (exchange.Subject, string)
	engine                  gm.Engine
	holder, requester       *keyring.Keyring
	caseFact, consent, read ledger.Entry
	index                   uint64 // of read
	body                    ledger.Body
	request                 decision.Request
	signature               gm.Signature // of request; the copies reuse it, because only an audit verifies it
	record                  authority.Record
}

// load reads the only exchange in the holder's store. enc identifies the holder's encryption certificate.
func (t *template) load(s *store.Store, enc gm.Digest) error {
	err := s.Leaves(0, s.Stats().Leaves, func(index uint64, leaf []byte) error {
		_, e, err := ledger.DecodeLeaf(leaf)
		switch {
		case e.Access != nil:
			t.read, t.index = e, index
		case e.Fact != nil && e.Fact.Type == ledger.FactCase:
			t.caseFact = e
		case e.Fact != nil && e.Fact.Type == ledger.FactAuthority:
			t.consent = e
		}
		return err
	})
	if err != nil {
		return err
	}
	if t.read.Access == nil || t.caseFact.Fact == nil || t.consent.Fact == nil {
		return errors.New("the holder's ledger lacks the real exchange")
	}
	sealed, _, err := s.Get(store.KindBody, local.BodyKey(holder, t.read.ID))
	if err != nil {
		return err
	}
	raw, err := envelope.Open(t.engine, enc, t.holder, ledger.BodyContext(t.read.ID), sealed)
	if err != nil {
		return fmt.Errorf("open the detail of the real exchange: %w", err)
	}
	if t.body, err = ledger.ReadBody(raw); err != nil {
		return err
	}
	signed, err := decision.ReadSigned(t.body.Request, &t.request)
	if err != nil {
		return err
	}
	t.signature = signed.Sig
	t.record, err = authority.Decode(t.request.Authority.Record)
	return err
}

// generated is one copy of the template.
type generated struct {
	caseFact, consent, access, ack []byte // encoded entries
	detail                         store.Record
}

// subjectOf returns the subject of the i-th generated exchange. Its check character is wrong, so it is nobody's, and
// the demo's population does not use its region code.
func subjectOf(i int) exchange.Subject {
	born := time.Date(1950, 1, 1+i/1000, 0, 0, 0, 0, time.UTC)
	digits := fmt.Sprintf("990199%s%03d", born.Format("20060102"), i%1000)
	if exchange.CitizenCheck(digits) == '0' {
		return exchange.Subject{Kind: exchange.Person, ID: digits + "1"}
	}
	return exchange.Subject{Kind: exchange.Person, ID: digits + "0"}
}

// copy makes the i-th exchange at a time. Its case must get the ledger index first, and its consent the next one.
func (t *template) copy(i int, at time.Time, first uint64, sealer *envelope.Sealer) (g generated, err error) {
	var errs []error // none of the steps uses a result in a way that fails on a zero value
	check := func(err error) { errs = append(errs, err) }
	encode := func(e ledger.Entry, id ledger.ID) []byte {
		e.ID, e.Origin = id, at.UnixMilli()
		raw, err := e.Encode()
		check(err)
		return raw
	}
	subject, epoch := t.about(i, at)
	number := exchange.Case(fmt.Sprintf("ZJ-G-%09d", i))
	seconds := at.Unix() - t.consent.Time().Unix()

	q := t.request
	q.Case = decision.CaseProof{Case: number, Key: ledger.NewID().String(), Salt: local.Nonce()}
	caseEntry, caseFact := t.caseFact, *t.caseFact.Fact
	caseFact.Key, caseFact.Commitment = q.Case.Key, decision.CaseCommitment(t.engine, q.Case.Salt, number, holder)
	caseEntry.Fact = &caseFact
	g.caseFact = encode(caseEntry, ledger.NewID())

	record := t.record
	record.ID, record.Subject, record.Case = ledger.NewID(), subject, number
	record.NotBefore, record.NotAfter = record.NotBefore+seconds, record.NotAfter+seconds
	opening := authority.Opening{Record: canon.MustMarshal(record), Salt: local.Nonce()}
	consentEntry, consent := t.consent, *t.consent.Fact
	consent.Key, consent.Commitment = ledger.ID(record.ID).String(), opening.Commitment(t.engine)
	consent.NotBefore, consent.NotAfter = record.NotBefore, record.NotAfter
	consentEntry.Fact = &consent
	g.consent = encode(consentEntry, ledger.NewID())

	q.ID, q.Nonce, q.Subject, q.Epoch, q.Seen = ledger.NewID(), local.Nonce(), subject, epoch, first+2
	q.Issued, q.Expires = at.UnixMilli(), at.UnixMilli()+q.Expires-q.Issued
	q.Authority = &decision.AuthorityProof{Key: consent.Key, Record: opening.Record, Salt: opening.Salt}
	q.Tag, err = t.requester.Tag(epoch, local.SubjectKey(subject))
	check(err)
	body := t.body
	body.Salt, body.Subject, body.Case, body.Authority = local.Nonce(), subject, number, consent.Key
	body.Request = canon.MustMarshal(decision.Signed{Body: canon.MustMarshal(q), Sig: t.signature})
	detail, commitment, err := body.Encode(t.engine)
	check(err)

	accessEntry, access, id := t.read, *t.read.Access, ledger.NewID()
	*access.Basis.At(ledger.SlotCase) = ledger.Ref{Key: caseFact.Key, Version: first + 1}
	*access.Basis.At(ledger.SlotAuthority) = ledger.Ref{Key: consent.Key, Version: first + 2}
	access.Request, access.Response, access.Body = decision.Digest(t.engine, body.Request), local.Nonce(), commitment
	access.Epoch, access.RequesterTag = epoch, q.Tag
	access.HolderTag, err = t.holder.Tag(epoch, local.SubjectKey(subject))
	check(err)
	accessEntry.Access = &access
	g.access = encode(accessEntry, id)
	g.detail = store.Record{Kind: store.KindBody, Key: local.BodyKey(holder, id)}
	g.detail.Value, err = sealer.Seal(ledger.BodyContext(id), detail)
	check(err)

	g.ack = encode(ledger.Entry{Suite: gm.Suite, Kind: ledger.KindAck, Author: requester,
		Ack: &ledger.Ack{Holder: holder, Entries: []ledger.ID{id}}}, ledger.NewID())
	return g, errors.Join(errs...)
}
