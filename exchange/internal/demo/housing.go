package demo

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/demo/demodata"
)

// HousingPlan returns the couple's application for public rental housing. The housing department's own system
// supplies that neither of them owns a home.
func HousingPlan(number exchange.Case) cases.Plan {
	return cases.Plan{Matter: StoryMatter, Case: number,
		Parties: []cases.Person{
			{Role: "applicant", Name: WifeName, Subject: Wife()},
			{Role: "spouse", Name: HusbandName, Subject: Husband()},
		},
		Materials: []cases.Material{
			{Ref: cases.Ref{Party: "applicant", Need: "homes"}},
			{Ref: cases.Ref{Party: "spouse", Need: "homes"}},
		}}
}

// SignOnPaper returns the application in which everybody has ticked every line of a draft at the counter. The two
// officers confirm the names that no holder can compare. Each sheet's own hash stands for that of its scan.
func SignOnPaper(draft cases.Case) cases.Application {
	a := cases.Application{Plan: draft.ID, Staff: cases.Staff{Operator: operator}}
	officers := []exchange.Operator{operator, "op-0502"}
	for _, p := range draft.Parties {
		if p.NameCheck != nil && p.NameCheck.State == cases.NameUnchecked {
			a.Names = append(a.Names, cases.NameConfirmation{Party: p.Party, Reason: cases.NotCompared,
				Officers: officers, Number: p.Subject.ID})
		}
		if p.Sheet != nil {
			a.Sheets = append(a.Sheets, cases.SignedSheet{Party: p.Party, Root: p.Sheet.Root, Agreed: p.Sheet.Numbers(),
				Channel: "window", Evidence: []string{p.Sheet.Root}, Officers: slices.Clone(officers)})
		}
	}
	return a
}

// apply is the first scene: two calls get every material of the couple's application. It leaves case.json, and
// plan.json for the reader's own case.
func (s *story) apply(ctx context.Context) error {
	counter := s.cluster.Client(demodata.Zhujian).In(s.Lang)
	draft, err := counter.PlanCase(ctx, HousingPlan("ZJ-2026-0416"))
	if err != nil {
		return err
	}
	s.print("%s and %s apply for public rental housing. API call 1 returns their consent sheets (%d and %d items)",
		WifeName, HusbandName, len(draft.Parties[0].Sheet.Lines), len(draft.Parties[1].Sheet.Lines))
	c, err := counter.SubmitCase(ctx, SignOnPaper(draft))
	if err != nil {
		return err
	}
	if !c.Ready {
		return fmt.Errorf("the housing case is not ready: %+v", c.Needs)
	}
	// c.Spared would also count the housing department's own records.
	fetched, holders := 0, map[exchange.Dept]bool{}
	for _, n := range c.Needs {
		if n.Answer != nil && n.Status.Satisfied() {
			fetched++
			holders[n.Holder] = true
		}
	}
	s.print("Each signs once. API call 2 gets %d materials from %d other departments, and the case is ready. For %s:",
		fetched, len(holders), WifeName)
	for _, n := range c.Needs {
		if a := n.Answer; a != nil && n.Party == "applicant" {
			fmt.Fprintf(s.Out, "           ✓ %s ← %s  #%d  %s\n", n.Title, n.Holder, a.Receipt.Index, s.gist(a))
		}
	}
	body, _, err := counter.Send(ctx, http.MethodGet, "/api/v1/cases/"+c.ID, "", nil)
	if err != nil {
		return err
	}
	return errors.Join(s.writeJSON("case.json", json.RawMessage(body)),
		s.writeJSON("plan.json", HousingPlan("ZJ-2026-0001")))
}

func (s *story) writeJSON(name string, v any) error {
	pretty, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		return err
	}
	return os.WriteFile(s.path(name), append(pretty, '\n'), 0o600)
}

// gist shows the values and truths of a response, and how many rows it has.
func (s *story) gist(a *exchange.Answer) string {
	var parts []string
	if len(a.Rows) > 0 {
		parts = append(parts, s.text("rows: %d", len(a.Rows)))
	}
	for _, f := range a.Fields {
		if f.View.Mode == exchange.Value {
			parts = append(parts, string(f.View.Field)+"="+f.Value)
		} else {
			parts = append(parts, fmt.Sprintf("%s: %t", f.View.Predicate, f.Holds))
		}
	}
	return strings.Join(parts, ", ")
}
