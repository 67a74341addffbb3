package systemlog

import (
	"testing"

	"xinqiao/crypto/canon/golden"
	"xinqiao/exchange/api"
)

func TestFormat(t *testing.T) {
	golden.Whole(t, "snapshot", snapshot{Time: 1_800_000_000_000, Systems: []system{{Name: "counter",
		Credentials: []string{"token"}, Tag: [8]byte{1, 2, 3, 4, 5, 6, 7, 8}, Scopes: []api.Scope{api.ScopeExchange},
		Expires: 1_900_000_000, Rate: 50, Unit: "township-1"}}})
}
