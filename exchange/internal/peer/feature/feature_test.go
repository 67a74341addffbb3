package feature

import (
	"context"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/peer"
	"xinqiao/ledger"
)

func TestCheck(t *testing.T) {
	members := []Support{
		{Department: "minzheng", Version: "0.3.0", Features: []ledger.Feature{"first", "second"}},
		{Department: "zhujian", Version: "0.2.0", Features: []ledger.Feature{"first"}},
		{Department: "gongan", Version: "0.1.0"},
		{Department: "renshe", Error: "connection refused"},
	}
	if err := Check(members[:2], "first"); err != nil {
		t.Errorf("a feature that all support: %v", err)
	}
	if err := Check(members); err != nil {
		t.Errorf("no feature: %v", err)
	}
	err := Check(members, "first", "second")
	const want = "cannot enable features: zhujian runs version 0.2.0, which lacks second; " +
		"gongan runs version 0.1.0, which lacks first, second; renshe is unreachable"
	if !exchange.Is(err, exchange.Conflict) || exchange.AsError(err).Msg != want {
		t.Errorf("got %v, want a conflict: %s", err, want)
	}
}

func TestCheckRefusesOnlyStandbysKnownToBeTooOld(t *testing.T) {
	check := func(standby Support) error {
		return Check([]Support{{Department: "aa", Features: ledger.Features(), Standby: &standby}}, ledger.Feature06)
	}
	const want = "the other host of aa runs version 0.5.0, which lacks 0.6"
	if err := check(Support{Version: "0.5.0"}); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %s", err, want)
	}
	if err := check(Support{Error: "no route"}); err != nil {
		t.Errorf("with an unreachable standby: %v", err)
	}
}

// featureless responds to Status, and has no route for its features.
type featureless struct{}

func (featureless) Status(_ context.Context, dept exchange.Dept) (peer.Status, error) {
	return peer.Status{Dept: dept}, nil
}

func (featureless) Features(context.Context, exchange.Dept) ([]ledger.Feature, error) {
	return nil, &exchange.Error{Kind: exchange.NotFound, Msg: "no such route"}
}

func TestNodeThatListsNoFeaturesBlocks(t *testing.T) {
	t.Parallel()
	members := Survey(t.Context(), featureless{}, "minzheng", []exchange.Dept{"minzheng", "gongan"})
	if err := Check(members, ledger.Features()...); err == nil || !strings.Contains(err.Error(), "gongan") {
		t.Errorf("got %v", err)
	}
}
