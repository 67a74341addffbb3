package casework

import (
	"testing"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/canon/golden"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
	"xinqiao/policy/matter"
)

// sample is a stored joint case at its lead, and a message with every part.
func sample() (record, message) {
	subject := exchange.Subject{Kind: exchange.Person, ID: "990102199403120029"}
	who := staff{Operator: "op-1", Supervisor: "op-2"}
	ticket := authority.Ticket{Operator: "op-1", Role: "case_handler", Salt: [32]byte{1}}
	r := record{ID: ledger.ID{1}, State: cases.Open, System: "counter", Unit: "east", Self: "weijian", Number: "WJ-1",
		Lang: "zh-CN", Created: 2, NotAfter: 3, Expires: 4, Staff: who, Submitted: gm.Digest{5}, Ready: true, Pause: 6,
		Keys: [][]byte{{7}}, NumberKey: []byte{8}, History: [][]byte{{9}},
		Matter: matter.Definition{Matter: "000723004000", Version: 1, Lead: "weijian",
			Needs: []matter.Need{{ID: "marriage", Parties: []string{"mother"}, Origin: matter.Exchange,
				Step:    "registration",
				Holders: []exchange.Dept{"minzheng"}, Basis: exchange.BasisConsent}},
			Form:  []matter.Field{{ID: "phone", Party: "mother", Steps: []string{"registration"}}},
			Steps: []matter.Step{{ID: "registration", Department: "gongan"}}},
		People: []person{{Party: "mother", Role: "mother", Name: "a name", Subject: subject, Sheet: &sheet{
			Blocks: []authority.Block{{Salt: gm.Digest{10},
				Text: "a header"}}, Root: "0a", Version: 1, Withdrawal: "how",
			Signature: "sign here", Evidence: []string{"0b"}, Witnesses: []authority.Ticket{ticket},
			Lines: []line{{Kind: cases.MainLine, Provider: "minzheng", Recipient: "gongan", Basis: "b",
				State: agreed}}}}},
		Needs: []need{{Party: "mother", ID: "marriage", Holder: "minzheng", Basis: ledger.ID{11}.String(),
			Status: cases.Waiting, Cause: notAccepted, Reason: "why", Values: map[exchange.Field]string{"f": "v"},
			Attempt: 1, Task: "0c", Exchange: "0d"}},
		Bases: []basis{{ID: ledger.ID{11}.String(), Kind: exchange.BasisConsent, Party: "mother", Provider: "minzheng",
			Grantee: "gongan", MaxReads: 3, Consent: &authority.Record{Case: "WJ-1"}, Authority: "0e", Registered: true,
			Ended: true}},
		Form: []formValue{{"mother", "phone", "1"}},
		Steps: []step{{ID: "registration", State: cases.Referred, Result: "r", Reason: "why", Changed: 12, Due: 13,
			Overdue: true, OverdueReason: "late", Staff: who}},
		Peers:  []peer{{Dept: "gongan", Referral: ledger.ID{14}, Statement: []byte{15}, Sent: 1, Received: 2}},
		Anchor: &anchor{Links: 1, Index: 16, Position: 17, Size: 18, Path: []gm.Digest{{19}}}}
	m := message{Suite: gm.Suite, To: "gongan", Referral: ledger.ID{14}, Number: 1, Steps: r.Steps, Form: r.Form,
		Close:    true,
		News:     &stepReport{Step: "registration", State: cases.Decided, Result: cases.Rejected, Reason: "why"},
		Withdraw: &lineRef{Basis: "b", Kind: cases.MainLine},
		Refer: &referral{Salt: gm.Digest{20}, Matter: "000723004000", Version: 1, Number: "WJ-1", Lang: "zh-CN",
			Created:  2,
			NotAfter: 3, People: []person{{Party: "mother", Role: "mother", Name: "a name", Subject: subject}},
			Needs: r.Needs, Bases: r.Bases, Form: r.Form, Steps: r.Steps, Witnesses: []authority.Ticket{ticket}}}
	r.Outbox = []message{{Suite: gm.Suite, To: "gongan", Number: 1, Close: true}}
	return r, m
}

