package source_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/lookup"
	"xinqiao/exchange/internal/supply/source"
	. "xinqiao/exchange/internal/supply/source/internal/sourcetest"
)

// newStoringHomes returns a holder that keeps its references as a node does. restart keeps the export.
func newStoringHomes(t *testing.T, options string) (h *Homes, restart func()) {
	h = NewHomes(t)
	return h, func() {
		h.Counts = source.OpenRowCounts(h.Dir, nil).WithKeys(h.Keys)
		h.Open("tables: {dir: %q, items: {%s: {about: person, file: r.csv, subject: 号码, "+
			"fields: {cert: 证号, area: 面积}, %s}}}", h.Dir, Marriage, options)
	}
}

func TestOlderAndReplacedExportsAreHeld(t *testing.T) {
	t.Parallel()
	h, restart := newStoringHomes(t, "")
	h.Item.Rows = nil
	version := func(area string) string { return HomesHeader + IDA + ",A," + area + "\n" + OtherHomes(10, "") }
	deliver := func(content string, daysAgo int, want string) {
		t.Helper()
		h.ExportAt(content, Now().AddDate(0, 0, -daysAgo))
		h.Want(IDA, "area", want)
	}
	h.ExportAt(version("71"), Now().AddDate(0, 0, -9))
	restart()
	deliver(version("72"), 7, "72")
	deliver(version("71"), 9, Held)
	deliver(version("71"), 0, Held)
	restart()
	wantHold(h, "already replaced")
	deliver(strings.ReplaceAll(version("71"), "\n", "\r\n"), 0, Held)
	deliver(version("70"), 8, Held)
	deliver("房产表（截至2026年11月1日）\n"+version("70"), 0, Held)
	deliver(version("72"), 7, "72")

	deliver(HomesHeader+IDA+",A,73\n"+OtherHomes(2, ""), 1, "73") // held, so it replaces nothing
	deliver(version("72"), 7, "72")
	deliver(version("74"), 6, "74")
	h.Want(IDNone, "area", NoRecord)

	deliver(version("71"), 9, Held)
	h.Must(h.Accept(t.Context(), Marriage, 11))
	restart()
	h.Want(IDA, "area", "71")
	deliver(version("74"), 6, Held)
	deliver("房产表（截至2026年11月20日）\n"+version("74"), 0, "74")
}

func TestGoingBackEndsNoOtherHold(t *testing.T) {
	t.Parallel()
	h, restart := newStoringHomes(t, "")
	h.Item.Rows = nil
	goBack := func(area string, others, daysAgo int) {
		t.Helper()
		h.ExportAt(HomesHeader+IDA+",A,"+area+"\n"+OtherHomes(others, ""), Now().AddDate(0, 0, -daysAgo))
		h.Must(h.GoBack(t.Context(), Marriage, gm.Digest{1}))
		h.Want(IDA, "area", Held)
		load, err := h.Load(t.Context(), Marriage)
		h.Must(err)
		h.Must(h.GoBack(t.Context(), Marriage, load.Hash))
		h.Want(IDA, "area", area)
	}
	h.ExportAt(HomesHeader+IDA+",A,72\n"+OtherHomes(10, ""), Now())
	restart()
	h.Want(IDA, "area", "72")

	goBack("71", 10, 2)
	restart()
	h.Want(IDNone, "area", NoRecord)

	goBack("70", 2, 4)
	wantHold(h, "shrunk")
	h.Want(IDNone, "area", Held)
}

func TestLostRunWithholdsOnlyItsSubjects(t *testing.T) {
	t.Parallel()
	h, restart := newStoringHomes(t, "")
	whole, cut := HomesHeader+OtherHomes(110, ""), HomesHeader+OtherHomes(101, "")
	want := func(lost string) {
		t.Helper()
		h.WantTotal(Numbered(105), NoHome, lost)
		h.WantTotal(Numbered(100), NoHome, "false")
		h.WantTotal(IDNone, NoHome, "true")
		if r := h.Reports()[0]; r.Held != (lost == Held) ||
			r.Held && !strings.HasPrefix(r.Incomplete, "9 consecutive") {
			t.Errorf("the report says %q", r.Incomplete)
		}
	}
	h.Export(whole)
	restart()
	h.Export(cut)
	want(Held)
	h.Export(cut + IDA + ",A,80\n") // a second load is no evidence
	restart()
	want(Held)
	h.Export(whole)
	want("false")

	h.Export(cut + IDA + ",A,79\n")
	want(Held)
	h.Export(cut + IDA + ",A,79\n共102条\n")
	want("true")

	h.Export(whole + IDX + ",X,80\n")
	want("false")
	h.Export(cut + IDX + ",X,80\n")
	want(Held)
	h.Must(h.Accept(t.Context(), Marriage, 102))
	want("true")
	restart()
	want("true")

	records, _ := filepath.Glob(filepath.Join(h.Dir, "order-*"))
	if len(records) != 1 {
		t.Fatalf("the vault has %q", records)
	}
	h.Must(os.Truncate(records[0], 100))
	h.Export(cut + IDA + ",A,81\n")
	wantHold(h, "no longer known")
}

