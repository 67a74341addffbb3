package node_test

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
)

// changeBaseline publishes the demo's baseline with replacements.
func (r reorganisation) changeBaseline(t *testing.T, replace ...string) {
	t.Helper()
	text := strings.NewReplacer(replace...).Replace(string(got(os.ReadFile("../demo/rules/baseline.yaml"))(t)))
	s := r.standing(t, demodata.Renshe, admin.SnapshotQuery{Rules: true})
	r.order(t, s, got(s.NewBaseline([]byte(text)))(t))
}

func (c *centre) signByOfficers(t *testing.T, message []byte) (signatures []exchange.OfficerSignature) {
	for _, id := range slices.Sorted(maps.Keys(c.officers)) {
		signature := got(gm.Emmansun().Sign(c.officers[id], message))(t)
		signatures = append(signatures, exchange.OfficerSignature{By: id, Value: signature.ASN1()})
	}
	return signatures
}

func (r reorganisation) courtOrder(t *testing.T) {
	court := r.Clients[demodata.Renshe]
	view := exchange.View{Field: "name", Mode: exchange.Value}
	form := exchange.CourtOrderForm{Number: "（2027）京0105执1号", Document: strings.Repeat("c7", 32),
		Covered: exchange.Covered{Provider: demodata.Gongan, Subject: demo.Unmarried(), Matter: demo.RetirementMatter,
			Case: "ZX-1", Purposes: []exchange.Purpose{"retirement"}, NotAfter: r.Now().AddDate(0, 0, 30), MaxReads: 1,
			Views: []exchange.ItemView{{Item: demodata.HouseholdRecord, View: view}}}}
	if _, err := court.CourtOrderToSign(t.Context(), form); !exchange.Is(err, exchange.Invalid) {
		t.Errorf("a member that is no court: %v", err)
	}
	r.changeBaseline(t, "bases: [", "courts: [renshe]\nbases: [legal_claim, ")
	file := filepath.Join(r.NodeDir(demodata.Gongan), "rules", "household-for-retirement.yaml")
	rule := strings.Replace(string(got(os.ReadFile(file))(t)), "basis: [consent", "basis: [consent, legal_claim", 1)
	check(t, os.WriteFile(file, []byte(rule), 0o600))
	check(t, r.Site(demodata.Gongan).SignRules(got(r.Nodes[demodata.Gongan].Components().Publisher.RuleSnapshot(t.Context()))(t),
		r.Now()))
	got(r.Nodes[demodata.Gongan].Components().Publisher.Publish(t.Context()))(t)

	form.Signatures = r.signByOfficers(t, got(court.CourtOrderToSign(t.Context(), form))(t))
	order := got(court.RegisterCourtOrder(t.Context(), client.NewKey(), form))(t)
	q := exchange.Question{Holder: form.Provider, Item: demodata.HouseholdRecord,
		Subject: form.Subject, Views: []exchange.View{view}, Purpose: form.Purposes[0], Matter: form.Matter,
		Case: form.Case, Operator: handler, Authority: order.ID}
	a := got(court.Ask(t.Context(), client.NewKey(), q))(t)
	if a.Outcome != exchange.Allowed {
		t.Fatalf("%s for %v", a.Outcome, a.Reasons)
	}
	list, report := r.list(t, form.Subject)
	if !slices.Equal(list.Accesses[0].Laws, []string{form.Number}) ||
		!strings.Contains(report.Text("en"), form.Number) {
		t.Errorf("the list lacks the order's number: %+v\n%s", list.Accesses[0], report.Text("en"))
	}
}
