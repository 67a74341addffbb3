package sharing

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"mime/multipart"
	"slices"
	"strconv"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/oversight/offer"
	"xinqiao/exchange/internal/oversight/signing"
)

const maxItemUpload = 100 << 20 // the hints state it

// newItemPage takes the data of a new item, or the next export of the item in the parameter replaces.
func (c *pages) newItemPage(r *web.Request) error {
	v, err := c.ownItems(r, r.Query("replaces"))
	return r.Render("items_new", v, err)
}

func (c *pages) beginItem(r *web.Request) error {
	if _, err := c.ownItems(r, r.Query("replaces")); err != nil {
		return err
	}
	id, err := c.Items.Begin(r.Context(), r.Officer, func(upload io.Writer) (offer.Origin, error) {
		var file string
		err := r.Upload(maxItemUpload, func(part *multipart.Part) error {
			if file != "" {
				return offer.Invalid("file")
			}
			file = strings.ToValidUTF8(part.FileName(), "?")
			_, err := io.Copy(upload, part)
			return err
		})
		if file == "" && !r.Form.Has("upload") {
			return offer.Origin{Database: r.Form.Get("database"), Code: exchange.Item(r.Form.As("code", "code-2"))}, err
		}
		return offer.Origin{File: file, Code: exchange.Item(r.Form.As("code", "code-1")),
			AsOf: r.Form.Time("as-of", web.InputTime), Replaces: exchange.Item(r.Query("replaces"))}, err
	})
	return r.Done(itemDraftAddress+id, err)
}

type itemDraftView struct {
	offer.Draft
	ColumnOptions, NameOptions, PurposeOptions, Categories []web.Option
}

// Refused reports whether one of the form's fields with these beginnings was refused, so that its section opens.
func (itemDraftView) Refused(form *web.Form, prefixes ...string) bool {
	if form.Refused() == nil {
		return false
	}
	_, field, _, _ := form.Refused().Refusal()
	return slices.ContainsFunc(prefixes, func(prefix string) bool {
		return field != "name-column" && strings.HasPrefix(field, prefix)
	})
}

// Required returns the questions that the officer must answer.
func (v itemDraftView) Required() []offer.Question {
	return slices.DeleteFunc(slices.Clone(v.Questions), func(q offer.Question) bool { return q.Optional })
}

// Optional returns the questions that only offer a change.
func (v itemDraftView) Optional() []offer.Question {
	return slices.DeleteFunc(slices.Clone(v.Questions), func(q offer.Question) bool { return !q.Optional })
}

// answerOptions returns answers to a question, with a suffix behind each key.
func answerOptions(r *web.Request, choices []offer.Choice, suffix string) (options []web.Option) {
	for _, c := range choices {
		options = append(options, web.Option{Value: c.Key + suffix, Label: c.Text.In(r.Lang)})
	}
	return options
}

// nextQuestion returns the anchor of the first question without an answer, or else of the last.
func nextQuestion(d offer.Draft) (anchor string) {
	for _, q := range (itemDraftView{Draft: d}).Required() {
		anchor = fmt.Sprint("#question-", q.Number)
		if !q.Answered {
			break
		}
	}
	return anchor
}

func (c *pages) showItemDraft(r *web.Request, d offer.Draft, err error) error {
	if d.ID == "" && r.Form.Refuse(err) {
		return c.ownItemsPage(r)
	}
	v := itemDraftView{Draft: d, ColumnOptions: r.Options("items.column", ""), PurposeOptions: r.Terms(d.Purposes, nil),
		Categories: r.Options("items.category", append([]string{""}, exchange.Categories()...)...)}
	for _, column := range d.Columns {
		v.ColumnOptions = append(v.ColumnOptions, web.Option{Value: strconv.Itoa(column.Number), Label: column.Title})
	}
	v.NameOptions = slices.Concat(r.Blank("items.names.titles"), r.Options("items.names", "none"), v.ColumnOptions[1:])
	declaring := strings.HasSuffix(r.URL.Path, "/sign")
	if declaring && d.Confirmed {
		r.Form.Default(d.Declarations)
		return r.Render("items_declare", v, err)
	}
	if d.Replaces == "" && d.Profile.Summary != nil && (declaring || r.URL.Query().Has("reading")) {
		r.Form.Default(d.Answers)
		return r.Render("items_reading", v, err)
	}
	if r.Posted() || !r.Form.Has("most") { // otherwise it has a mapping that the draft may not have yet
		r.Form.Values = d.Answers
	}
	return r.Render("items_draft", v, err)
}

func (c *pages) itemDraftPage(r *web.Request) error {
	r.AllowSlow() // a check reads all rows
	d, err := c.Items.Draft(r.Context(), r.Officer, r.PathValue("id"), r.PostForm)
	switch {
	case err != nil || !r.Posted():
		return c.showItemDraft(r, d, err)
	case r.Form.Has("discard"):
		return r.Redirect("/console/items")
	case d.Confirmed:
		return r.Redirect(r.URL.Path + "/sign")
	case r.Form.Has("reading"):
		return r.Redirect(r.URL.Path + "?reading" + nextQuestion(d))
	case r.Form.Has("next"):
		return r.Redirect(r.URL.Path + "?reading")
	}
	return r.Redirect(r.URL.Path)
}

func (c *pages) declareItemPage(r *web.Request) error {
	d, err := c.Items.Draft(r.Context(), r.Officer, r.PathValue("id"), nil)
	return c.showItemDraft(r, d, err)
}

