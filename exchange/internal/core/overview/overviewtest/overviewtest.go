// Package overviewtest makes the keys and signed reports of a network, for tests that need no running nodes.
package overviewtest

import (
	"encoding/hex"
	"fmt"
	"maps"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/overview"
	"xinqiao/exchange/lang"
)

// T is the part of a test that a Network uses.
type T interface {
	Helper()
	Error(...any)
	Fatal(...any)
}

// A Key is a signing key with its certificate.
type Key struct {
	keys  *keyring.Keyring
	Chain []byte
}

// A Network has members named m00, m01 and so on.
type Network struct {
	Check overview.Check // Trusted lists all members
	Keys  map[exchange.Dept]Key

	t            T
	ca           *cert.CA
	fingerprints map[exchange.Dept]string
}

// New returns a network with its own root.
func New(t T, members int) *Network {
	n := &Network{t: t, Keys: map[exchange.Dept]Key{}, fingerprints: map[exchange.Dept]string{},
		Check: overview.Check{Engine: gm.Emmansun(), Origin: "test", Challenge: overview.NewChallenge(),
			Now: time.Now()}}
	keys, err := keyring.Generate(n.Check.Engine)
	n.must(err)
	n.ca, _, err = cert.NewCA("root", keys.TLSSigner(), n.Check.Now, 48*time.Hour)
	n.must(err)
	n.Check.Root = n.ca.Root()
	for i := range members {
		dept := exchange.Dept(fmt.Sprintf("m%02d", i))
		n.Check.Trusted = append(n.Check.Trusted, dept)
		n.Keys[dept] = n.NewKey(dept)
		sum := n.Check.Engine.Sum(n.Keys[dept].Chain)
		n.fingerprints[dept] = hex.EncodeToString(sum[:])
	}
	return n
}

func (n *Network) must(err error) {
	n.t.Helper()
	if err != nil {
		n.t.Fatal(err)
	}
}

// NewKey certifies a new key for a department.
func (n *Network) NewKey(dept exchange.Dept) Key {
	keys, err := keyring.Generate(n.Check.Engine)
	n.must(err)
	chain, err := n.ca.Issue(
		cert.Request{Dept: string(dept), Usage: cert.Signing, Key: keys.SignPublic(), Lifetime: 24 * time.Hour},
		n.Check.Now)
	n.must(err)
	return Key{keys, chain}
}

// Report returns the report of a member at which all is well.
func (n *Network) Report(dept exchange.Dept) overview.Report {
	return overview.Report{Origin: n.Check.Origin, Department: dept, Challenge: n.Check.Challenge, At: n.Check.Now,
		Members: maps.Clone(n.fingerprints), Name: lang.Text{ZH: "某局"}, Version: "0.6.0", LastBackup: n.Check.Now,
		Determined: overview.Parts()}
}

// Sign signs a report with any key.
func (n *Network) Sign(r overview.Report, key Key) *overview.Signed {
	signed, err := overview.Sign(r, key.keys, key.Chain)
	if err != nil {
		n.t.Error(err) // any goroutine may sign
	}
	return &signed
}
