package decision

import (
	"testing"

	"xinqiao/crypto/cert"
	"xinqiao/exchange"
)

func TestCertifies(t *testing.T) {
	t.Parallel()
	firm := exchange.Subject{Kind: exchange.Organisation, ID: "91990100MA0000001X"}
	for id, want := range map[string]bool{firm.ID: true, "MA0000001": true, "MA000000-1": true,
		"MA0000002": false, "91990200MA0000001X": false, "": false} {
		if got := certifies(cert.Person{Organisation: true, ID: id}, firm); got != want {
			t.Errorf("%q: %t, want %t", id, got, want)
		}
	}
	if certifies(cert.Person{ID: firm.ID}, firm) {
		t.Error("a person's certificate counts for an organisation")
	}
}
