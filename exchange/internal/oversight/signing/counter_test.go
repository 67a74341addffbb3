package signing

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/ledger/merkle"
)

func TestColleaguesSignInTurn(t *testing.T) {
	t.Parallel()
	now, signed := time.Now(), ""
	q := NewRequests(gm.Emmansun(), "origin", func() time.Time { now = now.Add(time.Second); return now })
	alice, bob := newOfficer("a"), newOfficer("b")
	request := func(signer string, then *Request) *Request {
		r := NewStatementRequest(Statement{}, "/back", func(_ context.Context, s Signed) (string, error) {
			signed += s.Signer
			return "/next", nil
		})
		r.Signer, r.Then = signer, then
		return &r
	}
	shown := func(o officer) string { inbox, _ := q.inbox(o.Administrator); return inbox.ID }
	answer := func(o officer, verb Verb, id string, want State) {
		t.Helper()
		sig := must(o.keys.Sign(Domain, Statement{}.Encode()))
		if got := must(q.Handle(t.Context(), o.Administrator, Command{verb, id, sig[:]})); got != (Receipt{want}) {
			t.Fatalf("%s by %s: %v, want %s", verb, o.ID, got, want)
		}
	}
	own, id := q.Add("b", *request("", nil)), q.Add("a", *request("", request("b", request("b", nil))))
	answer(bob, VerbSign, id, Unknown)
	answer(alice, VerbSign, id, Done)
	answer(alice, VerbSign, id, Unknown)
	if shown(alice) != "" || shown(bob) != own || q.Status("b", id).State != Unknown {
		t.Fatal("the request stays with the first signer, or displaces the colleague's own")
	}
	answer(bob, VerbDecline, own, Declined)
	second := shown(bob)
	answer(alice, VerbSign, second, Unknown)
	answer(bob, VerbSign, second, Done)
	answer(bob, VerbSign, second, Unknown)
	answer(bob, VerbDecline, shown(bob), Declined)
	if got := q.Status("a", id).State; got != Declined || signed != "ab" {
		t.Errorf("the request is %s, signed by %q", got, signed)
	}
}

func sampleQuestion() exchange.Question {
	return exchange.Question{Holder: "shuiwu", Item: "tax/income", Case: "A-1", Params: exchange.Params{"year": "2025"},
		Subject: exchange.Subject{Kind: exchange.Person, ID: "990102199403120020"},
		Views:   []exchange.View{{Field: "income", Mode: exchange.Predicate, Predicate: "income<=9"}}}
}

func batchOf(leaf []byte) Payload {
	e, salt := gm.Emmansun(), make([]byte, gm.HashSize)
	root := merkle.LeafHash(e, append(salt, leaf...))
	return must(Batch{By: "op-1", Names: []map[string]string{{"shuiwu": "Tax\noffice"}}, Batch: cases.Batch{
		Root:     fmt.Sprintf("%x", root[:]),
		Requests: []cases.BatchRequest{{Salt: fmt.Sprintf("%x", salt), Statement: string(leaf)}}}}.Payload(e))
}

var sampleLogin = "ledger: l\ncentre: renshe\nexpires: 2026-01-01T00:00:00Z\nrandom: " + strings.Repeat("0", 64) + "\n"

func TestCounterPayloadsAreShownInFull(t *testing.T) {
	t.Parallel()
	viewer, q := NewViewer(gm.Emmansun()), sampleQuestion()
	good := batchOf(q.BatchLeaf())
	text := english(must(viewer.View(good, "")))
	for _, want := range []string{"〖Tax office〗 (shuiwu)", "tax/income", "A-1", "2025", q.Subject.ID,
		"income<=9", "op-1"} {
		if !strings.Contains(text, want) {
			t.Errorf("the view lacks %q:\n%s", want, text)
		}
	}
	q.Deferral = &exchange.RequestDeferral{Reason: "hidden"}
	hidden := batchOf(q.BatchLeaf())
	for name, p := range map[string]Payload{
		"a field that is not shown": hidden,
		"another batch's requests":  {good.Domain, hidden.Body, good.Attachment, nil},
		"the signer's own login":    {InquiryDomain, []byte(sampleLogin), nil, nil},
		"two people":                {InquiryDomain, []byte(sampleLogin + "subject: 1\nsubject: 2\n"), nil, nil},
	} {
		if _, err := viewer.View(p, ""); err == nil {
			t.Errorf("%s can be signed", name)
		}
	}
}

func FuzzCounterPayloads(f *testing.F) {
	f.Add(sampleQuestion().BatchLeaf())
	f.Add(sampleMatch().Statement("op-1", time.Now()))
	f.Add([]byte(sampleLogin + "subject: 1\n"))
	viewer := NewViewer(gm.Emmansun())
	f.Fuzz(func(t *testing.T, raw []byte) {
		for _, p := range []Payload{batchOf(raw), {InquiryDomain, raw, nil, nil}, {exchange.DomainBatch, nil, raw, nil},
			{exchange.DomainStatement, raw, nil, nil}} {
			if v, err := viewer.View(p, ""); err == nil && Visible(english(v)) != english(v) {
				t.Fatalf("the view hides characters: %q", english(v))
			}
		}
	})
}
