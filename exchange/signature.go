package exchange

import (
	"bytes"
	"encoding/json"
	"fmt"
	"time"
)

// A Signature shows that somebody whom a question names has asked or approved it. Without
// one that is the word of the calling system.
type Signature struct {
	By    Operator  // the question's operator or its supervisor
	At    time.Time // of signing, in whole seconds
	Value []byte    // SM2 with SM3 over the statement, in domain DomainStatement; DER, as openssl writes it
}

// DomainStatement is the domain in which people sign questions. The signed bytes are
// "SM-1", a zero byte, the domain, a zero byte and the Statement.
const DomainStatement = "xinqiao/question/v1"

// SignatureLife is how long after signing a question can be asked. Within it, one
// signature is good for one answer.
const SignatureLife = time.Hour

// Statement returns what by signs at a time when they ask or approve the question for the
// department requester: the question as the API takes it, without its signatures, and who
// signs when for whom, as canonical JSON (RFC 8785). It covers everything that is asked, and
// the ledger by its origin, so that a question from a trial is none in earnest.
func (q Question) Statement(ledger string, requester Dept, by Operator, at time.Time) []byte {
	all := q.content()
	addSigner(all, ledger, requester, q.Operator, q.Supervisor, by, at)
	if q.Authority != "" {
		all["authority"] = q.Authority
	}
	return canonical(all)
}

// content returns the fields of a statement that say what is requested, about whom and why.
func (q Question) content() map[string]any {
	type wanted struct {
		Expect string `json:"expect,omitempty"`
		View
	}
	fields := make([]wanted, len(q.Views))
	for i, v := range q.Views {
		fields[i] = wanted{View: v}
		if v.Mode == Compare {
			fields[i].Expect = q.Expect[v.Field]
		}
	}
	all := map[string]any{"holder": q.Holder, "item": q.Item, "subject": q.Subject.statement(),
		"fields": fields, "purpose": q.Purpose, "matter": q.Matter, "case": q.Case}
	if d := q.Deferral; d != nil {
		all["deferral"] = map[string]any{"reason": d.Reason, "until": d.Until.UTC().Format(time.RFC3339)}
	}
	if q.SubjectName != "" {
		all["subjectName"] = q.SubjectName
	}
	if len(q.Params) > 0 {
		all["params"] = q.Params
	}
	return all
}

// addSigner adds the fields of a statement that say who signs, when and for whom.
func addSigner(all map[string]any, ledger string, requester Dept, operator, supervisor, by Operator, at time.Time) {
	all["ledger"], all["requester"], all["operator"] = ledger, requester, operator
	all["signedBy"], all["signedAt"] = by, at.UTC().Format(time.RFC3339)
	if supervisor != "" {
		all["supervisor"] = supervisor
	}
}

// canonical returns what is signed as canonical JSON (RFC 8785).
func canonical(all map[string]any) []byte {
	var out bytes.Buffer
	enc := json.NewEncoder(&out) // writes the members of a map in order
	enc.SetEscapeHTML(false)
	if err := enc.Encode(all); err != nil {
		return nil // a mode that is none; nobody's signature covers nothing
	}
	return bytes.TrimSuffix(out.Bytes(), []byte("\n"))
}

// checkSignatures reports the first thing wrong with the signatures' form, or nil.
func (q Question) checkSignatures() *Error {
	seen := map[Operator]bool{}
	for i, s := range q.Signatures {
		if s.By == "" || seen[s.By] || s.By != q.Operator && s.By != q.Supervisor || s.At.Unix() <= 0 || len(s.Value) == 0 {
			return &Error{Kind: Invalid, Code: CodeField, Pointer: fmt.Sprintf("/signatures/%d", i),
				Msg:  "the signature is incomplete, duplicated, or not from the operator or supervisor",
				Hint: "each person named in the request signs it once; see xinqiao manual examples/README"}
		}
		seen[s.By] = true
	}
	return nil
}
