package licence

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

func TestBatches(t *testing.T) {
	errWrite := errors.New("no quorum")
	for name, test := range map[string]struct {
		cancel bool // the caller that opens the second batch
		err    error
		want   []int
	}{
		"shared":    {want: []int{1, 5, maxRecent}},
		"failed":    {err: errWrite, want: []int{1, 5, maxRecent}},
		"cancelled": {cancel: true, want: []int{1, maxRecent, 3}},
	} {
		synctest.Test(t, func(t *testing.T) {
			var written []int
			gate := make(chan struct{})
			q := batcher{size: func() uint64 { return 0 }, clock: time.Now}
			q.write = func(ctx context.Context, list []StatusChange) error {
				if <-gate; ctx.Err() != nil {
					return ctx.Err()
				}
				written = append(written, len(list))
				return test.err
			}
			var wg sync.WaitGroup
			for i, n := range []int{1, 2, 3, maxRecent} {
				wg.Go(func() {
					ctx, cancel := context.WithCancel(t.Context())
					defer cancel()
					want := test.err
					if test.cancel && i == 1 {
						cancel()
						want = context.Canceled
					}
					if err := q.publish(ctx, make([]StatusChange, n)); !errors.Is(err, want) {
						t.Errorf("%s: caller %d got %v, want %v", name, i, err, want)
					}
				})
				synctest.Wait()
			}
			close(gate)
			if wg.Wait(); !slices.Equal(written, test.want) {
				t.Errorf("%s: batches of %v, want %v", name, written, test.want)
			}
		})
	}
}

// The clock is synctest's, so the times are exact.
func TestBatchesPauseOnlyForOtherTraffic(t *testing.T) {
	for _, test := range []struct {
		others      uint64
		took, pause time.Duration
	}{{0, time.Second, 0}, {1, time.Millisecond, pauseFactor * time.Millisecond}, {1, time.Second, maxPause}} {
		synctest.Test(t, func(t *testing.T) {
			size, start := uint64(0), time.Now()
			q := batcher{size: func() uint64 { return size }, clock: time.Now}
			q.write = func(context.Context, []StatusChange) error {
				<-time.After(test.took)
				size += 1 + test.others
				return nil
			}
			err := errors.Join(q.publish(t.Context(), nil), q.publish(t.Context(), nil), q.publish(t.Context(), nil))
			if pause := time.Since(start) - 3*test.took; err != nil || pause != test.pause {
				t.Errorf("%+v: paused for %v: %v", test, pause, err)
			}
		})
	}
}
