package loads

import (
	"slices"
	"strings"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

// Provisions are what a contract says, each as SETTING or SETTING=VALUE. The ledger has only a contract's hash, which
// does not show that an older contract was edited again.
type Provisions struct {
	All    []string
	Limits []string // those of All that keep rows or data from counting
}

// A ContractHistory is what the contracts of an item have said since this node began to note them.
type ContractHistory struct {
	Contract gm.Digest `cbor:"1,keyasint"`
	Current  []string  `cbor:"2,keyasint,omitempty"`
	Former   []string  `cbor:"3,keyasint,omitempty"` // what only earlier contracts have said
	Added    []string  `cbor:"4,keyasint,omitempty"` // the current limits that an earlier contract has lacked
}

func historyKey(item exchange.Item) []byte { return []byte("contract-history/" + item) }

// without returns the provisions of a list that others lacks.
func without(list, others []string) []string {
	others = slices.Sorted(slices.Values(others))
	return slices.DeleteFunc(slices.Clone(list), func(p string) bool {
		_, found := slices.BinarySearch(others, p)
		return found
	})
}

// noteProvisions adds the contract in use to an item's history.
func (r *Recorder) noteProvisions(item exchange.Item, contract gm.Digest) error {
	h, found, err := r.Earlier.Get(historyKey(item))
	now, configured := r.Sources.Provisions(item, contract)
	if err != nil || !configured || found && h.Contract == contract {
		return err
	}
	next := ContractHistory{Contract: contract, Current: now.All}
	if found {
		next.Former = without(slices.Concat(h.Former, h.Current), now.All)
		next.Added = without(now.Limits, without(h.Current, h.Added))
	}
	return r.Earlier.Put(historyKey(item), next)
}

// BringsBack names the settings in which a configured contract undoes a later one: those that get back a value, and
// those that lose a limit.
func (r *Recorder) BringsBack(item exchange.Item, contract gm.Digest) ([]string, error) {
	h, _, err := r.Earlier.Get(historyKey(item))
	next, configured := r.Sources.Provisions(item, contract)
	if err != nil || !configured {
		return nil, err
	}
	returning := without(next.All, without(next.All, h.Former))
	var settings []string
	for _, p := range slices.Concat(returning, without(h.Added, next.All)) {
		setting, _, _ := strings.Cut(p, "=")
		settings = append(settings, setting)
	}
	slices.Sort(settings)
	return slices.Compact(settings), nil
}
