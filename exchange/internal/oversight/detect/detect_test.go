package detect

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
	"xinqiao/ledger/index"
	"xinqiao/ledger/merkle"
	"xinqiao/ledger/store"
	"xinqiao/policy"
	"xinqiao/policy/authority"
	"xinqiao/policy/calendar"
	"xinqiao/policy/misuse"
)

// A site is the requester's detector on a real store, keyring, index and tree, with a clock and entries of the test's.
type site struct {
	*Detector
	t       *testing.T
	cfg     Config
	path    string
	disk    *disk
	now     time.Time
	tree    *merkle.Tree
	entries []ledger.VerifiedLeaf
	bodies  map[uint64]ledger.Body
	reads   []exchange.Viewing
	keys    *keyring.Keyring // also the supervisor's
	chief   authority.Ticket
}

type disk struct {
	*store.Store
	failure error
}

func (d *disk) Update(changes []records.Change) error {
	if d.failure != nil {
		return d.failure
	}
	var list []store.Record
	for _, c := range changes {
		list = append(list, store.Record(c))
	}
	return d.Store.Update(list)
}

func (s *site) Size() uint64                        { return s.tree.Size() }
func (s *site) Root(size uint64) (gm.Digest, error) { return s.tree.RootAt(size) }

func (s *site) ok(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// newSite starts on a Tuesday at ten. Its detector is not running yet.
func newSite(t *testing.T) *site {
	t.Parallel()
	engine := gm.Emmansun()
	s := &site{t: t, tree: merkle.New(engine), bodies: map[uint64]ledger.Body{},
		path: filepath.Join(t.TempDir(), "ledger.db"), now: time.Date(2026, 3, 3, 10, 0, 0, 0, exchange.Zone())}
	opened, err := store.Open(s.path, store.Options{})
	s.ok(err)
	t.Cleanup(func() { s.ok(opened.Close()) })
	keys, err := keyring.Generate(engine)
	s.ok(err)
	s.keys = keys
	s.chief = authority.Ticket{Operator: "chief", Role: policy.Supervisor,
		Key: authority.Key(keys.SignPublic().Bytes())}
	s.disk = &disk{Store: opened}
	s.cfg = Config{Self: "zhujian", Population: exchange.Real, Engine: engine, DB: records.NewDB(s.disk, keys),
		Ledger: s, Clock: func() time.Time { return s.now }, Log: slog.New(slog.DiscardHandler),
		Record:    func(_ context.Context, v exchange.Viewing) error { s.reads = append(s.reads, v); return nil },
		Calendar:  func(context.Context) (calendar.Calendar, error) { return calendar.Shipped(), nil },
		KeptUntil: func(_ context.Context, at time.Time) (time.Time, error) { return at.AddDate(0, 6, 0), nil },
		Role:      func(exchange.Case, exchange.Subject) (misuse.CaseRole, error) { return misuse.NoCase, nil },
		Detail:    func(index uint64) (ledger.Body, error) { return s.bodies[index], nil },
		Send:      func(context.Context, exchange.Dept, []byte) error { return nil },
		Ticket:    func(context.Context, exchange.Operator) (authority.Ticket, error) { return s.chief, nil },
		Serves: func(_ context.Context, _ exchange.Dept, t authority.Ticket) (bool, error) {
			return t == s.chief, nil
		},
		Ready:   func() error { return nil },
		CatchUp: func(context.Context) error { return nil },
	}
	return s
}

// start starts or restarts the detector, and replays the ledger.
func (s *site) start() *site {
	var err error
	s.cfg.Index = index.New(func(string) index.Tag { return index.Tag{} })
	s.Detector, err = New(s.cfg)
	s.ok(err)
	for _, verified := range s.entries {
		s.open(verified)
		s.deliver(verified)
	}
	s.ok(s.Process(s.t.Context()))
	return s
}

func (s *site) append(e ledger.Entry, result ledger.Result) ledger.VerifiedLeaf {
	e.ID = ledger.NewID()
	e.Author = "minzheng"
	verified := ledger.VerifiedLeaf{Index: s.Size(), Entry: e, Leaf: ledger.Leaf{Time: s.now.UnixMilli(),
		Result: result}}
	s.entries, s.now = append(s.entries, verified), s.now.Add(time.Second)
	s.tree.Append(s.cfg.Engine.Sum(e.ID[:]))
	return verified
}

func (s *site) deliver(verified ledger.VerifiedLeaf) {
	s.cfg.Index.Add(exchange.LedgerRow{Index: verified.Index, Entry: verified.Entry.ID.String(),
		Time:   verified.Leaf.At(),
		Result: verified.Leaf.Result.String(), Author: "minzheng", Holder: "minzheng", Requester: "zhujian",
		Outcome: exchange.Allowed, Kind: map[bool]string{true: "access", false: "erase"}[verified.Entry.Access != nil]})
	s.Entries([]ledger.VerifiedLeaf{verified})
}

func (s *site) open(verified ledger.VerifiedLeaf) {
	if body, ok := s.bodies[verified.Index]; ok {
		s.cfg.Index.Open(verified.Entry.Author, verified.Entry.ID.String(),
			index.Detail{Operator: body.Operator, Supervisor: body.Supervisor, Signed: body.Signed})
		s.Opened(verified.Entry.Author, verified.Entry.ID, body, "")
	}
}

func citizen(n uint64) exchange.Subject {
	digits := fmt.Sprintf("%06d19800101%03d", 110101+n/1000, n%1000)
	return exchange.Subject{Kind: exchange.Person, ID: digits + string(exchange.CitizenCheck(digits))}
}

// access appends an access about a new person in one case, and tells the detector nothing.
func (s *site) access(result ledger.Result, edits ...func(*ledger.Body)) ledger.VerifiedLeaf {
	verified := s.append(ledger.Entry{Access: &ledger.Access{Holder: "minzheng", Requester: "zhujian"}}, result)
	body := ledger.Body{Subject: citizen(verified.Index), Case: "ZJ-SECRET", Operator: "op-secret", Unit: "东城窗口"}
	for _, edit := range edits {
		edit(&body)
	}
	s.bodies[verified.Index] = body
	return verified
}

func (s *site) read(n int, edits ...func(*ledger.Body)) {
	for range n {
		verified := s.access(ledger.Committed, edits...)
		s.deliver(verified)
		s.open(verified)
	}
	s.ok(s.Process(s.t.Context()))
}

func (s *site) erase(first, last uint64) {
	for _, verified := range s.entries[first : last+1] {
		delete(s.bodies, verified.Index)
		erasure := ledger.Entry{Erase: &ledger.Erase{Holder: "minzheng", Entry: verified.Entry.ID}}
		s.Owners()[0].NoteErasure(verified.Index, verified.Leaf.At())
		s.deliver(s.append(erasure, ledger.Committed))
	}
}

// wants checks the flags, newest first, each written as "state rule entries".
func (s *site) wants(want ...string) []exchange.Flag {
	s.t.Helper()
	list, _, err := s.Flags(s.t.Context(), exchange.FlagQuery{})
	s.ok(err)
	var got []string
	for _, f := range list {
		got = append(got, fmt.Sprint(f.State, " ", f.Rule, " ", len(f.Entries)))
	}
	if !slices.Equal(got, want) {
		s.t.Fatalf("flags: %q, want %q", got, want)
	}
	return list
}

func (s *site) refuses(kind exchange.Kind, err error) {
	s.t.Helper()
	if !exchange.Is(err, kind) {
		s.t.Errorf("got %v, want an error of kind %s", err, kind)
	}
}

func TestDetailsArriveInAnyOrder(t *testing.T) {
	s := newSite(t).start()
	for range 20 {
		stale := s.access(ledger.Stale)
		s.open(stale)
		s.deliver(stale)
	}
	var late []ledger.VerifiedLeaf
	for i := range 12 {
		verified := s.access(ledger.Committed)
		if i%2 == 0 {
			s.open(verified)
			s.ok(s.Process(t.Context()))
		}
		s.deliver(verified)
		s.ok(s.Process(t.Context()))
		late = append(late, verified)
	}
	s.wants()
	for _, verified := range slices.Backward(late) {
		s.open(verified)
	}
	s.ok(s.Process(t.Context()))
	if f := s.wants("open bulk-reads 12")[0]; f.Reasons[0].Observed != 12 || f.Unit != "东城窗口" {
		t.Errorf("got %+v", f)
	}
}

// apart gives an access another operator, who has a case of their own.
func apart(name string) func(*ledger.Body) {
	return func(b *ledger.Body) { b.Operator, b.Case = exchange.Operator(name), exchange.Case(name) }
}

func TestRestarts(t *testing.T) {
	s := newSite(t)
	for range maxInbox + 10 {
		s.access(ledger.Committed, apart("op-old"))
	}
	s.start().wants() // an upgrade
	s.start().wants()

	s.now = s.now.Add(time.Hour)
	s.read(15)
	before := s.wants("open bulk-reads 15")
	if diff := cmp.Diff(before, s.start().wants("open bulk-reads 15")); diff != "" {
		t.Errorf("after a restart:\n%s", diff)
	}
	s.access(ledger.Committed) // while the node is down
	s.start().wants("open bulk-reads 16")

	s.now = s.now.Add(3 * time.Hour)
	s.read(3, apart("op-2"))
	for range 2 {
		s.now = s.now.Add(cursorEvery)
		s.ok(s.Process(t.Context()))
	}
	s.cfg.Thresholds.SubjectsPerCase = 2
	s.start().wants("open bulk-reads 16")
	s.read(1, apart("op-2"))
	s.wants("open case-subjects 4", "open bulk-reads 16")

	for _, d := range s.cfg.DB.Declarations() {
		if d.Retention == 0 || d.Erasure == 0 || !slices.Contains(store.Kinds(), d.Kind) {
			t.Errorf("incomplete declaration: %+v", d)
		}
	}
}

func TestFailedWritesLoseNothing(t *testing.T) {
	s := newSite(t).start()
	s.read(8)
	s.disk.failure = errors.New("no space")
	verified := s.access(ledger.Committed)
	s.deliver(verified)
	s.open(verified)
	if err := s.Process(t.Context()); !errors.Is(err, s.disk.failure) {
		t.Errorf("Process: %v", err)
	}
	id := s.wants("open case-subjects 9")[0].ID
	if err := s.Mute(t.Context(), "audit", id, "known", s.now.Add(time.Hour)); !errors.Is(err, s.disk.failure) {
		t.Errorf("Mute: %v", err)
	}
	s.disk.failure = nil
	s.ok(s.Process(t.Context()))
	if f := s.start().wants("open case-subjects 9")[0]; f.ID != id {
		t.Error("the flag was not stored")
	}
}

func TestMute(t *testing.T) {
	s, ctx := newSite(t).start(), t.Context()
	s.read(12)
	id, until := s.wants("open bulk-reads 12")[0].ID, s.now.Add(48*time.Hour)
	s.refuses(exchange.Denied, s.Mute(ctx, "op-secret", id, "it was me", until))
	s.refuses(exchange.NotFound, s.Mute(ctx, "audit", "nothing", "known", until))
	s.refuses(exchange.Conflict, s.Unmute(ctx, "audit", id))
	for _, reason := range []string{" \n", "a\x1b[2J", "a\u202ebc", "990102 19920825 0017",
		"\xff", strings.Repeat("长", MaxText+1)} {
		s.refuses(exchange.Invalid, s.Mute(ctx, "audit", id, reason, until))
	}
	for _, bad := range []time.Time{{}, s.now, s.now.Add(MaxMute + time.Second)} {
		s.refuses(exchange.Invalid, s.Mute(ctx, "audit", id, "known", bad))
	}
	s.ok(s.Mute(ctx, "audit", id, "年度复核", until))
	s.refuses(exchange.Conflict, s.Mute(ctx, "security", id, "again", until))

	s.now = s.now.Add(24 * time.Hour)
	s.read(12, func(b *ledger.Body) { b.Case = "ZJ-2" })
	s.start().wants("muted bulk-reads 24")
	s.ok(s.Watch(ctx, "security", citizen(s.Size()).ID, "note"))
	s.read(1)
	s.wants("open watch-listed 1", "muted bulk-reads 25") // another rule is not muted

	s.now = until
	if list, _, err := s.Flags(ctx, exchange.FlagQuery{Since: until}); err != nil || len(list) != 1 {
		t.Errorf("changed by the expiry: %v, %v", list, err)
	}
	s.ok(s.Mute(ctx, "audit", id, "延期", until.Add(time.Hour)))
	s.ok(s.Unmute(ctx, "security", id))
	f := s.start().wants("open watch-listed 1", "open bulk-reads 25")[1]
	if len(f.Mutes) != 2 || f.Mutes[0].Reason != "年度复核" || f.Mutes[1].By != "audit" ||
		f.Mutes[1].LiftedBy != "security" {
		t.Errorf("got %+v", f.Mutes)
	}
}

func TestReviewEndsAFlag(t *testing.T) {
	s, ctx := newSite(t).start(), t.Context()
	s.read(12)
	id := s.wants("open bulk-reads 12")[0].ID
	s.ok(s.SetReview(ctx, id, "case-1", false))
	s.refuses(exchange.Conflict, s.SetReview(ctx, id, "case-2", false))
	s.refuses(exchange.Conflict, s.Mute(ctx, "audit", id, "known", s.now.Add(time.Hour)))
	s.read(4)
	s.start().read(4)
	s.wants("in_review bulk-reads 12")
	s.read(1)
	s.ok(s.SetReview(ctx, id, "case-1", true))
	s.ok(s.SetReview(ctx, id, "case-1", false))
	s.start().wants("open case-subjects 9", "closed bulk-reads 12")
	if open := s.Open(); !cmp.Equal(open, map[misuse.Rule]int{misuse.CaseSubjects: 1}) {
		t.Errorf("open: %v", open)
	}
}

func TestErasureAndExpiry(t *testing.T) {
	s, ctx := newSite(t).start(), t.Context()
	s.read(8)
	s.erase(0, 3)
	s.read(4)
	s.wants()
	s.read(1)
	s.ok(s.Mute(ctx, "audit", s.wants("open case-subjects 9")[0].ID, "op-secret in ZJ-SECRET", s.now.Add(time.Hour)))
	s.erase(4, 7)
	s.wants("muted case-subjects 5")
	s.erase(12, 16)
	s.ok(s.Process(ctx))
	f := s.start().wants("closed case-subjects 0")[0]
	text := fmt.Sprintf("%+v %+v", f, *s.flags[0])
	if strings.Contains(strings.ToLower(text), "secret") || f.Unit != "" {
		t.Errorf("after the erasure: %s", text)
	}

	s.read(12)
	s.ok(s.SetReview(ctx, s.wants("open bulk-reads 12", "closed case-subjects 0")[0].ID, "case-1", false))
	s.ok(s.Watch(ctx, "security", citizen(1).ID, "note"))
	s.now = s.now.AddDate(0, 5, 0)
	s.ok(s.Sweep(ctx))
	s.wants("in_review bulk-reads 12", "closed case-subjects 0")
	s.now = s.now.AddDate(0, 8, 0)
	s.ok(s.Sweep(ctx))
	if s.start().wants("in_review bulk-reads 12"); len(s.watched) > 0 {
		t.Error("the watch list entry has not expired")
	}
}

func TestWatchList(t *testing.T) {
	s, ctx := newSite(t).start(), t.Context()
	person := exchange.Subject{Kind: exchange.Person, ID: "11010519491231002X"}
	about := func(b *ledger.Body) { b.Subject = person }
	s.read(1, about)
	s.refuses(exchange.Invalid, s.Watch(ctx, "security", "110105194912310021", "typo"))
	s.refuses(exchange.Invalid, s.Watch(ctx, "security", person.ID, ""))
	s.ok(s.Watch(ctx, "security", " １１０１０５ 19491231 002x", "first"))
	s.ok(s.Watch(ctx, "security", person.ID, "hidden note on "+person.ID))
	s.start().wants() // the earlier access is replayed, and was not watched
	s.read(1, about)
	s.wants("open watch-listed 1")

	list, err := s.WatchList(ctx, "security")
	if err != nil || len(list) != 1 || list[0].Note != "hidden note on 1101**********002X" {
		t.Fatalf("got %+v, %v", list, err)
	}
	file, err := os.ReadFile(s.path)
	s.ok(err)
	for _, text := range []string{person.ID, list[0].Mask, "hidden note", "op-secret"} {
		if bytes.Contains(file, []byte(text)) {
			t.Errorf("the store has %q in clear", text)
		}
	}
	s.ok(s.Unwatch(ctx, "security", list[0].ID))
	s.refuses(exchange.NotFound, s.Unwatch(ctx, "security", list[0].ID))
	s.start().read(1, about)
	s.wants("open watch-listed 1")
	if len(s.reads) != 4 || s.reads[3].For["unwatched"] != list[0].ID {
		t.Errorf("recorded: %+v", s.reads)
	}
}

func TestQueries(t *testing.T) {
	s, ctx := newSite(t).start(), t.Context()
	for i := range 5 {
		s.read(9+i, apart(fmt.Sprint("op-", i)))
	}
	var operators []exchange.Operator
	for q := (exchange.FlagQuery{Rule: "case-subjects", Page: exchange.Page{Limit: 2}}); ; {
		list, next, err := s.Flags(ctx, q)
		s.ok(err)
		for _, f := range list {
			operators = append(operators, f.Operator)
		}
		if q.Page.Cursor = next; next == "" {
			break
		}
	}
	if got := fmt.Sprint(operators); got != "[op-4 op-3 op-2 op-1 op-0]" {
		t.Errorf("pages: %s", got)
	}
	for q, want := range map[exchange.FlagQuery]int{{Rule: "bulk-reads"}: 2,
		{Department: "zhujian", Operator: "op-1"}: 1,
		{Department: "minzheng"}:                  0, {From: s.now}: 1, {To: s.now}: 4,
		{State: exchange.FlagMuted}: 0} {
		if n, err := s.Count(ctx, q); err != nil || n.ByState[exchange.FlagOpen] != want {
			t.Errorf("%+v: %v, %v", q, n, err)
		}
	}
	for _, q := range []exchange.FlagQuery{{Rule: "bulk"}, {State: "new"}, {Page: exchange.Page{Limit: 201}},
		{Page: exchange.Page{Cursor: "x"}}, {From: s.now, To: s.now.Add(-time.Hour)}} {
		_, _, err := s.Flags(ctx, q)
		s.refuses(exchange.Invalid, err)
	}
}

func TestSample(t *testing.T) {
	s, ctx := newSite(t).start(), t.Context()
	day := s.now
	s.deliver(s.access(ledger.Stale))
	s.read(40)
	draw := func(at time.Time) Sample {
		sample, err := s.Sample(ctx, at)
		s.ok(err)
		return sample
	}
	if s.now = day.Add(14*time.Hour + time.Minute); !draw(day).Pending {
		t.Error("drawn while the ledger's day may last")
	}
	s.now = s.now.Add(time.Hour)
	idle := draw(day)
	if idle.Accesses != 40 || idle.TreeSize != 41 || len(slices.Compact(idle.Entries)) != SampleSize {
		t.Errorf("got %+v", idle)
	}
	s.read(2)
	s.now = s.now.Add(24 * time.Hour)
	s.start()
	if diff := cmp.Diff(idle, draw(day)); diff != "" {
		t.Errorf("after more entries and a restart:\n%s", diff)
	}
	if few := draw(day.AddDate(0, 0, 1)); !slices.Equal(few.Entries, []uint64{41, 42}) {
		t.Errorf("a quiet day: %+v", few)
	}
	for _, at := range []time.Time{{}, s.now.AddDate(0, 0, 1), s.now.AddDate(0, 0, -SampleDays-1)} {
		_, err := s.Sample(ctx, at)
		s.refuses(exchange.Invalid, err)
	}
}

func TestWhatTheRulesAreTold(t *testing.T) {
	s := newSite(t).start()
	record := authority.Record{Suite: gm.Suite, Schema: authority.Schema, ID: [16]byte{1}, Basis: exchange.BasisConsent,
		Subject: citizen(1), Provider: "minzheng", Grantee: "zhujian", Matter: "000725001000", Case: "ZJ-1",
		Purposes: []exchange.Purpose{"housing"}, NotBefore: 1, NotAfter: 2, Withdraw: []string{"window"},
		Views:  []exchange.ItemView{{Item: "civil/marriage", View: exchange.View{Field: "name", Mode: exchange.Value}}},
		Use:    authority.Use{Fetch: "once", MaxReads: 1, Onward: "deny"},
		Notice: exchange.Notice{Template: "consent", Version: 1, Hash: "00", Lang: "zh-CN"}}
	for want, collection := range map[misuse.Basis]authority.Collection{
		{Kind: misuse.OnlineConsent}: {Channel: "authenticated", Assurance: policy.C2},
		{Kind: misuse.CounterConsent, Witnesses: [2]string{"a", "b"}}: {Channel: "window", Assurance: policy.C3,
			Officer: "a", Second: "b"},
	} {
		record.Collection, record.Collection.Evidence = collection, []gm.Digest{{1}}
		raw, err := record.Encode()
		s.ok(err)
		request := canon.MustMarshal(decision.Request{Authority: &decision.AuthorityProof{Record: raw}})
		if got := basisOf(&ledger.Body{Request: canon.MustMarshal(decision.Signed{Body: request})}); got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
	}
	for code, want := range map[exchange.Code][2]bool{exchange.DenyField: {true, false},
		exchange.DenySupervisor: {false, false}, exchange.DenyWithdrawn: {true, true}} {
		e, _ := s.accessEvent(exchange.LedgerRow{}, &ledger.Body{Supervisor: "b", Signed: []exchange.Operator{"b"},
			Reasons: []exchange.Reason{{Code: code}}})
		if got := [2]bool{e.Approved, e.Withdrawn}; got != want {
			t.Errorf("%s: approved and withdrawn are %v, want %v", code, got, want)
		}
	}
}
