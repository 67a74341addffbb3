package source_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"xinqiao/exchange"
	. "xinqiao/exchange/internal/supply/source/internal/sourcetest"
)

func TestRowsThatAreNoRecords(t *testing.T) {
	t.Parallel()
	const continues, coOwners = "continuation_rows: true", "other_subjects: [共有人]"
	h := NewHomes(t)
	for _, c := range []struct{ rows, options, predicate, want string }{
		{"$A,A1,50.5,\n,A2,150.5,", "", "count(cert)<=1", Incomplete},
		{"$A,A1,50.5,\n同上,A2,150.5,", "", "count(cert)<=1", Incomplete},
		{"$A,A1,50.5,\nA2,150.5", "", "count(cert)<=1", Incomplete},
		{"$A,A1,1,\n,A2,2,\n,小计,3,\n〃,A3,4,", continues, "sum(area)>=7", "true"},
		{"$A,A1,1,\nE12345678,B1,2,", continues, "count(cert)<=1", "true"},
		{"$X,B1,1,$A\n,B2,2,", continues + ", " + coOwners, "count(cert)<=1", Incomplete},
		{"$A,无,0,", "", NoHome, "true"}, {"$A,无 房,-,", "", NoHome, "true"}, {"$A,无锡1号,80,", "", NoHome, "false"},
		{"$A,无,80,", "", NoHome, BadValue}, {"$A,——,,", "", NoHome, BadValue}, {"$A,0,0,", "", NoHome, BadValue},
		{"$A,A1,50,\n$A,A2,60,\n$A,小 计：,110,", "", "sum(area)<=110", "true"},
		{"$A,A1,50,\n$A,测一小计,50,", "", "sum(area)<=50", BadValue},
		{"$A,A1,50,\n$A,1,50,合计", "", "sum(area)<=50", Incomplete},
		{"$X,B1,50,$A", "", NoHome, Incomplete}, {"$X,B1,50,与测一（990102880808003）共有", "", NoHome, Incomplete},
		{"$X,B1,50,990102********0037", "", NoHome, Quarantined}, {"$A,A1,50,$A", "", NoHome, "false"},
		{"$A,A1,50,\n$X,B1,50,$A", "", "count(cert)<=1", Incomplete},
		{"$A,A1,50,$A\n$X,B1,50,$A", coOwners, "count(cert)>=2", "true"},
		{"$X,B1,50,$A、" + IDOther, coOwners, NoHome, "false"},
		{"$X,B1,50,$A、" + IDOther[:14], coOwners, NoHome, Quarantined},
		{"$X,B1,50,$A", "not_subjects: [共有人]", NoHome, "true"},
	} {
		rows := strings.NewReplacer("$A", IDA, "$X", IDX).Replace(c.rows)
		h.OpenExport("号码,证号,面积,共有人\n"+rows+"\n"+OtherHomes(150, ","), "max_nobodys_percent: 1, "+c.options)
		if got := h.Ask(IDA, c.predicate); got != c.want || h.Reports()[0].Reliable() != (h.Err == nil) {
			t.Errorf("%q: got %s (%v), %+v", c, got, h.Err, h.Reports()[0].Findings)
		}
		h.WantTotal(IDNone, NoHome, "true")
		h.WantTotal(Numbered(0), "count(cert)<=1", "true")
	}
	h.OpenExport(HomesHeader+IDA+",合计,50\n", "")
	h.WantTotal(IDA, NoHome, BadValue)
}

func TestCouples(t *testing.T) {
	t.Parallel()
	h := NewHomes(t)
	h.Item.Rows = nil
	const couple = "号码,女方,证号,面积\n" + IDX + "," + IDA + ",J1,0\n"
	for options, want := range map[string]string{"": Incomplete, "other_subjects: [女方]": "J1",
		"not_subjects: [女方]": NoRecord} {
		h.OpenExport(couple, options)
		h.Want(IDA, "cert", want)
		h.Want(IDX, "cert", "J1")
		h.Want(IDNone, "cert", NoRecord)
	}
	h.OpenExport(couple+IDA+","+IDX+",J2,0\n", "")
	if h.Want(IDA, "cert", "J2"); !h.Reports()[0].Reliable() {
		t.Errorf("each spouse has a row of their own: %+v", h.Reports()[0])
	}
	h.OpenExport(couple+"同上,,J3,0\n", "")
	h.Want(IDX, "cert", Incomplete)
}

func TestMergedAmountsAndStaleFormulas(t *testing.T) {
	t.Parallel()
	h := NewHomes(t)
	lines := HomesHeader + IDA + ",D-101,90\n,D-102\n" + IDX + ",D-201,60\n,\n" + IDOther + ",D-301,0"
	for stale, want := range map[bool]string{true: BadValue, false: "true"} {
		h.OpenExport(h.Workbook(lines, func(f *excelize.File, s string) error {
			return errors.Join(f.MergeCell(s, "A2", "A3"), f.MergeCell(s, "C2", "C3"), f.MergeCell(s, "A4", "A5"),
				f.MergeCell(s, "B4", "B5"), f.MergeCell(s, "C4", "C5"), f.SetCellInt(s, "C6", 0),
				f.SetCellFormula(s, "C6", "1-1"), f.SetCalcProps(&excelize.CalcPropsOptions{FullCalcOnLoad: &stale}))
		}), "")
		h.WantTotal(IDA, "sum(area)<=120", BadValue)
		h.WantTotal(IDA, "count(cert)>=2", "true")
		h.WantTotal(IDX, "sum(area)<=60", "true") // one record that is two rows high
		h.WantTotal(IDOther, "sum(area)<=0", want)
	}
}

func TestIssuedCodeWithWrongCheckCharacter(t *testing.T) {
	t.Parallel()
	const code = "91990203M0009TT71X"
	h := NewHomes(t)
	h.Item.Rows, h.About = nil, exchange.Organisation
	for want, listed := range map[string][]string{Quarantined: nil, "C1": {code}} {
		h.Item.IssuedCodes = listed
		h.OpenExport(HomesHeader+strings.ToLower(code)+",C1,1\n", "")
		h.Want(code, "cert", want)
	}
}
