package material_test

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/material"
)

func listTotal(field exchange.Field, predicate string) exchange.View {
	return exchange.View{Field: field, Mode: exchange.Predicate, Predicate: predicate}
}

// listDraft has one row for each amount, with the keys 1, 2 and so on.
func listDraft(views []exchange.View, amounts ...string) material.ListDraft {
	d := material.ListDraft{Subject: exchange.Subject{Kind: exchange.Person, ID: "990102199403120029"},
		Cert: gm.Digest{7},
		At:   time.Unix(1_800_000_000, 0), Params: exchange.Params{"year": "2025"}, Views: views,
		Item: exchange.CatalogueItem{Item: "social/contributions", Holder: "renshe", Version: 1,
			Rows:   &exchange.RowSpec{Key: "no", Max: 24},
			Fields: []exchange.CatalogueField{{Name: "no", Type: "number"}, {Name: "amount", Type: "number"}}}}
	for i, amount := range amounts {
		d.Rows = append(d.Rows, material.Row{Fields: []material.FieldValue{{Field: "no", Value: fmt.Sprint(i + 1)},
			{Field: "amount", Value: amount}}})
	}
	return d
}

type listIssuer struct{ *keyring.Keyring }

func newListIssuer(t testing.TB) listIssuer {
	k, err := keyring.Generate(gm.Emmansun())
	if err != nil {
		t.Fatal(err)
	}
	return listIssuer{k}
}

func (k listIssuer) issue(t testing.TB, d material.ListDraft) material.List {
	t.Helper()
	l, err := material.IssueList(gm.Emmansun(), k, rand.Reader, d)
	if err != nil {
		t.Fatal(err)
	}
	return l
}

func (k listIssuer) verify(l material.List, d material.ListDraft) (material.VerifiedList, error) {
	w := material.Want{Item: d.Item.Item, Subject: d.Subject, Views: d.Views, Issuer: d.Item.Holder, Cert: d.Cert}
	return l.Verify(gm.Emmansun(), k.SignPublic(), w, d.Params,
		func(p *material.Presentation, w material.Want) (material.Verified, error) {
			return p.Verify(gm.Emmansun(), k.SignPublic(), w)
		})
}

func TestListDetectsChanges(t *testing.T) {
	t.Parallel()
	k := newListIssuer(t)
	views := []exchange.View{{Field: "amount", Mode: exchange.Value}, {Field: "no", Mode: exchange.Exists},
		listTotal("amount", "sum(amount)>=6")}
	d := listDraft(views, "1", "2", "3")
	got, err := k.verify(k.issue(t, d), d)
	if err != nil || len(got.Rows) != 3 || got.Rows[1].Fields[0].Value != "2" || !got.Rows[1].Fields[1].Holds ||
		!got.Totals[0].Holds {
		t.Fatalf("got %+v, %v", got, err)
	}
	for name, c := range map[string]struct {
		change func(*material.List, *material.ListDraft)
		want   error
	}{
		"last row dropped": {func(l *material.List, _ *material.ListDraft) { l.Rows = l.Rows[:2] }, material.ErrForged},
		"all rows dropped": {func(l *material.List, _ *material.ListDraft) { l.Rows = nil }, material.ErrForged},
		"row added": {func(l *material.List, _ *material.ListDraft) { l.Rows = append(l.Rows, l.Rows[0]) },
			material.ErrForged},
		"row repeated": {func(l *material.List, _ *material.ListDraft) { l.Rows[2] = l.Rows[0] },
			material.ErrForged},
		"rows reordered": {func(l *material.List, _ *material.ListDraft) { slices.Reverse(l.Rows) },
			material.ErrForged},
		"value changed": {func(l *material.List, _ *material.ListDraft) { l.Rows[0].Findings[0].Part = "9" },
			material.ErrForged},
		"total flipped": {func(l *material.List, _ *material.ListDraft) { l.Totals[0].Holds = false },
			material.ErrForged},
		"body changed": {func(l *material.List, _ *material.ListDraft) { l.Body[len(l.Body)-1]++ },
			material.ErrForged},
		"another subject": {func(_ *material.List, d *material.ListDraft) { d.Subject.ID = "990102199208250018" },
			material.ErrOther},
		"another year": {func(_ *material.List,
			d *material.ListDraft) {
			d.Params = exchange.Params{"year": "2024"}
		}, material.ErrOther},
		"a view too many":  {func(_ *material.List, d *material.ListDraft) { d.Views = views[1:] }, material.ErrViews},
		"unrequested rows": {func(_ *material.List, d *material.ListDraft) { d.Views = views[2:] }, material.ErrViews},
	} {
		l, d := k.issue(t, d), d
		c.change(&l, &d)
		if _, err := k.verify(l, d); !errors.Is(err, c.want) {
			t.Errorf("%s: got %v, want %v", name, err, c.want)
		}
	}
}

