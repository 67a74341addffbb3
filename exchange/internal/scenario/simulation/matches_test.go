//go:build long && !race

package simulation

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/matches"
	"xinqiao/exchange/testkit/wait"
)

// strangerID is on every roll and in no register. Its name is a value, so a roll that leaks is noticed.
const strangerID = "99010219600101001X"

// drawRoll chooses the people of a match, and returns its file. The step's person is on the line with the slip.
func (s *simulation) drawRoll(st step, x *match) string {
	secret := func() string { return s.newValue(x.duty.record, "replaced").text }
	text := "身份证号,姓名,住址\n" + strangerID + "," + secret() + "," + secret() + "\n"
	x.roll = filter(people(), func(p person) bool { return p == st.other || p != st.person && s.rand.IntN(4) == 0 })
	for _, p := range x.roll {
		text += p.id + "," + p.name + ",\n"
	}
	line := st.person.id + "," + st.person.name + ",\n"
	switch st.slip {
	case "damaged line":
		return text + line[:6] + "********" + line[14:]
	case "wrong name":
		x.misnamed = st.person
		line = strings.Replace(line, st.person.name, st.other.name, 1)
	case "repeat":
		line += line
	}
	x.roll = append(x.roll, st.person)
	return text + line
}

func (s *simulation) prepareMatch(st step) { s.uploadRoll(st, s.turn(st)%2 == 0) }

// uploadRoll prepares a match. The requester first applies again for a grant that has ended.
func (s *simulation) uploadRoll(st step, inConsole bool) *match {
	s.dependOnRoster()
	it := oneOf(s.rand, itemsOf(matchItem)...)
	if s.grants[it] == "" {
		s.grant(it)
	}
	clerk := oneOf(s.rand, st.clerk, "witness")
	if s.operators[clerk].suspended {
		panic(nothingToDo{})
	}
	x := &match{duty: basis{record: record{item: it}, number: st.caseNumber()}, clerk: clerk,
		unit: s.operators[clerk].unit, prepared: s.hour, signed: map[string]int{}, stored: s.step,
		inConsole: inConsole && s.checkOperator(clerk, it) == nil} // it offers only what the role may match
	desk := s.deskOf(x)
	ids := desk.prepare(s.drawRoll(st, x), st.attempts())
	if len(slices.Compact(ids)) != 1 {
		s.violate(recorded, "a double submission has made two matches", ids)
	}
	x.id = ids[0]
	s.matches = append(s.matches, x)
	got := must(desk.status())
	slips := map[string]int{st.slip: 1}
	if got.People != len(x.roll)+1 || got.Repeats != slips["repeat"] || got.NotSent != slips["damaged line"] ||
		len(must(desk.report(matches.NotSent))) != got.NotSent {
		s.violate(truthful, "the officers would sign a wrong count", got)
	}
	return x
}

// chooseMatch picks a match that the requester still has. A restore may have taken it back to an earlier state.
func (s *simulation) chooseMatch(wanted func(*match) bool) (*match, matchDesk) {
	s.dependOnRoster()
	x := recent(s.rand, filter(s.matches, wanted))
	desk := s.deskOf(x)
	got, err := desk.status()
	if x.lost && errors.Is(err, errNoMatch) {
		s.matches = filter(s.matches, func(other *match) bool { return other != x })
		return s.chooseMatch(wanted)
	}
	check(err)
	if x.lost {
		x.ended = got.State != matches.Prepared
	}
	if !x.ended {
		x.hits = nil
		x.confirmed = false
	}
	if !wanted(x) {
		return s.chooseMatch(wanted)
	}
	return x, desk
}

// signMatch may also choose a match that was cancelled.
func (s *simulation) signMatch(st step) {
	open := func(x *match) bool { return !x.ended }
	if !slices.ContainsFunc(s.matches, open) {
		s.prepareMatch(st)
	}
	x, _ := s.chooseMatch(open)
	s.runMatch(st, x)
}

