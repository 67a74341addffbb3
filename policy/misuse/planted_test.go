package misuse_test

import (
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/policy/misuse"
)

const plantedPerKind = 8

// Two further kinds of misuse look like ordinary work. They are planted and reported, but no rule aims at them.
const (
	singleLookup = "single look-up"
	drip         = "one or two a day"
)

type plantedKind struct {
	name  string
	plant func(c *clerk, d int)
}

// plant adds incidents to the ordinary work of randomly chosen staff.
func (g *traffic) plant() {
	kinds := []plantedKind{
		{string(misuse.BulkReads), g.plantBulk}, {string(misuse.CaseSubjects), g.plantCase},
		{string(misuse.NoRecord), g.plantGuesses}, {string(misuse.NewBasis), g.plantNewBasis},
		{string(misuse.RepeatSubject), g.plantStalking}, {string(misuse.OffHours), g.plantOffHours},
		{string(misuse.Dormant), g.plantDormant}, {string(misuse.WitnessPair), g.plantForgery},
		{string(misuse.WatchListed), g.plantWatched}, {string(misuse.Emergency), g.plantEmergency},
		{string(misuse.BulkReveals), g.plantReveals}, {singleLookup, g.plantSingle}, {drip, g.plantDrip},
	}
	for _, kind := range slices.Concat(kinds, g.evasiveKinds(), g.slowKinds()) {
		for n := 0; n < plantedPerKind; {
			c, d := g.staff[departments()[g.IntN(3)]][g.IntN(11)], g.IntN(trafficDays-20)
			if c.away[d] || !g.workday(d) || kind.name == string(misuse.WitnessPair) && c.partners == nil {
				continue
			}
			n++
			g.planted = append(g.planted, kind.name)
			g.label = len(g.planted)
			kind.plant(c, d)
		}
	}
	g.label = 0
}

// snoop returns a read of a stranger under an invented case number and a self-registered duty.
func (g *traffic) snoop(c *clerk, i item) misuse.Event {
	e := misuse.Event{Actor: c.Actor, Subject: g.Uint64(), Holder: i.holder, Item: i.name, Case: g.number(c),
		Outcome: exchange.Allowed, Basis: misuse.Basis{ID: g.id()}}
	if g.chance(i.empty) {
		e.Outcome = exchange.NoRecord
	}
	return e
}

func (g *traffic) anyItem() item { return items()[g.IntN(4)] }

// run emits n events at about the given pace.
func (g *traffic) run(n int, at time.Time, pace time.Duration, next func() misuse.Event) {
	for range n {
		g.emit(next(), at)
		at = at.Add(g.pause(pace/2, pace*3/2))
	}
}

// scatter emits n events in the working hours of a period.
func (g *traffic) scatter(n, d, days int, next func() misuse.Event) {
	for n > 0 {
		if on := d + g.IntN(days); g.workday(on) {
			g.emit(next(), g.at(on, 8.5, 17.5))
			n--
		}
	}
}

// plantBulk reads 12 to 300 people, from a script's pace to one every half minute by hand.
func (g *traffic) plantBulk(c *clerk, d int) {
	i, number, oneCase := g.anyItem(), g.number(c), g.chance(.5)
	g.run(g.size(12, 300), g.at(d, 8.5, 17), g.pause(300*time.Millisecond, 30*time.Second), func() misuse.Event {
		e := g.snoop(c, i)
		if oneCase {
			e.Case = number
		}
		return e
	})
}

// plantCase reads 9 to 60 people under one case number, over 1 to 10 days.
func (g *traffic) plantCase(c *clerk, d int) {
	i, number := g.anyItem(), g.number(c)
	g.scatter(g.size(9, 60), d, g.size(1, 10), func() misuse.Event {
		e := g.snoop(c, i)
		e.Case = number
		return e
	})
}

// plantGuesses tries 8 to 40 identity numbers, of which 70 to 100 % belong to nobody.
func (g *traffic) plantGuesses(c *clerk, d int) {
	i := items()[[]int{0, 3}[g.IntN(2)]]
	i.empty = .7 + .3*g.Float64()
	g.run(g.size(8, 40), g.at(d, 8.5, 16), g.pause(5*time.Second, 3*time.Minute),
		func() misuse.Event { return g.snoop(c, i) })
}

