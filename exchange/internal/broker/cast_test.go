package broker

import (
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"testing"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/gm/gmtest"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
	"xinqiao/policy/rule"
)

// member is one department with its keys, which outlive the worlds of a test.
type member struct {
	dept      exchange.Dept
	keys      *keyring.Keyring
	sign, enc []byte
	tickets   []authority.Ticket
}

// cast is who plays: keys, certificates and the first frames of the ledger.
type cast struct {
	engine    gm.Engine
	ca        *cert.CA
	root      *cert.Root
	authority *member
	members   map[exchange.Dept]*member
	signers   signers
	base      time.Time
	frames    [][]byte
	record    material.Material // of the wife

	known *sync.Map // certificate checks, as identified values
}

// castCache generates one cast for all tests: issuing and checking its certificates costs more than most scenarios.
type castCache struct {
	once sync.Once
	cast *cast
}

var sharedCast = &castCache{}

func (c *castCache) get(t testing.TB) cast {
	t.Helper()
	c.once.Do(func() { c.cast = generateCast(t) })
	if c.cast == nil {
		t.Fatal("an earlier test failed to generate the cast")
	}
	return *c.cast
}

// newCast returns a cast whose members and frames the test may replace.
func newCast(t testing.TB) *cast {
	t.Helper()
	c := sharedCast.get(t)
	c.frames, c.members = slices.Clone(c.frames), maps.Clone(c.members)
	for dept, m := range c.members {
		own := *m
		own.tickets = slices.Clone(m.tickets)
		c.members[dept] = &own
	}
	return &c
}

