package casework

import (
	"context"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/privacy/notice"
	"xinqiao/exchange/lang"
	"xinqiao/ledger"
)

// Case returns one of the caller's cases. It reads every response from the broker again, so it shows a withdrawal or a
// revocation as soon as the ledger has it.
func (s *Service) Case(ctx context.Context, by cases.Caller, id string) (cases.Case, error) {
	r, err := s.store.get(by, id)
	if err != nil {
		return cases.Case{}, err
	}
	got, err := s.read(ctx, r)
	if err != nil {
		return cases.Case{}, err
	}
	return s.describe(ctx, r, got, by.Language)
}

// read brings r up to date without saving it, and returns its responses.
func (s *Service) read(ctx context.Context, r *record) (*responses, error) {
	if err := s.planNameChecks(ctx, r); err != nil {
		return nil, err
	}
	if err := s.survey(ctx, r); err != nil {
		return nil, err
	}
	got := &responses{}
	if err := s.reread(ctx, r, got); err != nil {
		return nil, err
	}
	if r.State == cases.Open {
		r.Ready = r.ready(got)
	}
	return got, nil
}

// Progress returns what one party may see of a case that this department leads. A case of other people gives the same
// error as one that does not exist.
func (s *Service) Progress(ctx context.Context, by cases.Caller, q cases.Lookup) (cases.Progress, error) {
	r, err := s.store.byNumber(q.Case)
	if err != nil {
		return cases.Progress{}, err
	}
	p := r.personOf(q.Subject)
	if portal := by.Portal && (by.Unit == "" || by.Unit == r.Unit); p == nil || !portal && !r.visibleTo(by) {
		return cases.Progress{}, noCase()
	}
	return s.progress(ctx, r, p, by.Language)
}

func (s *Service) progress(ctx context.Context, r *record, p *person, l lang.Language) (cases.Progress, error) {
	steps, err := s.joint.reportSteps(ctx, r, l)
	out := cases.Progress{Matter: r.Matter.Matter, Title: title(r.Matter.Title, l), Case: r.Number,
		Lead: r.Matter.Lead, State: r.State, Steps: pendingWithdrawals(steps), Bring: []cases.Bring{}}
	if !r.hiddenFrom(p.Party) {
		out.Steps = append([]cases.Step{}, steps...)
		out.Decision = r.Decision.report()
		out.Bring = slices.DeleteFunc(r.toBring(l), func(b cases.Bring) bool { return b.Party != p.Party })
	}
	return out, err
}

func (r *record) summary(now time.Time, l lang.Language) cases.Summary {
	return cases.Summary{ID: r.ID.String(), State: r.State, Matter: r.Matter.Matter, Version: r.Matter.Version,
		Title: title(r.Matter.Title, l), Case: r.Number, Lead: r.Matter.Lead, Created: time.Unix(r.Created, 0).UTC(),
		Ready: r.Ready, Ends: r.firstExpiry(), Ending: r.expiresSoon(now)}
}

func (s *Service) describe(ctx context.Context, r *record, got *responses, l lang.Language) (cases.Case, error) {
	c := cases.Case{Summary: r.summary(s.party.Clock(), l), Expires: time.Unix(r.NotAfter, 0).UTC(),
		Needs: []cases.Need{}, Bring: r.toBring(l), Form: r.form(got, l), Decision: r.Decision.report()}
	if r.Extends != nil {
		c.Extends = r.Extends.ID.String()
	}
	if r.State == cases.Draft {
		c.Expires = r.expiry().UTC()
	}
	law, err := s.party.Law(ctx)
	if err != nil {
		return c, err
	}
	texts := remedies()
	for i := range r.Needs {
		n := &r.Needs[i]
		spec := r.spec(n.ID)
		if r.obtainer(n.ID) != r.Self || r.dropped(n) {
			continue
		}
		if r.heldBack(n) {
			n = &need{Party: n.Party, ID: n.ID, Holder: n.Holder, Status: cases.Waiting, Cause: awaitsName}
		} else if slices.Contains(r.locked, n.ref()) {
			n = &need{Party: n.Party, ID: n.ID, Holder: n.Holder, Status: cases.Waiting, Cause: noClerk}
		} else if r.awaited[n.ref()] != nil {
			n = &need{Party: n.Party, ID: n.ID, Holder: n.Holder, Status: cases.Waiting, Cause: holderUnavailable}
		}
		out := cases.Need{Ref: n.ref(), Title: title(spec.Title, l), Origin: string(spec.Origin),
			Required: !spec.Optional,
			Step:     spec.Step, Holder: n.Holder, Item: spec.Item, Status: n.Status, Cause: string(n.Cause),
			Reason: n.Reason, Exchange: n.Exchange, Answer: got.of(n), Ends: r.needExpiry(&r.Needs[i])}
		if r.State != cases.Closed {
			out.Remedy = n.Cause.remedy(texts, law, l)
		}
		if n.Holder == "" {
			out.Holders = spec.Holders
		}
		if r.spared(n) {
			c.Spared++
		}
		c.Needs = append(c.Needs, out)
	}
	if c.Parties, err = s.reportParties(ctx, r, l); err != nil {
		return c, err
	}
	if c.History, c.Anchor, err = s.joint.reportHistory(r); err != nil {
		return c, err
	}
	if c.ToSign, err = s.reportBatches(r); err != nil {
		return c, err
	}
	c.Steps, err = s.joint.reportSteps(ctx, r, l)
	return c, err
}

