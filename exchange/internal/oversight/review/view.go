package review

import (
	"context"
	"time"

	"xinqiao/exchange"
	"xinqiao/policy/calendar"
)

// justifyWithin is the default time for a justification, in working days.
const justifyWithin = 3

// A Summary is a case in an officer's list.
type Summary struct {
	exchange.Review
	Mine bool // the officer can take the next step
}

// Summaries returns all cases that an officer may see, newest first.
func (c *Cases) Summaries(o Officer) ([]Summary, error) {
	found, err := c.find(func(r *record) bool { return r.visibleTo(o) })
	list := make([]Summary, len(found))
	for i, r := range found {
		list[i] = Summary{r.public(),
			r.permits(c.cfg.Staff, o, exchange.StepProposed) == nil ||
				r.permits(c.cfg.Staff, o, exchange.StepConfirmed) == nil}
	}
	return list, err
}

// A View is a case with what one officer can do about it.
type View struct {
	exchange.Review
	OwnAct                bool // the case is about the officer, who can take no step
	CanRecord, CanPropose bool // CanRecord covers both the request for a justification and its answer
	CanConfirm            bool // or send back
	CanSuspend            bool
	// Serving are this department's operators in the case who can still send requests; Stopped are its others.
	Serving, Stopped []exchange.Operator
	Foreign          []exchange.ReviewedOperator // operators of other departments
	DefaultDue       time.Time
}

// View returns a case for an officer. The caller audits the read.
func (c *Cases) View(ctx context.Context, o Officer, id string) (View, error) {
	r, err := c.current(id)
	if err != nil {
		return View{}, err
	}
	if !r.visibleTo(o) {
		return View{}, errNoCase()
	}
	can := func(action exchange.ReviewAction) bool { return r.permits(c.cfg.Staff, o, action) == nil }
	v := View{OwnAct: c.cfg.Staff.Is(o.ID, r.Involved...), CanRecord: can(exchange.StepAsked),
		CanPropose: can(exchange.StepProposed), CanConfirm: can(exchange.StepConfirmed),
		CanSuspend: can(exchange.StepSuspended)}
	for _, p := range r.Operators {
		if p.Department != c.member.Self {
			v.Foreign = append(v.Foreign, p)
		} else if serving, err := c.Serving(ctx, p.Operator); err != nil {
			return View{}, err
		} else if serving {
			v.Serving = append(v.Serving, p.Operator)
		} else {
			v.Stopped = append(v.Stopped, p.Operator)
		}
	}
	if v.DefaultDue, err = c.defaultDue(ctx); err != nil {
		return View{}, err
	}
	v.Review, err = c.checked(ctx, r)
	return v, err
}

func (c *Cases) defaultDue(ctx context.Context) (time.Time, error) {
	days := calendar.Shipped()
	base, err := c.member.Baseline(ctx)
	if err == nil && base != nil {
		days, err = days.With(base.Calendar...)
	}
	if err != nil {
		return time.Time{}, err
	}
	return days.After(c.member.Clock(), justifyWithin).End, nil
}
