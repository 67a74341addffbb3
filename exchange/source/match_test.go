package source_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/normalize"
	"xinqiao/exchange/source"
)

func matchItem() exchange.CatalogueItem {
	return exchange.CatalogueItem{Item: marriage, Holder: "minzheng", Version: 1,
		About:  []exchange.SubjectKind{exchange.Roll},
		Fields: []exchange.CatalogueField{{Name: exchange.MatchField, Type: "text"}}}
}

func (h *holder) openMatch(c source.Config, p exchange.Population) (*source.Department, error) {
	d := &source.Department{}
	h.t.Cleanup(func() { _ = d.Close() })
	return d, d.Attach("register", c, source.Office{Items: []exchange.CatalogueItem{matchItem()},
		Engine: gm.Emmansun(), Clock: h.clock.read, Population: p})
}

func newMatchHolder(t testing.TB, p exchange.Population, options string) *holder {
	h := newHolder(t)
	var err error
	h.Department, err = h.openMatch(h.config("{within: 1ns, tables: {dir: %q, items: {%s: {about: roll, file: r.csv, "+
		"subject: 号码, fields: {name: 姓名}, %s}}}}", h.dir, marriage, options), p)
	h.must(err)
	return h
}

func (h *holder) match(d *source.Department, roll iter.Seq2[string, string]) ([]exchange.Presence, time.Time, error) {
	return d.Match(h.t.Context(), permitField(h.t, "zhujian", "minzheng", marriage, "name"), matchItem(), roll)
}

func rollOf(id, name string) iter.Seq2[string, string] { return maps.All(map[string]string{id: name}) }

func (h *holder) wantPresence(id, name string, want exchange.Presence) time.Time {
	h.t.Helper()
	got, asOf, err := h.match(h.Department, rollOf(id, name))
	if err != nil || got[0] != want {
		h.t.Errorf("%s %s: got %v, %v; want %v", id, name, got, err, want)
	}
	return asOf
}

func (h *holder) wantMatchError(want error) {
	h.t.Helper()
	if got, _, err := h.match(h.Department, rollOf(idA, "甲")); got != nil || !errors.Is(err, want) {
		h.t.Errorf("got %v, %v; want %v", got, err, want)
	}
}

// attachTwin maps an export about people once more, for matches. One of its fields stands for the name.
func (h *holder) attachTwin(c source.Config, p exchange.Population) {
	h.twin = nil
	if c.Tables == nil || c.Tables.Items[marriage].About != exchange.Person {
		return
	}
	t := c.Tables.Items[marriage]
	t.About = exchange.Roll
	t.Fields = map[exchange.Field]string{exchange.MatchField: slices.Max(slices.Collect(maps.Values(t.Fields)))}
	t.Options = new(*cmp.Or(t.Options, &source.Options{}))
	t.Options.Codes = nil
	c.Tables = &source.Tables{Dir: c.Tables.Dir, Items: map[exchange.Item]source.Table{marriage: t}}
	if twin, err := h.openMatch(c, p); err == nil { // some tests have wrong options, or some that need a date
		h.twin = twin
	}
}

// compareWithMatch checks that a match reports a person absent exactly if their lookup has said "no record". Holds are
// left out, because the twin has a reference of its own.
func (h *holder) compareWithMatch(id string, lookup error) {
	h.t.Helper()
	info, err := os.Stat(filepath.Join(h.dir, "r.csv"))
	if h.twin == nil || err != nil || info.Size() > 100<<10 || exchange.Is(lookup, exchange.Unavailable) {
		return
	}
	got, _, err := h.match(h.twin, rollOf(id, "甲"))
	absent := err == nil && got[0] == exchange.PresenceAbsent
	if absent != errors.Is(lookup, source.ErrNoRecord) && !errors.Is(err, source.ErrHeld) {
		h.t.Errorf("%s: the match gives %v, %v; the lookup %v", id, got, err, lookup)
	}
}

