package governance

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/policy"
	"xinqiao/policy/rule"
)

// A Fingerprint is the first half of a credential's hash. It is zero if there is no such credential.
type Fingerprint [16]byte

// A System is the most that a calling system may do, as two administrators sign it. The zero System cannot call.
type System struct {
	Name string `cbor:"1,keyasint"`
	// Token is keyed, so that no member can test a guessed token against it.
	Token        Fingerprint   `cbor:"2,keyasint,omitzero"`
	Key          Fingerprint   `cbor:"3,keyasint,omitzero"`
	Certificates []Fingerprint `cbor:"4,keyasint,omitempty"`
	// Gateways may forward the certificate of a system that has no token and no key, and so can act as that system.
	Gateways []string      `cbor:"5,keyasint,omitempty"`
	Scopes   []string      `cbor:"6,keyasint,omitempty"`
	Expires  int64         `cbor:"7,keyasint,omitempty"` // Unix seconds
	Rate     int           `cbor:"8,keyasint,omitempty"`
	Unit     exchange.Unit `cbor:"9,keyasint,omitempty"`
	// Reinstated is the last version of the list that gave back something that the operator had removed.
	Reinstated uint64 `cbor:"10,keyasint,omitempty"`
	// Endpoints are in order of name.
	Endpoints []Endpoint `cbor:"11,keyasint,omitempty"`
}

// Equal reports whether two systems are signed alike.
func (s System) Equal(other System) bool {
	return bytes.Equal(canon.MustMarshal(s), canon.MustMarshal(other))
}

// SystemsByName indexes a list of systems.
func SystemsByName(list []System) map[string]System {
	named := make(map[string]System, len(list))
	for _, s := range list {
		named[s.Name] = s
	}
	return named
}

// DecodeSystems reads the files of a bundle of systems. It refuses a list that could be shown to a signer as another.
func DecodeSystems(files map[string][]byte) (list []System, err error) {
	if len(files) == 0 {
		return nil, nil
	}
	if err := canon.Unmarshal(files[rule.SystemsFile], &list); err != nil {
		return nil, fmt.Errorf("read the list of systems: %w", err)
	}
	unprintable := func(text string) bool { return !policy.Printable(text) }
	for i, s := range list {
		texts := slices.Concat(s.Gateways, s.Scopes, []string{s.Name + string(s.Unit)})
		ordered := i == 0 || list[i-1].Name < s.Name
		for j, e := range s.Endpoints {
			texts = append(texts, e.texts()...)
			ordered = ordered && (j == 0 || s.Endpoints[j-1].Config.Name < e.Config.Name)
		}
		if !ordered || slices.ContainsFunc(texts, unprintable) {
			return nil, fmt.Errorf("the list of systems is malformed at %q", s.Name)
		}
	}
	return list, nil
}

// SystemSigning returns the configured systems of a node's snapshot if they wait for a signature, or nil.
func SystemSigning(e gm.Engine, dept exchange.Dept, rules string, s Snapshot, now time.Time) (*Signing, error) {
	never := time.Date(9999, time.January, 1, 0, 0, 0, 0, time.UTC) // each system has an expiry of its own
	d, err := newDrafts(e, dept, rules, s, now, never)
	switch {
	case err != nil:
		return nil, err
	case s.Rules.SystemsError != "":
		return nil, errors.New(s.Rules.SystemsError)
	case s.Rules.Systems == nil:
		return nil, errors.New("only a running node can list its systems: start it, or use a new --standing")
	}
	next, err := d.next(rule.KindSystems, map[string][]byte{rule.SystemsFile: s.Rules.Systems})
	if next == nil {
		return nil, err
	}
	// Signers see the changes from the list in force, not from one that they signed and that was never published.
	next.Last = nil
	inForce, m, err := rule.DecodeSigned(s.Rules.Bundles[rule.KindSystems].Content)
	if err == nil && signedBefore(e, dept, rule.KindSystems, inForce, m, s.Origin, d.known) {
		next.Last = inForce.Files
	}
	return next, nil
}
