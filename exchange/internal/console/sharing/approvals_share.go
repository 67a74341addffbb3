package sharing

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"

	"xinqiao/exchange/internal/console/view"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/oversight/approval"
	"xinqiao/exchange/internal/oversight/signing"
)

func shareAddress(id string) string { return "/console/approvals/shares/" + id }

func (c *pages) readShare(r *web.Request) (shareView, error) {
	share, err := c.Approvals.Share(r.Context(), r.PathValue("id"))
	if err != nil {
		return shareView{}, err
	}
	if !r.Is(web.Approvers) {
		share.Answers = nil
	}
	index, err := c.itemIndex(r)
	v := viewShare(r, share, index)
	if err != nil || !c.hasSharing() || !v.Granted() {
		return v, err
	}
	if v.addUse(c.useOf(r, audit.Pair{Requester: v.Requester, Holder: v.Provider}), usePeriods(r)); v.Use != nil {
		v.Chart = view.DayChart(r, "grants.use.chart", v.Use.Days)
	}
	if v.Use == nil || v.Use.Unused == 0 || v.Use.Idle {
		v.Answers = slices.DeleteFunc(v.Answers, func(kind approval.AnswerKind) bool { return kind == approval.Narrow })
	}
	err = errors.Join(c.addRules(r, &v), c.addMatters(r, &v))
	return v, err
}

// sharePage shows a request or grant. The parameter do opens the form of one action.
func (c *pages) sharePage(r *web.Request) error {
	v, err := c.readShare(r)
	v.Do = approval.AnswerKind(cmp.Or(r.Query("do"), r.Form.Get("answer")))
	if !r.Form.Filled && v.Do == approval.Narrow {
		r.Form.Set("reason", r.T("grants.narrow.reason"))
		for _, field := range v.UnusedFields() {
			r.Form.Add("remove", field.Value)
		}
	}
	return r.Render("approvals_share", v, err)
}

func (c *pages) answerShare(r *web.Request) error {
	v, err := c.readShare(r)
	if err != nil {
		return err
	}
	if r.Form.Get("revision") != v.Revision || !v.Can(approval.AnswerKind(r.Form.Get("answer"))) {
		return approval.ErrChanged
	}
	answer, typed := readAnswer(r.Form)
	next := r.URL.Path
	if answer.Kind == approval.Narrow {
		var names []string
		answer.Narrow, names = v.narrowing(r.Form.Values["remove"])
		typed = append(typed, signing.Field{Name: "removed-fields", Value: strings.Join(names, "\n")})
		r.Form.Check(answer.Narrow != nil, "remove", "grants.narrow.error")
		next = "/console/grants?tab=given"
	}
	if r.Form.Refused() != nil || c.Approvals.CheckAnswer(v.Share, answer) != nil {
		return cmp.Or[error](r.Form.Refused(), web.Invalid("", "approvals.error.text"))
	}
	return r.Sign(answerStatement(r, v, answer.Kind, typed), c.answerAction(v.Share, answer, next))
}

func (c *pages) answerAction(seen approval.Share, a approval.Answer, next string) signing.Action {
	return func(ctx context.Context, signed signing.Signed) (string, error) {
		return next, c.Approvals.Answer(ctx, seen.ID, seen.Revision, a, signed)
	}
}

// ledgerText reads and checks a text of a share request, which is a single line.
func ledgerText(f *web.Form, name string) string {
	const maxCharacters = 600
	text, fault := audit.CleanText(strings.Join(strings.Fields(f.Get(name)), " "), maxCharacters)
	f.Check(fault != audit.NoText, name, "approvals.error.empty")
	f.Check(fault != audit.Identifier, name, "approvals.error.identifier")
	f.Check(fault == "", name, "approvals.error.text")
	return text
}

// readAnswer returns the answer in a form, and the texts that its kind requires.
func readAnswer(f *web.Form) (a approval.Answer, typed []signing.Field) {
	read := func(name string) string {
		text := ledgerText(f, name)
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
	used := []string{"remove"}
	for _, field := range typed {
		used = append(used, field.Name)
	}
	f.Uses("answer", used...)
	return a, typed
}

// answerStatement repeats the whole request, so that the officer signs what they answer.
func answerStatement(r *web.Request, v shareView, kind approval.AnswerKind,
	typed []signing.Field) signing.Statement {
	s := signing.Statement{Kind: "share-answer", Fields: append([]signing.Field{{Name: "answer", Value: string(kind)}},
		typed...)}
	add := func(name, value string) { s.Fields = append(s.Fields, signing.Field{Name: name, Value: value}) }
	if v.Granted() || !v.Given {
		s.Kind = "share-step"
		add("holder", r.Name(v.Provider)+" ("+string(v.Provider)+")")
	}
	add("requester", r.Name(v.Requester)+" ("+string(v.Requester)+")")
	for _, i := range v.Wanted {
		var lines []string
		for _, field := range i.Fields {
			for _, view := range field.Views {
				lines = append(lines, r.T("approvals.share.field", field.Title, r.Discloses(i.Item, view)))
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
