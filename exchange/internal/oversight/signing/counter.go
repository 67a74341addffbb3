package signing

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/lang"
	"xinqiao/policy/authority"
)

// Clerk is the console role of an operator who has a key on the roster. No administrator can have it.
const Clerk exchange.AdminRole = "clerk"

// InquiryDomain is the signature domain of a citizen's login.
const InquiryDomain = "xinqiao/citizen-login/v1"

// ClerkID names an operator in sessions and requests. No administrator's ID has a colon, and the part of the key ends
// a session when the key is replaced.
func ClerkID(t authority.Ticket) string { return fmt.Sprintf("%s:%x", t.Operator, t.Key[1:9]) }

// OperatorOf returns the operator in a ClerkID, and any other ID unchanged.
func OperatorOf(officer string) exchange.Operator {
	id, _, _ := strings.Cut(officer, ":")
	return exchange.Operator(id)
}

// NewPayload returns the payload whose signature covers message, a gm.Preimage in domain.
func NewPayload(domain string, message []byte) Payload {
	return Payload{Domain: domain, Body: bytes.TrimPrefix(message, gm.Preimage(domain, nil))}
}

// A Batch is the requests of a case, as one of its staff signs them.
type Batch struct {
	cases.Batch
	cases.Staff
	By exchange.Operator
	At time.Time
	// Names has the node's names for the codes in each request. They are not signed, so the view shows both.
	Names []map[string]string
}

// Payload returns the batch for the signer page.
func (b Batch) Payload(e gm.Engine) (Payload, error) {
	message, err := b.ToSign(e, b.Staff, b.By, b.At)
	p := NewPayload(exchange.DomainBatch, message)
	if err == nil {
		p.Attachment, err = json.Marshal(b)
	}
	return p, err
}

func (v *Viewer) batch(p Payload) (View, error) {
	var b Batch
	if json.Unmarshal(p.Attachment, &b) != nil || len(b.Names) != len(b.Requests) {
		return View{}, errMalformed
	}
	if want, err := b.Payload(v.engine); err != nil || !bytes.Equal(want.Body, p.Body) {
		return View{}, ErrMismatch
	}
	view := View{Title: messages.Lookup("batch"), Warnings: []lang.Text{messages.Lookup("warning.batch")}}
	previous := map[string]string{}
	add := func(key, value string) { // a row applies until another with its label follows
		if previous[key] != value {
			view.Rows, previous[key] = append(view.Rows, v.row(key, value)), value
		}
	}
	for i, request := range b.Requests {
		q, ok := parseLeaf(request.Statement)
		if !ok {
			return View{}, errMalformed
		}
		name := func(code any) string {
			return fmt.Sprintf("%s (%s)", mark(b.Names[i][fmt.Sprint(code)]), code)
		}
		add("case", string(q.Case))
		add("matter", name(q.Matter))
		add("purpose", name(q.Purpose))
		add("subject", strings.TrimSpace(name(q.Subject.Key())+" "+q.Subject.BirthDate))
		row := v.row("request", name(q.Holder)+" · "+name(q.Item))
		line := func(t lang.Text) { row.Value.ZH, row.Value.EN = row.Value.ZH+"\n"+t.ZH, row.Value.EN+"\n"+t.EN }
		if q.SubjectName != "" {
			line(messages.Text("batch.name", Visible(q.SubjectName)))
		}
		for _, w := range q.Views {
			line(messages.Text("batch."+w.Mode.String(), Visible(strings.TrimSpace(name(w.Field)+" "+w.Predicate))))
		}
		for _, param := range slices.Sorted(maps.Keys(q.Params)) {
			line(messages.Text("batch.param", Visible(q.Params[param]), Visible(param)))
		}
		view.Rows = append(view.Rows, row)
	}
	view.Rows = append(view.Rows, operatorRow(messages.Lookup("row.operator"), string(b.Operator), b.Requester,
		p.Names))
	if b.Supervisor != "" {
		view.Rows = append(view.Rows,
			operatorRow(messages.Lookup("row.supervisor"), string(b.Supervisor), b.Requester, p.Names))
	}
	view.Rows = append(view.Rows, v.signerRow(b.By, b.At, p.Names), v.department(b.Requester, p.Names),
		v.row("origin", b.Ledger))
	return view, nil
}

// parseLeaf reverses exchange.Question.BatchLeaf. It refuses a leaf with anything that the view would not show.
func parseLeaf(text string) (q exchange.Question, ok bool) {
	var leaf struct {
		exchange.Question
		Fields []exchange.View
	}
	err := json.Unmarshal([]byte(text), &leaf)
	q = exchange.Question{Holder: leaf.Holder, Item: leaf.Item, Subject: leaf.Subject, Views: leaf.Fields,
		Params: leaf.Params, Purpose: leaf.Purpose, Matter: leaf.Matter, Case: leaf.Case, SubjectName: leaf.SubjectName}
	return q, err == nil && string(q.BatchLeaf()) == text &&
		!slices.ContainsFunc(q.Views, func(v exchange.View) bool { return !v.Valid() })
}

// inquiryForm requires a subject. Without one, the text would be the signer's own login as a citizen.
var inquiryForm = regexp.MustCompile(
	`^ledger: (.+)\ncentre: (.+)\nexpires: (.+)\nrandom: [0-9a-f]{64}\nsubject: (.+)\n$`)

func (v *Viewer) inquiry(p Payload) (View, error) {
	m := inquiryForm.FindStringSubmatch(string(p.Body))
	if m == nil {
		return View{}, errMalformed
	}
	expires, err := time.Parse(time.RFC3339, m[3])
	if err != nil {
		return View{}, errMalformed
	}
	return View{Title: messages.Lookup("inquiry"), Warnings: []lang.Text{messages.Lookup("warning.inquiry")},
		Rows: []Row{v.row("subject", m[4]), v.row("expires", expires.In(exchange.Zone()).Format(time.DateTime)),
			v.department(exchange.Dept(m[2]), p.Names), v.row("origin", m[1])}}, nil
}
