package scenario_test

import (
	"path/filepath"
	"slices"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/e2etest"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/ledger/verify"
)

// wantCertified checks that a case's certificate has exactly the items, and states how many others it leaves out.
func (c counter) wantCertified(t *testing.T, k cases.Case, omitted uint32,
	items ...exchange.Item) []verify.CertifiedResponse {
	t.Helper()
	page := must(c.CaseCertificate(t.Context(), k.ID, "zh"))(t)
	proven := e2etest.ProveCertificate(t, page, filepath.Join(c.Dir, "trust.json"), string(k.Case))
	var got []exchange.Item
	for _, m := range proven.Materials {
		got = append(got, m.Item)
	}
	if !slices.Equal(got, items) || proven.Omitted != omitted {
		t.Fatalf("the certificate has %v and omits %d, want %v and %d", got, proven.Omitted, items, omitted)
	}
	return proven.Materials
}

// checkCertificate compares the certificate of a case with the case's responses.
func (c counter) checkCertificate(t *testing.T, k cases.Case) {
	needs := slices.DeleteFunc(slices.Clone(k.Needs), func(n cases.Need) bool { return n.Answer == nil })
	var items []exchange.Item
	for _, n := range needs {
		items = append(items, n.Answer.Item)
	}
	for i, m := range c.wantCertified(t, k, 0, items...) {
		subject := map[string]exchange.Subject{"applicant": demo.Wife(), "spouse": demo.Husband()}[needs[i].Party]
		if m.Index != needs[i].Answer.Receipt.Index || m.Subject.ID != subject.ID || m.Case != k.Case ||
			m.ItemName.ZH == "" || m.HolderName.ZH == "" || m.MatterName.ZH == "" || m.PurposeName.ZH == "" {
			t.Errorf("the certificate says %+v of %+v", m, needs[i])
		}
	}
	if _, err := c.Clients[demodata.Gongan].CaseCertificate(t.Context(), k.ID, ""); !exchange.Is(err,
		exchange.NotFound) {
		t.Errorf("another department's download: %v", err)
	}
}

// certify checks that the certificate of a response has its rows and totals, and the texts.
func (l listsCase) certify(c *nodetest.Cluster, a exchange.Answer, texts ...string) {
	l.t.Helper()
	page := must(l.api.ResponseCertificate(l.t.Context(), a.ID, "en"))(l.t)
	m := e2etest.ProveCertificate(l.t, page, filepath.Join(c.Dir, "trust.json"), texts...).Materials[0]
	sameField := func(v verify.CertifiedValue, d exchange.Disclosed) bool {
		return v.Field == d.View.Field &&
			(v.Value != nil && *v.Value == d.Value || v.Holds != nil && *v.Holds == d.Holds)
	}
	sameRow := func(v verify.CertifiedRow, r exchange.Row) bool {
		return slices.EqualFunc(v.Fields, r.Fields, sameField)
	}
	if !slices.EqualFunc(m.Rows, a.Rows, sameRow) || !slices.EqualFunc(m.Totals, a.Fields, sameField) {
		l.t.Errorf("the certificate says %+v of %+v", m, a)
	}
}
