package broker

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/envelope"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/grounds"
	"xinqiao/exchange/internal/core/party"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/privacy/recovery"
	"xinqiao/exchange/internal/supply/delivery"
	"xinqiao/exchange/internal/supply/licence"
	"xinqiao/exchange/internal/supply/lookup"
	"xinqiao/exchange/material"
	"xinqiao/ledger"
	"xinqiao/policy"
)

// prepared is a decided exchange as it waits in the holder's outbox: durable
// before its entry is appended, released only against the entry's receipt.
type prepared struct {
	Request gm.Digest `cbor:"1,keyasint"`
	Entry   []byte    `cbor:"2,keyasint"`
	Sealed  []byte    `cbor:"3,keyasint,omitempty"`
	Denial  []byte    `cbor:"4,keyasint,omitempty"`
	// Gate is that of the sealed answer: chosen with the decision, so that nothing
	// that changes later opens a wider one.
	Gate ledger.Gate `cbor:"5,keyasint,omitempty"`
	// Terms is nil for a denial and in records written by earlier versions.
	Terms *responseTerms `cbor:"6,keyasint,omitempty"`

	entry ledger.Entry // what Entry says
	body  []byte       // sealed; it lies where all bodies do
	with  []Change     // to commit with it
}

// tombstone returns the stored record without its response. It still keeps the request from being decided again.
func (p prepared) tombstone() []byte {
	return canon.MustMarshal(prepared{Request: p.Request, Entry: p.Entry})
}

// errStanding is the cause of Answer's error for a watch that the rules permit: nothing is released before a change.
var errStanding = errors.New("the watch is permitted")

// decideAgain bounds how often a decision is made anew because its basis
// changed while it was being recorded.
const decideAgain = 4

// Answer is the holder's side of an exchange: it checks who asks, decides,
// prepares the answer, records the access and only then lets the answer out.
// from is the department that the channel has authenticated. The reply is
// encoded for the requester's node.
func (b *Broker) Answer(ctx context.Context, from exchange.Dept, msg []byte) ([]byte, error) {
	// After the first record the caller going away changes nothing.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 20*time.Second)
	defer cancel()
	b.cfg.Crash("holder-after-receive")
	digest := grounds.Digest(b.cfg.Engine, msg)
	// Before anything is believed: who asks and with which certificates may be news.
	if q, err := party.ReadUnverified(msg); err == nil {
		if err := b.catchUp(ctx, q.Seen); err != nil {
			return nil, err
		}
	}
	q, refusal := b.authenticate(ctx, from, msg)
	if refusal != nil { // both nodes may be behind
		if err := b.party.Sync(ctx); err != nil {
			return nil, err
		}
		q, refusal = b.authenticate(ctx, from, msg)
	}
	key := outboxKey(from, q.ID, digest, refusal != nil)
	defer b.db.Lock(string(key))()

	var corrects ledger.ID
	if p, ok, err := b.outbox(key); err != nil {
		return nil, err
	} else if ok {
		if p.Request != digest {
			return nil, &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeReplay, Op: "broker.Answer",
				Msg: "the request's id was used for another request", Hint: "choose a new id for each request"}
		}
		out, stale, err := b.record(ctx, q, p)
		if err != nil || stale.IsZero() {
			return out, err
		}
		corrects = stale // the basis has changed since: decide anew
	}
	for range decideAgain {
		started := b.cfg.Clock()
		p, d, err := b.decide(ctx, from, q, msg, refusal, corrects)
		if err != nil {
			return nil, err
		}
		decided := b.cfg.Clock()
		if err := b.keep(key, p, d); errors.Is(err, errSpent) {
			continue
		} else if err != nil {
			return nil, err
		}
		out, stale, err := b.record(ctx, q, p)
		if err != nil {
			return nil, err
		}
		if stale.IsZero() {
			b.cfg.Observe(d.outcome.String(), decided.Sub(started), b.cfg.Clock().Sub(decided))
			return out, nil
		}
		corrects = stale
	}
	return nil, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeStale, Op: "broker.Answer",
		Msg: "the decision's inputs kept changing", Hint: "retry with the same idempotency key"}
}

// catchUpWithin bounds how long a holder waits for what a requester has seen.
const catchUpWithin = 2 * time.Second

