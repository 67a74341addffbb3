package broker

import (
	"bytes"
	"context"
	"crypto/rand"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/privacy/notice"
	"xinqiao/ledger"
	"xinqiao/ledger/checkpoint"
	"xinqiao/policy"
	"xinqiao/policy/profile"
)

// The departments of these tests, and what the exchanges are about.
const (
	holder exchange.Dept = "minzheng"
	asker  exchange.Dept = "zhujian"
	other  exchange.Dept = "gongan" // before the holder in order of name

	marriage   exchange.Item     = "civil/marriage-record"
	testMatter exchange.Matter   = "000725001000"
	purpose    exchange.Purpose  = "housing-eligibility"
	testCase   exchange.Case     = "ZJ-2026-0417"
	handler    exchange.Operator = "op-0417"
	reviewer   exchange.Operator = "op-0502"
	boss       exchange.Operator = "op-0601"
	origin                       = "test.xinqiao.example/ledger"
	spouseName                   = "配偶甲"
	holderName                   = "当事人乙"
)

var baselineText = `baseline: test-baseline
profile: {name: cn, sm3: ` + profile.CN().SM3 + `}
purposes: [{code: housing-eligibility, zh: 住房保障, en: Housing}, {code: social-subsidy, zh: 补贴, en: Subsidy}]
matters: [{code: 000725001000, zh: 住房保障, en: Housing}, {code: 000714003000, zh: 补贴, en: Subsidy}]
roles: [{code: case_handler, zh: 经办人, en: case handler}, {code: reviewer, zh: 复核人, en: reviewer}, {code: supervisor, zh: 负责人, en: supervisor}]
bases: [consent, statutory_duty, emergency]
forbid: [{id: no-photo, fields: [photo], above: never, article: 个人信息保护法 第二十八条}]
examples:
  - allow: {dept: zhujian, item: civil/marriage-record, views: {marital_status: value}}
  - deny: {dept: zhujian, item: civil/marriage-record, views: {photo: value}}
    because: baseline
`

const ruleText = `rule: marriage-01
item: civil/marriage-record
provider: minzheng
to: [{dept: zhujian, matters: [000725001000], roles: [case_handler]}, {dept: gongan, matters: [000725001000], roles: [case_handler]}]
purposes: [housing-eligibility]
basis: [consent, statutory_duty, emergency]
statute: [housing act Art. 7]
fields: {marital_status: value, spouse_name: value, registered_on: value, remarks: mask, photo: never}
limits: {per_case: 10, batch: 1}
retain: P30D
onward: deny
valid: {from: 2025-08-01, to: 2036-01-01}
examples:
  - allow: {views: {marital_status: value}}
  - allow: {views: {spouse_name: value}}
  - deny: {views: {photo: value}}
    because: field
  - deny: {purpose: social-subsidy, views: {marital_status: value}}
    because: purpose
  - deny: {role: reviewer, views: {marital_status: value}}
    because: operator
`

func restrictionsText(dept exchange.Dept) string {
	return "restrictions: own-01\ndept: " + string(dept) + `
limit: [{id: handlers, roles: [case_handler]}]
examples:
  - allow: {item: civil/marriage-record, views: {marital_status: value}}
  - deny: {item: civil/marriage-record, purpose: social-subsidy, role: reviewer, views: {marital_status: value}}
    because: requester
`
}

// person returns a synthetic subject: its check character is wrong.
func person(digits string) exchange.Subject {
	last := byte('0')
	if exchange.CitizenCheck(digits) == last {
		last = '1'
	}
	return exchange.Subject{Kind: exchange.Person, ID: digits + string(last)}
}

func wife() exchange.Subject     { return person("99010119900307001") }
func stranger() exchange.Subject { return person("99010119850101002") } // on record nowhere
func value(f exchange.Field) exchange.View {
	return exchange.View{Field: f, Mode: exchange.Value}
}

func must[T any](t testing.TB) func(T, error) T {
	return func(v T, err error) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
}

