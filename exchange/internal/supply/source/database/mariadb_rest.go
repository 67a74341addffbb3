package database

import (
	"sync"
	"time"

	"xinqiao/exchange/internal/supply/source/internal/realtime"
)

const (
	restGap      = 250 * time.Millisecond // a link with a backlog delivers something within this time
	restFresh    = time.Minute            // a more recent rest is not worth a wait
	waitInterval = 10 * time.Second       // between an item's waits for a second reading
)

// restWatch remembers when each replica was last seen at rest: it had applied all that it had received, and nothing
// more arrived for restGap. Such a replica had caught up.
type restWatch struct {
	mu       sync.Mutex
	replicas map[string]replicaRest // by server ID, because a balancer may send each transaction to another
	waited   realtime.Stopwatch
}

type replicaRest struct {
	position string
	read     realtime.Stopwatch // since the reading of position
	rested   realtime.Stopwatch // since the last rest
	seen     bool               // there has been one
}

// observe notes a reading of a replica's status.
func (w *restWatch) observe(server string, status replicaStatus) replicaRest {
	w.mu.Lock()
	defer w.mu.Unlock()
	r := w.replicas[server]
	if position := status.idlePosition(); position == "" || position != r.position {
		r.position = position
		r.read = realtime.Start()
	} else if r.read.Elapsed()-status.asked.Elapsed() >= restGap {
		r.rested = r.read // the earlier reading, because replication may have been stopped between the two
		r.seen = true
		r.read = realtime.Start()
	}
	if w.replicas == nil {
		w.replicas = map[string]replicaRest{}
	}
	w.replicas[server] = r
	return r
}

// pause returns how long a transaction should wait for a second reading. It takes none unless that is positive.
func (w *restWatch) pause(r replicaRest) time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case r.position == "" || r.rested.Elapsed() < restFresh:
		return 0
	case w.waited.Elapsed() >= waitInterval:
		w.waited = realtime.Start()
		return restGap
	case r.seen:
		return 0
	}
	return restGap - w.waited.Elapsed() // it could give no response, so it joins a wait that is under way
}
