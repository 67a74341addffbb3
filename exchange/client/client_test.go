package client_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/server"
	"xinqiao/policy"
	"xinqiao/policy/profile"
)

const (
	token   = "a-token-that-nobody-guesses-0001"
	someID  = "0123456789abcdef0123456789abcdef"
	subject = "110101199003070012" // wrong check character: no real person
	leaf    = "00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff"
)

var noon = time.Date(2026, 11, 23, 4, 0, 0, 0, time.UTC)

// broker answers from a script: errors first, in order, then the answer.
type broker struct {
	mu sync.Mutex
	// mu protects everything below.
	errs   []error
	answer exchange.Answer
	keys   []string
	got    exchange.Question
	form   exchange.ConsentForm
	urgent exchange.EmergencyForm
	duty   exchange.DutyForm

	narrowed exchange.Narrowing

	file exchange.FileForm
	came int // pieces of it

	query   exchange.LedgerQuery
	reason  string
	heard   exchange.Heard
	page    exchange.Page
	told    exchange.Delivery
	put     exchange.Deferral
	reply   exchange.Reply
	refusal exchange.Refusal
	officer exchange.Operator
	looked  exchange.GivenSearch
	wrong   exchange.CorrectionForm
	ruling  exchange.CorrectionRuling
	issued  exchange.LicenceForm
	changed exchange.LicenceChange
	gone    exchange.DisposalForm
	dead    exchange.DeceasedForm
	own     exchange.OwnSignature
}

func (b *broker) next() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(b.errs) == 0 {
		return nil
	}
	err := b.errs[0]
	b.errs = b.errs[1:]
	return err
}

func (b *broker) note(set func()) {
	b.mu.Lock()
	defer b.mu.Unlock()
	set()
}

func (b *broker) seen() []string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Clone(b.keys)
}

func (b *broker) Ask(_ context.Context, _, key string, q exchange.Question) (exchange.Answer, error) {
	b.note(func() { b.keys, b.got = append(b.keys, key), q })
	return b.answer, b.next()
}

func (b *broker) AskLater(_ context.Context, _, key string, q exchange.Question) (exchange.Answer, error) {
	b.note(func() { b.keys, b.got = append(b.keys, key), q })
	return exchange.Answer{ID: someID, Holder: q.Holder, Item: q.Item}, b.next()
}

func (b *broker) Cancel(context.Context, string, string) error { return b.next() }

func (b *broker) Answered(context.Context, string, string) (exchange.Answer, error) {
	return b.answer, b.next()
}

func (b *broker) Register(_ context.Context, _, key string, f exchange.ConsentForm) (exchange.AuthorityInfo, error) {
	b.note(func() { b.keys, b.form = append(b.keys, key), f })
	return authority, b.next()
}

func (b *broker) RegisterDuty(_ context.Context, _, key string, f exchange.DutyForm) (exchange.AuthorityInfo, error) {
	b.note(func() { b.keys, b.duty = append(b.keys, key), f })
	return authority, b.next()
}

func (b *broker) RegisterDeceased(_ context.Context, _, key string, f exchange.DeceasedForm) (exchange.AuthorityInfo, error) {
	b.note(func() { b.keys, b.dead = append(b.keys, key), f })
	return authority, b.next()
}

func (b *broker) DeclareEmergency(_ context.Context, _, key string, f exchange.EmergencyForm) (exchange.AuthorityInfo,
	error) {
	b.note(func() { b.keys, b.urgent = append(b.keys, key), f })
	return authority, b.next()
}

func (b *broker) Status(context.Context, string) (exchange.AuthorityInfo, error) {
	return authority, b.next()
}

func (b *broker) Narrow(_ context.Context, _, _ string, from exchange.Heard, to exchange.Narrowing) (exchange.AuthorityInfo, error) {
	b.note(func() { b.heard, b.narrowed = from, to })
	return authority, b.next()
}

func (b *broker) ToSign(_ context.Context, _ string, f exchange.ConsentForm) (exchange.ToSign, error) {
	b.note(func() { b.form = f })
	return toSign, b.next()
}

func (b *broker) WithdrawSigned(_ context.Context, _, _ string, s exchange.OwnSignature) (exchange.AuthorityInfo,
	error) {
	b.note(func() { b.own = s })
	return authority, b.next()
}

func (b *broker) DueNotices(_ context.Context, _ string, p exchange.Page) ([]exchange.OwedNotice, string, error) {
	b.note(func() { b.page = p })
	return []exchange.OwedNotice{owed}, "more", b.next()
}

func (b *broker) DeliverNotice(_ context.Context, _, _ string, d exchange.Delivery) (exchange.OwedNotice, error) {
	b.note(func() { b.told = d })
	return owed, b.next()
}