func (w *world) ok(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

// world is three nodes over one order of frames. Its clock moves by hand.
type world struct {
	*cast
	t     testing.TB
	sites map[exchange.Dept]*site
	clock atomic.Int64 // Unix ms
	logs  *syncBuffer
	// people is what nodes know of revoked keys of people.
	people *people
	// ask carries a request; a test that plays a man in the middle replaces it.
	ask func(ctx context.Context, from, to exchange.Dept, msg []byte) ([]byte, error)
	// tell carries a word about a correction, likewise.
	tell func(ctx context.Context, from, to exchange.Dept, word []byte) error

	mu    sync.Mutex
	told  map[gm.Digest][]byte // details that lying holders have given, by commitment
	log   [][]byte             // batches
	late  [][]byte             // frames that were dropped, and are on their way still
	fate  func(from exchange.Dept) fate
	order []exchange.Dept
}

// fate is what becomes of a proposed frame.
type fate int

const (
	deliver fate = iota
	refuse       // certainly not handed on
	drop         // lost, and nobody knows
	lose         // committed, and the proposer does not learn it
)

// site is one node.
type site struct {
	config siteConfig
	*member
	w      *world
	ledger *ledger.Ledger
	broker *Broker
	store  *memStore
	source *memSource
	later  atomic.Pointer[member] // the keys and certificates that renew member's
	crash  atomic.Pointer[func(point string)]
	gate   atomic.Pointer[func(e ledger.Entry)] // before a leaf counts as verified
	pos    int                                  // world.mu: batches delivered
	held   bool                                 // world.mu: nothing is delivered
}

type syncBuffer struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (s *syncBuffer) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.b.Write(p)
}

func (s *syncBuffer) String() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.b.String()
}

// play runs fn in a world of its own, under virtual time: what a node waits for
// in vain costs nothing.
func (c *cast) play(t *testing.T, fn func(t *testing.T, w *world)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		w := c.newWorld(t)
		for _, s := range w.sites { // a feature counts only once its entry is verified
			w.ok(s.ledger.AwaitVerified(t.Context(), s.ledger.Size()))
		}
		fn(t, w)
	})
}

func (c *cast) newWorld(t testing.TB) *world {
	w := &world{cast: c, t: t, sites: map[exchange.Dept]*site{}, logs: &syncBuffer{}, people: &people{}, told: map[gm.Digest][]byte{}, order: []exchange.Dept{holder, asker, other}}
	w.clock.Store(c.base.UnixMilli())
	w.people.clock = w.now
	w.ask = func(ctx context.Context, from, to exchange.Dept, msg []byte) ([]byte, error) {
		return w.sites[to].broker.Answer(ctx, from, msg)
	}
	w.tell = func(ctx context.Context, from, to exchange.Dept, word []byte) error {
		return w.sites[to].broker.corrections.Receive(ctx, from, word)
	}
	for _, dept := range w.order {
		s := &site{member: c.members[dept], w: w, store: newMemStore(), source: &memSource{}}
		if dept == holder {
			s.source.put(wife(), c.record)
		}
		var err error
		s.ledger, err = ledger.Open(ledger.Config{Origin: origin, Self: dept, Signers: s.signers,
			AuthorityCert: c.authority.sign, Engine: c.engine, Second: c.engine, Storage: newMemLedger(),
			Identify: c.identify(cert.Signing), Clock: w.now, Log: w.logger(),
			Verified: func(leaves []ledger.VerifiedLeaf) {
				if fn := s.gate.Load(); fn != nil {
					for _, l := range leaves {
						(*fn)(l.Entry)
					}
				}
			}})
		if err != nil {
			t.Fatal(err)
		}
		w.sites[dept] = s
		s.restart()
	}
	for _, frame := range c.frames {
		w.mu.Lock()
		w.commit(frame)
		w.mu.Unlock()
	}
	for _, s := range w.sites {
		s.ledger.Start(s)
		t.Cleanup(func() {
			if err := s.ledger.Close(); err != nil {
				t.Error(err)
			}
		})
	}
	return w
}

func (w *world) logger() *slog.Logger {
	return slog.New(slog.NewJSONHandler(w.logs, &slog.HandlerOptions{Level: slog.LevelDebug}))
}

// signers and openers have the keys of the first certificates and of the later.
func (s *site) signers(cert gm.Digest) (ledger.SigningKey, bool) {
	for _, m := range s.generations() {
		if s.w.engine.Sum(m.sign) == cert {
			return ledger.SigningKey{Signer: m.keys, Public: m.keys.SignPublic()}, true
		}
	}
	return ledger.SigningKey{}, false
}

func (s *site) openers() (list []local.Opener) {
	for _, m := range s.generations() {
		list = append(list, local.Opener{ID: s.w.engine.Sum(m.enc), Unwrapper: m.keys})
	}
	return list
}

func (s *site) generations() []*member {
	if m := s.later.Load(); m != nil {
		return []*member{m, s.member}
	}
	return []*member{s.member}
}

// once runs fn the first time that the node reaches the point.
func (s *site) once(point string, fn func()) {
	var done atomic.Bool
	hook := func(at string) {
		if at == point && !done.Swap(true) {
			fn()
		}
	}
	s.crash.Store(&hook)
}

