// Package casefiletest has what the tests of the casework packages share.
package casefiletest

import (
	"errors"
	"path/filepath"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
	"xinqiao/ledger/store"
	"xinqiao/policy/authority"
	"xinqiao/policy/matter"
)

// Sample returns a stored joint case at its lead, and a message with every part.
func Sample() (casefile.Record, casefile.Message) {
	subject := exchange.Subject{Kind: exchange.Person, ID: "990102199403120029"}
	who := casefile.Staff{Operator: "op-1", Supervisor: "op-2"}
	ticket := authority.Ticket{Operator: "op-1", Role: "case_handler", Salt: [32]byte{1}}
	r := casefile.Record{ID: ledger.ID{1}, State: cases.Open, System: "counter", Unit: "east", Self: "weijian",
		Number: "WJ-1",
		Lang:   "zh-CN", Created: 2, NotAfter: 3, Expires: 4, Staff: who, Submitted: gm.Digest{5}, Ready: true, Pause: 6,
		Keys: [][]byte{{7}}, NumberKey: []byte{8}, History: [][]byte{{9}},
		Matter: matter.Definition{Matter: "000723004000", Version: 1, Lead: "weijian",
			Needs: []matter.Need{{ID: "marriage", Parties: []string{"mother"}, Origin: matter.Exchange,
				Step:    "registration",
				Holders: []exchange.Dept{"minzheng"}, Basis: exchange.BasisConsent}},
			Form:  []matter.Field{{ID: "phone", Party: "mother", Steps: []string{"registration"}}},
			Steps: []matter.Step{{ID: "registration", Department: "gongan"}}},
		People: []casefile.Person{{Party: "mother", Role: "mother", Name: "a name", Subject: subject,
			Sheet: &casefile.Sheet{
				Blocks: []authority.Block{{Salt: gm.Digest{10},
					Text: "a header"}}, Root: "0a", Version: 1, Withdrawal: "how",
				Signature: "sign here", Evidence: []string{"0b"}, Witnesses: []authority.Ticket{ticket},
				Lines: []casefile.Line{{Kind: cases.MainLine, Provider: "minzheng", Recipient: "gongan", Basis: "b",
					State: casefile.LineAgreed}}}}},
		Needs: []casefile.Need{{Party: "mother", ID: "marriage", Holder: "minzheng", Basis: ledger.ID{11}.String(),
			Status: cases.Waiting, Cause: casefile.NotAccepted, Reason: "why",
			Values: map[exchange.Field]string{"f": "v"}, Attempt: 1, Task: "0c", Exchange: "0d"}},
		Bases: []casefile.Basis{{ID: ledger.ID{11}.String(), Kind: exchange.BasisConsent, Party: "mother",
			Provider: "minzheng",
			Grantee:  "gongan", MaxReads: 3, Consent: &authority.Record{Case: "WJ-1"}, Authority: "0e", Registered: true,
			Ended: true}},
		Form: []casefile.FormValue{{Party: "mother", Field: "phone", Value: "1"}},
		Steps: []casefile.Step{{ID: "registration", State: cases.Referred, Result: "r", Reason: "why", Changed: 12,
			Due: 13, Overdue: true, OverdueReason: "late", Staff: who}},
		Peers:  []casefile.Peer{{Dept: "gongan", Referral: ledger.ID{14}, Statement: []byte{15}, Sent: 1, Received: 2}},
		Anchor: &casefile.Anchor{Links: 1, Index: 16, Position: 17, Size: 18, Path: []gm.Digest{{19}}}}
	m := casefile.Message{Suite: gm.Suite, To: "gongan", Referral: ledger.ID{14}, Number: 1, Steps: r.Steps,
		Form: r.Form, Close: true,
		News: &casefile.StepReport{Step: "registration", State: cases.Decided, Result: cases.Rejected,
			Reason: "why"},
		Withdraw: &casefile.LineRef{Basis: "b", Kind: cases.MainLine},
		Refer: &casefile.Referral{Salt: gm.Digest{20}, Matter: "000723004000", Version: 1, Number: "WJ-1",
			Lang: "zh-CN", Created: 2,
			NotAfter: 3, People: []casefile.Person{{Party: "mother", Role: "mother", Name: "a name", Subject: subject}},
			Needs: r.Needs, Bases: r.Bases, Form: r.Form, Steps: r.Steps, Witnesses: []authority.Ticket{ticket}}}
	r.Outbox = []casefile.Message{{Suite: gm.Suite, To: "gongan", Number: 1, Close: true}}
	return r, m
}

// disk lets a records.DB write to a store.
type disk struct{ *store.Store }

func (d disk) Update(changes []records.Change) error {
	list := make([]store.Record, len(changes))
	for i, c := range changes {
		list[i] = store.Record(c)
	}
	return d.Store.Update(list)
}

// Local returns a party with keys and without a ledger, and an empty database.
func Local(t *testing.T) (*local.Member, *records.DB) {
	t.Helper()
	file, err := store.Open(filepath.Join(t.TempDir(), "ledger.db"), store.Options{})
	keys, keyErr := keyring.Generate(gm.Emmansun())
	if err := errors.Join(err, keyErr); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { file.Close() })
	p := &local.Member{Config: local.Config{Keys: keys, Clock: time.Now, Engine: gm.Emmansun()}}
	return p, records.NewDB(disk{file}, keys)
}
