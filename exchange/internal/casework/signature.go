package casework

import (
	"context"
	"encoding/hex"
	"fmt"
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/ledger/merkle"
)

// A signedAttempt holds the officers of one attempt at a need, and any signatures. It is not part of the need, since
// needs also arrive in referrals.
type signedAttempt struct {
	Need       cases.Ref            `cbor:"1,keyasint"`
	Attempt    uint32               `cbor:"2,keyasint"`
	Staff      staff                `cbor:"3,keyasint"`
	Proof      exchange.BatchProof  `cbor:"4,keyasint"`
	Signatures []exchange.Signature `cbor:"5,keyasint"`
}

// A batch is the Merkle tree over the requests that one call can send. It follows from the stored case.
type batch struct {
	cases.Batch
	attempts []signedAttempt // one for each request, as yet without staff and signatures
}

// content returns a need's request without its officers and legal basis.
func (r *record) content(n *need) exchange.Question {
	spec := r.spec(n.ID)
	_, purpose := r.Matter.Obtainer(*spec)
	q := exchange.Question{Holder: n.Holder, Item: spec.Item, Subject: r.person(n.Party).Subject, Views: spec.Views,
		Params: r.params(n), Purpose: purpose, Matter: r.Matter.Matter, Case: r.Number, Unit: r.Unit}
	if r.carriesName(n) {
		q.SubjectName = r.person(n.Party).Name
	}
	return q
}

// signedAttempt returns the officers of the current attempt at a need, or nil if they are those of the case.
func (r *record) signedAttempt(n *need) *signedAttempt {
	return find(r.Signed, func(a *signedAttempt) bool { return a.Need == n.ref() && a.Attempt == n.Attempt })
}

// requester returns the officers in whose names the current attempt at a need is made.
func (r *record) requester(n *need) staff {
	if signed := r.signedAttempt(n); signed != nil {
		return signed.Staff
	}
	return r.staffFor(n)
}

// request returns the request for the current attempt at a need, with its signatures if it has any.
func (r *record) request(n *need, b *basis) exchange.Question {
	q := r.content(n)
	by := r.requester(n)
	if signed := r.signedAttempt(n); signed != nil && len(signed.Signatures) > 0 {
		q.Batch, q.Signatures = &signed.Proof, signed.Signatures
	}
	q.Operator, q.Supervisor, q.Authority = by.Operator, by.Supervisor, b.Authority
	return q
}

// sentBy reports whether a call can send a request for a need.
func (r *record) sentBy(call cases.Call, step string, n *need) bool {
	if r.obtainer(n.ID) != r.Self {
		return false
	}
	early := r.nameCheck(n.Party).Early == n.ID
	switch own := r.spec(n.ID).Step; call {
	case cases.ForApplication: // it accepts the steps that wait for no other
		return n.requested() && (r.startsAtOnce(n.ID) || early || r.step(own).accepted())
	case cases.ForAcceptance:
		return n.requested() && own == step && !early
	}
	// A retry that clears a name also sends the requests that have waited for it.
	held := n.Cause == awaitsName && n.Task == ""
	return r.resumable(n) || held && slices.ContainsFunc(r.ownNeedsOf(n.Party), r.resumable)
}

func (s *Service) batch(r *record, call cases.Call, step string) (batch, error) {
	e := s.party.Engine
	b := batch{Batch: cases.Batch{For: call, Step: step, Ledger: s.party.Ledger.Origin(), Requester: r.Self}}
	tree := merkle.New(e)
	for i := range r.Needs {
		n := &r.Needs[i]
		if !r.sentBy(call, step, n) {
			continue
		}
		attempt := n.Attempt
		if call == cases.ForRetry && !n.requested() {
			attempt++
		}
		salt, err := s.party.Keys.LocalTag("batch", fmt.Appendf(nil, "%s\x00%s\x00%s\x00%d",
			r.ID, n.Party, n.ID, attempt))
		if err != nil {
			return b, err
		}
		statement := r.content(n).BatchLeaf()
		b.Requests = append(b.Requests,
			cases.BatchRequest{Ref: n.ref(), Salt: hex.EncodeToString(salt[:]), Statement: string(statement)})
		b.attempts = append(b.attempts,
			signedAttempt{Need: n.ref(), Attempt: attempt, Proof: exchange.BatchProof{Salt: salt, Index: tree.Size()}})
		tree.Append(merkle.LeafHash(e, slices.Concat(salt[:], statement)))
	}
	root, err := tree.RootAt(tree.Size())
	if err != nil {
		return b, err
	}
	b.Root = hex.EncodeToString(root[:])
	for i := range b.attempts {
		proof := &b.attempts[i].Proof
		proof.Root, proof.Size = root, tree.Size()
		if proof.Path, err = tree.Inclusion(proof.Index, proof.Size); err != nil {
			return b, err
		}
	}
	return b, nil
}