// runMatch collects the missing signatures, and follows the match to its end.
func (s *simulation) runMatch(st step, x *match) {
	desk := s.deskOf(x)
	officers := filter([]string{x.clerk, supervisor}, func(name string) bool { return x.lost || !s.hasSigned(x, name) })
	if st.slip == "one officer" {
		officers = slices.Repeat([]string{oneOf(s.rand, officers...)}, 2)
	}
	x.stored = s.step
	for _, name := range officers {
		if err := desk.sign(name); err == nil {
			x.signed[name] = s.hour
		} else if s.checkHits(x) == nil {
			check(err)
		}
	}
	if st.slip == "host stops" {
		s.interrupt(st, oneOf(s.rand, requester, x.duty.item.holder), false)
		desk = s.deskOf(x) // its sessions have ended
	}
	got := s.awaitMatch(desk)
	x.ended = got.State != matches.Prepared
	switch p := s.checkMatch(x); {
	case p != nil && (got.ChunksSent > 0 || got.Result != nil || p.invariant == twoSign && got.Admission != nil):
		s.violate(p.invariant, p.reason, got)
	case p != nil:
		s.prohibited++
	case got.State == matches.Done:
		s.checkResult(x, got)
		s.checkHitsReport(x, must(desk.report(matches.Hits)))
	case x.ended || !x.lost: // a restore may have lost the other signature
		check(fmt.Errorf("the match %s is %s: %+v", x.duty.number, got.State, got.Problem))
	}
}

func (s *simulation) awaitMatch(desk matchDesk) (got matches.Match) {
	wait.For(s.t, "the node has finished its work on the match", func() error {
		got = must(desk.status())
		if got.State.Running() || got.Confirmation != nil && got.Confirmation.Running {
			return fmt.Errorf("%s: %+v, %+v", got.State, got.Problem, got.Confirmation)
		}
		return nil
	})
	return got
}

// checkResult compares the counts with the data in force, and notes who must find the two accesses.
func (s *simulation) checkResult(x *match, got matches.Match) {
	x.hits = s.hitsOf(x)
	x.duty.doubtful = false
	s.matched[x.duty.item]++
	counts := map[string]int{"": 1} // the stranger
	for _, p := range x.roll {
		counts[x.hits[p]]++
		s.accesses[access{record{x.duty.item, p}, x.duty.number, got.Admission.Index}] = true
	}
	for p := range x.hits {
		s.accesses[access{record{x.duty.item, p}, x.duty.number, got.Result.Index}] = true
	}
	if c := got.Counts; c.Found != counts["found"] || c.Unsure != counts["unsure"] || c.Absent != counts[""] {
		s.violate(truthful, "the counts of a match differ from the data in force", fmt.Sprint(*c, counts))
	}
}

// personIn returns whom a row of a report is about.
func personIn(row []string) person {
	for _, p := range people() {
		if p.id == row[0] {
			return p
		}
	}
	return person{id: row[0]}
}

func (s *simulation) checkHitsReport(x *match, rows [][]string) {
	s.observeNone("the list of hits", fmt.Sprint(rows))
	got := map[person]string{}
	for _, row := range rows {
		got[personIn(row)] = strings.ToLower(row[2])
	}
	if len(rows) != len(x.hits) || !maps.Equal(got, x.hits) {
		s.violate(truthful, "the hits differ from the data that was in force", fmt.Sprint(rows, x.hits))
	}
}

// checkListedMatches requires that a person's list has no roll and no result that they were not in.
func (s *simulation) checkListedMatches(p person, listed []exchange.LedgerRow) {
	for _, it := range itemsOf(matchItem) {
		for _, r := range listed {
			if string(r.Item) == it.name && !s.accesses[access{record{it, p}, string(r.Case), r.Index}] {
				s.violate(truthful, "a person's list has a match that they were not in", r)
			}
		}
	}
}

// cancelMatch cancels a match that waits for signatures, or withdraws the duty of one that is done.
func (s *simulation) cancelMatch(st step) {
	n := s.turn(st)
	inConsole := n%2 == 0
	suitable := func(x *match) bool {
		return !x.duty.withdrawn && s.hour < min(x.duty.expires, x.prepared+rollLife) &&
			x.inConsole == inConsole && x.ended == (n%4 == 3)
	}
	s.repair(requester)
	if !slices.ContainsFunc(s.matches, func(x *match) bool { return suitable(x) && !x.lost }) {
		st.clerk = "witness" // who is never suspended
		s.uploadRoll(st, inConsole)
	}
	x, desk := s.chooseMatch(suitable)
	x.stored = s.step
	for range st.attempts() {
		if x.ended {
			must(s.system(requester).Withdraw(s.ctx, x.duty.id, witnesses()[0], "requested"))
		} else {
			desk.cancel()
		}
		x.duty.withdrawn = true
	}
}

