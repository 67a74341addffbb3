package cluster

import (
	"testing"

	"xinqiao/exchange"
)

// TestByzantineUnsignedVoter: a head is cosigned only while everybody who votes is
// signed as a voter, or was until a moment ago. That every node sees who votes is
// TestByzantineShillVoter's in ledger/replica.
func TestByzantineUnsignedVoter(t *testing.T) {
	t.Parallel()
	leaving := func(d exchange.Dept) bool { return d == "renshe" }
	for _, c := range []struct {
		unsigned []exchange.Dept
		refused  bool
	}{
		{nil, false},
		{[]exchange.Dept{"renshe"}, false},
		{[]exchange.Dept{"shill"}, true},
		{[]exchange.Dept{"renshe", "shill"}, true},
	} {
		err := refuseUnsigned(c.unsigned, leaving)
		if (exchange.KindOf(err) == exchange.Integrity) != c.refused || (err != nil) != c.refused {
			t.Errorf("%v vote unsigned: %v", c.unsigned, err)
		}
	}
}
