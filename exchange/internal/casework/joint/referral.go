package joint

import (
	"context"
	"errors"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
	"xinqiao/policy/matter"
)

const (
	domainReferral = "xinqiao/referral/v1"
	typeReferral   = "referral"
)

func commitmentOf(f *casefile.Referral, e gm.Engine) gm.Digest {
	return gm.Commit(e, domainReferral, f.Salt[:], canon.MustMarshal(f))
}

// Start starts the first steps of a case that is being opened, and queues a referral for each other department.
// All of them get it at once, so that every consent is on the ledger, and can be withdrawn, from the first day.
func (j *Coordinator) Start(ctx context.Context, r *casefile.Record) error {
	if len(r.Steps) == 0 {
		return nil
	}
	days, err := j.workdays(ctx)
	if err == nil {
		err = j.appendLink(r, link{State: string(cases.Open), By: r.Self})
	}
	if err == nil {
		err = j.settleSteps(r, days)
	}
	for _, st := range r.StepsOf(r.Self) {
		if err == nil && st.State == cases.Referred {
			st.Staff, err = r.Staff, j.setStep(r, st, cases.Accepted, "")
		}
	}
	j.markNamesSent(r)
	for _, dept := range r.Departments()[1:] {
		if err == nil {
			err = j.refer(r, dept)
		}
	}
	return err
}

func (j *Coordinator) refer(r *casefile.Record, to exchange.Dept) error {
	f := &casefile.Referral{Salt: local.Nonce(), Matter: r.Matter.Matter, Version: r.Matter.Version, Number: r.Number,
		Lang:    r.Lang,
		Created: r.Created, NotAfter: r.NotAfter, Form: formFor(r, to)}
	for _, p := range r.People {
		if p.Sheet != nil && casefile.Find(p.Sheet.Lines,
			func(l *casefile.Line) bool { return l.Recipient == to && l.State == casefile.LineAgreed }) != nil {
			f.Witnesses = casefile.Union(f.Witnesses, p.Sheet.Witnesses...)
			p.Sheet = nil
			f.People = append(f.People, p)
		}
	}
	f.Needs = slices.DeleteFunc(slices.Clone(r.Needs),
		func(n casefile.Need) bool { return r.Obtainer(n.ID) != to || r.StepEnded(&n) })
	f.Bases = slices.DeleteFunc(slices.Clone(r.Bases), func(b casefile.Basis) bool { return b.Grantee != to })
	for _, st := range r.StepsOf(to) {
		f.Steps = append(f.Steps, *st)
	}
	id := ledger.NewID()
	statement, err := ledger.Entry{Suite: gm.Suite, Kind: ledger.KindStatement, ID: id, Author: r.Self,
		Origin: j.member.Clock().UnixMilli(),
		Statement: &ledger.Statement{Type: typeReferral, Commitment: commitmentOf(f, j.member.Engine),
			Content: []byte(to)},
	}.Encode()
	r.Peers = append(r.Peers, casefile.Peer{Dept: to, Referral: id, Statement: statement})
	r.Send(to, casefile.Message{Refer: f, Names: j.namesFor(r, to)})
	return err
}

// formFor returns the entered values that a department receives.
func formFor(r *casefile.Record, dept exchange.Dept) []casefile.FormValue {
	return slices.DeleteFunc(slices.Clone(r.Form),
		func(v casefile.FormValue) bool { return !r.Receives(dept, r.Field(v.Party, v.Field)) })
}

// ForwardForm passes changed values to the departments whose unfinished steps receive them.
func ForwardForm(r *casefile.Record, changed []cases.FormValue) {
	if !r.Leads() {
		return
	}
	for _, p := range r.Peers {
		atWork := func(id string) bool { return r.StepSpec(id).Department == p.Dept && !r.Step(id).State.Ended() }
		var m casefile.Message
		for _, v := range changed {
			if slices.ContainsFunc(r.Field(v.Party, v.Field).Steps, atWork) {
				m.Form = append(m.Form, casefile.FormValue(v))
			}
		}
		if len(m.Form) > 0 {
			r.Send(p.Dept, m)
		}
	}
}

func enterForwarded(r *casefile.Record, values []casefile.FormValue) error {
	list := make([]cases.FormValue, len(values))
	for i, v := range values {
		list[i] = cases.FormValue(v)
	}
	return r.Enter(list)
}

func badReferral(format string, args ...any) error {
	return casefile.Invalid("", "notify the operators of both nodes", "the referral was refused: "+format, args...)
}

