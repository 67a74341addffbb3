package cert_test

import (
	"errors"
	"slices"
	"testing"
	"time"

	"xinqiao/crypto/cert"
)

func TestAcceptedChainIsStillChecked(t *testing.T) {
	t.Parallel()
	f := newForge(t)
	root, err := cert.ParseRoot(f.der)
	if err != nil {
		t.Fatal(err)
	}
	other, err := cert.ParseRoot(newForge(t).der)
	if err != nil {
		t.Fatal(err)
	}
	chain := f.sign(t, f.template(t))
	from, to, err := root.Validity(chain)
	if err != nil {
		t.Fatal(err)
	}
	changed := slices.Clone(chain)
	changed[len(changed)-1] ^= 1

	for _, step := range []struct {
		name  string
		root  *cert.Root
		chain []byte
		at    time.Time
		want  error
	}{
		{"first", root, chain, from, nil},
		{"again", root, chain, to, nil},
		{"expired", root, chain, to.Add(time.Second), cert.ErrExpired},
		{"not yet valid", root, chain, from.Add(-time.Second), cert.ErrExpired},
		{"changed signature", root, changed, from, cert.ErrForeign},
		{"another root", other, chain, from, cert.ErrForeign},
	} {
		if _, err := step.root.Verify(step.chain, step.at); !errors.Is(err, step.want) {
			t.Errorf("%s: got %v, want %v", step.name, err, step.want)
		}
	}
}
