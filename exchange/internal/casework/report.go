package casework

import (
	"context"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/exchange/internal/privacy/notice"
	"xinqiao/exchange/lang"
	"xinqiao/ledger"
)

// Case returns one of the caller's cases. It reads every response from the broker again, so it shows a withdrawal or a
// revocation as soon as the ledger has it.
func (s *Service) Case(ctx context.Context, by cases.Caller, id string) (cases.Case, error) {
	r, err := s.store.Get(by, id)
	if err != nil {
		return cases.Case{}, err
	}
	got, err := s.Read(ctx, r)
	if err != nil {
		return cases.Case{}, err
	}
	return s.Describe(ctx, r, got, by.Language)
}

// Read brings r up to date without saving it, and returns its responses.
func (s *Service) Read(ctx context.Context, r *casefile.Record) (*casefile.Responses, error) {
	if err := s.planNameChecks(ctx, r); err != nil {
		return nil, err
	}
	if err := s.survey(ctx, r); err != nil {
		return nil, err
	}
	got := &casefile.Responses{}
	if err := s.reread(ctx, r, got); err != nil {
		return nil, err
	}
	if r.State == cases.Open {
		r.Ready = r.IsReady(got)
	}
	return got, nil
}

// Progress returns what one party may see of a case that this department leads. A case of other people gives the same
// error as one that does not exist.
func (s *Service) Progress(ctx context.Context, by cases.Caller, q cases.Lookup) (cases.Progress, error) {
	r, err := s.store.ByNumber(q.Case)
	if err != nil {
		return cases.Progress{}, err
	}
	p := r.PersonOf(q.Subject)
	if portal := by.Portal && (by.Unit == "" || by.Unit == r.Unit); p == nil || !portal && !r.VisibleTo(by) {
		return cases.Progress{}, casefile.NoCase()
	}
	return s.progress(ctx, r, p, by.Language)
}

func (s *Service) progress(ctx context.Context, r *casefile.Record, p *casefile.Person, l lang.Language) (
	cases.Progress, error) {
	steps, err := s.joint.ReportSteps(ctx, r, l)
	out := cases.Progress{Matter: r.Matter.Matter, Title: casefile.Title(r.Matter.Title, l), Case: r.Number,
		Lead: r.Matter.Lead, State: r.State, Steps: pendingWithdrawals(steps), Bring: []cases.Bring{}}
	if !hiddenFrom(r, p.Party) {
		out.Steps = append([]cases.Step{}, steps...)
		out.Decision = r.Decision.Report()
		out.Bring = slices.DeleteFunc(r.ToBring(l), func(b cases.Bring) bool { return b.Party != p.Party })
	}
	return out, err
}