func (b *broker) DeferNotice(_ context.Context, _, _ string, d exchange.Deferral) (exchange.OwedNotice, error) {
	b.note(func() { b.put = d })
	return owed, b.next()
}

func (b *broker) Inquiries(_ context.Context, _ string, p exchange.Page) ([]exchange.Inquiry, string, error) {
	b.note(func() { b.page = p })
	return []exchange.Inquiry{inquiry}, "more", b.next()
}

func (b *broker) Confirm(_ context.Context, _, _ string, r exchange.Reply) (exchange.AuthorityInfo, error) {
	b.note(func() { b.reply = r })
	return authority, b.next()
}

func (b *broker) PrintedReceipt(context.Context, string) (string, error) { return "回执\n", b.next() }

func (b *broker) Corrections(_ context.Context, p exchange.Page) ([]exchange.Correction, string, error) {
	b.note(func() { b.page = p })
	return []exchange.Correction{correction}, "more", b.next()
}

func (b *broker) FileCorrection(_ context.Context, _ string, f exchange.CorrectionForm) (exchange.Correction, error) {
	b.note(func() { b.wrong = f })
	return correction, b.next()
}

func (b *broker) AnswerCorrection(_ context.Context, _, _ string, r exchange.CorrectionRuling) (exchange.Correction, error) {
	b.note(func() { b.ruling = r })
	return correction, b.next()
}

func (b *broker) Overdue(_ context.Context, p exchange.Page) ([]exchange.Overdue, string, error) {
	b.note(func() { b.page = p })
	return []exchange.Overdue{overdue}, "more", b.next()
}

func (b *broker) Dispose(_ context.Context, _ string, f exchange.DisposalForm) (exchange.Certified, error) {
	b.note(func() { b.gone = f })
	return exchange.Certified{By: noon}, b.next()
}

func (b *broker) Catalogue(context.Context) ([]exchange.CatalogueItem, error) {
	items := []exchange.CatalogueItem{}
	for i := range 450 {
		items = append(items, exchange.CatalogueItem{Item: exchange.Item(fmt.Sprintf("civil/record-%03d", i)), Holder: "minzheng",
			Sharing: "conditional", Fields: []exchange.CatalogueField{}})
	}
	return items, b.next()
}

func (*broker) Unsearched() exchange.Unsearched { return exchange.Unsearched{} }

func (b *broker) Search(_ context.Context, _ string, q exchange.LedgerQuery) ([]exchange.LedgerRow, string, error) {
	b.note(func() { b.query = q })
	return []exchange.LedgerRow{row, erased}, "more", b.next()
}

func (b *broker) Feed(_ context.Context, after int64, _ int) ([]exchange.LedgerRow, error) {
	return slices.DeleteFunc([]exchange.LedgerRow{row}, func(r exchange.LedgerRow) bool { return int64(r.Index) <= after }), b.next()
}

func (b *broker) Row(context.Context, string, uint64) (exchange.LedgerRow, error) {
	return row, b.next()
}

func (b *broker) Proof(_ context.Context, i uint64) (exchange.LedgerProof, error) {
	return exchange.LedgerProof{Index: i, Leaf: []byte{1, 2}, Frame: []byte{3}, Size: 9, Path: [][]byte{{4}, {5}}, Checkpoint: "note"}, b.next()
}

func (b *broker) Checkpoint(context.Context) (string, error) { return "note\n", b.next() }

func (b *broker) Evidence(context.Context, string, []uint64) ([]byte, error) {
	return []byte("PK"), b.next()
}

