//go:build long && !race

package simulation

import (
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
)

// prerequisites names, for an action that can be idle, the one that creates what it acts on.
func prerequisites() map[string]string {
	return map[string]string{
		"update a case": "submit a case", "extend a case": "submit a case", "end a case": "submit a case",
		"use a proof": "sign a proof", "answer a correction": "file a correction", "lift a block": "block",
		"read on an order": "register an order", "replay an order": "register an order",
		"sign a match": "prepare a match", "cancel a match": "prepare a match", "read the hits": "sign a match",
		"confirm the hits": "sign a match", "cancel a watch": "watch", "revoke": "issue",
		"erase an access": "request", "dispose": "request", "review": "request",
		"retry an old scan": "reuse a withdrawn scan",
	}
}

// A rareRoute is one that an action calls only by chance.
type rareRoute struct {
	pattern string
	actions []string // that lead to it, in order; a slip follows its action after a colon
}

func rareRoutes() []rareRoute {
	return []rareRoute{
		{"/certificate", []string{"download a certificate", "download a case's certificate"}},
		{"/console/counter/(files|cases)/", []string{"counter case", "view a case", "view a case"}},
		{"/matches/.*/confirm",
			[]string{"prepare a match", "sign a match", "confirm the hits", "confirm the hits"}},
		{"/matches/",
			[]string{"prepare a match", "sign a match", "read the hits", "prepare a match", "cancel a match"}},
		{"/signatures/.*/cancel", []string{"inquiry: no witness"}},
		{"ReviewEmergency", []string{"emergency", "pass time"}},
		{"ConfirmValue|/withheld/.*/confirm|/console/corrections",
			[]string{"file a correction", "answer a correction"}},
		{"ReportImport|/withheld/.*/dismiss", []string{"issue"}},
		{"DELETE /api/v1/deposits/", []string{"issue", "revoke"}},
		{"/acting/end", []string{"act in the portal"}},
		{"/deferral", []string{"register an order", "read on an order", "defer the notices"}},
		{"/api/v1/cases/", []string{"submit a case", "update a case", "extend a case", "end a case"}},
	}
}

// makeUp adds the steps that a round needs to call every driven route. It repeats the actions that have never run to
// their end, mostly because what they act on came later, and then those that lead to a route that is still missing.
func (s *simulation) makeUp() {
	const idlePasses, routePasses = 4, 20
	r := rand.New(rand.NewPCG(*seedFlag, 1))
	run := func(names ...string) {
		for _, name := range names {
			name, slip, _ := strings.Cut(name, ": ")
			for _, a := range filter(actions(), func(a action) bool { return a.name == name }) {
				a.slips = nil
				st := drawStep(r, a, max(s.step, *stepsFlag)+1)
				st.slip = slip
				s.take(st)
			}
		}
	}
	for range idlePasses {
		for _, a := range drawnActions() {
			if !s.completed[a.name] && !a.isOneOf(recoveries()) { // those are slow, and never idle before their act
				run(prerequisites()[a.name], a.name)
			}
		}
	}
	if len(uncalledRoutes(s.town)) == 0 {
		return
	}
	s.take(drawStep(r, action{name: "clear the way", run: (*simulation).clearTheWay}, max(s.step, *stepsFlag)+1))
	for _, rare := range rareRoutes() {
		matches := regexp.MustCompile(rare.pattern).MatchString
		for n := 0; n < routePasses && slices.ContainsFunc(uncalledRoutes(s.town), matches); n++ {
			run(rare.actions...)
		}
	}
}

// clearTheWay removes what earlier steps may have put in the way of a rare route.
func (s *simulation) clearTheWay(st step) {
	s.repairVoters()
	s.epoch++
	for _, it := range items() {
		s.roles[it] = []string{handler, reviewer}
	}
	check(s.publishRules(police, bothAdministrators()))
	check(s.publishRules(civil, bothAdministrators()))
	s.issueOf(st, record{caseItems()[2], st.person})
}
