package chunks

import (
	"context"
	"iter"
	"sync"
)

// ahead is how many chunks ReadAhead fetches beyond the one that its caller has.
const ahead = 3

// ReadAhead yields the chunks from first up to end, in order, and fetches the following ones meanwhile. fetch is called
// concurrently. When the loop ends, its context is cancelled and every call has returned.
func ReadAhead(ctx context.Context, first, end int,
	fetch func(ctx context.Context, n int) ([]byte, error)) iter.Seq2[[]byte, error] {
	type result struct {
		chunk []byte
		err   error
	}
	return func(yield func([]byte, error) bool) {
		var fetching sync.WaitGroup
		defer fetching.Wait()
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		var results []chan result // of chunk n and those after it
		for n := first; n < end; n++ {
			for next := n + len(results); next < end && next <= n+ahead; next++ {
				done := make(chan result, 1)
				results = append(results, done)
				fetching.Go(func() {
					chunk, err := fetch(ctx, next)
					done <- result{chunk, err}
				})
			}
			r := <-results[0]
			results = results[1:]
			if !yield(r.chunk, r.err) {
				return
			}
		}
	}
}
