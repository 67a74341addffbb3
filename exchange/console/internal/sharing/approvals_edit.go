package sharing

import (
	"context"
	"errors"
	"io/fs"
	"net/http"
	"path/filepath"
	"slices"
	"syscall"

	"xinqiao/exchange/console/internal/web"
	"xinqiao/exchange/governance"
	"xinqiao/exchange/internal/oversight/approval"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/ledger"
	"xinqiao/policy/rule"
)

// editPage takes the form of a rule, person or matter through its steps: fill in, preview, sign. The signature is the
// first of the new version. If the edit needs no new version, the officer signs the statement instead.
func (c *pages) editPage(r *web.Request, page string, form any, revision string, s signing.Statement,
	propose func(action string) (approval.Change, error)) error {
	action := r.Form.Get("action")
	step := r.Form.Get("step")
	if r.Posted() && step == "back" {
		return r.Resume("main")
	}
	if r.Posted() && (action == "remove" || action == "reinstate") {
		r.Form.Accept()
	}
	r.Form.Check(r.Form.Get("revision") == revision, "", "edit.error.changed")
	if !r.Posted() || r.Form.Refused() != nil {
		return r.Render(page, form, nil)
	}
	change, err := propose(action)
	switch {
	case err != nil:
		return r.Render(page, form, explainEdit(r, err))
	case change.Save != nil:
		s.Fields = slices.DeleteFunc(s.Fields, func(f signing.Field) bool { return f.Value == "" })
		return r.Sign(s, func(ctx context.Context, signed signing.Signed) (string, error) {
			return "/console/" + string(change.Kind), explainEdit(r, change.Save(ctx, signed))
		})
	case step == "sign":
		return c.requestBundleSignature(r, change)
	}
	v, err := c.viewChange(r, change)
	v.Preview = true
	r.Form.Del("step") // the preview repeats the other fields
	return r.Render("approvals_change", v, err)
}

// beginEdit gives the form the files' revision. A draft from an older one could undo somebody's edit, so it stays only
// if it adds something new.
func beginEdit(r *web.Request, revision string, isNew bool) {
	if r.Posted() || r.Form.Refused() != nil {
		return
	}
	if !isNew && r.Form.Get("revision") != revision {
		r.Form.Reset()
	}
	r.Form.Set("revision", revision)
}

// explainEdit gives texts to the errors from the node's files.
func explainEdit(r *web.Request, err error) error {
	file, _ := errors.AsType[*fs.PathError](err)
	switch {
	case errors.Is(err, governance.ErrNotSuspended):
		return approval.ErrUnchanged
	case errors.Is(err, ledger.ErrFeatureDisabled):
		return web.Invalid("", "edit.error.feature")
	case errors.Is(err, approval.ErrBroken):
		return r.Untranslated("edit.error.invalid", err)
	case file != nil && (errors.Is(err, fs.ErrPermission) || errors.Is(err, syscall.EROFS)):
		return web.Invalid("", "edit.error.read-only", filepath.Dir(file.Path))
	}
	return err
}

// brokenFiles shows what the node's operator has to repair. It returns any other error.
func brokenFiles(r *web.Request, kind rule.Kind, err error) error {
	if !errors.Is(err, approval.ErrBroken) {
		return err
	}
	r.Status = http.StatusConflict
	return r.Render("approvals_change",
		changeView{Change: approval.Change{Kind: kind, Stage: approval.Broken, Problem: err}}, nil)
}
