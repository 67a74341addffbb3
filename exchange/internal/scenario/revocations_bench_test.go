package scenario_test

import (
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
)

// BenchmarkRevocations revokes 500 licences on four threads, on six nodes. Meanwhile one client requests, in turns,
// another item of the same holder and another licence of the same item. The ratios are their median latencies over
// those before and after the revocations. Run it with -benchtime 1x.
func BenchmarkRevocations(b *testing.B) {
	const licences, quietRounds = 500, 5
	c := nodetest.New(b)
	c.Start(b, c.All()...)
	c.Ready(b)
	issuer := c.Clients[demodata.Minzheng]
	must(issuer.IssueLicence(b.Context(), assistanceLicence(demo.Elder(), "KEPT")))(b)
	r := unrelatedRequests{system: c.Clients[demodata.Zhujian], people: must(demo.People())(b)}
	r.round(b, new(latencies), nil) // opens the connections between the nodes
	var quiet, busy latencies
	var revoking time.Duration
	for run := 0; b.Loop(); run++ {
		ids := make([]string, licences)
		onFourThreads(b, licences, func(i int) error {
			digits := fmt.Sprintf("990101%d0101%03d", 1930+run, i)
			check := "0" // fictitious numbers have a wrong check character
			if exchange.CitizenCheck(digits) == '0' {
				check = "1"
			}
			subject := exchange.Subject{Kind: exchange.Person, ID: digits + check}
			l, err := issuer.IssueLicence(b.Context(), assistanceLicence(subject, fmt.Sprint(run*licences+i)))
			ids[i] = l.ID
			return err
		})
		measureQuiet := func() {
			c.Sync(b, c.All()...)
			for range quietRounds {
				r.round(b, &quiet, nil)
			}
		}
		measureQuiet()
		var done atomic.Bool
		go func() {
			defer done.Store(true)
			start := time.Now()
			onFourThreads(b, licences, func(i int) error {
				_, err := issuer.ChangeLicence(b.Context(),
					exchange.LicenceChange{ID: ids[i], State: exchange.LicenceRevoked, Reason: "court-order"})
				return err
			})
			revoking += time.Since(start)
		}()
		for !done.Load() {
			r.round(b, &busy, &done)
		}
		measureQuiet()
	}
	for i, name := range []string{"item", "licence"} {
		if len(busy[i]) > 0 { // one starved request can outlast the revocations
			b.ReportMetric(quiet.median(i), name+"-quiet-ms")
			b.ReportMetric(busy.median(i)/quiet.median(i), name+"-ratio")
			b.ReportMetric(slices.Max(busy[i]), name+"-max-ms")
		}
	}
	b.ReportMetric(float64(len(busy[0])+len(busy[1])), "exchanges")
	b.ReportMetric(float64(b.N*licences)/revoking.Seconds(), "revocations/s")
	c.Sync(b, c.All()...)
	b.ReportMetric(float64(staleEntries(b, issuer)), "stale")
}

func assistanceLicence(subject exchange.Subject, serial string) exchange.LicenceForm {
	f := exchange.LicenceForm{Item: demodata.AssistanceCertificate, Subject: subject, Serial: serial,
		Fields: []exchange.LicenceField{{Field: "name", Value: demo.ElderName}, {Field: "household_size", Value: "2"},
			{Field: "monthly_amount", Value: "1450"}}}
	for _, d := range demodata.Departments() {
		if d.Dept == demodata.Minzheng {
			f.Type = d.USCC + "001"
		}
	}
	return f
}

func onFourThreads(b *testing.B, n int, work func(i int) error) {
	var wg sync.WaitGroup
	for first := range 4 {
		wg.Go(func() {
			for i := first; i < n && !b.Failed(); i += 4 {
				if err := work(i); err != nil {
					b.Error(err)
				}
			}
		})
	}
	wg.Wait()
}

// latencies are milliseconds: of the other item, and of the other licence.
type latencies [2][]float64

func (l *latencies) median(i int) float64 { return slices.Sorted(slices.Values(l[i]))[len(l[i])/2] }

type unrelatedRequests struct {
	system *client.Client
	people *demo.Population
	cases  int
}

// round registers a consent for each of the two requests, and sends them until those are used up or stop is set.
func (r *unrelatedRequests) round(b *testing.B, took *latencies, stop *atomic.Bool) {
	var requests [2]exchange.Question
	for i, subject := range []exchange.Subject{demo.Wife(), demo.Elder()} {
		r.cases++
		form, q := r.people.Housing(r.cases)
		if form.Subject, q.Subject = subject, subject; i == 1 {
			q.Item = demodata.AssistanceCertificate
			q.Views = []exchange.View{{Field: "household_size", Mode: exchange.Value}}
			form.Views = []exchange.ItemView{{Item: q.Item, View: q.Views[0]}}
		}
		q.Authority = must(r.system.Register(b.Context(), client.NewKey(), form))(b).ID
		requests[i] = q
	}
	for n := 0; n < 2*demo.ReadsPerConsent && (stop == nil || !stop.Load()); n++ {
		key, start := client.NewKey(), time.Now()
		a, err := r.system.Ask(b.Context(), key, requests[n%2])
		for exchange.Is(err, exchange.Unavailable) && time.Since(start) < time.Minute { // retries count as latency
			a, err = r.system.Ask(b.Context(), key, requests[n%2])
		}
		if err != nil || a.Outcome != exchange.Allowed {
			b.Fatal(a.Outcome, a.Reasons, err)
		}
		took[n%2] = append(took[n%2], time.Since(start).Seconds()*1000)
	}
}

func staleEntries(b *testing.B, system *client.Client) (n int) {
	for q := (exchange.LedgerQuery{Page: exchange.Page{Limit: 200}}); ; {
		found := must(system.Find(b.Context(), q))(b)
		for _, row := range found.Rows {
			if row.Result == "stale" {
				n++
			}
		}
		if q.Page.Cursor = found.Next; found.Next == "" {
			return n
		}
	}
}
