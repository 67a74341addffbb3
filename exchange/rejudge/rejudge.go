// Package rejudge makes the decisions in an evidence file once more, with both judges, by
// the rules and the facts of then that the file proves.
//
// It is the verify.Judge of whoever may link the rules: xqverify, and the demo.
package rejudge

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/ledger"
	"xinqiao/ledger/parts"
	"xinqiao/ledger/verify"
	"xinqiao/policy"
	"xinqiao/policy/rule"
)

// New returns a judge that may be asked many things at once. It keeps what it has read of rules, so
// one file takes one judge.
func New() verify.Evaluator {
	j := &evaluator{readers: map[string][2]*decision.Reader{}, second: map[layers]*rule.Cedar{}}
	return j.evaluate
}

type evaluator struct {
	mu      sync.Mutex                     // protects the maps
	readers map[string][2]*decision.Reader // by ledger, one with each engine
	second  map[layers]*rule.Cedar
}

// layers tells rules apart: by their item, whose rules alone facts have, by their versions, and by
// which of them were in force.
type layers struct {
	item     exchange.Item
	versions [3]ledger.Ref
	inForce  [3]bool
}

// maxCompiled bounds how many rules are kept compiled.
const maxCompiled = 4096

// apart is how far the holder's clock and the ledger's time of an entry may be apart when
// both are asked for the time of the decision. An entry follows its decision at once.
const apart = 5 * time.Minute

func (j *evaluator) evaluate(p verify.Past) (verify.Gap, error) {
	a := p.Entry.Access
	if decision.RefusedUnread(a) || a.Basis == (ledger.Basis{}) {
		return verify.GapUnread, nil
	}
	if err := asked(p); err != nil {
		return "", err
	}
	// The decision was made between these two times. A fact that began or ended in between
	// convicts nobody.
	first, last := min(p.Entry.Origin, p.Leaf.Time), max(p.Entry.Origin, p.Leaf.Time)
	if last-first > apart.Milliseconds() {
		first, last = p.Leaf.Time, p.Leaf.Time
	}
	if err := cmp.Or(overlooked(p, first), j.passedOver(p, first, last)); err != nil {
		return "", err
	}
	gap, err := j.at(p, time.UnixMilli(last).UTC())
	if err != nil && first != last {
		if other, otherErr := j.at(p, time.UnixMilli(first).UTC()); otherErr == nil {
			return other, nil
		}
	}
	return gap, err
}

// overlooked refuses a denial on a fact that had long been replaced, or without one that had
// long been there: whoever has the newer version puts its entry into the file. One that came
// shortly before the denial may not have reached the holder.
func overlooked(p verify.Past, decided int64) error {
	for _, r := range p.Before {
		if p.Entry.Access.Outcome == exchange.Refused && r.Leaf.Time < decided-apart.Milliseconds() && p.Entry.Access.Overlooks(p.Body, r) {
			return refuse(verify.ReasonBasis, fmt.Errorf("the denial ignores the earlier update of %s %s in entry %d", r.Entry.Fact.Type, r.Entry.Fact.Key, r.Index))
		}
	}
	return nil
}

// passedOver refuses an access, whatever its outcome, whose holder does not say that it had seen
// a strike or an emergency of this file. They last for ever, and the ledger compares them with
// no basis: with those of the file added, one has to read what the holder had read.
func (j *evaluator) passedOver(p verify.Past, first, last int64) error {
	a, more := p.Entry.Access, p
	more.Facts = slices.Clip(p.Facts)
	there := make(map[uint64]bool, len(p.Facts))
	for _, f := range p.Facts {
		there[f.Index] = true
	}
	for _, r := range p.Before {
		if !a.Struck(r) && !(a.Urgent(r) && r.Leaf.Time < first-apart.Milliseconds()) {
			continue
		}
		if !there[r.Index] {
			more.Facts = append(more.Facts, r)
		}
	}
	if len(more.Facts) == len(p.Facts) {
		return nil
	}
	if _, err := j.facts(more, time.UnixMilli(last).UTC()); errors.Is(err, decision.ErrBasis) {
		return refuse(verify.ReasonBasis, errors.New("the holder ignored an operator suspension, emergency or emergency review in this file"))
	}
	return nil
}

// asked holds the access to a request that the requester has signed.
func asked(p verify.Past) error {
	a := p.Entry.Access
	certs, err := certsOf(p, a.Requester)
	if err != nil {
		return refuse(verify.ReasonRequest, err)
	}
	err = decision.Asked(gm.Emmansun(), p.Origin, a, p.Body, func(cert gm.Digest, domain string, body []byte, sig gm.Signature) error {
		for _, pair := range certs.Pairs() {
			if gm.Emmansun().Sum(pair.Sign) == cert {
				return p.Signed(a.Requester, pair.Sign, p.Leaf.At(), domain, body, sig)
			}
		}
		return errors.New("the request names a certificate that the requester did not have at the time")
	})
	if why := (*verify.Failure)(nil); err != nil && !errors.As(err, &why) {
		return refuse(verify.ReasonRequest, err)
	}
	return err
}

