package demo

import (
	"context"
	"fmt"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/demo/demodata"
)

// fewestPublished is the least number of ratings or complaints that the public site does not suppress.
const fewestPublished = 20

// planCases adds the applications. Housing has far more in the last month than in the one before. The retirements
// are in the earlier month, so that the public site has figures even in the hour before the last one is declared.
func (h *history) planCases() {
	staff := handlers()
	serial := 0
	apply := func(days []time.Time, people []exchange.Subject, rated bool,
		handle func(context.Context, cases.Plan, exchange.Operator) error) {
		for i, who := range people {
			serial++
			plan := cases.Plan{Case: exchange.Case(fmt.Sprintf("SYNTHETIC-CASE-%03d", serial)),
				Parties: []cases.Person{{Role: "applicant", Name: h.people.residents[who].name, Subject: who}}}
			h.add(days[i%busyDays], busyHour, func(ctx context.Context) error {
				if err := handle(ctx, plan, staff[i%len(staff)].ID); err != nil || !rated {
					return err
				}
				return h.rate(ctx, who, citizen.VerySatisfied-citizen.Level(i%7/3))
			})
		}
	}
	slices.SortStableFunc(h.unused, func(a, b exchange.Subject) int { // the oldest retire
		return h.people.residents[a].born.Compare(h.people.residents[b].born)
	})
	apply(h.earlier, h.take(fewestPublished), true, h.retire)
	apply(h.earlier, h.take(busyDays), false, h.house)
	apply(h.last, h.take(fewestPublished), true, h.house)
	for i, who := range h.take(3) {
		h.add(h.last[2*i], busyHour, func(ctx context.Context) error { // the handler has forgotten the consent
			q := requestUnder(consentFor(who, exchange.Case(fmt.Sprint("SYNTHETIC-DENIED-", i)), 1).Covered, "")
			q.Operator = staff[i].ID
			h.requests.Add(1)
			_, err := h.ask(ctx, demodata.Zhujian, q, exchange.Refused)
			return err
		})
	}
}

// submit plans a case and submits it with its signed sheets.
func (s *story) submit(ctx context.Context, lead exchange.Dept, plan cases.Plan,
	by exchange.Operator) (cases.Case, error) {
	draft, err := s.cluster.Client(lead).PlanCase(ctx, plan)
	if err != nil {
		return cases.Case{}, err
	}
	a := SignOnPaper(draft)
	a.Operator = by
	for i := range a.Sheets {
		a.Sheets[i].Officers[0] = by
	}
	return s.cluster.Client(lead).SubmitCase(ctx, a)
}

// open is submit that counts the case's requests.
func (h *history) open(ctx context.Context, lead exchange.Dept, plan cases.Plan,
	by exchange.Operator) (cases.Case, error) {
	c, err := h.submit(ctx, lead, plan, by)
	for _, n := range c.Needs {
		if n.Answer != nil {
			h.requests.Add(1)
		}
	}
	return c, err
}

// house approves an application for public rental housing.
func (h *history) house(ctx context.Context, plan cases.Plan, by exchange.Operator) error {
	plan.Matter = StoryMatter
	plan.Materials = []cases.Material{{Ref: cases.Ref{Party: "applicant", Need: "homes"}}}
	c, err := h.open(ctx, demodata.Zhujian, plan, by)
	if err != nil {
		return err
	}
	_, err = h.cluster.Client(demodata.Zhujian).DecideCase(ctx, c.ID, cases.Closing{Operator: by,
		Result: cases.Approved})
	return err
}

// retire approves a pension. The applicant has no provident fund, so closing the case cancels housing's step.
func (h *history) retire(ctx context.Context, plan cases.Plan, by exchange.Operator) error {
	plan.Matter = RetirementMatter
	plan.Without = []string{"award"}
	plan.Materials = []cases.Material{{Ref: cases.Ref{Party: "applicant", Need: "contributions"}}}
	c, err := h.open(ctx, demodata.Renshe, plan, by)
	if err != nil {
		return err
	}
	lead := h.cluster.Client(demodata.Renshe)
	for _, r := range []cases.Report{{Step: "eligibility", State: cases.Decided, Result: cases.Approved},
		{Step: "pension", State: cases.Accepted}, {Step: "pension", State: cases.Decided, Result: cases.Approved}} {
		r.Operator = by
		if _, err := lead.ReportStep(ctx, c.ID, r); err != nil {
			return err
		}
	}
	_, err = lead.CloseCase(ctx, c.ID, by)
	return err
}

// rate has a person rate their only case in the portal.
func (h *history) rate(ctx context.Context, who exchange.Subject, level citizen.Level) error {
	token, err := h.enterPortal(ctx, who)
	if err != nil {
		return err
	}
	var list citizen.CaseList
	err = poll(ctx, "the case in the portal", func() (bool, error) {
		list, err = portalData[citizen.CaseList](ctx, h.story, "/cases", token, "")
		return len(list.Cases) > 0, err
	})
	if err != nil {
		return err
	}
	_, err = portalData[any](ctx, h.story, "/cases/"+list.Cases[0].ID+"/rating", token,
		fmt.Sprintf(`{"level": %d}`, level))
	return err
}

// wrongName: somebody gives the wife's number with another name, and the case stops.
func (s *story) wrongName(ctx context.Context) error {
	c, err := s.submit(ctx, demodata.Zhujian, cases.Plan{Matter: StoryMatter, Case: "ZJ-2026-0421",
		Parties: []cases.Person{{Role: "applicant", Name: "张三", Subject: Wife()}}}, handlers()[0].ID)
	if err != nil {
		return err
	}
	if c.Parties[0].NameCheck.State != cases.NameDiffers {
		return fmt.Errorf("the case with a wrong name has not stopped: %+v", c.Needs)
	}
	s.print("Somebody applies for housing with the number of %s and another name.\n"+
		"The name does not match, so the case stops. She can see this in the citizen portal", WifeName)
	return nil
}
