package portal

import (
	"bytes"
	"errors"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/core/webui"
)

// A refusal is a form that comes back to the person. Its page needs no member and no session, so it survives both an
// outage and an expired login.
type refusal struct {
	Typed map[string]string
	Field string // at fault; empty for the whole form
	Key   string // of the explanation
}

// formPage returns the template with the form that a browser has sent, or "".
func (q *request) formPage() string {
	switch {
	case q.Pattern == "POST /records", q.Pattern == "POST /records/statement",
		strings.HasPrefix(q.Pattern, "GET /login/oidc/") && q.fields != nil: // see resume
		return "record_refused"
	case q.Pattern != "POST /login" && q.Pattern != "POST /login/statement":
		return map[string]string{"POST /accesses/{id}/complaint": "access", "POST /cases/{id}/rating": "case",
			"POST /topics": "topics", "POST /disclosures/{id}/feedback": "disclosure",
			"POST /corrections": "correction", "POST /corrections/new": "correction",
			"POST /acting":                   "acting",
			"POST /consents/{id}/withdrawal": "withdrawal"}[q.Pattern]
	case q.fields["code"] != "":
		return "login_counter"
	}
	return map[string]string{"demo": "login", "key": "login_key", "counter": "login_counter"}[q.fields["method"]]
}

// renderRefused writes the page of a refused form. Without an offer, a form about a record only lacks its names.
func (p *portal) renderRefused(q *request, body *bytes.Buffer) error {
	name := q.formPage()
	switch name {
	case "correction":
		v, _ := p.correctionForm(q, q.text)
		return p.render(q, name, v, body)
	case "record_refused":
		form, _ := q.recordForm() // only JSON can fail
		offer, _ := p.offer(q, form.Holder, form.Item)
		v := formView{offer, form}
		if field := q.refusal.Field; field == "signature" || field == "certificates" { // the challenge is unused
			challenge := citizen.Challenge{Token: q.fields["challenge"]}
			return p.render(q, "record_proof", proofView{formView: v, Challenge: challenge, ByKey: true}, body)
		}
		return p.render(q, name, v, body)
	}
	return p.render(q, name, nil, body)
}

// refuse keeps what the person has typed. A browser cannot be given files back.
func (q *request) refuse(field, key string) {
	q.refusal = refusal{Typed: map[string]string{}, Field: field, Key: key}
	for name, value := range q.fields {
		if !strings.HasPrefix(name, "signature") && name != "certificates" {
			q.refusal.Typed[name] = strings.ToValidUTF8(value, "")
		}
	}
}

// errField refuses a field. The page shows the text "fault.<fault>", and msg is for developers.
func errField(field, fault, msg string) error {
	return &exchange.Error{Kind: exchange.Invalid, Msg: msg, Err: webui.Refuse(exchange.Invalid, field, "fault."+fault)}
}

// explain returns the field that caused an error, and the key of its explanation. Either may be empty.
func (q *request) explain(e *exchange.Error) (field, key string) {
	if q.login.Represented() && hasCode(e, exchange.DenyRelationship) {
		return "", "fault.relationship_ended"
	}
	// The console explains the same faults to officers, so citizens have their own texts and fields.
	if fault, _ := errors.AsType[citizen.Fault](e); fault != "" {
		field = strings.TrimPrefix(e.Pointer, "/")
		if field == "text" && strings.HasSuffix(q.Pattern, "/rating") {
			field = "comment"
		}
		return field, "fault." + string(fault)
	}
	if e.Kind == exchange.Unauthenticated {
		switch {
		case q.formPage() == "":
			return "", ""
		case q.fields["code"] != "":
			return "", "fault.code"
		case q.fields["method"] == "", q.formPage() == "record_refused":
			return "", "fault.session"
		}
	}
	if refused, ok := errors.AsType[webui.Refusal](e); ok {
		_, field, key, _ = refused.Refusal()
	}
	return field, key
}
