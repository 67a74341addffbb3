package provide

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
)

func TestSignersSeeEndpoints(t *testing.T) {
	t.Parallel()
	signed := func(name, template string) governance.Endpoint {
		return governance.EndpointOf(gm.Emmansun(), exchange.Endpoint{Name: name, Holder: "minzheng", Item: "civil/x",
			Fields: []exchange.EndpointField{{Field: "status", Mode: exchange.Value}}, Purpose: "housing",
			Matter: "007", Basis: "consent", Allowed: template})
	}
	var out strings.Builder
	cmd := &cobra.Command{}
	cmd.SetContext(t.Context())
	showEndpoints(cmd, &out, []governance.Endpoint{signed("gone", ""), signed("old", "a"), signed("same", "")},
		[]governance.Endpoint{signed("new", ""), signed("old", "b"), signed("same", "")})
	for _, want := range []string{"- endpoint gone", "~ endpoint old", "The templates of old have changed",
		"+ endpoint new: civil/x from minzheng; fields status (value); purpose housing; matter 007; " +
			"legal basis consent\n"} {
		if !strings.Contains(out.String(), want) || strings.Contains(out.String(), "same") {
			t.Errorf("want %q, and no unchanged endpoint, in\n%s", want, &out)
		}
	}
}