// Describe returns a case as the API shows it. got has the responses to show, and may be nil.
func (s *Service) Describe(ctx context.Context, r *casefile.Record, got *casefile.Responses, l lang.Language) (
	cases.Case, error) {
	c := cases.Case{Summary: r.Summary(s.member.Clock(), l), Expires: time.Unix(r.NotAfter, 0).UTC(),
		Needs: []cases.Need{}, Bring: r.ToBring(l), Form: r.PrefilledForm(got, l), Decision: r.Decision.Report()}
	if r.Extends != nil {
		c.Extends = r.Extends.ID.String()
	}
	if r.State == cases.Draft {
		c.Expires = r.Expiry().UTC()
	}
	law, err := s.member.Law(ctx)
	if err != nil {
		return c, err
	}
	for i := range r.Needs {
		n := &r.Needs[i]
		spec := r.Spec(n.ID)
		if r.Obtainer(n.ID) != r.Self || isDropped(r, n) {
			continue
		}
		if r.HeldBack(n) {
			n = &casefile.Need{Party: n.Party, ID: n.ID, Holder: n.Holder, Status: cases.Waiting,
				Cause: casefile.AwaitsName}
		} else if slices.Contains(r.LockedNeeds, n.Ref()) {
			n = &casefile.Need{Party: n.Party, ID: n.ID, Holder: n.Holder, Status: cases.Waiting,
				Cause: casefile.NoClerk}
		} else if r.Awaited[n.Ref()] != nil {
			n = &casefile.Need{Party: n.Party, ID: n.ID, Holder: n.Holder, Status: cases.Waiting,
				Cause: casefile.HolderUnavailable}
		}
		out := cases.Need{Ref: n.Ref(), Title: casefile.Title(spec.Title, l), Origin: string(spec.Origin),
			Required: !spec.Optional,
			Step:     spec.Step, Holder: n.Holder, Item: spec.Item, Status: n.Status, Cause: string(n.Cause),
			Reason: n.Reason, Exchange: n.Exchange, Answer: got.Of(n), Ends: r.NeedExpiry(&r.Needs[i])}
		if r.State != cases.Closed {
			out.Remedy = remedyFor(n.Cause, law, l)
		}
		if n.Holder == "" {
			out.Holders = spec.Holders
		}
		if isSpared(r, n) {
			c.Spared++
		}
		c.Needs = append(c.Needs, out)
	}
	if c.Parties, err = s.reportParties(ctx, r, l); err != nil {
		return c, err
	}
	if c.History, c.Anchor, err = s.joint.ReportHistory(r); err != nil {
		return c, err
	}
	if c.ToSign, err = s.reportBatches(r); err != nil {
		return c, err
	}
	c.Steps, err = s.joint.ReportSteps(ctx, r, l)
	return c, err
}

func (s *Service) reportParties(ctx context.Context, r *casefile.Record, l lang.Language) (
	list []cases.Party, err error) {
	for _, p := range r.People {
		out := cases.Party{Party: p.Party, Person: cases.Person{Role: p.Role, Name: p.Name, Subject: p.Subject},
			NameCheck: reportName(r, p.Party, l), Deceased: r.Matter.Deceased(p.Role)}
		if p.Sheet != nil {
			out.Sheet = s.reportSheet(r, p.Sheet)
			out.Sheet.EvidenceReused = p.Sheet.Reused
		}
		list = append(list, out)
	}
	if r.State != cases.Open || !r.Leads() {
		return list, nil
	}
	recorded := map[string]notice.Recorded{}
	ended := map[string]bool{}
	for _, b := range r.Bases {
		if f, err := s.member.Fact(ctx, ledger.FactAuthority, b.Authority); err != nil {
			return nil, err
		} else if f != nil {
			recorded[b.Authority] = notice.Recorded{Index: f.Version - 1, EarlierEnd: b.NotAfter}
			ended[b.Authority] = !f.Active && b.Grantee != r.Self
		}
	}
	w, err := s.SheetWriter(ctx, r)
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
			l.State = casefile.LineWithdrawn
			l.WithdrawalPending = false
		}
	}
}

// isDropped reports whether a need's step ended without it, so that nothing more will happen to it.
func isDropped(r *casefile.Record, n *casefile.Need) bool {
	return r.StepEnded(n) && !n.Status.Satisfied() && n.Status != cases.Invalid &&
		n.Cause != casefile.ConsentWithdrawn && !r.Lacks(n)
}

// Open returns a page of the caller's open cases and of the referrals that no system has accepted, oldest first.
// A page may be short although there is a next one.
func (s *Service) Open(ctx context.Context, by cases.Caller, p exchange.Page) ([]cases.Summary, string, error) {
	ids, next, err := s.store.OpenPage(p)
	if err != nil {
		return nil, "", err
	}
	var page []*casefile.Record
	for _, id := range ids {
		if r, err := s.store.Owned(by, id); err == nil {
			page = append(page, r)
		} else if !exchange.Is(err, exchange.NotFound) {
			return nil, "", err
		}
	}
	s.rechecks.refresh(ctx, page)
	list := []cases.Summary{}
	for _, r := range page {
		list = append(list, r.Summary(s.member.Clock(), by.Language))
	}
	return list, next, nil
}
