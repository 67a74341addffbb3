package sharing

import (
	"bytes"
	"context"
	"slices"
	"strings"

	"xinqiao/crypto/canon"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/oversight/approval"
	"xinqiao/policy/authority"
	"xinqiao/policy/matter"
	"xinqiao/policy/matter/matterfile"
	"xinqiao/policy/rule"
)

// matterEditor is an optional part of Rules.
type matterEditor interface {
	Matters(context.Context) (approval.MatterDraft, error)
}

type matterPages struct {
	*pages
	editor matterEditor
}

type mattersView struct {
	Change approval.Change
	Grant  *shareView // whose items the officer wants to use
	Rows   []matterRow
	Pager  web.Pager
}

type matterRow struct {
	matterfile.File
	State    string
	Findings []finding
}

func (c matterPages) list(r *web.Request) error {
	d, err := c.editor.Matters(r.Context())
	if err != nil {
		return brokenFiles(r, rule.KindMatters, err)
	}
	var v mattersView
	if id := r.Query("grant"); id != "" {
		share, err := c.Approvals.Share(r.Context(), id)
		if err != nil {
			return err
		}
		v.Grant = new(viewShare(r, share, indexItems(d.Facts.Catalogue)))
	}
	for _, f := range d.Files {
		v.Rows = append(v.Rows, matterRow{File: f, State: matterState(f.Definition, d.Facts.Published)})
	}
	for _, f := range d.Removed {
		v.Rows = append(v.Rows, matterRow{File: f, State: "removed"})
	}
	v.Rows, v.Pager = web.Paginate(r, v.Rows)
	var shown []matterfile.File
	for _, row := range v.Rows {
		shown = append(shown, row.File)
	}
	findings := map[string][]matterfile.Finding{}
	for _, f := range matterfile.Review(shown, d.Facts) {
		findings[f.File] = append(findings[f.File], f)
	}
	for i, row := range v.Rows {
		v.Rows[i].Findings = describeFindings(r, shown[i:i+1], findings[row.File.Name])
	}
	v.Change, err = c.Approvals.Change(r.Context(), rule.KindMatters)
	return r.Render("matters", v, err)
}

// matterState compares a definition on file with those in force.
func matterState(d matter.Definition, published []matter.Definition) string {
	i := slices.IndexFunc(published, func(p matter.Definition) bool { return p.Matter == d.Matter })
	if i < 0 {
		return "added"
	}
	d.Version = published[i].Version
	if bytes.Equal(canon.MustMarshal(d), canon.MustMarshal(published[i])) {
		return "active"
	}
	return "changed"
}

// A finding says what would keep a matter from being published, or a material from being fetched.
type finding struct {
	Matter, Text string
	Severity     matterfile.Severity
}

func describeFindings(r *web.Request, files []matterfile.File, list []matterfile.Finding) (worded []finding) {
	for _, f := range list {
		d := files[slices.IndexFunc(files, func(file matterfile.File) bool { return file.Matter == f.Matter })]
		var reasons []string
		for _, reason := range f.Reasons {
			reasons = append(reasons, r.Denial(reason.Code))
		}
		text := r.T(findingKey(f), r.Name(f.Holder), strings.Join(slices.Compact(reasons), " "))
		if i := slices.IndexFunc(d.Needs, func(n matter.Need) bool { return n.ID == f.Need }); i >= 0 {
			text = r.T("form.about", r.Local(d.Needs[i].Title), text)
		}
		worded = append(worded, finding{r.Local(d.Title), text, f.Severity})
	}
	return slices.Compact(worded)
}

func findingKey(f matterfile.Finding) string {
	if f.LacksGrant() {
		return "matters.finding.grant"
	}
	return "matters.finding." + strings.ReplaceAll(f.Check, " ", "-")
}

// addMatters lists the matters that use a grant which the department has received.
func (c *pages) addMatters(r *web.Request, v *shareView) error {
	_, editable := c.Rules.(matterEditor)
	if v.Usable = editable && !v.Given && v.State == authority.ShareProvided; !v.Usable {
		return nil
	}
	for _, item := range v.Items {
		demands, err := c.Sharing.Demands(r.Context(), v.Provider, item.Item)
		if err != nil {
			return err
		}
		for _, d := range demands {
			if title := r.Local(d.Matter); slices.Contains(item.Purposes, d.Purpose) &&
				!slices.Contains(v.Matters, title) {
				v.Matters = append(v.Matters, title)
			}
		}
	}
	return nil
}
