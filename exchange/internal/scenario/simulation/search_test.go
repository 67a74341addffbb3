//go:build long && !race

package simulation

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"xinqiao/exchange"
)

func (s *simulation) searchByPerson(st step) {
	s.trySearch(st, oneOf(s.rand, s.present(voters()...)...))
}

// trySearch requires that a search by person is complete, or names the member whose part a restored node lacks.
// At a holder, it searches for the last person who has fetched a record at the centre.
func (s *simulation) trySearch(st step, dept string) {
	last := access{record: st.record()}
	for a := range s.accesses {
		if a.number == "" && a.item.holder == dept && a.index > last.index {
			last = a
		}
	}
	s.sync()
	ctx, cancel := context.WithCancel(s.ctx)
	defer cancel()
	refused := false
	system := s.system(dept).OnRetry(func(e exchange.Error) {
		if s.absent != "" && s.recovering[dept] && strings.Contains(e.Msg+e.Hint, s.absent) {
			refused = true
			cancel()
		}
	})
	rows, err := searchAll(ctx, system, exchange.LedgerQuery{Subject: last.person.id})
	if refused {
		s.excused++
		return
	}
	check(err)
	s.checkSearch(dept, last.person, rows)
	delete(s.recovering, dept)
}

// checkSearch compares what an officer has found of a person with the accesses to which the department is a party.
func (s *simulation) checkSearch(dept string, p person, rows []exchange.LedgerRow) {
	s.observeNone("an officer's search", fmt.Sprint(rows))
	for a := range s.accesses {
		asker := requester
		if a.number == "" {
			asker = centre
		}
		side, isParty := map[string]string{a.item.holder: "holder", asker: "requester"}[dept]
		isEntry := func(r exchange.LedgerRow) bool { return r.Index == a.index }
		switch {
		case a.person != p:
		case s.erased[a.index] && slices.ContainsFunc(rows, isEntry):
			s.violate(erased, "an officer finds an erased access by person", a)
		case !s.erased[a.index] && isParty && !a.in(rows):
			s.violate(recorded, "the "+side+"'s officer cannot find "+a.kind()+" by person", a)
		}
	}
}
