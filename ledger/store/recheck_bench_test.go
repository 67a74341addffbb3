package store

import (
	"flag"
	"testing"
	"time"
)

var storePages = flag.Int("store-pages", 10_000, "pages of the large database in the crash and freelist benchmarks")

func seconds(work func()) float64 {
	start := time.Now()
	work()
	return time.Since(start).Seconds()
}

// BenchmarkCrashStart compares the time to the first commit for a database and one of a tenth of its size. check-ms is
// the background check of the large one.
func BenchmarkCrashStart(b *testing.B) {
	n := *storePages
	paths := []string{crashedStore(b, n*8/100, n*2/100), crashedStore(b, n*8/10, n*2/10)}
	var start, check [2]float64
	for b.Loop() {
		for i, path := range paths {
			var s *Store
			start[i] += seconds(func() {
				s = openPaused(b, path)
				noError(b, s.Put(KindBody, []byte("key"), nil))
			})
			check[i] += seconds(func() { noError(b, s.recheck()) })
			noError(b, closeAsCrash(s))
		}
	}
	b.ReportMetric(start[1]/start[0], "large/small")
	b.ReportMetric(1e3*start[1]/float64(b.N), "start-ms")
	b.ReportMetric(1e3*check[1]/float64(b.N), "check-ms")
}

// BenchmarkCommitWithFreePages compares commits in databases with the same number of records. Four fifths of the
// second one are free.
func BenchmarkCommitWithFreePages(b *testing.B) {
	n := *storePages
	stores := []*Store{openPaused(b, crashedStore(b, n/5, 0)), openPaused(b, crashedStore(b, n/5, n*4/5))}
	noError(b, stores[0].recheck(), stores[1].recheck())
	var took [2]float64
	for key := uint64(1 << 40); b.Loop(); key++ {
		for i, s := range stores {
			took[i] += seconds(func() { noError(b, s.Put(KindBody, be64(key), make([]byte, 600))) })
		}
	}
	b.ReportMetric(took[1]/took[0], "aged/compact")
	b.ReportMetric(float64(stores[1].Stats().FreePages), "free-pages")
}
