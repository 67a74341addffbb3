package console

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"mime/multipart"
	"net/http"
	"strconv"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/oversight/offer"
	"xinqiao/exchange/internal/oversight/signing"
)

const maxItemUpload = 100 << 20 // the hints state it

// newItemPage takes the data of a new item, or the next export of the item in the parameter replaces.
func (c *console) newItemPage(w http.ResponseWriter, r *http.Request) error {
	replaces := r.URL.Query().Get("replaces")
	v, err := c.ownItems(r, replaces)
	if err == nil && r.Method == http.MethodPost {
		receive := func(upload io.Writer) (o offer.Origin, err error) {
			err = c.upload(w, r, maxItemUpload, func(part *multipart.Part) (err error) {
				if o.File != "" {
					return offer.Invalid("file")
				}
				o.File = strings.ToValidUTF8(part.FileName(), "?")
				_, err = io.Copy(upload, part)
				return err
			})
			o.Code = exchange.Item(strings.TrimSpace(r.PostForm.Get("code-1") + r.PostForm.Get("code-2")))
			if o.File == "" {
				return offer.Origin{Database: r.PostForm.Get("database"), Code: o.Code}, err
			}
			o.AsOf, o.Replaces = postedTime(r, "as-of"), exchange.Item(replaces)
			return o, err
		}
		var id string
		if id, err = c.cfg.Items.Begin(r.Context(), visitOf(r).officer, receive); err == nil {
			redirect(w, r, itemDraftAddress+id)
			return nil
		}
	}
	return c.formPage(w, r, "items_new", v, r.PostForm, c.frame(r).explainItem(err))
}

type itemDraftView struct {
	offer.Draft
	ColumnOptions, PurposeOptions, Categories []option
}

func (c *console) showItemDraft(w http.ResponseWriter, r *http.Request, page string, d offer.Draft, err error) error {
	f, values := c.frame(r), d.Answers
	v := itemDraftView{Draft: d, ColumnOptions: f.Options("items.column", ""),
		Categories: f.Options("items.category", append([]string{""}, exchange.Categories()...)...)}
	for _, column := range d.Columns {
		v.ColumnOptions = append(v.ColumnOptions, option{strconv.Itoa(column.Number), column.Title})
	}
	for _, purpose := range d.Purposes {
		v.PurposeOptions = append(v.PurposeOptions, option{purpose.Code, termName(purpose, f.Lang)})
	}
	if d.ID == "" {
		return c.listOwnItems(w, r, err)
	} else if d.Replaces != "" || d.Reports == nil {
		page = "items_draft"
	} else if page == "items_declare" {
		values = c.typedForm(r, r.URL.Path)
	}
	return c.formPage(w, r, page, v, values, f.explainItem(err))
}

func (c *console) itemDraftPage(w http.ResponseWriter, r *http.Request) error {
	if err := form(w, r); err != nil {
		return err
	}
	_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(uploadTimeout)) // a check reads all rows
	d, err := c.cfg.Items.Draft(r.Context(), visitOf(r).officer, r.PathValue("id"), r.PostForm)
	switch {
	case err != nil || r.Method != http.MethodPost:
		return c.showItemDraft(w, r, "items_draft", d, err)
	case r.PostForm.Has("discard"):
		redirect(w, r, "/console/items")
	case r.PostForm.Has("next"):
		redirect(w, r, r.URL.Path+"/sign")
	default:
		redirect(w, r, r.URL.Path)
	}
	return nil
}

func (c *console) declareItemPage(w http.ResponseWriter, r *http.Request) error {
	d, err := c.cfg.Items.Draft(r.Context(), visitOf(r).officer, r.PathValue("id"), nil)
	if err == nil && r.Method == http.MethodPost {
		if err = c.signItem(w, r, d.ID); err == nil {
			return nil
		}
	}
	return c.showItemDraft(w, r, "items_declare", d, err)
}

