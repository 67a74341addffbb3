package sourcetest

import (
	"crypto/rand"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/supply/source/vault"
	"xinqiao/policy"
)

// The items of the tests.
const (
	Marriage  exchange.Item = "civil/marriage-record"
	Household exchange.Item = "population/household-record"
)

// Now returns the time at which the tests' clocks start.
func Now() time.Time { return time.Date(2026, 11, 23, 9, 30, 0, 0, time.UTC) }

// Person returns the subject with a citizen number.
func Person(id string) exchange.Subject {
	return exchange.Subject{Kind: exchange.Person, ID: id}
}

// Wife returns a synthetic person.
func Wife() exchange.Subject { return Person("990102199403120029") }

// Husband returns another synthetic person.
func Husband() exchange.Subject { return Person("990102199208250018") }

// NewKeys returns a new keyring.
func NewKeys(t testing.TB) *keyring.Keyring {
	t.Helper()
	k, err := keyring.Generate(gm.Emmansun())
	if err != nil {
		t.Fatal(err)
	}
	return k
}

// Issue returns a signed material with one value.
func Issue(t testing.TB, k *keyring.Keyring, s exchange.Subject, item exchange.Item, value string) material.Material {
	t.Helper()
	m, err := material.Issue(gm.Emmansun(), k, rand.Reader, material.Draft{Item: item, Schema: 1, Subject: s, Issuer: "minzheng",
		Cert: gm.Digest{7}, IssuedAt: Now(), Fields: []material.FieldValue{{Field: "marital_status", Value: value}}})
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// Permit is what a decision about facts that are all fine gives.
func Permit(t testing.TB, holder exchange.Dept, item exchange.Item) policy.Permit {
	t.Helper()
	return PermitTo(t, "zhujian", holder, item)
}

// PermitTo is Permit for any requester.
func PermitTo(t testing.TB, requester, holder exchange.Dept, item exchange.Item) policy.Permit {
	t.Helper()
	if item == Scans {
		return PermitField(t, requester, holder, item, "scan")
	}
	return PermitField(t, requester, holder, item, "marital_status")
}

// PermitField returns a permit for one field, after the changes have adjusted the facts.
func PermitField(t testing.TB, requester, holder exchange.Dept, item exchange.Item, field exchange.Field,
	changes ...func(*policy.Facts)) policy.Permit {
	t.Helper()
	const purpose, matter, role = exchange.Purpose("housing-eligibility"), exchange.Matter("000725001000"), exchange.Role("case_handler")
	views := []exchange.View{{Field: field, Mode: exchange.Value}}
	later := Now().AddDate(1, 0, 0)
	f := policy.Facts{At: Now(), Holder: holder, Requester: requester, HolderActive: true, RequesterActive: true,
		Item:  item,
		Views: views, Purpose: purpose, Matter: matter, Role: role, Signing: policy.Asserted, Age: policy.Adult, CaseOpen: true, Rostered: true, ItemKnown: true, MaterialsCurrent: true,
		Baseline: &policy.Baseline{Purposes: []policy.Term{{Code: string(purpose)}}, Matters: []policy.Term{{Code: string(matter)}},
			Roles: []policy.Term{{Code: string(role)}}, Bases: []exchange.BasisKind{exchange.BasisConsent}},
		Rules: []policy.Rule{{ID: "r", Item: item, Provider: holder, Purposes: []exchange.Purpose{purpose}, Basis: []exchange.BasisKind{exchange.BasisConsent},
			To:     []policy.Recipient{{Dept: requester, Matters: []exchange.Matter{matter}, Roles: []exchange.Role{role}}},
			Fields: map[exchange.Field][]exchange.View{field: views}, NotAfter: later}},
		Restrictions: &policy.Restrictions{Dept: requester},
		Grant: policy.Grant{Present: true, Active: true, NotAfter: later, Items: []policy.GrantItem{{Item: item, Views: views,
			Purposes: []exchange.Purpose{purpose}}}},
		Authority: policy.Authority{Present: true, State: policy.StateActive, Basis: exchange.BasisConsent, Given: policy.Adult, Provider: holder, Grantee: requester,
			SubjectMatches: true, CaseMatches: true, Matter: matter, Purposes: []exchange.Purpose{purpose},
			Views: []exchange.ItemView{{Item: item, View: views[0]}}, NotAfter: later, MaxReads: 1, ReadsLeft: 1}}
	for _, change := range changes {
		change(&f)
	}
	d := policy.Decide(f)
	p, ok := d.Permit()
	if !ok {
		t.Fatalf("the facts of this test are not fine: %v", d.Reasons)
	}
	return p
}

// NewVault opens the vault in dir.
func NewVault(t testing.TB, dir string, k *keyring.Keyring) *vault.Vault {
	t.Helper()
	v, err := vault.Open(dir, k, gm.Emmansun())
	if err != nil {
		t.Fatal(err)
	}
	return v
}

// QuotesNobody fails for an error that has a subject's identifier or value in it.
func QuotesNobody(t *testing.T, err error) {
	t.Helper()
	for _, canary := range []string{Wife().ID, Husband().ID, "canary", "离异"} {
		if err == nil || strings.Contains(err.Error(), canary) {
			t.Errorf("error: %v", err)
		}
	}
}

// Scans is an item with an attachment.
const Scans exchange.Item = "civil/scan"
