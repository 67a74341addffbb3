package public_test

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"log/slog"
	"os"
	"slices"
	"testing"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/citizen/disclosure"
	"xinqiao/exchange/internal/citizen/public"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
	"xinqiao/policy/matter"
	"xinqiao/policy/rule"
)

const centre = demodata.Renshe

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func day(year int, month time.Month, d int) time.Time {
	return time.Date(year, month, d, 12, 0, 0, 0, exchange.Zone())
}

func members() []exchange.Dept {
	return []exchange.Dept{demodata.Gongan, demodata.Minzheng, centre, demodata.Zhujian}
}

// A history is a ledger without signatures, whose entries may be added in any order of time.
type history struct {
	leaves []ledger.Leaf
	ids    uint64
}

func newHistory() *history {
	h, founded := &history{}, day(2025, 1, 2)
	baseline := must(os.ReadFile("../../demo/rules/baseline.yaml"))
	h.fact(founded, exchange.Authority, ledger.FactChange{Type: ledger.FactBaseline, Key: string(exchange.Authority),
		Content: must(rule.EncodeBundle(map[string][]byte{"baseline.yaml": baseline}))})
	for _, d := range demodata.Departments() {
		if slices.Contains(members(), d.Dept) {
			h.fact(founded, exchange.Authority, ledger.FactChange{Type: ledger.FactMember, Key: string(d.Dept),
				Content: canon.MustMarshal(ledger.Member{Name: d.Name, NameEN: d.NameEN})})
			h.catalogue(founded, d.Dept, demodata.Catalogue(d.Dept))
		}
	}
	return h
}

func (h *history) id() (id ledger.ID) {
	h.ids++
	binary.BigEndian.PutUint64(id[8:], h.ids)
	id[6], id[8] = 0x70, 0x80
	return id
}

func (h *history) add(at time.Time, e ledger.Entry) {
	e.Suite, e.ID, e.Origin = gm.Suite, h.id(), day(2025, 1, 1).UnixMilli() // every author back-dates
	h.leaves = append(h.leaves, ledger.Leaf{Entry: must(e.Encode()), Time: at.UnixMilli(), Result: ledger.Committed})
}

func (h *history) fact(at time.Time, author exchange.Dept, c ledger.FactChange) {
	c.Action = ledger.Set
	h.add(at, ledger.Entry{Kind: ledger.KindFact, Author: author, Fact: &c})
}

func (h *history) catalogue(at time.Time, dept exchange.Dept, items []exchange.CatalogueItem) {
	h.fact(at, dept, ledger.FactChange{Type: ledger.FactCatalogue, Key: ledger.CatalogueKey(dept, 0),
		Content: canon.MustMarshal(items)})
}

func (h *history) statement(at time.Time, author exchange.Dept, kind string, about ledger.ID, content any) {
	h.add(at, ledger.Entry{Kind: ledger.KindStatement, Author: author, Statement: &ledger.Statement{Type: kind,
		Commitment: gm.Emmansun().Sum(about[:]), Content: canon.MustMarshal(content)}})
}

func (h *history) request(at time.Time, provider exchange.Dept, item exchange.Item) authority.Grant {
	g := authority.Grant{Suite: gm.Suite, ID: h.id(), Provider: provider, Requester: demodata.Shuiwu,
		Class:    item.Class(),
		Scenario: "审核", Basis: "第二十条", NotBefore: at.Unix(), NotAfter: at.AddDate(1, 0, 0).Unix(),
		Items: []policy.GrantItem{{Item: item, Views: []exchange.View{{Field: "name", Mode: exchange.Value}},
			Purposes: []exchange.Purpose{demodata.StoryPurpose}}}}
	h.step(at, g.Requester, g, authority.Step{Kind: authority.StepRequest, Wanted: &g, Document: "函1号"})
	return g
}

