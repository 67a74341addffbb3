package sharing

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"io/fs"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/oversight/approval"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/policy/rule"
)

// editPage takes the form of a rule, person or matter through its steps: fill in, preview, sign. The signature is the
// first of the new version. If the edit needs no new version, the officer signs the statement instead.
func (c *pages) editPage(r *web.Request, page string, form any, revision string, s signing.Statement,
	propose func(action string) (approval.Change, error)) error {
	action := r.Form.Get("action")
	step := r.Form.Get("step")
	if r.Posted() && step == "back" {
		return r.Resume("changed")
	}
	if r.Form.Submitted() && (action == "remove" || action == "reinstate") {
		r.Form.Accept()
	}
	r.Form.Check(r.Form.Get("revision") == revision, "", "edit.error.changed")
	if !r.Form.Submitted() || r.Form.Refused() != nil {
		return r.Render(page, form, nil)
	}
	change, err := propose(action)
	switch {
	case err != nil:
		return r.Render(page, form, explainEdit(r, err))
	case change.Save != nil && !r.Posted():
		return r.Render(page, form, nil)
	case change.Save != nil:
		s.Fields = slices.DeleteFunc(s.Fields, func(f signing.Field) bool { return f.Value == "" })
		return r.Sign(s, func(ctx context.Context, signed signing.Signed) (string, error) {
			return "/console/" + string(change.Kind), explainEdit(r, change.Save(ctx, signed))
		})
	case step == "sign" && r.Posted() && confirmsRevived(r, change):
		return c.requestBundleSignature(r, change)
	case r.Hold():
		return nil
	}
	v, err := c.viewChange(r, change)
	v.Preview = true
	v.Unconfirmed = step == "sign" && !confirmsRevived(r, change)
	r.Form.Del("step") // the preview repeats the other fields
	r.Form.Del("revived")
	return r.Render("approvals_change", v, err)
}

// beginEdit returns the form's revision: that of the files, and that of what it edits. Input survives an edit of
// something else. A draft from before an edit of the same thing is dropped, or it could undo that.
func beginEdit(r *web.Request, files string, edited any) (revision string) {
	encoded, _ := json.Marshal(edited) // it is plain data
	sum := r.Engine.Sum(encoded)
	own := hex.EncodeToString(sum[:16])
	revision = files + own
	switch seen := r.Form.Get("revision"); {
	case seen == revision:
	case strings.HasSuffix(seen, own):
		if r.Form.Get("step") == "sign" { // the change now has more than its preview showed
			r.Form.Del("step")
		}
	case r.Form.Submitted() || r.Form.Refused() != nil:
		return revision
	default:
		r.Form.Reset()
	}
	r.Form.Set("revision", revision)
	return revision
}

// explainEdit gives texts to the errors from the node's files.
func explainEdit(r *web.Request, err error) error {
	file, _ := errors.AsType[*fs.PathError](err)
	switch {
	case errors.Is(err, governance.ErrNotSuspended):
		return approval.ErrUnchanged
	case errors.Is(err, approval.ErrTooLarge):
		return approval.ErrTooLarge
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
