package broker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/grounds"
	"xinqiao/exchange/internal/core/party"
	"xinqiao/exchange/internal/supply/licence"
	"xinqiao/exchange/material"
	"xinqiao/ledger"
	"xinqiao/policy/catalogue"
)

// asked is what a calling system's idempotency key stands for.
type asked struct {
	Question gm.Digest `cbor:"1,keyasint"` // keyed digest of what was asked
	ID       ledger.ID `cbor:"2,keyasint"`
	Request  []byte    `cbor:"3,keyasint"` // signed, as it is sent, and sent again; empty once the exchange was erased
	Expires  int64     `cbor:"4,keyasint"`
}

// answered is an answer that this node has verified and opened.
type answered struct {
	System string        `cbor:"1,keyasint"`
	Author exchange.Dept `cbor:"2,keyasint"`
	Entry  ledger.ID     `cbor:"3,keyasint"`
	Answer answerRecord  `cbor:"4,keyasint"`
	Key    []byte        `cbor:"5,keyasint,omitempty"` // names the idempotency record that led to it
}

// answerRecord is exchange.Answer in its stored form.
type answerRecord struct {
	Outcome  exchange.Outcome     `cbor:"1,keyasint"`
	Holder   exchange.Dept        `cbor:"2,keyasint"`
	Item     exchange.Item        `cbor:"3,keyasint"`
	AsOf     int64                `cbor:"4,keyasint"`
	IssuedAt int64                `cbor:"5,keyasint,omitempty"`
	Fields   []exchange.Disclosed `cbor:"6,keyasint,omitempty"`
	Reasons  []exchange.Reason    `cbor:"7,keyasint,omitempty"`
	Retain   string               `cbor:"8,keyasint,omitempty"`
	Licence  *licence.Ref         `cbor:"9,keyasint,omitempty"`
	// Annotations are what the holder has signed about the files that Fields name.
	Annotations [][]byte `cbor:"10,keyasint,omitempty"`
	// Listed is set if the rows of a list were requested, even if there are none.
	Listed bool        `cbor:"11,keyasint,omitempty"`
	Rows   []rowRecord `cbor:"12,keyasint,omitempty"`
}

// Ask puts a question to its holder and returns the answer once this node's own
// replica holds the entry of it. system is the calling system and key its
// idempotency key: the same key and question give the same answer and one
// entry, whatever failed in between. A denial is an Answer, not an error.
func (b *Broker) Ask(ctx context.Context, system, key string, q exchange.Question) (exchange.Answer, error) {
	const op = "broker.Ask"
	if err := q.Check(b.party.PopulationOf(q.Subject)); err != nil {
		return exchange.Answer{}, err
	}
	if err := b.party.CheckRequested(ctx, q.Subject); err != nil {
		return exchange.Answer{}, err
	}
	name, err := requestKey(b.cfg.Keys, system, key)
	if err != nil {
		return exchange.Answer{}, err
	}
	defer b.db.Lock(string(name[:]))()
	same := q
	same.Signatures = nil // who asks again under the same key may have signed again
	question, err := b.cfg.Keys.LocalTag("question", canon.MustMarshal(same))
	if err != nil {
		return exchange.Answer{}, err
	}

	a, known, err := b.tables.requests.Get(name[:])
	if err != nil {
		return exchange.Answer{}, err
	}
	if known && len(a.Request) == 0 {
		return exchange.Answer{}, party.ErasedError(op)
	}
	if known && a.Question != question {
		return exchange.Answer{}, &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeConflict, Op: op,
			Msg: "the idempotency key was used for another request", Hint: "use a new key for each request"}
	}
	if known {
		if answer, err := b.Answered(ctx, system, a.ID.String()); !exchange.Is(err, exchange.NotFound) {
			return answer, err
		}
	}
	// One that would expire on its way would be refused, and that recorded.
	if !known || b.cfg.Clock().Add(grounds.ClockSkew).After(party.FromMillis(a.Expires)) {
		if a, err = b.newRequest(ctx, q, question); err != nil {
			return exchange.Answer{}, err
		}
		expires, err := keyTimer(name[:], a)
		if err != nil {
			return exchange.Answer{}, err
		}
		if err := b.tables.requests.Put(name[:], a, b.expiry.keys.Set(expires)); err != nil {
			return exchange.Answer{}, err
		}
	}
	b.cfg.Crash("requester-before-send")
	out, err := b.cfg.Peer.Ask(ctx, q.Holder, a.Request)
	if exchange.Is(err, exchange.Unavailable) { // an expired holder looks like one that is down
		err = cmp.Or(b.cfg.Ledger.CheckSigner(q.Holder), err)
	}
	if err != nil {
		return exchange.Answer{}, claimed(err)
	}
	b.cfg.Crash("requester-after-reply")
	return b.receive(ctx, caller{system, name[:]}, q, a, out)
}

