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
	"xinqiao/exchange/source"
)

// newStoringHomes returns a holder that keeps its references as a node does. restart keeps the export.
func newStoringHomes(t *testing.T, options string) (h *homes, restart func()) {
	h = newHomes(t)
	return h, func() {
		h.counts = source.OpenRowCounts(h.dir, nil).WithKeys(h.keys)
		h.open("tables: {dir: %q, items: {%s: {about: person, file: r.csv, subject: 号码, "+
			"fields: {cert: 证号, area: 面积}, %s}}}", h.dir, marriage, options)
	}
}

func TestOlderAndReplacedExportsAreHeld(t *testing.T) {
	t.Parallel()
	h, restart := newStoringHomes(t, "")
	h.item.Rows = nil
	version := func(area string) string { return homesHeader + idA + ",A," + area + "\n" + otherHomes(10, "") }
	deliver := func(content string, daysAgo int, want string) {
		t.Helper()
		h.exportAt(content, now().AddDate(0, 0, -daysAgo))
		h.want(idA, "area", want)
	}
	h.exportAt(version("71"), now().AddDate(0, 0, -9))
	restart()
	deliver(version("72"), 7, "72")
	deliver(version("71"), 9, held)
	deliver(version("71"), 0, held)
	restart()
	h.wantHold("already replaced")
	deliver(strings.ReplaceAll(version("71"), "\n", "\r\n"), 0, held)
	deliver(version("70"), 8, held)
	deliver("房产表（截至2026年11月1日）\n"+version("70"), 0, held)
	deliver(version("72"), 7, "72")

	deliver(homesHeader+idA+",A,73\n"+otherHomes(2, ""), 1, "73") // held, so it replaces nothing
	deliver(version("72"), 7, "72")
	deliver(version("74"), 6, "74")
	h.want(idNone, "area", noRecord)

	deliver(version("71"), 9, held)
	h.must(h.Accept(t.Context(), marriage, 11))
	restart()
	h.want(idA, "area", "71")
	deliver(version("74"), 6, held)
	deliver("房产表（截至2026年11月20日）\n"+version("74"), 0, "74")
}

func TestGoingBackEndsNoOtherHold(t *testing.T) {
	t.Parallel()
	h, restart := newStoringHomes(t, "")
	h.item.Rows = nil
	goBack := func(area string, others, daysAgo int) {
		t.Helper()
		h.exportAt(homesHeader+idA+",A,"+area+"\n"+otherHomes(others, ""), now().AddDate(0, 0, -daysAgo))
		h.must(h.GoBack(t.Context(), marriage, gm.Digest{1}))
		h.want(idA, "area", held)
		load, err := h.Load(t.Context(), marriage)
		h.must(err)
		h.must(h.GoBack(t.Context(), marriage, load.Hash))
		h.want(idA, "area", area)
	}
	h.exportAt(homesHeader+idA+",A,72\n"+otherHomes(10, ""), now())
	restart()
	h.want(idA, "area", "72")

	goBack("71", 10, 2)
	restart()
	h.want(idNone, "area", noRecord)

	goBack("70", 2, 4)
	h.wantHold("shrunk")
	h.want(idNone, "area", held)
}

func TestLostRunWithholdsOnlyItsSubjects(t *testing.T) {
	t.Parallel()
	h, restart := newStoringHomes(t, "")
	whole, cut := homesHeader+otherHomes(110, ""), homesHeader+otherHomes(101, "")
	want := func(lost string) {
		t.Helper()
		h.wantTotal(numbered(105), noHome, lost)
		h.wantTotal(numbered(100), noHome, "false")
		h.wantTotal(idNone, noHome, "true")
		if r := h.Reports()[0]; r.Held != (lost == held) || r.Held && !strings.HasPrefix(r.Incomplete, "9 consecutive") {
			t.Errorf("the report says %q", r.Incomplete)
		}
	}
	h.export(whole)
	restart()
	h.export(cut)
	want(held)
	h.export(cut + idA + ",A,80\n") // a second load is no evidence
	restart()
	want(held)
	h.export(whole)
	want("false")

	h.export(cut + idA + ",A,79\n")
	want(held)
	h.export(cut + idA + ",A,79\n共102条\n")
	want("true")

	h.export(whole + idX + ",X,80\n")
	want("false")
	h.export(cut + idX + ",X,80\n")
	want(held)
	h.must(h.Accept(t.Context(), marriage, 102))
	want("true")
	restart()
	want("true")

	records, _ := filepath.Glob(filepath.Join(h.dir, "order-*"))
	if len(records) != 1 {
		t.Fatalf("the vault has %q", records)
	}
	h.must(os.Truncate(records[0], 100))
	h.export(cut + idA + ",A,81\n")
	h.wantHold("no longer known")
}