// certsOf returns the certificates that a department had then.
func certsOf(p verify.Past, dept exchange.Dept) (ledger.Certs, error) {
	f := ledger.ViewOf(gm.Emmansun(), p.Leaf.At(), p.Facts).Fact(ledger.FactCert, string(dept))
	if f == nil || !f.Active {
		return ledger.Certs{}, errors.New("the requester had no certificate")
	}
	return ledger.DecodeCerts(f.Content)
}

// at makes the decision as it would have been made at a time.
func (j *evaluator) at(p verify.Past, at time.Time) (verify.Gap, error) {
	a := p.Entry.Access
	f, err := j.facts(p, at)
	if errors.Is(err, parts.ErrMissing) {
		return verify.GapFacts, nil
	}
	if errors.Is(err, decision.ErrBasis) {
		return "", refuse(verify.ReasonBasis, err)
	}
	if err != nil {
		return "", refuse(verify.ReasonRules, err)
	}
	now := policy.Decide(f)
	second, err := j.cedar(a, f)
	if err != nil || !second.Agree(f, now) {
		return "", refuse(verify.ReasonEvaluators, errors.Join(rule.ErrEvaluatorsDiffer, err))
	}
	recorded := p.Body.Reasons
	switch {
	case a.Outcome != exchange.Refused && now.Allow && len(recorded) == 0 && p.Body.Rule == now.Rule:
		return "", nil
	case a.Outcome == exchange.Refused && !now.Allow && slices.EqualFunc(recorded, now.Reasons, same) && p.Body.Rule == now.Rule:
		return "", nil
	case a.Outcome == exchange.Refused && now.Allow && withheld(recorded):
		return verify.GapWithheld, nil
	}
	return "", refuse(verify.ReasonDecision, difference(a.Outcome, recorded, now))
}

// facts reads the facts of then, every signature in them with both engines.
func (j *evaluator) facts(p verify.Past, at time.Time) (f policy.Facts, err error) {
	j.mu.Lock()
	readers, known := j.readers[p.Origin]
	if !known {
		for i, e := range []gm.Engine{gm.Tjfoc(), gm.Emmansun()} {
			readers[i] = decision.NewReader(e, p.Origin, slog.New(slog.DiscardHandler))
		}
		j.readers[p.Origin] = readers
	}
	j.mu.Unlock()
	for _, r := range readers {
		view := ledger.ViewOf(gm.Emmansun(), at, p.Facts).WithParts(p.Parts)
		if f, err = r.Past(view, p.Entry.Access, p.Body); err != nil {
			return f, err
		}
	}
	return f, nil
}

func (j *evaluator) cedar(a *ledger.Access, f policy.Facts) (*rule.Cedar, error) {
	of := layers{f.Item, [3]ledger.Ref{*a.Basis.At(ledger.SlotBaseline), *a.Basis.At(ledger.SlotHolderRules), *a.Basis.At(ledger.SlotRequesterRules)},
		[3]bool{f.Baseline != nil, len(f.Rules) > 0, f.Restrictions != nil}}
	j.mu.Lock()
	c := j.second[of]
	j.mu.Unlock()
	if c != nil {
		return c, nil
	}
	c, err := rule.CompileCedar(rule.LayersOf(f))
	if err != nil {
		return nil, err
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	if len(j.second) >= maxCompiled {
		clear(j.second) // the rules of long ago, in a range of years
	}
	j.second[of] = c
	return c, nil
}

// withheld reports whether the reasons are what a holder says that has looked for a
// permitted material and had none to show.
func withheld(reasons []exchange.Reason) bool {
	if len(reasons) != 1 {
		return false
	}
	var details []string
	switch r := reasons[0]; r.Code {
	case exchange.DenyMaterial: // of a licence it says how that stood
		details = []string{"", string(exchange.LicenceSuspended), string(exchange.LicenceExpired), string(exchange.LicenceReplaced), string(exchange.LicenceRevoked)}
	case exchange.DenyIdentity:
		details = []string{"", "name"}
	case exchange.DenyRelationship:
		details = []string{"register"}
	case exchange.DenyRows:
		details = []string{"max", "key", "size"}
	case exchange.DenyBadValue, exchange.DenyIncomparable:
		return exchange.Field(r.Detail).Valid()
	case exchange.DenyField, exchange.DenyMember, exchange.DenyQuarantined, exchange.DenyIncomplete,
		exchange.DenyDocument, exchange.DenyRollNames, exchange.DenyRollUnknown:
		details = []string{""}
	}
	return slices.Contains(details, reasons[0].Detail)
}

// same compares what a guard said. The article is text, which later programs may word
// otherwise.
func same(a, b exchange.Reason) bool { return a.Code == b.Code && a.Detail == b.Detail }

// difference says what was recorded beside what the rules give.
func difference(was exchange.Outcome, recorded []exchange.Reason, now policy.Decision) error {
	gives := "allowed under rule " + now.Rule
	if !now.Allow {
		gives = fmt.Sprintf("denied for %v", policy.Codes(now.Reasons))
	}
	return fmt.Errorf("recorded as %s with reasons %v, but re-evaluated as %s", was, policy.Codes(recorded), gives)
}

func refuse(why verify.Reason, err error) error { return &verify.Failure{Reason: why, Err: err} }
