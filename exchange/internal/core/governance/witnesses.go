package governance

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"xinqiao/exchange"
	"xinqiao/ledger"
)

// MinWitnesses is the smallest witness set. With fewer, a single dishonest witness could fork the ledger.
const MinWitnesses = 4

// SnapshotWitnesses is the named witness set as the ledger has it.
type SnapshotWitnesses struct {
	Version uint64          `json:"version"`
	Named   []exchange.Dept `json:"named,omitempty"` // none once the set is withdrawn
}

// NamedWitnesses returns the departments that the sharing authority has named, or nil if all members cosign.
func (s Snapshot) NamedWitnesses() []exchange.Dept {
	if s.Witnesses == nil {
		return nil
	}
	return s.Witnesses.Named
}

// NameWitnesses returns the change that limits cosigning to the departments. Without any, all members cosign again.
func (s Snapshot) NameWitnesses(depts []exchange.Dept) (ledger.FactChange, error) {
	if slices.Equal(slices.Sorted(slices.Values(depts)), s.NamedWitnesses()) {
		return ledger.FactChange{}, errors.New("nothing to sign: these are the witnesses already")
	}
	if len(depts) == 0 {
		return ledger.FactChange{Type: ledger.FactWitnesses, Key: string(exchange.Authority), Action: ledger.Withdraw}, nil
	}
	var replaces uint64
	if s.Witnesses != nil {
		replaces = s.Witnesses.Version
	}
	return ledger.NameWitnesses(depts, replaces), checkWitnesses(depts, s.ActiveMembers())
}

// checkWitnesses refuses a set that is too small or lacks a voter. A node earns its vote by cosigning, and learns from
// its own cosignatures that its disk was rolled back.
func checkWitnesses(named []exchange.Dept, members map[exchange.Dept]ledger.Member) error {
	for i, dept := range named {
		if _, ok := members[dept]; !ok {
			return fmt.Errorf("%q is not a member", dept)
		}
		if slices.Contains(named[:i], dept) {
			return fmt.Errorf("%s is named twice", dept)
		}
	}
	for _, dept := range slices.Sorted(maps.Keys(members)) {
		if members[dept].Voter && !slices.Contains(named, dept) {
			return fmt.Errorf("%s is a voter, so it must be a witness", dept)
		}
	}
	if len(named) < MinWitnesses {
		return fmt.Errorf("%d witnesses: want at least %d", len(named), MinWitnesses)
	}
	return nil
}
