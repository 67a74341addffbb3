package growth

import (
	"context"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"xinqiao/ledger"
	"xinqiao/ledger/store"
)

// visit logs the i-th person in, and fetches their list.
func (n *network) visit(ctx context.Context, i int) error {
	token, err := n.logIn(ctx, subjectOf(i))
	if err != nil {
		return err
	}
	return n.completeList(ctx, token)
}

// completeList fetches a list, and fails unless it is complete and shows the login.
func (n *network) completeList(ctx context.Context, token string) error {
	var list struct {
		Complete  bool
		Inquiries []struct{}
	}
	err := n.callPortal(ctx, http.MethodGet, "/accesses", token, "", &list)
	if err == nil && (!list.Complete || len(list.Inquiries) == 0) {
		return errors.New("the list is incomplete")
	}
	return err
}

// BenchmarkLoginBytes measures what a login with its first list adds to the ledger of 18 members, at 10 logins a
// second. Refused logins do not count. Run it with -benchtime 1x.
func BenchmarkLoginBytes(b *testing.B) {
	const members, lone, logins = 18, 9, 100
	dir, err := os.MkdirTemp("", "xq") // b.TempDir is too long for the admin socket
	check(b, err)
	b.Cleanup(func() { _ = os.RemoveAll(dir) })
	n, err := newNetworkOf(dir, "", 1, 0, members)
	check(b, err)
	b.Cleanup(func() { _ = n.Close() })
	n.depts = nil
	for _, site := range n.Sites {
		n.depts = append(n.depts, site.Dept)
	}
	var before map[string]float64
	var served atomic.Int64
	check(b, n.run(b.Context(), func() error {
		var took []time.Duration
		for i := range lone {
			start := time.Now()
			check(b, n.visit(b.Context(), logins+i))
			took = append(took, time.Since(start))
		}
		slices.Sort(took)
		b.ReportMetric(took[lone/2].Seconds()*1000, "lone-ms")
		before, err = n.metrics(b.Context(), bystander, verifiedMetric)
		var wg sync.WaitGroup
		pace := time.Tick(time.Second / 10)
		for i := range logins {
			<-pace
			wg.Go(func() {
				if n.visit(b.Context(), i) == nil {
					served.Add(1)
				}
			})
		}
		wg.Wait()
		return err
	}))
	entries, size := n.ledgerSince(b, uint64(before[verifiedMetric]))
	b.ReportMetric(float64(served.Load()), "served")
	b.ReportMetric(float64(entries)/float64(served.Load()), "entries/login")
	b.ReportMetric(float64(size)/float64(served.Load()), "ledger-B/login")
}

// ledgerSince counts a stopped node's entries from an index on, and the bytes of their leaves and signed frames.
func (n *network) ledgerSince(b *testing.B, from uint64) (entries, size int) {
	cfg, err := n.config(bystander)
	check(b, err)
	s, err := store.Open(filepath.Join(cfg.Data, "ledger.db"), store.Options{Origin: n.Origin})
	check(b, err)
	defer s.Close()
	end, err := s.Position()
	check(b, err)
	check(b, s.Leaves(from, end.Leaves, func(_ uint64, raw []byte) error {
		entries++
		size += len(raw)
		leaf, _, err := ledger.DecodeLeaf(raw)
		if err != nil || leaf.Pos > 0 {
			return err
		}
		frame, err := s.Frame(leaf.Frame)
		size += len(frame)
		return err
	}))
	return entries, size
}

// BenchmarkPortalSteady is BenchmarkPortalLoad over a longer time, with exchanges back to back and at two a second. It
// counts only complete lists. People take turns, so the first 100 lists each record a login.
// Run it with -benchtime 1x.
func BenchmarkPortalSteady(b *testing.B) {
	b.Run("dense", func(b *testing.B) { portalSteady(b, time.Nanosecond, 4*time.Second) })
	b.Run("sparse", func(b *testing.B) { portalSteady(b, time.Second/2, 12*time.Second) })
}

func portalSteady(b *testing.B, interval, window time.Duration) {
	const people, maxExchanges = 100, 1000
	n, err := newNetwork(b.TempDir(), "", maxExchanges, 0)
	check(b, err)
	b.Cleanup(func() { _ = n.Close() })
	n.depts = allMembers()
	made := 0
	measure := func(window time.Duration) (median, mean float64) {
		var took []float64
		pace := time.Tick(interval)
		for end := time.Now().Add(window); time.Now().Before(end); made++ {
			start := time.Now()
			_, err := n.exchange(b.Context(), made)
			check(b, err)
			took = append(took, time.Since(start).Seconds())
			mean += (took[len(took)-1] - mean) / float64(len(took))
			<-pace
		}
		slices.Sort(took)
		return took[len(took)/2], mean
	}
	check(b, n.run(b.Context(), func() error {
		tokens := make(chan string, people)
		for i := range people {
			token, err := n.logIn(b.Context(), subjectOf(i))
			check(b, err)
			tokens <- token
		}
		measure(time.Second) // warms the connections and caches
		quiet, quietMean := measure(window)
		ctx, stop := context.WithCancel(b.Context())
		var wg sync.WaitGroup
		defer wg.Wait()
		defer stop()
		var served atomic.Int64
		for range 8 { // as many as the portal admits at once
			wg.Go(func() {
				for ctx.Err() == nil {
					token := <-tokens
					if n.completeList(ctx, token) == nil {
						served.Add(1)
					}
					tokens <- token
				}
			})
		}
		start := time.Now()
		loaded, loadedMean := measure(window)
		b.ReportMetric(quiet*1000, "quiet-ms")
		b.ReportMetric(loaded/quiet, "loaded/quiet")
		b.ReportMetric(loadedMean/quietMean, "mean-loaded/quiet")
		b.ReportMetric(float64(served.Load())/time.Since(start).Seconds(), "lists/s")
		return nil
	}))
}