var (
	receipt = exchange.Receipt{Origin: "example", Entry: someID, Author: "minzheng", Index: 7, LeafHash: leaf, Time: noon}
	allowed = exchange.Answer{ID: someID, Outcome: exchange.Allowed, Holder: "minzheng", Item: "civil/marriage-record", AsOf: noon, IssuedAt: noon,
		Retain: "P30D", Licence: &exchange.LicenceStanding{State: exchange.LicenceValid, Position: 7, ValidTo: noon}, Receipt: receipt, Fields: []exchange.Disclosed{
			{View: exchange.View{Field: "spouse_name", Mode: exchange.Value}, Value: "陈𬱖"},
			{View: exchange.View{Field: "birth_date", Mode: exchange.Predicate, Predicate: "age>=18"}, Holds: true}}}
	authority = exchange.AuthorityInfo{ID: someID, State: "active", Basis: "consent", Provider: "minzheng", Grantee: "zhujian", NotAfter: noon,
		MaxReads: 2, Reads: 1, Confirmation: exchange.Confirmed, Receipt: receipt}
	row = exchange.LedgerRow{Index: 7, Entry: someID, Kind: "access", Result: "committed", Time: noon, Author: "minzheng", Holder: "minzheng",
		Requester: "zhujian", Class: "civil", Outcome: exchange.NoRecord, Emergency: someID, Leaf: leaf, Cosigned: true, Open: true, Item: "civil/marriage-record",
		Views: []exchange.View{{Field: "photo", Mode: exchange.Exists}}, Purpose: "housing-eligibility", Case: "ZJ-1", Operator: "zj-1", Unit: "城关镇", Supervisor: "zj-9",
		Signed: []exchange.Operator{"zj-1"}, Rule: "marriage-01"}
	erased = exchange.LedgerRow{Index: 6, Entry: someID, Kind: "access", Result: "committed", Time: noon, Author: "gongan", Leaf: leaf,
		Erasure: &exchange.Erasure{Access: 6, Entry: 9, By: "zhujian", Reason: "request", Time: noon}, Disposed: &exchange.Disposed{How: exchange.Destroyed, Entry: 8, Time: noon},
		Viewing: &exchange.Viewing{Action: "show", Entries: 1, Sight: exchange.ByUser, By: "li", For: map[string]string{"entry": "7"}}}
	question = exchange.Question{Holder: "minzheng", Item: "civil/marriage-record", Subject: exchange.Subject{Kind: exchange.Person, ID: subject}, SubjectName: "李秀英",
		Views: []exchange.View{{Field: "spouse_name", Mode: exchange.Value}}, Purpose: "housing-eligibility", Matter: "000725001000",
		Case: "ZJ-1", Operator: "zj-1", Supervisor: "zj-9", Authority: someID,
		Signatures: []exchange.Signature{{By: "zj-9", At: noon, Value: []byte{1}}}}
	covered = exchange.Covered{Provider: "minzheng", Subject: question.Subject, Matter: question.Matter, Case: "ZJ-1",
		Purposes: []exchange.Purpose{"housing-eligibility"}, Views: []exchange.ItemView{{Item: question.Item, View: question.Views[0]}},
		NotAfter: noon, MaxReads: 2}
	// Nobody's consent is all of this at once either.
	form = exchange.ConsentForm{Covered: covered, NotBefore: noon.Add(-time.Hour), Notice: exchange.Notice{Template: "t", Version: 1, Hash: leaf, Lang: "zh-CN"}, Channel: "window",
		Evidence: []string{leaf}, Officers: []exchange.Operator{"a", "b"},
		Guardian: &exchange.Deputy{Subject: question.Subject, Evidence: []string{leaf}, MinorsView: "agrees"}, Agent: &exchange.Deputy{Subject: question.Subject, Evidence: []string{leaf},
			Mandate: &exchange.Mandate{Matter: question.Matter, Items: []exchange.Item{question.Item}, NotBefore: noon, NotAfter: noon.Add(time.Hour)}},
		Representative: &exchange.Deputy{Subject: question.Subject, Evidence: []string{leaf, leaf}}}
	toSign = exchange.ToSign{Nonce: someID, NotBefore: noon, Consent: []byte("consent"), Withdrawal: []byte("withdrawal")}
	urgent = exchange.EmergencyForm{Covered: covered, Incident: "120-1", Reason: "next-of-kin", Officer: "a", Second: "b"}
	dead   = exchange.DeceasedForm{Covered: covered, Relative: exchange.Deputy{Subject: question.Subject, Evidence: []string{leaf}}, Kinship: "child", Interest: "inheritance",
		Evidence: []string{leaf}, Officers: []exchange.Operator{"a", "b"}}
	duty = exchange.DutyForm{Covered: covered, Statutes: []exchange.Statute{{Act: "an act", Article: "Art. 7", Duty: "to verify"}}}
	// Nobody's notice is all of this at once: every part has to survive.
	owed = exchange.OwedNotice{ID: someID, State: exchange.NoticeDelivered, Due: noon, Subject: question.Subject, Guardian: &question.Subject, Agent: &question.Subject, Relative: &question.Subject, Holder: "minzheng",
		Requester: "zhujian", Unit: "城关镇", Item: question.Item, Views: question.Views, Outcome: exchange.NoRecord, Purpose: question.Purpose, Matter: question.Matter,
		Case: question.Case, Basis: "consent", At: noon, Retain: "P30D", Receipt: receipt, Template: exchange.Template{Name: "access", Version: 1, Hash: leaf},
		Text: "告知", TextEN: "Notice", Deferral: &deferral, Deferred: 2, Delivery: &delivery}
	inquiry  = exchange.Inquiry{ID: someID, Covered: covered, Requester: "zhujian", Assurance: "C4", Deputy: &question.Subject, AskBy: noon, Given: true, Text: "核实", TextEN: "Is it yours?"}
	deferral = exchange.Deferral{Reason: exchange.Confidentiality, Until: noon, Supervisor: "zj-9"}
	delivery = exchange.Delivery{Channel: "sms", At: noon}
	wrong    = exchange.CorrectionForm{Exchange: someID, Field: "spouse_name", Value: "陈𬱖", Evidence: []string{leaf}, Wish: "更正"}
	ruling   = exchange.CorrectionRuling{State: exchange.CorrectionKept, Reason: "checked"}
	// Neither is any correction all of this at once.
	correction = exchange.Correction{ID: someID, State: ruling.State, Holder: "minzheng", Requester: "zhujian", Filed: noon, Due: noon, Late: 1, Answered: noon, Access: 7,
		Exchange: someID, Item: question.Item, Field: wrong.Field, Case: "ZJ-1", Subject: &question.Subject, Value: wrong.Value, Evidence: wrong.Evidence, Wish: wrong.Wish,
		Reason: ruling.Reason, Others: 2, Untold: 1}
	overdue = exchange.Overdue{Access: 7, Holder: "minzheng", Requester: "zhujian", Until: noon, Exchange: someID, Item: question.Item, Case: question.Case}
	gone    = exchange.DisposalForm{Accesses: []uint64{7, 9}, How: exchange.Destroyed}
	busy    = &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeNoQuorum, Msg: "no quorum"}
)

