package sourcetest

import (
	"runtime/metrics"
	"sync"
	"time"
)

// HeapMB returns the bytes in heap objects, including garbage that has not been collected yet.
func HeapMB() float64 {
	sample := []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}}
	metrics.Read(sample)
	return float64(sample[0].Value.Uint64()) / 1e6
}

// PeakHeapMB samples the heap every millisecond while work runs.
func PeakHeapMB(work func()) (peak float64) {
	var sampler sync.WaitGroup
	stop := make(chan struct{})
	sampler.Go(func() {
		for tick := time.Tick(time.Millisecond); ; {
			select {
			case <-tick:
				peak = max(peak, HeapMB())
			case <-stop:
				return
			}
		}
	})
	defer sampler.Wait()
	defer close(stop)
	work()
	return
}
