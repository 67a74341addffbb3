package sharing

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/oversight/approval"
	"xinqiao/exchange/internal/oversight/offer"
	"xinqiao/exchange/internal/oversight/signing"
)

// uploadApprover is an optional part of Items.
type uploadApprover interface {
	Uploads(context.Context) ([]offer.Upload, error)
	CompareUpload(ctx context.Context, officer, id string) (offer.Upload, error)
	SignUpload(ctx context.Context, id string, s signing.Signed) error
	ReturnUpload(ctx context.Context, id, reason string, s signing.Signed) error
	DiscardUpload(ctx context.Context, id string, by exchange.AdminRole) error
}

const uploadAddress = "/console/approvals/uploads/"

type uploadView struct {
	offer.Upload
	Title string // of the item
	Stage string
	// Unrecorded is true if the comparison with the data in force is withheld, because its reading cannot be recorded.
	Unrecorded bool
	Edits      []edit // of a revision
	Breaks     *breakage
}

// Kind returns the first part of the keys of the texts that differ between an export and a revision.
func (v uploadView) Kind() string {
	if v.Revision != nil {
		return "revisions"
	}
	return "uploads"
}

func (c *pages) uploads(r *web.Request) (views []uploadView, err error) {
	approver, ok := c.Items.(uploadApprover)
	if !ok {
		return nil, nil
	}
	list, err := approver.Uploads(r.Context())
	for _, u := range list {
		v := uploadView{Upload: u, Title: c.itemName(r, u.Item), Stage: "half"}
		if u.Returned != nil {
			v.Stage = "returned"
		} else if u.Outdated {
			v.Stage = "outdated"
		}
		views = append(views, v)
	}
	return views, err
}

type uploadPages struct {
	*pages
	approver uploadApprover
}

func (c uploadPages) find(r *web.Request) (uploadView, error) {
	list, err := c.uploads(r)
	i := slices.IndexFunc(list, func(u uploadView) bool { return u.ID == r.PathValue("id") })
	if i < 0 {
		return uploadView{}, cmp.Or(err, web.NotFound())
	}
	return list[i], err
}

func (c uploadPages) show(r *web.Request) error {
	u, err := c.find(r)
	switch {
	case err != nil:
	case u.Revision != nil:
		u.Edits = editsOf(r, u.Revision)
		if u.Stage == "half" {
			u.Breaks, err = c.itemBreakage(r, u.Item, u.Revision.After.Entry)
		}
	case u.Stage == "half":
		compared, failure := c.approver.CompareUpload(r.Context(), r.Officer, u.ID)
		r.Fault = failure
		u.Unrecorded = failure != nil
		if failure == nil {
			u.Upload = compared
		}
	}
	return r.Render("approvals_upload", u, err)
}

func (c uploadPages) tasks(r *web.Request) (tasks []web.Task, err error) {
	list, err := c.uploads(r)
	for _, u := range list {
		if u.WaitsFor(r.Role) || u.First.Role == r.Role && (u.Stage != "half" || u.Revision != nil) {
			tasks = append(tasks, web.Task{Kind: r.T(u.Kind() + ".kind"), Address: uploadAddress + u.ID,
				Title: r.T("uploads.task", u.Title, r.T("approvals.stage."+u.Stage)), Since: u.First.Time, Due: u.Due})
		}
	}
	return tasks, err
}

func (c uploadPages) decide(r *web.Request) error {
	u, err := c.find(r)
	if err != nil {
		return err
	}
	r.SetTarget(uploadTarget(u.Item, u.Sum))
	item := &exchange.CatalogueItem{Item: u.Item, Title: u.Title}
	switch step := r.Form.Get("step"); {
	case step == "discard":
		return r.Done(ownItemAddress+string(u.Item), c.approver.DiscardUpload(r.Context(), u.ID, r.Role))
	case !u.WaitsFor(r.Role):
		return approval.ErrChanged
	case step == "return":
		return c.giveBack(r, item, u.Upload)
	}
	statement, err := c.secondStatement(r, item, u.Upload)
	if err != nil {
		return err
	}
	return r.Sign(statement, func(ctx context.Context, s signing.Signed) (string, error) {
		return ownItemAddress + string(u.Item), c.approver.SignUpload(ctx, u.ID, s)
	})
}

// secondStatement has, for an export, the comparison that the first signer could not see before signing.
func (c uploadPages) secondStatement(r *web.Request, item *exchange.CatalogueItem, u offer.Upload) (
	signing.Statement, error) {
	if u.Revision != nil {
		return revisionPages{c.pages}.statement(r, u.Revision, u.Reports[0])
	}
	compared, err := c.approver.CompareUpload(r.Context(), r.Officer, u.ID)
	if err != nil {
		return signing.Statement{}, err
	}
	return uploadStatement(r, item, compared), nil
}

func (c uploadPages) giveBack(r *web.Request, item *exchange.CatalogueItem, u offer.Upload) error {
	reason, fault := audit.CleanText(r.Form.Get("reason"), approval.MaxReturnReason)
	if fault != "" {
		return web.Invalid("reason", "approvals.return.error.reason", approval.MaxReturnReason)
	}
	statement := itemStatement("change-return", item, "data", u.File, "data-sm3", u.Sum, "reason", reason)
	return r.Sign(statement, func(ctx context.Context, s signing.Signed) (string, error) {
		return uploadAddress + u.ID, c.approver.ReturnUpload(ctx, u.ID, reason, s)
	})
}

// uploadTarget names an upload in the record of acts. The record drops a text with a run of digits that could be an
// identity number, so a hash with such a run is cut into groups.
func uploadTarget(item exchange.Item, sum string) string {
	if _, fault := audit.CleanText(sum, len(sum)); fault != "" {
		sum = string(bytes.Join(slices.Collect(slices.Chunk([]byte(sum), 4)), []byte(":")))
	}
	return strings.TrimSpace(string(item) + " " + sum)
}

// uploadStatement is what each of the two signs.
func uploadStatement(r *web.Request, item *exchange.CatalogueItem, u offer.Upload) signing.Statement {
	data := []string{"data", u.File, "data-sm3", u.Sum, "as-of", web.When(u.AsOf).Local,
		"rows", strconv.Itoa(u.Reports[0].Rows)}
	for _, report := range u.Reports {
		data = append(data, "findings", r.T("items.signed.findings", report.Title.In(r.Lang), report.Irregular))
		if report.State == "held" && len(report.Notes) > 0 {
			data = append(data, "held", report.Notes[0].In(r.Lang))
		}
	}
	for _, d := range u.Differences {
		counts := r.T("uploads.signed.uncompared", d.Title.In(r.Lang))
		if d.Compared {
			counts = r.T("uploads.signed.compared", d.Title.In(r.Lang), d.Added, d.Removed, d.Changed)
		}
		data = append(data, "comparison", counts)
	}
	return itemStatement("export-replace", item, data...)
}
