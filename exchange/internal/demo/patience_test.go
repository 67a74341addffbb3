package demo

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

func TestSceneLastsWhileThereIsProgress(t *testing.T) {
	for _, c := range []struct {
		work, progress, lasts time.Duration
		want                  error
	}{
		{10 * time.Minute, time.Hour, 10 * time.Minute, nil},
		{time.Hour, 5 * time.Minute, 5*time.Minute + maxStall, errStalled},
		{time.Hour, time.Hour, maxScene, errStalled},
	} {
		synctest.Test(t, func(t *testing.T) {
			start := time.Now()
			err := whileProgressing(t.Context(), func(ctx context.Context) error {
				select {
				case <-ctx.Done():
				case <-time.After(c.work):
				}
				return ctx.Err()
			}, func(context.Context) bool { return time.Since(start) <= c.progress })
			if !errors.Is(err, c.want) || time.Since(start) != c.lasts {
				t.Errorf("%+v: %v after %v", c, err, time.Since(start))
			}
		})
	}
}