// refersTo reports whether an entry is the statement of a referral to a department.
func refersTo(entry ledger.Entry, dept exchange.Dept) bool {
	st := entry.Statement
	return st != nil && st.Type == typeReferral && string(st.Content) == string(dept)
}

// acceptReferral checks a referral against the ledger and returns the case that it opens here. What this department
// requests, and why, comes from the published definition and not from the lead's message.
func (j *Coordinator) acceptReferral(ctx context.Context, lead exchange.Dept, id ledger.ID, f *casefile.Referral) (
	*casefile.Record, error) {
	_, entry, err := j.member.Receipt(ctx, lead, id)
	if err != nil {
		return nil, err
	}
	if !refersTo(entry, j.member.Self) || entry.Statement.Commitment != commitmentOf(f, j.member.Engine) {
		return nil, badReferral("it is not the one that the ledger records")
	}
	def, err := j.cfg.Matters.DefinitionAt(ctx, f.Matter, lead, f.Version)
	if err != nil {
		return nil, err
	}
	law, err := j.member.Law(ctx)
	if err != nil {
		return nil, err
	}
	r := &casefile.Record{ID: id, State: cases.Open, Self: j.member.Self, Matter: def, Number: f.Number, Lang: f.Lang,
		Created: f.Created, NotAfter: f.NotAfter, Expires: j.cfg.KeptUntil(law, j.member.Clock()).Unix(),
		Peers: []casefile.Peer{{Dept: lead, Referral: id}}}
	if err := adopt(r, f, j.member.PopulationOf); err != nil {
		return nil, err
	}
	if err := enterForwarded(r, f.Form); err != nil {
		return nil, err
	}
	if err := j.checkReferredConsents(ctx, r, f.Witnesses); err != nil {
		return nil, err
	}
	if casefile.Find(r.Steps, func(st *casefile.Step) bool { return st.State == cases.Referred }) != nil {
		r.Emit(exchange.EventCaseReferred)
	}
	return r, nil
}

// adopt copies from a referral what the lead is entitled to say.
func adopt(r *casefile.Record, f *casefile.Referral, population func(exchange.Subject) exchange.Population) error {
	if !f.Number.Valid() || len(f.People) == 0 || len(f.Steps) == 0 {
		return badReferral("it lacks a case number, a party or a step")
	}
	for _, p := range f.People {
		if p.Subject.Check(population(p.Subject)) != nil || r.Person(p.Party) != nil {
			return badReferral("a party is malformed or listed twice")
		}
		r.People = append(r.People, casefile.Person{Party: p.Party, Role: p.Role, Name: p.Name, Subject: p.Subject})
	}
	for _, st := range f.Steps {
		spec := r.StepSpec(st.ID)
		if spec == nil || spec.Department != r.Self || r.Step(st.ID) != nil ||
			st.State != cases.Pending && st.State != cases.Referred {
			return badReferral("a step is not this department's")
		}
		r.Steps = append(r.Steps, casefile.Step{ID: st.ID, State: st.State, Changed: st.Changed, Due: st.Due})
	}
	return adoptNeeds(r, f)
}

// adoptNeeds copies the needs and legal bases of a referral or an extension.
func adoptNeeds(r *casefile.Record, f *casefile.Referral) error {
	for _, b := range f.Bases {
		if !exchange.ValidID(b.ID) || r.Basis(b.ID) != nil || r.Person(b.Party) == nil || b.Grantee != r.Self {
			return badReferral("a legal basis is not this department's")
		}
		r.Bases = append(r.Bases,
			casefile.Basis{ID: b.ID, Kind: b.Kind, Party: b.Party, Provider: b.Provider, Grantee: b.Grantee,
				MaxReads: b.MaxReads, Consent: b.Consent})
	}
	for _, n := range f.Needs {
		n = casefile.Need{Party: n.Party, ID: n.ID, Holder: n.Holder, Basis: n.Basis, Status: n.Status, Cause: n.Cause}
		if !fitsDefinition(r, &n) {
			return badReferral("a need is not in the matter's definition")
		}
		if n.Requested() {
			n.Cause = casefile.NotAccepted
		}
		r.Needs = append(r.Needs, n)
	}
	return nil
}