// requestKey returns the key of the record that a system's idempotency key stands for.
func requestKey(keys party.Keys, system, key string) (gm.Digest, error) {
	return keys.LocalTag("idempotency", []byte("ask\x00"+system+"\x00"+key))
}

// caller is who gets an answer, and under which idempotency record.
type caller struct {
	system string
	key    []byte
}

// claimed is what to make of an error that the holder's node, or nobody,
// answered. A denial and "no record" count only with an entry; a holder that
// claims one without is not believed.
func claimed(err error) error {
	switch exchange.KindOf(err) {
	case exchange.Denied, exchange.NotFound:
		return untrue(exchange.CodeNotRecorded, "the holder claims an outcome that it has not recorded", err)
	}
	return err
}

// newRequest signs a question. The signature covers everything that the
// decision will rest on, and its nonce hides it in the ledger.
func (b *Broker) newRequest(ctx context.Context, q exchange.Question, question gm.Digest) (asked, error) {
	var holder grounds.Party
	err := b.party.Recheck(ctx, func() (err error) {
		holder, err = b.findHolder(ctx, q)
		return err
	})
	if err != nil {
		return asked{}, err
	}
	if err := b.consents.RefuseLost(ctx, "broker.Ask", q.Authority); err != nil {
		return asked{}, err
	}
	id, err := ledger.NewID()
	if err != nil {
		return asked{}, err
	}
	cert, key, err := b.party.Signer("broker.Ask")
	if err != nil {
		return asked{}, err
	}
	now := b.cfg.Clock()
	r := request{Suite: gm.Suite, Origin: b.cfg.Ledger.Origin(), ID: id, Nonce: party.Nonce(), Requester: b.cfg.Self, Holder: q.Holder,
		RequesterCert: cert, HolderCert: b.cfg.Engine.Sum(holder.Certs.Sign), Item: q.Item, Subject: q.Subject, SubjectName: q.SubjectName, Views: q.Views, Expect: q.Expect,
		Params: q.Params, Purpose: q.Purpose, Matter: q.Matter, Case: caseProof{Case: q.Case},
		Operator: b.party.OperatorProof(q.Operator, false),
		Epoch:    ledger.Epoch(now), Issued: now.UnixMilli(), Expires: now.Add(party.RequestLife).UnixMilli(), Seen: b.cfg.Ledger.Size()}
	if d := q.Deferral; d == nil {
		r.Tag, err = b.party.RequesterTag(r.Epoch, q.Holder, q.Subject)
	} else if err = b.party.CheckDeferral(ctx, q, now); err == nil {
		r.Deferral = &grounds.Deferral{Reason: d.Reason, Until: d.Until.UnixMilli()}
		r.Tag, err = b.party.OneOffTag(r.Epoch, r.Requester, r.ID)
	}
	if err != nil {
		return asked{}, err
	}
	if q.Unit != "" && r.Operator.Unit != q.Unit {
		r.Operator = operatorProof{Operator: q.Operator, Unit: q.Unit} // not theirs to name: the holder denies, and that is recorded
	}
	if q.Supervisor != "" {
		approved := b.party.OperatorProof(q.Supervisor, true)
		r.Supervisor = &approved
	}
	if err := b.consents.AttachAuthority(ctx, &r, q); err != nil {
		return asked{}, err
	}
	if err := b.consents.AttachCase(&r); err != nil {
		return asked{}, err
	}
	if err := b.attachSignatures(&r, q.Signatures, q.Batch); err != nil {
		return asked{}, err
	}
	msg, err := party.Sign(key, grounds.DomainRequest, r)
	return asked{Question: question, ID: id, Request: msg, Expires: r.Expires}, err
}

