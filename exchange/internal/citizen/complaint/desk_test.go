package complaint

import (
	"log/slog"
	"maps"
	"path/filepath"
	"testing"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/canon/golden"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/core/event"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
	"xinqiao/ledger/store"
)

// fixture is a Desk without a ledger, on a real store and with a manual clock.
type fixture struct {
	*store.Store
	desk *Desk
	t    *testing.T
	now  time.Time
}

func (f *fixture) Update(changes []records.Change) error {
	list := make([]store.Record, len(changes))
	for i, c := range changes {
		list[i] = store.Record(c)
	}
	return f.Store.Update(list)
}

func (f *fixture) ok(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

func newFixture(t *testing.T) *fixture {
	t.Parallel()
	f := &fixture{t: t, now: time.Date(2026, 3, 3, 10, 0, 0, 0, time.UTC)}
	keys, err := keyring.Generate(gm.Emmansun())
	f.ok(err)
	f.Store, err = store.Open(filepath.Join(t.TempDir(), "ledger.db"), store.Options{})
	f.ok(err)
	t.Cleanup(func() { f.ok(f.Close()) })
	p := &local.Member{Config: local.Config{DB: records.NewDB(f, keys), Keys: keys, Engine: gm.Emmansun(),
		Clock: func() time.Time { return f.now }, Log: slog.New(slog.DiscardHandler)}}
	journal, err := event.Open(event.Config{DB: p.DB, Engine: p.Engine, Clock: p.Clock, Log: p.Log})
	f.ok(err)
	f.desk = New(Config{Member: p, Journal: journal})
	return f
}

// add stores a record that is due in a week and expires in a year.
func (f *fixture) add(id byte, kind Kind) record {
	r := record{ID: ledger.ID{id}, Kind: kind, Department: "zhujian", Filed: f.now.UnixMilli(), About: gm.Digest{id},
		Due: f.now.AddDate(0, 0, 7).Unix(), Expires: f.now.AddDate(1, 0, 0).Unix()}
	f.ok(f.desk.save(r))
	return r
}

func (f *fixture) count(kind string) int {
	n, err := f.Count(kind)
	f.ok(err)
	return n
}

func TestOnlyOpenOnesBecomeOverdueAndAllExpire(t *testing.T) {
	f := newFixture(t)
	answered := f.add(1, Complaint)
	f.add(2, Complaint)
	f.add(3, FollowUp)
	f.add(4, plainRating)
	f.ok(f.desk.Answer("audit", answered.ID.String(), true, "text"))
	before := f.count(store.KindEvent)

	f.now = answered.due()
	for range 2 {
		f.ok(f.desk.reportOverdue(t.Context()))
	}
	open, err := f.desk.List(false)
	f.ok(err)
	if got := f.count(store.KindEvent) - before; got != 2 || len(open) != 2 || !open[0].Overdue {
		t.Errorf("%d events for the open %+v", got, open)
	}

	f.now = time.Unix(answered.Expires, 0)
	f.ok(f.desk.expire(t.Context()))
	f.ok(f.desk.recordDue(t.Context()))
	for _, kind := range []string{store.KindComplaint, store.KindComplaintIndex, store.KindComplaintDue} {
		if n := f.count(kind); n > 0 {
			t.Errorf("%d records of %s outlast the retention period", n, kind)
		}
	}
}

func TestAnsweredComplaintsCountTowardsTheQuota(t *testing.T) {
	f := newFixture(t)
	for i := range citizen.MaxComplaints {
		f.ok(f.desk.checkQuota(record{}))
		f.ok(f.desk.Answer("audit", f.add(byte(i), Complaint).ID.String(), false, "text"))
	}
	if err := f.desk.checkQuota(record{}); !exchange.Is(err, exchange.Denied) {
		t.Errorf("got %v, want a denial", err)
	}
}

func TestTotalsByMonthAndLead(t *testing.T) {
	f := newFixture(t)
	april := time.Date(2026, 3, 31, 16, 0, 0, 0, time.UTC) // midnight in Beijing
	for i, r := range []struct {
		at    time.Time
		lead  exchange.Dept
		level citizen.Level
	}{{april.Add(-time.Second), "zhujian", 5}, {april, "zhujian", 1}, {april, "zhujian", 5}, {april, "zhujian", 5},
		{april, "weijian", 3}, {april.AddDate(0, 2, 0), "zhujian", 2}} {
		f.ok(f.desk.saveRating(record{ID: ledger.ID{byte(i)}, About: gm.Digest{byte(i)}, Kind: plainRating,
			Department: r.lead, Filed: r.at.UnixMilli(), Content: content{Level: r.level}}))
	}
	want := map[exchange.Dept]citizen.Totals{"zhujian": {1, 0, 0, 0, 2}, "weijian": {0, 0, 1, 0, 0}}
	if got, err := f.desk.Totals(april); err != nil || !maps.Equal(got, want) {
		t.Errorf("got %v, %v; want %v", got, err, want)
	}
}

func TestExpiredAndZeroLoginsAreRefused(t *testing.T) {
	f := newFixture(t)
	subject := exchange.Subject{Kind: exchange.Person, ID: "990102199403120029"}
	for _, who := range []citizen.Login{{}, {Subject: subject, Expires: f.now}} {
		if _, err := f.desk.Complaints(t.Context(), who); !exchange.Is(err, exchange.Unauthenticated) {
			t.Errorf("%+v: got %v", who, err)
		}
	}
}

func TestFormat(t *testing.T) {
	t.Parallel()
	golden.Value(t, "record", record{ID: ledger.ID{1}, Kind: Complaint, Department: "zhujian", Filed: 2, Due: 3,
		Expires: 4, Person: gm.Digest{5}, About: gm.Digest{6}, Sealed: []byte{7}, Salt: gm.Digest{8}, Recorded: 1,
		Content: content{Subject: exchange.Subject{Kind: exchange.Person, ID: "990102199403120029"}, Text: "why",
			Access: "9", Entry: 9, Level: 2, Matter: "000723004000", Number: "ZJ-1"},
		Answer: &answer{At: 10, By: "audit", Upheld: true, Text: "because", Signed: []byte{11}}})
	golden.Whole(t, "answer", signedAnswer{ID: ledger.ID{1}, Upheld: true, Text: "because"})
	golden.Whole(t, "statement", citizen.ComplaintStatement{Department: "zhujian", Due: 3, Upheld: true})
}

func TestOnlyTheAskedDepartmentAnswersAndOnlyOnce(t *testing.T) {
	f := newFixture(t)
	question, other := f.add(1, asked), f.add(2, Complaint)
	reply := func(from exchange.Dept, r record, text string) error {
		_, err := f.desk.Receive(t.Context(), from, canon.MustMarshal(message{ID: r.ID, Text: text, By: "audit"}))
		return err
	}
	if reply("gongan", question, "forged") == nil || reply("zhujian", other, "not upheld") == nil ||
		f.desk.Answer("centre", question.ID.String(), false, "forged") == nil {
		t.Error("a third department or the centre answered a question, or the accused a complaint")
	}
	f.ok(reply("zhujian", question, "first"))
	f.ok(reply("zhujian", question, "second"))
	if r, err := f.desk.load(question.ID[:]); err != nil || r.Answer.Text != "first" {
		t.Errorf("the answer is %+v: %v", r.Answer, err)
	}
}
