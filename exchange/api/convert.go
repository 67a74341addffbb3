package api

import (
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/lang"
)

func (q Question) noun() exchange.Question {
	views := make([]exchange.View, len(q.Fields))
	var expect map[exchange.Field]string
	for i, f := range q.Fields {
		views[i] = exchange.View(f.Field)
		if f.Expect != "" {
			if expect == nil {
				expect = map[exchange.Field]string{}
			}
			expect[f.Field.Field] = f.Expect
		}
	}
	var signatures []exchange.Signature
	for _, s := range q.Signatures {
		s.Value = signatureDER(s.Value)
		signatures = append(signatures, exchange.Signature(s))
	}
	return exchange.Question{Holder: q.Holder, Item: q.Item, Subject: exchange.Subject(q.Subject), SubjectName: q.SubjectName, Views: views, Expect: expect, Purpose: q.Purpose,
		Matter: q.Matter, Case: q.Case, Operator: q.Operator, Supervisor: q.Supervisor, Authority: q.Authority,
		Signatures: signatures,
		Params:     q.Params, Deferral: q.Deferral}
}

// CoveredBy returns c in JSON. No list is nil: an absent one is written as [], and refused
// as such.
func CoveredBy(c exchange.Covered) Covered {
	views := make([]ConsentView, len(c.Views))
	for i, v := range c.Views {
		views[i] = ConsentView{Item: v.Item, Field: Field(v.View)}
	}
	return Covered{Provider: c.Provider, Subject: Subject(c.Subject), Matter: c.Matter, Case: c.Case,
		Periodic: c.Periodic,
		Purposes: append([]exchange.Purpose{},
			c.Purposes...), Views: views, Params: c.Params, NotAfter: c.NotAfter, MaxReads: c.MaxReads}
}

// Noun is the reverse of CoveredBy.
func (c Covered) Noun() exchange.Covered {
	views := make([]exchange.ItemView, len(c.Views))
	for i, v := range c.Views {
		views[i] = exchange.ItemView{Item: v.Item, View: exchange.View(v.Field)}
	}
	return exchange.Covered{Provider: c.Provider, Subject: exchange.Subject(c.Subject), Matter: c.Matter, Case: c.Case,
		Periodic: c.Periodic,
		Purposes: c.Purposes, Views: views, Params: c.Params, NotAfter: c.NotAfter, MaxReads: c.MaxReads}
}

func (d *Deputy) noun() *exchange.Deputy {
	if d == nil {
		return nil
	}
	return &exchange.Deputy{Subject: exchange.Subject(d.Subject), Evidence: d.Evidence, Mandate: (*exchange.Mandate)(d.Mandate), MinorsView: d.MinorsView}
}

func (d Duty) noun() exchange.DutyForm {
	return exchange.DutyForm{Covered: d.Covered.Noun(), Statutes: d.Statutes}
}

func (e Emergency) noun() exchange.EmergencyForm {
	return exchange.EmergencyForm{Covered: e.Covered.Noun(), Incident: e.Incident, Reason: e.Reason, Officer: e.Officer, Second: e.Second}
}

func (c Consent) noun() exchange.ConsentForm {
	return exchange.ConsentForm{Covered: c.Covered.Noun(), NotBefore: c.NotBefore, Notice: exchange.Notice(c.Notice), Channel: c.Channel, Signature: c.Signature.noun(),
		Evidence: c.Evidence, Officers: c.Officers, Guardian: c.Guardian.noun(), Agent: c.Agent.noun(), Representative: c.Representative.noun()}
}

func toAnswer(a exchange.Answer) Answer {
	out := Answer{ID: a.ID, Outcome: a.Outcome.String(), Holder: a.Holder, Item: a.Item, AsOf: utc(a.AsOf), IssuedAt: utc(a.IssuedAt),
		Retain: a.Retain, Receipt: toReceipt(a.Receipt)}
	if a.Outcome != exchange.Allowed {
		return out // whatever else the answer holds, nothing was released
	}
	out.Licence, out.Fields, out.Manifest = a.Licence, toReleased(a.Fields), a.Manifest
	if a.Rows != nil {
		out.Rows = make([]ReleasedRow, len(a.Rows))
	}
	for i, row := range a.Rows {
		out.Rows[i] = ReleasedRow{Fields: toReleased(row.Fields), Licence: row.Licence}
	}
	return out
}

func toReleased(fields []exchange.Disclosed) (out []Released) {
	for _, f := range fields {
		r := Released{Field: Field(f.View)}
		if f.View.Mode == exchange.Value || f.View.Mode == exchange.Mask {
			r.Value = &f.Value
		} else {
			r.Holds = &f.Holds
		}
		out = append(out, r)
	}
	return out
}

// toReceipt returns nil for the zero receipt: index 0 of a receipt that names no
// entry would be a false statement.
func toReceipt(r exchange.Receipt) *Receipt {
	if r.Entry == "" {
		return nil
	}
	r.Time = utc(r.Time)
	out := Receipt(r)
	return &out
}

func toAuthority(a exchange.AuthorityInfo) Authority {
	return Authority{ID: a.ID, State: a.State, Basis: a.Basis, Provider: a.Provider, Grantee: a.Grantee, NotBefore: utc(a.NotBefore),
		NotAfter: utc(a.NotAfter), MaxReads: a.MaxReads, Reads: a.Reads, Confirmation: a.Confirmation, Receipt: toReceipt(a.Receipt)}
}

func (s *server) toRow(r exchange.LedgerRow, l lang.Language) Row {
	out := Row{Index: r.Index, Entry: r.Entry, Kind: r.Kind, Result: r.Result, Time: utc(r.Time), Author: r.Author, Holder: r.Holder,
		Requester: r.Requester, Class: r.Class, Emergency: r.Emergency, LeafHash: r.Leaf, Cosigned: r.Cosigned, Open: r.Open, Disposed: r.Disposed, Viewing: r.Viewing}
	if r.Outcome != exchange.Undecided {
		out.Outcome = r.Outcome.String()
	}
	if r.Erasure != nil {
		gone := Erasure(*r.Erasure)
		gone.Time = utc(gone.Time)
		out.Erasure = &gone
	}
	if !r.Open {
		return out
	}
	out.Item, out.Purpose, out.Case, out.Operator, out.Unit, out.Supervisor, out.Authority, out.Signed, out.Rule = r.Item, r.Purpose, r.Case, r.Operator, r.Unit, r.Supervisor, r.Authority, r.Signed, r.Rule
	for _, v := range r.Views {
		out.Fields = append(out.Fields, Field(v))
	}
	out.Reasons, out.DeferredUntil = s.reasons(r.Reasons, l), r.DeferredUntil
	out.Load = r.Load
	return out
}

// utc leaves the zero time alone, so that omitzero sees it.
func utc(t time.Time) time.Time {
	if t.IsZero() {
		return t
	}
	return t.UTC()
}

// signatureDER converts a raw signature to DER. Malformed input is returned unchanged, for the broker to reject.
func signatureDER(value []byte) []byte {
	if sig, err := gm.ParseClientSignature(value); err == nil {
		return sig.ASN1()
	}
	return value
}