// catchUp waits until this node has verified as much of the ledger as the requester had. Otherwise nothing is decided
// or recorded, so a requester that claims entries which do not exist fails only its own request.
func (b *Broker) catchUp(ctx context.Context, seen uint64) error {
	ctx, cancel := context.WithTimeout(ctx, catchUpWithin)
	defer cancel()
	err := b.cfg.Ledger.AwaitVerified(ctx, seen)
	if errors.Is(err, context.DeadlineExceeded) {
		return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeNoQuorum, Op: "broker.Answer",
			Msg:  "the holder's ledger is behind the requester's; nothing was decided",
			Hint: "retry shortly with the same idempotency key"}
	}
	return party.LedgerError("broker.Answer", err)
}

// authenticate checks that the request is from's, meant for this department,
// fresh and whole. What fails is a refusal that is recorded: an authenticated
// department has tried something.
func (b *Broker) authenticate(ctx context.Context, from exchange.Dept, msg []byte) (request, *exchange.Reason) {
	refuse := func(code exchange.Code) *exchange.Reason {
		return &exchange.Reason{Code: exchange.DenyBadMessage, Detail: string(code)}
	}
	var q request
	var who, self grounds.Party
	err := b.cfg.Ledger.Read(ctx, func(v *ledger.View) (err error) {
		if who, err = grounds.ReadParty(v, from); err == nil {
			self, err = grounds.ReadParty(v, b.cfg.Self)
		}
		return err
	})
	now := b.cfg.Clock()
	if err != nil || !who.Active(now) {
		return q, &exchange.Reason{Code: exchange.DenyMember}
	}
	cert, err := b.party.VerifyMessage(who, from, grounds.DomainRequest, msg, &q, now)
	switch {
	case errors.Is(err, party.ErrCertificate):
		return request{}, &exchange.Reason{Code: exchange.DenyMember}
	case err != nil:
		return request{}, refuse(exchange.CodeSignature)
	}
	switch {
	case q.Suite != gm.Suite:
		return q, refuse(exchange.CodeSuite)
	case q.Requester != from || q.RequesterCert != cert:
		return q, refuse(exchange.CodeSignature)
	case q.Holder != b.cfg.Self || !b.party.AcceptsCert(self, q.HolderCert, now) || q.Origin != b.cfg.Ledger.Origin():
		return q, refuse(exchange.CodeAudience)
	case q.ID.IsZero() || q.Tag == (ledger.Tag{}) || q.Epoch != ledger.Epoch(party.FromMillis(q.Issued)):
		return q, refuse(exchange.CodeField)
	case !timely(q, now):
		return q, refuse(exchange.CodeExpired)
	}
	if err := q.Question().Check(b.party.PopulationOf(q.Subject)); err != nil {
		return q, refuse(err.Code)
	}
	if q.Deferral != nil && b.party.CheckDeferral(ctx, q.Question(), party.FromMillis(q.Issued)) != nil {
		return q, refuse(exchange.CodeField)
	}
	return q, nil
}

// outboxKey names a request in the outbox. One that did not authenticate is
// named by its digest, since its id is anybody's.
func outboxKey(from exchange.Dept, id ledger.ID, digest gm.Digest, refused bool) []byte {
	if refused {
		return append([]byte(from+"\x01"), digest[:]...)
	}
	return append([]byte(from+"\x00"), id[:]...)
}

func (b *Broker) outbox(key []byte) (p prepared, ok bool, err error) {
	raw, ok, err := b.tables.outbox.Get(key)
	if err != nil || !ok {
		return p, false, err
	}
	if err := canon.Unmarshal(raw, &p); err != nil {
		return p, true, err
	}
	if p.entry, err = ledger.DecodeEntry(p.Entry); err != nil {
		return p, true, err
	}
	p.body, _, err = b.party.Bodies.Get(party.BodyKey(p.entry.Author, p.entry.ID))
	return p, true, err
}

