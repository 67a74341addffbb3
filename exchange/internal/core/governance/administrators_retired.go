package governance

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

// A full list of administrators retires those whom nothing in force needs. The membership keeps only a hash of them,
// and the snapshot must open that hash, so no node can have a retired key enrolled again by leaving it out.

// usualAdministrators leaves room for two new signers: a department that has lost both cannot sign its bundles again,
// which is what lets it retire anybody.
const usualAdministrators = exchange.MaxAdministrators - 2

func errListFull() error {
	return exchange.Errorf("the list of administrators is full: sign and publish the rules, restrictions, roster and " +
		"matters again, so that those who have left can be retired from it")
}

func retiredHash(retired []exchange.Administrator) string {
	if len(retired) == 0 {
		return ""
	}
	sorted := slices.SortedFunc(slices.Values(retired),
		func(a, b exchange.Administrator) int { return cmp.Compare(a.Key, b.Key) })
	sum := gm.Emmansun().Sum(gm.Preimage("xinqiao/retired-administrators/v1", canon.MustMarshal(sorted)))
	return fmt.Sprintf("%x", sum[:])
}

// mayRetire reports whether the ledger has a as having left before every bundle in force was published.
func (m SnapshotMember) mayRetire(a exchange.Administrator, now time.Time) bool {
	return a.Until != 0 && a.Until <= min(m.RetireBefore, now.Unix()) && slices.Contains(m.Administrators, a)
}

// retire shortens a list that is too long.
func (m SnapshotMember) retire(list []exchange.Administrator, now time.Time) []exchange.Administrator {
	if len(list) <= usualAdministrators {
		return list
	}
	return slices.DeleteFunc(list, func(a exchange.Administrator) bool { return m.mayRetire(a, now) })
}

// retiring returns the administrators whom the next list lacks.
func (m SnapshotMember) retiring(next []exchange.Administrator) []exchange.Administrator {
	return slices.DeleteFunc(slices.Clone(m.Administrators), func(a exchange.Administrator) bool {
		return slices.ContainsFunc(next, func(b exchange.Administrator) bool { return b.Key == a.Key })
	})
}

// checkNext refuses a list that cannot follow the present one.
func (m SnapshotMember) checkNext(next []exchange.Administrator, now time.Time) error {
	if retiredHash(m.Retired) != m.RetiredHash {
		return exchange.Errorf("the snapshot lacks retired administrators of %s: export it with xinqiao member list",
			m.Department)
	}
	retired := slices.DeleteFunc(m.retiring(next), func(a exchange.Administrator) bool { return !m.mayRetire(a, now) })
	for _, a := range slices.Concat(m.Retired, retired) {
		if slices.ContainsFunc(next, func(b exchange.Administrator) bool { return b.Key == a.Key || b.ID == a.ID }) {
			return exchange.Errorf("%w: the key and ID of %s are retired: use new ones",
				exchange.ErrAdministrators, a.ID)
		}
	}
	if err := exchange.KeepAdministrators(m.Administrators, slices.Concat(next, retired)); err != nil {
		return err
	}
	if len(next) > exchange.MaxAdministrators {
		return errListFull()
	}
	return exchange.CheckAdministrators(next, now)
}
