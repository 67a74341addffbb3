package portal

import (
	"fmt"
	"testing"

	"xinqiao/exchange/internal/citizen"
)

func TestConsentsAreGroupedByCase(t *testing.T) {
	var got string
	for _, g := range (frame{}).ByCase([]citizen.Consent{
		{Grantee: "zhujian", Case: "1", Provider: "gongan"},
		{Grantee: "zhujian", Case: "2", State: citizen.ConsentActive},
		{Grantee: "renshe", Case: "1"},
		{Grantee: "zhujian", Case: "1", Provider: "shuiwu", State: citizen.ConsentActive},
	}) {
		got += fmt.Sprintf("%s %s: %d/%d; ", g.Grantee, g.Case, g.Active, len(g.Consents))
	}
	if want := "zhujian 1: 1/2; zhujian 2: 1/1; renshe 1: 0/1; "; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
