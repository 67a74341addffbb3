package casework

import (
	"context"
	"errors"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/core/party"
	"xinqiao/exchange/lang"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
	"xinqiao/policy/matter"
)

const (
	domainReferral = "xinqiao/referral/v1"
	typeReferral   = "referral"
)

// A referral is one department's part of a joint case. It has no material: the department requests those itself.
type referral struct {
	Salt     gm.Digest       `cbor:"1,keyasint"`
	Matter   exchange.Matter `cbor:"2,keyasint"`
	Version  uint32          `cbor:"3,keyasint"`
	Number   exchange.Case   `cbor:"4,keyasint"`
	Lang     lang.Language   `cbor:"5,keyasint"`
	Created  int64           `cbor:"6,keyasint"`
	NotAfter int64           `cbor:"7,keyasint"`

	People    []person           `cbor:"8,keyasint"` // without their sheets
	Needs     []need             `cbor:"9,keyasint,omitempty"`
	Bases     []basis            `cbor:"10,keyasint,omitempty"`
	Form      []formValue        `cbor:"11,keyasint,omitempty"`
	Steps     []step             `cbor:"12,keyasint"`
	Witnesses []authority.Ticket `cbor:"13,keyasint,omitempty"` // on the lead's roster
}

func (f *referral) commitment(e gm.Engine) gm.Digest {
	return gm.Commit(e, domainReferral, f.Salt[:], canon.MustMarshal(f))
}

// applicant returns the first person with the earliest role in the definition, in whatever order they were listed.
func (r *record) applicant() *person {
	for _, role := range r.Matter.Parties {
		if p := find(r.People, func(p *person) bool { return p.Role == role.Role }); p != nil {
			return p
		}
	}
	return &r.People[0]
}

// involves reports whether another department learns of a person: the applicant, and whoever its steps are about.
func (r *record) involves(dept exchange.Dept, p *person) bool {
	needed := find(r.Needs, func(n *need) bool { return n.Party == p.Party && r.obtainer(n.ID) == dept })
	_, fields := r.referralTitles(dept, p)
	return p.Party == r.applicant().Party || needed != nil || len(fields) > 0
}

// referralTitles names a department's steps, and the fields of a person's form that it receives.
func (r *record) referralTitles(dept exchange.Dept, p *person) (steps, fields []string) {
	for _, st := range r.stepsOf(dept) {
		steps = append(steps, title(r.stepSpec(st.ID).Title, r.Lang))
	}
	for _, f := range r.Matter.Form {
		if f.Party == p.Role && r.receives(dept, &f) {
			fields = append(fields, title(f.Title, r.Lang))
		}
	}
	return steps, fields
}

// start starts the first steps of a case that is being opened, and queues a referral for each other department.
// All of them get it at once, so that every consent is on the ledger, and can be withdrawn, from the first day.
func (j *Joint) start(ctx context.Context, r *record) error {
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
	for _, st := range r.stepsOf(r.Self) {
		if err == nil && st.State == cases.Referred {
			st.Staff, err = r.Staff, j.setStep(r, st, cases.Accepted, "")
		}
	}
	j.markNamesSent(r)
	for _, dept := range r.departments()[1:] {
		if err == nil {
			err = j.refer(r, dept)
		}
	}
	return err
}

func (j *Joint) refer(r *record, to exchange.Dept) error {
	f := &referral{Salt: party.Nonce(), Matter: r.Matter.Matter, Version: r.Matter.Version, Number: r.Number,
		Lang:    r.Lang,
		Created: r.Created, NotAfter: r.NotAfter, Form: r.formFor(to)}
	for _, p := range r.People {
		if p.Sheet != nil && find(p.Sheet.Lines,
			func(l *line) bool { return l.Recipient == to && l.State == agreed }) != nil {
			f.Witnesses = union(f.Witnesses, p.Sheet.Witnesses...)
			p.Sheet = nil
			f.People = append(f.People, p)
		}
	}
	f.Needs = slices.DeleteFunc(slices.Clone(r.Needs),
		func(n need) bool { return r.obtainer(n.ID) != to || r.stepEnded(&n) })
	f.Bases = slices.DeleteFunc(slices.Clone(r.Bases), func(b basis) bool { return b.Grantee != to })
	for _, st := range r.stepsOf(to) {
		f.Steps = append(f.Steps, *st)
	}
	id := ledger.NewID()
	statement, err := ledger.Entry{Suite: gm.Suite, Kind: ledger.KindStatement, ID: id, Author: r.Self,
		Origin:    j.party.Clock().UnixMilli(),
		Statement: &ledger.Statement{Type: typeReferral, Commitment: f.commitment(j.party.Engine), Content: []byte(to)},
	}.Encode()
	r.Peers = append(r.Peers, peer{Dept: to, Referral: id, Statement: statement})
	r.send(to, message{Refer: f, Names: j.namesFor(r, to)})
	return err
}

