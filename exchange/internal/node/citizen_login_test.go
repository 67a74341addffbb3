package node_test

import (
	"bytes"
	"crypto/rand"
	"os"
	"path/filepath"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node"
)

func (c *centre) giveOfficersKeys(t *testing.T) {
	c.officers = map[exchange.Operator]*gm.PrivateKey{}
	for _, o := range c.Config(t, demodata.Renshe).Operators[:2] {
		c.officers[o.ID] = got(gm.GenerateKey(rand.Reader))(t)
	}
	for _, dept := range []exchange.Dept{demodata.Renshe, demodata.Shuiwu, demodata.Gongan} {
		c.enrolOfficers(t, dept)
	}
}

func (c *centre) enrolOfficers(t *testing.T, dept exchange.Dept) {
	config := c.Config(t, dept)
	for i, o := range config.Operators[:2] {
		config.Operators[i].Key = filepath.Join(t.TempDir(), "key.pem")
		got(0, os.WriteFile(config.Operators[i].Key, gm.MarshalPublicPEM(c.officers[o.ID].Public()), 0o600))(t)
	}
	got(0, c.Site(dept).SignRoster(config.Operators, got(governance.GenesisSnapshot(config.Genesis))(t),
		c.Now()))(t)
}

func (c *centre) byKey(t *testing.T) citizen.Credentials {
	token := got(c.logins.Challenge(t.Context()))(t).Token
	signed := got(c.SignOwn("", got(c.logins.ToSign(token, exchange.Subject{}))(t)))(t)
	return citizen.Credentials{Challenge: token, Method: citizen.ByKey, Chain: [][]byte{signed.Certificate},
		Signature: signed.Value}
}

func (c *centre) atCounter(t *testing.T, officers ...exchange.Operator) citizen.Credentials {
	login := citizen.Credentials{Challenge: got(c.logins.Challenge(t.Context()))(t).Token, Method: citizen.AtCounter,
		Subject: demo.Wife()}
	for _, o := range officers {
		signature := got(gm.Emmansun().Sign(c.officers[o], got(c.logins.ToSign(login.Challenge, login.Subject))(t)))(t)
		login.Officers = append(login.Officers, citizen.OfficerSignature{Operator: o, Signature: signature.ASN1()})
	}
	return login
}

func (c *centre) loginMethods(t *testing.T) {
	refused := map[string]citizen.Credentials{}
	for name, login := range map[string]citizen.Credentials{
		"key": c.byKey(t), "counter": c.atCounter(t, "op-0417", "op-0502"),
	} {
		who := got(c.logins.Login(t.Context(), login))(t)
		if list := got(c.accesses.List(t.Context(), who))(t); who.Subject != demo.Wife() || !list.Complete() {
			t.Errorf("%s: %v, %+v", name, who.Subject, list)
		}
		refused["a replayed "+name] = login
		login.Challenge = got(c.logins.Challenge(t.Context()))(t).Token
		refused["another challenge with the "+name] = login
	}
	refused["one officer"] = c.atCounter(t, "op-0417")
	refused["one officer twice"] = c.atCounter(t, "op-0417", "op-0417")
	change := func(name string, how func(*citizen.Credentials)) {
		login := c.atCounter(t, "op-0417", "op-0502")
		how(&login)
		refused[name] = login
	}
	change("another person", func(l *citizen.Credentials) { l.Subject = demo.Husband() })
	change("an officer without a key", func(l *citizen.Credentials) { l.Officers[1].Operator = "op-0601" })
	change("a stranger", func(l *citizen.Credentials) { l.Officers[1].Operator = "op-9999" })
	change("a forged challenge", func(l *citizen.Credentials) { l.Challenge = "AAAA" + l.Challenge[4:] })
	change("an unlisted issuer", func(l *citizen.Credentials) { l.Method, l.IDToken = citizen.ByOIDC, "a.e30.c" })
	change("no method", func(l *citizen.Credentials) { l.Method = "" })
	change("a real number in the demo", func(l *citizen.Credentials) {
		l.Method, l.Subject.ID = citizen.InDemo, l.Subject.ID[:17]+string(exchange.CitizenCheck(l.Subject.ID))
	})
	for name, login := range refused {
		if _, err := c.logins.Login(t.Context(), login); !exchange.Is(err, exchange.Unauthenticated) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func (c *centre) membersCheck(t *testing.T) {
	who := got(c.logins.Login(t.Context(), c.atCounter(t, "op-0417", "op-0502")))(t)
	forged := who
	forged.Proof = bytes.Replace(who.Proof, []byte(demo.Wife().ID), []byte(demo.Husband().ID), 1)
	_, other, _ := node.CitizenServices(c.Nodes[demodata.Zhujian])
	for name, call := range map[string]struct {
		network citizen.Network
		who     citizen.Login
		want    exchange.Kind
	}{
		"no proof":               {c.network, citizen.Login{Subject: demo.Wife()}, exchange.Unauthenticated},
		"another person's proof": {c.network, forged, exchange.Unauthenticated},
		"not the centre":         {other, who, exchange.Denied},
		"a valid proof":          {c.network, who, exchange.Invalid}, // it gets as far as the missing scope
	} {
		_, err := call.network.Call(t.Context(), demodata.Gongan, call.who, "accesses", nil)
		if !exchange.Is(err, call.want) {
			t.Errorf("%s: %v", name, err)
		}
	}
	c.Sync(t, demodata.Gongan)
	rows, _, err := c.Clients[demodata.Gongan].Search(t.Context(),
		exchange.LedgerQuery{Subject: demo.Wife().ID, Kind: "view"})
	if err != nil || len(rows) == 0 || rows[0].Viewing.For["officers"] != "op-0417, op-0502" ||
		rows[0].Viewing.By != "portal:renshe" {
		t.Errorf("a member's record of the inquiry: %+v, %v", rows, err)
	}
}

func (c *centre) expiry(t *testing.T) {
	who, late := c.logIn(t, demo.Wife()), c.byKey(t)
	c.Skew.Add(int64(31 * time.Minute))
	if _, err := c.logins.Login(t.Context(), late); !exchange.Is(err, exchange.Unauthenticated) {
		t.Errorf("an expired challenge: %v", err)
	}
	_, err := c.network.Call(t.Context(), demodata.Gongan, who, "accesses", nil)
	if !exchange.Is(err, exchange.Unauthenticated) {
		t.Errorf("an expired login at a member: %v", err)
	}
}