func TestMatch(t *testing.T) {
	t.Parallel()
	const status = "contract: {columns: {其他: {confirmed: true, in_force: [有效, ''], not_in_force: [已注销]}}}"
	for name, c := range map[string]struct {
		rows, options string
		want          exchange.Presence
	}{
		"spelling":          {"ID,甲 • 乙,", "", exchange.PresenceFound},
		"several rows":      {"ID,丙,\nID,丙,\nID,甲·乙,", "", exchange.PresenceFound},
		"long and short":    {"ID,丙,\n990102880808003,甲·乙,", "", exchange.PresenceFound},
		"blank row below":   {"ID,甲·乙,\n,丙,", "max_unidentified_percent: 50", exchange.PresenceFound},
		"other name":        {"ID,丙,", "", exchange.PresenceOtherName},
		"blank name":        {"ID,,", "", exchange.PresenceUnsure},
		"masked name":       {"ID,甲*,", "", exchange.PresenceOtherName},
		"damaged twin":      {"ID,甲·乙,\n9.90102E+17,丙,", "", exchange.PresenceUnsure},
		"cancelled":         {"ID,甲·乙,已注销", status, exchange.PresenceAbsent},
		"cancelled name":    {"ID,甲·乙,已注销\nID,丙,有效", status, exchange.PresenceOtherName},
		"unknown status":    {"ID,甲·乙,待定", status, exchange.PresenceUnsure},
		"undeclared column": {idX + ",甲·乙,ID", "", exchange.PresenceUnsure},
		"spouse":            {idX + ",甲·乙,ID", "other_subjects: [其他]", exchange.PresenceOtherName},
		"agent":             {idX + ",甲·乙,ID", "not_subjects: [其他]", exchange.PresenceAbsent},
	} {
		t.Run(name, func(t *testing.T) {
			h := newMatchHolder(t, exchange.Synthetic, c.options)
			h.export("号码,姓名,其他\n" + strings.ReplaceAll(c.rows, "ID", idA) + "\n" + idOther + ",丁,\n")
			h.wantPresence(idA, "甲·乙", c.want)
			h.wantPresence(idOther, "丁", exchange.PresenceFound)
			h.wantPresence(idNone, "丁", exchange.PresenceAbsent)
			if r := h.Reports()[0]; c.want == exchange.PresenceFound && !r.Reliable() {
				t.Errorf("%+v", r)
			}
		})
	}
}

func TestMatchComparesTheNameOfEverySubjectInARow(t *testing.T) {
	t.Parallel()
	h := newMatchHolder(t, exchange.Synthetic, "other_subjects: [配偶号码]")
	h.export("号码,姓名,配偶号码,配偶姓名,类别\n" + idX + ",甲," + idA + ",乙,普通\n")
	h.wantPresence(idX, "甲", exchange.PresenceFound)
	h.wantPresence(idA, "乙", exchange.PresenceFound)
	h.wantPresence(idX, "乙", exchange.PresenceOtherName)
	h.wantPresence(idA, "甲", exchange.PresenceOtherName)
	h.wantPresence(idA, "普通", exchange.PresenceOtherName)
}

func TestMatchNeedsTheWholeSource(t *testing.T) {
	t.Parallel()
	const header = "号码,姓名,面积\n"
	h := newHomes(t)
	h.item = matchItem()
	h.export(header + otherHomes(100, ""))
	h.open("tables: {dir: %q, items: {%s: {about: roll, file: r.csv, subject: 号码, fields: {name: 姓名}, "+
		"contract: {max_age_days: 2}}}}", h.dir, marriage)
	h.want(idA, "name", held) // neither kind of lookup opens it
	h.wantTotal(idA, noHome, held)
	h.export(header + otherHomes(50, ""))
	h.wantMatchError(source.ErrHeld)
	h.must(h.Accept(t.Context(), marriage, 50))
	asOf := h.wantPresence(idA, "甲", exchange.PresenceAbsent)
	h.export(header + ",F1,80\n" + otherHomes(50, ""))
	h.wantMatchError(source.ErrIncomplete)
	h.clock.move(asOf.AddDate(0, 0, 3).Sub(h.clock.read()))
	h.wantMatchError(source.ErrHeld)
}

func TestMatchKeepsItsSnapshotWithoutBlocking(t *testing.T) {
	t.Parallel()
	h := newMatchHolder(t, exchange.Synthetic, "")
	rows := strings.Repeat(idX+","+strings.Repeat("a", 10_000)+"\n", 300) // the index needs a file
	h.export("号码,姓名\n" + idA + ",甲\n" + rows)
	got, _, err := h.match(h.Department, func(yield func(string, string) bool) {
		h.export("号码,姓名\n" + idOther + ",甲\n" + rows)
		h.wantPresence(idA, "甲", exchange.PresenceAbsent)
		h.must(h.Close())
		yield(idA, "甲")
	})
	if err != nil || got[0] != exchange.PresenceFound {
		t.Errorf("%v, %v", got, err)
	}
}

