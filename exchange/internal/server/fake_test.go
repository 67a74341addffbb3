package server_test

import (
	"bytes"
	"context"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/server"
	"xinqiao/policy"
	"xinqiao/policy/profile"
)

var noon = time.Date(2026, 11, 23, 4, 0, 0, 0, time.UTC)

const (
	token       = "a-token-that-nobody-guesses-0001" // of the system "portal", which may do everything
	narrow      = "a-token-that-nobody-guesses-0002" // of "reader", catalogue only
	expired     = "a-token-that-nobody-guesses-0003"
	someID      = "0123456789abcdef0123456789abcdef"
	someLicence = "1.2.156.3005.2.11100000000013338W011.11110000000021135M.20230329701.003.Y"
	subject     = "110101199003070012" // wrong check character: no real person
	leaf        = "00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff"
)

// fake is a broker and a ledger whose outcomes a test sets.
type fake struct {
	answer     exchange.Answer
	err        error
	panic      any
	authority  exchange.AuthorityInfo
	items      []exchange.CatalogueItem
	rows       []exchange.LedgerRow
	notice     exchange.OwedNotice
	inquiry    exchange.Inquiry
	block      chan struct{}
	correction exchange.Correction
	licence    exchange.Licence
	file       letters
	issued     exchange.LicenceForm
	changed    exchange.LicenceChange

	mu sync.Mutex
	// mu protects what was asked.
	system, key, reason string
	question            exchange.Question
	form                exchange.ConsentForm
	emergency           exchange.EmergencyForm
	duty                exchange.DutyForm
	query               exchange.LedgerQuery
	indices             []uint64
	page                exchange.Page
	delivery            exchange.Delivery
	deferral            exchange.Deferral
	reply               exchange.Reply
	refusal             exchange.Refusal
	officer             exchange.Operator
	looked              exchange.GivenSearch
	wrong               exchange.CorrectionForm
	disposal            exchange.DisposalForm
	narrowing           exchange.Narrowing
	heard               exchange.Heard
	ruling              exchange.CorrectionRuling
	toSign              exchange.ToSign
	own                 exchange.OwnSignature
	dead                exchange.DeceasedForm
	asked               int
}

