package source_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"xinqiao/exchange"
)

func TestRowsThatAreNoRecords(t *testing.T) {
	t.Parallel()
	const continues, coOwners = "continuation_rows: true", "other_subjects: [共有人]"
	h := newHomes(t)
	for _, c := range []struct{ rows, options, predicate, want string }{
		{"$A,A1,50.5,\n,A2,150.5,", "", "count(cert)<=1", incomplete},
		{"$A,A1,50.5,\n同上,A2,150.5,", "", "count(cert)<=1", incomplete},
		{"$A,A1,50.5,\nA2,150.5", "", "count(cert)<=1", incomplete},
		{"$A,A1,1,\n,A2,2,\n,小计,3,\n〃,A3,4,", continues, "sum(area)>=7", "true"},
		{"$A,A1,1,\nE12345678,B1,2,", continues, "count(cert)<=1", "true"},
		{"$X,B1,1,$A\n,B2,2,", continues + ", " + coOwners, "count(cert)<=1", incomplete},
		{"$A,无,0,", "", noHome, "true"}, {"$A,无 房,-,", "", noHome, "true"}, {"$A,无锡1号,80,", "", noHome, "false"},
		{"$A,无,80,", "", noHome, badValue}, {"$A,——,,", "", noHome, badValue}, {"$A,0,0,", "", noHome, badValue},
		{"$A,A1,50,\n$A,A2,60,\n$A,小 计：,110,", "", "sum(area)<=110", "true"},
		{"$A,A1,50,\n$A,测一小计,50,", "", "sum(area)<=50", badValue},
		{"$A,A1,50,\n$A,1,50,合计", "", "sum(area)<=50", incomplete},
		{"$X,B1,50,$A", "", noHome, incomplete}, {"$X,B1,50,与测一（990102880808003）共有", "", noHome, incomplete},
		{"$X,B1,50,990102********0037", "", noHome, quarantined}, {"$A,A1,50,$A", "", noHome, "false"},
		{"$A,A1,50,\n$X,B1,50,$A", "", "count(cert)<=1", incomplete},
		{"$A,A1,50,$A\n$X,B1,50,$A", coOwners, "count(cert)>=2", "true"},
		{"$X,B1,50,$A、" + idOther, coOwners, noHome, "false"},
		{"$X,B1,50,$A、" + idOther[:14], coOwners, noHome, quarantined},
		{"$X,B1,50,$A", "not_subjects: [共有人]", noHome, "true"},
	} {
		rows := strings.NewReplacer("$A", idA, "$X", idX).Replace(c.rows)
		h.openExport("号码,证号,面积,共有人\n"+rows+"\n"+otherHomes(150, ","), "max_nobodys_percent: 1, "+c.options)
		if got := h.ask(idA, c.predicate); got != c.want || h.Reports()[0].Reliable() != (h.err == nil) {
			t.Errorf("%q: got %s (%v), %+v", c, got, h.err, h.Reports()[0].Findings)
		}
		h.wantTotal(idNone, noHome, "true")
		h.wantTotal(numbered(0), "count(cert)<=1", "true")
	}
	h.openExport(homesHeader+idA+",合计,50\n", "")
	h.wantTotal(idA, noHome, badValue)
}

func TestCouples(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	h.item.Rows = nil
	const couple = "号码,女方,证号,面积\n" + idX + "," + idA + ",J1,0\n"
	for options, want := range map[string]string{"": incomplete, "other_subjects: [女方]": "J1",
		"not_subjects: [女方]": noRecord} {
		h.openExport(couple, options)
		h.want(idA, "cert", want)
		h.want(idX, "cert", "J1")
		h.want(idNone, "cert", noRecord)
	}
	h.openExport(couple+idA+","+idX+",J2,0\n", "")
	if h.want(idA, "cert", "J2"); !h.Reports()[0].Reliable() {
		t.Errorf("each spouse has a row of their own: %+v", h.Reports()[0])
	}
	h.openExport(couple+"同上,,J3,0\n", "")
	h.want(idX, "cert", incomplete)
}

func TestMergedAmountsAndStaleFormulas(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	lines := homesHeader + idA + ",D-101,90\n,D-102\n" + idX + ",D-201,60\n,\n" + idOther + ",D-301,0"
	for stale, want := range map[bool]string{true: badValue, false: "true"} {
		h.openExport(h.workbook(lines, func(f *excelize.File, s string) error {
			return errors.Join(f.MergeCell(s, "A2", "A3"), f.MergeCell(s, "C2", "C3"), f.MergeCell(s, "A4", "A5"),
				f.MergeCell(s, "B4", "B5"), f.MergeCell(s, "C4", "C5"), f.SetCellInt(s, "C6", 0),
				f.SetCellFormula(s, "C6", "1-1"), f.SetCalcProps(&excelize.CalcPropsOptions{FullCalcOnLoad: &stale}))
		}), "")
		h.wantTotal(idA, "sum(area)<=120", badValue)
		h.wantTotal(idA, "count(cert)>=2", "true")
		h.wantTotal(idX, "sum(area)<=60", "true") // one record that is two rows high
		h.wantTotal(idOther, "sum(area)<=0", want)
	}
}

func TestIssuedCodeWithWrongCheckCharacter(t *testing.T) {
	t.Parallel()
	const code = "91990203M0009TT71X"
	h := newHomes(t)
	h.item.Rows, h.about = nil, exchange.Organisation
	for want, listed := range map[string][]string{quarantined: nil, "C1": {code}} {
		h.item.IssuedCodes = listed
		h.openExport(homesHeader+strings.ToLower(code)+",C1,1\n", "")
		h.want(code, "cert", want)
	}
}
