package misuse_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/policy/calendar"
	"xinqiao/policy/misuse"
)

// The traffic is synthetic and model-labelled: this file and casefiles_test.go generate the legitimate work of three
// departments, planted_test.go and evasive_test.go the misuse. None reads a threshold.

const (
	day         = 24 * time.Hour
	trafficDays = 210 // from January, so with the Spring Festival, three more holidays and their moved workdays
)

func firstDay() time.Time { return time.Date(2026, time.January, 5, 0, 0, 0, 0, exchange.Zone()) }

type item struct {
	holder      exchange.Dept
	name        exchange.Item
	used, empty float64 // share of applications that need it; share of people without a record
}

func items() []item {
	return []item{{"gongan", "identity/household", .9, .01}, {"minzheng", "civil/marriage", .5, .3},
		{"ziran", "estate/property", .35, .85}, {"shuiwu", "tax/income", .25, .12},
		{"canlian", "aid/disability", .02, .4}}
}

type job int

const (
	busyCounter job = iota
	counter
	backOffice
	occasional // a manager, who handles a case every few weeks
	portal     // self-service under one operator name
)

type clerk struct {
	misuse.Actor
	job      job
	cases    float64 // on an average day
	partners []*clerk
	away     [trafficDays]bool
	recent   [][]uint64 // households that may apply again
	unit     exchange.Unit
	system   string
	family   []uint64 // the clerk, then the declared relatives
	files    []*caseFile
}

type labelled struct {
	misuse.Event
	incident  int  // position in traffic.planted plus one; zero for legitimate work
	confirmed bool // part of an unsigned batch that the supervisor confirms afterwards
}

type traffic struct {
	*rand.Rand
	days    calendar.Calendar
	staff   map[exchange.Dept][]*clerk
	events  []labelled
	planted []string // the kind of each incident
	label   int
	serial  int

	accounts map[misuse.Actor]*clerk
	declared map[uint64]*clerk // by each member of their family
	files    map[exchange.Case]*caseFile
	numbers  map[exchange.Dept]int     // the last case number
	moved    map[exchange.Dept]float64 // share of applications that are cases on the node
}

func departments() []exchange.Dept { return []exchange.Dept{"zhujian", "renshe", "jiaoyu"} }

func generate(seed uint64) *traffic {
	g := &traffic{Rand: rand.New(rand.NewPCG(seed, 0)), days: calendar.Shipped(), staff: map[exchange.Dept][]*clerk{}}
	g.events = make([]labelled, 0, 1<<19)
	g.accounts, g.declared = map[misuse.Actor]*clerk{}, map[uint64]*clerk{}
	g.files, g.numbers = map[exchange.Case]*caseFile{}, map[exchange.Dept]int{}
	g.moved = map[exchange.Dept]float64{"zhujian": 1, "renshe": g.spread(.3, .7), "jiaoyu": g.spread(.01, .08)}
	for i, dept := range departments() {
		g.hire(dept)
		for d := range trafficDays {
			g.workDay(dept, d, i == 0)
		}
	}
	g.plant()
	slices.SortStableFunc(g.events, func(a, b labelled) int { return a.Time.Compare(b.Time) })
	for i := range g.events {
		g.events[i].Row = uint64(i + 1)
		g.annotate(&g.events[i].Event)
	}
	return g
}

func (g *traffic) chance(p float64) bool       { return g.Float64() < p }
func (g *traffic) between(least, most int) int { return least + g.IntN(most-least+1) }

// spread draws log-uniformly, so that small values are as common as large ones.
func (g *traffic) spread(least, most float64) float64 {
	return least * math.Pow(most/least, g.Float64())
}
func (g *traffic) size(least, most int) int { return int(g.spread(float64(least), float64(most+1))) }
func (g *traffic) pause(least, most time.Duration) time.Duration {
	return time.Duration(g.spread(float64(least), float64(most)))
}

func (g *traffic) at(d int, fromHour, toHour float64) time.Time {
	hour := fromHour + g.Float64()*(toHour-fromHour)
	return firstDay().AddDate(0, 0, d).Add(time.Duration(hour * float64(time.Hour)))
}

func (g *traffic) workday(d int) bool {
	work, _ := g.days.Workday(firstDay().AddDate(0, 0, d))
	return work
}

func (g *traffic) id() string {
	g.serial++
	return fmt.Sprint(g.serial)
}