func (f *fake) Ask(_ context.Context, system, key string, q exchange.Question) (exchange.Answer, error) {
	if f.block != nil {
		<-f.block
	}
	if f.panic != nil {
		panic(f.panic)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.system, f.key, f.question = system, key, q
	f.asked++
	return f.answer, f.err
}

func (f *fake) AskLater(_ context.Context, system, key string, q exchange.Question) (exchange.Answer, error) {
	f.system, f.key, f.question = system, key, q
	return exchange.Answer{ID: someID, Holder: q.Holder, Item: q.Item}, f.err
}

func (f *fake) Cancel(_ context.Context, system, id string) error {
	f.system, f.reason = system, id
	return f.err
}

func (f *fake) Answered(_ context.Context, system, _ string) (exchange.Answer, error) {
	f.system = system
	return f.answer, f.err
}

func (f *fake) Register(_ context.Context, system, key string, c exchange.ConsentForm) (exchange.AuthorityInfo, error) {
	f.system, f.key, f.form = system, key, c
	return f.authority, f.err
}

func (f *fake) RegisterDuty(_ context.Context, system, key string, d exchange.DutyForm) (exchange.AuthorityInfo, error) {
	f.system, f.key, f.duty = system, key, d
	return f.authority, f.err
}

// callDuties registers every call's duty anew.
type callDuties struct{ *fake }

func (c callDuties) Register(ctx context.Context, system, key string, d exchange.DutyForm) (string, func(), error) {
	duty, err := c.RegisterDuty(ctx, system, key, d)
	return duty.ID, func() {}, err
}

func (f *fake) RegisterDeceased(_ context.Context, system, key string, d exchange.DeceasedForm) (exchange.AuthorityInfo, error) {
	f.system, f.key, f.dead = system, key, d
	return f.authority, f.err
}

func (f *fake) DeclareEmergency(_ context.Context, system, key string, e exchange.EmergencyForm) (exchange.AuthorityInfo, error) {
	f.system, f.key, f.emergency = system, key, e
	return f.authority, f.err
}

func (f *fake) Status(context.Context, string) (exchange.AuthorityInfo, error) {
	return f.authority, f.err
}

func (f *fake) Narrow(_ context.Context, system, _ string, from exchange.Heard, to exchange.Narrowing) (exchange.AuthorityInfo, error) {
	f.system, f.heard, f.narrowing = system, from, to
	return f.authority, f.err
}

func (f *fake) ToSign(_ context.Context, _ string, c exchange.ConsentForm) (exchange.ToSign, error) {
	f.form = c
	return f.toSign, f.err
}

func (f *fake) WithdrawSigned(_ context.Context, _, _ string, s exchange.OwnSignature) (exchange.AuthorityInfo, error) {
	f.own = s
	return f.authority, f.err
}

func (f *fake) Withdraw(_ context.Context, _, _ string, from exchange.Heard, reason string) (exchange.AuthorityInfo, error) {
	f.heard, f.reason = from, reason
	return f.authority, f.err
}

func (f *fake) DueNotices(_ context.Context, _ string, p exchange.Page) ([]exchange.OwedNotice, string, error) {
	f.page = p
	return []exchange.OwedNotice{f.notice}, "more", f.err
}

func (f *fake) DeliverNotice(_ context.Context, system, _ string, d exchange.Delivery) (exchange.OwedNotice, error) {
	f.system, f.delivery = system, d
	return f.notice, f.err
}

func (f *fake) DeferNotice(_ context.Context, system, _ string, d exchange.Deferral) (exchange.OwedNotice, error) {
	f.system, f.deferral = system, d
	return f.notice, f.err
}

func (f *fake) Inquiries(_ context.Context, _ string, p exchange.Page) ([]exchange.Inquiry, string, error) {
	f.page = p
	return []exchange.Inquiry{f.inquiry}, "more", f.err
}

func (f *fake) Confirm(_ context.Context, system, _ string, r exchange.Reply) (exchange.AuthorityInfo, error) {
	f.system, f.reply = system, r
	return f.authority, f.err
}

func (f *fake) Refuse(_ context.Context, system string, r exchange.Refusal) (time.Time, error) {
	f.system, f.refusal = system, r
	return noon, f.err
}

func (f *fake) Refused(_ context.Context, _ string, r exchange.Refusal) (time.Time, error) {
	f.refusal = r
	return time.Time{}, f.err
}

func (f *fake) Reconsider(_ context.Context, system string, officer exchange.Operator, r exchange.Refusal) error {
	f.system, f.officer, f.refusal = system, officer, r
	return f.err
}

func (f *fake) Notice(_ context.Context, _ string, c exchange.Covered, template, lang string) (exchange.Notice, string, error) {
	f.form.Covered = c
	return exchange.Notice{Template: template, Version: 1, Hash: leaf, Lang: lang}, "告知书", f.err
}

func (f *fake) SearchConsents(_ context.Context, system string, q exchange.GivenSearch) ([]exchange.Given, error) {
	f.system, f.looked = system, q
	return []exchange.Given{{AuthorityInfo: f.authority, Matter: "000725001000", Case: "ZJ-1", Purposes: f.inquiry.Purposes, Views: f.inquiry.Views}}, f.err
}

func (f *fake) PrintedReceipt(context.Context, string) (string, error) {
	return "授权回执\n", f.err
}

func (f *fake) Corrections(_ context.Context, p exchange.Page) ([]exchange.Correction, string, error) {
	f.page = p
	return []exchange.Correction{f.correction}, "more", f.err
}

func (f *fake) FileCorrection(_ context.Context, system string, c exchange.CorrectionForm) (exchange.Correction, error) {
	f.system, f.wrong = system, c
	return f.correction, f.err
}

func (f *fake) AnswerCorrection(_ context.Context, system, _ string, r exchange.CorrectionRuling) (exchange.Correction, error) {
	f.system, f.ruling = system, r
	return f.correction, f.err
}

func (f *fake) IssueLicence(_ context.Context, system string, l exchange.LicenceForm) (exchange.Licence, error) {
	f.system, f.issued = system, l
	return f.licence, f.err
}

func (f *fake) ChangeLicence(_ context.Context, system string, c exchange.LicenceChange) (exchange.Licence, error) {
	f.system, f.changed = system, c
	return f.licence, f.err
}

func (f *fake) Licence(_ context.Context, id string) (exchange.Licence, error) {
	f.reason = id
	return f.licence, f.err
}

func (f *fake) Lapsed(_ context.Context, system string, p exchange.Page) ([]exchange.Lapsed, string, error) {
	f.system, f.page = system, p
	return []exchange.Lapsed{{Exchange: someID, Holder: "minzheng", Item: "civil/marriage-record", Case: "ZJ-1", State: exchange.LicenceRevoked}}, "more", f.err
}

func (f *fake) Overdue(_ context.Context, p exchange.Page) ([]exchange.Overdue, string, error) {
	f.page = p
	return []exchange.Overdue{{Access: 7, Holder: "minzheng", Requester: "zhujian", Until: noon, Exchange: someID, Item: "civil/marriage-record", Case: "ZJ-1"}}, "more", f.err
}

func (f *fake) Dispose(_ context.Context, system string, d exchange.DisposalForm) (exchange.Certified, error) {
	f.system, f.disposal = system, d
	return exchange.Certified{By: noon}, f.err
}

func (f *fake) Catalogue(context.Context) ([]exchange.CatalogueItem, error) { return f.items, f.err }

func (*fake) Unsearched() exchange.Unsearched { return exchange.Unsearched{} }

func (f *fake) Search(_ context.Context, system string, q exchange.LedgerQuery) ([]exchange.LedgerRow, string, error) {
	f.system, f.query = system, q
	return f.rows, "more", f.err
}

func (f *fake) Feed(_ context.Context, after int64, limit int) ([]exchange.LedgerRow, error) {
	if after >= int64(f.rows[0].Index) || limit < 1 {
		return nil, f.err
	}
	return f.rows, f.err
}

func (f *fake) Row(_ context.Context, system string, _ uint64) (exchange.LedgerRow, error) {
	f.system = system
	if f.err != nil {
		return exchange.LedgerRow{}, f.err
	}
	return f.rows[0], nil
}

func (f *fake) Proof(_ context.Context, index uint64) (exchange.LedgerProof, error) {
	return exchange.LedgerProof{Index: index, Leaf: []byte{1}, Frame: []byte{2}, Size: 1, Checkpoint: "note\n"}, f.err
}

func (f *fake) Checkpoint(context.Context) (string, error) { return "origin\n1\nroot\n", f.err }

func (f *fake) Evidence(_ context.Context, system string, indices []uint64) ([]byte, error) {
	f.system, f.indices = system, indices
	return []byte("PK\x03\x04"), f.err
}

// rig is a handler over a fake, and what it logged and observed.
type rig struct {
	*fake
	handler *server.Handler
	log     *bytes.Buffer
	seeing  sync.Mutex // of seen
	seen    []string
}

func newRig(t testing.TB, change ...func(*server.Config)) *rig {
	t.Helper()
	r := &rig{fake: &fake{}, log: &bytes.Buffer{}}
	r.answer = allowed()
	r.authority = exchange.AuthorityInfo{ID: someID, State: "active", Basis: "consent", Provider: "minzheng", Grantee: "zhujian",
		NotAfter: noon.Add(time.Hour), MaxReads: 3, Receipt: receipt()}
	r.items = append(demodata.Catalogue(demodata.Minzheng)[:1], demodata.Catalogue(demodata.Shuiwu)[0])
	r.rows = []exchange.LedgerRow{{Index: 7, Entry: someID, Kind: "access", Result: "committed", Time: noon, Author: "minzheng", Holder: "minzheng",
		Requester: "zhujian", Class: "civil", Outcome: exchange.Refused, Leaf: leaf, Open: true, Item: "civil/marriage-record",
		Views: []exchange.View{{Field: "photo", Mode: exchange.Value}}, Purpose: "housing-eligibility", Case: "ZJ-1", Operator: "zj-1", Unit: "城关镇", Supervisor: "zj-9", Rule: "marriage-01",
		Reasons: []exchange.Reason{{Code: exchange.DenyField, Detail: "photo"}}},
		{Index: 6, Entry: someID, Kind: "fact", Result: "committed", Time: noon, Author: "gongan", Leaf: leaf, Item: "hidden/item",
			Viewing: &exchange.Viewing{Action: "search", Entries: 2, Sight: exchange.BySystem, By: "portal", For: map[string]string{"case": "ZJ-1"}}}}
	r.notice = exchange.OwedNotice{ID: someID, State: exchange.NoticeDue, Due: noon, Subject: exchange.Subject{Kind: exchange.Person, ID: subject}, Holder: "minzheng",
		Requester: "zhujian", Unit: "城关镇", Item: "civil/marriage-record", Views: []exchange.View{{Field: "spouse_name", Mode: exchange.Value}}, Outcome: exchange.Allowed,
		Purpose: "housing-eligibility", Matter: "000725001000", Case: "ZJ-1", Basis: "consent", At: noon, Retain: "P30D", Receipt: receipt(),
		Template: exchange.Template{Name: "access", Version: 1, Hash: leaf}, Text: "告知", TextEN: "Notice"}
	r.inquiry = exchange.Inquiry{ID: someID, Covered: exchange.Covered{Provider: "minzheng", Subject: r.notice.Subject, Matter: "000725001000", Case: "ZJ-1",
		Purposes: []exchange.Purpose{"housing-eligibility"}, Views: []exchange.ItemView{{Item: "civil/marriage-record", View: r.notice.Views[0]}}, NotAfter: noon, MaxReads: 2},
		Requester: "zhujian", Assurance: "C4", Deputy: &r.notice.Subject, Text: "核实", TextEN: "Is it yours?"}
	r.correction = exchange.Correction{ID: someID, State: exchange.CorrectionKept, Holder: "minzheng", Requester: "zhujian", Filed: noon, Due: noon, Late: 1, Answered: noon,
		Access: 7, Exchange: someID, Item: "civil/marriage-record", Field: "spouse_name", Case: "ZJ-1", Subject: &exchange.Subject{Kind: exchange.Person, ID: subject},
		Value: "陈𬱖", Evidence: []string{leaf}, Wish: "更正", Reason: "checked", Others: 2, Untold: 1}
	r.licence = exchange.Licence{ID: someLicence, Item: "civil/marriage-record", Issuer: "minzheng", Subject: r.notice.Subject, State: exchange.LicenceSuspended,
		Since: noon, IssuedAt: noon, ValidFrom: noon, ValidTo: noon.Add(time.Hour), Reason: "court-order", Material: someID}
	e := gm.Emmansun()
	cfg := server.Config{Exchanges: r, Authorities: r, Catalogue: r, Ledger: r, Notices: r, Corrections: r, Disposals: r, Licences: r, Files: r, Population: exchange.Synthetic, Explain: explain, Engine: e, CursorKey: gm.Digest{1},
		CallDuties: callDuties{r.fake},
		Clock:      func() time.Time { return noon }, Log: slog.New(slog.NewJSONHandler(r.log, nil)),
		Observe: func(route string, status int, _ float64) {
			r.seeing.Lock()
			defer r.seeing.Unlock()
			r.seen = append(r.seen, route+" "+http.StatusText(status))
		},
		Systems: []server.System{
			{Name: "portal", TokenHash: e.Sum([]byte(token)), Expires: noon.Add(time.Hour),
				Scopes: []server.Scope{server.ScopeExchange, server.ScopeConsent, server.ScopePortal, server.ScopeDuty, server.ScopeEmergency, server.ScopeCatalogue, server.ScopeLedger, server.ScopeNotice, server.ScopeCorrection, server.ScopeDisposal, server.ScopeLicence}},
			{Name: "reader", TokenHash: e.Sum([]byte(narrow)), Expires: noon.Add(time.Hour), Scopes: []server.Scope{server.ScopeCatalogue}},
			{Name: "old", TokenHash: e.Sum([]byte(expired)), Expires: noon, Scopes: []server.Scope{server.ScopeExchange}}}}
	for _, c := range change {
		c(&cfg)
	}
	h, err := server.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	r.handler = h
	return r
}

func receipt() exchange.Receipt {
	return exchange.Receipt{Origin: "example", Entry: someID, Author: "minzheng", Index: 7, LeafHash: leaf, Time: noon}
}

func allowed() exchange.Answer {
	return exchange.Answer{ID: someID, Outcome: exchange.Allowed, Holder: "minzheng", Item: "civil/marriage-record", AsOf: noon, IssuedAt: noon,
		Retain: "P30D", Receipt: receipt(), Fields: []exchange.Disclosed{
			{View: exchange.View{Field: "spouse_name", Mode: exchange.Value}, Value: "陈𬱖"},
			{View: exchange.View{Field: "remarks", Mode: exchange.Value}, Value: ""},
			{View: exchange.View{Field: "birth_date", Mode: exchange.Predicate, Predicate: "age>=18"}, Holds: false}}}
}

func refused() exchange.Answer {
	return exchange.Answer{ID: someID, Outcome: exchange.Refused, Holder: "minzheng", Item: "civil/marriage-record", Receipt: receipt(),
		Reasons: []exchange.Reason{{Code: exchange.DenyWithdrawn}, {Code: exchange.DenyField, Detail: "photo"}},
		// A broken broker that leaves data in a denial must not leak it here.
		Fields: []exchange.Disclosed{{View: exchange.View{Field: "photo", Mode: exchange.Value}, Value: "CANARY"}}}
}

const question = `{"holder":"minzheng","item":"civil/marriage-record","subject":{"kind":"person","id":"` + subject + `"},` +
	`"fields":[{"field":"spouse_name","mode":"value"},{"field":"birth_date","mode":"predicate","predicate":"age>=18"}],` +
	`"purpose":"housing-eligibility","matter":"000725001000","case":"ZJ-2026-0001","operator":"zj-0417"}`

const consent = `{"provider":"minzheng","subject":{"kind":"person","id":"` + subject + `"},"matter":"000725001000","case":"ZJ-2026-0001",` +
	`"purposes":["housing-eligibility"],"views":[{"item":"civil/marriage-record","field":"spouse_name","mode":"value"}],` +
	`"notAfter":"2026-12-31T00:00:00Z","maxReads":2,"notice":{"template":"housing","version":1,"hash":"` + leaf + `","lang":"zh-CN"},` +
	`"channel":"window","officers":["zj-0417","zj-0418"]}`

// call sends one request with the all-powerful token; headers come in pairs and
// replace what is there, "" removes.
func (r *rig) call(t testing.TB, method, target, body string, headers ...string) *httptest.ResponseRecorder {
	t.Helper()
	var in io.Reader
	if body != "" {
		in = strings.NewReader(body)
	}
	req := httptest.NewRequestWithContext(t.Context(), method, target, in)
	req.Header.Set("Authorization", "Bearer "+token)
	if method == http.MethodPost {
		req.Header.Set("Content-Type", "application/json")
		req.Header.Set("Idempotency-Key", "key-0000-0001")
	}
	for i := 0; i < len(headers); i += 2 {
		req.Header.Del(headers[i])
		if headers[i+1] != "" {
			req.Header.Set(headers[i], headers[i+1])
		}
	}
	w := httptest.NewRecorder()
	r.handler.ServeHTTP(w, req)
	validate(t, req, w)
	return w
}

func explain(code exchange.Code, lang string) (text, article, remedy string) {
	return policy.Explain(profile.CN(), code, lang)
}
