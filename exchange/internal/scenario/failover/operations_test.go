//go:build long && linux

package failover

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger/durable"
)

func (s *suite) switchHosts(t *testing.T, p *pair) {
	active := s.awaitPaired(t, p)
	s.burst()
	start := time.Now()
	must(admin.SwitchHosts().Call(t.Context(), active.socket, admin.None{}))(t)
	p.awaitReady(t, active.other)
	s.awaitService(t, "planned switch", start, takeoverLimit)
}

// switchWhileWaiting closes the requester's node on requests that wait for the holder, which waits for its standby.
func (s *suite) switchWhileWaiting(t *testing.T, p *pair) {
	s.awaitPaired(t, p)
	frozen := s.awaitPaired(t, s.holder).other
	frozen.signal(t, syscall.SIGSTOP)
	defer frozen.signal(t, syscall.SIGCONT)
	s.switchHosts(t, p)
}

// awaitRole moves the Raft leadership until a pair's active host has it, or does not, and returns that host.
func (s *suite) awaitRole(t *testing.T, p *pair, leads bool) *host {
	for {
		switch active, leader := s.awaitPaired(t, p), s.leader(t); {
		case (leader == p) == leads:
			return active
		case leader != nil:
			s.switchHosts(t, leader)
		default:
			s.forceElection(t)
		}
	}
}

// forceElection suspends the observer until another voter leads.
func (c *cluster) forceElection(t *testing.T) {
	term := c.metric(t, demodata.Weijian, "raft_term")
	check(t, c.Signal(observer, syscall.SIGSTOP))
	wait.Until(t, "a new term begins", func() bool { return c.metric(t, demodata.Weijian, "raft_term") != term })
	check(t, c.Signal(observer, syscall.SIGCONT))
	wait.Until(t, "the observer follows", func() bool { return c.metric(t, observer, "raft_term") != term })
}

func (s *suite) freezeStandby(t *testing.T, p *pair) {
	standby := s.awaitPaired(t, p).other
	s.burst()
	standby.signal(t, syscall.SIGSTOP)
	s.awaitService(t, "frozen standby", time.Now(), lostStandbyLimit)
	standby.signal(t, syscall.SIGCONT)
	if s.awaitPaired(t, p) == standby {
		t.Fatal("the standby has taken over although it had missed writes")
	}
}

func (s *suite) restartBoth(sig syscall.Signal) func(*testing.T, *pair) {
	return func(t *testing.T, p *pair) {
		s.awaitPaired(t, p)
		s.burst()
		start := time.Now()
		for _, h := range p.hosts {
			h.signal(t, sig)
		}
		for _, h := range p.hosts {
			h.awaitExit(t)
			h.start(t)
		}
		s.awaitService(t, "restart", start, takeoverLimit)
	}
}

// revokeAndFailOver makes four changes at the holder that a takeover must not undo.
func (s *suite) revokeAndFailOver(t *testing.T, p *pair) {
	active := s.awaitPaired(t, p)
	checks := []func() error{s.rotateKey(t, active), s.eraseDetail(t, active), s.withdrawItem(t, active),
		s.revokeToken(t, active)}
	active = s.awaitPaired(t, p)
	active.kill(t)
	killed := time.Now()
	active.loseDisk(t)
	s.awaitTakeover(t, p, active.other, killed)
	for _, holds := range checks {
		check(t, holds())
		s.acknowledged(holds)
	}
	active.replace(t)
}

// rotateKey adds a master key, and stores a licence under it.
func (s *suite) rotateKey(t *testing.T, h *host) (holds func() error) {
	run(t, filepath.Join(s.bin, "xinqiao"), "keyring", "rotate", "--local",
		"--keyring", filepath.Join(h.dir, "keys.xq"), "--passphrase-file", filepath.Join(h.dir, "passphrase"))
	keys := func(_ context.Context, h *host) ([]byte, error) { return os.ReadFile(filepath.Join(h.dir, "keys.xq")) }
	rotated, readBack := must(keys(t.Context(), h))(t), must(s.issueWithAttachment())(t)
	return func() error {
		got, err := call(s.load, s.holder, keys)
		return errors.Join(expect("the keyring has the new key", bytes.Equal(got, rotated), true, err), readBack())
	}
}

