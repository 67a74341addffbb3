package misuse

import (
	"hash/fnv"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/policy/calendar"
)

// How many keys the engine remembers at least. It never holds more than twice as many.
const (
	maxActors = 10_000
	maxTopics = 65_536 // for each of: cases, subjects, and all rarer topics together
)

const day = 24 * time.Hour

// An Engine applies the rules to events in the order of their time. It is not safe for concurrent use.
type Engine struct {
	limits Thresholds
	days   calendar.Calendar

	actors   cache[Actor, profile]
	actorIDs uint64
	cases    topics   // subjects by department and case
	subjects topics   // cases by actor and subject
	readDays topics   // days by department and subject
	visits   []*visit // in progress, by their latest access
	patterns cache[topic, pattern]
	crowds   cache[Actor, group]
	rare     cache[topic, window] // denials, emergencies, watched subjects and witness pairs
	pairs    cache[uint64, pairHistory]
	items    cache[topic, answers] // by item, for one actor or for all
	offices  cache[exchange.Dept, office]
}

// A topic is something that one rule tracks for one actor or department.
type topic struct {
	actor, key uint64
	rule       Rule
}

// A profile is the history and the recent activity of one actor.
type profile struct {
	id uint64

	firstAccess, lastAccess int64 // Unix ms; zero before the first
	longestGap              int64
	peaks                   peaks
	visits                  uint64
	scores                  peaks // of UnknownCase
	workedUntil             int64 // the latest access in working hours or in the overtime that followed them
	usualPairDays           int   // of the most frequent pair
	usualPairAt             int64 // the latest consent witnessed with a usual partner

	minute, tenMinutes, hour window
	quickCases               window
	night, offHours          window
	awake                    window // accesses since the end of a dormant period
	wokeAt                   int64
	sleptDays, sleepLimit    int
	lookups                  []lookup
}

func (p *profile) windows() []*window {
	return []*window{&p.minute, &p.tenMinutes, &p.hour, &p.quickCases, &p.night, &p.offHours, &p.awake}
}

// New returns an engine without history. The thresholds must have passed Check.
func New(t Thresholds, days calendar.Calendar) *Engine {
	g := &Engine{limits: t.WithDefaults(), days: days}
	g.actors.limit, g.offices.limit, g.crowds.limit = maxActors, maxActors, maxActors
	g.cases.windows.limit, g.subjects.windows.limit, g.rare.limit = maxTopics, maxTopics, maxTopics
	g.pairs.limit, g.items.limit, g.readDays.windows.limit = maxTopics, maxTopics, maxTopics
	g.patterns.limit = maxPatterns
	return g
}

// SetCalendar replaces the working calendar.
func (g *Engine) SetCalendar(days calendar.Calendar) { g.days = days }

// Observe applies the rules to an event and returns what they find.
func (g *Engine) Observe(e Event) []Finding { return g.apply(e, true) }

// Learn takes an event as history and reports nothing. A later finding may still cite the event.
func (g *Engine) Learn(e Event) { g.apply(e, false) }

// A step is the evaluation of one event.
type step struct {
	*Engine
	Event
	profile     *profile
	now         int64 // Event.Time in Unix ms
	groups      [4]Actor
	lateSubject bool // the case had accesses before today, and none about this subject
	newCase     bool // the case had no access before today
	report      bool
	counted     map[uint64]bool // see noteCounted
	findings    []Finding
}

func (g *Engine) apply(e Event, report bool) []Finding {
	s := step{Engine: g, Event: e, profile: g.profileOf(e.Actor), now: e.Time.UnixMilli(), report: report}
	if e.Actor.Officer {
		s.bulkReveals()
		return s.findings
	}
	s.groups = e.Groups()
	s.watchListed()
	s.ownRecord()
	s.nonParty()
	s.emergency()
	s.witnessPair()
	s.dormant()
	if !e.Approved {
		s.bulkReads()
		s.caseSubjects()
		s.groupReads()
		s.noRecord()
		s.newBasis()
		s.repeatSubject()
		s.rereads()
		s.offHours()
		s.noteVisit()
	}
	s.endVisits()
	return s.findings
}

func (g *Engine) profileOf(a Actor) *profile {
	p := g.actors.use(a)
	if p.id == 0 {
		g.actorIDs++
		p.id = g.actorIDs
	}
	return p
}

func (s *step) topic(r Rule, key uint64) topic { return topic{s.profile.id, key, r} }

