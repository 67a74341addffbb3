package broker

import (
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

func TestGrantsOfADepartment(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		w.ok(w.sites[holder].ledger.Read(t.Context(), func(v *ledger.View) error {
			for dept, party := range map[exchange.Dept]bool{holder: true, asker: true, "nobody": false} {
				want := slices.DeleteFunc(v.AllGrants(), func(f *ledger.Fact) bool {
					return f.Provider != dept && f.Grantee != dept
				})
				got := v.GrantsOf(dept)
				slices.SortFunc(got, func(a, b *ledger.Fact) int { return strings.Compare(a.Key, b.Key) })
				if !slices.Equal(got, want) || party != (len(got) > 0) {
					t.Errorf("%s has %d grants, want %d", dept, len(got), len(want))
				}
			}
			return nil
		}))
	})
}

// A withdrawn grant that has left memory still gives a denial its reason.
func TestDenialNamesAGrantOnDisk(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		held := func() (list []*ledger.Fact) {
			w.ok(w.sites[holder].ledger.Read(t.Context(), func(v *ledger.View) error {
				list = v.AllGrants()
				return nil
			}))
			return slices.DeleteFunc(list, func(f *ledger.Fact) bool {
				return f.Provider != holder || f.Grantee != asker
			})
		}
		for i, f := range held() {
			w.publish(holder, ledger.FactChange{Type: ledger.FactGrant, Key: f.Key, Action: ledger.Withdraw,
				Provider: holder, Grantee: asker})
			g := authority.Grant{Suite: gm.Suite, ID: authority.ID{1, byte(i)}, Provider: holder, Requester: other,
				Class: marriage.Class(), Scenario: "test", Basis: "test", NotBefore: w.base.Unix(),
				NotAfter: w.base.Add(time.Hour).Unix(), Items: []policy.GrantItem{{Item: marriage,
					Purposes: []exchange.Purpose{purpose},
					Views:    []exchange.View{{Field: "photo", Mode: exchange.Exists}}}}}
			w.publish(holder, ledger.FactChange{Type: ledger.FactGrant, Key: ledger.ID(g.ID).String(),
				Action:   ledger.Set,
				Provider: holder, Grantee: other, NotBefore: g.NotBefore, NotAfter: g.NotAfter,
				Content: must[[]byte](t)(g.Encode())})
		}
		if n := len(held()); n > 0 {
			t.Fatalf("%d withdrawn grants have kept their slots", n)
		}
		got := must[exchange.Answer](t)(w.askWith("k", question(w.consent(5))))
		if !slices.ContainsFunc(got.Reasons, func(r exchange.Reason) bool {
			return r.Code == exchange.DenyNoGrant && r.Detail == "withdrawn"
		}) {
			t.Errorf("%v because of %v", got.Outcome, got.Reasons)
		}
	})
}
