package console

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/oversight/approval"
	"xinqiao/exchange/internal/oversight/signing"
)

func shareAddress(id string) string { return "/console/approvals/shares/" + id }

type shareView struct {
	approval.Share
	Title    string
	Period   string
	Deadline time.Time // the last second; zero if the holder owes nothing
	Wanted   []wantedItem

	Form  url.Values // what the officer typed
	Error string     // a text's key
}

// A wantedItem is an item of a share request, in the officer's language.
type wantedItem struct {
	Item             exchange.Item
	Title            string
	Fields, Purposes []string
}

// LastDay is the date of the deadline.
func (v shareView) LastDay() string { return chinaDate(v.Deadline) }

// Can reports whether an answer is possible.
func (v shareView) Can(kind approval.AnswerKind) bool { return slices.Contains(v.Answers, kind) }

func (c *console) viewShare(r *http.Request, s approval.Share, names titles) shareView {
	language := string(visitOf(r).lang)
	v := shareView{Share: s, Period: chinaDate(s.NotBefore) + " – " + chinaDate(s.NotAfter)}
	if s.Due != nil {
		v.Deadline = s.Due.End.Add(-time.Second)
	}
	var items []string
	for _, i := range s.Items {
		wanted := wantedItem{Item: i.Item, Title: cmp.Or(names.items[i.Item], string(i.Item))}
		for _, view := range i.Views {
			mode := strings.TrimSpace(c.text(r, "mode."+view.Mode.String()) + " " + view.Predicate)
			field := cmp.Or(names.fields[i.Item][view.Field], string(view.Field))
			wanted.Fields = append(wanted.Fields, c.text(r, "approvals.share.field", field, mode))
		}
		for _, p := range i.Purposes {
			wanted.Purposes = append(wanted.Purposes, c.cfg.Purpose(p, language))
		}
		v.Wanted, items = append(v.Wanted, wanted), append(items, wanted.Title)
	}
	v.Title = c.text(r, "approvals.share.title", c.cfg.Name(s.Requester, language), strings.Join(items, ", "))
	return v
}

func (c *console) readShare(r *http.Request) (shareView, error) {
	share, err := c.cfg.Approvals.Share(r.Context(), r.PathValue("id"))
	if err != nil {
		return shareView{}, err
	}
	names, err := c.titles(r.Context(), visitOf(r).lang)
	return c.viewShare(r, share, names), err
}

func (c *console) sharePage(w http.ResponseWriter, r *http.Request) error {
	v, err := c.readShare(r)
	if err != nil {
		return err
	}
	v.Form = c.typedForm(r, shareAddress(v.ID))
	return c.page(w, r, http.StatusOK, "approvals_share", v)
}

func (c *console) answerShare(w http.ResponseWriter, r *http.Request) error {
	if err := form(w, r); err != nil {
		return err
	}
	v, err := c.readShare(r)
	if err != nil {
		return err
	}
	v.Form = r.PostForm
	answer, typed, fault := readAnswer(v.Form)
	switch {
	case v.Form.Get("revision") != v.Revision || !v.Can(answer.Kind):
		v.Error = "approvals.error.changed"
		return c.page(w, r, http.StatusConflict, "approvals_share", v)
	case fault == audit.NoText:
		v.Error = "approvals.error.empty"
	case fault == audit.Identifier:
		v.Error = "approvals.error.identifier"
	case fault != "" || c.cfg.Approvals.CheckAnswer(v.Share, answer) != nil:
		v.Error = "approvals.error.text"
	}
	if v.Error != "" {
		return c.page(w, r, http.StatusBadRequest, "approvals_share", v)
	}
	address := shareAddress(v.ID)
	return c.requestSignature(w, r, c.answerStatement(r, v, answer.Kind, typed), address,
		func(ctx context.Context, signed signing.Signed) (string, error) {
			return address, explainApproval(c.cfg.Approvals.Answer(ctx, v.ID, v.Revision, answer, signed))
		})
}

// maxAnswerText limits each text of an answer, in characters.
const maxAnswerText = 600

// readAnswer returns the answer in a form, the texts that its kind requires, and the first fault in them. A step's
// text is a single line.
func readAnswer(f url.Values) (a approval.Answer, typed []signing.Field, fault audit.TextFault) {
	read := func(name string) string {
		text, found := audit.CleanText(strings.Join(strings.Fields(f.Get(name)), " "), maxAnswerText)
		fault = cmp.Or(fault, found)
		typed = append(typed, signing.Field{Name: name, Value: text})
		return text
	}
	switch a.Kind = approval.AnswerKind(f.Get("answer")); a.Kind {
	case approval.Approve, approval.Agree:
		a.Document = read("document")
	case approval.Missing:
		a.Text = read("missing")
	case approval.Refuse:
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
	add("requester", c.cfg.Name(v.Requester, string(visitOf(r).lang))+" ("+string(v.Requester)+")")
	for _, i := range v.Wanted {
		add("item", i.Title+" ("+string(i.Item)+")")
		add("fields", strings.Join(i.Fields, "\n"))
		add("purposes", strings.Join(i.Purposes, "\n"))
	}
	add("scenario", v.Scenario)
	add("basis", v.Basis)
	add("period", v.Period)
	add("request", v.ID)
	add("step", strconv.Itoa(len(v.Steps)+1))
	return s
}
