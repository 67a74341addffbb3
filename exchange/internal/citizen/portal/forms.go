package portal

import (
	"errors"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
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
	case q.Pattern != "POST /login" && q.Pattern != "POST /login/statement":
		return map[string]string{"POST /accesses/{id}/complaint": "access", "POST /cases/{id}/rating": "case",
			"POST /topics": "topics", "POST /disclosures/{id}/feedback": "disclosure",
			"POST /consents/{id}/withdrawal": "withdrawal"}[q.Pattern]
	case q.fields["code"] != "":
		return "login_counter"
	}
	return map[string]string{"demo": "login", "key": "login_key", "counter": "login_counter"}[q.fields["method"]]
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

func errField(field string, fault citizen.Fault, msg string) error {
	return &exchange.Error{Kind: exchange.Invalid, Pointer: "/" + field, Msg: msg, Err: fault}
}

// explain returns the field that caused an error, and the fault. Either may be empty.
func (q *request) explain(e *exchange.Error) (field string, fault citizen.Fault) {
	switch fault, _ = errors.AsType[citizen.Fault](e); {
	case fault != "" && e.Pointer == "/text" && strings.HasSuffix(q.Pattern, "/rating"):
		return "comment", fault
	case fault != "":
		return strings.TrimPrefix(e.Pointer, "/"), fault
	case e.Kind != exchange.Unauthenticated || q.formPage() == "":
		return "", ""
	case q.fields["code"] != "":
		return "", "code"
	case q.fields["method"] == "":
		return "", "session"
	case q.fields["method"] != "key" && strings.Contains(e.Msg, "identity number"):
		return "subject", "subject"
	}
	for _, r := range [][3]string{ // a part of a refused login's message, the field and the fault
		{"officer's signature", "signature1", "officer_signatures"}, {"officer", "officer1", "officers"},
		{"the signature does not match", "signature", "mismatch"}, {"revoked", "certificates", "revoked"},
		{"certificate", "certificates", "untrusted"}, {"challenge", "", "challenge"}, {"expired", "", "challenge"},
	} {
		if strings.Contains(e.Msg, r[0]) {
			return r[1], citizen.Fault(r[2])
		}
	}
	return "", ""
}
