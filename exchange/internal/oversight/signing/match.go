package signing

import (
	"bytes"
	"encoding/json"
	"fmt"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/lang"
	"xinqiao/exchange/matches"
)

// MatchPayload returns a match as its operator or its supervisor signs it.
func (g Glossary) MatchPayload(m matches.Match, by exchange.Operator, at time.Time) Payload {
	p := Payload{Domain: exchange.DomainStatement, Body: m.Statement(by, at)}
	p.Names = g.namesIn(p.Body, Change{})
	for _, o := range []exchange.Operator{m.Form.Operator, m.Form.Supervisor} {
		g.addOperator(p.Names, o)
	}
	return p
}

// match shows a request about a roll. It refuses any other request, and anything that the view would not show.
func (v *Viewer) match(p Payload) (View, error) {
	var s struct {
		matches.Form
		Subject           exchange.Subject
		Ledger, Authority string
		Requester         exchange.Dept
		SignedBy          exchange.Operator
		SignedAt          time.Time
	}
	err := json.Unmarshal(p.Body, &s)
	m := matches.Match{Form: s.Form, Ledger: s.Ledger, Requester: s.Requester, Roll: s.Subject.ID,
		Authority: s.Authority}
	people := s.Subject.RollSize()
	if err != nil || people == 0 || !bytes.Equal(m.Statement(s.SignedBy, s.SignedAt), p.Body) {
		return View{}, errMalformed
	}
	name := func(label, kind string, code any) Row {
		return Row{Label: messages.Lookup(label), Value: p.Names.text(kind, fmt.Sprint(code))}
	}
	return View{Title: messages.Lookup("match"), Warnings: []lang.Text{messages.Text("warning.match", people)},
		Rows: []Row{
			v.row("people", fmt.Sprint(people)),
			name("field.holder", "dept", s.Holder),
			name("row.item", "item", s.Item),
			name("row.purpose", "purpose", s.Purpose),
			name("row.matter", "matter", s.Matter),
			v.row("case", string(s.Case)),
			name("row.operator", "operator", s.Operator),
			name("row.supervisor", "operator", s.Supervisor),
			v.row("roll", m.Roll),
			v.row("duty", m.Authority),
			v.signerRow(s.SignedBy, s.SignedAt, p.Names),
			v.department(m.Requester, p.Names),
			v.row("origin", m.Ledger),
		}}, nil
}