func (h *history) step(at time.Time, by exchange.Dept, g authority.Grant, s authority.Step) {
	s.Suite, s.Request = gm.Suite, g.ID
	h.fact(at, by, ledger.FactChange{Type: ledger.FactStep, Key: h.id().String(), Provider: g.Provider,
		Grantee: g.Requester, Content: must(s.Encode())})
}

func (h *history) refuse(at time.Time, g authority.Grant, reason string) {
	h.step(at, g.Provider, g, authority.Step{Kind: authority.StepRefuse, Text: reason, Article: "数据安全法 第二十一条"})
}

func (h *history) withdraw(at time.Time, by exchange.Dept, g authority.Grant) {
	h.step(at, by, g, authority.Step{Kind: authority.StepEnd, Text: "不再需要", Document: "函2号"})
}

func (h *history) complaint(at time.Time, by exchange.Dept, kind string, id ledger.ID, about exchange.Dept,
	due time.Time) {
	h.statement(at, by, kind, id, citizen.ComplaintStatement{Department: about, Due: due.Unix()})
}

// declare writes a declaration as the format document describes it.
func (h *history) declare(at time.Time, by exchange.Dept, indicator public.Indicator, dept exchange.Dept,
	month time.Time, f public.Figure) {
	h.statement(at, by, "monthly-totals", h.id(),
		map[int]any{1: map[int]string{1: string(indicator), 2: string(dept), 3: month.Format("2006-01")}, 2: f})
}

// source returns the entries up to now and their number. Every tenth is followed by one that was pruned.
func (h *history) source(now time.Time) (public.Source, uint64) {
	h.statement(now, centre, "progress", h.id(), 0)
	slices.SortStableFunc(h.leaves, func(a, b ledger.Leaf) int { return int(a.Time - b.Time) })
	var raw [][]byte
	for i, leaf := range h.leaves {
		if leaf.Time > now.UnixMilli() {
			break
		}
		if i%10 == 9 {
			raw = append(raw, nil)
		}
		raw = append(raw, canon.MustMarshal(leaf))
	}
	return public.Source{Origin: "example.test/ledger", Engine: gm.Emmansun(), Log: slog.New(slog.DiscardHandler),
		Root: func(uint64) (gm.Digest, error) { return gm.Digest{1}, nil },
		Send: func(context.Context, exchange.Dept, string, []byte) ([]byte, error) {
			return nil, os.ErrDeadlineExceeded
		},
		Matters: func(*ledger.View) []matter.Definition { return nil },
		Text: func(context.Context, disclosure.Item, disclosure.Version) ([]byte, error) {
			return nil, disclosure.ErrNoText
		},
		Leaves: func(from, to uint64, fn func(uint64, []byte) error) error {
			for i := from; i < to; i++ {
				if raw[i] == nil {
					return ledger.ErrArchived
				}
				if err := fn(i, raw[i]); err != nil {
					return err
				}
			}
			return nil
		}}, uint64(len(raw))
}

func build(t testing.TB, src public.Source, size uint64) map[string]string {
	t.Helper()
	files := map[string]string{}
	_, err := public.Build(t.Context(), src, size, func(name string, content []byte) error {
		files[name] = string(content)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

type scoreKey struct {
	dept      exchange.Dept
	indicator public.Indicator
}

// scores reads the figures that the site publishes at a time.
func (h *history) scores(t *testing.T, now time.Time) map[scoreKey]public.Figure {
	t.Helper()
	src, size := h.source(now)
	var report public.Report
	if err := json.Unmarshal([]byte(build(t, src, size)["indicators.json"]), &report); err != nil {
		t.Fatal(err)
	}
	scores := map[scoreKey]public.Figure{}
	for _, d := range report.Departments {
		for i, s := range d.Indicators {
			if want := []string{"recomputed", "declared"}[i%2]; s.Source != want {
				t.Errorf("%s is %s", s.Indicator, s.Source)
			}
			scores[scoreKey{d.ID, s.Indicator}] = s.Figure
		}
	}
	return scores
}