// hire creates a department's staff. All departments use the same operator names.
func (g *traffic) hire(dept exchange.Dept) {
	jobs := []job{busyCounter, busyCounter, counter, counter, counter, counter, counter, backOffice, backOffice,
		backOffice, backOffice, occasional, portal}
	load := map[job][2]float64{busyCounter: {50, 100}, counter: {6, 25}, backOffice: {2, 20}, occasional: {.04, .2},
		portal: {20, 80}}
	var staff []*clerk
	for i, j := range jobs {
		c := &clerk{Actor: misuse.Actor{Dept: dept, Name: fmt.Sprintf("op-%02d", i)}, job: j,
			cases: g.spread(load[j][0], load[j][1])}
		staff = append(staff, c)
		g.enrol(c, i)
		if j == portal {
			continue
		}
		for range g.between(1, 4) { // annual and sick leave
			c.leave(g.IntN(trafficDays), g.size(1, 15))
		}
		switch {
		case g.chance(.12): // new staff
			c.leave(0, g.between(20, 170))
		case g.chance(.04): // maternity leave or a secondment
			c.leave(g.IntN(trafficDays), g.between(98, 158))
		}
	}
	for i, c := range staff[:7] {
		c.partners = []*clerk{staff[(i+1)%7], staff[(i+6)%7]}
	}
	g.staff[dept] = staff
}

func (c *clerk) leave(from, days int) {
	for d := from; d < min(from+days, trafficDays); d++ {
		c.away[d] = true
	}
}

func (g *traffic) workDay(dept exchange.Dept, d int, opensSaturdays bool) {
	staff, work := g.staff[dept], g.workday(d)
	rush := 1.0
	if d%60 >= 55 { // the days before an application deadline
		rush = 1.8
	}
	campaign := !work && g.chance(.03) // the whole back office comes in
	for i, c := range staff {
		cases := c.cases * rush * g.spread(.6, 1.5)
		saturday := opensSaturdays && d%7 == 5 && (i == d/7%7 || i == (d/7+1)%7)
		switch {
		case c.job == portal:
			for range int(cases) {
				g.application(c, d, g.at(d, 0, 8).Add(time.Duration(g.Float64()*float64(16*time.Hour))))
			}
		case c.away[d]:
		case work:
			if c.job == counter && staff[0].away[d] && i == 2+d%5 { // stands in at the busy counter
				cases = staff[0].cases
			}
			g.shift(c, d, cases*.55, 8.5, 12)
			g.shift(c, d, cases*.45, 13.5, 17.5)
			g.overtime(c, d)
		case saturday:
			g.shift(c, d, min(cases*.3, 20), 9, 12)
		case c.job == backOffice && (campaign || g.chance(.01)): // or catches up alone
			g.shift(c, d, cases*.5, 9, 16)
		}
	}
	if d%30 == 9 || work && g.chance(.03) {
		g.batch(staff[7+g.IntN(4)], d)
	}
	if work {
		g.audit(dept, d)
		g.teamwork(dept, d)
	}
}

func (g *traffic) overtime(c *clerk, d int) {
	switch {
	case c.job == occasional:
	case g.chance(.0005):
		g.shift(c, d, 8, 20, 24)
	case g.chance(.03):
		g.shift(c, d, min(c.cases*.2, 10), 17.5, 18+g.spread(.5, 4))
	}
}

// shift spreads cases over some hours. The back office often works through a pile of files in one go.
func (g *traffic) shift(c *clerk, d int, cases, from, to float64) {
	n := int(cases + g.Float64())
	starts := make([]time.Time, n)
	for i := range starts {
		starts[i] = g.at(d, from, to)
	}
	slices.SortFunc(starts, time.Time.Compare)
	pile := c.job == backOffice && g.chance(.3)
	var free time.Time
	for i, start := range starts {
		if i > 0 && (pile || start.Before(free)) {
			start = free
		}
		free = g.application(c, d, start).Add(g.pause(45*time.Second, 3*time.Minute))
	}
}

func (g *traffic) household(c *clerk) []uint64 {
	if len(c.recent) > 0 && g.chance(.06) { // comes back, or applies for something else
		return c.recent[g.IntN(len(c.recent))]
	}
	if other := g.staff[c.Dept][g.IntN(12)]; g.chance(.0002) && other != c { // staff and their families apply too
		return other.family[g.IntN(len(other.family)):]
	}
	if c.job != portal && g.chance(.00001) { // nobody else is there to serve a relative
		return c.family[1:2]
	}
	people := make([]uint64, []int{1, 1, 1, 1, 1, 1, 2, 2, 2, 3, 3, 4, 5}[g.IntN(13)])
	if g.chance(.01) {
		people = make([]uint64, g.between(6, 8))
	}
	for i := range people {
		people[i] = g.Uint64()
	}
	c.recent = append(c.recent[max(0, len(c.recent)-int(20*c.cases)-20):], people)
	return people
}

