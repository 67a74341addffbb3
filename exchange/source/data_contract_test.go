package source_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"

	"xinqiao/exchange"
	"xinqiao/exchange/source"
)

const currentRows = "contract: {columns: {状态: {in_force: [现势], not_in_force: [已注销]}}}"

// withColumn returns a register in which idA has one value in a further column, and ten other people another.
func withColumn(title, own, others string) string {
	return "号码,证号,面积," + title + "\n" + idA + ",A1,50," + own + "\n" + otherHomes(10, ","+others)
}

func (h *homes) wantHold(cause string) {
	h.t.Helper()
	h.wantTotal(idNone, noHome, held)
	if r := h.Reports()[0]; !r.Held || !strings.Contains(r.Incomplete, cause) {
		h.t.Errorf("held: %t, %q; want %q", r.Held, r.Incomplete, cause)
	}
}

func TestRowsInForce(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	for own, want := range map[string]string{"现势": "false", " 已注销": "true", "查封": incomplete, "": incomplete} {
		h.openExport(withColumn("状态", own, "现势"), currentRows)
		h.wantTotal(idA, noHome, want)
		h.wantTotal(numbered(1), noHome, "false")
		h.wantTotal(idNone, noHome, "true")
	}
	h.openExport(withColumn("状态", "现势", "现势"), currentRows)
	h.export(withColumn("状态", "现势", "已注销"))
	h.wantHold("rows in force have fallen from 11 to 1")
	h.export(homesHeader + otherHomes(11, ""))
	h.wantTotal(idA, noHome, "error")

	h.item.Rows = nil
	h.openExport(withColumn("状态", "已注销", "现势")+idA+",A1,70,现势\n", currentRows)
	h.want(idA, "area", "70")
}

func TestDeletionBesideItsRowIsDoubtful(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	for cert, want := range map[string]string{"A1": incomplete, "A2": "false"} {
		h.openExport(withColumn("op", "I", "I")+idA+","+cert+",50,D\n",
			"contract: {columns: {op: {not_in_force: [D]}}}")
		h.wantTotal(idA, noHome, want)
	}
}

func TestStandIns(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	h.item.Rows = nil
	h.item.Fields[0].Type = "date"
	register := homesHeader + idA + ",2020-03-01,5\n"
	for i := range 3 {
		register += numbered(i) + ",1970/1/1 00:00:00,-1.00\n"
	}
	h.openExport(register, "")
	if q := h.Reports()[0].Profile.Questions(); len(q) != 2 || q[0].Value != "1970-01-01" {
		t.Errorf("questions: %v", q)
	}
	for setting, want := range map[string]string{"no_value": "", "no_end": "9999-12-31", "real_values": "1970-01-01",
		"unconfirmed": string(exchange.DenyBadValue)} {
		h.openExport(register, "contract: {columns: {面积: {no_value: [-1]}, 证号: {"+setting+": [1970-01-01]}}}")
		h.want(numbered(1), "cert", want)
		h.want(numbered(1), "area", "")
		h.want(idA, "cert", "2020-03-01")
	}
}

func TestBreachCannotBeAccepted(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	h.item.Fields[1].Unit = "平方米"
	for _, c := range []struct{ good, bad, contract, cause string }{
		{withColumn("区", "西区", "东区"), withColumn("区", "东区", "东区"), "columns: {区: {groups: [西区]}}", "西区 has no rows"},
		{withColumn("月", "202412", "2025年1月"), withColumn("月", "2024-11", "2025-01"), "columns: {月: {months: 2}}",
			"2024-12"},
		{"单位：㎡\n" + withColumn("区", "", ""), "单位：亩\n" + withColumn("区", "", ""), "", "states 亩"},
	} {
		h.openExport(c.bad, "contract: {"+c.contract+"}")
		if err := h.Accept(t.Context(), marriage, 11); !exchange.Is(err, exchange.Conflict) {
			t.Errorf("accepting %s: %v", c.cause, err)
		}
		h.wantHold(c.cause)
		h.export(c.good)
		h.wantTotal(idNone, noHome, "true")
	}
}

func TestMaxAge(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	h.item.Rows = nil
	h.openExport(homesHeader+otherHomes(3, ""), "contract: {max_age_days: 2}")
	h.clock.move(h.Reports()[0].AsOf.Add(47 * time.Hour).Sub(h.clock.read()))
	h.want(numbered(1), "area", "80")
	h.clock.move(2 * time.Hour)
	h.want(numbered(1), "area", held)
}