// withdrawItem publishes an item that the load does not need, and withdraws it.
func (s *suite) withdrawItem(t *testing.T, h *host) (holds func() error) {
	extra := demodata.Catalogue(holder)[0]
	extra.Item = exchange.Item(fmt.Sprint("civil/withdrawn-", s.random.Uint32())) // that of an earlier trial is held
	publish := func(ctx context.Context, h *host) (admin.CatalogueChange, error) {
		return admin.PublishCatalogue().Call(ctx, h.socket, admin.None{})
	}
	listed := func(want bool) error {
		items, err := call(s.load, s.holder, func(ctx context.Context, h *host) ([]exchange.CatalogueItem, error) {
			return h.api.Catalogue(ctx, string(extra.Item))
		})
		return expect("the item is in the catalogue", len(items) > 0, want, err)
	}
	for i, items := range [][]exchange.CatalogueItem{append(demodata.Catalogue(holder), extra),
		demodata.Catalogue(holder)} {
		check(t, durable.WriteFile(filepath.Join(h.dir, "catalogue.json"), must(json.Marshal(items))(t)))
		must(publish(t.Context(), h))(t)
		check(t, listed(i == 0))
	}
	return func() error {
		withdrawn := listed(false)
		change, err := call(s.load, s.holder, publish)
		return errors.Join(withdrawn, expect("items that the catalogue file brings back", len(change.Added), 0, err))
	}
}

// revokeToken admits a system, and removes it.
func (s *suite) revokeToken(t *testing.T, h *host) (holds func() error) {
	const systems = "\nsystems:\n"
	token := client.NewKey()
	withKiosk := fmt.Sprintf("%s- {name: kiosk, token_sm3: \"%x\", scopes: [catalogue], expires: %q}\n", systems,
		gm.Emmansun().Sum([]byte(token)), time.Now().Add(24*time.Hour).Format(time.RFC3339))
	use := func(ctx context.Context, h *host) ([]exchange.CatalogueItem, error) {
		return client.New(h.URL, s.roots, token).Once().Catalogue(ctx, "")
	}
	replaceInFile(t, h.Config, systems, withKiosk)
	must(admin.ReloadSystems().Call(t.Context(), h.socket, admin.None{}))(t)
	must(call(s.load, s.holder, use))(t)
	replaceInFile(t, h.Config, withKiosk, systems)
	must(admin.ReloadSystems().Call(t.Context(), h.socket, admin.None{}))(t)
	return func() error {
		if _, err := call(s.load, s.holder, use); !exchange.Is(err, exchange.Unauthenticated) {
			return errors.Join(errors.New("the revoked token is not rejected"), err)
		}
		return nil
	}
}

// promote loses the holder's active host after its standby. That loses writes by design, so the load pauses and the
// trial makes the only ones.
func (s *suite) promote(t *testing.T, p *pair) {
	s.stop()
	active := s.awaitPaired(t, p)
	standby, q := active.other, must(s.register(s.newConsent()))(t)
	standby.kill(t)
	check(t, s.askAndKeep(q)) // the holder recovers the detail from the requester
	lost := must(s.revoke(must(s.issue(s.newLicence()))(t)))(t)
	active.kill(t)
	active.loseDisk(t)
	standby.start(t)
	standby.checkNoTakeover(t)
	for _, accept := range []bool{false, true} {
		got := must(admin.Promote().Call(t.Context(), standby.socket, accept))(t)
		if l := got.Losses; got.Promoted != accept || l.ResponsesServed != 1 || len(l.Lost) != 1 ||
			l.Lost[0].ID != lost.Material {
			t.Fatalf("accept=%t: got %+v, want one response and licence %s lost", accept, got, lost.Material)
		}
	}
	s.awaitService(t, "promotion", time.Now(), takeoverLimit)
	for _, hold := range must(admin.ListRestoreHolds().Call(t.Context(), standby.socket, admin.None{}))(t) {
		must(admin.ConfirmRestoreHold().Call(t.Context(), standby.socket, hold.Name))(t)
	}
	active.replaceFromSnapshot(t)
	s.start()
}
