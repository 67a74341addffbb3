package counter

import (
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
)

// withheld is the status, in a View, of a need whose response the clerk may not read.
const withheld cases.Status = "withheld"

// withhold removes from got the responses that the clerk may not read, and returns their needs. Their statuses must be
// hidden too, also in a closed case: "no record" is the whole material.
func (d Desk) withhold(ctx context.Context, r *casefile.Record, got *casefile.Responses) (
	hidden []cases.Ref, err error) {
	for i := range r.Needs {
		n := &r.Needs[i]
		if !n.HasResponse() {
			continue
		}
		ok, err := d.mayRead(ctx, r, n, got.Of(n))
		if err != nil {
			return nil, err
		}
		if !ok {
			hidden = append(hidden, n.Ref())
			delete(got.ByNeed, n.Ref())
		}
	}
	return hidden, nil
}

// permittedFields leaves out the fields that were prefilled from a response that the clerk may not read. An amended
// value reveals that response, even after it has become invalid.
func (d Desk) permittedFields(ctx context.Context, r *casefile.Record, got *casefile.Responses,
	form []cases.FormField) ([]cases.FormField, error) {
	var list []cases.FormField
	for _, f := range form {
		n := r.Need(cases.Ref{Party: f.Party, Need: r.Field(f.Party, f.Field).Need})
		if n != nil && n.Exchange != "" && n.Status != cases.Denied {
			ok, err := d.mayRead(ctx, r, n, got.Of(n))
			if err != nil {
				return nil, err
			}
			if !ok || r.HeldBack(n) {
				continue
			}
		}
		list = append(list, f)
	}
	return list, nil
}

// recordView records the opening of a submitted case, under each party whose material is shown.
func (d Desk) recordView(ctx context.Context, r *casefile.Record, shown []cases.Need) error {
	var subjects []string
	for _, n := range shown {
		if n.Answer != nil {
			subjects = casefile.Union(subjects, r.Person(n.Party).Subject.Key())
		}
	}
	read := casefile.AuditedRead("show", d.Caller.System, d.Clerk.Operator)
	read.For["case"] = string(r.Number)
	if len(subjects) == 0 {
		return d.cfg.Audit(ctx, read, "")
	}
	return casefile.Concurrently(subjects, func(subject string) error { return d.cfg.Audit(ctx, read, subject) })
}

// AdmitDownload checks that the clerk may download the files of a response, and records that they do.
func (d Desk) AdmitDownload(ctx context.Context, response string) error {
	if _, err := d.cfg.Answered(ctx, d.Caller.System, response); err != nil {
		return err
	}
	id, _, err := d.store.ByRef(response)
	if err != nil {
		return err
	}
	r, err := d.store.Owned(d.Caller, id)
	if err != nil {
		return err
	}
	got, err := d.cfg.Service.Read(ctx, r)
	if err == nil {
		_, err = d.withhold(ctx, r, got)
	}
	if err != nil {
		return err
	}
	n := casefile.Find(r.Needs, func(n *casefile.Need) bool { return n.Exchange == response && got.Of(n) != nil })
	if n == nil {
		return &exchange.Error{Kind: exchange.Denied, Code: exchange.CodeScope,
			Msg: "the material is no longer valid, waits for a name check, or is not shared with the clerk's role"}
	}
	v := casefile.AuditedRead("export", d.Caller.System, d.Clerk.Operator)
	v.For["case"] = string(r.Number)
	v.For["item"] = string(r.Spec(n.ID).Item)
	return d.cfg.Audit(ctx, v, r.Person(n.Party).Subject.Key())
}
