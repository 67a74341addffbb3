package source_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/department"
	. "xinqiao/exchange/internal/supply/source/internal/sourcetest"
)

func wantHold(h *Homes, cause string) {
	h.T.Helper()
	h.WantTotal(IDNone, NoHome, Held)
	if r := h.Reports()[0]; !r.Held || !strings.Contains(r.Incomplete, cause) {
		h.T.Errorf("held: %t, %q; want %q", r.Held, r.Incomplete, cause)
	}
}

func TestRowsInForce(t *testing.T) {
	t.Parallel()
	h := NewHomes(t)
	for own, want := range map[string]string{"现势": "false", " 已注销": "true", "查封": Incomplete, "": Incomplete} {
		h.OpenExport(WithColumn("状态", own, "现势"), CurrentRows)
		h.WantTotal(IDA, NoHome, want)
		h.WantTotal(Numbered(1), NoHome, "false")
		h.WantTotal(IDNone, NoHome, "true")
	}
	h.OpenExport(WithColumn("状态", "现势", "现势"), CurrentRows)
	h.Export(WithColumn("状态", "现势", "已注销"))
	wantHold(h, "rows in force have fallen from 11 to 1")
	h.Export(HomesHeader + OtherHomes(11, ""))
	h.WantTotal(IDA, NoHome, "error")

	h.Item.Rows = nil
	h.OpenExport(WithColumn("状态", "已注销", "现势")+IDA+",A1,70,现势\n", CurrentRows)
	h.Want(IDA, "area", "70")
}

func TestDeletionBesideItsRowIsDoubtful(t *testing.T) {
	t.Parallel()
	h := NewHomes(t)
	for cert, want := range map[string]string{"A1": Incomplete, "A2": "false"} {
		h.OpenExport(WithColumn("op", "I", "I")+IDA+","+cert+",50,D\n",
			"contract: {columns: {op: {not_in_force: [D]}}}")
		h.WantTotal(IDA, NoHome, want)
	}
}

func TestStandIns(t *testing.T) {
	t.Parallel()
	h := NewHomes(t)
	h.Item.Rows = nil
	h.Item.Fields[0].Type = "date"
	register := HomesHeader + IDA + ",2020-03-01,5\n"
	for i := range 3 {
		register += Numbered(i) + ",1970/1/1 00:00:00,-1.00\n"
	}
	h.OpenExport(register, "")
	if q := h.Reports()[0].Profile.Questions(); len(q) != 2 || q[0].Value != "1970-01-01" {
		t.Errorf("questions: %v", q)
	}
	for setting, want := range map[string]string{"no_value": "", "no_end": "9999-12-31", "real_values": "1970-01-01",
		"unconfirmed": string(exchange.DenyBadValue)} {
		h.OpenExport(register, "contract: {columns: {面积: {no_value: [-1]}, 证号: {"+setting+": [1970-01-01]}}}")
		h.Want(Numbered(1), "cert", want)
		h.Want(Numbered(1), "area", "")
		h.Want(IDA, "cert", "2020-03-01")
	}
}

func TestBreachCannotBeAccepted(t *testing.T) {
	t.Parallel()
	h := NewHomes(t)
	h.Item.Fields[1].Unit = "平方米"
	for _, c := range []struct{ good, bad, contract, cause string }{
		{WithColumn("区", "西区", "东区"), WithColumn("区", "东区", "东区"), "columns: {区: {groups: [西区]}}", "西区 has no rows"},
		{WithColumn("月", "202412", "2025年1月"), WithColumn("月", "2024-11", "2025-01"), "columns: {月: {months: 2}}",
			"2024-12"},
		{"单位：㎡\n" + WithColumn("区", "", ""), "单位：亩\n" + WithColumn("区", "", ""), "", "states 亩"},
	} {
		h.OpenExport(c.bad, "contract: {"+c.contract+"}")
		if err := h.Accept(t.Context(), Marriage, 11); !exchange.Is(err, exchange.Conflict) {
			t.Errorf("accepting %s: %v", c.cause, err)
		}
		wantHold(h, c.cause)
		h.Export(c.good)
		h.WantTotal(IDNone, NoHome, "true")
	}
}

func TestMaxAge(t *testing.T) {
	t.Parallel()
	h := NewHomes(t)
	h.Item.Rows = nil
	h.OpenExport(HomesHeader+OtherHomes(3, ""), "contract: {max_age_days: 2}")
	h.Clock.Move(h.Reports()[0].AsOf.Add(47 * time.Hour).Sub(h.Clock.Read()))
	h.Want(Numbered(1), "area", "80")
	h.Clock.Move(2 * time.Hour)
	h.Want(Numbered(1), "area", Held)
}