func generateCast(t testing.TB) *cast {
	t.Helper()
	c := &cast{engine: gmtest.Memoize(gm.Emmansun()), base: time.Date(2026, 11, 3, 9, 0, 0, 0, time.UTC),
		members: map[exchange.Dept]*member{}, known: &sync.Map{}}
	caKeys := must[*keyring.Keyring](t)(keyring.Generate(c.engine))
	ca, _, err := cert.NewCA("test root", caKeys.TLSSigner(), c.base.Add(-time.Hour), 5*365*24*time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	c.ca, c.root = ca, ca.Root()
	for _, dept := range []exchange.Dept{exchange.Authority, holder, asker, other} {
		m := c.enrol(t, dept, c.base)
		if dept == exchange.Authority {
			c.authority = m
		} else {
			c.members[dept] = m
		}
	}
	c.signers = signers{must[*keyring.Keyring](t)(keyring.Generate(c.engine)), must[*keyring.Keyring](t)(keyring.Generate(c.engine))}
	c.found(t, ledger.Features())
	c.record = c.issue(t, wife(), marriage)
	return c
}

// enrol gives a department new keys and certificates of them, for a year.
func (c *cast) enrol(t testing.TB, dept exchange.Dept, at time.Time) *member {
	t.Helper()
	m := &member{dept: dept, keys: must[*keyring.Keyring](t)(keyring.Generate(c.engine))}
	issue := func(u cert.Usage, k gm.PublicKey) []byte {
		return must[[]byte](t)(c.ca.Issue(cert.Request{Dept: string(dept), Usage: u, Key: k, Lifetime: 365 * 24 * time.Hour}, at))
	}
	m.sign, m.enc = issue(cert.Signing, m.keys.SignPublic()), issue(cert.Encryption, m.keys.EncPublic())
	return m
}

// issue certifies a record of the holder's about a subject.
func (c *cast) issue(t testing.TB, subject exchange.Subject, item exchange.Item) material.Material {
	t.Helper()
	return c.issueBy(t, holder, subject, item)
}

func (c *cast) issueBy(t testing.TB, dept exchange.Dept, subject exchange.Subject, item exchange.Item) material.Material {
	t.Helper()
	return c.issueNamed(t, dept, subject, item, holderName)
}

func (c *cast) issueNamed(t testing.TB, dept exchange.Dept, subject exchange.Subject, item exchange.Item,
	name string) material.Material {
	t.Helper()
	m := c.members[dept]
	return must[material.Material](t)(material.Issue(c.engine, m.keys, rand.Reader, material.Draft{Item: item, Schema: 1,
		Subject: subject, Issuer: dept, Cert: c.engine.Sum(m.sign), IssuedAt: c.base.Add(-24 * time.Hour),
		Fields: []material.FieldValue{{Field: "marital_status", Value: "married"}, {Field: "spouse_name", Value: spouseName},
			{Field: "registered_on", Value: "2019-05-20"}, {Field: "remarks", Value: "none"},
			{Field: "holder_name", Value: name}}}))
}

// upgradedCast is a cast whose ledger was created by version 0.1.0, so that no feature is enabled.
func upgradedCast(t testing.TB) *cast {
	t.Helper()
	c := generateCast(t)
	c.frames = nil
	c.found(t, nil)
	return c
}

// found makes the first frame of each author.
func (c *cast) found(t testing.TB, features []ledger.Feature) {
	t.Helper()
	baseline := must[[]byte](t)(rule.EncodeBundle(map[string][]byte{rule.BaselineFile: []byte(baselineText)}))
	certs := func(m *member) []byte { return canon.MustMarshal(ledger.Certs{Sign: m.sign, Enc: m.enc}) }
	changes := []ledger.FactChange{
		{Type: ledger.FactCert, Key: string(exchange.Authority), Content: certs(c.authority)},
		{Type: ledger.FactBaseline, Key: string(exchange.Authority), Content: baseline}}
	for _, dept := range []exchange.Dept{holder, asker, other} {
		changes = append(changes, ledger.FactChange{Type: ledger.FactMember, Key: string(dept), Content: canon.MustMarshal(ledger.Member{Name: string(dept), NameEN: string(dept), Voter: true,
			Administrators: c.signers.list()})},
			ledger.FactChange{Type: ledger.FactCert, Key: string(dept), Content: certs(c.members[dept])})
	}
	for _, to := range []exchange.Dept{asker, other} {
		changes = append(changes, c.granted(t, holder, to))
	}
	for _, f := range features {
		changes = append(changes, f.Enable())
	}
	c.frames = append(c.frames, c.frame(t, c.authority, changes))
	for _, dept := range []exchange.Dept{holder, asker, other} {
		m := c.members[dept]
		roster, tickets, err := authority.NewRoster(c.engine, rand.Reader, []authority.Operator{{ID: handler, Role: "case_handler"}, {ID: boss, Role: policy.Supervisor}})
		if err != nil {
			t.Fatal(err)
		}
		m.tickets = tickets
		own := []ledger.FactChange{
			{Type: ledger.FactCatalogue, Key: ledger.CatalogueKey(dept, 0), Content: canon.MustMarshal(catalogueOf(dept))},
			c.bundle(t, dept, 1, rule.RestrictionsFile, restrictionsText(dept)),
			c.bundle(t, dept, 1, rule.RosterFile, string(must[[]byte](t)(roster.Encode()))),
			{Type: ledger.FactStatus, Key: string(dept), Content: canon.MustMarshal(material.StatusList{})}}
		if dept == holder {
			own = append(own, c.bundle(t, dept, 1, "marriage.yaml", ruleText))
		}
		c.frames = append(c.frames, c.frame(t, m, own))
	}
}

// granted is what the authority has agreed that a department may ask another for.
func (c *cast) granted(t testing.TB, provider, to exchange.Dept) ledger.FactChange {
	t.Helper()
	g := authority.Grant{Suite: gm.Suite, ID: ledger.NewID(), Provider: provider, Requester: to, Class: marriage.Class(),
		Scenario: "test", Basis: "test", NotBefore: c.base.Add(-time.Hour).Unix(), NotAfter: c.base.Add(360 * 24 * time.Hour).Unix(),
		Items: []policy.GrantItem{{Item: marriage, Purposes: []exchange.Purpose{purpose}, Views: []exchange.View{value("marital_status"),
			value("spouse_name"), value("registered_on"), {Field: "remarks", Mode: exchange.Mask}}}}}
	return ledger.FactChange{Type: ledger.FactGrant, Key: ledger.ID(g.ID).String(), Action: ledger.Set, Provider: provider, Grantee: to,
		NotBefore: g.NotBefore, NotAfter: g.NotAfter, Content: must[[]byte](t)(g.Encode())}
}

func (c *cast) frame(t testing.TB, m *member, changes []ledger.FactChange) []byte {
	t.Helper()
	var entries [][]byte
	for _, change := range changes {
		change.Action = ledger.Set
		e := ledger.Entry{Suite: gm.Suite, Kind: ledger.KindFact, ID: ledger.NewID(), Author: m.dept, Origin: c.base.UnixMilli(), Fact: &change}
		entries = append(entries, must[[]byte](t)(e.Encode()))
	}
	return must[[]byte](t)(ledger.NewFrame(c.engine, m.keys, origin, m.dept, c.engine.Sum(m.sign), 1, gm.Digest{}, entries))
}

// identified is what checking a certificate came to. Nothing but the arguments
// goes into it, so all worlds share it.
type identified struct {
	dept string
	key  gm.PublicKey
	err  error
}

func (c *cast) identify(usage cert.Usage) local.Identify {
	return func(der []byte, at time.Time) (string, gm.PublicKey, error) {
		name := fmt.Sprint(usage, at.UnixMilli(), "\x00", string(der))
		cached, _ := c.known.Load(name)
		id, known := cached.(identified)
		if !known {
			who, err := c.root.Verify(der, at)
			if err == nil && who.Usage != usage {
				err = errors.New("the certificate is for another use")
			}
			id = identified{who.Dept, who.Key, err}
			c.known.Store(name, id)
		}
		return id.dept, id.key, id.err
	}
}
