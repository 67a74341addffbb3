package node_test

import (
	"runtime"
	"syscall"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
)

// BenchmarkOwnRecord compares the CPU time of six nodes for a person's own record with that for an ordinary exchange
// and its consent. Each round makes ten of each kind in turn. A person's daily limit allows 25 rounds.
func BenchmarkOwnRecord(b *testing.B) {
	ctx := b.Context()
	c := nodetest.New(b)
	c.Start(b, c.All()...)
	c.Ready(b)
	s := newSelfService(&centre{Cluster: c})
	people := got(demo.People())(b)
	mother := got(s.logins.Login(ctx, s.signChallenge(b, got(s.logins.Challenge(ctx))(b))))(b)
	forChild := got(s.acting.ActFor(ctx, mother, demo.Child()))(b)
	measure := func(work func()) float64 {
		return cpuSeconds(b, func() {
			for range 10 {
				work()
			}
			c.Sync(b, c.All()...)
		})
	}
	fetch := func(who citizen.Login, r citizen.RecordRequest) func() {
		return func() {
			got(s.records.Fetch(ctx, who, r, s.signChallenge(b, got(s.records.Challenge(ctx, who, r))(b))))(b)
		}
	}
	var ordinary, own, represented float64
	cases := 0
	for b.Loop() {
		ordinary += measure(func() {
			cases++
			form, q := people.HousingAbout(0, cases)
			q.Authority = got(c.Clients[demodata.Zhujian].Register(ctx, client.NewKey(), form))(b).ID
			if a := got(c.Clients[demodata.Zhujian].Ask(ctx, client.NewKey(), q))(b); a.Outcome != exchange.Allowed {
				b.Fatal(a.Outcome, a.Reasons)
			}
		})
		own += measure(fetch(mother, ownMarriage()))
		represented += measure(fetch(forChild, ownHousehold()))
	}
	b.ReportMetric(1000*ordinary/float64(cases), "exchange-cpu-ms")
	b.ReportMetric(own/ordinary, "own/exchange")
	b.ReportMetric(represented/ordinary, "child's/exchange")
}

// cpuSeconds returns the CPU time that the process uses during work.
func cpuSeconds(b *testing.B, work func()) float64 {
	used := func() time.Duration {
		var u syscall.Rusage
		check(b, syscall.Getrusage(syscall.RUSAGE_SELF, &u))
		return time.Duration(u.Utime.Nano() + u.Stime.Nano())
	}
	runtime.GC()
	before := used()
	work()
	return (used() - before).Seconds()
}