func (c *console) signItem(w http.ResponseWriter, r *http.Request, id string) error {
	// Of an assessment only the hash is kept. It stays in the form, so that a refusal needs no second upload.
	if err := c.upload(w, r, maxItemUpload, func(part *multipart.Part) error {
		hash := c.cfg.Engines[0].NewHash()
		n, err := io.Copy(hash, part)
		if name := part.FormName(); n > 0 && (name == "privacyReport" || name == "riskReport") {
			r.PostForm.Set(strings.Replace(name, "Report", "Sum", 1), fmt.Sprintf("%x", hash.Sum(nil)))
		}
		return err
	}); err != nil {
		return err
	}
	f := c.frame(r)
	change, err := c.cfg.Items.Prepare(r.Context(), f.Officer, id, r.PostForm)
	if err != nil {
		return err
	}
	apply := func(ctx context.Context, s signing.Signed) (string, error) {
		return ownItemAddress + string(change.Entry.Item), f.explainItem(change.Apply(ctx, s))
	}
	return c.requestSignature(w, r, f.itemChange(change), r.URL.Path, apply)
}

// itemChange states a change in the officer's language.
func (f frame) itemChange(c offer.Change) signing.Statement {
	e, report := &c.Entry, c.Reports[0]
	data := []string{"data", strings.TrimSpace(cmp.Or(c.Database, c.File) + " " + c.Table), "data-sm3", c.Sum,
		"as-of", when(report.AsOf).Local, "rows", strconv.Itoa(report.Rows)}
	if c.Replaces != "" {
		for _, report := range c.Reports {
			data = append(data, "findings", f.T("items.signed.findings", report.Title.In(f.Lang), report.Irregular))
		}
		return itemStatement("export-replace", e, data...)
	}
	fields := e.Fields // in the order of their columns
	for _, column := range c.Columns {
		n := fmt.Sprint("-", column.Number)
		if role := c.Answers.Get("role" + n); role != "" {
			data = append(data, "identifiers", column.Title+" · "+f.T("items.role."+role))
		}
		if c.Answers.Has("shared" + n) {
			line := fmt.Sprint(column.Title, " → ", fields[0].Title, " · ", f.FieldTerms(e, fields[0]))
			if c.Answers.Get("name"+n) != "" {
				line += " · " + string(fields[0].Name)
			}
			data, fields = append(data, "column", strings.TrimSpace(line+" "+c.Answers.Get("codes"+n))), fields[1:]
		}
	}
	assessment := func(a *exchange.Assessment) string {
		if a == nil {
			return ""
		}
		return a.Number + " · SM3 " + a.Hash
	}
	return itemStatement("item-add", e, append(data, "findings", strconv.Itoa(report.Irregular),
		"date-order", f.Options("items.date-order", c.Answers.Get("date-order"))[0].Label,
		"issued-codes", strings.Join(e.IssuedCodes, " "), "title-en", e.TitleEN, "class", e.Class,
		"updated", f.T("catalogue.updated."+e.Updated), "grade", f.T("items.grade."+e.Grade),
		"purposes", strings.Join(e.Conditions.Scope, f.T("comma")), "privacy-assessment", assessment(e.Privacy),
		"risk-assessment", assessment(e.Risk), "document", e.Approval, "secrets", f.T("items.noStateSecret.yes"))...)
}

// FieldTerms describes how an item offers a field.
func (f frame) FieldTerms(item *exchange.CatalogueItem, field exchange.CatalogueField) string {
	var modes []string
	for _, mode := range field.Modes {
		modes = append(modes, f.T("mode."+mode.String()))
	}
	terms := []string{f.T("catalogue.type." + field.Type), strings.Join(modes, f.T("comma"))}
	for _, p := range field.Predicates {
		view := exchange.View{Field: field.Name, Mode: exchange.Predicate, Predicate: p}
		terms = append(terms, f.ModeTitle(item, view))
	}
	if field.Sensitive {
		terms = append(terms, f.T("items.terms.sensitive", f.T("items.category."+cmp.Or(field.Category, "other"))))
	}
	if item.Rows != nil && item.Rows.Key == field.Name {
		terms = append(terms, f.T("items.terms.key", item.Rows.Max))
	}
	for _, p := range item.Params {
		if p.Field == field.Name {
			terms = append(terms, f.T("items.unit."+string(p.Type)))
		}
	}
	return strings.Join(terms, " · ")
}
