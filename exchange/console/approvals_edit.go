package console

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/url"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/governance"
	"xinqiao/exchange/internal/oversight/approval"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/policy"
	"xinqiao/policy/rule"
)

// editPage takes a rule's or a person's form through its steps: fill in, preview, sign. The signature is the first one
// of the new version. If the edit needs no new version, the officer signs the statement instead.
func (c *console) editPage(w http.ResponseWriter, r *http.Request, page string, view any, b *binder, revision string,
	s signing.Statement, propose func(action string) (approval.Change, error)) error {
	action, step, here := r.PostForm.Get("action"), r.PostForm.Get("step"), r.URL.RequestURI()
	show := func(refused error) error {
		return c.formPage(w, r, page, view,
			url.Values{"revision": {cmp.Or(r.PostForm.Get("revision"), revision)}}, refused)
	}
	switch {
	case r.Method != http.MethodPost || step == "back":
		return show(nil)
	case r.PostForm.Get("revision") != revision:
		return show(textError("edit.error.changed"))
	case b.refused != nil && action != "remove" && action != "reinstate":
		return show(b.refused)
	}
	change, err := propose(action)
	switch {
	case err != nil:
		return show(b.explainEdit(err))
	case change.Save != nil:
		s.Fields = slices.DeleteFunc(s.Fields, func(f signing.Field) bool { return f.Value == "" })
		return c.requestSignature(w, r, s, here, func(ctx context.Context, signed signing.Signed) (string, error) {
			return "/console/" + string(change.Kind), b.explainEdit(change.Save(ctx, signed))
		})
	case step == "sign":
		c.requestBundleSignature(w, r, change, here)
		return nil
	}
	v, err := c.viewChange(r, change)
	if err != nil {
		return err
	}
	r.PostForm.Del("step") // the preview repeats the other fields
	return c.formPage(w, r, "approvals_change", v, r.PostForm, nil)
}

// explainEdit replaces the errors that an officer can act on with their texts.
func (f frame) explainEdit(err error) error {
	file, _ := errors.AsType[*fs.PathError](err)
	switch {
	case errors.Is(err, approval.ErrUnchanged), errors.Is(err, governance.ErrNotSuspended):
		return textError("edit.error.unchanged")
	case errors.Is(err, approval.ErrOverlap):
		return textError("rules.error.overlap")
	case errors.Is(err, approval.ErrUnitInUse):
		return textError("roster.error.unit-in-use")
	case errors.Is(err, approval.ErrBroken):
		return textError(f.T("edit.error.invalid", err))
	case file != nil && (errors.Is(err, fs.ErrPermission) || errors.Is(err, syscall.EROFS)):
		return textError(f.T("edit.error.read-only", filepath.Dir(file.Path)))
	}
	return explainApproval(err)
}

// brokenFiles shows what the node's operator has to repair. It returns any other error.
func (c *console) brokenFiles(w http.ResponseWriter, r *http.Request, kind rule.Kind, err error) error {
	if !errors.Is(err, approval.ErrBroken) {
		return err
	}
	return c.page(w, r, http.StatusConflict, "approvals_change",
		changeView{Change: approval.Change{Kind: kind, Stage: approval.Broken, Problem: err}})
}

// newBinder starts from the submitted form, or from an unsigned one that no file edit has overtaken.
func (c *console) newBinder(r *http.Request, revision string) *binder {
	b := &binder{frame: c.frame(r), typed: c.typedForm(r, r.URL.RequestURI())}
	if len(b.typed) == 0 || b.typed.Get("action") == "reinstate" ||
		r.Method != http.MethodPost && b.typed.Get("revision") != revision {
		b.typed = nil
	}
	return b
}

// A binder describes each field of a form once, both to show it and to read it.
type binder struct {
	frame
	typed   url.Values // nil until the form is submitted
	fields  []formField
	refused error // the first fault
}

// bind adds a field, and returns its submitted values, or else the initial ones. It drops what is not an option.
func bind[T ~string](b *binder, f formField, initial ...T) []T {
	if f.values = asTexts[string](initial); b.typed != nil {
		f.values = slices.DeleteFunc(slices.Clone(b.typed[f.Name]), func(v string) bool {
			return strings.TrimSpace(v) == "" ||
				f.Options != nil && !slices.ContainsFunc(f.Options, func(o option) bool { return o.Value == v })
		})
	}
	f.Value = cmp.Or(f.values...)
	b.fields = append(b.fields, f)
	b.check(!f.Required || f.Value != "", "edit.error.required")
	return asTexts[T](f.values)
}

// check records a fault of the last field unless ok.
func (b *binder) check(ok bool, key string, args ...any) {
	if !ok && b.refused == nil {
		b.refused = textError(b.T("edit.error.field", b.fields[len(b.fields)-1].Label, b.T(key, args...)))
	}
}

// take returns the fields that were added since the last call.
func (b *binder) take() (fields []formField) {
	fields, b.fields = b.fields, nil
	return fields
}

func (b *binder) text(f formField, initial string) string {
	return strings.TrimSpace(cmp.Or(bind(b, f, initial)...))
}

// number binds a number. An optional field is empty for 0.
func (b *binder) number(f formField, initial uint32, least, most int) uint32 {
	text := fmt.Sprint(initial)
	if initial == 0 && !f.Required {
		text = ""
	}
	text = b.text(f, text)
	n, err := strconv.Atoi(text)
	b.check(text == "" || err == nil && least <= n && n <= most, "edit.error.number", least, most)
	return uint32(n)
}

func (b *binder) date(key string, initial time.Time) time.Time {
	t, err := time.ParseInLocation(time.DateOnly, b.text(b.Field(key, "date*"), chinaDate(initial)), exchange.Zone())
	b.check(err == nil && t.Year() >= 2000, "edit.error.date")
	return t
}

// terms returns the terms as options, or only those whose code passes the filter.
func (b *binder) terms(terms []policy.Term, filter func(string) bool) []option {
	list := []option{}
	for _, t := range terms {
		if filter == nil || filter(t.Code) {
			list = append(list, option{t.Code, termName(t, b.Lang)})
		}
	}
	return list
}
