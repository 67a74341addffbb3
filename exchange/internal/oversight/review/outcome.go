package review

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
)

// An Outcome is what reviews have decided about one ledger entry. It has none of their texts.
type Outcome struct {
	Verdict   exchange.Verdict // empty until two people have signed one
	Suspended bool             // a review of the entry suspended its operator

	// What the requester has reported without signatures that this node could verify:
	UnverifiedVerdict    exchange.Verdict
	UnverifiedSuspension bool
}

// merge combines the outcomes of two reviews. The graver verdict stands, so a later review cannot hide an earlier one.
func (o Outcome) merge(other Outcome) Outcome {
	return Outcome{Verdict: graver(o.Verdict, other.Verdict), Suspended: o.Suspended || other.Suspended,
		UnverifiedVerdict:    graver(o.UnverifiedVerdict, other.UnverifiedVerdict),
		UnverifiedSuspension: o.UnverifiedSuspension || other.UnverifiedSuspension}
}

func graver(a, b exchange.Verdict) exchange.Verdict {
	gravity := []exchange.Verdict{exchange.VerdictFalseAlarm, exchange.VerdictJustified,
		exchange.VerdictProceduralLapse, exchange.VerdictMisuse}
	if slices.Index(gravity, b) > slices.Index(gravity, a) {
		return b
	}
	return a
}

// Outcomes returns what this department, or the requester of an entry that it holds, has decided about ledger entries.
// It omits those without a decision, and erased ones. A call passes over all cases, so ask for a whole page at a time.
func (c *Cases) Outcomes(indices ...uint64) (map[uint64]Outcome, error) {
	list, err := c.Decisions(Scope{Entries: append([]uint64{}, indices...)})
	out := map[uint64]Outcome{}
	for _, d := range list {
		for _, index := range d.Entries {
			out[index] = out[index].merge(d.Outcome)
		}
	}
	return out, err
}

// A Decision is one final verdict or one suspension.
type Decision struct {
	Outcome
	By        exchange.Dept
	Review    string // empty if it is another department's
	At        time.Time
	Operators []exchange.ReviewedOperator
	Viewers   []string
	Entries   []uint64 // those in the scope; of a suspension, only the operator's
}

// A Scope selects decisions. Zero fields select everything; Entries that are empty but not nil select nothing.
type Scope struct {
	Entries  []uint64
	Operator exchange.ReviewedOperator
	From, To time.Time
}

// Decisions returns this department's decisions and those that requesters have sent it, newest first.
func (c *Cases) Decisions(in Scope) (list []Decision, err error) {
	match := func(r *record) bool { return in.Entries == nil || slices.ContainsFunc(in.Entries, r.has) }
	own, err := c.find(match)
	received, failed := c.received.find(match)
	for _, r := range append(own, received...) {
		base := Decision{By: c.member.Self, Review: r.ID, Operators: r.Operators, Viewers: r.Viewers,
			Entries: r.Entries}
		if from, _, foreign := strings.Cut(r.ID, "/"); foreign {
			base.By, base.Review = exchange.Dept(from), ""
		}
		if in.Entries != nil {
			base.Entries = slices.DeleteFunc(slices.Clone(in.Entries), func(i uint64) bool { return !r.has(i) })
		}
		for _, s := range r.decisionsIn(r.Steps, base.By) {
			d := base
			d.At = local.FromMillis(s.At)
			suspended := s.Operator != ""
			d.Outcome = Outcome{UnverifiedVerdict: s.Verdict, UnverifiedSuspension: suspended}
			if d.Review != "" || r.Verified {
				d.Outcome = Outcome{Verdict: s.Verdict, Suspended: suspended}
			}
			if suspended {
				d.Operators, d.Viewers = []exchange.ReviewedOperator{{Department: d.By, Operator: s.Operator}}, nil
			}
			if d.At.Before(in.From) || !in.To.IsZero() && !d.At.Before(in.To) ||
				in.Operator.Operator != "" && !slices.Contains(d.Operators, in.Operator) {
				continue
			}
			if suspended && len(r.Operators)+len(r.Viewers) > 1 {
				d.Entries = slices.DeleteFunc(slices.Clone(d.Entries), func(index uint64) bool {
					row, err := c.cfg.Row(index)
					if !exchange.Is(err, exchange.NotFound) { // archived
						failed = cmp.Or(failed, err)
					}
					return row.Requester != d.By || row.Operator != s.Operator
				})
			}
			if len(d.Entries) > 0 || in.Entries == nil {
				list = append(list, d)
			}
		}
	}
	slices.SortStableFunc(list, func(a, b Decision) int { return b.At.Compare(a.At) })
	return list, cmp.Or(err, failed)
}
