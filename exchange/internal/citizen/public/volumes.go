package public

import (
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/ledger"
)

// A flow is the requests of one department that another has answered in one month.
type flow struct {
	requester, holder exchange.Dept
	month             string
}

type flowCount struct {
	requests int
	subjects []ledger.Tag // at most smallCount
}

func (s *snapshot) addAccess(a *ledger.Access, at time.Time) {
	if a.Outcome == exchange.Refused || at.Before(s.periodStart()) {
		return
	}
	key := flow{a.Requester, a.Holder, monthOf(at)}
	c := s.flows[key]
	if c.requests++; len(c.subjects) < smallCount && !slices.Contains(c.subjects, a.HolderTag) {
		c.subjects = append(c.subjects, a.HolderTag)
	}
	s.flows[key] = c
}

// Volumes counts answered requests. Each number is a sum of flows that could be published on their own, so subtraction
// reveals nothing: a flow is rounded down to tens, and left out if it concerns few subjects.
type Volumes struct {
	Total    int                   `json:"total"`
	Months   map[string]int        `json:"months"`
	Provided map[exchange.Dept]int `json:"provided"`
	Received map[exchange.Dept]int `json:"received"`
}

func (s *snapshot) volumes() Volumes {
	v := Volumes{Months: map[string]int{}, Provided: map[exchange.Dept]int{}, Received: map[exchange.Dept]int{}}
	for f, c := range s.flows {
		if n := c.requests - c.requests%smallCount; len(c.subjects) == smallCount {
			v.Total += n
			v.Months[f.month] += n
			v.Provided[f.holder] += n
			v.Received[f.requester] += n
		}
	}
	return v
}
