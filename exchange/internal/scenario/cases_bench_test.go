package scenario_test

import (
	"fmt"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/policy/matter"
)

// cost is what a way of handling applications has taken so far.
type cost struct{ wall, cpu time.Duration }

// add measures work. Its CPU time runs until every node has indexed its entries.
func (c *cost) add(b *testing.B, cluster *nodetest.Cluster, work func()) {
	used := func() time.Duration {
		var u syscall.Rusage
		must(0, syscall.Getrusage(syscall.RUSAGE_SELF, &u))(b)
		return time.Duration(u.Utime.Nano() + u.Stime.Nano())
	}
	runtime.GC()
	cpu, start := used(), time.Now()
	work()
	c.wall += time.Since(start)
	cluster.Sync(b, cluster.All()...)
	c.cpu += used() - cpu
}

// BenchmarkCase handles a couple's housing application both ways in turn, on six nodes: as a case in two calls, and
// as the 32 calls that get the same eight materials one by one (notice, consent, request and receipt). The limit on
// guesses about one person allows about 24 rounds.
func BenchmarkCase(b *testing.B) {
	c := nodetest.New(b)
	c.Start(b, c.All()...)
	c.Ready(b)
	c.PublishMatters(b, demodata.Zhujian)
	system, people := c.Clients[demodata.Zhujian], must(demo.People())(b)
	definition := must(system.Matter(b.Context(), demo.StoryMatter))(b)
	names := map[exchange.Subject]string{}
	for _, r := range people.Records(demodata.Gongan) {
		if r.Item == demodata.HouseholdRecord {
			names[r.Subject] = r.Value("name")
		}
	}
	plan := func(round int, way string) cases.Plan {
		p := demo.HousingPlan(exchange.Case(fmt.Sprint("ZJ-", way, round)))
		for i := range p.Parties {
			form, _ := people.Subsidy((2*round + i) % nodetest.Cases)
			p.Parties[i].Subject = form.Subject
			p.Parties[i].Name = names[form.Subject]
		}
		return p
	}
	asCase := func(p cases.Plan) {
		draft := must(system.PlanCase(b.Context(), p))(b)
		for _, n := range must(system.SubmitCase(b.Context(), demo.SignOnPaper(draft)))(b).Needs {
			if n.Required && !n.Status.Satisfied() {
				b.Fatalf("%+v", n)
			}
		}
	}
	asCase(plan(nodetest.Cases/2-1, "warm-up")) // opens the connections between the nodes
	var together, separate cost
	for round := 0; b.Loop(); round++ {
		together.add(b, c, func() { asCase(plan(round, "case")) })
		separate.add(b, c, func() { oneByOne(b, system, definition, plan(round, "calls")) })
	}
	b.ReportMetric(together.wall.Seconds()*1000/float64(b.N), "case-ms")
	b.ReportMetric(separate.wall.Seconds()*1000/float64(b.N), "calls-ms")
	b.ReportMetric(float64(together.wall)/float64(separate.wall), "time-ratio")
	b.ReportMetric(float64(together.cpu)/float64(separate.cpu), "cpu-ratio")
}

func oneByOne(b *testing.B, system *client.Client, d matter.Definition, p cases.Plan) {
	for _, person := range p.Parties {
		for _, n := range d.Needs {
			if n.Origin != matter.Exchange {
				continue
			}
			q := exchange.Question{Holder: n.Holders[0], Item: n.Item, Subject: person.Subject, Views: n.Views,
				Params: n.ParamsAt(time.Now()), Purpose: d.Purpose, Matter: d.Matter, Case: p.Case, Operator: handler}
			covered := exchange.Covered{Provider: q.Holder, Subject: q.Subject, Matter: q.Matter, Case: q.Case,
				Purposes: []exchange.Purpose{q.Purpose}, NotAfter: time.Now().Add(72 * time.Hour), MaxReads: 3}
			for _, v := range q.Views {
				covered.Views = append(covered.Views, exchange.ItemView{Item: q.Item, View: v})
			}
			if len(q.Params) > 0 {
				covered.Params = map[exchange.Item]exchange.Params{q.Item: q.Params}
			}
			notice, _, err := system.Notice(b.Context(), covered, "")
			q.Authority = must(system.Register(b.Context(), client.NewKey(), exchange.ConsentForm{Covered: covered,
				Notice: must(notice, err)(b), Channel: "window", Evidence: []string{strings.Repeat("a5", 32)},
				Officers: []exchange.Operator{handler, "op-0502"}}))(b).ID
			if a := must(system.Ask(b.Context(), client.NewKey(), q))(b); a.Outcome == exchange.Refused {
				b.Fatalf("%s: %v", n.ID, a.Reasons)
			}
			must(system.PrintedReceipt(b.Context(), q.Authority))(b)
		}
	}
}
