package demo

import (
	"context"
	"errors"
	"fmt"
	"time"

	"xinqiao/exchange"
)

const (
	maxStall     = 2 * time.Minute
	maxScene     = 30 * time.Minute // for a scene that writes entries but never ends
	progressTick = 5 * time.Second
)

var errStalled = errors.New("no progress")

// play runs a scene for as long as the nodes make progress, however busy the machine is.
func (s *story) play(ctx context.Context, scene func(context.Context) error) error {
	// The scene may add a standby to the network, so the watch reads a copy.
	watched := &Cluster{Network: &Network{Sites: s.cluster.Sites}, http: s.cluster.http}
	sizes := map[exchange.Dept]string{}
	err := whileProgressing(ctx, scene, func(ctx context.Context) (grown bool) {
		for _, site := range watched.Sites {
			size, err := watched.Metric(ctx, site.Dept, "xinqiao_ledger_verified_entries")
			if err == nil && size != sizes[site.Dept] {
				sizes[site.Dept] = size
				grown = true
			}
		}
		return grown
	})
	if errors.Is(err, errStalled) {
		return fmt.Errorf("%s\n%w",
			s.text("the demo is stuck. Close programs that keep the CPU or disk busy, and run it again. The cause:"),
			err)
	}
	return err
}

// whileProgressing cancels work with errStalled once advanced has been false for maxStall, or after maxScene.
func whileProgressing(ctx context.Context, work func(context.Context) error, advanced func(context.Context) bool) error {
	ctx, stop := context.WithTimeoutCause(ctx, maxScene, errStalled)
	defer stop()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	go func() {
		for last := time.Now(); time.Since(last) < maxStall; {
			select {
			case <-ctx.Done():
				return
			case <-time.After(progressTick):
			}
			if advanced(ctx) {
				last = time.Now()
			}
		}
		cancel(errStalled)
	}()
	err := work(ctx)
	if err != nil && errors.Is(context.Cause(ctx), errStalled) {
		return fmt.Errorf("%w: %w", errStalled, err)
	}
	return err
}