type carrier struct {
	w    *world
	from exchange.Dept
}

func (c carrier) Ask(ctx context.Context, to exchange.Dept, msg []byte) ([]byte, error) {
	return c.w.ask(ctx, c.from, to, msg)
}

func (c carrier) SendCorrection(ctx context.Context, to exchange.Dept, word []byte) error {
	return c.w.tell(ctx, c.from, to, word)
}

func (c carrier) Piece(ctx context.Context, to exchange.Dept, asked []byte) ([]byte, error) {
	return c.w.sites[to].broker.Piece(ctx, c.from, asked)
}

// Recycle spoils a chunk, as reading the next one into it would.
func (carrier) Recycle(chunk []byte) { clear(chunk[:cap(chunk)]) }

// answersAbout is the search that a node has an index for.
func (s *site) answersAbout(about exchange.Subject, item exchange.Item, _ ledger.ID) (ids []ledger.ID, err error) {
	for _, a := range s.w.accesses(s.dept) {
		_, e, err := s.broker.member.Access(a.Holder, a.id)
		if err != nil || a.Holder != s.dept {
			continue
		}
		if body, gap, err := s.broker.member.BodyOf(e); err == nil && gap == "" && body.Subject == about && body.Item == item {
			ids = append(ids, a.id)
		}
	}
	return ids, nil
}

func (w *world) now() time.Time { return time.UnixMilli(w.clock.Load()).UTC() }

// advance moves the clock, with a checkpoint before and after, as it would be.
func (w *world) advance(d time.Duration) {
	w.t.Helper()
	w.cosign()
	w.clock.Add(d.Milliseconds())
	w.cosign()
}

// cosign brings a checkpoint over the whole ledger to every node.
func (w *world) cosign() {
	w.t.Helper()
	first := w.sites[holder].ledger
	size := first.Size()
	root := must[gm.Digest](w.t)(first.Root(size))
	note := checkpoint.Note{Checkpoint: checkpoint.Checkpoint{Origin: origin, Size: size, Root: root}}
	for _, dept := range w.order {
		note.Cosignatures = append(note.Cosignatures, must[checkpoint.Cosignature](w.t)(w.sites[dept].ledger.Cosign(w.t.Context(), size, root)))
	}
	for _, dept := range w.order {
		if err := w.sites[dept].ledger.Accept(w.t.Context(), note.Encode()); err != nil {
			w.t.Fatal(err)
		}
	}
}

// Propose is the consensus: one order, delivered to every node that is not held.
func (s *site) Propose(_ context.Context, frame []byte) error {
	w := s.w
	w.mu.Lock()
	defer w.mu.Unlock()
	f := deliver
	if w.fate != nil {
		f = w.fate(s.dept)
	}
	switch f {
	case refuse:
		return ledger.ErrNotProposed
	case drop:
		w.late = append(w.late, frame)
		return ledger.ErrUndetermined
	}
	if err := s.ledger.CheckFrame(frame); err != nil {
		return err
	}
	// Append returns as soon as the proposer has applied the frame, even while Propose is still running.
	// Deliver to the proposer last, so that its caller finds the entry on every node that is not held.
	held := s.held
	s.held = true
	w.commit(frame)
	s.held = held
	w.catchUp(s)
	if f == lose {
		return ledger.ErrUndetermined
	}
	return nil
}

// commit orders a frame. The caller holds mu.
func (w *world) commit(frame []byte) {
	w.log = append(w.log, must[[]byte](w.t)(ledger.EncodeBatch(w.now(), [][]byte{frame})))
	for _, dept := range w.order {
		w.catchUp(w.sites[dept])
	}
}

func (w *world) catchUp(s *site) {
	for !s.held && s.pos < len(w.log) {
		s.pos++
		if err := s.ledger.ApplyBatch(uint64(s.pos), w.log[s.pos-1]); err != nil {
			w.t.Errorf("%s: apply: %v", s.dept, err)
			return
		}
	}
}

// hold keeps batches from a node, or lets them through.
func (w *world) hold(dept exchange.Dept, held bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.sites[dept].held = held
	w.catchUp(w.sites[dept])
}

// setFate decides about the frames that come; nil delivers.
func (w *world) setFate(fn func(from exchange.Dept) fate) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.fate = fn
}

// deliverLate brings what was dropped after all.
func (w *world) deliverLate() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, frame := range w.late {
		w.commit(frame)
	}
	w.late = nil
}