// witness returns a neighbour at the counter or, when those are away or busy, another colleague.
func (g *traffic) witness(c *clerk, d int) string {
	usual := c.partners[0]
	if usual.away[d] || g.chance(.25) {
		usual = c.partners[1]
	}
	if !usual.away[d] && !g.chance(.01) {
		return usual.Name
	}
	for _, i := range g.Perm(11) {
		if other := g.staff[c.Dept][i]; other != c && !other.away[d] {
			return other.Name
		}
	}
	return "supervisor"
}

// application reads several items for each member of a household, and returns when it is done.
func (g *traffic) application(c *clerk, d int, at time.Time) time.Time {
	people := g.household(c)
	f := g.openFile(c, at, people)
	e := misuse.Event{Actor: c.Actor, Case: g.typed(c, f.number)}
	if c.partners != nil && g.chance(.15) { // a matter of the province's system
		e.System = "provincial"
	}
	if len(people) > 1 && c.job != portal && g.chance(.002) { // a household member is missing from the form
		f.parties = people[:len(people)-1]
	}
	switch {
	case c.job == portal:
		e.Basis.Kind = misuse.OnlineConsent
	case c.partners != nil && g.chance(.7):
		e.Basis = misuse.Basis{Kind: misuse.CounterConsent, Witnesses: [2]string{c.Name, g.witness(c, d)}}
	}
	needed := slices.DeleteFunc(items(), func(i item) bool { return !g.chance(i.used) })
	for _, e.Subject = range people {
		mistyped := g.chance(.01)
		for _, i := range needed {
			e.Holder, e.Item, e.Basis.ID = i.holder, i.name, g.id()
			at = g.stumble(e, at)
			e.Outcome = exchange.Allowed
			if mistyped || g.chance(i.empty) {
				e.Outcome = exchange.NoRecord
			}
			f.reads = append(f.reads, e)
			for again := true; again; again = g.chance(.03) { // the page is loaded again
				at = at.Add(g.pause(100*time.Millisecond, 3*time.Second))
				g.emit(e, at)
			}
		}
	}
	if c.job == backOffice && g.chance(.1) { // one of a few large employers
		e.Subject, e.Organisation, e.Outcome = uint64(g.between(1, 5)), true, exchange.Allowed
		e.Holder, e.Item, e.Basis.ID = "shuiwu", "tax/employer", g.id()
		g.emit(e, at)
		if g.chance(.9) {
			f.parties = append(slices.Clone(f.parties), e.Subject)
		}
	}
	g.followUp(c, f, d)
	return at
}

// stumble sometimes precedes an access with a denial and its retries. Either the basis was missing or too narrow and
// is made anew, or the request was wrong and the basis stays.
func (g *traffic) stumble(e misuse.Event, at time.Time) time.Time {
	if !g.chance(.004) {
		return at
	}
	if e.Outcome = exchange.Refused; g.chance(.5) {
		e.Basis = misuse.Basis{}
	}
	for again := true; again; again = g.chance(.25) {
		g.emit(e, at)
		at = at.Add(g.pause(3*time.Second, time.Minute))
	}
	return at
}

// batch checks a list at any hour, in one case or a case each. The supervisor signs it, or confirms it afterwards.
func (g *traffic) batch(c *clerk, d int) {
	i, at, oneCase := items()[g.IntN(4)], g.at(d, 0, 24), g.chance(.5)
	e := misuse.Event{Actor: c.Actor, Approved: g.chance(.75), Holder: i.holder, Item: i.name, Case: g.number(c),
		System: "batch"}
	for range g.size(30, 1500) {
		if !oneCase {
			e.Case = g.number(c)
		}
		e.Subject, e.Basis.ID, e.Outcome = g.Uint64(), g.id(), exchange.Allowed
		if g.chance(i.empty) {
			e.Outcome = exchange.NoRecord
		}
		at = at.Add(g.pause(10*time.Millisecond, 300*time.Millisecond))
		g.emit(e, at)
		g.events[len(g.events)-1].confirmed = !e.Approved
	}
}

// audit has an officer reveal a few subjects, and more when they investigate.
func (g *traffic) audit(dept exchange.Dept, d int) {
	reveals, at := g.IntN(3), g.at(d, 9, 16)
	if g.chance(.03) {
		reveals = g.size(3, 12)
	}
	for range reveals {
		at = at.Add(g.pause(time.Minute, 20*time.Minute))
		g.emit(misuse.Event{Actor: misuse.Actor{Dept: dept, Name: "audit", Officer: true}}, at)
	}
}

func (g *traffic) emit(e misuse.Event, at time.Time) {
	e.Time = at
	g.events = append(g.events, labelled{Event: e, incident: g.label})
}