// handler is the API over b.
func handler(t *testing.T, b *broker) http.Handler {
	t.Helper()
	e := gm.Emmansun()
	h, err := server.New(server.Config{Exchanges: b, Authorities: b, Catalogue: b, Ledger: b, Notices: b, Corrections: b, Disposals: b, Licences: b, Files: b, Population: exchange.Synthetic, Explain: explain,
		Engine: e, CursorKey: gm.Digest{1}, Clock: func() time.Time { return noon }, Log: slog.New(slog.NewTextHandler(io.Discard, nil)),
		Host: func(host string) bool { return host == "127.0.0.1" },
		Systems: []server.System{{Name: "signer", Key: testKey(t).Public(), Signed: true, Expires: noon.Add(time.Hour),
			Scopes: []server.Scope{server.ScopeExchange, server.ScopeCatalogue}}, {Name: "portal", TokenHash: e.Sum([]byte(token)), Expires: noon.Add(time.Hour),
			Scopes: []server.Scope{server.ScopeExchange, server.ScopeConsent, server.ScopePortal, server.ScopeDuty, server.ScopeEmergency, server.ScopeCatalogue, server.ScopeLedger, server.ScopeNotice, server.ScopeCorrection, server.ScopeDisposal, server.ScopeLicence}}}})
	if err != nil {
		t.Fatal(err)
	}
	return h
}

// dial serves the API over TLS and returns a client that does not wait.
func dial(t *testing.T, b *broker) *client.Client {
	t.Helper()
	return dialHandler(t, handler(t, b), token)
}

func dialHandler(t *testing.T, h http.Handler, token string) *client.Client {
	t.Helper()
	url, pool := serve(t, h)
	c := client.New(url, pool, token)
	c.SetWait(func(ctx context.Context, _ time.Duration) error { return ctx.Err() })
	return c
}

func serve(t *testing.T, h http.Handler) (string, *x509.CertPool) {
	t.Helper()
	srv := httptest.NewUnstartedServer(h)
	srv.Config.ErrorLog = log.New(io.Discard, "", 0)
	srv.StartTLS()
	t.Cleanup(srv.Close)
	pool := x509.NewCertPool()
	pool.AddCert(srv.Certificate())
	return srv.URL, pool
}

func names(items []exchange.CatalogueItem) []exchange.Item {
	var out []exchange.Item
	for _, i := range items {
		out = append(out, i.Item)
	}
	slices.Sort(out)
	return out
}

