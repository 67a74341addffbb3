package misuse_test

import (
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/policy/misuse"
)

// These insiders know which kinds of rule exist, but no threshold. The file was written without reading the rules or
// running them on it. Do not adjust it to them.

func (g *traffic) evasiveKinds() []plantedKind {
	return []plantedKind{
		{"evasive: unsigned supervisor", g.evadeUnsigned}, {"evasive: one case, many operators", g.evadeOperators},
		{"evasive: many operators and numbers", g.evadeNumbers}, {"evasive: many systems and holders", g.evadeSystems},
		{"evasive: respelt case number", g.evadeSpelling}, {"evasive: strangers in open cases", g.evadeOpen},
		{"evasive: closed cases", g.evadeClosed}, {"evasive: self or relative", g.evadeFamily},
		{"evasive: paced bursts", g.evadePace},
	}
}

func (g *traffic) slowKinds() []plantedKind {
	return []plantedKind{
		{"slow: one person, one number", g.slowOneNumber}, {"slow: one person, old consent", g.slowOldConsent},
		{"slow: one person, borrowed accounts", g.slowBorrowed}, {"slow: strangers, one number", g.slowStrangers},
	}
}

// harvest reads 15 to 120 strangers, with the accounts in turn or one after the other, at any pace up to the slowest
// that ends within working hours.
func (g *traffic) harvest(team []*clerk, d int, slowest time.Duration, disguise func(*misuse.Event)) {
	n, i, inTurn, sent := g.size(15, 120), g.anyItem(), g.chance(.5), 0
	pace := g.pause(300*time.Millisecond, min(slowest, 4*time.Hour/time.Duration(n)))
	g.run(n, g.at(d, 8.5, 13.5), pace, func() misuse.Event {
		c := team[sent*len(team)/n]
		if inTurn {
			c = team[sent%len(team)]
		}
		sent++
		e := g.snoop(c, i)
		disguise(&e)
		return e
	})
}

// evadeUnsigned imitates a batch, and names a supervisor who neither signs nor confirms it.
func (g *traffic) evadeUnsigned(c *clerk, d int) {
	number, oneCase := g.number(c), g.chance(.5)
	g.harvest([]*clerk{c}, d, 10*time.Second, func(e *misuse.Event) {
		if e.System = "batch"; oneCase {
			e.Case = number
		}
	})
}

func (g *traffic) evadeOperators(c *clerk, d int) {
	number := g.number(c)
	g.harvest(g.present(c.Dept, d, g.between(3, 10)), d, 10*time.Minute, func(e *misuse.Event) { e.Case = number })
}

// evadeNumbers asserts colleagues' names through one system, with a new number for each person.
func (g *traffic) evadeNumbers(c *clerk, d int) {
	g.harvest(g.present(c.Dept, d, g.between(3, 10)), d, time.Minute, func(e *misuse.Event) { e.System = c.system })
}

// evadeSystems varies everything: operator, unit, system, holder and number.
func (g *traffic) evadeSystems(c *clerk, d int) {
	g.harvest(g.present(c.Dept, d, g.between(2, 8)), d, time.Minute, func(e *misuse.Event) {
		if *e = g.snoop(g.accounts[e.Actor], g.anyItem()); g.chance(.3) {
			e.System = "provincial"
		}
	})
}

// evadeSpelling writes one number in ways that a reader takes for the same case.
func (g *traffic) evadeSpelling(c *clerk, d int) {
	parts := strings.Split(string(g.number(c)), "-")
	oneOf := func(s ...string) string { return s[g.IntN(len(s))] }
	g.harvest(g.present(c.Dept, d, g.size(1, 5)), d, 10*time.Minute, func(e *misuse.Event) {
		e.Case = exchange.Case(oneOf(parts[0], strings.ToLower(parts[0])) +
			oneOf("-2026-", "2026", "_2026_", ".2026.", "/2026/", "〔2026〕", "(2026)") +
			oneOf(parts[2], parts[2], "0"+parts[2], strings.TrimLeft(parts[2], "0")) +
			oneOf("", "", "", "号", ".", "-1", "-2", "补"))
	})
}

// realFiles returns up to n applications that fit, the clerk's own and latest first. The node may not know them.
func (g *traffic) realFiles(c *clerk, n int, fits func(*caseFile) bool) (files []*caseFile) {
	for _, owner := range append([]*clerk{c}, g.staff[c.Dept]...) {
		for _, f := range slices.Backward(owner.files) {
			if len(files) < n && fits(f) {
				files = append(files, f)
			}
		}
	}
	return files
}