// fitsDefinition reports whether a referred need is one that the definition gives this department, and is not yet met.
func fitsDefinition(r *casefile.Record, n *casefile.Need) bool {
	spec, p, b := r.Spec(n.ID), r.Person(n.Party), r.Basis(n.Basis)
	if spec == nil || p == nil || r.Step(spec.Step) == nil || !slices.Contains(spec.Parties, p.Role) ||
		r.Need(n.Ref()) != nil || !slices.Contains([]cases.Status{cases.Waiting, cases.MustBring, cases.Declined},
		n.Status) {
		return false
	}
	if b == nil {
		return !n.Requested() && n.Cause != casefile.Revoked
	}
	return (spec.Origin == matter.Exchange || spec.Origin == matter.Deposit) && slices.Contains(spec.Holders,
		n.Holder) &&
		b.Kind == spec.Basis && b.Party == n.Party && b.Provider == n.Holder && n.Cause != casefile.Revoked
}

func (j *Coordinator) checkReferredConsents(ctx context.Context, r *casefile.Record,
	witnesses []authority.Ticket) error {
	for i := range r.Bases {
		if err := j.checkReferredConsent(ctx, r, &r.Bases[i], witnesses); err != nil {
			return err
		}
	}
	r.DeclineUncovered()
	return nil
}

// checkReferredConsent checks a consent before this department registers it in its own name. One that has expired on
// the way, or whose witnesses no longer serve, is dropped, and its materials have to be brought.
func (j *Coordinator) checkReferredConsent(ctx context.Context, r *casefile.Record, b *casefile.Basis,
	witnesses []authority.Ticket) error {
	c := b.Consent
	if c == nil {
		return nil
	}
	if b.Kind != exchange.BasisConsent || c.Basis != exchange.BasisConsent || c.Sheet == nil || c.Grantee != r.Self ||
		c.Provider != b.Provider || c.Subject != r.Person(b.Party).Subject || c.Matter != r.Matter.Matter ||
		c.Case != r.Number || time.Unix(c.NotBefore, 0).After(j.member.Clock().Add(exchange.SignedAhead)) {
		return badReferral("a consent belongs to another case")
	}
	b.Authority = ledger.ID(c.ID).String()
	if err := j.checkUnused(ctx, r, b); err != nil {
		return err
	}
	witnessed, err := j.witnessedByLead(ctx, r.Matter.Lead, c.Collection, witnesses)
	if err == nil {
		err = j.cfg.Consents.CheckSheet(ctx, *c)
	}
	if err == nil {
		err = j.local.CheckScans(ctx, r, b)
	}
	if err != nil && !casefile.Final(err) {
		return err
	}
	if err != nil || !witnessed {
		j.member.Log.Warn("rejected a referred consent", "lead", string(r.Matter.Lead), "witnessed", witnessed,
			"err", err)
		b.Consent, b.Authority = nil, ""
		why := casefile.BadConsent
		if exchange.Is(err, exchange.Denied) { // the signer has been blocked meanwhile
			why = casefile.Cause(exchange.AsError(err).Code)
		}
		for _, n := range r.NeedsOn(b) {
			n.Set(cases.MustBring, why)
		}
	}
	return nil
}

// checkUnused refuses a consent that is on the ledger already, unless this department has registered it for the same
// referral, and has then lost the case in a restore.
func (j *Coordinator) checkUnused(ctx context.Context, r *casefile.Record, b *casefile.Basis) error {
	f, err := j.member.Fact(ctx, ledger.FactAuthority, b.Authority)
	if err != nil || f == nil {
		return local.LedgerError("casework.Receive", err)
	}
	referred, _, errEntry := j.member.Ledger.Lookup(r.Matter.Lead, r.ID)
	_, used, errIndex := j.store.ByRef(b.Authority)
	if err := errors.Join(errEntry, errIndex); err != nil {
		return err
	}
	if used || f.Grantee != r.Self || f.Provider != b.Provider || f.Version <= referred {
		return badReferral("a consent is already registered")
	}
	return nil
}

// witnessedByLead reports whether the officers of a consent are different people on the lead's roster.
func (j *Coordinator) witnessedByLead(ctx context.Context, lead exchange.Dept, c authority.Collection,
	tickets []authority.Ticket) (ok bool, err error) {
	err = j.member.Ledger.Read(ctx, func(v *ledger.View) error {
		var seen []authority.Ticket
		ok = true
		for _, officer := range []exchange.Operator{c.Officer, c.Second} {
			t := casefile.Find(tickets, func(t *authority.Ticket) bool { return t.Operator == officer })
			if t == nil {
				ok = ok && officer == ""
				continue
			}
			serves, _ := j.member.Reader.Serves(v, lead, *t)
			ok, seen = ok && serves && !slices.ContainsFunc(seen, t.SamePerson), append(seen, *t)
		}
		return nil
	})
	return ok, local.LedgerError("casework.Receive", err)
}
