package chunks

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestReadAheadKeepsTheOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var fetched atomic.Int32
		fetch := func(_ context.Context, n int) ([]byte, error) {
			fetched.Add(1)
			time.Sleep(time.Duration(10-n) * time.Second) // later chunks arrive first
			return []byte{byte(n)}, nil
		}
		var got []byte
		for chunk, err := range ReadAhead(t.Context(), 2, 9, fetch) {
			got = append(got, chunk...)
			time.Sleep(time.Minute)
			if want := min(len(got)+ahead, 7); err != nil || int(fetched.Load()) != want {
				t.Errorf("at chunk %d: %d fetched, want %d; %v", chunk, fetched.Load(), want, err)
			}
		}
		if want := []byte{2, 3, 4, 5, 6, 7, 8}; !slices.Equal(got, want) {
			t.Errorf("got chunks %v, want %v", got, want)
		}
	})
}

func TestReadAheadEndsItsFetches(t *testing.T) {
	failure := errors.New("no such chunk")
	var cancelled atomic.Int32
	fetch := func(ctx context.Context, n int) ([]byte, error) {
		if n == 0 {
			return nil, failure
		}
		<-ctx.Done()
		cancelled.Add(1)
		return nil, ctx.Err()
	}
	for _, err := range ReadAhead(t.Context(), 0, 100, fetch) {
		if !errors.Is(err, failure) {
			t.Errorf("got %v, want the first chunk's error", err)
		}
		break
	}
	if cancelled.Load() != ahead {
		t.Errorf("%d fetches have ended, want %d", cancelled.Load(), ahead)
	}
}
