package portal

import (
	"slices"
	"strconv"

	"xinqiao/exchange/internal/citizen"
)

// personRoutes lists what a person sees and does once logged in, and the disclosure register.
func (p *portal) personRoutes() []route {
	return []route{
		{pattern: "GET /{$}", handle: noData, page: "home", only: asHTML, forOthers: true},

		{pattern: "GET /accesses", handle: p.accesses, page: "accesses", forOthers: true},
		{pattern: "GET /my-accesses.zip", handle: p.proof, forOthers: true},
		{pattern: "GET /my-accesses.html", handle: p.printable, forOthers: true},
		{pattern: "GET /accesses/{id}", handle: p.access, page: "access", forOthers: true},
		{pattern: "POST /accesses/{id}/complaint", handle: p.complain, fields: []string{"text"},
			next: "/complaints?done=complaint"},
		{pattern: "GET /complaints", handle: p.complaints, page: "complaints"},

		{pattern: "GET /consents", handle: p.consents, page: "consents", forOthers: true},
		{pattern: "POST /consents/{id}/withdrawal", handle: p.withdraw, next: "/consents?done=withdrawal&id={id}",
			forOthers: true},
		{pattern: "GET /cases", handle: p.cases, page: "cases"},
		{pattern: "GET /cases/{id}", handle: p.oneCase, page: "case"},
		{pattern: "POST /cases/{id}/rating", handle: p.rate, fields: []string{"level", "comment"},
			next: "/cases/{id}?done=rating"},
		{pattern: "GET /deposits", handle: p.deposits, page: "deposits"},

		{pattern: "GET /topics", handle: p.topics, page: "topics"},
		{pattern: "POST /topics", handle: p.propose, fields: []string{"title", "text"}, next: "/topics?done=topic"},
		{pattern: "GET /disclosures", handle: p.disclosures, page: "disclosures", public: true},
		{pattern: "GET /disclosures/{id}", handle: p.disclosure, page: "disclosure", public: true},
		{pattern: "POST /disclosures/{id}/feedback", handle: p.comment, fields: []string{"text"},
			next: "/topics?done=feedback"},
	}
}

func noData(*request) (any, error) { return nil, nil }

func (p *portal) access(q *request) (any, error) {
	return p.Accesses.Find(q.Context(), q.login, q.PathValue("id"))
}

func (p *portal) complain(q *request) (any, error) {
	return p.Feedback.Complain(q.Context(), q.login, q.PathValue("id"), q.text("text"))
}

// complaintList is a person's complaints, with the periods from which some may be missing.
type complaintList struct {
	Complaints []citizen.Complaint
	Lost       []citizen.LostPeriod
}

func (p *portal) complaints(q *request) (any, error) {
	list, err := p.Feedback.Complaints(q.Context(), q.login)
	if err != nil {
		return nil, err
	}
	lost, err := p.Feedback.Lost(q.Context())
	return complaintList{list, lost}, err
}

// consents puts the consent that was just withdrawn first, so that its new state shows under the confirmation.
func (p *portal) consents(q *request) (any, error) {
	list, err := p.Records.Consents(q.Context(), q.login)
	all, id := list.Consents, q.URL.Query().Get("id")
	if i := slices.IndexFunc(all, func(c citizen.Consent) bool { return c.ID == id }); i > 0 {
		list.Consents = slices.Concat(all[i:i+1], all[:i], all[i+1:])
	}
	return list, err
}

func (p *portal) withdraw(q *request) (any, error) {
	return p.Records.Withdraw(q.Context(), q.login, q.PathValue("id"))
}

func (p *portal) cases(q *request) (any, error) { return p.Records.Cases(q.Context(), q.login) }

type caseView struct {
	citizen.Case
	Rating *citizen.Rating `json:"rating,omitempty"`
	Access string          `json:"-"` // to complain about, if the name has failed its check
}

func (p *portal) oneCase(q *request) (any, error) {
	c, err := p.Records.Case(q.Context(), q.login, q.PathValue("id"))
	v := caseView{Case: c}
	if c.NameCheck.Failed() && q.format == asHTML {
		v.Access = p.accessIn(q, c)
	}
	if err != nil || !c.Closed || c.NameCheck.Differs() {
		return v, err
	}
	rating, found, err := p.Feedback.Rating(q.Context(), q.login, c.ID)
	if found {
		v.Rating = &rating
	}
	return v, err
}

// accessIn returns the ID of a case's newest access. Without one, the page links to the whole list.
func (p *portal) accessIn(q *request, c citizen.Case) string {
	list, err := p.Accesses.List(q.Context(), q.login)
	if err != nil {
		p.Log.Warn("failed to find a case's access for a complaint", "err", err)
	}
	for _, a := range list.Accesses {
		if a.Matter == c.Matter && a.Case == c.Number {
			return a.ID
		}
	}
	return ""
}

func (p *portal) rate(q *request) (any, error) {
	level, err := strconv.Atoi(q.fields["level"])
	if err != nil {
		return nil, errField("level", "level", "level: want a number from 1 to 5")
	}
	return p.Feedback.Rate(q.Context(), q.login, q.PathValue("id"), citizen.Level(level), q.text("comment"))
}

func (p *portal) deposits(q *request) (any, error) { return p.Records.Deposits(q.Context(), q.login) }

func (p *portal) topics(q *request) (any, error) { return p.Topics.Mine(q.Context(), q.login) }

func (p *portal) propose(q *request) (any, error) {
	return p.Topics.Propose(q.Context(), q.login, q.text("title"), q.text("text"))
}

func (p *portal) disclosures(q *request) (any, error) {
	items, next, err := p.Topics.Disclosures(q.Context(), q.URL.Query().Get("cursor"))
	return struct {
		Items []citizen.Disclosure `json:"items"`
		Next  string               `json:"next,omitempty"`
	}{items, next}, err
}

func (p *portal) disclosure(q *request) (any, error) {
	return p.Topics.Disclosure(q.Context(), q.PathValue("id"))
}

func (p *portal) comment(q *request) (any, error) {
	return p.Topics.Comment(q.Context(), q.login, q.PathValue("id"), q.text("text"))
}
