package verify

import (
	"testing"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/cert"
	"xinqiao/exchange"
	"xinqiao/ledger"
)

// Leaving out a member's first entry must not keep it pending once other members have gone.
func TestPendingMemberCountsAfterAWithdrawal(t *testing.T) {
	t.Parallel()
	g := newGrowing(t)
	g.depts["renshe"] = g.admit(t, "renshe", cert.Signing)
	pending := g.certs("renshe")
	pending.Content = canon.MustMarshal(ledger.Certs{Sign: g.depts["renshe"].DER, Pending: true})
	g.commit(exchange.Authority, membership("renshe", ledger.Set), pending)
	g.cosign("gongan", "minzheng")
	if _, err := Run(g.export(nil, "gongan", "renshe"), g.first, nil); err == nil {
		t.Error("a pending member counts towards the quorum")
	}
	started := g.commit("renshe", g.certs("renshe"))
	if index, waiting := g.tracker.Unapproved(); !waiting || index != started {
		t.Error("the earlier witnesses need not approve the new one")
	}
	g.commit(exchange.Authority, membership("minzheng", ledger.Withdraw), membership("zhujian", ledger.Withdraw))
	g.cosign("gongan", "minzheng", "renshe")
	if _, err := Run(g.export(nil, "gongan", "renshe"), g.first, nil); err != nil {
		t.Error(err)
	}
	if _, err := Run(g.export(withoutLeaves(started), "gongan"), g.first, nil); err == nil {
		t.Error("one of two witnesses is a quorum")
	}
}