// keep makes the prepared answer durable before anything is appended, so that
// an entry never stands for an answer or a detail that is lost, and with it what it uses
// up of limits. It is the holder's one write: whoever reads what it has noted asks the ledger
// whether the entry came to stand. errSpent means that there was less left than the decision
// had counted on.
func (b *Broker) keep(key []byte, p prepared, d draft) error {
	b.cfg.Crash("holder-before-outbox")
	changes, done, err := b.charge(d, p.entry.ID)
	defer done()
	if err != nil {
		return err
	}
	if d.outcome != exchange.Refused || d.told {
		followUp, release, err := b.consents.PrepareFollowUp(d.q, &d.facts, p.entry.ID)
		defer release()
		if err != nil {
			return err
		}
		changes = append(changes, followUp...)
	}
	changes = append(changes, b.tables.outbox.Set(key, canon.MustMarshal(p)),
		b.expiry.outbox.Set(records.Timer{At: outboxEnd(p.entry), Key: key}),
		b.party.Bodies.Set(party.BodyKey(p.entry.Author, p.entry.ID), p.body))
	if d.outcome == exchange.Allowed {
		files, err := b.letOut(d, p)
		if err != nil {
			return err
		}
		changes = slices.Concat(changes, b.retention.start(p.entry, d.retain), files, p.with)
	}
	if err := b.db.Commit(changes...); err != nil {
		return fmt.Errorf("store the prepared response: %w", err)
	}
	b.cfg.Crash("holder-after-outbox")
	return nil
}

// decide makes the decision and prepares everything that follows from it:
// the sealed response or the denial, the sealed body, the entry.
func (b *Broker) decide(ctx context.Context, from exchange.Dept, q request, msg []byte, refusal *exchange.Reason, corrects ledger.ID) (p prepared, d draft, err error) {
	d = draft{from: from, q: q, msg: msg, digest: grounds.Digest(b.cfg.Engine, msg), corrects: corrects, outcome: exchange.Refused,
		authentic: refusal == nil, asOf: b.cfg.Clock()}
	if refusal != nil {
		// The request may not even decode: what is read by it would mean nothing.
		d.reasons = []exchange.Reason{*refusal}
		if who, partyErr := b.party.Member(ctx, from); partyErr == nil {
			d.encCert = who.Certs.Enc
		}
		p, err = b.prepare(d)
		return p, d, err
	}
	r, err := b.read(ctx, q)
	decision := policy.Decide(r.Facts)
	if err != nil || !decision.Allow { // the ledger checks the basis of a permit, but not that of a denial
		if err := b.party.Sync(ctx); err != nil {
			return p, d, err
		}
		r, err = b.read(ctx, q)
		decision = policy.Decide(r.Facts)
	}
	if exchange.Is(err, exchange.Unavailable) {
		return p, d, err // to be asked again: a denial would stay
	}
	if err != nil {
		b.cfg.Log.Error("request denied: failed to read its decision inputs", "err", err)
		d.encCert, d.reasons = r.EncCert, []exchange.Reason{{Code: exchange.DenyUndetermined}}
		p, err = b.prepare(d)
		return p, d, err
	}
	d.encCert, d.basis, d.beside, d.urgent = r.EncCert, r.Basis, r.Beside, r.Emergencies
	d.gate, d.facts, d.accounts = r.Gate, r.Facts, r.accounts
	d.rule, d.reasons = decision.Rule, decision.Reasons
	if decision.Allow && q.Watch {
		return p, d, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "broker.Answer",
			Msg: "a watch gets no response", Hint: "send it to the route for watches", Err: errStanding}
	}
	if permit, ok := decision.Permit(); ok {
		d.retain = decision.Obligations.Retain
		if err := b.fetch(ctx, &d, permit, r.Reading); err != nil {
			return p, d, err
		}
	}
	p, err = b.prepare(d)
	if err == nil && slices.Equal(policy.Codes(d.reasons), []exchange.Code{exchange.DenyUnconfirmed}) {
		err = b.consents.RequestConfirmation(q, p.entry.ID)
	}
	return p, d, err
}

// draft is an exchange between its decision and its entry.
type draft struct {
	from exchange.Dept
	q    request
	// authentic says that q passed authenticate. Of another nothing is repeated: its text may
	// be anything, nobody could prove that the requester meant it for this holder, and a tag
	// of another epoch, computed on demand, would tell whose tag it was.
	authentic bool
	msg       []byte
	digest    gm.Digest
	corrects  ledger.ID
	facts     policy.Facts
	accounts  accounts
	charged   bool // a denial that uses them up, as answers do
	told      bool // a denial that says something of the subject's record: that there is one
	basis     ledger.Basis
	beside    []ledger.Named
	urgent    ledger.Seen
	encCert   []byte
	to        envelope.Recipient // of the sealed response; unset when refused
	asOf      time.Time
	dataTime  int64 // see response.DataTime
	outcome   exchange.Outcome
	shown     *material.Presentation
	list      *material.List  // in place of shown
	table     *delivery.Table // in place of shown
	material  [16]byte        // id of the material shown
	licences  [][16]byte      // ids of the licences that the list rests on
	files     []attachment    // that it names
	rule      string
	retain    string
	reasons   []exchange.Reason
	gate      ledger.Gate // of an answer
}

