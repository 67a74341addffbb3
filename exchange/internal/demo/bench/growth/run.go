package growth

import (
	"context"
	"fmt"
	"path/filepath"
	"sync"
)

// Limits of Options.Exchanges. The upper one keeps the history within the life of the demo's certificates.
const (
	MinExchanges = 10
	MaxExchanges = 5_000_000
)

// Options configure Run. Every field is required.
type Options struct {
	Dir       string // an empty directory
	Program   string // the xinqiao binary whose heap and start time are measured
	Exchanges int
	// Progress is called from several goroutines, one at a time.
	Progress func(format string, args ...any)
}

// Report is the result of Run.
type Report struct {
	Exchanges int `json:"exchanges"`
	// HeapPerExchange is the larger of HolderHeapPerExchange and BystanderHeapPerExchange.
	HeapPerExchange float64 `json:"heap_bytes_per_exchange"`
	// StartCPU is the holder's, at a restart on the full history.
	StartCPU float64 `json:"start_cpu_seconds"`
	// DiskPerExchange is the holder's, after expiry.
	DiskPerExchange float64 `json:"disk_bytes_per_exchange"`

	// The slopes between the restarts on Small and Full. Noise can make them negative.
	HolderHeapPerExchange    float64 `json:"holder_heap_bytes_per_exchange"`
	BystanderHeapPerExchange float64 `json:"bystander_heap_bytes_per_exchange"`

	Small History `json:"small_history"`
	Full  History `json:"full_history"`
	Disk  Disk    `json:"disk"`
}

// History is what the nodes use on a history of one size.
type History struct {
	Exchanges  int    `json:"exchanges"`
	Entries    uint64 `json:"entries"`
	FirstStart Start  `json:"first_start"` // includes any migration or index build
	Restart    Start  `json:"restart"`
}

// Start is one start of the holder's and the bystander's nodes.
type Start struct {
	SearchCPU float64 `json:"search_cpu_seconds"` // of the holder, until a search by person succeeds
	IdleCPU   float64 `json:"idle_cpu_seconds"`   // of the holder, until its background work has ended
	// The live heaps include the 64 MiB that "xinqiao serve" reserves and never touches.
	HolderHeap    float64 `json:"holder_heap_bytes"`
	BystanderHeap float64 `json:"bystander_heap_bytes"`
}

// Disk is the number of bytes that one exchange adds to each role's data directory.
type Disk struct {
	Exchanges    int   `json:"exchanges"` // in the sample
	BeforeExpiry Roles `json:"before_expiry"`
	AfterExpiry  Roles `json:"after_expiry"`
}

// Roles has a number of bytes for each role in an exchange.
type Roles struct {
	Holder    float64 `json:"holder_bytes"`
	Requester float64 `json:"requester_bytes"`
	Bystander float64 `json:"bystander_bytes"`
}

// Run takes the measurements. It leaves its files in o.Dir.
func Run(ctx context.Context, o Options) (Report, error) {
	if o.Exchanges < MinExchanges || o.Exchanges > MaxExchanges {
		return Report{}, fmt.Errorf("%d exchanges: want %d to %d", o.Exchanges, MinExchanges, MaxExchanges)
	}
	var mu sync.Mutex
	progress := o.Progress
	o.Progress = func(format string, args ...any) {
		mu.Lock()
		defer mu.Unlock()
		progress(format, args...)
	}
	r := Report{Exchanges: o.Exchanges}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var wg sync.WaitGroup
	run := func(name string, task func() error) {
		wg.Go(func() {
			if err := task(); err != nil {
				cancel(fmt.Errorf("%s: %w", name, err))
			}
		})
	}
	// The first task spends most of its time waiting, and only CPU time and bytes are measured.
	run("measure disk use", func() (err error) {
		r.Disk, err = measureDisk(ctx, filepath.Join(o.Dir, "d"), sampleSize(o.Exchanges), o.Progress)
		return err
	})
	run("measure the histories", func() (err error) {
		if r.Small, err = measureHistory(ctx, filepath.Join(o.Dir, "s"), o.Exchanges/10, o); err == nil {
			r.Full, err = measureHistory(ctx, filepath.Join(o.Dir, "f"), o.Exchanges, o)
		}
		return err
	})
	wg.Wait()
	if err := context.Cause(ctx); err != nil {
		return Report{}, err
	}
	small, full, added := r.Small.Restart, r.Full.Restart, float64(r.Full.Exchanges-r.Small.Exchanges)
	r.HolderHeapPerExchange = (full.HolderHeap - small.HolderHeap) / added
	r.BystanderHeapPerExchange = (full.BystanderHeap - small.BystanderHeap) / added
	r.HeapPerExchange = max(r.HolderHeapPerExchange, r.BystanderHeapPerExchange)
	r.StartCPU, r.DiskPerExchange = full.SearchCPU, r.Disk.AfterExpiry.Holder
	return r, nil
}