func TestLostRunInAMatchAndATable(t *testing.T) {
	t.Parallel()
	h := NewHomes(t)
	h.Item = MatchItem()
	h.Counts = source.OpenRowCounts(h.Dir, nil).WithKeys(h.Keys)
	h.Export(HomesHeader + OtherHomes(110, ""))
	h.Open("tables: {dir: %q, items: {%s: {about: roll, file: r.csv, subject: 号码, fields: {name: 证号}}}}",
		h.Dir, Marriage)
	h.Export(HomesHeader + OtherHomes(101, ""))
	h.WantPresence(Numbered(105), "甲", exchange.PresenceUnsure)
	h.WantPresence(IDNone, "甲", exchange.PresenceAbsent)

	table := func(rows int) string {
		homes := strings.TrimSpace(OtherHomes(rows, ""))
		return TableHeader + "990102," + strings.ReplaceAll(homes, "\n", "\n990102,") + "\n"
	}
	h.Item = AreaTable()
	h.Counts = source.OpenRowCounts(t.TempDir(), nil).WithKeys(h.Keys)
	h.Export(table(110))
	h.Open("tables: {dir: %q, items: {%s: {about: area, file: r.csv, "+
		"fields: {division: 区划, id: 号码, name: 姓名, amount: 金额}}}}", h.Dir, Marriage)
	h.Export(table(101))
	h.WantTable(h.Item, "980100", Held)
	h.Must(h.Accept(t.Context(), Marriage, 101))
	h.WantTable(h.Item, "980100", FileHeader+"0 0 0")
	h.Export(table(110))
	h.WantTable(h.Item, "980100", Held)
}

func TestStatedDateIsTheTimeOfTheData(t *testing.T) {
	t.Parallel()
	written := time.Date(2026, 11, 22, 4, 0, 0, 0, exchange.Zone())
	const ends = "contract: {columns: {有效期至: {confirmed: true, not_in_force: ['(passed)']}}}"
	register := func(title, date string) string {
		return "号码,证号,面积,有效期至," + title + "\n" + IDA + ",A,80,2026-07-15," + date + "\n" + OtherHomes(3, ",,"+date)
	}
	for content, want := range map[string]string{
		"房产（数据截至2026年6月30日）\n" + register("经办", ""):        "2026-06-30 23:59:59 false",
		register("经办", "") + "导出时间：2026-06-30 08:15\n":     "2026-06-30 08:15:00 false",
		register("数据日期", "20260731"):                       "2026-07-31 23:59:59 true",
		"房产（数据截至2026年11月22日）\n" + register("经办", ""):       "2026-11-22 04:00:00 true",
		register("登记日期", "20260630") + "注：依据2019年5月1日文件\n": "2026-11-22 04:00:00 true",
	} {
		h, start := newStoringHomes(t, ends)
		h.ExportAt(content, written)
		start()
		result := h.Ask(IDA, NoHome)
		if got := h.AsOf.In(exchange.Zone()).Format(time.DateTime) + " " + result; got != want {
			t.Errorf("got %s (%v), want %s:\n%s", got, h.Err, want, content)
		}
	}
}

func TestMaximumAgeFollowsTheCatalogue(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		updated, options string
		days             int
		want             string
		warns            bool
	}{
		{"daily", "", 10, "true", false}, {"daily", "", 11, "true", true}, {"daily", "", 22, Held, false},
		{"monthly", "", 55, "true", false}, {"monthly", "", 121, Held, false}, {"irregular", "", 901, Held, false},
		{"daily", "contract: {max_age_days: 100}", 49, "true", false},
	} {
		h, start := newStoringHomes(t, c.options)
		h.Item.Updated = c.updated
		h.ExportAt(HomesHeader+OtherHomes(1, ""), Now().AddDate(0, 0, -c.days))
		start()
		if got := h.Ask(IDNone, NoHome); got != c.want || (h.Reports()[0].Expiry() != nil) != c.warns {
			t.Errorf("%+v: got %s and %v", c, got, h.Reports()[0].Expiry())
		}
	}
}

func TestRowsWithoutANumberAreComparedByName(t *testing.T) {
	t.Parallel()
	const rows = "1,,测 甲乙,80\n2,无,测丙、测丁（已迁出）,80\n3,,欧**,80\n4,,,\n5,测戊,80\n6,99010219880808003,测庚,80\n"
	register := "序号,号码,证号,面积\n" + rows
	for i := range 15 {
		register += string(rune('a'+i)) + "," + Numbered(i) + ",F,80\n"
	}
	for _, c := range []struct {
		nameField               exchange.Field
		options                 string
		other, unnamed, pending bool // gets "no record" with another name, and with none; the question is open
	}{
		{"cert", "", false, false, true},
		{"cert", "max_unidentified_percent: 19", false, false, true},
		{"cert", "max_unidentified_percent: 21", true, false, false},
		{"cert", "max_nobodys_percent: 21", true, true, false},
		{"", "max_unidentified_percent: 21", false, false, true},
		{"", "max_nobodys_percent: 21", true, true, false},
	} {
		h, start := newStoringHomes(t, c.options)
		h.Item.Rows = nil
		h.Item.NameField = c.nameField
		h.Export(register)
		start()
		isAbsent := func(name string) bool {
			ctx := lookup.WithName(context.Background(), name)
			_, err := h.Fetch(ctx, PermitField(t, "zhujian", "minzheng", Marriage, "area"), Person(IDNone))
			return errors.Is(err, source.ErrNoRecord)
		}
		for _, name := range []string{"测甲乙", "测丁", "欧阳一", "测戊", "测庚"} {
			if c.nameField != "" && isAbsent(name) {
				t.Errorf("%+v: %s has no record", c, name)
			}
		}
		asked := strings.Contains(openQuestions(h), "(rows: 4, on lines 2, 3, 4, 6)")
		if isAbsent("测己") != c.other || isAbsent("") != c.unnamed || asked != c.pending {
			t.Errorf("%+v: got %v and %v; %s", c, isAbsent("测己"), isAbsent(""), openQuestions(h))
		}
	}
}