// findHolder makes sure that the question can reach anyone.
func (b *Broker) findHolder(ctx context.Context, q exchange.Question) (grounds.Party, error) {
	if q.Holder == b.cfg.Self {
		return grounds.Party{}, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Pointer: "/holder", Op: "broker.Ask",
			Msg: "the holder is this department itself", Hint: "read your own records from your own systems"}
	}
	var holder grounds.Party
	var item exchange.CatalogueItem
	itemKnown := false
	err := b.cfg.Ledger.Read(ctx, func(v *ledger.View) (err error) {
		if err := b.party.RequireBootstrapped("broker.Ask", v); err != nil {
			return err
		}
		if holder, err = grounds.ReadParty(v, q.Holder); err != nil || holder.Member == nil {
			return err
		}
		item, itemKnown = b.party.Reader.Holdings(v, q.Holder).Item(q.Item)
		return nil
	})
	switch {
	case err != nil:
		return holder, party.LedgerError("broker.Ask", err)
	case holder.Member == nil || len(holder.Certs.Sign) == 0:
		return holder, &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeUnknownDept, Pointer: "/holder", Op: "broker.Ask",
			Msg: "no such department is a member of this exchange", Hint: "see GET /api/v1/catalogue for departments and what they hold"}
	case !itemKnown:
		return holder, &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeUnknownItem, Pointer: "/item", Op: "broker.Ask",
			Msg:  "the department's catalogue has no such active item",
			Hint: "see GET /api/v1/catalogue for what it holds"}
	case !catalogue.Open(item):
		return holder, &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeUnknownItem, Pointer: "/item", Op: "broker.Ask",
			Msg: "the department does not share this item through the exchange",
			Hint: "see its entry in GET /api/v1/catalogue for the reason; " +
				"a share request asks the sharing authority to review it"}
	case q.SubjectName != "" && item.NameField == "":
		return holder, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Pointer: "/subjectName", Op: "broker.Ask",
			Msg: "the item has no field with the subject's name, so that the holder cannot compare it", Hint: "leave subjectName out; items with a nameField in GET /api/v1/catalogue take one"}
	}
	if err := item.CheckParams(q.Params); err != nil {
		err.Op = "broker.Ask"
		return holder, err
	}
	return holder, checkTableRequest(item, q)
}

