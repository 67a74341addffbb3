package broker

import (
	"context"
	"errors"
	"maps"
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/supply/lookup"
	"xinqiao/ledger"
	"xinqiao/policy"
)

// relationshipReader answers only whether somebody may act for the subject. A missing or damaged record, another
// person and a block all give the same denial.
type relationshipReader struct{ *sourceQuery }

func (r relationshipReader) read(ctx context.Context) (result, error) {
	d := r.decision
	related, err := r.related(ctx)
	switch {
	case err != nil:
		return result{}, err
	case related:
		return d.allowed(content{admitted: true}), nil
	}
	denied := denial(exchange.Reason{Code: exchange.DenyRelationship, Detail: "register"})
	if a := d.inputs.accounts; a.probes != nil {
		denied.usesQuota = accounts{probes: a.probes.forWrongName(), names: a.names.forWrongName()}
	}
	return denied, nil
}

func (r relationshipReader) related(ctx context.Context) (bool, error) {
	base := r.decision.inputs.Facts.Baseline
	actor := r.decision.inputs.Record.Request.Actor
	moved, err := r.member.Successions(ctx)
	if err != nil {
		return false, err
	}
	at := slices.IndexFunc(base.Relationships, func(rel policy.Relationship) bool {
		views, expect := rel.Comparisons(r.req.Subject, actor)
		return rel.Item == r.req.Item && moved.Holder(rel.Holder, rel.Item) == r.member.Self &&
			slices.Equal(views, r.req.Views) && maps.Equal(expect, r.req.Expect) &&
			rel.Applies(base.Law, r.req.Subject, actor, r.decision.at)
	})
	if at < 0 || r.req.SubjectName != "" {
		return false, nil
	}
	register := base.Relationships[at]
	var held error
	for _, field := range register.Fields { // one at a time, so that the father's damaged cell does not stop the mother
		switch listed, err := r.matches(ctx, field, register.Born); {
		case errors.Is(err, lookup.ErrHeld):
			held = err
		case err != nil:
			return false, err
		case listed:
			return r.consents.MayAct(ctx, r.req.Subject, actor, nil)
		}
	}
	return false, held
}

// matches reports whether one row equals the request in those of the fields that it compares.
func (r relationshipReader) matches(ctx context.Context, fields ...exchange.Field) (bool, error) {
	x := *r.incoming
	x.req.Views = nil
	x.req.Expect = map[exchange.Field]string{}
	for _, v := range r.req.Views {
		if slices.Contains(fields, v.Field) {
			x.req.Views = append(x.req.Views, v)
			x.req.Expect[v.Field] = r.req.Expect[v.Field]
		}
	}
	facts := r.decision.inputs.Facts
	facts.Views = x.req.Views
	permit, ok := policy.Decide(facts).Permit()
	if !ok {
		return false, nil
	}
	compared, err := readerFor(&sourceQuery{incoming: &x, decision: r.decision, permit: permit, item: r.item}).read(ctx)
	allEqual := func(row []material.Finding) bool {
		return !slices.ContainsFunc(row, func(f material.Finding) bool { return !f.Holds })
	}
	return slices.ContainsFunc(compared.content.findings(), allEqual), err
}

// findings returns the results of the comparisons in a record, or in each row of a list.
func (c content) findings() (rows [][]material.Finding) {
	switch {
	case c.record != nil:
		return [][]material.Finding{c.record.Findings}
	case c.list == nil:
		return nil
	}
	for _, row := range c.list.Rows {
		if row.Licence != nil {
			row.Findings = row.Licence.Findings
		}
		rows = append(rows, row.Findings)
	}
	return rows
}

// accounts returns the quotas of a person's own request. Only the pairs that are not confirmed count: for the actor,
// and for the subject. In the portal the latter is per actor too, so that strangers cannot lock a parent out.
func (o OwnRequests) accounts(q decision.Request, in inputs) (a accounts, err error) {
	if !in.Facts.Own.Relationship {
		a.birthDates, err = birthDateAccount(o.b, q, in.Facts)
		return a, err
	}
	subject := local.SubjectKey(q.Subject)
	actor := local.SubjectKey(in.Record.Request.Actor)
	pair := []gm.Digest{o.b.member.Engine.Sum([]byte(subject + q.Subject.BirthDate + "\x00" + actor))}
	if in.Facts.Own.Proven && in.Facts.Own.Login != "" {
		subject += actor
	}
	until := in.Facts.Baseline.Law.GuessesCount.From(in.Facts.At)
	if a.probes, err = o.b.account(until, nil, "actor", string(q.Requester), actor, string(q.Item)); err != nil {
		return a, err
	}
	a.probes.tries = pair
	a.names, err = o.b.account(until, nil, "represented", string(q.Requester), subject, string(q.Item))
	a.names.tries = pair
	return a, err
}

// StillRelated decides and reads again the request in which this department confirmed a relationship. It records
// nothing: only those who got that confirmation can ask, and only about its two people.
func (o OwnRequests) StillRelated(ctx context.Context, ref exchange.RelationshipRef,
	subject, actor exchange.Subject) (bool, error) {
	q, err := o.confirmedRequest(ref)
	own := q.OwnRequest()
	if err != nil || !own.AsksRelationship() || own.Secret != ref.Secret || own.Actor != actor || q.Subject != subject {
		return false, err
	}
	x := &incoming{Broker: o.b, from: q.Requester, req: q}
	d := evaluation{at: x.member.Clock()}
	if err := x.member.Ledger.Read(ctx, func(v *ledger.View) (err error) {
		d.inputs.Reading, err = x.member.Reader.Read(v, q)
		return err
	}); err != nil {
		return false, local.LedgerError(opAnswer, err)
	}
	d.inputs.Facts.Signing = policy.Asserted
	d.inputs.Facts = uncounted(d.inputs.Facts)
	d.Decision = policy.Decide(d.inputs.Facts)
	r, err := x.fetch(ctx, d)
	return r.content.admitted, err
}

// confirmedRequest returns the request of an allowed access, or the zero request if there is none or it was erased.
func (o OwnRequests) confirmedRequest(ref exchange.RelationshipRef) (none decision.Request, _ error) {
	p := o.b.member
	if _, committed, err := p.EntryStatus(ref.Entry); err != nil || !committed {
		return none, err
	}
	_, entry, err := p.Access(p.Self, ref.Entry)
	if err != nil || entry.Access.Outcome != exchange.Allowed {
		return none, err
	}
	if _, erased, err := p.Ledger.Erased(p.Self, entry.ID); err != nil || erased {
		return none, err
	}
	q, err := sentRequest(p, entry)
	if err == nil && q.ID.IsZero() {
		return none, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeSource, Op: opAnswer,
			Msg:  "the register was restored, and has not recovered its confirmation of this relationship",
			Hint: "retry later, or have the relationship confirmed again"}
	}
	return q, err
}
