package offline

import (
	"strings"
	"testing"
)

func TestOnlyTheLegacySignerAllowsEval(t *testing.T) {
	for _, p := range []Page{Signer, Verify} {
		if got := policy(p, "", ""); strings.Contains(got, "'unsafe-eval'") {
			t.Errorf("%s has the policy %s", p, got)
		}
	}
	want := strings.Replace(policy(Signer, "", ""), "'wasm-unsafe-eval'", "'unsafe-eval'", 1)
	if got := policy(LegacySigner, "", ""); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