func (c *pages) signItem(r *web.Request) error {
	// Of an assessment only the hash is kept. It stays in the form, so that a refusal needs no second upload.
	if err := r.Upload(maxItemUpload, func(part *multipart.Part) error {
		hash := r.Engine.NewHash()
		n, err := io.Copy(hash, part)
		if name := part.FormName(); n > 0 && (name == "privacyReport" || name == "riskReport") {
			r.Form.Set(strings.Replace(name, "Report", "Sum", 1), fmt.Sprintf("%x", hash.Sum(nil)))
		}
		return err
	}); err != nil {
		return err
	}
	r.AllowSlow() // a revision's check reads all rows
	change, err := c.Items.Prepare(r.Context(), r.Officer, r.PathValue("id"), r.Form.Values)
	if err != nil {
		return err
	}
	if change.Revision != nil {
		return revisionPages{c}.sign(r, change)
	}
	r.SetTarget(uploadTarget(change.Entry.Item, change.Sum))
	if change.Replaces != "" {
		u := offer.Upload{File: change.File, Sum: change.Sum, AsOf: change.AsOf, Reports: change.Reports}
		statement := uploadStatement(r, &change.Entry, u)
		return r.Sign(statement, func(ctx context.Context, s signing.Signed) (string, error) {
			return uploadAddress + change.ID, change.Apply(ctx, s)
		})
	}
	apply := func(ctx context.Context, s signing.Signed) (string, error) {
		return ownItemAddress + string(change.Entry.Item), change.Apply(ctx, s)
	}
	return r.Sign(itemChange(r, change), apply)
}

// itemChange states a new item in the officer's language.
func itemChange(r *web.Request, c offer.Change) signing.Statement {
	e, report := &c.Entry, c.Reports[0]
	data := []string{"data", strings.TrimSpace(cmp.Or(c.Database, c.File) + " " + c.Table), "data-sm3", c.Sum,
		"as-of", web.When(report.AsOf).Local, "rows", strconv.Itoa(report.Rows)}
	fields := e.Fields // in the order of their columns
	for _, column := range c.Columns {
		n := fmt.Sprint("-", column.Number)
		if role := c.Answers.Get("role" + n); role != "" {
			data = append(data, "identifiers", column.Title+" · "+r.T("items.role."+role))
		}
		if c.Answers.Has("shared" + n) {
			line := fmt.Sprint(column.Title, " → ", fields[0].Label(), " · ", fieldTerms(r, e, fields[0]))
			if c.Answers.Get("name"+n) != "" {
				line += " · " + string(fields[0].Name)
			}
			data, fields = append(data, "column", strings.TrimSpace(line+" "+c.Answers.Get("codes"+n))), fields[1:]
		}
	}
	for _, f := range fields { // the subject's name, which is only compared
		data = append(data, "column", f.Label()+" · "+fieldTerms(r, e, f))
	}
	for _, term := range report.Profile.Contract {
		data = append(data, "contract", term.In(r.Lang))
	}
	data = append(data, "findings", strconv.Itoa(report.Irregular),
		"date-order", r.Options("items.date-order", c.Answers.Get("date-order"))[0].Label)
	data = append(data, declarations(r, e)...)
	return itemStatement("item-add", e, append(data, "secrets", r.T("items.noStateSecret.yes"))...)
}

// declarations returns pairs for itemStatement.
func declarations(r *web.Request, e *exchange.CatalogueItem) []string {
	assessment := func(a *exchange.Assessment) string {
		if a == nil {
			return ""
		}
		return a.Number + " · SM3 " + a.Hash
	}
	purposes := cmp.Or(e.Conditions, &exchange.Conditions{}).Scope
	return []string{"issued-codes", strings.Join(e.IssuedCodes, " "), "title-en", e.TitleEN, "class", e.Class,
		"keywords", strings.Join(e.Keywords, r.T("comma")),
		"updated", r.T("catalogue.updated." + e.Updated), "grade", r.T("items.grade." + e.Grade),
		"purposes", strings.Join(purposes, r.T("comma")), "privacy-assessment", assessment(e.Privacy),
		"risk-assessment", assessment(e.Risk), "document", e.Approval}
}

// fieldTerms describes how an item offers a field.
func fieldTerms(r *web.Request, item *exchange.CatalogueItem, field exchange.CatalogueField) string {
	var modes []string
	for _, mode := range field.Modes {
		modes = append(modes, r.T("mode."+mode.String()))
	}
	terms := []string{r.T("catalogue.type." + field.Type), strings.Join(modes, r.T("comma"))}
	for _, p := range field.Predicates {
		view := exchange.View{Field: field.Name, Mode: exchange.Predicate, Predicate: p}
		terms = append(terms, r.Discloses(item, view))
	}
	if field.Sensitive {
		terms = append(terms, r.T("items.terms.sensitive", r.T("items.category."+cmp.Or(field.Category, "other"))))
	}
	if item.Rows != nil && item.Rows.Key == field.Name {
		terms = append(terms, r.T("items.terms.key", item.Rows.Max))
	}
	if field.Name == item.NameField {
		terms = append(terms, r.T("items.terms.name"))
	}
	if field.KeyPart {
		terms = append(terms, r.T("items.terms.key-part"))
	}
	for _, p := range item.Params {
		if p.Field == field.Name {
			terms = append(terms, r.T("items.unit."+string(p.Type)))
		}
	}
	return strings.Join(terms, " · ")
}
