package broker

import (
	"fmt"
	"slices"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
	"xinqiao/policy"
)

// prepare is step 6. It builds the response and its ledger entry, and makes both durable. Nothing is appended before
// that, so an entry never refers to a response or a detail that a crash has lost.
func (x *incoming) prepare(d evaluation, r result) (p prepared, err error) {
	if r.outcome == exchange.Refused && !r.usesQuota.hasGuesses() { // guesses have their own quota
		if err := x.countDenial(x.from, x.digest, x.withinShare); err != nil {
			return p, err
		}
	}
	id := ledger.NewID()
	var tableIndex []records.Change // whose rows a table has
	if table := r.content.table; table != nil {
		if tableIndex, err = x.deliveries.Prepare(table, x.from, x.req.Item, id); err != nil {
			return p, fmt.Errorf("check the table: %w", err)
		}
	}
	if p, err = x.buildResponse(id, d, r); err != nil {
		return p, err
	}
	if err := x.addEntry(&p, id, d, r); err != nil {
		return p, err
	}
	// If only the subject's confirmation of a consent is missing, the holder now asks for it.
	if slices.Equal(policy.Codes(r.reasons), []exchange.Code{exchange.DenyUnconfirmed}) {
		if err := x.consents.RequestConfirmation(x.req, id); err != nil {
			return p, err
		}
	}
	p.signedAt = x.member.Clock()
	return p, x.save(p, d, r, tableIndex)
}

// buildResponse signs the result, bound to the request and the entry's ID. It encrypts all but a denial.
func (x *incoming) buildResponse(entry ledger.ID, d evaluation, r result) (p prepared, err error) {
	_, key, err := x.member.Signer(opAnswer)
	if err != nil {
		return p, err
	}
	c := r.content
	resp := decision.Response{Suite: gm.Suite, Request: x.digest, Entry: entry, Holder: x.member.Self,
		Requester: x.from,
		Outcome:   r.outcome, Reasons: r.reasons, Retain: r.retain, AsOf: d.at.UnixMilli(), DataTime: r.dataTime,
		Presentation: c.record, List: c.list, Admitted: c.admitted}
	if c.table != nil {
		resp.Table = c.table.File.String()
	}
	if resp.Annotations, err = x.annotate(key, entry, d.at, r); err != nil {
		return p, err
	}
	if resp.Certificate, err = x.certifyRecord(d, resp); err != nil {
		return p, err
	}
	msg, err := local.Sign(key, decision.DomainResponse, resp)
	if err != nil {
		return p, err
	}
	if r.outcome == exchange.Refused {
		return prepared{Request: x.digest, Denial: msg}, nil
	}
	sealed, err := x.member.SealResponse(d.recipient, sealContext(x.digest, entry), msg)
	return prepared{Request: x.digest, Sealed: sealed, Gate: d.inputs.Gate,
		Terms: &responseTerms{Material: c.material, Retain: r.retain, Licences: c.licences, Suspended: r.suspended}}, err
}

// addEntry adds the ledger entry, which every member can read, and its encrypted detail. The entry contains the hashes
// of the request, the response and the detail, and identifies the subject only by tags (keyed hashes).
func (x *incoming) addEntry(p *prepared, id ledger.ID, d evaluation, r result) (err error) {
	access := ledger.Access{Holder: x.member.Self, Requester: x.from, Class: decision.Unread, Outcome: r.outcome,
		Basis: d.inputs.Basis, Request: x.digest, Epoch: ledger.Epoch(d.at), Corrects: x.staleEntry}
	if p.Sealed != nil {
		access.Response, access.Size = x.member.Engine.Sum(p.Sealed), ledger.SizeBucket(len(p.Sealed))
	}
	var detail ledger.Body
	// No field of a rejected request is copied, so its class stays Unread. Its text is arbitrary, and a tag for a
	// subject and epoch of the sender's choice would let the sender identify that subject's older entries.
	if x.rejection == nil {
		access.Class, access.RequesterTag, access.Epoch = x.req.Item.Class(), x.req.Tag, x.req.Epoch
		if access.HolderTag, err = x.subjectTag(r.outcome); err != nil {
			return err
		}
		detail = x.req.Detail()
	}
	detail.Salt, detail.Rule, detail.Reasons, detail.Request = local.Nonce(), d.Rule, r.reasons, x.msg
	// An auditor who re-evaluates the decision also needs the versions of the facts that have no slot in the basis.
	detail.Beside, detail.Emergencies = d.inputs.Beside, d.inputs.Emergencies
	detail.Load = r.load
	raw, hash, err := detail.Encode(x.member.Engine)
	if err != nil {
		return err
	}
	access.Body = hash
	if p.body, err = x.member.SealBody(x.from, d.inputs.EncCert, access.Epoch, id, raw); err != nil {
		return err
	}
	p.entry = ledger.Entry{Suite: gm.Suite, Kind: ledger.KindAccess, ID: id, Author: x.member.Self,
		Origin: d.at.UnixMilli(), Access: &access}
	p.Entry, err = p.entry.Encode()
	return err
}

func (x *incoming) subjectTag(outcome exchange.Outcome) (ledger.Tag, error) {
	if x.req.Deferral != nil { // the subject is notified later, and must not find the entry before then
		return x.member.OneOffTag(x.req.Epoch, x.from, x.req.ID)
	}
	// Anybody can provoke a denial, so its tag must not link to the subject's other entries.
	return x.member.HolderTag(x.req.Epoch, x.req.Subject, outcome == exchange.Refused)
}

// save commits the outbox record with all its effects in one transaction. The entry may still turn out stale, so
// readers of these records check its status. save returns errStale if another request has used the remaining quota.
func (x *incoming) save(p prepared, d evaluation, r result, tableIndex []records.Change) error {
	x.member.Crash("holder-before-outbox")
	changes, unlock, err := x.charge(r.usesQuota, d, p.entry.ID)
	defer unlock()
	if err != nil {
		return err
	}
	if r.revealsExistence { // a sample of consents is checked with their subjects afterwards
		followUp, unlock, err := x.consents.PrepareFollowUp(x.req, &d.inputs.Facts, p.entry.ID)
		defer unlock()
		if err != nil {
			return err
		}
		changes = append(changes, followUp...)
	}
	changes = append(changes, x.tables.outbox.Set(x.outboxKey(), canon.MustMarshal(p)),
		x.expiry.outbox.Set(records.Timer{At: outboxEnd(p.entry), Key: x.outboxKey()}),
		x.member.Bodies.Set(local.BodyKey(p.entry.Author, p.entry.ID), p.body))
	if r.content.admitted && x.req.IsAdmission() {
		upload, err := x.rolls.Admit(p.entry.ID, x.from, x.digest, x.req.Subject)
		if err != nil {
			return err
		}
		changes = append(changes, upload...)
	} else if r.outcome == exchange.Allowed && !d.inputs.Facts.Own.Present { // the requester keeps no own record
		downloads, err := x.allowDownloads(p, r.content.files)
		if err != nil {
			return err
		}
		changes = slices.Concat(changes, x.retention.start(p.entry, r.retain), downloads, tableIndex)
	}
	if err := x.db.Commit(changes...); err != nil {
		return fmt.Errorf("store the prepared response: %w", err)
	}
	x.member.Crash("holder-after-outbox")
	return nil
}
