//go:build long

package command

import (
	"encoding/json"
	"fmt"
	"strings"

	"xinqiao/exchange/testkit/wait"
)

// addEndpoint configures an endpoint for the holder's item at the requester's only system.
func (s *agingSite) addEndpoint() {
	const scopes = "  scopes: [exchange,"
	const endpoint = `  endpoints: [{name: marriage, holder: holder, item: civil/marriage, purpose: housing,
    fields: [{field: status, mode: value}], matter: "000000000001", basis: consent}]
`
	s.write("requester/node.yaml", strings.Replace(s.read("requester/node.yaml"), scopes, endpoint+scopes, 1))
}

// requesterSees waits until the requester's doctor has a result for its endpoint and its grant, and until doctor and
// the catalogue describe the holder's data with a text.
func (s *agingSite) requesterSees(result, text string) {
	s.Helper()
	wait.For(s, "the requester sees "+text, func() error {
		out, _ := s.try("doctor --config requester/node.yaml -o json") // other checks may fail
		var rows []doctorRow
		s.check(json.Unmarshal([]byte(out), &rows))
		found := 0
		for _, r := range rows {
			if r.Check != "endpoint" && r.Check != "holder holder" {
				continue
			}
			if r.State+" "+string(r.Reason) != result || !strings.Contains(r.Value, text) {
				return fmt.Errorf("doctor: %+v", r)
			}
			found++
		}
		if found != 2 {
			return fmt.Errorf("doctor lacks the endpoint or the grant:\n%s", out)
		}
		shown := s.run("catalogue show civil/marriage --config requester/node.yaml --lang en")
		listed := s.run("catalogue list --config requester/node.yaml --lang en")
		state, _, _ := strings.Cut(text, ";")
		if !strings.Contains(shown, text) || !strings.Contains(listed, state) {
			return fmt.Errorf("the catalogue:\n%s%s", shown, listed)
		}
		return nil
	})
}
