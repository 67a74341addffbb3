package broker

import (
	"context"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
	"xinqiao/policy/catalogue"
)

// sign is step 2. The signed request is durable before it is sent, so a retry sends the same bytes and the holder
// recognises them. Only a request that would expire on its way is signed again, with a new ID.
func (x *outgoing) sign(ctx context.Context) (err error) {
	if len(x.sent.Request) > 0 && !x.member.Clock().Add(decision.ClockSkew).After(local.FromMillis(x.sent.Expires)) {
		return nil
	}
	if x.sent, err = x.newRequest(ctx, x.question, x.fingerprint); err != nil {
		return err
	}
	expires, err := keyTimer(x.key[:], x.sent)
	if err != nil {
		return err
	}
	return x.tables.requests.Put(x.key[:], x.sent, x.expiry.keys.Set(expires))
}

// newRequest builds and signs a request. Its hash will be on the ledger; the nonce keeps others from guessing its
// content.
func (b *Broker) newRequest(ctx context.Context, q exchange.Question, fingerprint gm.Digest) (storedRequest, error) {
	var holder decision.Party
	err := b.member.Recheck(ctx, func() (err error) { // repeats a failed check once this node has caught up
		holder, err = b.findHolder(ctx, q)
		return err
	})
	if err != nil {
		return storedRequest{}, err
	}
	if err := b.consents.RefuseLost(ctx, opAsk, q.Authority); err != nil { // lost in a restore
		return storedRequest{}, err
	}
	id := ledger.NewID()
	cert, key, err := b.member.Signer(opAsk)
	if err != nil {
		return storedRequest{}, err
	}
	now := b.member.Clock()
	r := decision.Request{
		Suite: gm.Suite, Origin: b.member.Ledger.Origin(), Seen: b.member.Ledger.Size(), ID: id, Nonce: local.Nonce(),
		Requester: b.member.Self, RequesterCert: cert, Holder: q.Holder,
		HolderCert: b.member.Engine.Sum(holder.Certs.Sign),
		Item:       q.Item, Subject: q.Subject, SubjectName: q.SubjectName, Views: q.Views, Expect: q.Expect,
		Params: q.Params, Purpose: q.Purpose, Matter: q.Matter, Case: decision.CaseProof{Case: q.Case},
		Epoch: ledger.Epoch(now), Issued: now.UnixMilli(), Expires: now.Add(local.RequestLife).UnixMilli(),
	}
	if d := q.Deferral; d == nil {
		r.Tag, err = b.member.RequesterTag(r.Epoch, q.Holder, q.Subject)
	} else if err = b.member.CheckDeferral(ctx, q, now); err == nil { // the subject is to be notified later
		r.Deferral = &decision.Deferral{Reason: d.Reason, Until: d.Until.UnixMilli()}
		r.Tag, err = b.member.OneOffTag(r.Epoch, r.Requester, r.ID)
	}
	if err != nil {
		return storedRequest{}, err
	}
	if r.Admission, err = RollsOf(b).admissionOf(q); err != nil {
		return storedRequest{}, err
	}
	if err := b.attachProofs(ctx, &r, q); err != nil {
		return storedRequest{}, err
	}
	msg, err := local.Sign(key, decision.DomainRequest, r)
	return storedRequest{Question: fingerprint, ID: id, Request: msg, Expires: r.Expires}, err
}

// attachProofs adds the officers' roster entries, the legal basis and the case. The ledger has only their hashes,
// against which the holder checks them. A request that lacks a proof is still sent, so that the attempt is denied and
// recorded.
func (b *Broker) attachProofs(ctx context.Context, r *decision.Request, q exchange.Question) error {
	const asOperator, asSupervisor = false, true
	r.Operator = b.member.OperatorProof(q.Operator, asOperator)
	if q.Unit != "" && r.Operator.Unit != q.Unit { // a unit's system gets no proof for another unit's operator
		r.Operator = decision.OperatorProof{Operator: q.Operator, Unit: q.Unit}
	}
	if q.Supervisor != "" {
		r.Supervisor = new(b.member.OperatorProof(q.Supervisor, asSupervisor))
	}
	if err := b.consents.AttachAuthority(ctx, r, q); err != nil {
		return err
	}
	if err := b.consents.AttachCase(r); err != nil {
		return err
	}
	return b.attachSignatures(r, q.Signatures, q.Batch)
}

// findHolder returns the holder's membership, if its catalogue offers the item. These mistakes are not recorded.
func (b *Broker) findHolder(ctx context.Context, q exchange.Question) (decision.Party, error) {
	if q.Holder == b.member.Self {
		return decision.Party{}, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Pointer: "/holder",
			Op: opAsk, Msg: "the holder is this department itself",
			Hint: "read your own records from your own systems"}
	}
	var holder decision.Party
	var item exchange.CatalogueItem
	itemKnown := false
	successor := q.Holder
	err := b.member.Ledger.Read(ctx, func(v *ledger.View) (err error) {
		if err := b.member.RequireBootstrapped(opAsk, v); err != nil {
			return err
		}
		if holder, err = decision.ReadParty(v, q.Holder); err != nil || holder.Member == nil {
			return err
		}
		item, itemKnown = b.member.Reader.Holdings(v, q.Holder).Item(q.Item)
		if !itemKnown {
			successor = v.Successions().Holder(q.Holder, q.Item)
		}
		return nil
	})
	switch {
	case err != nil:
		return holder, local.LedgerError(opAsk, err)
	case !itemKnown && successor != q.Holder:
		return holder, &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeUnknownItem, Pointer: "/holder",
			Op: opAsk, Msg: "the item has moved to " + string(successor),
			Hint: "send the request to that department, with a consent or other legal basis that names it"}
	case holder.Member == nil || len(holder.Certs.Sign) == 0:
		return holder, &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeUnknownDept, Pointer: "/holder",
			Op: opAsk, Msg: "no such department is a member of this exchange",
			Hint: "see GET /api/v1/catalogue for departments and what they hold"}
	case !itemKnown:
		return holder, &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeUnknownItem, Pointer: "/item",
			Op: opAsk, Msg: "the department's catalogue has no such active item",
			Hint: "see GET /api/v1/catalogue for what it holds"}
	case !catalogue.Open(item):
		return holder, &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeUnknownItem, Pointer: "/item",
			Op: opAsk, Msg: "the department does not share this item through the exchange",
			Hint: "see its entry in GET /api/v1/catalogue for the reason; " +
				"a share request asks the sharing authority to review it"}
	case q.SubjectName != "" && item.NameField == "":
		return holder, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Pointer: "/subjectName",
			Op: opAsk, Msg: "the item has no field with the subject's name, so that the holder cannot compare it",
			Hint: "leave subjectName out; items with a nameField in GET /api/v1/catalogue take one"}
	}
	if err := item.CheckParams(q.Params); err != nil {
		err.Op = opAsk
		return holder, err
	}
	return holder, checkTableRequest(item, q)
}
