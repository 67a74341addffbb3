package portal

import (
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/core/normalize"
)

// actingRoutes lists the routes with which a person begins and ends acting for another.
func (p *portal) actingRoutes() []route {
	return []route{
		{pattern: "GET /acting", handle: noData, page: "acting", only: asHTML, noCounter: true},
		{pattern: "POST /acting", handle: p.actFor, fields: []string{"subject", "birthDate", "kind"}, next: "/",
			noCounter: true},
		{pattern: "POST /acting/end", handle: p.stopActing, next: "/?done=acting", forOthers: true, noCounter: true},
	}
}

// otherSubject reads whom the person wants to act for. The form states the kind, because some credit codes are also
// well-formed citizen numbers.
func (p *portal) otherSubject(q *request) (exchange.Subject, error) {
	typed := q.text("subject")
	s := p.subject(q)
	newborn := normalize.ParseSubject(string(exchange.BirthCertificate)+":"+typed, p.Population)
	switch kind := exchange.SubjectKind(q.fields["kind"]); {
	case kind != "" && kind != exchange.Person:
		s = normalize.Subject(exchange.Subject{Kind: kind, ID: typed}, p.Population)
	case !strings.Contains(typed, ":") && exchange.BirthCertificate.ValidNumber(newborn.ID):
		s = newborn
	}
	if s.Document != "" && s.BirthDate == "" {
		s.BirthDate = q.text("birthDate")
		s = normalize.Subject(s, p.Population)
		if _, known := s.Born(); !known {
			return s, errField("birthDate", "birth_date", "birthDate: want a date, as in 2026-03-01")
		}
	}
	if e := s.Check(p.Population); e != nil {
		return s, errField("subject", "subject", e.Msg)
	}
	if s.Same(q.login.Subject) {
		return s, errField("subject", "self", "subject is the person who has logged in")
	}
	return s, nil
}

func (p *portal) actFor(q *request) (any, error) {
	subject, err := p.otherSubject(q)
	if err != nil {
		return nil, err
	}
	who, err := p.Representation.ActFor(q.Context(), q.login, subject)
	if exchange.Is(err, exchange.Denied) && hasCode(exchange.AsError(err), exchange.DenyProbes) {
		return nil, errDenied("daily", exchange.AsError(err).Msg)
	}
	if exchange.Is(err, exchange.Denied) && !hasCode(exchange.AsError(err), exchange.DenyRelationship) {
		return nil, errDenied("register", exchange.AsError(err).Msg)
	}
	if err != nil {
		return nil, err
	}
	p.switchTo(q, who)
	return nil, nil
}

func (p *portal) stopActing(q *request) (any, error) {
	s, ok := p.sessions.find(q.token(), p.Clock())
	if !ok {
		return nil, errNoSession()
	}
	p.switchTo(q, s.own)
	return nil, nil
}

func (p *portal) switchTo(q *request, who citizen.Login) {
	q.login = who
	p.sessions.update(q.token(), func(s *session) { *s = session{Login: who, own: s.own} })
}

// actingFor returns the end of the number of whom the person acts for, or "".
func (q *request) actingFor() string {
	if !q.login.Represented() {
		return ""
	}
	return numberEnd(q.login.Subject)
}

// adultAge is the age from which the pages no longer call a person a child.
const adultAge = 18

// nounFor returns the key of what the pages call somebody for whom the person acts.
func nounFor(s exchange.Subject, now time.Time) string {
	born, known := s.Born()
	switch {
	case s.Kind != exchange.Person:
		return "them.organisation"
	case known && exchange.FullYears(born, now) < adultAge:
		return "them.child"
	}
	return "them.ward"
}

// Who names somebody by their masked number. "You" keeps the digits, because another number may end in the same ones.
func (f frame) Who(masked string) (string, error) {
	if f.ActingFor != "" && masked == f.self {
		return f.T("who.you", f.End(masked))
	}
	return f.T("who.other", f.End(masked))
}

// End returns the visible end of a masked number.
func (frame) End(masked string) string { return strings.TrimLeft(masked, "*") }

func numberEnd(s exchange.Subject) string { return s.ID[max(0, len(s.ID)-4):] }