func TestCancelledMatchHasNoResult(t *testing.T) {
	t.Parallel()
	h := newMatchHolder(t, exchange.Synthetic, "")
	h.export("号码,姓名\n" + idA + ",甲\n")
	ctx, cancel := context.WithCancel(t.Context())
	got, _, err := h.Match(ctx, permit(t, "minzheng", marriage), matchItem(), func(yield func(string, string) bool) {
		yield(idA, "甲")
		cancel()
	})
	if got != nil || !errors.Is(err, context.Canceled) {
		t.Errorf("%v, %v", got, err)
	}
}

func TestWrongMatchMappingsAreRefused(t *testing.T) {
	t.Parallel()
	h := newHolder(t)
	for config, want := range map[string]string{
		"tables: {items: {%s: {about: person}}}":                  "about must be roll",
		"service: {items: {%s: {about: roll}}}":                   "a service does not give",
		"database: {queries: {%s: {about: roll, sql: SELECT 1}}}": "set scan",
	} {
		_, err := h.openMatch(h.config(config, marriage), exchange.Real)
		if !errors.Is(err, source.ErrMapping) || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", config, err)
		}
	}
}

func TestIDIndexAgreesWithCouldBe(t *testing.T) {
	t.Parallel()
	for seed := range uint64(5000) {
		r := rand.New(rand.NewPCG(seed, 1))
		owner := randomCitizen(r)
		var index normalize.IDIndex
		var ids []normalize.ID
		for _, id := range []string{randomCitizen(r), owner} {
			s := pick(r, id, id[:6]+id[8:17])
			i := r.IntN(len(s) - 1)
			j := i + r.IntN(len(s)-i)
			other := pick(r, s, s[i:], s[:i], s[:i]+"*"+s[j:], "*"+s[i:j]+"*", s[:i/2]+"*"+s[i:j]+"*"+s[j+1:],
				"号"+s+"1", s[:i]+s[i+1:], s[:i]+"A"+s[i:], s[:i]+"A"+s[i+1:], s[:i]+s[i+1:i+2]+s[i:i+1]+s[i+2:],
				s[:1]+"."+s[1:i+2]+pick(r, "E+8", "E+14", "E+16", "E+17"))
			population := pick(r, exchange.Real, exchange.Synthetic)
			ids = append(ids, normalize.ParseID(exchange.Person, pick(r, damage(r, id), other), population))
			index.Add(ids[len(ids)-1])
		}
		for i := range len(owner) {
			neighbour := owner[:i] + fmt.Sprint(r.IntN(10)) + owner[i+1:]
			keys := normalize.Keys(person(pick(r, owner, neighbour, neighbour, randomCitizen(r))))
			want := slices.ContainsFunc(ids, func(id normalize.ID) bool { return id.CouldBe(keys) })
			if got := index.Find(keys); got >= 0 != want {
				t.Fatalf("seed %d: %v in %+v: got %d", seed, keys, ids, got)
			}
		}
	}
}

// BenchmarkMatch matches a roll of half the register's size, of which half is in the register. All are of one county,
// and one row in 1,000 is damaged.
func BenchmarkMatch(b *testing.B) {
	rows := *registerRows
	h := newMatchHolder(b, exchange.Real, "")
	var register strings.Builder
	register.WriteString("号码,姓名\n")
	for n := range rows {
		id := numbered(n)
		if n%1000 == 0 {
			id = []string{id[:15] + "000", id[:10] + "****" + id[14:], id[:16], id[:8] + id[9:]}[n/1000%4]
		}
		register.WriteString(id + ",测试\n")
	}
	fmt.Fprintf(&register, "共%d条\n", rows) // a round number of rows would otherwise be held
	h.export(register.String())
	register.Reset()
	h.wantPresence(idNone, "测试", exchange.PresenceAbsent)
	runtime.GC()
	var peak float64
	for b.Loop() {
		peak = peakHeapMB(func() {
			_, _, err := h.match(h.Department, func(yield func(string, string) bool) {
				for n := range rows / 2 {
					if !yield(numbered(4*n), "测试") {
						return
					}
				}
			})
			h.must(err)
		})
	}
	b.ReportMetric(peak, "peak-MB")
}
