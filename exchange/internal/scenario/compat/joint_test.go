//go:build compat

package compat

import (
	"slices"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/testkit/wait"
)

// TestMixedJointCases upgrades only the centre. It leads a retirement with a department that runs the newest release,
// and takes part in a birth that such a department leads.
func TestMixedJointCases(t *testing.T) {
	t.Parallel()
	release, current := lastRelease(t)
	c := runDemo(t, release, current)
	c.stop(centre)
	c.start(current, centre)
	r := &records{snapshot: snapshot{demoCluster: c}}

	retirement := jointMatter{lead: centre, other: "zhujian",
		steps: []jointStep{{centre, "eligibility"}, {centre, "pension"}, {"zhujian", "fund"}},
		plan: cases.Plan{Matter: "000714009000", Without: []string{"award"},
			Parties:   []cases.Person{{Role: "applicant", Name: demo.WifeName, Subject: demo.Wife()}},
			Materials: []cases.Material{{Ref: cases.Ref{Party: "applicant", Need: "contributions"}}}}}
	birth := jointMatter{lead: "weijian", other: centre,
		steps: []jointStep{{"weijian", "certificate"}, {"gongan", "registration"}, {centre, "insurance"}},
		plan: cases.Plan{Matter: demo.BirthMatter, Without: []string{"deduction"}, Parties: []cases.Person{
			{Role: "mother", Name: demo.WifeName, Subject: demo.Wife()},
			{Role: "child", Name: demo.NewbornName, Subject: demo.Newborn()}}}}
	for _, m := range []jointMatter{retirement, birth} {
		r.approveJointCase(m)
		r.withdrawFromJointCase(m)
	}
}

type jointStep struct{ dept, id string }

// In a jointMatter, lead and other run different versions.
type jointMatter struct {
	lead, other string
	plan        cases.Plan
	steps       []jointStep
}

// applyJointly submits a case. It returns it with the line of the other department's consent, and that line's party.
func (r *records) applyJointly(m jointMatter, number exchange.Case) (c cases.Case, party string, line cases.Line) {
	r.t.Helper()
	m.plan.Case = number
	application := demo.SignOnPaper(r.plan(m.lead, m.plan))
	if len(application.Sheets) > 1 {
		application.Sheets[1].Guardian = &exchange.Deputy{Subject: demo.Wife(),
			Evidence: []string{strings.Repeat("c7", 32)}}
	}
	var names []cases.NameConfirmation
	if m.lead != centre { // the release takes no confirmation of an unchecked name, so the centre's officers make it
		names, application.Names = application.Names, nil
	}
	c, err := r.sdk(m.lead).SubmitCase(r.t.Context(), application)
	check(r.t, err)
	if names != nil {
		referral := r.awaitOpenCase(centre, func(s cases.Summary) bool {
			return s.Case == number && s.Matter == m.plan.Matter
		})
		wait.For(r.t, "the centre confirms the name", func() error { // the lead's result may be on its way
			_, err := r.client(centre).UpdateCase(r.t.Context(), referral, cases.Update{Names: names})
			return err
		})
	}
	last := c.Parties[len(c.Parties)-1]
	line = last.Sheet.Lines[slices.IndexFunc(last.Sheet.Lines, func(l cases.Line) bool {
		return l.Kind == cases.MainLine && string(l.Recipient) == m.other
	})]
	r.awaitConsent(line, "active")
	return c, last.Party, line
}

func (r *records) approveJointCase(m jointMatter) {
	c, _, line := r.applyJointly(m, "MIXED-1")
	for _, st := range m.steps {
		id := r.awaitOpenCase(st.dept, func(s cases.Summary) bool {
			return s.Case == c.Case && s.Matter == m.plan.Matter
		})
		for _, report := range []cases.Report{{State: cases.Accepted}, {State: cases.Decided, Result: cases.Approved}} {
			report.Step = st.id
			report.Staff = cases.Staff{Operator: "op-0417", Supervisor: "op-0601"}
			wait.For(r.t, st.id+" is "+string(report.State), func() error { // its referral may be on its way
				_, err := r.client(st.dept).ReportStep(r.t.Context(), id, report)
				return err
			})
		}
		r.awaitStep(m.lead, c.ID, st.id, cases.Decided)
	}
	_, err := r.sdk(m.lead).DecideCase(r.t.Context(), c.ID, cases.Closing{Operator: "op-0417", Result: cases.Approved})
	check(r.t, err)
	r.awaitConsent(line, "withdrawn")
}

func (r *records) withdrawFromJointCase(m jointMatter) {
	c, party, line := r.applyJointly(m, "MIXED-2")
	_, err := r.sdk(m.lead).WithdrawLine(r.t.Context(), c.ID,
		cases.Withdrawal{Party: party, Line: line.Number, Officer: "op-0417"})
	check(r.t, err)
	r.awaitConsent(line, "withdrawn")
}

// awaitConsent waits until the holder shows a line's consent in a state.
func (r *records) awaitConsent(line cases.Line, state string) {
	r.t.Helper()
	wait.Until(r.t, "the consent is "+state, func() bool {
		info, _ := r.client(string(line.Provider)).Authority(r.t.Context(), line.Authority)
		return info.State == state
	})
}
