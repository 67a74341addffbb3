package detect

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/policy/misuse"
)

const (
	defaultPage = 50
	maxPage     = 200
)

// States lists the states of a flag.
func States() []exchange.FlagState {
	return []exchange.FlagState{exchange.FlagOpen, exchange.FlagMuted, exchange.FlagInReview, exchange.FlagClosed}
}

// Flags returns a page of the matching flags, newest first, and the cursor of the next page.
func (d *Detector) Flags(_ context.Context, q exchange.FlagQuery) (list []exchange.Flag, next string, err error) {
	const op = "list flags"
	if err := checkQuery(op, q); err != nil {
		return nil, "", err
	}
	if err := d.lock(); err != nil {
		return nil, "", err
	}
	defer d.mu.Unlock()
	end, now := len(d.flags), d.cfg.Clock()
	if q.Page.Cursor != "" {
		id, err := ledger.ParseID(q.Page.Cursor)
		if err != nil {
			return nil, "", invalid(op, "/cursor", "the cursor was not issued by this node",
				"start again without a cursor")
		}
		end, _ = d.position(id)
	}
	for _, f := range slices.Backward(d.flags[:end]) {
		if !f.matches(q, now) {
			continue
		}
		if len(list) == cmp.Or(q.Page.Limit, defaultPage) {
			return list, list[len(list)-1].ID, nil
		}
		list = append(list, f.public(now))
	}
	return list, "", nil
}

// Counts says how many flags match a query.
type Counts struct {
	ByState map[exchange.FlagState]int
	ByRule  map[string]int // a flag counts for each of its reasons
}

// Count counts the matching flags. It ignores the query's page.
func (d *Detector) Count(_ context.Context, q exchange.FlagQuery) (Counts, error) {
	if err := checkQuery("count flags", q); err != nil {
		return Counts{}, err
	}
	if err := d.lock(); err != nil {
		return Counts{}, err
	}
	defer d.mu.Unlock()
	n, now := Counts{map[exchange.FlagState]int{}, map[string]int{}}, d.cfg.Clock()
	for _, f := range d.flags {
		if !f.matches(q, now) {
			continue
		}
		n.ByState[f.state(now)]++
		for _, r := range f.Reasons {
			n.ByRule[string(r.Rule)]++
		}
	}
	return n, nil
}

// Open counts the open flags by their leading rule. Unlike Count, it also works while the node catches up.
func (d *Detector) Open() map[misuse.Rule]int {
	d.mu.Lock()
	defer d.mu.Unlock()
	open, now := map[misuse.Rule]int{}, d.cfg.Clock()
	for _, f := range d.flags {
		if f.state(now) == exchange.FlagOpen {
			open[f.Reasons[0].Rule]++
		}
	}
	return open
}

// Flag returns one flag, or an error of kind NotFound.
func (d *Detector) Flag(_ context.Context, id string) (exchange.Flag, error) {
	if err := d.lock(); err != nil {
		return exchange.Flag{}, err
	}
	defer d.mu.Unlock()
	f, err := d.find("read a flag", id)
	if err != nil {
		return exchange.Flag{}, err
	}
	return f.public(d.cfg.Clock()), nil
}

// lock acquires mu for a caller who shows or changes flags, unless it returns an error. All erasures are then applied.
func (d *Detector) lock() error {
	if err := d.cfg.Ready(); err != nil {
		return err
	}
	d.mu.Lock()
	d.applyErasures()
	return nil
}

func (d *Detector) find(op, id string) (*flag, error) {
	if key, err := ledger.ParseID(id); err == nil {
		if i, found := d.position(key); found {
			return d.flags[i], nil
		}
	}
	return nil, &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Op: op,
		Msg: "this node has no such flag", Hint: "list the flags; each node keeps its own"}
}

func (f *flag) matches(q exchange.FlagQuery, now time.Time) bool {
	raised := fromMillis(f.Raised)
	severity := misuse.Routine
	for _, r := range f.Reasons {
		severity = min(severity, r.Rule.Severity())
	}
	return (q.Severity == "" || q.Severity == severity.String()) && (q.State == "" || f.state(now) == q.State) &&
		(q.Rule == "" || f.HasRule(misuse.Rule(q.Rule))) &&
		(q.Department == "" || f.Actor.Dept == q.Department) &&
		(q.Operator == "" || slices.Contains(f.people(), string(q.Operator))) &&
		!f.updated(now).Before(q.Since) && !raised.Before(q.From) && (q.To.IsZero() || raised.Before(q.To))
}

func checkQuery(op string, q exchange.FlagQuery) error {
	switch {
	case q.State != "" && !slices.Contains(States(), q.State):
		return invalid(op, "/state", "the state is unknown", fmt.Sprintf("use one of %v", States()))
	case q.Rule != "" && !slices.Contains(misuse.Rules(), misuse.Rule(q.Rule)):
		return invalid(op, "/rule", "the rule is unknown", fmt.Sprintf("use one of %v", misuse.Rules()))
	case q.Page.Limit < 0 || q.Page.Limit > maxPage:
		return invalid(op, "/limit", "the limit is not from 1 to 200", "leave it out for 50 flags")
	case !q.To.IsZero() && q.To.Before(q.From):
		return invalid(op, "/to", "the period ends before it begins", "swap the two times")
	}
	return nil
}

func invalid(op, pointer, msg, hint string) error {
	return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: op, Pointer: pointer, Msg: msg,
		Hint: hint}
}