// receive is the requester's half of the promise: nothing is opened before this
// node's own replica has applied and verified the entry that the answer claims.
func (b *Broker) receive(ctx context.Context, to caller, q exchange.Question, a asked, out []byte) (exchange.Answer, error) {
	var r reply
	if err := canon.Unmarshal(out, &r); err != nil {
		return exchange.Answer{}, untrue(exchange.CodeEnvelope, "the holder's reply is malformed", err)
	}
	req, err := party.ReadUnverified(a.Request)
	if err != nil {
		return exchange.Answer{}, fmt.Errorf("the request that was sent: %w", err)
	}
	digest := grounds.Digest(b.cfg.Engine, a.Request)
	within, cancel := context.WithTimeout(ctx, b.cfg.AnswerWithin)
	defer cancel()
	index, leaf, entry, err := b.cfg.Ledger.Await(within, q.Holder, r.Entry)
	if errors.Is(err, context.DeadlineExceeded) {
		return exchange.Answer{}, &exchange.Error{Kind: exchange.Undetermined, Code: exchange.CodeNotRecorded, Op: "broker.Ask",
			Msg:  "the holder responded, but this node's ledger lacks the entry so far; the response was not decrypted",
			Hint: "retry with the same idempotency key", Err: err}
	}
	if err != nil {
		return exchange.Answer{}, party.LedgerError("broker.Ask", err)
	}
	if err := b.matches(entry, leaf, req, digest, r); err != nil {
		return exchange.Answer{}, err
	}
	if err := b.inForce(ctx, entry.Access, req); err != nil {
		return exchange.Answer{}, err
	}
	if err := b.party.RefuseErased("broker.Ask", entry.Author, entry.ID); err != nil {
		return exchange.Answer{}, err
	}
	detail, err := b.takeBody(entry, r.Body, req, a.Request)
	if err != nil {
		return exchange.Answer{}, err
	}
	body := b.party.Bodies.Set(party.BodyKey(entry.Author, entry.ID), r.Body)
	answer, err := b.open(ctx, req, digest, entry, r)
	if err == nil && (!slices.Equal(answer.Reasons, detail.Reasons) || (len(detail.Reasons) > 0) != (answer.Outcome == exchange.Refused)) {
		err = untrue(exchange.CodeBinding, "the holder gives other reasons than it has recorded", nil)
	}
	if err != nil {
		// The access stands, and its detail is what the holder can be held to.
		return exchange.Answer{}, errors.Join(err, b.db.Commit(body))
	}
	b.cfg.Crash("requester-before-store")
	if err := b.keepAnswer(ctx, to, req, entry, answer, body); err != nil {
		return exchange.Answer{}, err
	}
	b.cfg.Crash("requester-after-store")
	b.opened(entry.Author, entry.ID, detail)
	hash, err := b.cfg.Ledger.LeafHash(index)
	if err != nil {
		return exchange.Answer{}, err
	}
	return answer.public(a.ID, ledger.PublicReceipt(b.cfg.Ledger.Origin(), entry.Author, entry.ID, index, hash, leaf.At())), nil
}

// inForce refuses an answer that was held up until what it rests on was
// withdrawn. Asking again reaches the holder, which then decides anew.
func (b *Broker) inForce(ctx context.Context, a *ledger.Access, q request) error {
	if a.Outcome == exchange.Refused {
		return nil
	}
	// The response is still sealed; open checks the status of the licence in it.
	slot, ok, err := b.revalidator.current(ctx, *a, q, responseTerms{})
	if err != nil {
		return err
	}
	if !ok {
		return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeStale, Op: "broker.Ask",
			Msg: "a basis of the decision was withdrawn or changed during delivery: " + slot.String() +
				"; the response was not decrypted",
			Hint: "retry with the same idempotency key for a new decision"}
	}
	return nil
}

// matches compares the ledger entry with the request and the reply: the entry
// must speak of exactly this exchange.
func (b *Broker) matches(entry ledger.Entry, leaf ledger.Leaf, q request, request gm.Digest, r reply) error {
	a := entry.Access
	switch {
	case entry.Kind != ledger.KindAccess || leaf.Result != ledger.Committed:
		return untrue(exchange.CodeBinding, "the holder's entry is not a committed access", nil)
	case a.Requester != b.cfg.Self || a.Request != request:
		return untrue(exchange.CodeBinding, "the holder's entry belongs to another request", nil)
	case !q.NamedIn(a):
		return untrue(exchange.CodeBinding, "the holder's entry has a different subject, class or epoch", nil)
	case a.Outcome != exchange.Refused && !restsOn(q, a):
		return untrue(exchange.CodeBinding, "the holder's entry has a different legal basis or case", nil)
	case a.Size != ledger.SizeBucket(len(r.Sealed)):
		return untrue(exchange.CodeBinding, "the holder's entry has a different response size", nil)
	case (a.Outcome == exchange.Refused) != (r.Denial != nil) || (r.Denial == nil) == (r.Sealed == nil):
		return untrue(exchange.CodeBinding, "the reply's kind is not the outcome on the ledger", nil)
	case r.Sealed != nil && b.cfg.Engine.Sum(r.Sealed) != a.Response:
		return untrue(exchange.CodeBinding, "the response is not the one on the ledger", nil)
	}
	return nil
}

