package governance

import (
	"testing"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/policy/rule"
)

func TestDecodeSystemsRefusesMisleadingEndpoints(t *testing.T) {
	t.Parallel()
	for name, second := range map[string]exchange.Endpoint{
		"":             {Name: "b", Fields: []exchange.EndpointField{{Mode: exchange.Value}}, Allowed: "<r>\n</r>"},
		"twice":        {Name: "a"},
		"in the name":  {Name: "b\r"},
		"in a field":   {Name: "b", Fields: []exchange.EndpointField{{Predicate: "\x1b[2K"}}},
		"in a statute": {Name: "b", Statutes: []exchange.Statute{{Duty: "\u202e"}}},
		"in a param":   {Name: "b", Params: exchange.Params{"year": "\n"}},
	} {
		endpoints := []Endpoint{{Config: exchange.Endpoint{Name: "a"}}, EndpointOf(gm.Emmansun(), second)}
		file := canon.MustMarshal([]System{{Name: "counter", Endpoints: endpoints}})
		if _, err := DecodeSystems(map[string][]byte{rule.SystemsFile: file}); (err == nil) != (name == "") {
			t.Errorf("%q: %v", name, err)
		}
	}
}
