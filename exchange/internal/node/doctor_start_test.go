package node_test

import (
	"bytes"
	"context"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/exchange/internal/scenario/nodetest"
)

const waitsForLock = "waiting for another process that starts or checks this node"

// logTrigger is a log that calls do for each line that contains words.
type logTrigger struct {
	words string
	do    func()
}

func (l logTrigger) Write(line []byte) (int, error) {
	if bytes.Contains(line, []byte(l.words)) {
		l.do()
	}
	return len(line), nil
}

// onLog returns options with which do is called at the first log line that contains words.
func onLog(words string, do func()) host.Options {
	handler := slog.NewTextHandler(logTrigger{words, sync.OnceFunc(do)}, nil)
	return host.Options{Log: slog.New(handler), Clock: nodetest.Now}
}

// untilItWaits runs work in the background, and returns when that waits for the start lock or has ended.
func untilItWaits(work func(host.Options)) (done chan struct{}) {
	waits := make(chan struct{})
	done = make(chan struct{})
	go func() {
		defer close(done)
		work(onLog(waitsForLock, func() { close(waits) }))
	}()
	select {
	case <-waits:
	case <-done:
	}
	return done
}

// startDuringDoctor starts a node after doctor has found it stopped. Neither may get in the other's way.
func startDuringDoctor(t *testing.T, p patient, cfg host.Config) {
	t.Helper()
	var started *node.Node
	var err error
	start := sync.OnceValue(func() chan struct{} {
		return untilItWaits(func(o host.Options) { started, err = node.Start(t.Context(), cfg, o) })
	})
	clock := func() time.Time {
		start()
		return nodetest.Now()
	}
	options := host.Options{Log: slog.New(slog.DiscardHandler), Clock: clock}
	found := maintain.Doctor(t.Context(), p.path("node.yaml"), options)
	for _, check := range []string{"listen.raft", "listen.peer", "listen.web", "ledger", "raft log"} {
		p.finds("a start during doctor", found, check, maintain.FindingOK, "")
	}
	<-start()
	if err != nil {
		t.Fatalf("a start during doctor: %v", err)
	}
	if err := started.Stop(t.Context()); err != nil {
		t.Fatal(err)
	}
}

// doctorDuringStart runs doctor while a node has opened its ledger, but does not answer yet.
func doctorDuringStart(t *testing.T, p patient, cfg host.Config) {
	t.Helper()
	var found []maintain.Finding
	look := sync.OnceValue(func() chan struct{} {
		doctorGivesUpOnStart(t, p)
		return untilItWaits(func(o host.Options) { found = maintain.Doctor(t.Context(), p.path("node.yaml"), o) })
	})
	started, err := node.Start(t.Context(), cfg, onLog("initial configuration", func() { look() })) // a line of Raft's
	if err != nil {
		t.Fatalf("doctor during a start: %v", err)
	}
	<-look()
	p.finds("doctor during a start", found, "listen.raft", maintain.FindingOK, "")
	if err := started.Stop(t.Context()); err != nil {
		t.Fatal(err)
	}
}

// doctorGivesUpOnStart checks what doctor reports when it cannot wait for a start to end.
func doctorGivesUpOnStart(t *testing.T, p patient) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	found := maintain.Doctor(ctx, p.path("node.yaml"), onLog(waitsForLock, cancel))
	p.finds("a start that takes too long", found, "ledger", maintain.FindingFail, maintain.ReasonLocked)
	if slices.ContainsFunc(found, func(f maintain.Finding) bool { return strings.HasPrefix(f.Check, "listen.") }) {
		t.Errorf("doctor tried the ports of a node that is starting: %+v", found)
	}
}
