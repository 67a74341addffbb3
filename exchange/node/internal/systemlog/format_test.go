package systemlog

import (
	"testing"

	"xinqiao/crypto/canon/golden"
	"xinqiao/exchange/api"
)

func TestFormat(t *testing.T) {
	golden.Value(t, "snapshot", snapshot{Time: 1_800_000_000_000, Systems: []system{{Name: "counter",
		Credentials: []string{"token"}, Tag: [8]byte{1, 2, 3, 4, 5, 6, 7, 8}, Scopes: []api.Scope{api.ScopeExchange},
		Expires: 1_900_000_000, Rate: 50, Unit: "township-1"}}})
	golden.Whole(t, "narrowing", narrowing{Version: 3, Systems: []rights{{Name: "counter", Token: fingerprint{1},
		Key: fingerprint{2}, Certificates: []fingerprint{{3}}, Gateways: []string{"10.0.0.1"},
		Scopes: []string{"exchange"}, Expires: 1_900_000_000, Rate: 50, Unit: "township-1", Reinstated: 2}}})
	golden.Value(t, "narrowed-snapshot", snapshot{Time: 1_800_000_000_000, Narrowing: narrowing{Version: 3}})
}