// fetch opens the source with the permit and presents no more than it permits.
// "No record" is an answer; a source that cannot be read is none, and a record
// that may not be shown is a denial, recorded like any other.
func (b *Broker) fetch(ctx context.Context, d *draft, permit policy.Permit, r grounds.Reading) error {
	deny := func(code exchange.Code, why string, err error) error {
		b.cfg.Log.Error("a permitted exchange is denied: "+why, "item", string(permit.Item()), "requester", string(d.from), "err", err)
		d.outcome, d.retain, d.reasons = exchange.Refused, "", []exchange.Reason{{Code: code}}
		return nil
	}
	var err error
	if d.to, err = b.party.Recipient(d.from, d.encCert); err != nil {
		return deny(exchange.DenyMember, "cannot encrypt for the requester", err)
	}
	if !r.Item.FindsBy(d.q.Subject) {
		d.denyForData(exchange.Reason{Code: exchange.DenyDocument})
		return nil
	}
	var m material.Material
	var rows []material.Row
	ctx = lookup.WithName(ctx, d.q.SubjectName)
	if withTime := b.cfg.Ledger.Enabled(ledger.FeatureDataTime); r.Item.Table != nil {
		if err = d.fetchTable(ctx, &b.cfg, permit, r.Item); err == nil {
			return nil
		}
	} else if r.Item.NeedsLists() {
		rows, err = d.fetchRows(ctx, b.cfg.Source, permit, r.Item, withTime)
	} else {
		m, err = d.fetchFrom(ctx, b.cfg.Source, permit, withTime)
	}
	// A lost licence is still valid, so a list without it is wrong. A list of deposits only says which are kept.
	deposits := len(rows) > 0 && r.Item.Item.Class() == exchange.DepositClass
	if licence.IsItem(r.Item) && (r.Item.NeedsLists() && !deposits || exchange.Is(err, exchange.NotFound)) {
		if err := b.recovery.CheckHold(recovery.HoldItem + string(r.Item.Item)); err != nil {
			return err
		}
	}
	if err == nil && r.Item.Rows != nil {
		err = presentList(b.party, d, r, rows)
	} else if err == nil && r.Item.NeedsLists() {
		m, err = soleRow(b.party, d, r.Item, rows)
	}
	if errors.Is(err, lookup.ErrName) {
		d.denyForName(exchange.AsError(err).Reasons[0])
		return nil
	}
	if why, ok := dataFault(err); ok {
		b.cfg.Log.Warn("request denied because of the source's data; run xinqiao source check",
			"item", string(permit.Item()), "err", err)
		if d.denyForData(why); r.Item.NeedsLists() {
			d.chargeGuesses() // it may say something about the rows in this period
		}
		return nil
	}
	if exchange.Is(err, exchange.NotFound) {
		d.outcome = exchange.NoRecord
		return nil
	}
	if exchange.Is(err, exchange.Integrity) && exchange.AsError(err).Code == exchange.DenyIdentity {
		d.told = true
		return deny(exchange.DenyIdentity, "the source has several records of the subject", err)
	}
	if exchange.Is(err, exchange.Integrity) {
		return deny(exchange.DenyMaterial, "the source's records contradict each other", err)
	}
	if err != nil {
		level := slog.LevelWarn // the requester is not told what has to be mended
		if exchange.Is(err, exchange.Unavailable) {
			level = slog.LevelDebug // nothing has, or whoever found out has said so
		}
		b.cfg.Log.Log(ctx, level, "a permitted exchange failed: the source did not respond",
			"item", string(permit.Item()), "err", err)
		return sourceError(err)
	}
	if r.Item.Rows != nil {
		if d.list != nil {
			d.files = attachments(r.Item, d.list.Values)
		}
		if len(d.licences) > 0 {
			b.licences.NoteRequest(permit.Item(), d.q.Subject)
		}
		b.cfg.Crash("holder-after-fetch")
		return nil
	}
	head, err := m.Head()
	if err != nil {
		return deny(exchange.DenyMaterial, "the source returned no material", err)
	}
	// The requester would find out, but only once it holds another's record, or
	// for one that nobody can verify.
	if !b.party.HasCert(head.Cert) {
		return deny(exchange.DenyMaterial,
			"the material was signed with a certificate that is no longer valid: issue it again", nil)
	}
	if head.Item != permit.Item() || head.Issuer != b.cfg.Self || !m.About(b.cfg.Engine, d.q.Subject) {
		return deny(exchange.DenyMaterial, "the source returned a record of another subject or item", nil)
	}
	expect, ok := d.compare(m, r)
	if !ok {
		return nil
	}
	if state := r.Licences.Of(head.ID); state != exchange.LicenceValid {
		d.lapsed(state)
		return nil
	}
	if head.Licence {
		b.licences.NoteRequest(permit.Item(), d.q.Subject)
	}
	shown, err := m.Present(permit.Views(), expect, d.asOf)
	if errors.Is(err, material.ErrValidity) {
		d.lapsed(exchange.LicenceExpired)
		return nil
	}
	if errors.Is(err, material.ErrNoField) || errors.Is(err, material.ErrPredicate) {
		return deny(exchange.DenyField, "the rule permits more than the material can show", err)
	}
	if err != nil {
		return deny(exchange.DenyMaterial, "the material cannot be presented", err)
	}
	d.files = attachments(r.Item, shown.Values)
	d.shown, d.material, d.outcome = &shown, head.ID, exchange.Allowed
	b.cfg.Crash("holder-after-fetch")
	return nil
}

