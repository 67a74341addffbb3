package console

import (
	"cmp"
	"context"
	"net/http"
	"strconv"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework"
	"xinqiao/exchange/internal/oversight/signing"
)

func caseAddress(id string) string { return counterPath + "/cases/" + id }

type counterCase struct {
	casework.View
	Witnesses, Supervisors []option
}

// openCase returns the request's case, and ends the clerk's inquiry for anybody who is not a party to it.
func (c counter) openCase() (casework.View, error) {
	v, err := c.desk.View(c.r.Context(), c.r.PathValue("id"))
	var parties []exchange.Subject
	for _, p := range v.Parties {
		parties = append(parties, p.Subject)
	}
	c.endInquiry(c.r, parties...)
	return v, err
}

// showCase shows a case, and takes its forms.
func (c counter) showCase() (err error) {
	var v counterCase
	if v.View, err = c.openCase(); err != nil {
		return err
	}
	var refused error
	if c.r.Method == http.MethodPost {
		if refused = c.changeCase(v.View); refused == nil {
			return nil
		}
	}
	if v.Supervisors, err = c.colleagues("supervisor"); err != nil {
		return err
	}
	if v.Witnesses, err = c.colleagues("witness"); err != nil {
		return err
	}
	page := "counter_case"
	if v.State == cases.Draft {
		page = "counter_draft"
	}
	return c.formPage(c.w, c.r, page, v, c.typedForm(c.r, c.r.URL.Path), refused)
}

func (c counter) changeCase(v casework.View) (err error) {
	ctx, by, next := c.r.Context(), c.desk.Caller, caseAddress(v.ID)
	action, target, _ := strings.Cut(c.typed("do"), " ")
	party, part, _ := strings.Cut(target, " ")
	switch need := (cases.Ref{Party: party, Need: part}); {
	case hasFiles(c.r):
		if err = c.acceptScans(); err == nil && v.State == cases.Draft { // otherwise it was sent twice
			return c.submit(v)
		}
	case action == "retry":
		return c.retry(v, need)
	case action == "name":
		return c.confirmName(v, party)
	case action == "step":
		return c.reportStep(v, target)
	case action == "form":
		err, next = c.saveForm(v), next+"#form"
	case action == "paper":
		_, err = c.desk.Update(ctx, by, v.ID, cases.Update{Materials: []cases.Material{{Ref: need}}})
	case action == "withdraw":
		line, _ := strconv.Atoi(part) // 0 is refused
		_, err = c.desk.Withdraw(ctx, by, v.ID, cases.Withdrawal{Party: party, Line: line, Officer: c.staff().Operator})
	case action == "close", action == "discard" && v.State == cases.Draft:
		_, err = c.desk.Close(ctx, by, v.ID, cases.Closing{Operator: c.staff().Operator})
		next = counterPath
	default:
		err = c.refuse(c.r, "counter.error")
	}
	if err == nil {
		redirect(c.w, c.r, next)
	}
	return c.explain(err)
}

// saveForm enters only what the clerk has changed. A prefilled value must not outlive its response.
func (c counter) saveForm(v casework.View) error {
	var u cases.Update
	var titles []string
	for _, f := range v.Form {
		name := f.Party + "-" + f.Field
		if f.Value = c.typed("form-" + name); f.Value == c.typed("shown-"+name) {
			continue
		}
		if f.Source != nil && f.Value == f.Source.Value {
			f.Value = ""
		}
		u.Form, titles = append(u.Form, f.FormValue), append(titles, f.Title)
	}
	_, err := c.desk.Update(c.r.Context(), c.desk.Caller, v.ID, u)
	return c.explain(err, titles...)
}

func (c counter) retry(v casework.View, need cases.Ref) error {
	u := cases.Update{Retry: []cases.Ref{need}, Operator: c.staff().Operator, Supervisor: c.staff().Supervisor}
	requests, err := c.batchRequests(v, cases.ForRetry, "", &u.Signatures)
	if len(requests) == 0 {
		return cmp.Or(err, c.refuse(c.r, "counter.error"))
	}
	return c.collect(requests, func(ctx context.Context) (string, error) {
		_, err := c.desk.Update(ctx, c.desk.Caller, v.ID, u)
		return caseAddress(v.ID), c.explain(err)
	})
}

// reportStep reports on one of this department's steps in a joint case.
func (c counter) reportStep(v casework.View, step string) (err error) {
	state, result, _ := strings.Cut(c.typed(step+"-report"), "-")
	report := cases.Report{Step: step, State: cases.StepState(state), Result: result, Reason: c.typed(step + "-reason"),
		Staff: c.staff()}
	var requests []signing.Request
	if report.State == cases.Accepted {
		if requests, err = c.batchRequests(v, cases.ForAcceptance, step, &report.Signatures); err != nil {
			return err
		}
	}
	if len(requests) == 0 {
		report.Supervisor = "" // they have not signed
	}
	return c.collect(requests, func(ctx context.Context) (string, error) {
		_, err := c.desk.Report(ctx, c.desk.Caller, v.ID, report)
		if exchange.Is(err, exchange.Conflict) {
			err = c.refuse(c.r, "counter.step-conflict")
		}
		return caseAddress(v.ID), c.explain(err)
	})
}