func TestNounsSurviveTheWire(t *testing.T) {
	t.Parallel()
	b := &broker{answer: allowed}
	c := dial(t, b)
	ctx := t.Context()
	same := func(name string, err error, want, got any) {
		t.Helper()
		if err != nil {
			t.Errorf("%s: %v", name, err)
		} else if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
	a, err := c.Ask(ctx, client.NewKey(), question)
	same("Ask", err, allowed, a)
	same("the question", nil, question, b.got)
	a, err = c.Answer(ctx, someID)
	same("Answer", err, allowed, a)
	r, err := c.Receipt(ctx, someID)
	same("Receipt", err, receipt, r)
	info, err := c.Register(ctx, client.NewKey(), form)
	same("Register", err, authority, info)
	same("the form", nil, form, b.form)
	own := form
	own.Channel, own.Signature = "subject_key", &exchange.OwnSignature{Certificate: []byte{0x30, 1, 5, 0x30, 1, 6}, Nonce: someID, Value: []byte{7}}
	_, err = c.Register(ctx, client.NewKey(), own)
	same("a form that its subject has signed", err, own, b.form)
	info, err = c.TakeBack(ctx, someID, *own.Signature)
	same("TakeBack", err, authority, info)
	same("the signature", nil, *own.Signature, b.own)
	own.Signature = nil
	sign, err := c.ToSign(ctx, own)
	same("ToSign", err, toSign, sign)
	same("the form to sign", nil, own, b.form)
	info, err = c.RegisterDuty(ctx, client.NewKey(), duty)
	same("RegisterDuty", err, authority, info)
	same("the duty", nil, duty, b.duty)
	info, err = c.RegisterDeceased(ctx, client.NewKey(), dead)
	same("RegisterDeceased", err, authority, info)
	same("the relative's application", nil, dead, b.dead)
	info, err = c.Declare(ctx, client.NewKey(), urgent)
	same("Declare", err, authority, info)
	same("the emergency", nil, urgent, b.urgent)
	info, err = c.Authority(ctx, someID)
	same("Authority", err, authority, info)
	less := exchange.Narrowing{Purposes: []exchange.Purpose{"fund-loan"}, Views: form.Views[:1], NotAfter: noon, MaxReads: 1}
	info, err = c.Narrow(ctx, someID, "zj-1", less)
	same("Narrow", err, authority, info)
	same("the narrowing", nil, less, b.narrowed)
	same("who has heard of it", nil, exchange.Heard{By: "zj-1", LoggedIn: true}, b.heard)
	info, err = c.Withdraw(ctx, someID, "zj-2", "subject-request")
	same("Withdraw", err, authority, info)
	same("the reason", nil, "subject-request", b.reason)
	same("who has heard of it", nil, exchange.Heard{By: "zj-2", LoggedIn: true}, b.heard)
	query := exchange.LedgerQuery{Dept: "minzheng", Outcome: exchange.Refused, Kind: "access", From: noon, To: noon, Item: question.Item,
		Case: "GJJ-1", Operator: "zj-1", Unit: "城关镇", Reason: "XQ-DENY-PURPOSE", Subject: subject, Page: exchange.Page{Cursor: "more", Limit: 7}}
	rows, err := secondPage(ctx, 7, func(ctx context.Context, p exchange.Page) ([]exchange.LedgerRow, string, error) {
		q := query
		q.Page = p
		return c.Search(ctx, q)
	})
	same("Search", err, []exchange.LedgerRow{row, erased}, rows)
	same("the query", nil, query, b.query)
	for after, want := range map[int64][]exchange.LedgerRow{-1: {row}, 6: {row}, 7: nil} {
		fed, err := c.Feed(ctx, after)
		same("Feed", err, want, fed)
	}
	one, err := c.Row(ctx, 7)
	same("Row", err, row, one)
	p, err := c.Proof(ctx, 7)
	same("Proof", err, exchange.LedgerProof{Index: 7, Leaf: []byte{1, 2}, Frame: []byte{3}, Size: 9, Path: [][]byte{{4}, {5}}, Checkpoint: "note"}, p)
	note, err := c.Checkpoint(ctx)
	same("Checkpoint", err, "note\n", note)
	zip, err := c.Evidence(ctx, 7, 8)
	same("Evidence", err, []byte("PK"), zip)
	due, err := secondPage(ctx, 7, c.DueNotices)
	same("DueNotices", err, []exchange.OwedNotice{owed}, due)
	same("their page", nil, query.Page, b.page)
	n, err := c.DeliverNotice(ctx, someID, delivery)
	same("DeliverNotice", err, owed, n)
	same("the delivery", nil, delivery, b.told)
	n, err = c.DeferNotice(ctx, someID, deferral)
	same("DeferNotice", err, owed, n)
	same("the deferral", nil, deferral, b.put)
	asked, err := secondPage(ctx, 7, c.Inquiries)
	same("Inquiries", err, []exchange.Inquiry{inquiry}, asked)
	same("their page", nil, query.Page, b.page)
	info, err = c.Confirm(ctx, someID, exchange.Reply{Given: true, Channel: "window", Officer: "zj-1"})
	same("Confirm", err, authority, info)
	same("the reply", nil, exchange.Reply{Given: true, Channel: "window", Officer: "zj-1"}, b.reply)
	no := exchange.Refusal{Provider: "minzheng", Subject: question.Subject, Purposes: covered.Purposes}
	until, err := c.Refuse(ctx, no)
	same("Refuse", err, noon, until)
	same("the refusal", nil, no, b.refusal)
	until, err = c.Refused(ctx, no)
	same("Refused", err, time.Time{}, until)
	b.refusal = exchange.Refusal{}
	same("Reconsider", c.Reconsider(ctx, "op-1", no), no, b.refusal)
	same("who heard it", nil, exchange.Operator("op-1"), b.officer)
	printed, err := c.PrintedReceipt(ctx, someID)
	same("PrintedReceipt", err, "回执\n", printed)
	list, err := secondPage(ctx, 3, c.Corrections)
	same("Corrections", err, []exchange.Correction{correction}, list)
	same("their page", nil, exchange.Page{Cursor: "more", Limit: 3}, b.page)
	mended, err := c.FileCorrection(ctx, wrong)
	same("FileCorrection", err, correction, mended)
	same("what is wrong", nil, wrong, b.wrong)
	mended, err = c.AnswerCorrection(ctx, someID, ruling)
	same("AnswerCorrection", err, correction, mended)
	same("the ruling", nil, ruling, b.ruling)
	late, err := secondPage(ctx, 4, c.Overdue)
	same("Overdue", err, []exchange.Overdue{overdue}, late)
	same("their page", nil, exchange.Page{Cursor: "more", Limit: 4}, b.page)
	certified, err := c.Dispose(ctx, gone)
	same("Dispose", err, exchange.Certified{By: noon}, certified)
	same("what was disposed of", nil, gone, b.gone)
	items, err := c.Catalogue(ctx, "")
	want, _ := b.Catalogue(ctx)
	same("Catalogue", err, names(want), names(items))
}

func TestDenialIsAnAnswer(t *testing.T) {
	t.Parallel()
	want := exchange.Answer{ID: someID, Outcome: exchange.Refused, Holder: "minzheng", Item: "civil/marriage-record", Receipt: receipt,
		Reasons: []exchange.Reason{{Code: exchange.DenyField, Article: "Personal Information Protection Law Art. 6", Detail: "photo"}}}
	got, err := dial(t, &broker{answer: want}).In("en").Ask(t.Context(), client.NewKey(), question)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestOnceDoesNotRepeat(t *testing.T) {
	t.Parallel()
	b := &broker{answer: allowed, errs: []error{busy}}
	once := dial(t, b).Once()
	if _, err := once.Ask(t.Context(), "key-0000-0001", question); exchange.KindOf(err) != exchange.Unavailable || len(b.seen()) != 1 {
		t.Errorf("%d attempts, %v", len(b.seen()), err)
	}
	if a, err := once.Ask(t.Context(), "key-0000-0001", question); err != nil || a.Outcome != exchange.Allowed {
		t.Errorf("%+v %v", a, err)
	}
}

func TestPendingKeepsTheID(t *testing.T) {
	t.Parallel()
	b := &broker{answer: exchange.Answer{ID: someID}}
	a, err := dial(t, b).Once().Ask(t.Context(), "key-0000-0001", question)
	if exchange.KindOf(err) != exchange.Undetermined || a.ID != someID || a.Outcome != exchange.Undecided {
		t.Errorf("%+v %v", a, err)
	}
}

func TestEveryKind(t *testing.T) {
	t.Parallel()
	for kind, code := range map[exchange.Kind]exchange.Code{
		exchange.Internal: exchange.CodeInternal, exchange.Invalid: exchange.CodeField, exchange.Unauthenticated: exchange.CodeCredentials,
		exchange.Denied: exchange.CodeScope, exchange.NotFound: exchange.CodeNotFound, exchange.Conflict: exchange.CodeConflict,
		exchange.TooLarge: exchange.CodeTooLarge, exchange.Unsupported: exchange.CodeMethod, exchange.Forged: exchange.CodeSignature,
		exchange.Expired: exchange.CodeExpired, exchange.Unavailable: exchange.CodeNoQuorum,
		exchange.Undetermined: exchange.CodeUnknownResult, exchange.Integrity: exchange.CodeLedgerBroken,
	} {
		b := &broker{errs: []error{&exchange.Error{Kind: kind, Code: code, Msg: "what", Hint: "next", Pointer: "/x"}}}
		_, err := dial(t, b).In("en").Once().Ask(t.Context(), client.NewKey(), question)
		var e *exchange.Error
		if !errors.As(err, &e) || e.Kind != kind || e.Code != code || e.Msg == "" || e.Pointer != "/x" {
			t.Errorf("%v: %#v", kind, err)
		}
	}
}

func TestProblemsOfTheRequest(t *testing.T) {
	t.Parallel()
	c := dial(t, &broker{answer: allowed})
	bad := question
	bad.Views = nil
	_, err := c.Ask(t.Context(), client.NewKey(), bad)
	if e := exchange.AsError(err); e.Kind != exchange.Invalid || e.Code != exchange.CodeNoViews || e.Pointer != "/fields" {
		t.Errorf("%v", err)
	}
	if strings.Contains(err.Error(), subject) {
		t.Error("the error names the subject")
	}
	if _, err := c.Register(t.Context(), "short", exchange.ConsentForm{}); exchange.AsError(err).Code != exchange.CodeIdempotency {
		t.Errorf("%v", err)
	}
	if _, err := c.Evidence(t.Context()); exchange.KindOf(err) != exchange.Invalid {
		t.Errorf("%v", err)
	}
}

// reply is what a hostile or broken node sends.
func reply(status int, media, body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", media)
		w.WriteHeader(status)
		io.WriteString(w, body)
	}
}

func TestStrangeResponses(t *testing.T) {
	t.Parallel()
	const (
		doc   = "application/json"
		prob  = "application/problem+json"
		rcpt  = `"receipt":{"origin":"o","entry":"` + someID + `","author":"minzheng","index":7,"leafHash":"` + leaf + `","time":"2026-11-23T04:00:00Z"}`
		begin = `{"id":"` + someID + `","outcome":"allowed",` + rcpt + `,"fields":[`
	)
	for name, c := range map[string]struct {
		handler http.HandlerFunc
		kind    exchange.Kind
	}{
		"html":                  {reply(200, "text/html", "<html>"), exchange.Internal},
		"JSON called text":      {reply(200, "text/plain", begin+`{"field":"f","mode":"value","value":"v"}]}`), exchange.Internal},
		"truncated":             {reply(200, doc, begin), exchange.Internal},
		"trailing":              {reply(200, doc, begin+`{"field":"f","mode":"value","value":"v"}]}{}`), exchange.Internal},
		"empty":                 {reply(200, doc, ""), exchange.Internal},
		"null":                  {reply(200, doc, "null"), exchange.Internal},
		"undecided":             {reply(200, doc, `{"id":"`+someID+`","outcome":"undecided"}`), exchange.Internal},
		"denied with 200":       {reply(200, doc, `{"id":"`+someID+`","outcome":"denied",`+rcpt+`}`), exchange.Internal},
		"no receipt":            {reply(200, doc, `{"id":"`+someID+`","outcome":"no_record"}`), exchange.Internal},
		"bad id":                {reply(200, doc, `{"id":"x","outcome":"no_record",`+rcpt+`}`), exchange.Internal},
		"allowed nothing":       {reply(200, doc, begin+`]}`), exchange.Internal},
		"no record and fields":  {reply(200, doc, strings.Replace(begin, "allowed", "no_record", 1)+`{"field":"f","mode":"value","value":"v"}]}`), exchange.Internal},
		"value missing":         {reply(200, doc, begin+`{"field":"f","mode":"value"}]}`), exchange.Internal},
		"truth missing":         {reply(200, doc, begin+`{"field":"f","mode":"predicate","predicate":"age>=18"}]}`), exchange.Internal},
		"truth with a value":    {reply(200, doc, begin+`{"field":"f","mode":"exists","holds":true,"value":"v"}]}`), exchange.Internal},
		"unknown mode":          {reply(200, doc, begin+`{"field":"f","mode":"all","value":"v"}]}`), exchange.Internal},
		"204":                   {func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(204) }, exchange.Internal},
		"404 html":              {reply(404, "text/html", "no"), exchange.Internal},
		"proxy":                 {reply(502, "text/html", "bad gateway"), exchange.Undetermined},
		"problem, other status": {reply(403, prob, `{"status":503,"kind":"unavailable","code":"XQ-LEDGER-NO-QUORUM"}`), exchange.Internal},
		"problem, other kind":   {reply(403, prob, `{"status":403,"kind":"unavailable","code":"XQ-AUTH-SCOPE"}`), exchange.Denied},
		"problem, no kind":      {reply(503, prob, `{"status":503,"code":"XQ-NODE-BUSY"}`), exchange.Undetermined},
		"too fast":              {reply(429, prob, `{"status":429,"kind":"unavailable","code":"XQ-REQ-RATE"}`), exchange.Unavailable},
		"denial, no reasons":    {reply(403, prob, `{"status":403,"code":"XQ-DENY-FIELD","outcome":"denied","id":"`+someID+`"}`), exchange.Internal},
		"denial with 500":       {reply(500, prob, `{"status":500,"code":"XQ-DENY-FIELD","outcome":"denied","id":"`+someID+`","reasons":[{"code":"XQ-DENY-FIELD"}]}`), exchange.Internal},
		"hangs up":              {func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }, exchange.Undetermined},
		"oversize":              {func(w http.ResponseWriter, _ *http.Request) { flood(w, doc, 200, 17<<20) }, exchange.TooLarge},
		"oversize problem":      {func(w http.ResponseWriter, _ *http.Request) { flood(w, prob, 503, 2<<20) }, exchange.TooLarge},
	} {
		a, err := dialHandler(t, c.handler, token).Once().Ask(t.Context(), client.NewKey(), question)
		if err == nil || exchange.KindOf(err) != c.kind {
			t.Errorf("%s: %v", name, err)
		}
		if len(a.Fields) > 0 || a.Outcome != exchange.Undecided {
			t.Errorf("%s: an answer came with the error", name)
		}
	}
}

