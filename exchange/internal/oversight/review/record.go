package review

import (
	"encoding/hex"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/oversight/signing"
)

// A record is a stored case. Times are Unix milliseconds. A change works on a clone, so that a failed write leaves
// the cached record intact.
type record struct {
	ID        string                      `cbor:"1,keyasint"`
	Flag      string                      `cbor:"2,keyasint,omitempty"`
	Rule      string                      `cbor:"3,keyasint,omitempty"`
	Entries   []uint64                    `cbor:"4,keyasint,omitempty"`
	Operators []exchange.ReviewedOperator `cbor:"5,keyasint,omitempty"`
	Viewers   []string                    `cbor:"6,keyasint,omitempty"`
	Involved  []string                    `cbor:"7,keyasint,omitempty"` // this department's people who had a part
	State     exchange.ReviewState        `cbor:"8,keyasint"`
	Steps     []step                      `cbor:"9,keyasint"`
	Updated   int64                       `cbor:"10,keyasint"`

	Salt       gm.Digest `cbor:"11,keyasint,omitzero"`
	Commitment gm.Digest `cbor:"12,keyasint,omitzero"`
	Version    uint64    `cbor:"13,keyasint,omitempty"` // of the fact that has the commitment
	// FlagState is the state that the flag was last given.
	FlagState exchange.FlagState `cbor:"14,keyasint,omitempty"`
	// Verified marks a requester's decision whose signatures this node has verified.
	Verified bool `cbor:"15,keyasint,omitempty"`
}

type step struct {
	Action   exchange.ReviewAction `cbor:"1,keyasint"`
	By       string                `cbor:"2,keyasint,omitempty"`
	At       int64                 `cbor:"3,keyasint"`
	Text     string                `cbor:"4,keyasint,omitempty"`
	Verdict  exchange.Verdict      `cbor:"5,keyasint,omitempty"`
	Due      int64                 `cbor:"6,keyasint,omitempty"`
	Operator exchange.Operator     `cbor:"7,keyasint,omitempty"`
	Signed   *signing.Signed       `cbor:"8,keyasint,omitempty"`
}

func (r *record) clone() *record {
	c := *r
	c.Entries, c.Operators, c.Steps = slices.Clone(r.Entries), slices.Clone(r.Operators), slices.Clone(r.Steps)
	c.Viewers, c.Involved = slices.Clone(r.Viewers), slices.Clone(r.Involved)
	return &c
}

// last returns the newest step of an action and its number, counted from 1. Both are zero if there is none.
func (r *record) last(action exchange.ReviewAction) (step, int) {
	for i, s := range slices.Backward(r.Steps) {
		if s.Action == action {
			return s, i + 1
		}
	}
	return step{}, 0
}

func (r *record) has(index uint64) bool {
	_, found := slices.BinarySearch(r.Entries, index)
	return found
}

// undecided reports whether nobody has signed a verdict that still stands.
func (r *record) undecided() bool {
	return r.State == exchange.ReviewOpen || r.State == exchange.ReviewAwaitingJustification
}

// proposal returns the step with the verdict that stands, or the zero step.
func (r *record) proposal() step {
	if r.State != exchange.ReviewAwaitingSignature && r.Commitment == (gm.Digest{}) {
		return step{}
	}
	s, _ := r.last(exchange.StepProposed)
	return s
}

// opening returns what the commitment covers, unless it was erased or the case has no confirmed verdict.
func (r *record) opening() (Opening, bool) {
	first, _ := r.last(exchange.StepProposed)
	second, _ := r.last(exchange.StepConfirmed)
	if first.Signed == nil || second.Signed == nil {
		return Opening{}, false
	}
	return Opening{Salt: r.Salt, Signed: []signing.Signed{*first.Signed, *second.Signed}}, true
}

func (r *record) awaitsCommit() bool { return r.Commitment != gm.Digest{} && r.Version == 0 }

// visibleTo hides from an owner the cases that neither wait for a second signature nor have a step of theirs.
func (r *record) visibleTo(o Officer) bool {
	return o.investigates() || o.Role == exchange.OwnerAdmin && (r.State == exchange.ReviewAwaitingSignature ||
		slices.ContainsFunc(r.Steps, func(s step) bool { return s.By == o.ID }))
}

// erase removes erased accesses. Any text may be about their subjects, so all texts and signed statements go too.
// The people under review stay until the last access is gone.
func (r *record) erase(erased map[uint64]bool, now time.Time) {
	r.Entries = slices.DeleteFunc(r.Entries, func(index uint64) bool { return erased[index] })
	r.Salt = gm.Digest{}
	for i := range r.Steps {
		r.Steps[i].Text, r.Steps[i].Signed = "", nil
		if len(r.Entries) == 0 {
			r.Steps[i].Operator = ""
		}
	}
	switch {
	case len(r.Entries) == 0:
		r.Operators, r.Viewers, r.Involved, r.State = nil, nil, nil, exchange.ReviewClosed
	case r.State == exchange.ReviewAwaitingSignature:
		r.State = exchange.ReviewOpen
	}
	if r.Steps[len(r.Steps)-1].Action != exchange.StepErased {
		r.Steps = append(r.Steps, step{Action: exchange.StepErased, At: now.UnixMilli()})
	}
}

func (r *record) public() exchange.Review {
	justification, _ := r.last(exchange.StepJustified)
	proposal := r.proposal()
	out := exchange.Review{ID: r.ID, State: r.State, Flag: r.Flag, Rule: r.Rule, Operators: slices.Clone(r.Operators),
		Viewers: slices.Clone(r.Viewers), Entries: append([]uint64{}, r.Entries...),
		Opened: local.FromMillis(r.Steps[0].At), Updated: local.FromMillis(r.Updated),
		Justification: justification.Text, Verdict: proposal.Verdict, Reason: proposal.Text}
	for _, s := range r.Steps {
		shown := exchange.ReviewStep{Action: s.Action, By: s.By, At: local.FromMillis(s.At), Text: s.Text,
			Verdict: s.Verdict, Operator: s.Operator}
		if s.Due != 0 {
			shown.Due = local.FromMillis(s.Due)
		}
		out.Steps = append(out.Steps, shown)
	}
	if asked, _ := r.last(exchange.StepAsked); r.State == exchange.ReviewAwaitingJustification {
		out.Due = local.FromMillis(asked.Due)
	}
	if r.Commitment != (gm.Digest{}) {
		out.Commitment = &exchange.VerdictCommitment{State: exchange.CommitmentPending,
			Digest: hex.EncodeToString(r.Commitment[:])}
		if r.Version > 0 {
			out.Commitment.State, out.Commitment.Entry = exchange.CommitmentRecorded, r.Version-1
		}
	}
	return out
}
