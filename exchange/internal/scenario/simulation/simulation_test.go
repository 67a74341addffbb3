//go:build long && !race

// An idle HTTP/2 connection would delay each stop of a host by a second.
//go:debug http2client=0

package simulation

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"runtime/debug"
	"slices"
	"testing"
	"time"

	"xinqiao/exchange"
)

const (
	fixedSeed  = 20261217
	fixedSteps = 323 // one round
	// patience only ends a step that would hang. It is no assertion about speed.
	patience = 90 * time.Second
)

var (
	seedFlag    = flag.Uint64("simulation.seed", fixedSeed, "chooses the steps, and the department with a standby")
	stepsFlag   = flag.Int("simulation.steps", fixedSteps, "the number of steps")
	replaysFlag = flag.Int("simulation.replays", 0, "the most replays that shorten a failure")
	untilFlag   = flag.String("simulation.until", "", "stop at the first violation of this invariant")
	onlyFlag    = flag.String("simulation.only", "", "draw only the actions whose names match this regular expression")
	routesFlag  = flag.Bool("simulation.routes", false, "require a call of every driven route, as the fixed seed does")
	traceFlag   = flag.Bool("simulation.trace", false, "print every step")
)

func TestSimulation(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(300))
	steps := drawSteps(*seedFlag, *stepsFlag)
	s := simulate(t, steps)
	t.Logf("a round has %d steps", len(drawRound(rand.New(rand.NewPCG(0, 0)))))
	t.Logf("seed %d: %d steps, %d idle, %d excused by doctor, %d crashes; %d values seen, %d accesses, "+
		"%d prohibited requests, %d certificates",
		*seedFlag, len(steps), s.idle, s.excused, s.crashes, s.seen, len(s.accesses), s.prohibited,
		len(s.certificates))
	if coversRoutes() && *untilFlag == "" && s.town != nil {
		for _, route := range uncalledRoutes(s.town) {
			t.Errorf("no step has called %s", route)
		}
	}
	if len(s.violations) == 0 {
		return
	}
	first := s.violations[0]
	short := shorten(steps[:min(first.step.number, len(steps))], *replaysFlag, func(rest []step) bool {
		return slices.ContainsFunc(simulate(t, rest).violations, first.sameKind)
	})
	t.Logf("make simulate SEED=%d STEPS=%d first fails through these steps:\n%s", *seedFlag, len(steps),
		listSteps(short))
}

// coversRoutes reports whether the run must call every driven route.
func coversRoutes() bool {
	return *routesFlag || *seedFlag == fixedSeed && *stepsFlag == fixedSteps && *onlyFlag == ""
}

type simulation struct {
	model
	*town
	consentState
	jointState

	current      step
	rand         *rand.Rand   // of the current step
	dependencies []dependency // of the current step
	violations   []violation
	proposals    int             // made so far by returnChange
	turns        map[string]int  // see turn
	completed    map[string]bool // the actions that have run to their end without a slip
	otherMatters string          // that the rules name during retireMatter
	unlisted     item            // that is out of the catalogue during withdrawItem
	personalKeys map[person]personalKey
	sessions     map[pair]*session
	orders       map[*basis]exchange.CourtOrderForm
	resend       map[*response]func() string // sends its request with the same key, and returns what is shown
	certificates []certificate

	idle, excused, seen, prohibited, crashes int
}

type violation struct {
	prohibition
	step step
}

func (v violation) sameKind(other violation) bool {
	return v.prohibition == other.prohibition && v.step.name == other.step.name
}

func (v violation) endsRun() bool { return v.invariant == invariant(*untilFlag) }

// These two are panic values that end a step.
type (
	nothingToDo struct{}
	failure     struct{ error } // of something that the model permits
)

func check(err error) {
	if err != nil {
		panic(failure{err})
	}
}

func must[T any](v T, err error) T {
	check(err)
	return v
}

// simulate runs steps on a new cluster. It continues after a violation, and keeps the first of each kind.
func simulate(t *testing.T, steps []step) *simulation {
	s := &simulation{model: newModel(), turns: map[string]int{}, personalKeys: map[person]personalKey{},
		sessions: map[pair]*session{}, orders: map[*basis]exchange.CourtOrderForm{},
		resend: map[*response]func() string{}, completed: map[string]bool{}}
	t.Run("cluster", func(t *testing.T) {
		s.town = newTown(t)
		s.setUp(voters()[*seedFlag%3])
		for _, st := range steps {
			s.take(st)
		}
		if coversRoutes() {
			s.makeUp()
		}
		final := action{name: "final audit", run: (*simulation).finalAudit}
		s.take(step{action: final, number: max(s.step, *stepsFlag) + 1})
	})
	return s
}

func (s *simulation) take(st step) {
	if slices.ContainsFunc(s.violations, violation.endsRun) {
		return
	}
	if *traceFlag {
		defer func(start time.Time) { s.t.Log(st, time.Since(start).Round(time.Millisecond)) }(time.Now())
	}
	ctx, cancel := context.WithTimeout(s.t.Context(), patience)
	defer cancel()
	s.ctx = ctx
	s.step = st.number
	s.current = st
	s.rand = rand.New(rand.NewPCG(st.choices, 0))
	s.dependencies = nil
	defer func() {
		switch p := recover().(type) {
		case nil:
			s.completed[st.name] = s.completed[st.name] || st.slip == ""
		case nothingToDo:
			s.idle++
		case failure:
			s.explain(p, s.dependencies...)
		default:
			panic(p)
		}
	}()
	if !st.isOneOf(outageActions()) {
		s.endOutage()
	}
	st.run(s, st)
}

// A dependency is something at a department that a loss of data can turn off, by its name in doctor's findings.
type dependency struct{ dept, name string }

func (s *simulation) dependOn(dept, name string) {
	s.dependencies = append(s.dependencies, dependency{dept, name})
}

func (s *simulation) dependOnRoster() { s.dependOn(requester, "roster") }

// explain accepts a failure only if a department has lost data, and doctor names one of the dependencies there.
func (s *simulation) explain(err error, dependencies ...dependency) {
	for _, d := range dependencies {
		if s.unrepaired[d.dept] && slices.Contains(s.symptoms(d.dept), d.name) {
			s.excused++
			return
		}
	}
	s.violate(local, "a permitted action failed, and doctor names no cause", err)
}

func (s *simulation) violate(inv invariant, reason string, detail any) {
	v := violation{prohibition{inv, reason}, s.current}
	if !slices.ContainsFunc(s.violations, v.sameKind) {
		s.violations = append(s.violations, v)
		s.t.Errorf("step %d, %s: %s: %s: %.900s", v.step.number, v.step.name, inv, reason, fmt.Sprintf("%+v", detail))
	}
}

// observe searches what somebody was shown for values, checks each, and returns them.
func (s *simulation) observe(shown string, allowed func(*value) *prohibition) []*value {
	values := s.valuesIn(shown)
	for _, v := range values {
		s.seen++
		if p := allowed(v); p != nil {
			s.violate(p.invariant, p.reason, *v)
		}
	}
	return values
}

// observeNone is observe for a place where no value belongs.
func (s *simulation) observeNone(place, shown string) {
	s.observe(shown, func(*value) *prohibition { return &prohibition{entitled, place + " shows a value"} })
}
