package review

import (
	"slices"

	"xinqiao/exchange"
)

// An Outcome is what a department's reviews have decided about one ledger entry. It has none of their texts.
type Outcome struct {
	Verdict   exchange.Verdict `cbor:"1,keyasint,omitempty"` // empty until two people have signed one
	Suspended bool             `cbor:"2,keyasint,omitempty"` // a review of the entry suspended its operator
}

// merge combines the outcomes of two reviews. The graver verdict stands, so a later review cannot hide an earlier one.
func (o Outcome) merge(other Outcome) Outcome {
	gravity := []exchange.Verdict{exchange.VerdictFalseAlarm, exchange.VerdictJustified,
		exchange.VerdictProceduralLapse, exchange.VerdictMisuse}
	if slices.Index(gravity, other.Verdict) > slices.Index(gravity, o.Verdict) {
		o.Verdict = other.Verdict
	}
	o.Suspended = o.Suspended || other.Suspended
	return o
}

// verdict returns the verdict that two people have signed, if any.
func (r *record) verdict() exchange.Verdict {
	confirmed, _ := r.last(exchange.StepConfirmed)
	return confirmed.Verdict
}

func (r *record) suspended() (operators []exchange.Operator) {
	for _, s := range r.Steps {
		operators = include(operators, s.Operator)
	}
	return operators
}

// Outcomes returns what this node's reviews have decided about ledger entries. It omits those without a decision, and
// erased ones. One call passes over the cases in memory once, so ask for a whole page at a time.
func (c *Cases) Outcomes(indices ...uint64) (map[uint64]Outcome, error) {
	found, err := c.find(func(r *record) bool { return slices.ContainsFunc(indices, r.has) })
	out := map[uint64]Outcome{}
	for _, r := range found {
		verdict, suspended := r.verdict(), r.suspended()
		for _, index := range indices {
			if !r.has(index) {
				continue
			}
			o := Outcome{Verdict: verdict}
			if len(suspended) > 0 {
				row, err := c.cfg.Row(index)
				if err != nil && !exchange.Is(err, exchange.NotFound) { // archived
					return nil, err
				}
				o.Suspended = row.Requester == c.party.Self && slices.Contains(suspended, row.Operator)
			}
			if o != (Outcome{}) {
				out[index] = out[index].merge(o)
			}
		}
	}
	return out, err
}
