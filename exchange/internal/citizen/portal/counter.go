package portal

import (
	"fmt"
	"net/http"
	"path"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
)

// session returns the login of a token. One at a counter ends when its clerk goes on to the next person.
func (p *portal) session(token string, now time.Time) (citizen.Login, bool) {
	who, ok := p.sessions.find(token, now)
	if who.Method == citizen.AtCounter && !p.Visits.Active(who.Login) {
		p.sessions.end(token)
		return citizen.Login{}, false
	}
	return who.Login, ok
}

// requireWitnesses keeps a login at a counter read-only, except for what both of its officers have signed.
func (p *portal) requireWitnesses(q *request, rt route) error {
	if q.login.Method != citizen.AtCounter || q.Method != http.MethodPost || rt.public {
		return nil
	}
	kind := path.Base(rt.pattern)
	target, err := p.describeTarget(q, kind)
	if err != nil {
		return err
	}
	lines := []string{target}
	for _, name := range rt.fields {
		value := q.text(name)
		if name == "level" && messages.Has("level."+value) {
			value = messages.Format(q.language, "level."+value)
		}
		lines = append(lines, "“"+value+"”")
	}
	return p.Visits.Permit(q.Context(), q.login, citizen.Act{Kind: kind, Target: q.PathValue("id"),
		Title: messages.Lookup("act." + kind).In(q.language), Details: strings.TrimSpace(strings.Join(lines, "\n"))})
}

// describeTarget names what an act is about, for its witnesses.
func (p *portal) describeTarget(q *request, kind string) (string, error) {
	id := q.PathValue("id")
	name := func(d exchange.Dept) string { return p.Departments()[d].In(q.language) }
	switch kind {
	case "complaint":
		a, err := p.Accesses.Find(q.Context(), q.login, id)
		return fmt.Sprintf("%s · %s · %s", name(a.Requester), a.ItemTitle.In(q.language),
			a.Time.In(exchange.Zone()).Format(time.DateTime)), err
	case "rating":
		c, err := p.Records.Case(q.Context(), q.login, id)
		return fmt.Sprintf("%s %s", c.MatterName.In(q.language), c.Number), err
	case "feedback":
		d, err := p.Topics.Disclosure(q.Context(), id)
		return d.Title, err
	case "withdrawal":
		list, err := p.Records.Consents(q.Context(), q.login)
		for _, c := range list.Consents {
			if c.ID == id {
				return fmt.Sprintf("%s · %s → %s", c.Case, name(c.Provider), name(c.Grantee)), nil
			}
		}
		return id, err // the list is bounded, and may lack it
	}
	return id, nil
}