// decree has the sharing authority change one fact. It runs no node; its frame follows
// the last that every node has.
func (w *world) decree(change ledger.FactChange) {
	w.t.Helper()
	var seq uint64
	var last gm.Digest
	w.ok(w.sites[holder].ledger.Read(w.t.Context(), func(v *ledger.View) error { seq, last = v.Chain(exchange.Authority); return nil }))
	e := ledger.Entry{Suite: gm.Suite, Kind: ledger.KindFact, ID: ledger.NewID(), Author: exchange.Authority,
		Origin: w.now().UnixMilli(), Fact: &change}
	frame := must[[]byte](w.t)(ledger.NewFrame(w.engine, w.authority.keys, origin, exchange.Authority, w.engine.Sum(w.authority.sign), seq+1,
		last, [][]byte{must[[]byte](w.t)(e.Encode())}))
	w.mu.Lock()
	w.commit(frame)
	w.mu.Unlock()
	w.delivered()
}

// publish has a department change a fact of its own.
func (w *world) publish(dept exchange.Dept, change ledger.FactChange) {
	w.t.Helper()
	b := w.sites[dept].broker
	if change.Action != ledger.Withdraw {
		change.Replaces = w.factRef(change.Type, change.Key).Version
	}
	w.ok(b.member.Append(w.t.Context(), "test", b.member.FactEntry(change)))
	w.delivered()
}

// access is one access entry as the ledger has it.
type access struct {
	ledger.Access
	id     ledger.ID
	result ledger.Result
}

// delivered waits until a frame that another goroutine is committing has reached every node, and each has verified
// all that it has. A node does not act on an entry that it has only applied.
func (w *world) delivered() {
	var replicas []*ledger.Ledger
	w.mu.Lock()
	for _, s := range w.sites {
		replicas = append(replicas, s.ledger)
	}
	w.mu.Unlock()
	for _, l := range replicas {
		_ = l.AwaitVerified(w.t.Context(), l.Size()) // one that has halted or stopped verifies no more
	}
}

// accesses lists the access entries that a node's replica holds.
func (w *world) accesses(at exchange.Dept) (list []access) {
	w.t.Helper()
	w.delivered()
	l := w.sites[at].ledger
	for i := range l.Size() {
		leaf, e, err := ledger.DecodeLeaf(must[[]byte](w.t)(l.Leaf(i)))
		if err != nil {
			w.t.Fatal(err)
		}
		if e.Access != nil {
			list = append(list, access{*e.Access, e.ID, leaf.Result})
		}
	}
	return list
}

// released counts committed accesses that let an answer out.
func (w *world) released(at exchange.Dept) (n int) {
	for _, a := range w.accesses(at) {
		if a.result == ledger.Committed && a.Outcome != exchange.Refused {
			n++
		}
	}
	return n
}

// shipped returns the first version of a built-in notice.
func (w *world) shipped(name string) []byte {
	return must[[][]byte](w.t)(profile.Notices("cn", name))[0]
}

// form is the wife's consent towards the holder.
func (w *world) form(reads uint32) exchange.ConsentForm {
	shown := must[notice.ConsentNotice](w.t)(notice.ReadConsentNotice(w.engine, w.shipped("consent")))
	return exchange.ConsentForm{Covered: exchange.Covered{Provider: holder, Subject: wife(), Matter: testMatter, Case: testCase, Purposes: []exchange.Purpose{purpose},
		Views:    []exchange.ItemView{{Item: marriage, View: value("marital_status")}, {Item: marriage, View: value("spouse_name")}},
		NotAfter: w.now().Add(72 * time.Hour), MaxReads: reads}, Channel: "window", Officers: []exchange.Operator{handler, boss},
		Notice: shown.Named(policy.LangZH), Withdraw: []string{"window"},
		Evidence: []string{strings.Repeat("a5", 32)}}
}

// consent registers one and returns its id.
func (w *world) consent(reads uint32) string {
	w.t.Helper()
	f := w.form(reads)
	f.Evidence = []string{w.newScan()}
	return must[exchange.AuthorityInfo](w.t)(w.sites[asker].broker.consents.Register(w.t.Context(), "counter", rand.Text(), f)).ID
}

func question(authorityID string) exchange.Question {
	return exchange.Question{Holder: holder, Item: marriage, Subject: wife(), Views: []exchange.View{value("marital_status"), value("spouse_name")},
		Purpose: purpose, Matter: testMatter, Case: testCase, Operator: handler, Authority: authorityID}
}

func (w *world) askWith(key string, q exchange.Question) (exchange.Answer, error) {
	return w.sites[asker].broker.Ask(w.t.Context(), "counter", key, q)
}
