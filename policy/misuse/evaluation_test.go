//go:build long

package misuse_test

import (
	"flag"
	"fmt"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/policy/calendar"
	"xinqiao/policy/misuse"
)

// The defaults were tuned on the seeds 1 to 8. Tune on those again, and leave the evaluation's seeds alone.
var (
	firstSeed = flag.Uint64("first-seed", 1001, "first seed of the generated traffic")
	seeds     = flag.Uint64("seeds", 4, "number of seeds")
)

// A score is how the nodes on one side did.
type score struct {
	planted, flagged map[string]int // by kind of incident
	falseFlags       map[string]int // by leading rule
	trueFlags        int
	operatorDays     int // days on which a node saw an operator or officer at work
}

func newScore() *score {
	return &score{planted: map[string]int{}, flagged: map[string]int{}, falseFlags: map[string]int{}}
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
		for _, f := range engines[key.node].Observe(e.Event) {
			flags[key] = merge(flags[key], f)
		}
	}
	for _, list := range flags {
		for _, n := range list {
			isTrue := false
			for _, row := range n.Rows {
				if incident := g.events[row.Row-1].incident; incident > 0 {
					found[incident], isTrue = true, true
				}
			}
			if isTrue {
				s.trueFlags++
			} else {
				s.falseFlags[string(n.Reasons[0].Rule)]++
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

func (s *score) check(t *testing.T, side string) {
	var table strings.Builder
	var planted, flagged, falseFlags int
	for _, rule := range misuse.Rules() {
		kind := string(rule)
		planted, flagged, falseFlags = planted+s.planted[kind], flagged+s.flagged[kind], falseFlags+s.falseFlags[kind]
		fmt.Fprintf(&table, "%-17s %3d of %3d flagged, %3d false\n", kind, s.flagged[kind], s.planted[kind],
			s.falseFlags[kind])
	}
	for _, kind := range []string{singleLookup, drip} {
		fmt.Fprintf(&table, "%-17s %3d of %3d flagged, not counted\n", kind, s.flagged[kind], s.planted[kind])
	}
	recall, falseRate := 100*float64(flagged)/float64(planted), 100*float64(falseFlags)/float64(s.operatorDays)
	t.Logf("%s: %d of %d incidents (%.1f %%) in %d flags; %d false flags in %d operator-days (%.2f in 100)\n%s",
		side, flagged, planted, recall, s.trueFlags, falseFlags, s.operatorDays, falseRate, &table)
	if recall < 95 || falseRate > 1 {
		t.Errorf("%s: want at least 95 %% flagged and at most 1 false flag in 100 operator-days", side)
	}
	if s.trueFlags > flagged*11/10 {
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
	requesters.check(t, "at the requesters")
	holders.check(t, "at the holders")
}
