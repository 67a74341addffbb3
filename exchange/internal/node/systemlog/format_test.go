package systemlog

import (
	"testing"

	"xinqiao/crypto/canon/golden"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/server"
)

func TestFormat(t *testing.T) {
	golden.Value(t, "snapshot", snapshot{Time: 1_800_000_000_000, Systems: []system{{Name: "counter",
		Credentials: []string{"token"}, Tag: [8]byte{1, 2, 3, 4, 5, 6, 7, 8}, Scopes: []server.Scope{server.ScopeExchange},
		Expires: 1_900_000_000, Rate: 50, Unit: "township-1"}}})
	golden.Value(t, "narrowing", narrowing{Version: 3,
		Systems: []governance.System{{Name: "counter", Token: governance.Fingerprint{1},
			Key: governance.Fingerprint{2}, Certificates: []governance.Fingerprint{{3}}, Gateways: []string{"10.0.0.1"},
			Scopes: []string{"exchange"}, Expires: 1_900_000_000, Rate: 50, Unit: "township-1", Reinstated: 2}}})
	golden.Value(t, "narrowed-snapshot", snapshot{Time: 1_800_000_000_000, Narrowing: narrowing{Version: 3}})
	config := exchange.Endpoint{Name: "old", Holder: "minzheng", Item: "civil/marriage", Purpose: "housing",
		Fields: []exchange.EndpointField{{Field: "born", Mode: exchange.Predicate, Predicate: "adult", As: "cn"}},
		Matter: "007", Basis: "statutory_duty", Statutes: []exchange.Statute{{Act: "a", Article: "7", Duty: "d"}},
		About: exchange.Person, Params: exchange.Params{"year": "2025"}, Request: "1", Allowed: "2", NoRecord: "3",
		Error: "4", ErrorAt: "5", Encoding: "gbk"}
	golden.Value(t, "endpoint-snapshot", snapshot{Narrowing: narrowing{Version: 3, Endpoints: []string{"counter/gone"}},
		Systems: []system{{Name: "counter", Endpoints: []endpointTag{tagOf(config)}}}})
	golden.Value(t, "signed-endpoint",
		governance.System{Name: "counter", Endpoints: []governance.Endpoint{governance.EndpointOf(gm.Emmansun(),
			config)}})
}
