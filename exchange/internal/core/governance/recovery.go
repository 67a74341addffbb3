package governance

import (
	"errors"
	"fmt"
	"slices"

	"xinqiao/exchange"
	"xinqiao/ledger"
)

// Errors of recovering a ledger that has lost the majority of its voters.
var (
	// ErrRecovery: this is not a recovery that the authority has signed for this node.
	ErrRecovery = errors.New("not a recovery that the authority signed for this node")
	// ErrRecoveryOld: the ledger has moved on since it was signed, or too much time
	// has passed.
	ErrRecoveryOld = errors.New("the recovery file is out of date")
	// ErrLedgerShort: this node lacks what the recovery goes on from, or holds another
	// ledger.
	ErrLedgerShort = errors.New("this node lacks the ledger entries that the recovery starts from")
	// ErrNotLost: there is no need, somebody who is called lost answers or the voters
	// that are left are a majority.
	ErrNotLost = errors.New("the majority is not lost")
)

// SnapshotNode is what the node that gives a snapshot has of the ledger: from it the
// authority sees which of several can go on when the majority is lost.
type SnapshotNode struct {
	Department exchange.Dept `json:"department"`
	Leader     exchange.Dept `json:"leader"` // that it knows, "" without one
	Size       uint64        `json:"size"`   // leaves that it has verified
	Root       string        `json:"root"`   // of the tree over them, hexadecimal
	Term       uint64        `json:"term"`   // of the last entry of its replicated log
	Index      uint64        `json:"index"`  // and its position
}

// Lost is what the authority decides about voters that are gone for good.
type Lost struct {
	Voters   []exchange.Dept
	Withdraw bool // they are no members any more, until they are admitted again
	Reason   string
}

// RecoveryOf chooses, from the snapshots of the nodes that are left, the one whose log
// is the most recent, and returns its snapshot and the authority's changes that let it
// go on alone. Every voter has to be lost or to have given its snapshot: one that was
// overlooked may hold what none of these has.
func RecoveryOf(snapshots []Snapshot, lost Lost) (Snapshot, []ledger.FactChange, error) {
	var none Snapshot
	if len(snapshots) == 0 {
		return none, nil, errors.New("no snapshot was given: at least one voter must survive")
	}
	slices.Sort(lost.Voters)
	lost.Voters = slices.Compact(lost.Voters)
	best, head, chain := snapshots[0], snapshots[0].Node, snapshots[0]
	left := map[exchange.Dept]bool{}
	for _, s := range snapshots {
		switch n := s.Node; {
		case s.Origin != best.Origin:
			return none, nil, fmt.Errorf("%w: the snapshots are from different ledgers, %s and %s",
				ErrRecovery, best.Origin, s.Origin)
		case n.Department == "" || n.Size == 0 || n.Index == 0:
			return none, nil, errors.New(
				"a snapshot lacks its node's name or log position: export it from an upgraded node")
		case n.Leader != "":
			return none, nil, fmt.Errorf("%w: %s still has a leader, %s", ErrNotLost, n.Department, n.Leader)
		case left[n.Department] || slices.Contains(lost.Voters, n.Department):
			return none, nil, fmt.Errorf("%w: %s has two snapshots, or has one and is listed in --lost",
				ErrNotLost, n.Department)
		}
		left[s.Node.Department] = true
		if n := s.Node; n.Term > best.Node.Term || n.Term == best.Node.Term && n.Index > best.Node.Index {
			best = s
		}
		if s.Node.Size > head.Size {
			head = s.Node
		}
		if s.Seq > chain.Seq {
			chain = s
		}
	}
	if err := majorityLost(best, left, lost.Voters); err != nil {
		return none, nil, err
	}
	if m := best.Member(best.Node.Department); !m.Active || !m.Voter {
		return none, nil, fmt.Errorf(
			"%s has the latest log but is not a voter in the ledger: investigate before signing", best.Node.Department)
	}
	root, err := digest(head.Root)
	if err != nil {
		return none, nil, err
	}
	content, err := ledger.Recovery{Node: best.Node.Department, Size: head.Size, Root: root, Term: best.Node.Term, Index: best.Node.Index,
		Lost: lost.Voters, Reason: lost.Reason}.Encode()
	if err != nil {
		return none, nil, err
	}
	changes := []ledger.FactChange{{Type: ledger.FactRecovery, Key: string(exchange.Authority), Action: ledger.Set, Replaces: chain.Recovery, Content: content}}
	for _, d := range lost.Voters {
		m := chain.Member(d)
		switch next := m.Member; {
		case m.Active && lost.Withdraw:
			changes = append(changes, ledger.FactChange{Type: ledger.FactMember, Key: string(d), Action: ledger.Withdraw})
		case m.Active && m.Voter:
			next.Voter = false
			changes = append(changes, m.Become(next))
		}
	}
	chain.Node = best.Node
	return chain, changes, nil
}

// majorityLost holds what was said to Raft's own configuration, as the node with the
// most recent log has it: by it nothing is committed any more.
func majorityLost(best Snapshot, left map[exchange.Dept]bool, lost []exchange.Dept) error {
	voters, gone := 0, 0
	for _, m := range best.Members {
		if m.Vote != Votes && m.Vote != Unsigned {
			if slices.Contains(lost, m.Department) {
				return fmt.Errorf("%w: %s is not a voter", ErrNotLost, m.Department)
			}
			continue
		}
		voters++
		switch {
		case slices.Contains(lost, m.Department):
			gone++
		case !left[m.Department]:
			return fmt.Errorf("%w: %s is a voter: pass its snapshot with --standing, or list it in --lost",
				ErrNotLost, m.Department)
		}
	}
	switch {
	case gone < len(lost):
		return fmt.Errorf("%w: not all of %v are members", ErrNotLost, lost)
	case voters-gone > voters/2:
		return fmt.Errorf("%w: of %d voters, %d remain: start them and they will elect a leader",
			ErrNotLost, voters, voters-gone)
	}
	return nil
}
