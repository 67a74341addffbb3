package source_test

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/supply/source"
	. "xinqiao/exchange/internal/supply/source/internal/sourcetest"
)

var registerRows = flag.Int("register-rows", 20_000, "rows of the register that the benchmarks generate")

func newMatchHolder(t testing.TB, p exchange.Population, options string) *Holder {
	h := NewHolder(t)
	var err error
	h.Sources, err = h.OpenMatch(h.Config("{within: 1ns, tables: {dir: %q, items: {%s: {about: roll, file: r.csv, "+
		"subject: 号码, fields: {name: 姓名}, %s}}}}", h.Dir, Marriage, options), p)
	h.Must(err)
	return h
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
		"undeclared column": {IDX + ",甲·乙,ID", "", exchange.PresenceUnsure},
		"spouse":            {IDX + ",甲·乙,ID", "other_subjects: [其他]", exchange.PresenceOtherName},
		"agent":             {IDX + ",甲·乙,ID", "not_subjects: [其他]", exchange.PresenceAbsent},
	} {
		t.Run(name, func(t *testing.T) {
			h := newMatchHolder(t, exchange.Synthetic, c.options)
			h.Export("号码,姓名,其他\n" + strings.ReplaceAll(c.rows, "ID", IDA) + "\n" + IDOther + ",丁,\n")
			h.WantPresence(IDA, "甲·乙", c.want)
			h.WantPresence(IDOther, "丁", exchange.PresenceFound)
			h.WantPresence(IDNone, "丁", exchange.PresenceAbsent)
			if r := h.Reports()[0]; c.want == exchange.PresenceFound && !r.Reliable() {
				t.Errorf("%+v", r)
			}
		})
	}
}

func TestMatchComparesTheNameOfEverySubjectInARow(t *testing.T) {
	t.Parallel()
	h := newMatchHolder(t, exchange.Synthetic, "other_subjects: [配偶号码]")
	h.Export("号码,姓名,配偶号码,配偶姓名,类别\n" + IDX + ",甲," + IDA + ",乙,普通\n")
	h.WantPresence(IDX, "甲", exchange.PresenceFound)
	h.WantPresence(IDA, "乙", exchange.PresenceFound)
	h.WantPresence(IDX, "乙", exchange.PresenceOtherName)
	h.WantPresence(IDA, "甲", exchange.PresenceOtherName)
	h.WantPresence(IDA, "普通", exchange.PresenceOtherName)
}

func TestMatchNeedsTheWholeSource(t *testing.T) {
	t.Parallel()
	const header = "号码,姓名,面积\n"
	h := NewHomes(t)
	h.Item = MatchItem()
	h.Export(header + OtherHomes(100, ""))
	h.Open("tables: {dir: %q, items: {%s: {about: roll, file: r.csv, subject: 号码, fields: {name: 姓名}, "+
		"contract: {max_age_days: 2}}}}", h.Dir, Marriage)
	h.Want(IDA, "name", Held) // neither kind of lookup opens it
	h.WantTotal(IDA, NoHome, Held)
	h.Export(header + OtherHomes(50, ""))
	h.WantMatchError(source.ErrHeld)
	h.Must(h.Accept(t.Context(), Marriage, 50))
	asOf := h.WantPresence(IDA, "甲", exchange.PresenceAbsent)
	h.Export(header + ",F1,80\n" + OtherHomes(50, ""))
	h.WantMatchError(source.ErrIncomplete)
	h.Clock.Move(asOf.AddDate(0, 0, 3).Sub(h.Clock.Read()))
	h.WantMatchError(source.ErrHeld)
}

func TestMatchKeepsItsSnapshotWithoutBlocking(t *testing.T) {
	t.Parallel()
	h := newMatchHolder(t, exchange.Synthetic, "")
	rows := strings.Repeat(IDX+","+strings.Repeat("a", 10_000)+"\n", 300) // the index needs a file
	h.Export("号码,姓名\n" + IDA + ",甲\n" + rows)
	got, _, err := h.MatchRoll(h.Sources, func(yield func(string, string) bool) {
		h.Export("号码,姓名\n" + IDOther + ",甲\n" + rows)
		h.WantPresence(IDA, "甲", exchange.PresenceAbsent)
		h.Must(h.Close())
		yield(IDA, "甲")
	})
	if err != nil || got[0] != exchange.PresenceFound {
		t.Errorf("%v, %v", got, err)
	}
}

func TestCancelledMatchHasNoResult(t *testing.T) {
	t.Parallel()
	h := newMatchHolder(t, exchange.Synthetic, "")
	h.Export("号码,姓名\n" + IDA + ",甲\n")
	ctx, cancel := context.WithCancel(t.Context())
	got, _, err := h.Match(ctx, Permit(t, "minzheng", Marriage), MatchItem(), func(yield func(string, string) bool) {
		yield(IDA, "甲")
		cancel()
	})
	if got != nil || !errors.Is(err, context.Canceled) {
		t.Errorf("%v, %v", got, err)
	}
}

func TestWrongMatchMappingsAreRefused(t *testing.T) {
	t.Parallel()
	h := NewHolder(t)
	for config, want := range map[string]string{
		"tables: {items: {%s: {about: person}}}":                  "about must be roll",
		"service: {items: {%s: {about: roll}}}":                   "a service does not give",
		"database: {queries: {%s: {about: roll, sql: SELECT 1}}}": "set scan",
	} {
		_, err := h.OpenMatch(h.Config(config, Marriage), exchange.Real)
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
			s := Pick(r, id, id[:6]+id[8:17])
			i := r.IntN(len(s) - 1)
			j := i + r.IntN(len(s)-i)
			other := Pick(r, s, s[i:], s[:i], s[:i]+"*"+s[j:], "*"+s[i:j]+"*", s[:i/2]+"*"+s[i:j]+"*"+s[j+1:],
				"号"+s+"1", s[:i]+s[i+1:], s[:i]+"A"+s[i:], s[:i]+"A"+s[i+1:], s[:i]+s[i+1:i+2]+s[i:i+1]+s[i+2:],
				s[:1]+"."+s[1:i+2]+Pick(r, "E+8", "E+14", "E+16", "E+17"))
			population := Pick(r, exchange.Real, exchange.Synthetic)
			ids = append(ids, normalize.ParseID(exchange.Person, Pick(r, damage(r, id), other), population))
			index.Add(ids[len(ids)-1])
		}
		for i := range len(owner) {
			neighbour := owner[:i] + fmt.Sprint(r.IntN(10)) + owner[i+1:]
			keys := normalize.Keys(Person(Pick(r, owner, neighbour, neighbour, randomCitizen(r))))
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
		id := Numbered(n)
		if n%1000 == 0 {
			id = []string{id[:15] + "000", id[:10] + "****" + id[14:], id[:16], id[:8] + id[9:]}[n/1000%4]
		}
		register.WriteString(id + ",测试\n")
	}
	fmt.Fprintf(&register, "共%d条\n", rows) // a round number of rows would otherwise be held
	h.Export(register.String())
	register.Reset()
	h.WantPresence(IDNone, "测试", exchange.PresenceAbsent)
	runtime.GC()
	var peak float64
	for b.Loop() {
		peak = PeakHeapMB(func() {
			_, _, err := h.MatchRoll(h.Sources, func(yield func(string, string) bool) {
				for n := range rows / 2 {
					if !yield(Numbered(4*n), "测试") {
						return
					}
				}
			})
			h.Must(err)
		})
	}
	b.ReportMetric(peak, "peak-MB")
}