func TestLostRunInAMatchAndATable(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	h.item = matchItem()
	h.counts = source.OpenRowCounts(h.dir, nil).WithKeys(h.keys)
	h.export(homesHeader + otherHomes(110, ""))
	h.open("tables: {dir: %q, items: {%s: {about: roll, file: r.csv, subject: 号码, fields: {name: 证号}}}}",
		h.dir, marriage)
	h.export(homesHeader + otherHomes(101, ""))
	h.wantPresence(numbered(105), "甲", exchange.PresenceUnsure)
	h.wantPresence(idNone, "甲", exchange.PresenceAbsent)

	table := func(rows int) string {
		homes := strings.TrimSpace(otherHomes(rows, ""))
		return tableHeader + "990102," + strings.ReplaceAll(homes, "\n", "\n990102,") + "\n"
	}
	h.item = areaTable()
	h.counts = source.OpenRowCounts(t.TempDir(), nil).WithKeys(h.keys)
	h.export(table(110))
	h.open("tables: {dir: %q, items: {%s: {about: area, file: r.csv, "+
		"fields: {division: 区划, id: 号码, name: 姓名, amount: 金额}}}}", h.dir, marriage)
	h.export(table(101))
	h.wantTable(h.item, "980100", held)
	h.must(h.Accept(t.Context(), marriage, 101))
	h.wantTable(h.item, "980100", fileHeader+"0 0 0")
	h.export(table(110))
	h.wantTable(h.item, "980100", held)
}

func TestStatedDateIsTheTimeOfTheData(t *testing.T) {
	t.Parallel()
	written := time.Date(2026, 11, 22, 4, 0, 0, 0, exchange.Zone())
	const ends = "contract: {columns: {有效期至: {confirmed: true, not_in_force: ['(passed)']}}}"
	register := func(title, date string) string {
		return "号码,证号,面积,有效期至," + title + "\n" + idA + ",A,80,2026-07-15," + date + "\n" + otherHomes(3, ",,"+date)
	}
	for content, want := range map[string]string{
		"房产（数据截至2026年6月30日）\n" + register("经办", ""):        "2026-06-30 23:59:59 false",
		register("经办", "") + "导出时间：2026-06-30 08:15\n":     "2026-06-30 08:15:00 false",
		register("数据日期", "20260731"):                       "2026-07-31 23:59:59 true",
		"房产（数据截至2026年11月22日）\n" + register("经办", ""):       "2026-11-22 04:00:00 true",
		register("登记日期", "20260630") + "注：依据2019年5月1日文件\n": "2026-11-22 04:00:00 true",
	} {
		h, start := newStoringHomes(t, ends)
		h.exportAt(content, written)
		start()
		result := h.ask(idA, noHome)
		if got := h.asOf.In(exchange.Zone()).Format(time.DateTime) + " " + result; got != want {
			t.Errorf("got %s (%v), want %s:\n%s", got, h.err, want, content)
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
		{"daily", "", 10, "true", false}, {"daily", "", 11, "true", true}, {"daily", "", 22, held, false},
		{"monthly", "", 55, "true", false}, {"monthly", "", 121, held, false}, {"irregular", "", 901, held, false},
		{"daily", "contract: {max_age_days: 100}", 49, "true", false},
	} {
		h, start := newStoringHomes(t, c.options)
		h.item.Updated = c.updated
		h.exportAt(homesHeader+otherHomes(1, ""), now().AddDate(0, 0, -c.days))
		start()
		if got := h.ask(idNone, noHome); got != c.want || (h.Reports()[0].Expiry() != nil) != c.warns {
			t.Errorf("%+v: got %s and %v", c, got, h.Reports()[0].Expiry())
		}
	}
}

func TestRowsWithoutANumberAreComparedByName(t *testing.T) {
	t.Parallel()
	const rows = "1,,测 甲乙,80\n2,无,测丙、测丁（已迁出）,80\n3,,欧**,80\n4,,,\n5,测戊,80\n6,99010219880808003,测庚,80\n"
	register := "序号,号码,证号,面积\n" + rows
	for i := range 15 {
		register += string(rune('a'+i)) + "," + numbered(i) + ",F,80\n"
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
		h.item.Rows = nil
		h.item.NameField = c.nameField
		h.export(register)
		start()
		isAbsent := func(name string) bool {
			ctx := lookup.WithName(context.Background(), name)
			_, err := h.Fetch(ctx, permitField(t, "zhujian", "minzheng", marriage, "area"), person(idNone))
			return errors.Is(err, source.ErrNoRecord)
		}
		for _, name := range []string{"测甲乙", "测丁", "欧阳一", "测戊", "测庚"} {
			if c.nameField != "" && isAbsent(name) {
				t.Errorf("%+v: %s has no record", c, name)
			}
		}
		asked := strings.Contains(h.openQuestions(), "(rows: 4, on lines 2, 3, 4, 6)")
		if isAbsent("测己") != c.other || isAbsent("") != c.unnamed || asked != c.pending {
			t.Errorf("%+v: got %v and %v; %s", c, isAbsent("测己"), isAbsent(""), h.openQuestions())
		}
	}
}