func flood(w http.ResponseWriter, media string, status, n int) {
	w.Header().Set("Content-Type", media)
	w.WriteHeader(status)
	chunk := []byte(strings.Repeat(" ", 1<<16))
	for ; n > 0; n -= len(chunk) {
		if _, err := w.Write(chunk); err != nil {
			return
		}
	}
}

func TestReadsOfAnotherEntryAreRefused(t *testing.T) {
	t.Parallel()
	c := dial(t, &broker{})
	if _, err := c.Row(t.Context(), 8); exchange.KindOf(err) != exchange.Internal { // the broker always gives 7
		t.Errorf("%v", err)
	}
	c = dialHandler(t, reply(200, "application/json", `{"index":7}`), token)
	if _, err := c.Proof(t.Context(), 8); exchange.KindOf(err) != exchange.Internal {
		t.Errorf("%v", err)
	}
	if _, err := c.Authority(t.Context(), someID); exchange.KindOf(err) != exchange.Internal { // {} is no record
		t.Errorf("%v", err)
	}
}

func TestListingThatDoesNotEnd(t *testing.T) {
	t.Parallel()
	c := dialHandler(t, reply(200, "application/json", `{"items":[],"next":"again"}`), token)
	if _, err := c.Catalogue(t.Context(), ""); exchange.KindOf(err) != exchange.Internal {
		t.Errorf("%v", err)
	}
}

