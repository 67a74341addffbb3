package console

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/oversight/approval"
	"xinqiao/exchange/internal/oversight/signing"
)

func shareAddress(id string) string { return "/console/approvals/shares/" + id }

func (c *console) readShare(r *http.Request) (shareView, error) {
	share, err := c.cfg.Approvals.Share(r.Context(), r.PathValue("id"))
	if err != nil {
		return shareView{}, err
	}
	if !approvers.has(visitOf(r).role) {
		share.Answers = nil
	}
	index, err := c.itemIndex(r)
	v := c.viewShare(r, share, index)
	if err != nil || !c.hasSharing() || !v.Granted() {
		return v, err
	}
	if v.addUse(c.useOf(r, audit.Pair{Requester: v.Requester, Holder: v.Provider}), c.usePeriods()); v.Use != nil {
		v.Chart = c.dayChart(r, "grants.use.chart", v.Use.Days)
	}
	if v.Use == nil || v.Use.Unused == 0 || v.Use.Idle {
		v.Answers = slices.DeleteFunc(v.Answers, func(kind approval.AnswerKind) bool { return kind == approval.Narrow })
	}
	err = c.addRules(r, &v)
	return v, err
}

// sharePage shows a request or grant. The parameter do opens the form of one action.
func (c *console) sharePage(w http.ResponseWriter, r *http.Request) error {
	v, err := c.readShare(r)
	values := c.typedForm(r, r.URL.RequestURI())
	if v.Do = approval.AnswerKind(r.URL.Query().Get("do")); values == nil && v.Do == approval.Narrow {
		values = url.Values{"reason": {c.text(r, "grants.narrow.reason")}}
		for _, field := range v.UnusedFields() {
			values.Add("remove", field.Value)
		}
	}
	return c.formPage(w, r, "approvals_share", v, values, err)
}

func (c *console) answerShare(w http.ResponseWriter, r *http.Request) error {
	if err := form(w, r); err != nil {
		return err
	}
	v, err := c.readShare(r)
	if err != nil {
		return err
	}
	answer, typed, fault := readAnswer(r.PostForm)
	next := r.URL.Path
	if v.Do = answer.Kind; answer.Kind == approval.Narrow {
		var names []string
		answer.Narrow, names = v.narrowing(r.PostForm["remove"])
		typed = append(typed, signing.Field{Name: "removed-fields", Value: strings.Join(names, "\n")})
		next = "/console/grants?tab=given"
	}
	switch {
	case r.PostForm.Get("revision") != v.Revision || !v.Can(answer.Kind):
		visitOf(r).alert, visitOf(r).form = c.text(r, "approvals.error.changed"), r.PostForm
		return c.page(w, r, http.StatusConflict, "approvals_share", v)
	case answer.Kind == approval.Narrow && answer.Narrow == nil:
		return c.formPage(w, r, "approvals_share", v, r.PostForm, textError("grants.narrow.error"))
	case fault != "" || c.cfg.Approvals.CheckAnswer(v.Share, answer) != nil:
		return c.formPage(w, r, "approvals_share", v, r.PostForm, textError(faultKey(fault)))
	}
	return c.requestSignature(w, r, c.answerStatement(r, v, answer.Kind, typed), r.URL.RequestURI(),
		c.answerAction(v.Share, answer, next))
}

func (c *console) answerAction(seen approval.Share, a approval.Answer, next string) signing.Action {
	return func(ctx context.Context, signed signing.Signed) (string, error) {
		return next, explainApproval(c.cfg.Approvals.Answer(ctx, seen.ID, seen.Revision, a, signed))
	}
}

// ledgerText cleans a text of a share request, which is a single line.
func ledgerText(typed string) (string, audit.TextFault) {
	const maxCharacters = 600
	return audit.CleanText(strings.Join(strings.Fields(typed), " "), maxCharacters)
}

// faultKey returns the key of the text that explains why a ledgerText was refused.
func faultKey(fault audit.TextFault) string {
	switch fault {
	case audit.NoText:
		return "approvals.error.empty"
	case audit.Identifier:
		return "approvals.error.identifier"
	}
	return "approvals.error.text"
}

// readAnswer returns the answer in a form, the texts that its kind requires, and the first fault in them.
func readAnswer(f url.Values) (a approval.Answer, typed []signing.Field, fault audit.TextFault) {
	read := func(name string) string {
		text, found := ledgerText(f.Get(name))
		fault = cmp.Or(fault, found)
		typed = append(typed, signing.Field{Name: name, Value: text})
		return text
	}
	switch a.Kind = approval.AnswerKind(f.Get("answer")); a.Kind {
	case approval.Approve, approval.Agree:
		a.Document = read("document")
	case approval.Missing:
		a.Text = read("missing")
	case approval.Resume:
		a.Text = read("reason")
	case approval.End, approval.Withdraw, approval.Narrow:
		a.Text, a.Document = read("reason"), read("filing")
	case approval.Refuse, approval.Suspend:
		a.Text, a.Article = read("reason"), read("article")
	}
	return a, typed, fault
}

// answerStatement repeats the whole request, so that the officer signs what they answer.
func (c *console) answerStatement(r *http.Request, v shareView, kind approval.AnswerKind,
	typed []signing.Field) signing.Statement {
	s := signing.Statement{Kind: "share-answer", Fields: append([]signing.Field{{Name: "answer", Value: string(kind)}},
		typed...)}
	add := func(name, value string) { s.Fields = append(s.Fields, signing.Field{Name: name, Value: value}) }
	f := c.frame(r)
	if v.Granted() || !v.Given {
		s.Kind = "share-step"
		add("holder", f.Name(v.Provider)+" ("+string(v.Provider)+")")
	}
	add("requester", f.Name(v.Requester)+" ("+string(v.Requester)+")")
	for _, i := range v.Wanted {
		var lines []string
		for _, field := range i.Fields {
			for _, view := range field.Views {
				lines = append(lines, f.T("approvals.share.field", field.Title, f.ModeTitle(i.Item, view)))
			}
		}
		add("item", i.Title+" ("+string(i.Item.Item)+")")
		add("fields", strings.Join(lines, "\n"))
		add("purposes", strings.Join(i.Purposes, "\n"))
	}
	add("scenario", v.Scenario)
	add("basis", v.Basis)
	add("period", v.Period)
	if v.ID != "" {
		add("request", v.ID)
		add("step", strconv.Itoa(len(v.Steps)+1))
	}
	return s
}
