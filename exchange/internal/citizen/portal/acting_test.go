package portal

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
)

func (f *fixture) ActFor(_ context.Context, who citizen.Login, s exchange.Subject) (citizen.Login, error) {
	return citizen.Login{Subject: s, Actor: who.Subject, Relationship: &exchange.RelationshipRef{},
		Expires: who.Expires}, nil
}

// Consents answers as the members do once a relationship has ended.
func (f *fixture) Consents(context.Context, citizen.Login) (citizen.ConsentList, error) {
	return citizen.ConsentList{}, &exchange.Error{Kind: exchange.Denied, Code: exchange.DenyRelationship}
}

func TestActingSession(t *testing.T) {
	f := newFixture(t)
	token := f.login("A")
	act := func() {
		f.expect(f.send(token, "POST /api/v1/acting", `{"subject": "A990001234", "birthDate": "2026-03-01"}`),
			http.StatusOK, `"actingFor":"1234"`)
	}
	act()
	f.expect(f.send(token, "GET /", ""), http.StatusOK, "您正在为孩子", "谁查过孩子的信息", "孩子的同意书")
	open := []string{"GET /{$}", "GET /accesses", "GET /accesses/{id}", "GET /my-accesses.zip", "GET /my-accesses.html",
		"GET /consents", "POST /consents/{id}/withdrawal", "POST /acting/end"}
	var p portal
	for _, rt := range slices.Concat(p.personRoutes(), p.actingRoutes()) {
		if !rt.public && !slices.Contains(open, rt.pattern) {
			f.expect(f.send(token, strings.Replace(rt.pattern, "{id}", "1", 1), ""), http.StatusForbidden, "请先点")
		}
	}
	f.expect(f.send(token, "GET /consents", ""), http.StatusForbidden, "已不再确认", `action="/acting/end"`)
	f.expect(f.send(token, "GET /api/v1/consents", ""), http.StatusForbidden, `"code":"relationship"`)
	f.expect(f.send(token, "POST /acting/end", ""), http.StatusSeeOther)
	f.expect(f.send(token, "GET /", ""), http.StatusOK, `href="/cases"`)

	act()
	for range perPerson {
		f.send(token, "GET /api/v1/missing", "")
	}
	f.expect(f.send(f.login("A"), "GET /", ""), http.StatusTooManyRequests)
}

func TestRepresentedAreNamed(t *testing.T) {
	now := time.Date(2026, time.December, 1, 2, 0, 0, 0, time.UTC)
	for want, s := range map[string]exchange.Subject{
		"them.child":        {Kind: exchange.Person, ID: "990102200812020010"},
		"them.ward":         {Kind: exchange.Person, ID: "990102200812010010"},
		"them.organisation": {Kind: exchange.Organisation, ID: "11990100MB1A000110"},
	} {
		if got := nounFor(s, now); got != want {
			t.Errorf("%s is %s, want %s", s.ID, got, want)
		}
	}
}

func TestOtherSubject(t *testing.T) {
	p := &portal{Config: Config{Population: exchange.Synthetic}}
	for _, c := range []struct{ kind, typed, born, key, fault string }{
		{"", "９９０１０２ 19940312 0023", "2026-03-01", "990102199403120023", ""},
		{"person", " testa990001234", "2026-03-01", "birth_certificate:TESTA990001234", ""},
		{"organisation", "11990100 mb1a000110", "", "11990100MB1A000110", ""},
		{"person", "TESTA990001234", "", "", "birthDate"},
		{"person", "", "", "", "subject"},
		{"area", "990102", "", "", "subject"},
	} {
		q := &request{fields: map[string]string{"kind": c.kind, "subject": c.typed, "birthDate": c.born}}
		s, err := p.otherSubject(q)
		if faultyField(err) != c.fault || err == nil && s.Key() != c.key {
			t.Errorf("%q is read as %q, %v", c.typed, s.Key(), err)
		}
	}
}