func (s *step) sharedTopic(r Rule, key uint64) topic { return topic{hash(s.Actor.Dept), key, r} }

// count adds the event to a window under a key, and reports a finding if the distinct keys reach the threshold.
func (s *step) count(w *window, key uint64, r Reason) { s.countIn(s.Actor, w, key, r) }

// countIn is count for a window of a group.
func (s *step) countIn(group Actor, w *window, key uint64, r Reason) {
	if s.add(w, key, r.Window) && w.distinct >= r.Threshold {
		r.Observed = w.distinct
		s.foundIn(group, w, r)
	}
}

func (s *step) mark(key uint64) mark { return mark{Evidence{s.Row, s.now}, key, s.profile.id} }

func (s *step) add(w *window, key uint64, span time.Duration) bool {
	return !s.Reviewed && w.add(s.mark(key), span)
}

func (s *step) reports(r Rule) bool { return s.report && !slices.Contains(s.limits.Disabled, r) }

func (s *step) found(w *window, r Reason) { s.foundIn(s.Actor, w, r) }

// foundIn reports a finding about a group, or about the operator if nobody else had a part in it.
func (s *step) foundIn(actor Actor, w *window, r Reason) {
	if actor != s.Actor && !w.shared() {
		actor = s.Actor
	}
	if s.noteCounted(w, r); s.reports(r.Rule) {
		fresh, continues := w.report()
		s.findings = append(s.findings, Finding{Reason: r, Actor: actor, Evidence: fresh, Continues: continues})
	}
}

// Forget stops the given rows from counting as evidence, because they were erased or reviewed. It readDays all state,
// so pass many rows at once.
func (g *Engine) Forget(rows map[uint64]bool) {
	for _, p := range g.actors.all() {
		for _, w := range p.windows() {
			w.forget(rows)
		}
		p.lookups = slices.DeleteFunc(p.lookups, func(l lookup) bool { return rows[l.Row] })
	}
	g.visits = slices.DeleteFunc(g.visits, func(v *visit) bool {
		v.rows.forget(rows)
		return len(v.rows.marks) == 0
	})
	for _, p := range g.patterns.all() {
		p.forget(rows)
	}
	for _, c := range g.crowds.all() {
		for i := range c {
			c[i].forget(rows)
		}
	}
	for _, t := range []*topics{&g.cases, &g.subjects, &g.readDays} {
		t.eachSingle(func(s *single) {
			if rows[s.Row] {
				*s = single{}
			}
		})
	}
	for _, c := range []*cache[topic, window]{&g.cases.windows, &g.subjects.windows, &g.readDays.windows, &g.rare} {
		for key, w := range c.all() {
			if w.forget(rows); len(w.marks) == 0 {
				c.remove(key)
			}
		}
	}
}

// Erase is Forget for erased accesses, given with their times. It also rounds those times in the operators' histories
// down to the day, and forgets an operator who made no other access: a time would link the operator to the entry.
func (g *Engine) Erase(accesses map[uint64]time.Time) {
	rows, times := map[uint64]bool{}, map[int64]bool{}
	for row, at := range accesses {
		rows[row], times[at.UnixMilli()] = true, true
	}
	g.Forget(rows)
	for actor, p := range g.actors.all() {
		if times[p.firstAccess] && p.firstAccess == p.lastAccess && len(p.hour.marks) == 0 {
			g.actors.remove(actor)
		}
		for _, ms := range []*int64{&p.firstAccess, &p.lastAccess, &p.workedUntil, &p.usualPairAt, &p.wokeAt} {
			if times[*ms] {
				*ms = dayOf(*ms)*day.Milliseconds() - (exchange.MinutesEast * time.Minute).Milliseconds()
			}
		}
	}
	for _, o := range g.offices.all() {
		o.crew = slices.DeleteFunc(o.crew, func(m mark) bool { return times[m.Time] })
	}
}

func hash[T ~string](text T) uint64 {
	h := fnv.New64a()
	h.Write([]byte(text))
	return h.Sum64()
}

// itemKey identifies the event's item at its holder.
func (s *step) itemKey() uint64 { return hash(s.Holder)*31 + hash(s.Item) }

// dayOf numbers the calendar day in China of a time in Unix ms.
func dayOf(ms int64) int64 {
	return (ms + (exchange.MinutesEast * time.Minute).Milliseconds()) / day.Milliseconds()
}