// reportBatches returns a batch for each call that can send requests now.
func (s *Service) reportBatches(r *record) (list []cases.Batch, err error) {
	var calls []cases.Batch
	switch r.State {
	case cases.Draft:
		calls = append(calls, cases.Batch{For: cases.ForApplication})
	case cases.Open:
		for _, st := range r.stepsOf(r.Self) {
			if st.State == cases.Referred {
				calls = append(calls, cases.Batch{For: cases.ForAcceptance, Step: st.ID})
			}
		}
		calls = append(calls, cases.Batch{For: cases.ForRetry})
	}
	for _, call := range calls {
		b, err := s.batch(r, call.For, call.Step)
		if err != nil {
			return nil, err
		}
		if len(b.Requests) > 0 {
			list = append(list, b.Batch)
		}
	}
	return list, nil
}

// keepSignatures checks the signatures of a batch, and keeps them for those of its attempts that are now waiting.
func (s *Service) keepSignatures(r *record, b batch, by cases.Staff, list []cases.Signature) error {
	if len(list) == 0 {
		return nil
	}
	if len(b.Requests) == 0 {
		return invalid("/signatures", "omit them", "this call sends no request, so there is nothing to sign")
	}
	var checked []exchange.Signature
	for i, sig := range list {
		at := fmt.Sprintf("/signatures/%d", i)
		if sig.By == "" || sig.By != by.Operator && sig.By != by.Supervisor ||
			slices.ContainsFunc(checked, func(have exchange.Signature) bool { return have.By == sig.By }) {
			return invalid(at+"/by", "the operator and the supervisor of this call each sign once",
				"the signature is duplicated, or not from the operator or supervisor")
		}
		signer := s.party.OperatorProof(sig.By, sig.By == by.Supervisor)
		message, err := b.ToSign(s.party.Engine, by, sig.By, sig.At)
		if err != nil {
			return err
		}
		signer.SignedAt = sig.At.Unix()
		if signer.Signature, err = gm.ParseClientSignature(sig.Value); err != nil {
			return invalid(at+"/value", "send DER, or r and s of 32 bytes each", "this is not an SM2 signature")
		}
		if why := signer.Fault(s.party.Engine, message, s.party.Clock()); why != "" {
			return invalid(at,
				fmt.Sprintf("get the case again, and sign the batch for this %s in toSign with the key on "+
					"the roster; see xinqiao manual integrate/cases", b.For), "the signature is invalid: %s", why)
		}
		checked = append(checked, exchange.Signature{By: sig.By, At: sig.At, Value: signer.Signature.ASN1()})
	}
	r.assign(b, by, checked)
	return nil
}

// assign gives officers, and their signatures, to those attempts of a batch that are now waiting.
func (r *record) assign(b batch, by cases.Staff, signatures []exchange.Signature) {
	for _, a := range b.attempts {
		if n := r.need(a.Need); n.requested() && n.Attempt == a.Attempt {
			a.Staff, a.Signatures = staff(by), signatures
			r.keepAttempt(a)
		}
	}
}

func (r *record) keepAttempt(a signedAttempt) {
	r.Signed = append(slices.DeleteFunc(r.Signed, func(old signedAttempt) bool { return old.Need == a.Need }), a)
}

// signRetry puts the attempts that an update has started in the names of the officers that it names. They also take
// over from the case's officers who have left.
func (s *Service) signRetry(ctx context.Context, r *record, b batch, u cases.Update) error {
	by := cases.Staff{Operator: u.Operator, Supervisor: u.Supervisor}
	if len(u.Signatures) == 0 && by == (cases.Staff{}) {
		return nil
	}
	vacant, err := s.vacancies(ctx, r)
	if err != nil {
		return err
	}
	started := *r
	started.Needs = nil
	for _, a := range b.attempts {
		if n := r.need(a.Need); n.Attempt == a.Attempt {
			started.Needs = append(started.Needs, *n)
		}
	}
	switch {
	case len(vacant) > 0 || slices.ContainsFunc(r.Needs, func(n need) bool { return n.Cause == noClerk }):
	case len(u.Retry) == 0 && (len(u.Signatures) > 0 || !r.handledBy(by.Operator)):
		return invalid("/retry", "list the needs to retry, or omit the officers",
			"operator, supervisor and signatures belong to a retry, or to a case whose officers have left")
	case len(u.Retry) == 0 || len(started.Needs) == 0: // the call is a repetition
		return nil
	}
	law, err := s.party.Law(ctx)
	if err == nil {
		err = s.checkStaff(ctx, &started, law, by, "")
	}
	if err != nil {
		return err
	}
	r.Posts = started.Posts
	r.takeOver(vacant, by)
	r.assign(b, by, nil)
	return s.keepSignatures(r, b, by, u.Signatures)
}