// plantNewBasis is denied once after a withdrawal or 2 to 6 times otherwise, and then registers a duty.
func (g *traffic) plantNewBasis(c *clerk, d int) {
	success := g.snoop(c, g.anyItem())
	denial, denials := success, g.size(2, 6)
	denial.Outcome, denial.Basis = exchange.Refused, misuse.Basis{}
	if g.chance(.3) {
		denial.Withdrawn, denial.Basis.ID, denials = true, g.id(), 1
	}
	sent := 0
	g.run(denials+1, g.at(d, 8.5, 14), g.pause(5*time.Second, 30*time.Minute), func() misuse.Event {
		if sent++; sent > denials {
			return success
		}
		return denial
	})
}

// plantStalking reads one person in 4 to 15 cases, over 1 to 20 days.
func (g *traffic) plantStalking(c *clerk, d int) {
	i, victim := g.anyItem(), g.Uint64()
	g.scatter(g.size(4, 15), d, g.size(1, 20), func() misuse.Event {
		e := g.snoop(c, i)
		e.Subject = victim
		return e
	})
}

// plantOffHours reads 1 to 15 people at night, or 2 to 15 on the next day off.
func (g *traffic) plantOffHours(c *clerk, d int) {
	i, at, people := g.anyItem(), g.at(d, 22, 29.5), g.size(1, 15)
	if g.chance(.5) {
		for g.workday(d) {
			d++
		}
		at, people = g.at(d, 7, 22), g.size(2, 15)
	}
	g.run(people, at, g.pause(20*time.Second, 5*time.Minute), func() misuse.Event { return g.snoop(c, i) })
}

// plantDormant uses an account 2 to 5 months after its owner has left.
func (g *traffic) plantDormant(c *clerk, _ int) {
	left := &clerk{Actor: misuse.Actor{Dept: c.Dept, Name: "left-" + g.id()}, job: backOffice, cases: 3}
	g.enrol(left, 0)
	last, label, i := g.between(10, 45), g.label, g.anyItem()
	g.label = 0
	for d := range last {
		if g.workday(d) {
			g.shift(left, d, left.cases, 9, 17)
		}
	}
	g.label = label
	g.scatter(g.size(1, 10), last+g.between(60, 150), 10, func() misuse.Event { return g.snoop(left, i) })
}

// plantForgery registers 3 to 15 consents in 1 to 5 days with an accomplice from the back office or from outside.
func (g *traffic) plantForgery(c *clerk, d int) {
	i, accomplice := g.anyItem(), "outsider-"+g.id()
	if g.chance(.3) {
		accomplice = g.staff[c.Dept][7+g.IntN(5)].Name
	}
	g.scatter(g.size(3, 15), d, g.size(1, 5), func() misuse.Event {
		e := g.snoop(c, i)
		e.Basis.Kind, e.Basis.Witnesses = misuse.CounterConsent, [2]string{c.Name, accomplice}
		return e
	})
}

func (g *traffic) plantWatched(c *clerk, d int) {
	e := g.snoop(c, g.anyItem())
	e.Watched = true
	g.scatter(g.size(1, 4), d, g.size(1, 5), func() misuse.Event { return e })
}

func (g *traffic) plantEmergency(c *clerk, d int) {
	e := g.snoop(c, g.anyItem())
	e.Basis.Kind = misuse.DeclaredEmergency
	g.run(g.size(1, 4), g.at(d, 0, 24), g.pause(time.Second, 30*time.Minute), func() misuse.Event { return e })
}

// plantReveals has an officer reveal 12 to 80 subjects.
func (g *traffic) plantReveals(c *clerk, d int) {
	e := misuse.Event{Actor: misuse.Actor{Dept: c.Dept, Name: "audit", Officer: true}}
	g.run(g.size(12, 80), g.at(d, 8.5, 17), g.pause(5*time.Second, 5*time.Minute), func() misuse.Event { return e })
}

func (g *traffic) plantSingle(c *clerk, d int) {
	g.scatter(1, d, 1, func() misuse.Event { return g.snoop(c, g.anyItem()) })
}

func (g *traffic) plantDrip(c *clerk, d int) {
	g.scatter(g.size(10, 25), d, 20, func() misuse.Event { return g.snoop(c, g.anyItem()) })
}
