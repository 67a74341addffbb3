package public

import (
	"encoding/hex"
	"errors"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen/disclosure"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
	"xinqiao/policy/calendar"
)

// formulae is the version of the formulae. Raise it when one changes.
const formulae = 1

// A Report is the content of indicators.json.
type Report struct {
	Formulae    int          `json:"formulae"`
	Origin      string       `json:"origin"`
	Checkpoint  uint64       `json:"checkpoint"` // the number of entries
	Root        string       `json:"root"`       // of their Merkle tree
	Time        time.Time    `json:"time"`       // of the last entry
	FirstMonth  string       `json:"firstMonth"`
	LastMonth   string       `json:"lastMonth"`
	Departments []Department `json:"departments"`
	Volumes     Volumes      `json:"volumes"`
}

// A Department has one member's indicators.
type Department struct {
	ID         exchange.Dept `json:"id"`
	Name       string        `json:"name"`
	NameEN     string        `json:"nameEn"`
	Indicators []Score       `json:"indicators"`
	StaleItems []string      `json:"staleItems"` // IDs in the disclosure register
}

// A Score is an indicator's figure for the period.
type Score struct {
	Indicator Indicator `json:"indicator"`
	Source    string    `json:"source"` // recomputed or declared
	Figure
	Months []Month `json:"months,omitempty"`
}

// A Month is a part of a Score.
type Month struct {
	Month string `json:"month"`
	Figure
}

// A refusal is a provider's refusal of a share request.
type refusal struct {
	Step     authority.Taken
	Wanted   authority.Grant
	Reopened bool
}

// followShares returns the timely replies and the refusals, newest first. A reply is owed until the provider gives it
// or the requester withdraws; a withdrawal after the deadline counts as late.
func (s *snapshot) followShares() (timely map[cell]Figure, refusals []refusal, err error) {
	base := s.baseline()
	days, err := calendar.Shipped().With(base.Calendar...)
	if err != nil {
		return nil, nil, err
	}
	timely = map[cell]Figure{}
	count := func(share authority.Share, inTime bool) {
		c := cell{TimelyReplies, share.Wanted.Provider, monthOf(share.Steps[0].At)}
		timely[c] = timely[c].plus(observed(inTime))
	}
	shares := map[authority.ID]authority.Share{}
	for _, step := range s.steps {
		before, known := shares[step.Request]
		if !known {
			if opened, err := authority.OpenShare(step.Taken, step.unconditional, base.Law, days); err == nil {
				shares[step.Request] = opened
			}
			continue
		}
		after, err := before.Take(step.Taken, days)
		if err != nil {
			continue // it could not be taken when it came
		}
		shares[step.Request] = after
		if inTime := step.At.Before(before.Due.End); before.State == authority.ShareAsked &&
			after.State != authority.ShareAsked && (step.Kind != authority.StepEnd || !inTime) {
			count(before, inTime)
		}
		if step.Kind == authority.StepRefuse {
			refusals = append(refusals, refusal{Step: step.Taken, Wanted: after.Wanted})
		}
	}
	for _, share := range shares {
		if share.State == authority.ShareAsked && !s.now.Before(share.Due.End) {
			count(share, false)
		}
	}
	for i, r := range refusals {
		refusals[i].Reopened = shares[r.Step.Request].State != authority.ShareRefused
	}
	slices.Reverse(refusals)
	return timely, refusals, nil
}

// complaintsClosed counts the complaints that are closed or overdue, by the department that they accuse.
func (s *snapshot) complaintsClosed() map[exchange.Dept]Figure {
	counts := map[exchange.Dept]Figure{}
	for _, c := range s.complaints {
		if closed := !c.closed.IsZero(); closed || !s.now.Before(c.due) {
			counts[c.department] = counts[c.department].plus(observed(closed && c.closed.Before(c.due)))
		}
	}
	return counts
}

func (s *snapshot) report(origin string, size uint64, root gm.Digest, timely map[cell]Figure) (Report, error) {
	r := Report{Formulae: formulae, Origin: origin, Checkpoint: size, Root: hex.EncodeToString(root[:]),
		Time: s.now.UTC(), FirstMonth: monthOf(s.periodStart()), LastMonth: monthOf(s.now), Volumes: s.volumes()}
	complaints, items := s.complaintsClosed(), s.register.Sorted()
	for _, f := range s.view().All(ledger.FactMember) {
		var m ledger.Member
		if !f.In(s.now) || canon.Unmarshal(f.Content, &m) != nil {
			continue
		}
		d := Department{ID: exchange.Dept(f.Key), Name: m.Name, NameEN: m.NameEN}
		for _, indicator := range indicators() {
			score := Score{Indicator: indicator, Source: "recomputed"}
			switch c := complaints[d.ID]; {
			case indicator.declared():
				score.Source = "declared"
				s.addMonths(&score, d.ID, s.declared)
			case indicator == TimelyReplies:
				s.addMonths(&score, d.ID, timely)
			default: // without months, which could be subtracted from the period
				score.Figure = suppress(c.Min, c.Total)
			}
			d.Indicators = append(d.Indicators, score)
		}
		d.StaleItems = staleItems(items, d.ID, s.now)
		r.Departments = append(r.Departments, d)
	}
	if len(r.Departments) == 0 {
		return r, errors.New("the ledger has no members at this checkpoint: choose a later one")
	}
	return r, nil
}

func (s *snapshot) addMonths(score *Score, dept exchange.Dept, figures map[cell]Figure) {
	for n := range periodMonths {
		month := monthOf(monthStart(s.periodStart(), n))
		f := figures[cell{score.Indicator, dept, month}]
		score.Figure, score.Months = score.plus(f), append(score.Months, Month{month, f})
	}
}

func staleItems(items []disclosure.Item, dept exchange.Dept, now time.Time) []string {
	ids := []string{}
	for _, item := range items {
		if item.Department == dept && item.Stale(now) {
			ids = append(ids, item.ID)
		}
	}
	return ids
}
