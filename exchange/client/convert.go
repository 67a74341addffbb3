package client

import (
	"errors"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
	"xinqiao/exchange/cases"
)

func fromQuestion(q exchange.Question) api.Question {
	fields := make([]api.Wanted, len(q.Views)) // never nil: an absent list is written as [], and refused as such
	for i, v := range q.Views {
		fields[i] = api.Wanted{View: v, Expect: q.Expect[v.Field]}
	}
	var signatures []cases.Signature
	for _, s := range q.Signatures {
		signatures = append(signatures, cases.Signature(s))
	}
	return api.Question{Holder: q.Holder, Item: q.Item, Subject: q.Subject, SubjectName: q.SubjectName, Fields: fields, Purpose: q.Purpose, Matter: q.Matter,
		Case: q.Case, Operator: q.Operator, Supervisor: q.Supervisor, Authority: q.Authority, Signatures: signatures,
		Params: q.Params, Deferral: q.Deferral}
}

func fromDeputy(d *exchange.Deputy) *api.Deputy {
	if d == nil {
		return nil
	}
	return &api.Deputy{Subject: d.Subject, Evidence: append([]string{}, d.Evidence...), Mandate: d.Mandate, MinorsView: d.MinorsView}
}

func fromConsent(f exchange.ConsentForm) api.Consent {
	return api.Consent{Covered: api.CoveredBy(f.Covered), NotBefore: f.NotBefore, Notice: f.Notice, Channel: f.Channel, Signature: api.SignedBy(f.Signature), Evidence: f.Evidence,
		Officers: f.Officers, Guardian: fromDeputy(f.Guardian), Agent: fromDeputy(f.Agent), Representative: fromDeputy(f.Representative)}
}

func fromDuty(f exchange.DutyForm) api.Duty {
	return api.Duty{Covered: api.CoveredBy(f.Covered), Statutes: append([]exchange.Statute{}, f.Statutes...)}
}

func fromDeceased(f exchange.DeceasedForm) api.Deceased {
	return api.Deceased{Covered: api.CoveredBy(f.Covered), Relative: *fromDeputy(&f.Relative), Kinship: f.Kinship, Interest: f.Interest,
		Evidence: append([]string{}, f.Evidence...), Officers: append([]exchange.Operator{}, f.Officers...)}
}

func fromEmergency(f exchange.EmergencyForm) api.Emergency {
	return api.Emergency{Covered: api.CoveredBy(f.Covered), Incident: f.Incident, Reason: f.Reason, Officer: f.Officer, Second: f.Second}
}

// toAnswer refuses an answer that leaves out what its outcome promises: a
// truth that is absent must not read as false, nor a value as empty.
func toAnswer(a api.Answer) (exchange.Answer, error) {
	outcome, err := exchange.ParseOutcome(a.Outcome)
	switch {
	case err != nil:
		return exchange.Answer{}, unreadable(err)
	case outcome == exchange.Refused:
		return exchange.Answer{}, unreadable(errors.New("the node returned a denial with a success status"))
	case !exchange.ValidID(a.ID) || a.Receipt == nil:
		return exchange.Answer{}, unreadable(errors.New("the response has no id or no receipt"))
	case (outcome == exchange.Allowed) != (len(a.Fields)+len(a.Rows) > 0):
		return exchange.Answer{}, unreadable(errors.New("fields and outcome do not agree"))
	}
	out := exchange.Answer{ID: a.ID, Outcome: outcome, Holder: a.Holder, Item: a.Item, AsOf: a.AsOf, IssuedAt: a.IssuedAt, Retain: a.Retain,
		Licence: a.Licence, Receipt: toReceipt(a.Receipt), Manifest: a.Manifest}
	if out.Fields, err = toDisclosed(a.Fields); err != nil {
		return exchange.Answer{}, err
	}
	if a.Rows != nil {
		out.Rows = make([]exchange.Row, len(a.Rows))
	}
	for i, row := range a.Rows {
		out.Rows[i].Licence = row.Licence
		if out.Rows[i].Fields, err = toDisclosed(row.Fields); err != nil {
			return exchange.Answer{}, err
		}
	}
	return out, nil
}

func toDisclosed(fields []api.Released) (out []exchange.Disclosed, err error) {
	for _, f := range fields {
		d := exchange.Disclosed{View: f.View}
		text := d.View.Mode == exchange.Value || d.View.Mode == exchange.Mask
		switch {
		case !d.View.Valid() || text != (f.Value != nil) || text == (f.Holds != nil):
			return nil, unreadable(errors.New("a released field is incomplete"))
		case text:
			d.Value = *f.Value
		default:
			d.Holds = *f.Holds
		}
		out = append(out, d)
	}
	return out, nil
}

func toDenial(p *api.Problem) (exchange.Answer, error) {
	if !exchange.ValidID(p.ID) || len(p.Reasons) == 0 {
		return exchange.Answer{}, unreadable(errors.New("the denial has no id or no reasons"))
	}
	return exchange.Answer{ID: p.ID, Outcome: exchange.Refused, Holder: p.Holder, Item: p.Item, Reasons: toReasons(p.Reasons),
		Receipt: toReceipt(p.Receipt)}, nil
}

func toAuthority(a api.Authority) (exchange.AuthorityInfo, error) {
	if !exchange.ValidID(a.ID) || a.State == "" {
		return exchange.AuthorityInfo{}, unreadable(errors.New("the record has no id or no state"))
	}
	return exchange.AuthorityInfo{ID: a.ID, State: a.State, Basis: a.Basis, Provider: a.Provider, Grantee: a.Grantee, NotBefore: a.NotBefore,
		NotAfter: a.NotAfter, MaxReads: a.MaxReads, Reads: a.Reads, Confirmation: a.Confirmation, Receipt: toReceipt(a.Receipt)}, nil
}

func toReceipt(r *api.Receipt) exchange.Receipt {
	if r == nil {
		return exchange.Receipt{}
	}
	return exchange.Receipt(*r)
}

func toReasons(in []api.Reason) []exchange.Reason {
	var out []exchange.Reason
	for _, r := range in {
		out = append(out, exchange.Reason{Code: r.Code, Article: r.Article, Detail: r.Detail})
	}
	return out
}

func toRow(r api.Row) (exchange.LedgerRow, error) {
	if r.Entry == "" || r.LeafHash == "" {
		return exchange.LedgerRow{}, unreadable(errors.New("the row names no entry"))
	}
	out := exchange.LedgerRow{Index: r.Index, Entry: r.Entry, Kind: r.Kind, Result: r.Result, Time: r.Time, Author: r.Author, Holder: r.Holder,
		Requester: r.Requester, Class: r.Class, Emergency: r.Emergency, Leaf: r.LeafHash, Cosigned: r.Cosigned, Open: r.Open, Item: r.Item, Purpose: r.Purpose,
		Case: r.Case, Operator: r.Operator, Unit: r.Unit, Supervisor: r.Supervisor, Authority: r.Authority, Signed: r.Signed, Rule: r.Rule, Reasons: toReasons(r.Reasons), Disposed: r.Disposed, Viewing: r.Viewing}
	out.DeferredUntil = r.DeferredUntil
	out.Load = r.Load
	out.Views = r.Fields
	out.Erasure = r.Erasure
	if r.Outcome != "" {
		var err error
		if out.Outcome, err = exchange.ParseOutcome(r.Outcome); err != nil {
			return exchange.LedgerRow{}, unreadable(err)
		}
	}
	return out, nil
}
