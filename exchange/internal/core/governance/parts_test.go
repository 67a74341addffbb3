package governance

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
	"xinqiao/policy/rule"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func emptyStanding() Snapshot {
	zero := fmt.Sprintf("%x", gm.Digest{})
	return Snapshot{Origin: "test", Last: zero, Cert: zero, Rules: &RuleSnapshot{}}
}

// baselineOf returns a valid baseline of exactly this size.
func baselineOf(size int) []byte {
	text := must(pinProfile([]byte(`baseline: test
profile: {name: cn}
purposes: [{code: housing, zh: 住房, en: Housing}]
matters: [{code: "000725001000", zh: 住房, en: Housing}]
roles: [{code: clerk, zh: 经办人, en: Clerk}]
bases: [consent]
forbid: [{id: no-photo, fields: [photo], above: never, article: 第二十八条}]
examples:
  - allow: {dept: zhujian, item: civil/marriage, views: {status: value}}
  - deny: {dept: zhujian, item: civil/marriage, views: {photo: value}}
    because: baseline
`)))
	for i := 0; size-len(text) > 900; i++ {
		text = fmt.Appendf(text, "# %d %s\n", i, strings.Repeat("-", 800))
	}
	return append(text, strings.Repeat("#", size-len(text)-1)+"\n"...)
}

func TestBaselineAtItsLimits(t *testing.T) {
	t.Parallel()
	e := gm.Emmansun()
	s := emptyStanding()
	s.Members = []SnapshotMember{{Department: "zhujian", Active: true, Member: ledger.Member{Name: "住建"}}}
	if _, err := s.NewBaseline(baselineOf(rule.MaxBaseline + 1)); !strings.Contains(fmt.Sprint(err), "limit") {
		t.Errorf("over the limit: %v", err)
	}

	text := baselineOf(rule.MaxBaseline)
	key := testKey{must(gm.GenerateKey(rand.Reader))}
	order := must(s.Order(e, key, time.Now(), must(s.NewBaseline(text))))
	_, attached, err := SplitOrder(order)
	if err != nil {
		t.Fatal(err)
	}
	entries := must(OrderEntries(order))
	tree := must(BaselineTree(e, entries, attached))
	files := must(decision.BaselineFiles(tree.Source(e), &ledger.Fact{Commitment: entries[0].Fact.Commitment}))
	if !bytes.Equal(files[rule.BaselineFile], text) {
		t.Error("the order carries another text")
	}
	if _, err := BaselineTree(e, entries, attached[1:]); !errors.Is(err, ErrOrder) {
		t.Errorf("an order without a part: %v", err)
	}
	if _, _, err := SplitOrder(order[:len(order)-1]); !errors.Is(err, ErrOrder) {
		t.Errorf("an order that is cut short: %v", err)
	}
}

func filesOf(count, size int) map[string][]byte {
	files := map[string][]byte{}
	for i := range count {
		text := fmt.Appendf(nil, "rule: r-%d\nitem: civil/item-%d\n#", i, i)
		files[fmt.Sprintf("r-%d.yaml", i)] = append(text, strings.Repeat("x", size-len(text))...)
	}
	return files
}