func TestCompoundKeyAndCoOwners(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	h.item.Fields[1].KeyPart = true
	h.openExport(homesHeader+idA+",A1,1\n"+numbered(0)+"、"+idA+",A1,2\n"+numbered(1)+",B,1\n"+numbered(1)+",B,1\n", "")
	h.wantTotal(idA, "sum(area)>=3", "true")
	h.wantTotal(numbered(0), noHome, "false")
	h.wantTotal(numbered(1), noHome, "error")
	h.wantTotal(idNone, noHome, "true")
}

func TestSheetsAndStruckRows(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	register := homesHeader + otherHomes(6, "")
	one := h.workbook(register, func(f *excelize.File, sheet string) error {
		style, err := f.NewStyle(&excelize.Style{Font: &excelize.Font{Strike: true}})
		return errors.Join(err, f.SetCellStyle(sheet, "A2", "C2", style))
	})
	two := h.workbook(register, func(f *excelize.File, _ string) error {
		_, err := f.NewSheet("西区")
		return errors.Join(err, f.SetSheetRow("西区", "A1", &[]string{"号码", "证号", "面积"}),
			f.SetSheetRow("西区", "A2", &[]string{idA, "A1", "50"}))
	})
	h.openExport(one, "sheet: Sheet1")
	h.wantTotal(numbered(0), noHome, incomplete)
	h.export(two)
	h.wantHold("new sheet 西区")
	for terms, want := range map[string]string{"": incomplete, "sheets: [西区]": "false",
		"ignored_sheets: [西区]": "true"} {
		h.openExport(two, "sheet: Sheet1, contract: {"+terms+"}")
		h.wantTotal(idA, noHome, want)
		h.wantTotal(idNone, noHome, "true")
	}
}

func TestWrongContractIsRefused(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	for terms, want := range map[string]string{
		"columns: {状态: {in_force: [a], not_in_force: [A]}}":   "two meanings",
		"columns: {面积: {no_end: [a]}}":                        "that of a date",
		`columns: {状态: {in_force: [a], not_in_force: ["*"]}}`: "misspelt",
		"sheets: [西区]":     "named by sheet",
		"max_age_days: -1": "negative",
	} {
		c := h.config("tables: {dir: d, items: {%s: {about: person, file: r.csv, subject: 号码, "+
			"fields: {cert: 证号, area: 面积}, contract: {%s}}}}", marriage, terms)
		err := new(source.Department).Attach("r", c, source.Office{Items: []exchange.CatalogueItem{h.item}})
		if !errors.Is(err, source.ErrMapping) || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", terms, err)
		}
	}
}

func TestContractOfAService(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	const contract = "contract: {columns: {/@state: {confirmed: true, in_force: [1], not_in_force: [2]}}}"
	h.openService(contract, func(id, page string) string {
		state, has := map[string]string{idA: "2", idX: "1", idOther: "3"}[id]
		if !has || page != "0" {
			return `<r><row/></r>`
		}
		return fmt.Sprintf(`<r total="1"><row id=%q cert="A1" area="1" state=%q/></r>`, id, state)
	})
	for id, want := range map[string]string{idA: "true", idX: "false", idOther: incomplete} {
		h.wantTotal(id, noHome, want)
	}
}

func TestContractOfATable(t *testing.T) {
	t.Parallel()
	h := newHolder(t)
	h.export("区划,号码,姓名,金额,状态\n990102," + idA + ",测一,1,现势\n990102," + idX + ",测二,2,已注销\n" +
		"990102," + idOther + ",测三,3,查封\n")
	h.attachList(h.tableExport(currentRows), areaTable())
	h.wantTable(areaTable(), "990102", fileHeader+"990102,"+idA+",测一,1,\n990102,,,,id name amount\n2 1 0")

	h.export("区划,号码,姓名,金额,op\n990102," + idA + ",测一,1,I\n990102," + idA + ",测一,1,D\n")
	h.attachList(h.tableExport("contract: {columns: {op: {not_in_force: [D]}}}"), areaTable())
	h.wantTable(areaTable(), "990102", incomplete)
}

func TestContractDoubtsWhatItHasNotForeseen(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	for rows, want := range map[string]string{
		"@,A1（作废）,5": incomplete, "以下为已注销记录\n@,A1,5": incomplete, "@,A1,-9999": string(exchange.DenyBadValue),
		"@,A1,99999999": string(exchange.DenyBadValue), "单位：万元\n@,A1,5": held, "@,A1（补发）,-5": "true",
	} {
		h.openExport("单位：元\n"+homesHeader+otherHomes(120, "")+strings.Replace(rows, "@", idA, 1), "contract: {}")
		h.wantTotal(idA, "sum(area)<=60", want)
	}
}
