package ledger

import (
	"errors"
	"sync"
	"testing"
	"testing/synctest"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
)

// withTwoHosts runs test with zhujian's hosts paired. The first is active.
func withTwoHosts(t *testing.T, test func(t *testing.T, w *world, first, second *node, paired Roles)) {
	inWorld(t, worldConfig{}, func(t *testing.T, w *world) {
		first := w.node("zhujian")
		paired, err := SetRoles(t.Context(), first.Ledger, Roles{}, Roles{Active: FirstHost, Session: 7})
		if err != nil {
			t.Fatal(err)
		}
		w.settle()
		second := w.open("zhujian", first.storage.(*memStorage).clone(), func(c *Config) { c.Host = SecondHost })
		defer second.Close()
		w.mu.Lock()
		w.nodes["zhujian/2"] = second
		w.mu.Unlock()
		test(t, w, first, second, paired)
	})
}

func (n *node) cosignHead() error {
	root, err := n.Root(n.Size())
	if err == nil {
		_, err = n.Cosign(n.world.t.Context(), n.Size(), root)
	}
	return err
}

// The old host has signed a frame when it is cut off, and learns of the takeover later. In the control it takes itself
// for the new host, which switches the fence off.
func TestFence(t *testing.T) {
	t.Parallel()
	for name, fenced := range map[string]bool{"on": true, "control": false} {
		t.Run(name, func(t *testing.T) {
			withTwoHosts(t, func(t *testing.T, w *world, old, standby *node, paired Roles) {
				if _, err := standby.ack("early"); !errors.Is(err, ErrFenced) || standby.cosignHead() == nil {
					t.Errorf("the standby signs: %v", err)
				}
				w.setCut("zhujian", true)
				var writer sync.WaitGroup
				var writeErr error
				writer.Go(func() { _, writeErr = old.ack("late") })
				synctest.Wait()
				if _, err := SetRoles(t.Context(), standby.Ledger, paired, Roles{Active: SecondHost}); err != nil {
					t.Fatal(err)
				}
				if !fenced {
					old.mu.Lock()
					old.cfg.Host = SecondHost
					old.mu.Unlock()
				}
				w.setCut("zhujian", false)
				writer.Wait()
				_, committed, _ := w.leader().Lookup("zhujian", label("late"))
				if committed == fenced || errors.Is(writeErr, ErrFenced) != fenced {
					t.Errorf("the old host's entry: committed is %t, %v", committed, writeErr)
				}
				if err := old.cosignHead(); errors.Is(err, ErrFenced) != fenced {
					t.Errorf("the old host's cosignature: %v", err)
				}
				if _, err := standby.ack("new"); err != nil || standby.cosignHead() != nil {
					t.Errorf("the new host does not sign: %v", err)
				}
			})
		})
	}
}

func TestOneOfTwoRivalChangesCommits(t *testing.T) {
	t.Parallel()
	for _, winner := range []Host{FirstHost, SecondHost} {
		withTwoHosts(t, func(t *testing.T, w *world, first, second *node, paired Roles) {
			hosts, size := map[Host]*node{FirstHost: first, SecondHost: second}, first.Size()
			gate := make(chan struct{})
			w.setFate(func(exchange.Dept, []byte) fate { <-gate; return commits })
			lost := make(chan error)
			go func() {
				_, err := SetRoles(t.Context(), hosts[winner.Other()].Ledger, paired, Roles{Active: winner.Other()})
				lost <- err
			}()
			synctest.Wait()
			w.setFate(nil)
			got, err := SetRoles(t.Context(), hosts[winner].Ledger, paired, Roles{Active: winner})
			close(gate)
			want := Roles{Active: winner, Version: size + 1, Since: size + 1}
			if winner == FirstHost {
				want.Since = paired.Version
			}
			if loser := <-lost; err != nil || got != want || !errors.Is(loser, ErrFenced) || first.Size() != size+1 {
				t.Errorf("host %d: got %+v, %v; the rival got %v; %d entries",
					winner, got, err, loser, first.Size()-size)
			}
			w.settle()
			stored := w.restart("zhujian", first.storage.(*memStorage).clone())
			if stored.AppliedRoles("zhujian") != want {
				t.Errorf("after a restart: %+v", stored.AppliedRoles("zhujian"))
			}
		})
	}
}

func TestMalformedHostFacts(t *testing.T) {
	for name, spoil := range map[string]func(*FactChange){
		"third host": func(c *FactChange) { c.Content = canon.MustMarshal(Roles{Active: 3}) },
		"withdrawn":  func(c *FactChange) { c.Action, c.Content = Withdraw, nil },
		"expiring":   func(c *FactChange) { c.NotAfter = 1 },
	} {
		c := Roles{}.Replace("zhujian", Roles{Active: FirstHost})
		if spoil(c); !errors.Is(c.check(), ErrFormat) {
			t.Errorf("%s is accepted", name)
		}
	}
}
