package casefile

import (
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/policy/matter"
)

// A Step is the state of one step of a joint case. The lead has all of them, another department only its own.
type Step struct {
	ID            string          `cbor:"1,keyasint"`
	State         cases.StepState `cbor:"2,keyasint"`
	Result        string          `cbor:"3,keyasint,omitempty"`
	Reason        string          `cbor:"4,keyasint,omitempty"`
	Changed       int64           `cbor:"5,keyasint"`
	Due           int64           `cbor:"6,keyasint,omitempty"`
	Overdue       bool            `cbor:"7,keyasint,omitempty"` // the event was emitted
	OverdueReason string          `cbor:"8,keyasint,omitempty"`
	Staff         Staff           `cbor:"9,keyasint"`            // only at the step's department
	Begun         bool            `cbor:"10,keyasint,omitempty"` // only at the lead: it has been accepted
}

// Running reports whether a step's time counts.
func (st *Step) Running() bool { return st.State == cases.Referred || st.State == cases.Accepted }

// Accepted reports whether a step's department is working on it.
func (st *Step) Accepted() bool {
	return st.State == cases.Accepted || st.State == cases.SupplementNeeded
}

// Step returns a step, or nil.
func (r *Record) Step(id string) *Step {
	return Find(r.Steps, func(st *Step) bool { return st.ID == id })
}

// StepSpec returns the definition of a step, or nil.
func (r *Record) StepSpec(id string) *matter.Step {
	return Find(r.Matter.Steps, func(st *matter.Step) bool { return st.ID == id })
}

// StepEnded reports whether a need belongs to a step that has ended.
func (r *Record) StepEnded(n *Need) bool {
	st := r.Step(r.Spec(n.ID).Step)
	return st != nil && st.State.Ended()
}

// StepsOf returns the steps of a department that were not left out.
func (r *Record) StepsOf(dept exchange.Dept) (list []*Step) {
	for i := range r.Steps {
		if st := &r.Steps[i]; st.State != cases.Skipped && r.StepSpec(st.ID).Department == dept {
			list = append(list, st)
		}
	}
	return list
}

// Departments lists the lead and then every department that has a step.
func (r *Record) Departments() []exchange.Dept {
	list := []exchange.Dept{r.Matter.Lead}
	for _, st := range r.Steps {
		if st.State != cases.Skipped {
			list = Union(list, r.StepSpec(st.ID).Department)
		}
	}
	return list
}

// AwaitsDue reports whether a step will become overdue at its due date. After a pause that outlasted that date, another
// department has to wait for the lead to set the new one.
func (r *Record) AwaitsDue(st *Step) bool {
	resumed := !r.Leads() && st.State == cases.Accepted && st.Changed >= st.Due
	return st.Running() && !st.Overdue && !resumed
}

// PreventsApproval reports whether a step is unfinished, or is required and was not approved.
func (r *Record) PreventsApproval(st *Step) bool {
	return !st.State.Ended() || !r.StepSpec(st.ID).Optional && st.Result != cases.Approved
}

// MaxReason bounds the reason in a report, in characters.
const MaxReason = 500

// A StepReport item is a department's report about one of its steps, as it travels to the lead.
type StepReport struct {
	Step   string          `cbor:"1,keyasint"`
	State  cases.StepState `cbor:"2,keyasint"`
	Result string          `cbor:"3,keyasint,omitempty"`
	Reason string          `cbor:"4,keyasint,omitempty"`
}

// Check refuses a report whose state, result and reason do not fit together.
func (n StepReport) Check() error {
	cleaned, _ := audit.CleanText(n.Reason, MaxReason)
	switch {
	case !slices.Contains([]cases.StepState{cases.Accepted, cases.SupplementNeeded, cases.Decided, cases.Overdue},
		n.State):
		return Invalid("/state", "use accepted, supplement_needed, decided or overdue", "state is missing or unknown")
	case n.State == cases.Decided && n.Result != cases.Approved && n.Result != cases.Rejected:
		return Invalid("/result", "use approved or rejected", "a decision needs a result")
	case n.State != cases.Decided && n.Result != "":
		return Invalid("/result", "omit it", "only a decision has a result")
	case cleaned != n.Reason:
		return Invalid("/reason",
			"the lead and the applicant read it: leave out identity numbers and control characters",
			"reason is not plain text of at most %d characters", MaxReason)
	case n.Reason == "" && n.State != cases.Accepted && n.Result != cases.Approved:
		return Invalid("/reason", "say why, in words for the applicant", "reason is missing")
	}
	return nil
}

// Shows reports whether a step already says what n says.
func (st *Step) Shows(n StepReport) bool {
	if n.State == cases.Overdue {
		return st.OverdueReason == n.Reason
	}
	return st.State == n.State && st.Result == n.Result && st.Reason == n.Reason
}

// Allows reports whether n can follow the step's state.
func (st *Step) Allows(n StepReport) bool {
	if st.State == cases.Referred {
		return n.State == cases.Accepted || n.State == cases.Overdue
	}
	return st.Accepted()
}

// Apply enters a report in a step.
func (st *Step) Apply(n StepReport, now time.Time) {
	switch {
	case n.State == cases.Overdue:
		st.OverdueReason = n.Reason
	case n.State == st.State && n.Result == st.Result: // a new reason must not move the start of a pause
		st.Reason = n.Reason
	default:
		st.State, st.Result, st.Reason, st.Changed = n.State, n.Result, n.Reason, now.Unix()
	}
}
