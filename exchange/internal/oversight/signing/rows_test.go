package signing

import (
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/lang"
)

func TestVerdictHasNamesAndCounts(t *testing.T) {
	t.Parallel()
	p := Statement{Kind: KindVerdict, Origin: "o", Department: "zhujian",
		Fields: []Field{{"operator", "zhujian/op-1, renshe/op-1"}, {"entries", "40-45, 51"}, {"entries", "9, 9"}},
		Split:  NewSplit(map[exchange.Dept][]uint64{"minzheng": {40, 51}})}.Payload(gm.Emmansun())
	bare := must(NewViewer(gm.Emmansun()).View(p, ""))
	depts := map[exchange.Dept]lang.Text{"zhujian": {EN: "Housing"}, "minzheng": {EN: "Civil"}}
	p.Names = p.Names.With(bare, func(d exchange.Dept) lang.Text { return depts[d] },
		func(exchange.Operator) string { return "王敏" })
	wantsView(t, p, "", "Operator: 〖Housing〗 (zhujian) 〖王敏〗 (op-1)\nrenshe op-1\n",
		"Ledger entries: 7 in all\n40-45, 51\n", "Ledger entries: 9, 9\n",
		"〖Civil〗 (minzheng)\nOf these, about that holder: 2 in all")
}

func TestOnlyAConfirmedVersionMayBeFolded(t *testing.T) {
	t.Parallel()
	me := newOfficer("a")
	p := bundleOf("rules", map[string][]byte{"a.yaml": []byte(sampleRule)},
		map[string][]byte{"a.yaml": ruleWith("P30D", "P9D")}, me)
	for key, want := range map[string]bool{me.Key: true, newOfficer("b").Key: false} {
		if got := must(NewViewer(gm.Emmansun()).View(p, key)).Confirmed; got != want {
			t.Errorf("Confirmed is %t, want %t", got, want)
		}
	}
}