// open verifies the holder's signature and what it says, and takes out the
// fields. The answer must hold exactly the views that were asked for.
func (b *Broker) open(ctx context.Context, q request, digest gm.Digest, entry ledger.Entry, r reply) (answerRecord, error) {
	var none answerRecord
	msg := r.Denial
	if r.Sealed != nil {
		var err error
		if msg, err = b.party.Unseal(sealContext(digest, entry.ID), r.Sealed); err != nil {
			return none, untrue(exchange.CodeEnvelope, "cannot decrypt the response", err)
		}
	}
	holder, err := b.party.Member(ctx, q.Holder)
	if err != nil {
		return none, party.LedgerError("broker.Ask", err)
	}
	var resp response
	if _, err := b.party.VerifyMessage(holder, q.Holder, domainResponse, msg, &resp, b.cfg.Clock()); err != nil {
		return none, untrue(exchange.CodeSignature, "the holder's signature is invalid", err)
	}
	if resp.Suite != gm.Suite || resp.Request != digest || resp.Entry != entry.ID || resp.Holder != q.Holder ||
		resp.Requester != b.cfg.Self || resp.Outcome != entry.Access.Outcome || !resp.hasContentOfOutcome() {
		return none, untrue(exchange.CodeBinding, "the signed response belongs to another exchange", nil)
	}
	// An allowed answer is of now, by the clock that the holder let the request in with.
	asOf := party.FromMillis(resp.AsOf)
	if resp.Outcome != exchange.Refused && (asOf.Before(party.FromMillis(q.Issued).Add(-grounds.ClockSkew)) || asOf.After(party.FromMillis(q.Expires).Add(grounds.ClockSkew))) {
		return none, untrue(exchange.CodeBinding, "the signed response has the wrong time", nil)
	}
	if resp.DataTime < 0 || resp.DataTime > resp.AsOf {
		return none, untrue(exchange.CodeBinding, "the signed response has an impossible data time", nil)
	}
	answer := answerRecord{Outcome: resp.Outcome, Holder: q.Holder, Item: q.Item, AsOf: cmp.Or(resp.DataTime, resp.AsOf), Reasons: resp.Reasons, Retain: resp.Retain}
	want := material.Want{Item: q.Item, Subject: q.Subject, Views: q.Views, Issuer: q.Holder, At: asOf}
	switch {
	case resp.Table != "":
		err = answer.takeTable(q, resp)
	case resp.List != nil:
		err = answer.takeList(b, holder, resp.List, want, q.Params)
	case resp.Presentation != nil:
		var shown material.Verified
		shown, err = b.verifyMaterial(holder, resp.Presentation, want)
		answer.Fields, answer.IssuedAt, answer.Licence = shown.Fields, shown.IssuedAt.UnixMilli(), licenceRef(shown)
	default:
		return answer, nil
	}
	if err != nil {
		return none, untrue(exchange.CodeMaterial, "the material does not verify", err)
	}
	if err := b.annotated(holder, q, resp, answer.disclosed()); err != nil {
		return none, untrue(exchange.CodeMaterial, "the description of an attachment in the response is invalid", err)
	}
	answer.Annotations = resp.Annotations
	if shown := answer.licences(); len(shown) > 0 {
		if state, _, err := b.licences.StatusOfAll(ctx, q.Holder, shown); err != nil {
			return none, party.LedgerError("broker.Ask", err)
		} else if state != exchange.LicenceValid {
			return none, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeStale, Op: "broker.Ask",
				Msg:  "the ledger shows that the licence in the response is not valid; the response was discarded",
				Hint: "retry with the same idempotency key for a new decision"}
		}
	}
	return answer, nil
}

