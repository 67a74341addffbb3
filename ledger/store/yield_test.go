package store

import (
	"context"
	"sync"
	"testing"
)

func TestWritesContinueWhileBackgroundWorkYields(t *testing.T) {
	t.Parallel()
	for name, start := range map[string]func(Options) *Store{
		"check": func(o Options) *Store { return opened(t, crashedStore(t, 10, 10), o) },
		"shard": func(o Options) *Store {
			s := opened(t, file(t), o)
			flushAll(t, s, history(t, small+1, 1))
			noError(t, s.PutCheckpoint(small, []byte("note")))
			return s
		},
	} {
		paused := make(chan struct{})
		signal := sync.OnceFunc(func() { close(paused) })
		s := start(Options{ShardLeaves: small, Yield: func(ctx context.Context) { signal(); <-ctx.Done() }})
		<-paused
		noError(t, s.Put(KindBody, []byte(name), []byte("value")))
	}
}