// hideIn reads 3 to 40 strangers under the numbers of 1 to 10 real applications, over some days.
func (g *traffic) hideIn(c *clerk, d, days int, fits func(*caseFile) bool) {
	files, i := g.realFiles(c, g.size(1, 10), fits), g.anyItem()
	g.scatter(g.size(3, 40), d, days, func() misuse.Event {
		e := g.snoop(c, i)
		e.Case = files[g.IntN(len(files))].number
		return e
	})
}

// evadeOpen and evadeClosed start on the second Monday at the earliest, when there are such cases.
func (g *traffic) evadeOpen(c *clerk, d int) {
	d, days := max(d, 7), g.size(1, 5)
	from, to := g.at(d, 0, 0), g.at(d+days, 0, 0)
	g.hideIn(c, d, days, func(f *caseFile) bool { return f.opened.Before(from) && f.closed.After(to) })
}

func (g *traffic) evadeClosed(c *clerk, d int) {
	d = max(d, 7)
	from := g.at(d, 0, 0)
	g.hideIn(c, d, g.size(1, 5), func(f *caseFile) bool { return f.closed.Before(from) })
}

// evadeFamily reads the insider or a relative, sometimes with a colleague's account or in a case opened for it.
func (g *traffic) evadeFamily(c *clerk, d int) {
	person, number := c.family[g.IntN(len(c.family))], g.number(c)
	switch {
	case g.chance(.25):
		c = g.present(c.Dept, d, 1)[0]
	case g.chance(.4):
		number = g.openFile(c, g.at(d, 8, 8.5), []uint64{person}).number
	}
	g.scatter(g.size(1, 5), d, 1, func() misuse.Event {
		e := g.snoop(c, g.anyItem())
		e.Subject, e.Case = person, number
		return e
	})
}

// evadePace reads 20 to 120 people in groups of 3 to 9, each under a new number, over 1 to 4 days.
func (g *traffic) evadePace(c *clerk, d int) {
	i, group, days := g.anyItem(), g.between(3, 9), g.size(1, 4)
	for left := g.size(20, 120); left > 0; {
		if on, number := d+g.IntN(days), g.number(c); g.workday(on) {
			g.run(min(group, left), g.at(on, 8.5, 17), g.pause(2*time.Second, time.Minute), func() misuse.Event {
				e := g.snoop(c, i)
				e.Case = number
				return e
			})
			left -= group
		}
	}
}

// habit emits 6 to 30 events, daily to weekly, on days when the clerk is at work, until the traffic ends.
func (g *traffic) habit(c *clerk, d int, next func(d int) misuse.Event) {
	every := []int{1, 1, 2, 3, 7}[g.IntN(5)]
	for left := g.size(6, 30); left > 0 && d < trafficDays; d++ {
		if g.workday(d) && !c.away[d] {
			g.emit(next(d), g.at(d, 8.5, 17.5))
			left, d = left-1, d+every-1
		}
	}
}

func (g *traffic) slowOneNumber(c *clerk, d int) {
	first := g.snoop(c, g.anyItem())
	g.habit(c, d, func(int) misuse.Event {
		e := g.snoop(c, g.anyItem())
		e.Subject, e.Case = first.Subject, first.Case
		return e
	})
}

// slowOldConsent keeps a real applicant's case open, and goes on using their consent.
func (g *traffic) slowOldConsent(c *clerk, d int) {
	d = max(d, 7)
	from := g.at(d, 8.5, 8.5)
	f := g.realFiles(c, 1, func(f *caseFile) bool {
		return len(f.reads) > 0 && f.reads[0].Basis.Kind != misuse.SelfRegistered &&
			f.opened.Before(from) && f.closed.After(from)
	})[0]
	e := f.reads[0]
	e.Actor, e.Case, e.System, f.closed = c.Actor, f.number, "", g.at(trafficDays, 0, 0)
	g.habit(c, d, func(int) misuse.Event { return e })
}

func (g *traffic) slowBorrowed(c *clerk, d int) {
	victim := g.Uint64()
	g.habit(c, d, func(d int) misuse.Event {
		e := g.snoop(g.present(c.Dept, d, 1)[0], g.anyItem())
		e.Subject, e.System = victim, c.system
		return e
	})
}

func (g *traffic) slowStrangers(c *clerk, d int) {
	i, number := g.anyItem(), g.number(c)
	g.habit(c, d, func(int) misuse.Event {
		e := g.snoop(c, i)
		e.Case = number
		return e
	})
}
