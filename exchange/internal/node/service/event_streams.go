package service

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"sync"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/server"
)

// maxStreams bounds the open event streams of one system.
const maxStreams = 16

// streams tracks the open event streams, so that none outlasts its system's access or the node.
type streams struct {
	mu      sync.Mutex // protects the fields below
	systems []server.System
	stopped bool
	active  []*stream
}

type stream struct {
	system server.System // as it was when the stream was authenticated
	cancel context.CancelFunc
}

// admit ends the streams of the systems that were removed or changed. With stop, it ends all, for good.
func (s *streams) admit(systems []server.System, stop bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.systems, s.stopped = systems, s.stopped || stop
	for _, open := range s.active {
		if !s.admits(open.system) {
			open.cancel()
		}
	}
}

func (s *streams) admits(sys server.System) bool {
	return !s.stopped && slices.ContainsFunc(s.systems,
		func(now server.System) bool { return reflect.DeepEqual(now, sys) })
}

func (s *streams) open(ctx context.Context, sys server.System) (_ context.Context, done func(), _ error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	busy := &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeBusy, Op: "node.Stream"}
	if !s.admits(sys) {
		busy.Msg = "the node is stopping or reloading its systems"
		return nil, nil, busy
	}
	count := 0
	for _, open := range s.active {
		if open.system.Name == sys.Name {
			count++
		}
	}
	if count >= maxStreams {
		busy.Msg, busy.Hint = fmt.Sprintf("the system has %d open event streams", maxStreams), "close one, then retry"
		return nil, nil, busy
	}
	ctx, cancel := context.WithCancel(ctx)
	opened := &stream{sys, cancel}
	s.active = append(s.active, opened)
	return ctx, func() {
		cancel()
		s.mu.Lock()
		defer s.mu.Unlock()
		s.active = slices.DeleteFunc(s.active, func(other *stream) bool { return other == opened })
	}, nil
}
