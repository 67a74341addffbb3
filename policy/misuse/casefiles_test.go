package misuse_test

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/policy/misuse"
)

// A caseFile is a generated application. The node knows it only if it is in traffic.files.
type caseFile struct {
	number         exchange.Case
	parties        []uint64
	opened, closed time.Time
	reads          []misuse.Event // at the time of the application
}

// enrol puts the i-th clerk of a department on its roster.
func (g *traffic) enrol(c *clerk, i int) {
	switch {
	case c.job == portal:
		c.system = "online"
	case c.job >= backOffice:
		c.unit, c.system = "approvals", "office"
	case i < 4:
		c.unit, c.system = "service hall", "counter"
	default:
		c.unit, c.system = exchange.Unit(fmt.Sprint("township ", i%2)), "township"
	}
	g.accounts[c.Actor] = c
	for range g.between(2, 5) {
		person := g.Uint64()
		c.family, g.declared[person] = append(c.family, person), c
	}
}

// annotate adds what the roster and the cases know of an access. A closed case releases nothing.
func (g *traffic) annotate(e *misuse.Event) {
	if e.Actor.Officer {
		return
	}
	c := g.accounts[e.Actor]
	if e.Unit = c.unit; e.System == "" {
		e.System = c.system
	}
	switch owner := g.declared[e.Subject]; {
	case e.Subject == c.family[0]:
		e.Relation = misuse.Self
	case owner == c:
		e.Relation = misuse.Relative
	case owner != nil && owner.Dept == c.Dept:
		e.Relation = misuse.Colleague
	}
	f := g.files[e.Case]
	if f == nil || e.Time.Before(f.opened) {
		e.Role = misuse.NoCase
		return
	}
	if e.Role = misuse.Stranger; slices.Contains(f.parties, e.Subject) {
		e.Role = misuse.Party
	}
	if e.Time.After(f.closed) {
		e.Outcome = exchange.Refused
	}
}

// number returns the department's next case number.
func (g *traffic) number(c *clerk) exchange.Case {
	g.numbers[c.Dept]++
	return exchange.Case(fmt.Sprintf("%s-2026-%06d", strings.ToUpper(string(c.Dept[:2])), g.numbers[c.Dept]))
}

func (g *traffic) openFile(c *clerk, at time.Time, parties []uint64) *caseFile {
	f := &caseFile{number: g.number(c), parties: parties, opened: at, closed: at.Add(g.pause(day, 40*day))}
	if c.files = append(c.files, f); g.chance(g.moved[c.Dept]) {
		g.files[f.number] = f
	}
	return f
}

// typed rarely gets a digit of a case number wrong, which may give the number of another case.
func (g *traffic) typed(c *clerk, number exchange.Case) exchange.Case {
	if c.job == portal || !g.chance(.0005) {
		return number
	}
	b := []byte(number)
	b[len(b)-1-g.IntN(6)] = byte('0' + g.IntN(10))
	return exchange.Case(b)
}

// reread repeats reads of an application on a later day, under the first legal basis or a new duty.
func (g *traffic) reread(c *clerk, f *caseFile, reads []misuse.Event, d int) {
	if d >= trafficDays || !g.workday(d) || c.away[d] {
		return
	}
	at, duty := g.at(d, 8.5, 17.4), g.chance(.3)
	for _, e := range reads {
		if e.Actor, e.Case, e.System = c.Actor, f.number, ""; duty {
			e.Basis = misuse.Basis{ID: g.id()}
		}
		at = at.Add(g.pause(100*time.Millisecond, 3*time.Second))
		g.emit(e, at)
	}
	if at.After(f.closed) && !g.chance(.005) { // or the clerk has missed that the case is closed
		f.closed = at.Add(g.pause(time.Hour, 5*day))
	}
}

// followUp adds the later work on an application.
func (g *traffic) followUp(c *clerk, f *caseFile, d int) {
	if len(f.reads) == 0 {
		return
	}
	reviewer := g.staff[c.Dept][7+g.IntN(4)]
	if c.job == portal || !slices.Contains(g.staff[c.Dept], c) {
		c = reviewer
	}
	if g.chance(.03) { // the applicant brings a missing paper
		d += g.size(1, 10)
		g.reread(c, f, f.reads, d)
	}
	if g.chance(.06) { // passed on for review, and perhaps checked again before the decision
		for again := true; again; again = g.chance(.15) {
			d += g.size(1, 10)
			g.reread(reviewer, f, f.reads, d)
		}
	}
	switch {
	case g.chance(.0005): // waits for the holder to correct a record
		for range g.size(2, 6) {
			d += g.size(1, 4)
			g.reread(c, f, f.reads[:1], d)
		}
	case g.chance(.001): // a running benefit, checked every month or quarter
		for every := []int{28, 91}[g.IntN(2)]; d < trafficDays; d += every {
			g.reread(reviewer, f, f.reads[:1], d+every)
		}
	}
}

// teamwork adds rare work that looks like misuse spread over colleagues.
func (g *traffic) teamwork(dept exchange.Dept, d int) {
	team := g.present(dept, d, g.between(2, 4))
	if g.chance(.015) { // a joint application, as by the tenants of a building or the heirs of an estate
		f, i := g.openFile(team[0], g.at(d, 8, 8.5), nil), g.anyItem()
		g.scatter(g.size(6, 25), d, 1, func() misuse.Event {
			e := g.snoop(team[g.IntN(len(team))], i)
			e.Case, f.parties = f.number, append(f.parties, e.Subject)
			return e
		})
	}
	if g.chance(.02) { // an outreach day in a village or a factory
		for _, c := range team {
			g.shift(c, d, g.spread(8, 25), 9, 12)
		}
	}
	if g.chance(.3) { // one person applies for several things, at several counters
		person := g.Uint64()
		for _, c := range team {
			e, at := g.snoop(c, g.anyItem()), g.at(d, 9, 12)
			e.Subject, e.Case = person, g.openFile(c, at, []uint64{person}).number
			g.emit(e, at)
		}
	}
}

// present returns up to n clerks who are at work.
func (g *traffic) present(dept exchange.Dept, d, n int) (team []*clerk) {
	for _, i := range g.Perm(11) {
		if c := g.staff[dept][i]; !c.away[d] && len(team) < n {
			team = append(team, c)
		}
	}
	return team
}
