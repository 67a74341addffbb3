package casework

import (
	"context"
	"encoding/hex"
	"fmt"
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/ledger/merkle"
)

// A batch is the Merkle tree over the requests that one call can send. It follows from the stored case.
type batch struct {
	cases.Batch
	attempts []casefile.SignedAttempt // one for each request, as yet without staff and signatures
}

// requesterOf returns the officers in whose names the current attempt at a need is made.
func requesterOf(r *casefile.Record, n *casefile.Need) casefile.Staff {
	if signed := r.SignedAttempt(n); signed != nil {
		return signed.Staff
	}
	return r.StaffFor(n)
}

// requestFor returns the request for the current attempt at a need, with its signatures if it has any.
func requestFor(r *casefile.Record, n *casefile.Need, b *casefile.Basis) exchange.Question {
	q := r.Content(n)
	by := requesterOf(r, n)
	if signed := r.SignedAttempt(n); signed != nil && len(signed.Signatures) > 0 {
		q.Batch, q.Signatures = &signed.Proof, signed.Signatures
	}
	q.Operator, q.Supervisor, q.Authority = by.Operator, by.Supervisor, b.Authority
	return q
}

// sentBy reports whether a call can send a request for a need.
func sentBy(r *casefile.Record, call cases.Call, step string, n *casefile.Need) bool {
	if r.Obtainer(n.ID) != r.Self {
		return false
	}
	early := r.NameCheck(n.Party).Early == n.ID
	switch own := r.Spec(n.ID).Step; call {
	case cases.ForApplication: // it accepts the steps that wait for no other
		return n.Requested() && (r.StartsAtOnce(n.ID) || early || r.Step(own).Accepted())
	case cases.ForAcceptance:
		return n.Requested() && own == step && !early
	}
	// A retry that clears a name also sends the requests that have waited for it.
	held := n.Cause == casefile.AwaitsName && n.Task == ""
	return r.Resumable(n) || held && slices.ContainsFunc(r.OwnNeedsOf(n.Party), r.Resumable)
}

func (s *Service) batch(r *casefile.Record, call cases.Call, step string) (batch, error) {
	e := s.member.Engine
	b := batch{Batch: cases.Batch{For: call, Step: step, Ledger: s.member.Ledger.Origin(), Requester: r.Self}}
	tree := merkle.New(e)
	for i := range r.Needs {
		n := &r.Needs[i]
		if !sentBy(r, call, step, n) {
			continue
		}
		attempt := n.Attempt
		if call == cases.ForRetry && !n.Requested() {
			attempt++
		}
		salt, err := s.member.Keys.LocalTag("batch", fmt.Appendf(nil, "%s\x00%s\x00%s\x00%d",
			r.ID, n.Party, n.ID, attempt))
		if err != nil {
			return b, err
		}
		statement := r.Content(n).BatchLeaf()
		b.Requests = append(b.Requests,
			cases.BatchRequest{Ref: n.Ref(), Salt: hex.EncodeToString(salt[:]), Statement: string(statement)})
		b.attempts = append(b.attempts,
			casefile.SignedAttempt{Need: n.Ref(), Attempt: attempt, Proof: exchange.BatchProof{Salt: salt,
				Index: tree.Size()}})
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
func (s *Service) reportBatches(r *casefile.Record) (list []cases.Batch, err error) {
	var calls []cases.Batch
	switch r.State {
	case cases.Draft:
		calls = append(calls, cases.Batch{For: cases.ForApplication})
	case cases.Open:
		for _, st := range r.StepsOf(r.Self) {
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
func (s *Service) keepSignatures(r *casefile.Record, b batch, by cases.Staff, list []cases.Signature) error {
	if len(list) == 0 {
		return nil
	}
	if len(b.Requests) == 0 {
		return casefile.Invalid("/signatures", "omit them", "this call sends no request, so there is nothing to sign")
	}
	var checked []exchange.Signature
	for i, sig := range list {
		at := fmt.Sprintf("/signatures/%d", i)
		if sig.By == "" || sig.By != by.Operator && sig.By != by.Supervisor ||
			slices.ContainsFunc(checked, func(have exchange.Signature) bool { return have.By == sig.By }) {
			return casefile.Invalid(at+"/by", "the operator and the supervisor of this call each sign once",
				"the signature is duplicated, or not from the operator or supervisor")
		}
		signer := s.member.OperatorProof(sig.By, sig.By == by.Supervisor)
		message, err := b.ToSign(s.member.Engine, by, sig.By, sig.At)
		if err != nil {
			return err
		}
		signer.SignedAt = sig.At.Unix()
		if signer.Signature, err = gm.ParseClientSignature(sig.Value); err != nil {
			return casefile.Invalid(at+"/value", "send DER, or r and s of 32 bytes each",
				"this is not an SM2 signature")
		}
		if why := signer.Fault(s.member.Engine, message, s.member.Clock()); why != "" {
			return casefile.Invalid(at,
				fmt.Sprintf("get the case again, and sign the batch for this %s in toSign with the key on "+
					"the roster; see xinqiao manual integrate/cases", b.For), "the signature is invalid: %s", why)
		}
		checked = append(checked, exchange.Signature{By: sig.By, At: sig.At, Value: signer.Signature.ASN1()})
	}
	assignAttempts(r, b, by, checked)
	return nil
}

// assignAttempts gives officers, and their signatures, to those attempts of a batch that are now waiting.
func assignAttempts(r *casefile.Record, b batch, by cases.Staff, signatures []exchange.Signature) {
	for _, a := range b.attempts {
		if n := r.Need(a.Need); n.Requested() && n.Attempt == a.Attempt {
			a.Staff, a.Signatures = casefile.Staff(by), signatures
			keepAttempt(r, a)
		}
	}
}

func keepAttempt(r *casefile.Record, a casefile.SignedAttempt) {
	r.Signed = append(slices.DeleteFunc(r.Signed, func(old casefile.SignedAttempt) bool { return old.Need == a.Need }),
		a)
}

// signRetry puts the attempts that an update has started in the names of the officers that it names. They also take
// over from the case's officers who have left.
func (s *Service) signRetry(ctx context.Context, r *casefile.Record, b batch, u cases.Update) error {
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
		if n := r.Need(a.Need); n.Attempt == a.Attempt {
			started.Needs = append(started.Needs, *n)
		}
	}
	switch {
	case len(vacant) > 0 || slices.ContainsFunc(r.Needs,
		func(n casefile.Need) bool { return n.Cause == casefile.NoClerk }):
	case len(u.Retry) == 0 && (len(u.Signatures) > 0 || !handledBy(r, by.Operator)):
		return casefile.Invalid("/retry", "list the needs to retry, or omit the officers",
			"operator, supervisor and signatures belong to a retry, or to a case whose officers have left")
	case len(u.Retry) == 0 || len(started.Needs) == 0: // the call is a repetition
		return nil
	}
	law, err := s.member.Law(ctx)
	if err == nil {
		err = s.checkStaff(ctx, &started, law, by, "")
	}
	if err != nil {
		return err
	}
	r.Posts = started.Posts
	takeOver(r, vacant, by)
	assignAttempts(r, b, by, nil)
	return s.keepSignatures(r, b, by, u.Signatures)
}
