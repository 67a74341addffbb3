package counter

import (
	"cmp"
	"context"
	"strconv"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/console/internal/web"
	"xinqiao/exchange/internal/casework"
	"xinqiao/exchange/internal/oversight/signing"
)

func caseAddress(id string) string { return counterPath + "/cases/" + id }

type counterCase struct {
	casework.View
	Witnesses, Supervisors []web.Option
}

// openCase returns the request's case, and ends the clerk's inquiry for anybody who is not a party to it.
func (r counter) openCase() (casework.View, error) {
	v, err := r.desk.View(r.Context(), r.PathValue("id"))
	var parties []exchange.Subject
	for _, p := range v.Parties {
		parties = append(parties, p.Subject)
	}
	r.endInquiry(parties...)
	return v, err
}

func (r counter) showCase() (err error) {
	var v counterCase
	if v.View, err = r.openCase(); err != nil {
		return err
	}
	if v.Supervisors, err = r.colleagues("supervisor"); err != nil {
		return err
	}
	if v.Witnesses, err = r.colleagues("witness"); err != nil {
		return err
	}
	if v.State == cases.Draft {
		return r.Render("counter_draft", v, nil)
	}
	return r.Render("counter_case", v, nil)
}

func (r counter) changeCase() error {
	v, err := r.openCase()
	if err != nil {
		return err
	}
	ctx, by, next := r.Context(), r.desk.Caller, caseAddress(v.ID)
	action, target, _ := strings.Cut(r.Form.Text("do"), " ")
	party, part, _ := strings.Cut(target, " ")
	switch need := (cases.Ref{Party: party, Need: part}); {
	case strings.HasPrefix(r.Header.Get("Content-Type"), "multipart/"):
		if err = r.acceptScans(); err == nil && v.State == cases.Draft { // otherwise it was sent twice
			return r.submit(v)
		}
	case action == "retry":
		return r.retry(v, need)
	case action == "name":
		return r.confirmName(v, party)
	case action == "step":
		return r.reportStep(v, target)
	case action == "form":
		err, next = r.saveForm(v), next+"#form"
	case action == "paper":
		_, err = r.desk.Update(ctx, by, v.ID, cases.Update{Materials: []cases.Material{{Ref: need}}})
	case action == "withdraw":
		line, _ := strconv.Atoi(part) // 0 is refused
		_, err = r.desk.Withdraw(ctx, by, v.ID, cases.Withdrawal{Party: party, Line: line, Officer: r.staff().Operator})
	case action == "close", action == "discard" && v.State == cases.Draft:
		_, err = r.desk.Close(ctx, by, v.ID, cases.Closing{Operator: r.staff().Operator})
		next = counterPath
	default:
		err = web.Invalid("", "counter.error")
	}
	return r.Done(next, r.explain(err))
}

// saveForm enters only what the clerk has changed. A prefilled value must not outlive its response.
func (r counter) saveForm(v casework.View) error {
	var u cases.Update
	var titles []string
	for _, f := range v.Form {
		name := f.Party + "-" + f.Field
		if f.Value = r.Form.Text("form-" + name); f.Value == r.Form.Text("shown-"+name) {
			continue
		}
		if f.Source != nil && f.Value == f.Source.Value {
			f.Value = ""
		}
		u.Form, titles = append(u.Form, f.FormValue), append(titles, f.Title)
	}
	_, err := r.desk.Update(r.Context(), r.desk.Caller, v.ID, u)
	return r.explain(err, titles...)
}

func (r counter) retry(v casework.View, need cases.Ref) error {
	u := cases.Update{Retry: []cases.Ref{need}, Operator: r.staff().Operator, Supervisor: r.staff().Supervisor}
	requests, err := r.batchRequests(v, cases.ForRetry, "", &u.Signatures)
	if len(requests) == 0 {
		return cmp.Or(err, web.Invalid("", "counter.error"))
	}
	return r.collect(requests, func(ctx context.Context) (string, error) {
		_, err := r.desk.Update(ctx, r.desk.Caller, v.ID, u)
		return caseAddress(v.ID), r.explain(err)
	})
}

// reportStep reports on one of this department's steps in a joint case.
func (r counter) reportStep(v casework.View, step string) (err error) {
	state, result, _ := strings.Cut(r.Form.Text(step+"-report"), "-")
	report := cases.Report{Step: step, State: cases.StepState(state), Result: result,
		Reason: r.Form.Text(step + "-reason"),
		Staff:  r.staff()}
	var requests []signing.Request
	if report.State == cases.Accepted {
		if requests, err = r.batchRequests(v, cases.ForAcceptance, step, &report.Signatures); err != nil {
			return err
		}
	}
	if len(requests) == 0 {
		report.Supervisor = "" // they have not signed
	}
	return r.collect(requests, func(ctx context.Context) (string, error) {
		_, err := r.desk.Report(ctx, r.desk.Caller, v.ID, report)
		if exchange.Is(err, exchange.Conflict) {
			err = web.Invalid("", "counter.step-conflict")
		}
		return caseAddress(v.ID), r.explain(err)
	})
}