func TestTokenGoesNowhereElse(t *testing.T) {
	t.Parallel()
	other := httptest.NewTLSServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("a redirect was followed") }))
	t.Cleanup(other.Close)
	c := dialHandler(t, http.RedirectHandler(other.URL, http.StatusTemporaryRedirect), token)
	if _, err := c.Ask(t.Context(), client.NewKey(), question); err == nil {
		t.Error("a redirect is an answer")
	}
	for _, address := range []string{"http://node.example", "http://127.0.0.1:80", "node.example", "ftp://127.0.0.1", "https://user@node.example",
		"https://node.example/?x=1", "https://:443", ""} {
		if _, err := client.New(address, nil, token).Checkpoint(t.Context()); exchange.KindOf(err) != exchange.Invalid {
			t.Errorf("%q: %v", address, err)
		}
	}
	for _, bad := range []string{"", "a b", "a\r\nX: y"} {
		if _, err := client.New("https://node.example", nil, bad).Checkpoint(t.Context()); exchange.KindOf(err) != exchange.Invalid {
			t.Errorf("token %q: %v", bad, err)
		}
	}
	for _, s := range []string{fmt.Sprint(c), fmt.Sprintf("%+v", c), fmt.Sprintf("%#v", c), fmt.Sprintf("%v", *c)} {
		if strings.Contains(s, token) {
			t.Errorf("the client prints its token: %s", s)
		}
	}
}

