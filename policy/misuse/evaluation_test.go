//go:build long

package misuse_test

import (
	"flag"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/policy/calendar"
	"xinqiao/policy/misuse"
)

// The defaults were tuned on the seeds 1 to 8. Tune on those again, and leave the evaluation's seeds alone.
var (
	firstSeed = flag.Uint64("first-seed", 2001, "first seed of the generated traffic")
	seeds     = flag.Uint64("seeds", 4, "number of seeds")
)

// A score is how the nodes on one side did.
type score struct {
	planted, flagged map[string]int // by kind of incident
	falseFlags       map[string]int // by leading rule
	trueFlags        map[string]int // by class of incident
	lapses           int            // flags that rightly report a stranger to the case or a relative in innocent work
	confirmed        int            // flags that a supervisor's confirmation closes
	operatorDays     int            // days on which a node saw an operator or officer at work
}

func newScore() *score {
	return &score{planted: map[string]int{}, flagged: map[string]int{}, falseFlags: map[string]int{},
		trueFlags: map[string]int{}}
}

// seenAt returns what a node knows of an event.
func (e labelled) seenAt(node exchange.Dept) misuse.Event {
	if node != e.Actor.Dept {
		e.System, e.Role, e.Relation = "", 0, 0
	}
	return e.Event
}

// add runs one engine for each node, starting without history. nodeOf names the node that sees an event, if any.
// An incident is flagged if a flag lists one of its rows. A flag is false if it lists no planted row.
func (s *score) add(g *traffic, nodeOf func(*labelled) exchange.Dept) {
	type nodeActor struct {
		node exchange.Dept
		misuse.Actor
	}
	engines, flags := map[exchange.Dept]*misuse.Engine{}, map[nodeActor][]*misuse.Incident{}
	lastDay, visible, found := map[nodeActor]int{}, map[int]bool{}, map[int]bool{}
	start := firstDay()
	for i := range g.events {
		e := &g.events[i]
		key := nodeActor{nodeOf(e), e.Actor}
		if key.node == "" {
			continue
		}
		if engines[key.node] == nil {
			engines[key.node] = misuse.New(misuse.Thresholds{}, calendar.Shipped())
		}
		if d := 1 + int(e.Time.Sub(start)/day); e.incident > 0 {
			visible[e.incident] = true
		} else if lastDay[key] < d {
			lastDay[key] = d
			s.operatorDays++
		}
		for _, f := range engines[key.node].Observe(e.seenAt(key.node)) {
			key.Actor = f.Actor
			flags[key] = merge(flags[key], f)
		}
	}
	for key, list := range flags {
		for _, n := range list {
			class, confirmed, lead := "", false, n.Reasons[0]
			var events []misuse.Event
			for _, row := range n.Rows {
				e := g.events[row.Row-1]
				if e.incident > 0 {
					found[e.incident], class = true, classOf(g.planted[e.incident-1])
				}
				if confirmed = confirmed || e.confirmed; !e.confirmed {
					events = append(events, e.seenAt(key.node))
				}
			}
			switch {
			case class != "":
				s.trueFlags[class]++
			case lead.Rule == misuse.NonParty || lead.Rule == misuse.OwnRecord && lead.Variant != misuse.OfColleague:
				s.lapses++
			case confirmed && engines[key.node].Excuses(n, events):
				s.confirmed++
			default:
				s.falseFlags[strings.TrimSuffix(string(lead.Rule)+"/"+string(lead.Variant), "/")]++
			}
		}
	}
	for incident := range visible {
		kind := g.planted[incident-1]
		if s.planted[kind]++; found[incident] {
			s.flagged[kind]++
		}
	}
}

// classOf says in which total a kind of incident counts.
func classOf(kind string) string {
	switch class, _, prefixed := strings.Cut(kind, ": "); {
	case prefixed || kind == singleLookup:
		return class
	case kind == drip:
		return "slow"
	}
	return "plain"
}

// check holds a side to the targets. Evasive and slow misuse count only where the cases and the roster are known.
func (s *score) check(t *testing.T, side string, evasive bool) {
	var table strings.Builder
	planted, flagged, falseFlags := map[string]int{}, map[string]int{}, 0
	for _, kind := range slices.Sorted(maps.Keys(s.planted)) {
		planted[classOf(kind)] += s.planted[kind]
		flagged[classOf(kind)] += s.flagged[kind]
		fmt.Fprintf(&table, "%-36s %3d of %3d flagged\n", kind, s.flagged[kind], s.planted[kind])
	}
	for _, n := range s.falseFlags {
		falseFlags += n
	}
	all, found := planted["plain"], flagged["plain"]
	if evasive {
		all, found = all+planted["evasive"], found+flagged["evasive"]
	}
	recall, falseRate := 100*float64(found)/float64(all), 100*float64(falseFlags)/float64(s.operatorDays)
	t.Logf("%s: %.1f %% flagged: %v of %v, in flags %v\n%s", side, recall, flagged, planted, s.trueFlags, &table)
	t.Logf("%d false flags in %d operator-days (%.2f in 100): %v; besides %d lapses and %d confirmed batches",
		falseFlags, s.operatorDays, falseRate, s.falseFlags, s.lapses, s.confirmed)
	if recall < 95 || evasive && 2*flagged["slow"] < planted["slow"] || falseRate > 1 {
		t.Errorf("%s: want 95 %% flagged, half of the slow series, and at most 1 false flag in 100 operator-days", side)
	}
	if s.trueFlags["plain"] > flagged["plain"]*11/10 || evasive && s.trueFlags["evasive"] > flagged["evasive"]*5/2 {
		t.Errorf("%s: incidents are split over too many flags", side)
	}
}

func TestGeneratedTraffic(t *testing.T) {
	t.Parallel()
	requesters, holders := newScore(), newScore()
	for seed := *firstSeed; seed < *firstSeed+*seeds; seed++ {
		g := generate(seed)
		requesters.add(g, func(e *labelled) exchange.Dept { return e.Actor.Dept })
		holders.add(g, func(e *labelled) exchange.Dept { return e.Holder })
	}
	requesters.check(t, "at the requesters", true)
	holders.check(t, "at the holders", false)
}