func TestCompoundKeyAndCoOwners(t *testing.T) {
	t.Parallel()
	h := NewHomes(t)
	h.Item.Fields[1].KeyPart = true
	h.OpenExport(HomesHeader+IDA+",A1,1\n"+Numbered(0)+"、"+IDA+",A1,2\n"+Numbered(1)+",B,1\n"+Numbered(1)+",B,1\n", "")
	h.WantTotal(IDA, "sum(area)>=3", "true")
	h.WantTotal(Numbered(0), NoHome, "false")
	h.WantTotal(Numbered(1), NoHome, "error")
	h.WantTotal(IDNone, NoHome, "true")
}

func TestSheetsAndStruckRows(t *testing.T) {
	t.Parallel()
	h := NewHomes(t)
	register := HomesHeader + OtherHomes(6, "")
	one := h.Workbook(register, func(f *excelize.File, sheet string) error {
		style, err := f.NewStyle(&excelize.Style{Font: &excelize.Font{Strike: true}})
		return errors.Join(err, f.SetCellStyle(sheet, "A2", "C2", style))
	})
	two := h.Workbook(register, func(f *excelize.File, _ string) error {
		_, err := f.NewSheet("西区")
		return errors.Join(err, f.SetSheetRow("西区", "A1", &[]string{"号码", "证号", "面积"}),
			f.SetSheetRow("西区", "A2", &[]string{IDA, "A1", "50"}))
	})
	h.OpenExport(one, "sheet: Sheet1")
	h.WantTotal(Numbered(0), NoHome, Incomplete)
	h.Export(two)
	wantHold(h, "new sheet 西区")
	for terms, want := range map[string]string{"": Incomplete, "sheets: [西区]": "false",
		"ignored_sheets: [西区]": "true"} {
		h.OpenExport(two, "sheet: Sheet1, contract: {"+terms+"}")
		h.WantTotal(IDA, NoHome, want)
		h.WantTotal(IDNone, NoHome, "true")
	}
}

func TestWrongContractIsRefused(t *testing.T) {
	t.Parallel()
	h := NewHomes(t)
	for terms, want := range map[string]string{
		"columns: {状态: {in_force: [a], not_in_force: [A]}}":   "two meanings",
		"columns: {面积: {no_end: [a]}}":                        "that of a date",
		`columns: {状态: {in_force: [a], not_in_force: ["*"]}}`: "misspelt",
		"sheets: [西区]":     "named by sheet",
		"max_age_days: -1": "negative",
	} {
		c := h.Config("tables: {dir: d, items: {%s: {about: person, file: r.csv, subject: 号码, "+
			"fields: {cert: 证号, area: 面积}, contract: {%s}}}}", Marriage, terms)
		err := new(department.Sources).Attach("r", c, source.Office{Items: []exchange.CatalogueItem{h.Item}})
		if !errors.Is(err, source.ErrMapping) || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", terms, err)
		}
	}
}

func TestContractOfAService(t *testing.T) {
	t.Parallel()
	h := NewHomes(t)
	const contract = "contract: {columns: {/@state: {confirmed: true, in_force: [1], not_in_force: [2]}}}"
	h.OpenService(contract, func(id, page string) string {
		state, has := map[string]string{IDA: "2", IDX: "1", IDOther: "3"}[id]
		if !has || page != "0" {
			return `<r><row/></r>`
		}
		return fmt.Sprintf(`<r total="1"><row id=%q cert="A1" area="1" state=%q/></r>`, id, state)
	})
	for id, want := range map[string]string{IDA: "true", IDX: "false", IDOther: Incomplete} {
		h.WantTotal(id, NoHome, want)
	}
}

func TestContractOfATable(t *testing.T) {
	t.Parallel()
	h := NewHolder(t)
	h.Export("区划,号码,姓名,金额,状态\n990102," + IDA + ",测一,1,现势\n990102," + IDX + ",测二,2,已注销\n" +
		"990102," + IDOther + ",测三,3,查封\n")
	h.AttachList(h.TableExport(CurrentRows), AreaTable())
	h.WantTable(AreaTable(), "990102", FileHeader+"990102,"+IDA+",测一,1,\n990102,,,,id name amount\n2 1 0")

	h.Export("区划,号码,姓名,金额,op\n990102," + IDA + ",测一,1,I\n990102," + IDA + ",测一,1,D\n")
	h.AttachList(h.TableExport("contract: {columns: {op: {not_in_force: [D]}}}"), AreaTable())
	h.WantTable(AreaTable(), "990102", Incomplete)
}

func TestContractDoubtsWhatItHasNotForeseen(t *testing.T) {
	t.Parallel()
	h := NewHomes(t)
	for rows, want := range map[string]string{
		"@,A1（作废）,5": Incomplete, "以下为已注销记录\n@,A1,5": Incomplete, "@,A1,-9999": string(exchange.DenyBadValue),
		"@,A1,99999999": string(exchange.DenyBadValue), "单位：万元\n@,A1,5": Held, "@,A1（补发）,-5": "true",
	} {
		h.OpenExport("单位：元\n"+HomesHeader+OtherHomes(120, "")+strings.Replace(rows, "@", IDA, 1), "contract: {}")
		h.WantTotal(IDA, "sum(area)<=60", want)
	}
}
