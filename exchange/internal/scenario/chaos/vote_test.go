//go:build long

package chaos

import (
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/ledger"
)

// replace has the authority give a department's vote to another, and returns once the
// others' configuration says so.
func (c *cluster) replace(lost, next exchange.Dept) error {
	var f founding
	if err := readJSON(filepath.Join(c.dir, "founding.json"), &f); err != nil {
		return err
	}
	authority, err := keyring.Open(filepath.Join(c.dir, string(exchange.Authority), "keys.xq"), []byte("chaos"), gm.Emmansun())
	if err != nil {
		return err
	}
	c.moved = append(c.moved, lost, next)
	prev := f.Genesis[0]
	for i, d := range []exchange.Dept{next, lost} {
		p := f.Places[d]
		change := ledger.FactChange{Type: ledger.FactMember, Key: string(d), Action: ledger.Set, Replaces: f.version(d),
			Content: canon.MustMarshal(ledger.Member{Name: string(d), Voter: d == next, Raft: p.Raft, Peer: p.Peer})}
		if prev, err = f.order(authority, uint64(2+i), prev, change); err != nil {
			return err
		}
		if err := c.submit(prev); err != nil {
			return err
		}
		if err := c.untilVoters(d, d == next); err != nil {
			return err
		}
	}
	return nil
}

// version returns that of the membership which the genesis gives d.
func (f *founding) version(d exchange.Dept) uint64 {
	var frame ledger.Frame
	if canon.Unmarshal(f.Genesis[0], &frame) == nil {
		for i, b := range frame.Entries {
			if e, err := ledger.DecodeEntry(b); err == nil && e.Fact.Type == ledger.FactMember && e.Fact.Key == string(d) {
				return uint64(1 + i)
			}
		}
	}
	return 0
}

// order signs the authority's frame behind prev.
func (f *founding) order(authority *keyring.Keyring, seq uint64, prev []byte, change ledger.FactChange) ([]byte, error) {
	var before ledger.Frame
	if err := canon.Unmarshal(prev, &before); err != nil {
		return nil, err
	}
	e := fact(exchange.Authority, id("order", fmt.Sprint(seq)), change)
	e.Origin = time.Now().UnixMilli()
	b, err := e.Encode()
	if err != nil {
		return nil, err
	}
	engine := gm.Emmansun()
	return ledger.NewFrame(engine, authority, origin, exchange.Authority, engine.Sum(f.AuthorityCert), seq,
		ledger.FrameHash(engine, before.Body, before.Sig), [][]byte{b})
}

// submit has a node carry a frame to the leader; a second attempt finds it there.
func (c *cluster) submit(frame []byte) error {
	err := errDown
	for deadline := time.Now().Add(30 * time.Second); err != nil && time.Now().Before(deadline); time.Sleep(100 * time.Millisecond) {
		for _, d := range c.left() {
			if err = c.nodes[d].call("Submit", frame, new(bool), 6*time.Second); err == nil {
				break
			}
		}
	}
	return err
}

// untilVoters waits until the leader counts d among the voters, or no more.
func (c *cluster) untilVoters(d exchange.Dept, want bool) error {
	for deadline := time.Now().Add(60 * time.Second); time.Now().Before(deadline); time.Sleep(100 * time.Millisecond) {
		var s State
		leader := c.leader()
		if leader != "" && c.nodes[leader].call("State", false, &s, time.Second) == nil && s.Voters[d] == want {
			return nil
		}
	}
	return errors.New("the vote of " + string(d) + " does not follow what the authority signed")
}