// With the same salt, two lists with the same verdict are the same bytes, whatever their rows.
func TestTotalsRevealNoCount(t *testing.T) {
	t.Parallel()
	k, views := newListIssuer(t), []exchange.View{listTotal("no", "count(no)>=12")}
	var first []byte
	for _, amounts := range [][]string{nil, {"1"}, slices.Repeat([]string{"5"}, 11)} {
		l, err := material.IssueList(gm.Emmansun(), k, bytes.NewReader(make([]byte, gm.HashSize)),
			listDraft(views, amounts...))
		l.Sig = gm.Signature{} // randomised
		if encoded := canon.MustMarshal(l); first == nil {
			first = encoded
		} else if err != nil || !bytes.Equal(encoded, first) {
			t.Errorf("the list of %d rows differs: %v", len(amounts), err)
		}
	}
}

func TestTotals(t *testing.T) {
	t.Parallel()
	k := newListIssuer(t)
	for _, c := range []struct {
		predicate string
		amounts   []string
		want      bool
	}{
		{"count(amount)<=0", nil, true},
		{"count(amount)<=0", []string{"0"}, false},
		{"count(amount)<=1", []string{"1", ""}, true},
		{"sum(amount)<=0", nil, true},
		{"sum(amount)<=0.3", []string{"0.1", "0.2"}, true}, // false in binary floating point
		{"sum(amount)>=0.3", []string{"0.1", "0.2"}, true},
		{"sum(amount)>=100", []string{"100.01", "-0.02"}, false},
	} {
		d := listDraft([]exchange.View{listTotal("amount", c.predicate)}, c.amounts...)
		if got, err := k.verify(k.issue(t, d), d); err != nil || got.Totals[0].Holds != c.want || got.Rows != nil {
			t.Errorf("%s of %q: got %+v, %v", c.predicate, c.amounts, got, err)
		}
	}
	_, err := material.IssueList(gm.Emmansun(), k, rand.Reader,
		listDraft([]exchange.View{listTotal("amount", "sum(amount)<=5")}, "1", ""))
	if !errors.Is(err, material.CellError{Field: "amount"}) {
		t.Errorf("an empty cell in a sum: %v", err)
	}
}

func TestOrder(t *testing.T) {
	t.Parallel()
	d := listDraft(nil, slices.Repeat([]string{"1"}, 25)...)
	if err := material.Order(d.Item, d.Rows); !errors.Is(err, material.ErrTooManyRows) {
		t.Errorf("25 rows: %v", err)
	}
	rows := []material.Row{d.Rows[9], d.Rows[1]}
	err := material.Order(d.Item, rows)
	if first, _ := rows[0].Value("no"); err != nil || first != "2" {
		t.Errorf("the first key is %s: %v", first, err)
	}
	if err := material.Order(d.Item, append(rows, d.Rows[1])); !errors.Is(err, material.ErrDuplicateKey) {
		t.Errorf("a key twice: %v", err)
	}
	if err := material.Order(d.Item, append(rows, material.Row{})); !errors.Is(err, material.CellError{Field: "no"}) {
		t.Errorf("a row without a key: %v", err)
	}
}

// BenchmarkList issues and verifies 24 rows and a sum.
func BenchmarkList(b *testing.B) {
	k := newListIssuer(b)
	d := listDraft([]exchange.View{{Field: "no", Mode: exchange.Value}, listTotal("amount", "sum(amount)>=6000")},
		slices.Repeat([]string{"724.50"}, 24)...)
	for b.Loop() {
		if _, err := k.verify(k.issue(b, d), d); err != nil {
			b.Fatal(err)
		}
	}
}