func TestBundlesAtTheirLimits(t *testing.T) {
	t.Parallel()
	e := gm.Emmansun()
	keys := must(keyring.Generate(e))
	for _, c := range []struct {
		name     string
		files    map[string][]byte
		fits     bool
		warnings int
	}{
		{"small", filesOf(3, 1000), true, 0},
		{"nearly one entry", filesOf(80, 1000), true, 0},
		{"more than one entry", filesOf(90, 1000), true, 0},
		{"too many for one entry", filesOf(257, 50), true, 0},
		{"below 80 %", filesOf(rule.MaxFiles*4/5-1, 50), true, 0},
		{"80 %", filesOf(rule.MaxFiles*4/5, 50), true, 1},
		{"most files", filesOf(rule.MaxFiles, rule.MaxText/rule.MaxFiles), true, 2},
		{"largest files", filesOf(rule.MaxText/rule.MaxFile, rule.MaxFile), true, 1 + rule.MaxText/rule.MaxFile},
		{"one file more", filesOf(rule.MaxFiles+1, 50), false, 1},
		{"one byte more in each", filesOf(rule.MaxFiles, rule.MaxText/rule.MaxFiles+1), false, 2},
	} {
		if got := len(NearLimits(c.files)); got != c.warnings {
			t.Errorf("%s: %d warnings, want %d", c.name, got, c.warnings)
		}
		m := rule.Manifest{Kind: rule.KindRules, Origin: "test", Publisher: "minzheng", Version: 1}
		bundle, err := newBundle(e, m, c.files)
		if c.fits == errors.Is(err, rule.ErrTooLarge) {
			t.Errorf("%s: %v", c.name, err)
		}
		if err != nil {
			continue
		}
		if err := errors.Join(bundle.Sign(keys), bundle.Sign(keys)); err != nil {
			t.Fatal(err)
		}
		must(bundle.Encode())
		content, tree, err := bundle.Split(e)
		back, unread := decision.SignedBundle(tree.Source(e), &ledger.Fact{Content: content, Commitment: tree.Root})
		if err != nil || unread != nil || !bytes.Equal(canon.MustMarshal(back), canon.MustMarshal(bundle)) {
			t.Errorf("%s does not come back from its parts: %v, %v", c.name, err, unread)
		}
	}
}

func TestRosterAtItsLimit(t *testing.T) {
	t.Parallel()
	e := gm.Emmansun()
	dir := t.TempDir()
	now := time.Now()
	var people []authority.Operator
	for i := range authority.MaxRoster + 1 {
		people = append(people, authority.Operator{ID: exchange.Operator(fmt.Sprint("op-", i)), Role: "clerk"})
	}
	if _, err := NextRoster(e, "zhujian", dir, people, emptyStanding(), now, now.Add(time.Hour)); err == nil {
		t.Error("a roster over the limit is accepted")
	}
	next := must(NextRoster(e, "zhujian", dir, people[1:], emptyStanding(), now, now.Add(time.Hour)))
	if err := next.Sign(must(keyring.Generate(e))); err != nil || len(NearLimits(next.Files)) != 1 {
		t.Fatalf("signing a full roster: %v, %v", err, NearLimits(next.Files))
	}
	if !slices.Equal(must(ReadTickets(dir)), next.Tickets()) {
		t.Error("the tickets do not come back from their file")
	}
}

func TestCatalogueAtItsLimits(t *testing.T) {
	t.Parallel()
	item := exchange.CatalogueItem{Item: "civil/marriage", Title: strings.Repeat("x", 1<<16)}
	item.Title += strings.Repeat("x", MaxCataloguePart-ItemSize(item))
	larger := item
	larger.Title += "x"
	full := slices.Repeat([]exchange.CatalogueItem{item}, ledger.MaxCatalogueParts)
	for _, c := range []struct {
		items            []exchange.CatalogueItem
		errors, warnings int
	}{{full[:1], 0, 1}, {[]exchange.CatalogueItem{larger}, 1, 1}, {full, 0, len(full) + 1},
		{append(full, exchange.CatalogueItem{}), 1, len(full) + 1}} {
		f := catalogueFile{src: []byte("[]")}
		f.checkSizes(c.items, make([]string, len(c.items)))
		if warnings := ItemsNearLimits(c.items); len(f.found) != c.errors || len(warnings) != c.warnings {
			t.Errorf("%d items: %v, and %d warnings", len(c.items), f.found, len(warnings))
		}
	}
}

func FuzzSplitOrder(f *testing.F) {
	frame := canon.MustMarshal(ledger.Frame{Body: []byte{0xa0}, Entries: [][]byte{{0xa0}}})
	f.Add(frame)
	f.Add(slices.Concat(frame, canon.MustMarshal([][]byte{{0xa0}})))
	f.Fuzz(func(t *testing.T, order []byte) {
		frame, attached, err := SplitOrder(order)
		if err == nil && len(attached) > 0 && !bytes.Equal(slices.Concat(frame, canon.MustMarshal(attached)), order) {
			t.Fatalf("%x is split with a loss", order)
		}
	})
}