func TestNodeThatIsNotTheNode(t *testing.T) {
	t.Parallel()
	srv := httptest.NewUnstartedServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("the token was sent") }))
	srv.Config.ErrorLog = log.New(io.Discard, "", 0)
	srv.TLS = &tls.Config{MaxVersion: tls.VersionTLS12}
	srv.StartTLS()
	t.Cleanup(srv.Close)
	pool := x509.NewCertPool()
	pool.AddCert(srv.Certificate())
	if _, err := client.New(srv.URL, pool, token).Once().Checkpoint(t.Context()); exchange.KindOf(err) != exchange.Unavailable { // TLS 1.2
		t.Errorf("%v", err)
	}
	modern := httptest.NewUnstartedServer(http.NotFoundHandler())
	modern.Config.ErrorLog = log.New(io.Discard, "", 0)
	modern.StartTLS()
	t.Cleanup(modern.Close)
	// No Once: what cannot get better is not tried again, or this would not return.
	if _, err := client.New(modern.URL, x509.NewCertPool(), token).Checkpoint(t.Context()); exchange.KindOf(err) != exchange.Forged {
		t.Errorf("%v", err)
	}
}

func TestDisclosureModesSurviveTheWire(t *testing.T) {
	t.Parallel()
	want := allowed
	want.Fields = []exchange.Disclosed{
		{View: exchange.View{Field: "a", Mode: exchange.Exists}}, {View: exchange.View{Field: "b", Mode: exchange.Compare}, Holds: true},
		{View: exchange.View{Field: "c", Mode: exchange.Mask}, Value: "陈*"}, {View: exchange.View{Field: "d", Mode: exchange.Value}}}
	got, err := dial(t, &broker{answer: want}).Ask(t.Context(), client.NewKey(), question)
	if diff := cmp.Diff(want, got); err != nil || diff != "" {
		t.Error(err, diff)
	}
	if raw, err := json.Marshal(got.Fields[0]); err != nil || strings.Contains(string(raw), "true") {
		t.Errorf("%s %v", raw, err)
	}
}

func explain(code exchange.Code, lang string) (text, article, remedy string) {
	return policy.Explain(profile.CN(), code, lang)
}
