package joint

import (
	"testing"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/canon/golden"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/exchange/internal/casework/casefile/casefiletest"
)

// referred returns the empty case of the sample's second department, and the sample's referral.
func referred() (*casefile.Record, *casefile.Referral) {
	r, m := casefiletest.Sample()
	return &casefile.Record{Self: "gongan", State: cases.Open, Matter: r.Matter}, m.Refer
}

// A lead cannot make another department request anything that the published definition does not give it.
func TestReferralMustFitDefinition(t *testing.T) {
	t.Parallel()
	r, f := referred()
	if err := adopt(r, f, synthetic); err != nil || r.Needs[0].Exchange != "" || r.Bases[0].Registered ||
		r.Steps[0].Staff != (casefile.Staff{}) {
		t.Fatalf("%v; the lead's own state was adopted: %+v", err, r)
	}
	for name, change := range map[string]func(*casefile.Referral){
		"an unknown need": func(f *casefile.Referral) { f.Needs[0].ID = "income" },
		"another holder": func(f *casefile.Referral) {
			f.Needs[0].Holder, f.Bases[0].Provider = "shuiwu", "shuiwu"
		},
		"a duty for a consent":  func(f *casefile.Referral) { f.Bases[0].Kind = exchange.BasisStatutoryDuty },
		"a need that is met":    func(f *casefile.Referral) { f.Needs[0].Status = cases.Fetched },
		"a need twice":          func(f *casefile.Referral) { f.Needs = append(f.Needs, f.Needs[0]) },
		"no basis":              func(f *casefile.Referral) { f.Bases = nil },
		"another role":          func(f *casefile.Referral) { f.People[0].Role = "child" },
		"another grantee":       func(f *casefile.Referral) { f.Bases[0].Grantee = "renshe" },
		"an accepted step":      func(f *casefile.Referral) { f.Steps[0].State = cases.Accepted },
		"an unknown step":       func(f *casefile.Referral) { f.Steps[0].ID = "audit" },
		"a malformed subject":   func(f *casefile.Referral) { f.People[0].Subject.ID = "1" },
		"a malformed case name": func(f *casefile.Referral) { f.Number = "a\nb" },
	} {
		r, f := referred()
		if change(f); !exchange.Is(adopt(r, f, synthetic), exchange.Invalid) {
			t.Errorf("a referral with %s is adopted", name)
		}
	}
}

// FuzzReferral checks that whatever is adopted can be reported.
func FuzzReferral(f *testing.F) {
	_, seed := referred()
	f.Add(canon.MustMarshal(seed))
	f.Fuzz(func(t *testing.T, raw []byte) {
		var in casefile.Referral
		r, _ := referred()
		if canon.Unmarshal(raw, &in) != nil || adopt(r, &in,
			synthetic) != nil || enterForwarded(r, in.Form) != nil {
			return
		}
		r.DeclineUncovered()
		if r.IsReady(nil) || len(r.ToBring("en")) > len(r.Needs) {
			t.Errorf("a referral that nobody has accepted is ready: %+v", r)
		}
	})
}

func synthetic(exchange.Subject) exchange.Population { return exchange.Synthetic }

// TestLinkFormat pins what the lead signs.
func TestLinkFormat(t *testing.T) {
	t.Parallel()
	golden.Whole(t, "link", link{Previous: gm.Digest{1}, At: 2, Step: "s", State: "decided", Result: "rejected",
		Reason: "why", By: "gongan", Report: []byte{3}, Case: "WJ-1"})
}