// formFor returns the entered values that a department receives.
func (r *record) formFor(dept exchange.Dept) []formValue {
	return slices.DeleteFunc(slices.Clone(r.Form),
		func(v formValue) bool { return !r.receives(dept, r.field(v.Party, v.Field)) })
}

// forwardForm passes changed values to the departments whose unfinished steps receive them.
func (r *record) forwardForm(changed []cases.FormValue) {
	if !r.leads() {
		return
	}
	for _, p := range r.Peers {
		atWork := func(id string) bool { return r.stepSpec(id).Department == p.Dept && !r.step(id).State.Ended() }
		var m message
		for _, v := range changed {
			if slices.ContainsFunc(r.field(v.Party, v.Field).Steps, atWork) {
				m.Form = append(m.Form, formValue(v))
			}
		}
		if len(m.Form) > 0 {
			r.send(p.Dept, m)
		}
	}
}

func (r *record) enterForwarded(values []formValue) error {
	list := make([]cases.FormValue, len(values))
	for i, v := range values {
		list[i] = cases.FormValue(v)
	}
	return r.enter(list)
}

func badReferral(format string, args ...any) error {
	return invalid("", "notify the operators of both nodes", "the referral was refused: "+format, args...)
}

// refersTo reports whether an entry is the statement of a referral to a department.
func refersTo(entry ledger.Entry, dept exchange.Dept) bool {
	st := entry.Statement
	return st != nil && st.Type == typeReferral && string(st.Content) == string(dept)
}

// acceptReferral checks a referral against the ledger and returns the case that it opens here. What this department
// requests, and why, comes from the published definition and not from the lead's message.
func (j *Joint) acceptReferral(ctx context.Context, lead exchange.Dept, id ledger.ID, f *referral) (*record, error) {
	_, entry, err := j.party.Receipt(ctx, lead, id)
	if err != nil {
		return nil, err
	}
	if !refersTo(entry, j.party.Self) || entry.Statement.Commitment != f.commitment(j.party.Engine) {
		return nil, badReferral("it is not the one that the ledger records")
	}
	def, err := j.cfg.Matters.DefinitionAt(ctx, f.Matter, lead, f.Version)
	if err != nil {
		return nil, err
	}
	law, err := j.party.Law(ctx)
	if err != nil {
		return nil, err
	}
	r := &record{ID: id, State: cases.Open, Self: j.party.Self, Matter: def, Number: f.Number, Lang: f.Lang,
		Created: f.Created, NotAfter: f.NotAfter, Expires: j.cfg.KeptUntil(law, j.party.Clock()).Unix(),
		Peers: []peer{{Dept: lead, Referral: id}}}
	if err := r.adopt(f, j.party.PopulationOf); err != nil {
		return nil, err
	}
	if err := r.enterForwarded(f.Form); err != nil {
		return nil, err
	}
	if err := j.checkReferredConsents(ctx, r, f.Witnesses); err != nil {
		return nil, err
	}
	if find(r.Steps, func(st *step) bool { return st.State == cases.Referred }) != nil {
		r.emit(exchange.EventCaseReferred)
	}
	return r, nil
}

// adopt copies from a referral what the lead is entitled to say.
func (r *record) adopt(f *referral, population func(exchange.Subject) exchange.Population) error {
	if !f.Number.Valid() || len(f.People) == 0 || len(f.Steps) == 0 {
		return badReferral("it lacks a case number, a party or a step")
	}
	for _, p := range f.People {
		if p.Subject.Check(population(p.Subject)) != nil || r.person(p.Party) != nil {
			return badReferral("a party is malformed or listed twice")
		}
		r.People = append(r.People, person{Party: p.Party, Role: p.Role, Name: p.Name, Subject: p.Subject})
	}
	for _, st := range f.Steps {
		spec := r.stepSpec(st.ID)
		if spec == nil || spec.Department != r.Self || r.step(st.ID) != nil ||
			st.State != cases.Pending && st.State != cases.Referred {
			return badReferral("a step is not this department's")
		}
		r.Steps = append(r.Steps, step{ID: st.ID, State: st.State, Changed: st.Changed, Due: st.Due})
	}
	return r.adoptNeeds(f)
}

