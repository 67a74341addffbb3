package node_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/ledger"
	"xinqiao/policy/catalogue"
	"xinqiao/policy/rule"
)

func writeCatalogue(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "catalogue.json")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// shippedCatalogue is the example of deploy/docs/govern/catalogue.md.
func shippedCatalogue(t *testing.T) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("..", "..", "..", "deploy", "docs", "govern", "catalogue.md"))
	if err != nil {
		t.Fatal(err)
	}
	_, example, _ := strings.Cut(string(text), "```json\n")
	example, _, _ = strings.Cut(example, "```")
	return example
}

// lines returns where the errors of a catalogue file are.
func lines(t *testing.T, err error) (at []int) {
	t.Helper()
	var many interface{ Unwrap() []error }
	if !errors.As(err, &many) {
		t.Fatalf("not a list of errors: %v", err)
	}
	for _, e := range many.Unwrap() {
		var where *rule.Error
		if !errors.As(e, &where) || where.File != "catalogue.json" {
			t.Fatalf("not about a line: %v", e)
		}
		at = append(at, where.Line)
	}
	return at
}

func TestShippedCatalogue(t *testing.T) {
	t.Parallel()
	published, drafts, err := governance.ReadCatalogue(writeCatalogue(t, shippedCatalogue(t)), "minzheng")
	if err != nil || len(published) != 2 || len(drafts) != 0 {
		t.Fatalf("%d items, %d drafts, %v", len(published), len(drafts), err)
	}
	if published[0].Sharing != exchange.Conditional || published[1].Sharing != exchange.NotShared {
		t.Errorf("shared as %s and %s", published[0].Sharing, published[1].Sharing)
	}
}

// TestCatalogueLines: whoever writes a catalogue is told on which line each thing is wrong.
func TestCatalogueLines(t *testing.T) {
	t.Parallel()
	good := shippedCatalogue(t)
	line := func(text, part string) int {
		before, _, found := strings.Cut(text, part)
		if !found {
			t.Fatalf("the example has no %s", part)
		}
		return 1 + strings.Count(before, "\n")
	}
	for name, c := range map[string]struct{ old, by, at string }{
		"a wrong value":         {`"updated": "realtime"`, `"updated": "often"`, `"updated": "often"`},
		"within a field":        {`"modes": ["compare"]}`, `"modes": ["hide"]}`, `"item": "civil/marriage-record"`},
		"a mode out of order":   {`["compare", "value"]`, `["value", "compare"]`, `"marital_status"`},
		"something missing":     {`"approval": "民函〔2026〕4号"`, `"draft": false`, `"item": "civil/mediation-file"`},
		"an unknown member":     {`"grade": "general"`, `"grades": "general"`, `"grades"`},
		"a number for a text":   {`"class": "人口基础信息 / 婚姻登记"`, `"class": 7`, `"class": 7`},
		"a comma too many":      {`"version": 1,`, `"version": 1,,`, `"version": 1,,`},
		"another's item":        {`"holder": "minzheng"`, `"holder": "gongan"`, `"holder": "gongan"`},
		"a local rule as basis": {`"kind": "law", "title": "中华人民共和国人民调解法"`, `"kind": "local", "title": "x"`, `"kind": "local"`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			text := strings.Replace(good, c.old, c.by, 1)
			_, _, err := governance.ReadCatalogue(writeCatalogue(t, text), "minzheng")
			got, want := lines(t, err), line(text, c.at)
			if strings.HasPrefix(c.at, `"item"`) { // it begins above its comment
				above, _, _ := strings.Cut(text, c.at)
				want = 2 + strings.Count(above[:strings.LastIndex(above, "\n  {")], "\n")
			}
			if !slices.Contains(got, want) {
				t.Errorf("told of the lines %v, want %d: %v", got, want, err)
			}
		})
	}
	twice := strings.Replace(good, "civil/mediation-file", "civil/marriage-record", 1)
	if _, _, err := governance.ReadCatalogue(writeCatalogue(t, twice), "minzheng"); !slices.Equal(lines(t, err), []int{line(twice, `"title": "人民调解档案"`) - 2}) {
		t.Errorf("an item twice: %v", err)
	}
	draft := strings.Replace(good, `"approval": "民函〔2026〕4号"`, `"draft": true`, 1)
	published, drafts, err := governance.ReadCatalogue(writeCatalogue(t, draft), "minzheng")
	if err != nil || len(published) != 1 || len(drafts) != 1 {
		t.Errorf("with a draft: %d and %d, %v", len(published), len(drafts), err)
	}
}

// TestCatalogueReview: the authority marks as seen what it was shown, and an objection is
// never lowered by the next: a department that goes back to an old version gains nothing.
func TestCatalogueReview(t *testing.T) {
	t.Parallel()
	entry := governance.CatalogueEntry{CatalogueItem: demodata.Catalogue(demodata.Minzheng)[0]}
	entry.Version = 1
	old := catalogue.Objection{Item: entry.Item, Version: 3, Reason: "old", Article: "809-14"}
	other := catalogue.Objection{Item: "civil/other", Version: 2, Reason: "other", Article: "809-14"}
	s := governance.Snapshot{Catalogue: &governance.CatalogueSnapshot{Items: []governance.CatalogueEntry{entry},
		Reviews: []governance.SnapshotReviews{{Department: demodata.Minzheng, Version: 50, Objections: []catalogue.Objection{old, other}}, {Department: demodata.Gongan}}}}
	signed := func(lifted []exchange.Item, objections ...catalogue.Objection) catalogue.Review {
		t.Helper()
		c, err := s.ReviewCatalogue(demodata.Minzheng, lifted, objections...)
		if err != nil {
			t.Fatal(err)
		}
		r, err := catalogue.DecodeReview(c.Content)
		if err != nil || c.Replaces != 50 || c.Key != string(demodata.Minzheng) || len(r.Seen) != 1 {
			t.Errorf("%+v, %v", c, err)
		}
		return r
	}
	next := catalogue.Objection{Item: entry.Item, Reason: "next", Article: "809-15"}
	raised := next
	raised.Version = 3
	if got, want := signed(nil, next).Objections, []catalogue.Objection{raised, other}; !slices.Equal(got, want) {
		t.Errorf("%+v, want %+v", got, want)
	}
	honest := signed(nil).Seen
	s.Catalogue.Items[0].Title += "?"
	if slices.Equal(signed(nil).Seen, honest) {
		t.Error("a node that shows another title has the true one reviewed")
	}
	if got := signed([]exchange.Item{old.Item}).Objections; !slices.Equal(got, []catalogue.Objection{other}) {
		t.Errorf("lifted: %+v", got)
	}
	for name, err := range map[string]error{
		"no catalogue":    second(s.ReviewCatalogue(demodata.Gongan, nil)),
		"no such item":    second(s.ReviewCatalogue(demodata.Minzheng, nil, other)),
		"nothing to lift": second(s.ReviewCatalogue(demodata.Minzheng, []exchange.Item{"civil/none"})),
	} {
		if !errors.Is(err, catalogue.ErrReview) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func second(_ ledger.FactChange, err error) error { return err }
