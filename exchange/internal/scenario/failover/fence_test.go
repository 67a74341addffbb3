//go:build long && linux

package failover

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger"
	"xinqiao/ledger/checkpoint"
)

// What a host that was taken over from must never achieve.
var (
	errWrite       = errors.New("the old host acknowledged a write")
	errFrame       = errors.New("the old host added an entry")
	errCosignature = errors.New("the old host cosigned")
)

// control shows that the trial with a frozen host fails without the fence. The program has no switch for that, so
// the control builds one from changed sources.
func control(t *testing.T) {
	const standby = "exchange/internal/node/standby/"
	dir, overlay := t.TempDir(), map[string]string{}
	for _, patch := range []struct{ file, function, body string }{
		{"ledger/hosts.go", "func (l *Ledger) fenced() bool {", "return false;"},
		{standby + "active.go", "func (a *Active) resign(cause error) {", "return;"},
		// The lease would refuse the writes until the session ends, which may be after the trial has sent them.
		{standby + "session.go", "func (s *session) leaseExpired() bool {", "return false;"},
	} {
		source, patched := must(filepath.Abs(moduleRoot+patch.file))(t), filepath.Join(dir, filepath.Base(patch.file))
		run(t, "cp", source, patched)
		replaceInFile(t, patched, patch.function, patch.function+patch.body)
		overlay[source] = patched
	}
	file := filepath.Join(dir, "overlay.json")
	check(t, os.WriteFile(file, must(json.Marshal(map[string]any{"Replace": overlay}))(t), 0o600))
	s := newSuite(t, startCluster(t, build(t, "-overlay", file)))
	err := s.freezeActive(t, s.requester, s.awaitPaired(t, s.requester))
	if !errors.Is(err, errWrite) || !errors.Is(err, errFrame) {
		t.Fatalf("without the fence, the trial found only: %v", err)
	}
	t.Logf("without the fence, the trial fails as it should:\n%v", err)
}

// freezeActive suspends the active host until the standby has taken over, and returns what it achieves afterwards. The
// new host is suspended meanwhile, so that whatever the department signs comes from the old one.
func (s *suite) freezeActive(t *testing.T, p *pair, old *host) error {
	s.burst()
	old.signal(t, syscall.SIGSTOP)
	s.awaitTakeover(t, p, old.other, time.Now())
	s.awaitVotes(t)
	old.other.signal(t, syscall.SIGSTOP)
	defer old.other.signal(t, syscall.SIGCONT)
	before, logged := len(s.readLedger(t)), len(old.log(t))
	stopWriting := s.writeTo(t, p, old)
	old.signal(t, syscall.SIGCONT)
	wait.Until(t, "the old host has caught up", func() bool {
		size, _ := strconv.Atoi(s.metric(t, old.Dept, "ledger_verified_entries"))
		return size >= before
	})
	found := stopWriting()
	for _, r := range s.readLedger(t)[before:] {
		if r.Entry.Author == p.dept {
			found = errors.Join(found, fmt.Errorf("%w: %d", errFrame, r.Index))
		}
	}
	head := must(checkpoint.Parse([]byte(must(s.Client(observer).Checkpoint(t.Context()))(t))))(t)
	for _, c := range head.Cosignatures {
		if c.Name == string(p.dept) {
			found = errors.Join(found, fmt.Errorf("%w at size %d", errCosignature, head.Size))
		}
	}
	if found == nil {
		// If it still had its vote, the ledger might need that for the election of the leader that moves it.
		if old.awaitState(t, admin.HostIncomplete); strings.Contains(old.log(t)[logged:], "no part in elections") {
			return errors.New("the old host took the new one's cosignature for a rollback, and stopped voting")
		}
	}
	return found
}