// adoptNeeds copies the needs and legal bases of a referral or an extension.
func (r *record) adoptNeeds(f *referral) error {
	for _, b := range f.Bases {
		if !exchange.ValidID(b.ID) || r.basis(b.ID) != nil || r.person(b.Party) == nil || b.Grantee != r.Self {
			return badReferral("a legal basis is not this department's")
		}
		r.Bases = append(r.Bases,
			basis{ID: b.ID, Kind: b.Kind, Party: b.Party, Provider: b.Provider, Grantee: b.Grantee,
				MaxReads: b.MaxReads, Consent: b.Consent})
	}
	for _, n := range f.Needs {
		n = need{Party: n.Party, ID: n.ID, Holder: n.Holder, Basis: n.Basis, Status: n.Status, Cause: n.Cause}
		if !r.fits(&n) {
			return badReferral("a need is not in the matter's definition")
		}
		if n.requested() {
			n.Cause = notAccepted
		}
		r.Needs = append(r.Needs, n)
	}
	return nil
}

// fits reports whether a referred need is one that the definition gives this department, and is not yet met.
func (r *record) fits(n *need) bool {
	spec, p, b := r.spec(n.ID), r.person(n.Party), r.basis(n.Basis)
	if spec == nil || p == nil || r.step(spec.Step) == nil || !slices.Contains(spec.Parties, p.Role) ||
		r.need(n.ref()) != nil || !slices.Contains([]cases.Status{cases.Waiting, cases.MustBring, cases.Declined},
		n.Status) {
		return false
	}
	if b == nil {
		return !n.requested() && n.Cause != revoked
	}
	return (spec.Origin == matter.Exchange || spec.Origin == matter.Deposit) && slices.Contains(spec.Holders,
		n.Holder) &&
		b.Kind == spec.Basis && b.Party == n.Party && b.Provider == n.Holder && n.Cause != revoked
}

func (j *Joint) checkReferredConsents(ctx context.Context, r *record, witnesses []authority.Ticket) error {
	for i := range r.Bases {
		if err := j.checkReferredConsent(ctx, r, &r.Bases[i], witnesses); err != nil {
			return err
		}
	}
	r.declineUncovered()
	return nil
}

// checkReferredConsent checks a consent before this department registers it in its own name. One that has expired on
// the way, or whose witnesses no longer serve, is dropped, and its materials have to be brought.
func (j *Joint) checkReferredConsent(ctx context.Context, r *record, b *basis, witnesses []authority.Ticket) error {
	c := b.Consent
	if c == nil {
		return nil
	}
	if b.Kind != exchange.BasisConsent || c.Basis != exchange.BasisConsent || c.Sheet == nil || c.Grantee != r.Self ||
		c.Provider != b.Provider || c.Subject != r.person(b.Party).Subject || c.Matter != r.Matter.Matter ||
		c.Case != r.Number || time.Unix(c.NotBefore, 0).After(j.party.Clock().Add(exchange.SignedAhead)) {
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
	if err != nil && !final(err) {
		return err
	}
	if err != nil || !witnessed {
		j.party.Log.Warn("rejected a referred consent", "lead", string(r.Matter.Lead), "witnessed", witnessed,
			"err", err)
		b.Consent, b.Authority = nil, ""
		why := badConsent
		if exchange.Is(err, exchange.Denied) { // the signer has been blocked meanwhile
			why = cause(exchange.AsError(err).Code)
		}
		for _, n := range r.needsOn(b) {
			n.set(cases.MustBring, why)
		}
	}
	return nil
}

// checkUnused refuses a consent that is on the ledger already, unless this department has registered it for the same
// referral, and has then lost the case in a restore.
func (j *Joint) checkUnused(ctx context.Context, r *record, b *basis) error {
	f, err := j.party.Fact(ctx, ledger.FactAuthority, b.Authority)
	if err != nil || f == nil {
		return party.LedgerError("casework.Receive", err)
	}
	referred, _, errEntry := j.party.Ledger.Lookup(r.Matter.Lead, r.ID)
	_, used, errIndex := j.store.byRef(b.Authority)
	if err := errors.Join(errEntry, errIndex); err != nil {
		return err
	}
	if used || f.Grantee != r.Self || f.Provider != b.Provider || f.Version <= referred {
		return badReferral("a consent is already registered")
	}
	return nil
}

// witnessedByLead reports whether the officers of a consent are different people on the lead's roster.
func (j *Joint) witnessedByLead(ctx context.Context, lead exchange.Dept, c authority.Collection,
	tickets []authority.Ticket) (ok bool, err error) {
	err = j.party.Ledger.Read(ctx, func(v *ledger.View) error {
		var seen []authority.Ticket
		ok = true
		for _, officer := range []exchange.Operator{c.Officer, c.Second} {
			t := find(tickets, func(t *authority.Ticket) bool { return t.Operator == officer })
			if t == nil {
				ok = ok && officer == ""
				continue
			}
			serves, _ := j.party.Reader.Serves(v, lead, *t)
			ok, seen = ok && serves && !slices.ContainsFunc(seen, t.SamePerson), append(seen, *t)
		}
		return nil
	})
	return ok, party.LedgerError("casework.Receive", err)
}