// mayUseHits checks the outcome of an act that needs a match's result, and reports whether it has succeeded.
func (s *simulation) mayUseHits(x *match, err error) bool {
	switch p := s.checkHits(x); {
	case p != nil && err == nil:
		s.violate(p.invariant, p.reason, x.duty.number)
	case p != nil:
		s.prohibited++
	case !x.lost && !x.duty.doubtful:
		check(err)
	}
	return err == nil
}

func (s *simulation) readHits(step) {
	x, desk := s.chooseMatch(func(x *match) bool { return x.hits != nil })
	rows, err := desk.report(matches.Hits)
	if s.mayUseHits(x, err) {
		s.checkHitsReport(x, rows)
	}
	rows, _ = desk.report(matches.Confirmed) // there need not be one
	s.observe(fmt.Sprint(rows), func(v *value) *prohibition {
		if !x.confirmed || v.item != x.register() || x.hits[v.person] == "" {
			return &prohibition{entitled, "the value confirms no hit"}
		}
		return cmp.Or(s.checkHits(x), s.checkOperator(x.clerk, v.item))
	})
}

// register returns the item that confirms the hits.
func (x *match) register() item {
	return filter(itemsOf(registerItem), func(it item) bool { return it.holder == x.duty.item.holder })[0]
}

// confirmHits has the node send an ordinary request about each hit.
func (s *simulation) confirmHits(st step) {
	inConsole := s.turn(st)%2 == 0
	unconfirmed := func(x *match) bool { return len(x.hits) > 0 && !x.confirmed && x.inConsole == inConsole }
	if !slices.ContainsFunc(s.matches, unconfirmed) {
		s.runMatch(st, s.uploadRoll(st, inConsole))
	}
	x, desk := s.chooseMatch(unconfirmed)
	prohibited := s.checkOperator(x.clerk, x.register())
	for range st.attempts() {
		if err := desk.confirm(); err != nil && prohibited != nil || !s.mayUseHits(x, err) {
			return
		}
		x.confirmed = true
		x.stored = s.step
	}
	s.awaitMatch(desk)
	rows := must(desk.report(matches.Confirmed))
	if prohibited != nil {
		s.observe(fmt.Sprint(rows), func(*value) *prohibition { return prohibited })
		return
	}
	if len(rows) != len(x.hits) {
		s.violate(truthful, "the confirmation does not have each hit once", rows)
	}
	for _, row := range rows {
		r := record{x.register(), personIn(row)}
		s.accesses[access{record: r, number: x.duty.number}] = true
		switch checksName := r.item == items()[0]; {
		case checksName && r.person == x.misnamed:
			s.wrongNames[r.person]++
			s.observeNone("a confirmation under a wrong name", fmt.Sprint(row))
		case !checksName || s.wrongNames[r.person] <= 2: // more may have spent the quota of name checks
			s.checkTrue(r, fmt.Sprint(row))
		}
	}
}

// changeMatched delivers the export of a match item without one person, and with another.
func (s *simulation) changeMatched(st step) {
	it := oneOf(s.rand, itemsOf(matchItem)...)
	for _, v := range s.valuesOf(record{it, st.person}, "valid") {
		v.state = "replaced"
	}
	s.deliverChange(record{it, st.other})
}

// endGrant has a holder stop sharing a match item.
func (s *simulation) endGrant(step) {
	it := oneOf(s.rand, filter(itemsOf(matchItem), func(it item) bool { return s.grants[it] != "" })...)
	must(call(s.town, it.holder, admin.Share,
		governance.ShareAct{Kind: "end", Request: s.grants[it], Text: "unused", Document: "3"}))
	delete(s.grants, it)
	for _, x := range filter(s.matches, func(x *match) bool { return x.duty.item == it }) {
		x.duty.doubtful = true // a new grant need not open its result again
	}
}