// verifyMaterial holds a presentation to its issuer's certificate: the one in
// force, or one that the issuer still lists and that is valid or was when the
// material was issued. A material outlives the certificate that it was issued under.
func (b *Broker) verifyMaterial(issuer grounds.Party, p *material.Presentation, w material.Want) (material.Verified, error) {
	head, err := p.Head()
	if err != nil {
		return material.Verified{}, err
	}
	key, err := b.issuerKey(issuer, w.Issuer, head.Cert, head.IssuedAt)
	if err != nil {
		return material.Verified{}, err
	}
	w.Cert = head.Cert
	return p.Verify(b.cfg.Engine, key, w)
}

// issuerKey returns the key of the issuer's certificate with a fingerprint, for a material issued at a time.
func (b *Broker) issuerKey(issuer grounds.Party, name exchange.Dept, cert gm.Digest, issued time.Time) (gm.PublicKey,
	error) {
	for i, pair := range issuer.Certs.Pairs() {
		if b.cfg.Engine.Sum(pair.Sign) != cert {
			continue
		}
		dept, key, err := b.cfg.SigningCert(pair.Sign, b.cfg.Clock())
		if err != nil && i > 0 { // renewed, and over since
			dept, key, err = b.cfg.SigningCert(pair.Sign, issued)
		}
		if err != nil || dept != string(name) {
			return gm.PublicKey{}, errors.Join(party.ErrCertificate, err)
		}
		return key, nil
	}
	return gm.PublicKey{}, fmt.Errorf("%w: it does not belong to the issuer", party.ErrCertificate)
}

func untrue(code exchange.Code, msg string, err error) error {
	return &exchange.Error{Kind: exchange.Forged, Code: code, Op: "broker.Ask", Msg: msg,
		Hint: "the response was discarded; notify the operators of this node and the holder's", Err: err}
}

// keepAnswer makes the answer durable, sealed under this node's own key, and with it
// the detail of its entry, its acknowledgement and the notice that a person is owed: there is
// none without the others.
func (b *Broker) keepAnswer(ctx context.Context, to caller, q request, entry ledger.Entry, answer answerRecord, detail Change) error {
	changes := []Change{detail}
	if answer.Outcome != exchange.Refused {
		owed, err := b.notices.Prepare(ctx, q, entry, answer.Outcome, answer.Retain)
		if err != nil {
			return err
		}
		if answer.Outcome == exchange.Allowed {
			changes = append(changes, b.retention.start(entry, answer.Retain)...)
		}
		for _, l := range answer.licences() {
			changes = append(changes, b.lapses.hold(answer.Holder, l, q.ID)...)
		}
		changes = append(append(changes, owed...), b.queues.acks.Enqueue(party.BodyKey(entry.Author, entry.ID), entry.Author))
	}
	kept := answered{System: to.system, Author: entry.Author, Entry: entry.ID, Answer: answer, Key: to.key}
	return b.tables.answers.Put(q.ID[:], kept, changes...)
}

func (a answerRecord) public(id ledger.ID, r exchange.Receipt) exchange.Answer {
	out := exchange.Answer{ID: id.String(), Outcome: a.Outcome, Holder: a.Holder, Item: a.Item, AsOf: party.FromMillis(a.AsOf),
		Fields: a.Fields, Reasons: a.Reasons, Retain: a.Retain, Receipt: r}
	if a.IssuedAt != 0 {
		out.IssuedAt = time.UnixMilli(a.IssuedAt).UTC()
	}
	out.Licence, out.Rows = validStanding(a.Licence, r.Index), a.publicRows(r.Index)
	out.Manifest = manifestIn(a.Annotations)
	return out
}