func (s *Service) reportParties(ctx context.Context, r *record, l lang.Language) (list []cases.Party, err error) {
	for _, p := range r.People {
		out := cases.Party{Party: p.Party, Person: cases.Person{Role: p.Role, Name: p.Name, Subject: p.Subject},
			NameCheck: r.reportName(p.Party, l), Deceased: r.Matter.Deceased(p.Role)}
		if p.Sheet != nil {
			out.Sheet = s.reportSheet(r, p.Sheet)
			out.Sheet.EvidenceReused = p.Sheet.Reused
		}
		list = append(list, out)
	}
	if r.State != cases.Open || !r.leads() {
		return list, nil
	}
	recorded := map[string]notice.Recorded{}
	ended := map[string]bool{}
	for _, b := range r.Bases {
		if f, err := s.party.Fact(ctx, ledger.FactAuthority, b.Authority); err != nil {
			return nil, err
		} else if f != nil {
			recorded[b.Authority] = notice.Recorded{Index: f.Version - 1, EarlierEnd: b.NotAfter}
			ended[b.Authority] = !f.Active && b.Grantee != r.Self
		}
	}
	w, err := s.sheetWriter(ctx, r)
	for i := range list {
		if p := &list[i]; err == nil && p.Sheet != nil {
			showEnded(p.Sheet, ended)
			p.Receipt = w.Receipt(*p.Sheet, recorded)
		}
	}
	return list, err
}

// showEnded shows the lines of ended consents as withdrawn. The lead gets no event when another department's ends.
func showEnded(sh *cases.Sheet, ended map[string]bool) {
	for i := range sh.Lines {
		if l := &sh.Lines[i]; ended[l.Authority] {
			l.State = withdrawn
			l.WithdrawalPending = false
		}
	}
}

// dropped reports whether a need's step ended without it, so that nothing more will happen to it.
func (r *record) dropped(n *need) bool {
	return r.stepEnded(n) && !n.Status.Satisfied() && n.Status != cases.Invalid && n.Cause != consentWithdrawn &&
		!r.lacks(n)
}

// toBring lists what people have to hand in. For another department's needs, it is what was known at the application.
func (r *record) toBring(l lang.Language) []cases.Bring {
	list := []cases.Bring{}
	for i := range r.Needs {
		n := &r.Needs[i]
		spec := r.spec(n.ID)
		// A corrected value is requested again; nobody has to bring it.
		if r.State != cases.Closed && !n.Status.Satisfied() && n.Status != cases.Waiting && n.Cause != corrected &&
			n.Cause != nameConfirmed && !r.heldBack(n) && (!r.stepEnded(n) || r.lacks(n)) {
			list = append(list, cases.Bring{Ref: n.ref(), Title: title(spec.Title, l), Required: !spec.Optional,
				Department: r.obtainer(n.ID)})
		}
	}
	return list
}

// current reports whether this department works on a need now: not before its step can start, and not after it ended.
func (r *record) current(id string) bool {
	st := r.step(r.spec(id).Step)
	return r.obtainer(id) == r.Self && (st == nil || st.State != cases.Pending && !st.State.Ended())
}

// lacks reports whether this department requires a material now, and does not have it.
func (r *record) lacks(n *need) bool {
	wanted := r.current(n.ID) || r.obtainer(n.ID) == r.Self && r.approvedOn(n)
	return wanted && !r.spec(n.ID).Optional && !n.Status.Satisfied()
}

// ready reports whether this department can decide.
func (r *record) ready(got *responses) bool {
	if r.doubtedParty() != nil || len(r.locked) > 0 || len(r.awaited) > 0 {
		return false
	}
	if !r.leads() && find(r.Steps, func(st *step) bool { return st.Staff.Operator != "" }) == nil {
		return false
	}
	for _, n := range r.Needs {
		if n.Status == cases.Invalid || r.lacks(&n) {
			return false
		}
	}
	return !slices.ContainsFunc(r.form(got, r.Lang), func(f cases.FormField) bool {
		from := r.field(f.Party, f.Field).Need
		return f.Required && f.Value == "" && (from == "" || r.current(from))
	})
}

// Open returns a page of the caller's open cases and of the referrals that no system has accepted, oldest first.
// A page may be short although there is a next one.
func (s *Service) Open(ctx context.Context, by cases.Caller, p exchange.Page) ([]cases.Summary, string, error) {
	ids, next, err := s.store.openPage(p)
	if err != nil {
		return nil, "", err
	}
	var page []*record
	for _, id := range ids {
		if r, err := s.store.owned(by, id); err == nil {
			page = append(page, r)
		} else if !exchange.Is(err, exchange.NotFound) {
			return nil, "", err
		}
	}
	s.rechecks.refresh(ctx, page)
	list := []cases.Summary{}
	for _, r := range page {
		list = append(list, r.summary(s.party.Clock(), by.Language))
	}
	return list, next, nil
}