// TestFormat pins what is stored, sent and signed.
func TestFormat(t *testing.T) {
	t.Parallel()
	r, m := sample()
	golden.Value(t, "case", r)
	golden.Value(t, "message", m)
	name := nameResult{State: cases.NameConfirmed, Holder: "gongan", Reason: cases.ChangedName,
		Officers: r.People[0].Sheet.Witnesses, At: 1}
	golden.Value(t, "names", record{Outbox: []message{{Names: map[string]nameResult{"mother": name}}},
		Names: []nameCheck{{Party: "mother", Needs: []string{"marriage"}, Early: "marriage", Result: name,
			DecidedBy: "marriage", Lead: name, Statements: [][]byte{{2}}}}})
	golden.Value(t, "decision", record{Decision: &decision{Result: "rejected", Reason: "why", At: 1, Operator: "op-1"}})
	golden.Whole(t, "link", link{Previous: gm.Digest{1}, At: 2, Step: "s", State: "decided", Result: "rejected",
		Reason: "why", By: "gongan", Report: []byte{3}, Case: "WJ-1"})
}

// referred returns the empty case of the sample's second department, and the sample's referral.
func referred() (*record, *referral) {
	r, m := sample()
	return &record{Self: "gongan", State: cases.Open, Matter: r.Matter}, m.Refer
}

// A lead cannot make another department request anything that the published definition does not give it.
func TestReferralMustFitDefinition(t *testing.T) {
	t.Parallel()
	r, f := referred()
	if err := r.adopt(f, synthetic); err != nil || r.Needs[0].Exchange != "" || r.Bases[0].Registered ||
		r.Steps[0].Staff != (staff{}) {
		t.Fatalf("%v; the lead's own state was adopted: %+v", err, r)
	}
	for name, change := range map[string]func(*referral){
		"an unknown need":       func(f *referral) { f.Needs[0].ID = "income" },
		"another holder":        func(f *referral) { f.Needs[0].Holder, f.Bases[0].Provider = "shuiwu", "shuiwu" },
		"a duty for a consent":  func(f *referral) { f.Bases[0].Kind = exchange.BasisStatutoryDuty },
		"a need that is met":    func(f *referral) { f.Needs[0].Status = cases.Fetched },
		"a need twice":          func(f *referral) { f.Needs = append(f.Needs, f.Needs[0]) },
		"no basis":              func(f *referral) { f.Bases = nil },
		"another role":          func(f *referral) { f.People[0].Role = "child" },
		"another grantee":       func(f *referral) { f.Bases[0].Grantee = "renshe" },
		"an accepted step":      func(f *referral) { f.Steps[0].State = cases.Accepted },
		"an unknown step":       func(f *referral) { f.Steps[0].ID = "audit" },
		"a malformed subject":   func(f *referral) { f.People[0].Subject.ID = "1" },
		"a malformed case name": func(f *referral) { f.Number = "a\nb" },
	} {
		r, f := referred()
		if change(f); !exchange.Is(r.adopt(f, synthetic), exchange.Invalid) {
			t.Errorf("a referral with %s is adopted", name)
		}
	}
}

// FuzzReferral checks that whatever is adopted can be reported.
func FuzzReferral(f *testing.F) {
	_, seed := referred()
	f.Add(canon.MustMarshal(seed))
	f.Fuzz(func(t *testing.T, raw []byte) {
		var in referral
		r, _ := referred()
		if canon.Unmarshal(raw, &in) != nil || r.adopt(&in,
			synthetic) != nil || r.enterForwarded(in.Form) != nil {
			return
		}
		r.declineUncovered()
		if r.ready(nil) || len(r.toBring("en")) > len(r.Needs) {
			t.Errorf("a referral that nobody has accepted is ready: %+v", r)
		}
	})
}

func synthetic(exchange.Subject) exchange.Population { return exchange.Synthetic }