// lapsed denies a material that does not count any more, or not yet, and says how it stands:
// whoever may see it may know that.
func (d *draft) lapsed(state exchange.LicenceState) {
	d.told = true
	d.outcome, d.retain, d.reasons = exchange.Refused, "", []exchange.Reason{{Code: exchange.DenyMaterial, Detail: string(state)}}
}

// misnamed denies what was asked under another name than the record has. That tells one name
// that the person does not have, so it uses up a guess, and nothing else.
func (d *draft) misnamed() {
	d.outcome, d.retain, d.reasons = exchange.Refused, "", []exchange.Reason{{Code: exchange.DenyIdentity, Detail: "name"}}
	guess := *d.accounts.probes
	guess.draws, guess.tries = guess.tries, nil
	d.accounts, d.charged, d.told = accounts{probes: &guess}, true, true
}

// prepare signs and seals what the draft says and writes its entry. A denial
// beyond the requester's quota is only counted: then it returns the error that the
// requester gets.
func (b *Broker) prepare(d draft) (prepared, error) {
	if d.outcome == exchange.Refused && !d.charged { // the guesses bound how many are
		if err := b.spend(d.from, d.digest); err != nil {
			return prepared{}, err
		}
	}
	id, err := ledger.NewID()
	if err != nil {
		return prepared{}, err
	}
	p := prepared{Request: d.digest}
	_, key, err := b.party.Signer("broker.Answer")
	if err != nil {
		return prepared{}, err
	}
	if d.table != nil {
		if p.with, err = b.deliveries.Prepare(d.table, d.from, d.q.Item, id); err != nil {
			return p, fmt.Errorf("check the table: %w", err)
		}
	}
	notes, err := b.annotate(d, id, key)
	if err != nil {
		return p, err
	}
	answer, err := party.Sign(key, domainResponse, response{Suite: gm.Suite, Request: d.digest, Entry: id, Holder: b.cfg.Self,
		Requester: d.from, Outcome: d.outcome, AsOf: d.asOf.UnixMilli(), Presentation: d.shown, Reasons: d.reasons, Retain: d.retain, Annotations: notes,
		DataTime: d.dataTime, List: d.list, Table: d.tableFile()})
	if err != nil {
		return p, err
	}
	access := ledger.Access{Holder: b.cfg.Self, Requester: d.from, Class: grounds.Unread, Outcome: d.outcome, Basis: d.basis,
		Request: d.digest, Epoch: ledger.Epoch(d.asOf), Corrects: d.corrects}
	var detail ledger.Body
	if d.authentic {
		access.Class, access.RequesterTag, access.Epoch = d.q.Item.Class(), d.q.Tag, d.q.Epoch
		if d.q.Deferral != nil {
			access.HolderTag, err = b.party.OneOffTag(access.Epoch, d.from, d.q.ID)
		} else {
			access.HolderTag, err = b.party.HolderTag(access.Epoch, d.q.Subject, d.outcome == exchange.Refused)
		}
		if err != nil {
			return p, err
		}
		detail = d.q.Detail()
	}
	detail.Salt, detail.Rule, detail.Reasons, detail.Request = party.Nonce(), d.rule, d.reasons, d.msg
	detail.Beside, detail.Emergencies = d.beside, d.urgent
	if d.outcome == exchange.Refused {
		p.Denial = answer
	} else {
		if p.Sealed, err = b.seal(d, id, answer); err != nil {
			return p, err
		}
		p.Gate, p.Terms = d.gate, &responseTerms{Material: d.material, Retain: d.retain, Licences: d.licences}
		access.Response, access.Size = b.cfg.Engine.Sum(p.Sealed), ledger.SizeBucket(len(p.Sealed))
	}
	raw, commitment, err := detail.Encode(b.cfg.Engine)
	if err != nil {
		return p, err
	}
	access.Body = commitment
	if p.body, err = b.party.SealBody(d.from, d.encCert, access.Epoch, id, raw); err != nil {
		return p, err
	}
	p.entry = ledger.Entry{Suite: gm.Suite, Kind: ledger.KindAccess, ID: id, Author: b.cfg.Self, Origin: d.asOf.UnixMilli(), Access: &access}
	p.Entry, err = p.entry.Encode()
	return p, err
}