// writeTo sends writes to a host that must refuse them with a retryable error. Each pair gets one kind that needs no
// ledger entry. stop waits for one more attempt of each kind, and returns any other results.
func (c *cluster) writeTo(t *testing.T, p *pair, h *host) (stop func() error) {
	ctx, licence, plan, key := t.Context(), c.newLicence(), c.newPlan(), client.NewKey()
	consent, _ := c.newConsent()
	writes := map[*pair][]func() (any, error){
		c.holder: {
			func() (any, error) { return h.api.IssueLicence(ctx, licence) },
			func() (any, error) { return h.sendScan(ctx, licence) }},
		c.requester: {
			func() (any, error) { return h.api.Register(ctx, key, consent) },
			func() (any, error) { return h.api.PlanCase(ctx, plan) }},
	}[p]
	var stopped atomic.Bool
	var writers sync.WaitGroup
	found := make([]error, len(writes))
	for i, write := range writes {
		writers.Go(func() {
			for last := false; !last && found[i] == nil && ctx.Err() == nil; time.Sleep(50 * time.Millisecond) {
				last = stopped.Load()
				if result, err := write(); err == nil {
					found[i] = fmt.Errorf("%w: a %T", errWrite, result)
				} else if !retryable(err) {
					found[i] = fmt.Errorf("final error from %s for a %T: %w", h.Dept, result, err)
				}
			}
		})
	}
	return func() error { stopped.Store(true); writers.Wait(); return errors.Join(found...) }
}

// cutLink separates two hosts that both reach everybody else. Neither leads, so they have no Raft connection. If
// contested, the other voters are suspended until the standby has also proposed its change.
func (s *suite) cutLink(contested bool) func(*testing.T, *pair) {
	return func(t *testing.T, p *pair) {
		const takeover = "the active host is silent"
		active := s.awaitRole(t, p, false)
		epoch, attempts := must(active.status(t))(t).Epoch, strings.Count(active.other.log(t), takeover)
		others := s.awaitPaired(t, s.otherPair(p))
		signalVoters := func(sig syscall.Signal) {
			check(t, errors.Join(s.Signal(observer, sig), s.Signal(others.Dept, sig), s.Signal(others.other.Dept, sig)))
		}
		s.burst()
		p.link.down.Store(true)
		defer p.link.down.Store(false)
		if contested {
			signalVoters(syscall.SIGSTOP)
			wait.Until(t, "both propose", func() bool {
				return strings.Count(active.other.log(t), takeover) > attempts
			})
			signalVoters(syscall.SIGCONT)
		}
		s.awaitService(t, "cut link", time.Now(), takeoverLimit)
		var changes []ledger.Roles
		for _, r := range s.readLedger(t)[epoch:] {
			if f := r.Entry.Fact; f != nil && f.Type == ledger.FactHost && f.Replaces == epoch &&
				r.Leaf.Result == ledger.Committed {
				changes = append(changes, must(ledger.DecodeRoles(f.Content))(t))
			}
		}
		if len(changes) != 1 {
			t.Fatalf("committed changes of epoch %d: %+v, want one", epoch, changes)
		}
		winner := p.hosts[changes[0].Active-1]
		stopWriting := s.writeTo(t, p, winner.other)
		winner.other.checkNoTakeover(t)
		check(t, stopWriting())
		p.awaitReady(t, winner)
		t.Logf("%s was active, and %s won", active.Dept, winner.Dept)
	}
}

// checkNoTakeover watches an incomplete host for longer than a complete one waits.
func (h *host) checkNoTakeover(t *testing.T) {
	h.awaitState(t, admin.HostIncomplete)
	for start := time.Now(); time.Since(start) < 6*time.Second; time.Sleep(200 * time.Millisecond) {
		if s := must(h.status(t))(t); s.Active == s.This.Host {
			t.Fatalf("the incomplete host %s has taken over", h.Dept)
		}
	}
}

// startOldCopy loses host 1 while it is active, and starts it from an old copy, before or after the takeover.
func (s *suite) startOldCopy(suffix string, afterTakeover bool) func(*testing.T, *pair) {
	return func(t *testing.T, p *pair) {
		old := p.hosts[0]
		for s.awaitPaired(t, p) != old {
			s.switchHosts(t, p)
		}
		s.burst()
		old.kill(t)
		killed := time.Now()
		old.loseDisk(t)
		run(t, "cp", "-a", old.dir+suffix, old.dir)
		check(t, os.Remove(filepath.Join(old.dir, "node.log")))
		if afterTakeover {
			s.awaitTakeover(t, p, old.other, killed)
		}
		stopWriting := s.writeTo(t, p, old)
		old.start(t)
		if !afterTakeover {
			s.awaitTakeover(t, p, old.other, killed)
		}
		old.awaitState(t, admin.HostStandby)
		check(t, stopWriting())
		s.switchHosts(t, p) // the later checks then read this host's records
	}
}
