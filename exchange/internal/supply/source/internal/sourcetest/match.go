package sourcetest

import (
	"cmp"
	"errors"
	"iter"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/department"
	"xinqiao/exchange/internal/supply/source/export"
)

// MatchItem returns the catalogue entry of an item about rolls.
func MatchItem() exchange.CatalogueItem {
	return exchange.CatalogueItem{Item: Marriage, Holder: "minzheng", Version: 1,
		About:  []exchange.SubjectKind{exchange.Roll},
		Fields: []exchange.CatalogueField{{Name: exchange.MatchField, Type: "text"}}}
}

// OpenMatch opens a source of MatchItem.
func (h *Holder) OpenMatch(c department.Config, p exchange.Population) (*department.Sources, error) {
	d := &department.Sources{}
	h.T.Cleanup(func() { _ = d.Close() })
	return d, d.Attach("register", c, source.Office{Items: []exchange.CatalogueItem{MatchItem()},
		Engine: gm.Emmansun(), Clock: h.Clock.Read, Population: p})
}

// MatchRoll matches people against a source of MatchItem.
func (h *Holder) MatchRoll(
	d *department.Sources, roll iter.Seq2[string, string],
) ([]exchange.Presence, time.Time, error) {
	return d.Match(h.T.Context(), PermitField(h.T, "zhujian", "minzheng", Marriage, "name"), MatchItem(), roll)
}

func rollOf(id, name string) iter.Seq2[string, string] { return maps.All(map[string]string{id: name}) }

// WantPresence checks the results of a match.
func (h *Holder) WantPresence(id, name string, want exchange.Presence) time.Time {
	h.T.Helper()
	got, asOf, err := h.MatchRoll(h.Sources, rollOf(id, name))
	if err != nil || got[0] != want {
		h.T.Errorf("%s %s: got %v, %v; want %v", id, name, got, err, want)
	}
	return asOf
}

// WantMatchError checks that a match fails as a whole.
func (h *Holder) WantMatchError(want error) {
	h.T.Helper()
	if got, _, err := h.MatchRoll(h.Sources, rollOf(IDA, "甲")); got != nil || !errors.Is(err, want) {
		h.T.Errorf("got %v, %v; want %v", got, err, want)
	}
}

// attachTwin maps an export about people once more, for matches. One of its fields stands for the name.
func (h *Holder) attachTwin(c department.Config, p exchange.Population) {
	h.twin = nil
	if c.Tables == nil || c.Tables.Items[Marriage].About != exchange.Person {
		return
	}
	t := c.Tables.Items[Marriage]
	t.About = exchange.Roll
	t.Fields = map[exchange.Field]string{exchange.MatchField: slices.Max(slices.Collect(maps.Values(t.Fields)))}
	t.Options = new(*cmp.Or(t.Options, &source.Options{}))
	t.Options.Codes = nil
	c.Tables = &export.Config{Dir: c.Tables.Dir, Items: map[exchange.Item]export.Table{Marriage: t}}
	if twin, err := h.OpenMatch(c, p); err == nil { // some tests have wrong options, or some that need a date
		h.twin = twin
	}
}

// compareWithMatch checks that a match reports a person absent exactly if their lookup has said "no record". Holds are
// left out, because the twin has a reference of its own.
func (h *Holder) compareWithMatch(id string, lookup error) {
	h.T.Helper()
	info, err := os.Stat(filepath.Join(h.Dir, "r.csv"))
	if h.twin == nil || err != nil || info.Size() > 100<<10 || exchange.Is(lookup, exchange.Unavailable) {
		return
	}
	got, _, err := h.MatchRoll(h.twin, rollOf(id, "甲"))
	absent := err == nil && got[0] == exchange.PresenceAbsent
	if absent != errors.Is(lookup, source.ErrNoRecord) && !errors.Is(err, source.ErrHeld) {
		h.T.Errorf("%s: the match gives %v, %v; the lookup %v", id, got, err, lookup)
	}
}
