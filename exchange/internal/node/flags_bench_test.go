//go:build unix

package node_test

import (
	"fmt"
	"runtime"
	"sync"
	"syscall"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/internal/oversight/detect"
	"xinqiao/exchange/internal/scenario/nodetest"
)

// BenchmarkFlags makes exchanges between six real nodes from 16 clients, and then repeats only the nodes' misuse
// detection on the same entries. flags-% is the second CPU time as a share of the first without it. Every access is
// flagged, which is the costly case: the flag is stored again twice a second.
func BenchmarkFlags(b *testing.B) {
	const clients, readsPerConsent = 16, 10
	c := nodetest.New(b)
	c.Start(b, c.All()...)
	c.Ready(b)
	housing, subjects := c.Clients[demodata.Zhujian], []exchange.Subject{demo.Wife(), demo.Husband()}
	questions := make(chan exchange.Question, b.N)
	for i := 0; i < b.N; i += readsPerConsent {
		subject, number := subjects[i/readsPerConsent%2], exchange.Case(fmt.Sprint("ZJ-", i))
		consent, err := housing.Register(b.Context(), client.NewKey(), form(subject, number, readsPerConsent))
		if err != nil {
			b.Fatal(err)
		}
		for range min(readsPerConsent, b.N-i) {
			questions <- question(subject, number, consent.ID)
		}
	}
	close(questions)
	c.Sync(b, c.All()...)
	first := node.SearchIndex(c.Nodes[demodata.Zhujian]).Next()

	b.ResetTimer()
	exchanges := cpuTime(b, func() {
		var wg sync.WaitGroup
		for range clients {
			wg.Go(func() {
				for q := range questions {
					a, err := housing.Ask(b.Context(), client.NewKey(), q)
					if err != nil || a.Outcome != exchange.Allowed {
						b.Errorf("%s: %v", a.Outcome, err)
					}
				}
			})
		}
		wg.Wait()
	})
	b.StopTimer()
	c.Sync(b, c.All()...)

	var repeats []func() *detect.Detector
	for _, n := range c.Nodes {
		repeats = append(repeats, node.RepeatDetection(b, n, first))
	}
	flagged := 0
	flags := cpuTime(b, func() {
		for _, repeat := range repeats {
			flagged += min(1, len(repeat().Open()))
		}
	})
	if b.N >= 100 && flagged != 2 {
		b.Fatalf("%d nodes raised flags, want the two parties", flagged)
	}
	b.ReportMetric(float64(exchanges.Microseconds())/float64(b.N), "exchange-cpu-µs/op")
	b.ReportMetric(float64(flags.Microseconds())/float64(b.N), "flags-cpu-µs/op")
	b.ReportMetric(100*float64(flags)/float64(exchanges-flags), "flags-%")
}

// cpuTime returns the CPU time that the process uses during work.
func cpuTime(b *testing.B, work func()) time.Duration {
	used := func() time.Duration {
		var u syscall.Rusage
		if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
			b.Fatal(err)
		}
		return time.Duration(u.Utime.Nano() + u.Stime.Nano())
	}
	runtime.GC()
	before := used()
	work()
	return used() - before
}
