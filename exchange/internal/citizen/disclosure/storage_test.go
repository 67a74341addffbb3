package disclosure

import (
	"context"
	"errors"
	"log/slog"
	"path/filepath"
	"testing"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
	"xinqiao/ledger/store"
)

// A member is a register on a real store, whose peers answer as the test says.
type member struct {
	citizen.Network
	*store.Store
	register *Register
	now      time.Time
	peers    map[exchange.Dept]string // their response; a missing peer is down, and an empty one has no text
}

func (m *member) Update(changes []records.Change) error {
	list := make([]store.Record, len(changes))
	for i := range changes {
		list[i] = store.Record(changes[i])
	}
	return m.Store.Update(list)
}

func (*member) HandleMember(string, citizen.MemberHandler) {}

func (m *member) Send(_ context.Context, dept exchange.Dept, _ string, _ []byte) ([]byte, error) {
	if text, up := m.peers[dept]; !up {
		return nil, &exchange.Error{Kind: exchange.Unavailable}
	} else if text != "" {
		return []byte(text), nil
	}
	return nil, notFound()
}

func newMember(t *testing.T) *member {
	db, err := store.Open(filepath.Join(t.TempDir(), "ledger.db"), store.Options{})
	keys, keysErr := keyring.Generate(gm.Emmansun())
	if err = errors.Join(err, keysErr); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	m := &member{Store: db, now: time.Date(2027, 3, 1, 0, 0, 0, 0, time.UTC)}
	p := &local.Member{Config: local.Config{Self: "renshe", Engine: gm.Emmansun(), DB: records.NewDB(m, keys),
		Keys: keys, Clock: func() time.Time { return m.now }, Log: slog.New(slog.DiscardHandler)}}
	m.register = New(Config{Member: p, Network: m, Ready: func() error { return nil },
		Members: func() []exchange.Dept { return []exchange.Dept{"gongan", "renshe", "zhujian"} }})
	return m
}

func TestCopiesAreCheckedAndTakenDown(t *testing.T) {
	const text, forged = `{"title": "true"}`, `{"title": "forged"}`
	m, id := newMember(t), ledger.ID{1}
	note := func(kind string, version int) {
		m.register.Note(ledger.VerifiedLeaf{Leaf: ledger.Leaf{Time: 1, Result: ledger.Committed},
			Entry: ledger.Entry{Author: "zhujian", Statement: &ledger.Statement{Type: kind,
				Commitment: gm.Emmansun().Sum([]byte(text)),
				Content:    canon.MustMarshal(statement{ID: id, Version: version})}}})
	}
	note(typeItem, 1)
	item, _ := m.register.lookUp(id.String())
	read := func(peers map[exchange.Dept]string) (string, error) {
		m.peers = peers
		got, err := m.register.Text(t.Context(), item, item.Latest())
		return got.Title, err
	}
	if _, err := read(map[exchange.Dept]string{"gongan": forged}); !exchange.Is(err, exchange.Unavailable) {
		t.Errorf("while the department is down: %v", err)
	}
	if _, err := read(map[exchange.Dept]string{"zhujian": forged, "gongan": ""}); !errors.Is(err, ErrNoText) {
		t.Errorf("when the department sends another text: %v", err)
	}
	for _, peers := range []map[exchange.Dept]string{{"gongan": text}, nil} {
		if title, err := read(peers); title != "true" {
			t.Errorf("from %v: %q, %v", peers, title, err)
		}
	}
	note(typeTakedown, 0)
	_, err := read(map[exchange.Dept]string{"gongan": text})
	_, serveErr := m.register.serveText(t.Context(), "gongan", textKey(item.ID, item.Latest().Hash))
	if !errors.Is(err, ErrNoText) || !exchange.Is(serveErr, exchange.NotFound) {
		t.Errorf("after the takedown: %v and %v", err, serveErr)
	}
	if err := m.register.replicate(t.Context()); err != nil {
		t.Fatal(err)
	}
	if n, err := m.register.texts.Count(); n != 0 || err != nil {
		t.Errorf("%d texts are left: %v", n, err)
	}
}

func TestClosedTopicsExpire(t *testing.T) {
	m := newMember(t)
	desk, open, closed := NewDesk(m.register), newID(), newID()
	for _, id := range []string{open, closed} {
		if err := desk.store(topic{ID: id, Person: []byte("tag"), About: "item",
			Filed: m.now.UnixMilli()}); err != nil {
			t.Fatal(err)
		}
	}
	if err := desk.Reply("owner", closed, "已答复"); err != nil {
		t.Fatal(err)
	}
	for _, want := range []int{2, 1, 1} {
		m.now = m.now.AddDate(0, 11, 0)
		err := desk.Expire(t.Context())
		topics, _ := desk.topics.Count()
		keys, _ := desk.index.Count()
		if _, openErr := desk.Request(open); topics != want || keys != 2*want || err != nil || openErr != nil {
			t.Errorf("at %v: %d topics and %d index keys: %v, %v", m.now, topics, keys, err, openErr)
		}
	}
}