func (b *Broker) seal(d draft, id ledger.ID, answer []byte) ([]byte, error) {
	return envelope.Seal(b.cfg.Engine, rand.Reader, sealContext(d.digest, id), answer, d.to)
}

// record appends the prepared entry and, once this node has verified it, lets
// the answer out. A non-zero stale names an entry that no answer may rest on.
func (b *Broker) record(ctx context.Context, q request, p prepared) (out []byte, stale ledger.ID, err error) {
	entry := p.entry
	placed, err := b.cfg.Ledger.Append(ctx, entry)
	if err != nil {
		return nil, stale, party.LedgerError("broker.Answer", err)
	}
	b.cfg.Crash("holder-after-append")
	if err := b.party.RefuseErased("broker.Answer", b.cfg.Self, entry.ID); err != nil {
		return nil, stale, err
	}
	if placed.Result != ledger.Committed {
		return nil, entry.ID, nil
	}
	r := reply{Entry: entry.ID, Denial: p.Denial, Body: p.body}
	if p.Denial == nil {
		receipt, err := b.cfg.Ledger.Receipt(ctx, entry.ID)
		if err != nil {
			return nil, stale, party.LedgerError("broker.Answer", err)
		}
		if p.Gate == ledger.Cosigned {
			if err := b.cfg.Ledger.AwaitCosigned(ctx, receipt); err != nil {
				return nil, stale, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeNoQuorum, Op: "broker.Answer", Err: err,
					Msg:  "the response's entry is not cosigned by a quorum yet",
					Hint: "retry shortly with the same idempotency key"}
			}
		}
		r.Sealed, err = b.release(ctx, receipt, q, p)
		if exchange.Is(err, exchange.Denied) {
			return nil, entry.ID, nil
		}
		if err != nil {
			return nil, stale, err
		}
	} else if _, _, _, err := b.cfg.Ledger.Await(ctx, b.cfg.Self, entry.ID); err != nil {
		return nil, stale, party.LedgerError("broker.Answer", err)
	}
	b.cfg.Crash("holder-before-reply")
	out, err = canon.Marshal(r)
	return out, stale, err
}

// release is the one door through which a sealed response leaves.
func (b *Broker) release(ctx context.Context, r ledger.Receipt, q request, p prepared) ([]byte, error) {
	if len(p.Sealed) == 0 {
		return nil, &exchange.Error{Kind: exchange.Expired, Code: exchange.CodeReleaseLate, Op: "broker.Answer",
			Msg: "the holder no longer has this response", Hint: "send a new request with a new key"}
	}
	if !b.cfg.Ledger.Enabled(ledger.FeatureRevalidation) {
		p.Terms = nil // an older requester would reject a revalidated response on every retry
	}
	if err := b.revalidator.release(ctx, r, p.Gate, b.cfg.Engine.Sum(p.Sealed), q, p.Terms); err != nil {
		return nil, err
	}
	return p.Sealed, nil
}
