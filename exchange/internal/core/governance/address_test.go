package governance

import (
	"testing"

	"xinqiao/exchange"
	"xinqiao/ledger"
)

func TestCheckAddress(t *testing.T) {
	t.Parallel()
	for addr, valid := range map[string]bool{
		"10.1.0.5:7443": true, "[fd00::5]:7443": true, "node:1": true, "Node-1.gov.example.:65535": true,
		"": false, "node": false, ":7443": false, "0.0.0.0:7443": false, "[::]:7443": false, "node:0": false,
		"node:65536": false, "node:https": false, "10.1.0.300:1": false, "a b:1": false, "node：7443": false,
	} {
		if err := CheckAddress(addr); (err == nil) != valid {
			t.Errorf("%q: %v", addr, err)
		}
	}
}

func TestMergeKeepsTheNewerMembership(t *testing.T) {
	t.Parallel()
	at := func(addr string, serial uint64) Membership {
		return Membership{Members: map[exchange.Dept]ledger.Member{"aa": {Peer: addr}},
			Serials: map[exchange.Dept]uint64{"aa": serial}}
	}
	var all Membership
	for _, m := range []Membership{at("first:1", 1), at("third:1", 3), {}, at("second:1", 2)} {
		all.Merge(m)
	}
	if got := all.Members["aa"].Peer; got != "third:1" {
		t.Errorf("got %s", got)
	}
}
