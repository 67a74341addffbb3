package counter

import (
	"cmp"
	"context"
	"errors"
	"strconv"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework"
	casecounter "xinqiao/exchange/internal/casework/counter"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/webui"
	"xinqiao/exchange/internal/oversight/signing"
)

func caseAddress(id string) string { return counterPath + "/cases/" + id }

type counterCase struct {
	casecounter.View
	Witnesses, Supervisors []web.Option
}

// openCase returns the request's case, and ends the clerk's inquiry for anybody who is not a party to it.
func (r counter) openCase() (casecounter.View, error) {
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
	if strings.HasPrefix(r.Header.Get("Content-Type"), "multipart/") {
		if err = r.acceptScans(); err == nil && v.State == cases.Draft { // otherwise it was sent twice
			return r.submit(v)
		}
		return r.Done(caseAddress(v.ID), r.explain(err))
	}
	if err := r.saveForm(v); err != nil { // whichever button was pressed
		return err
	}
	r.Form.Uses("do")
	action, target, _ := strings.Cut(r.Form.Text("do"), " ")
	party, part, _ := strings.Cut(target, " ")
	switch need := (cases.Ref{Party: party, Need: part}); {
	case action == "form":
		return r.Redirect(after(v, "form"))
	case action == "retry":
		return r.retry(v, need)
	case action == "extend":
		return r.extend(v)
	case action == "name":
		return r.confirmName(v, party)
	case action == "step":
		return r.reportStep(v, target)
	case action == "paper":
		_, err = r.desk.Update(r.Context(), r.desk.Caller, v.ID, cases.Update{Materials: []cases.Material{{Ref: need}}})
		return r.Done(after(v, "need", party, part), r.explain(err))
	case action == "withdraw":
		w := cases.Withdrawal{Party: party, Officer: r.staff().Operator}
		w.Line, _ = strconv.Atoi(part) // 0 is refused
		_, err = r.desk.Withdraw(r.Context(), r.desk.Caller, v.ID, w)
		if errors.Is(err, casework.ErrPending) { // the page says so at its top
			return r.Done(caseAddress(v.ID), nil)
		}
		return r.Done(after(v, "party", party), r.explain(err))
	case action == "close", action == "discard" && v.State == cases.Draft:
		return r.closeCase(v)
	}
	return web.Invalid("", "counter.error")
}

// extend plans an extension, which is then signed and submitted like a new case.
func (r counter) extend(v casecounter.View) error {
	p := cases.Plan{Extends: v.ID, NotAfter: r.Form.EndOfDay("ends")}
	if p.NotAfter.IsZero() && r.Form.Text("ends") != "" {
		return web.Invalid("ends", "counter.error.notAfter")
	}
	draft, err := r.desk.Plan(r.Context(), r.desk.Caller, p)
	if exchange.Is(err, exchange.Conflict) || exchange.Is(err, exchange.NotFound) {
		return web.Invalid("", "counter.cannot-extend")
	}
	return r.Done(caseAddress(draft.ID), r.explain(err))
}

// after returns the address of the part of a case's page that the clerk has worked on.
func after(v casecounter.View, id ...string) string {
	return caseAddress(v.ID) + "#" + strings.Join(id, "-")
}

func (r counter) closeCase(v casecounter.View) error {
	closing := cases.Closing{Operator: r.staff().Operator, Result: r.Form.Get("result"), Reason: r.Form.Get("reason")}
	switch {
	case closing.Result == "" && r.Form.Has("result"): // a program need not send the field
		return web.Invalid("result", "form.required")
	case closing.Result == "undecided":
		closing.Result = ""
	}
	_, err := r.desk.Close(r.Context(), r.desk.Caller, v.ID, closing)
	if exchange.Is(err, exchange.Conflict) && v.State == cases.Open && closing.Result == cases.Approved {
		return webui.Refuse(exchange.Conflict, "result", "counter.cannot-approve")
	}
	if errors.Is(err, casework.ErrPending) { // the page says so at its top
		r.Form.Reset()
		return r.Done(caseAddress(v.ID), nil)
	}
	if err != nil && exchange.AsError(err).Code == exchange.CodePeerDown && closing.Result == cases.Approved {
		return webui.Refuse(exchange.Unavailable, "result", "counter.cannot-confirm")
	}
	if err == nil {
		r.Form.Reset()
	}
	return r.Done(counterPath, r.explain(err))
}

func (r counter) retry(v casecounter.View, need cases.Ref) error {
	r.Form.As("supervisor", need.Party+"-"+need.Need+"-supervisor")
	u := cases.Update{Retry: []cases.Ref{need}, Operator: r.staff().Operator, Supervisor: r.staff().Supervisor}
	requests, err := r.batchRequests(v, cases.ForRetry, "", &u.Signatures)
	if len(requests) == 0 {
		return cmp.Or(err, web.Invalid("", "counter.error"))
	}
	return r.collect(requests, func(ctx context.Context) (string, error) {
		_, err := r.desk.Update(ctx, r.desk.Caller, v.ID, u)
		return after(v, "need", need.Party, need.Need), r.explain(err)
	})
}

// reportStep reports on one of this department's steps in a joint case.
func (r counter) reportStep(v casecounter.View, step string) (err error) {
	r.Form.As("supervisor", step+"-supervisor")
	r.Form.Uses("do", step+"-report", "reason")
	state, result, _ := strings.Cut(r.Form.Text(step+"-report"), "-")
	report := cases.Report{Step: step, State: cases.StepState(state), Result: result,
		Reason: r.Form.As("reason", step+"-reason"),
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
			err = web.Invalid(step+"-report", "counter.step-conflict")
		}
		return after(v, "step", step), r.explain(err)
	})
}
