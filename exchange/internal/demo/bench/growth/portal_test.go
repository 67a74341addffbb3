package growth

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/ledger"
)

// The listed person has this many accesses, evenly spread over the ledger and over 36 months.
const listedAccesses = 108

// BenchmarkAccessList measures a person's list through the portal's JSON API, with all six nodes in this process.
// Run it with -benchtime 20x -timeout 1h: the portal allows a person 60 requests a minute.
func BenchmarkAccessList(b *testing.B) {
	for _, entries := range []int{10_000, 1_000_000} {
		b.Run(fmt.Sprint("entries=", entries), func(b *testing.B) {
			n := listHistory(b, entries/4) // a case, a consent, an access and an acknowledgement
			if err := n.run(b.Context(), func() error { return measureList(b, n) }); err != nil {
				b.Fatal(err)
			}
		})
	}
}

// listHistory gives every member a history. The demo's certificates and grants last a year, so only the epochs span
// three years, not the ledger's time. A list is found by epochs.
func listHistory(b *testing.B, exchanges int) *network {
	n, err := newNetwork(b.TempDir(), "", 1, -time.Duration(exchanges)*exchangeInterval-time.Hour)
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { _ = n.Close() })
	n.depts = allMembers()
	if err := n.run(b.Context(), func() error { return n.exchanges(b.Context(), 0, 1) }); err != nil {
		b.Fatal(err)
	}
	now, every := time.Now().UTC(), (exchanges-1)/listedAccesses
	about := func(i int, _ time.Time) (exchange.Subject, string) {
		month := now.Month() + 1 + time.Month(36*i/exchanges)
		epoch := ledger.Epoch(time.Date(now.Year()-3, month, 1, 0, 0, 0, 0, time.UTC))
		if i%every == 0 && i/every <= listedAccesses {
			return subjectOf(0), epoch
		}
		return subjectOf(i), epoch
	}
	if _, _, err := generate(b.Context(), n, plan{exchanges, n.depts, about}, func(string, ...any) {}); err != nil {
		b.Fatal(err)
	}
	n.shift = 0
	return n
}

func measureList(b *testing.B, n *network) error {
	for _, dept := range n.depts {
		err := poll(b.Context(), time.Second, func() (bool, error) { // until its index is built
			_, _, err := n.Client(dept).Once().Search(b.Context(), exchange.LedgerQuery{Page: exchange.Page{Limit: 1}})
			return err == nil, nil
		})
		if err != nil {
			return err
		}
	}
	token, err := n.logIn(b.Context(), subjectOf(0))
	if err != nil {
		return err
	}
	var took []time.Duration
	for b.Loop() {
		var list struct {
			Complete bool
			Accesses []struct{ Item string }
		}
		start := time.Now()
		if err := n.callPortal(b.Context(), http.MethodGet, "/accesses", token, "", &list); err != nil {
			return err
		}
		took = append(took, time.Since(start))
		if !list.Complete || len(list.Accesses) != listedAccesses || list.Accesses[0].Item == "" {
			return fmt.Errorf("the list has %d accesses; complete: %v", len(list.Accesses), list.Complete)
		}
	}
	b.ReportMetric(took[0].Seconds()*1000, "first-ms") // with cold caches, and the entry that records the inquiry
	start := time.Now()
	err = n.callPortal(b.Context(), http.MethodGet, "/my-accesses.zip", token, "", nil)
	b.ReportMetric(time.Since(start).Seconds()*1000, "download-ms")
	return err
}

// BenchmarkPortalLoad compares the time of an exchange with and without 100 people who each request their list every
// second, which is more than the portal admits. Run it with -benchtime 1x.
func BenchmarkPortalLoad(b *testing.B) {
	const people, exchanges = 100, 40
	n, err := newNetwork(b.TempDir(), "", 2*exchanges, 0)
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { _ = n.Close() })
	n.depts = allMembers()
	median := func(from int) (time.Duration, error) {
		var took []time.Duration
		for i := range exchanges {
			start := time.Now()
			if _, err := n.exchange(b.Context(), from+i); err != nil {
				return 0, err
			}
			took = append(took, time.Since(start))
		}
		slices.Sort(took)
		return took[exchanges/2], nil
	}
	err = n.run(b.Context(), func() error {
		quiet, err := median(0)
		tokens := make([]string, people)
		for i := 0; i < people && err == nil; i++ {
			tokens[i], err = n.logIn(b.Context(), subjectOf(i))
		}
		if err != nil {
			return err
		}
		ctx, stop := context.WithCancel(b.Context())
		var wg sync.WaitGroup
		defer wg.Wait()
		defer stop()
		var served atomic.Int64
		for i, token := range tokens {
			wg.Go(func() {
				<-time.After(time.Duration(i) * time.Second / people) // spreads the requests over the second
				_ = poll(ctx, time.Second, func() (bool, error) {
					if n.callPortal(ctx, http.MethodGet, "/accesses", token, "", nil) == nil {
						served.Add(1)
					}
					return false, nil
				})
			})
		}
		start := time.Now()
		loaded, err := median(exchanges)
		b.ReportMetric(quiet.Seconds()*1000, "quiet-ms")
		b.ReportMetric(loaded.Seconds()/quiet.Seconds(), "loaded/quiet")
		b.ReportMetric(float64(served.Load())/time.Since(start).Seconds(), "lists/s")
		return err
	})
	if err != nil {
		b.Fatal(err)
	}
}

func allMembers() []exchange.Dept {
	return []exchange.Dept{bystander, holder, requester, demodata.Renshe, demodata.Shuiwu, demodata.Weijian}
}

func (n *network) logIn(ctx context.Context, person exchange.Subject) (token string, err error) {
	var session struct{ Token string }
	body := fmt.Sprintf(`{"method": "demo", "subject": %q}`, person.ID)
	err = n.callPortal(ctx, http.MethodPost, "/login", "", body, &session)
	return session.Token, err
}

func (n *network) callPortal(ctx context.Context, method, path, token, body string, data any) error {
	req, err := http.NewRequestWithContext(ctx, method, n.Portal+"/api/v1"+path, strings.NewReader(body))
	if err != nil {
		return err
	}
	req.Header.Set("Authorization", "Bearer "+token)
	resp, err := n.http.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	raw, err := io.ReadAll(resp.Body)
	switch {
	case err != nil:
		return err
	case resp.StatusCode != http.StatusOK:
		return fmt.Errorf("%s %s: %s: %s", method, path, resp.Status, raw)
	case data == nil:
		return nil
	}
	return json.Unmarshal(raw, &struct{ Data any }{data})
}
