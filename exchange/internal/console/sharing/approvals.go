package sharing

import (
	"context"
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/oversight/approval"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/policy/authority"
	"xinqiao/policy/rule"
)

// Approvals is the share requests and the rule and roster changes that wait for a decision. *approval.Service
// implements it.
type Approvals interface {
	Shares(ctx context.Context) ([]governance.ShareInfo, error)
	Share(ctx context.Context, id string) (approval.Share, error)
	CheckAnswer(share approval.Share, a approval.Answer) error
	Answer(ctx context.Context, id, revision string, a approval.Answer, signed signing.Signed) error

	Changes(ctx context.Context) ([]approval.Change, error)
	Change(ctx context.Context, kind rule.Kind) (approval.Change, error)
	Sign(ctx context.Context, c approval.Change, by exchange.Administrator, sig gm.Signature) error
	Publish(ctx context.Context, kind rule.Kind) error
}

type approvalsView struct {
	Waiting  []shareView
	LackRule []shareView // granted on request, but not permitted by any rule
	Pager    web.Pager
	Changes  []approval.Change
	Uploads  []uploadView
}

func (c *pages) approvals(r *web.Request) (v approvalsView, err error) {
	shares, err := c.ownShares(r)
	if err != nil {
		return v, err
	}
	index, err := c.itemIndex(r)
	if err != nil {
		return v, err
	}
	for _, s := range slices.Backward(shares) {
		switch {
		case s.Turn == r.Self:
			v.Waiting = append(v.Waiting, viewShare(r, approval.Share{ShareInfo: s}, index))
		case s.Provider == r.Self && s.State == authority.ShareProvided && len(s.Steps) > 0 && c.hasSharing():
			if permitted, err := c.Sharing.Permitted(r.Context(), s); err != nil {
				return v, err
			} else if len(permitted) == 0 {
				v.LackRule = append(v.LackRule, viewShare(r, approval.Share{ShareInfo: s}, index))
			}
		}
	}
	slices.SortStableFunc(v.Waiting, func(a, b shareView) int { return a.Deadline.Compare(b.Deadline) })
	v.Changes, err = c.Approvals.Changes(r.Context())
	return v, err
}

func (c *pages) approvalsPage(r *web.Request) error {
	v, err := c.approvals(r)
	if err != nil {
		return err
	}
	v.Uploads, err = c.uploads(r)
	v.Waiting, v.Pager = web.Paginate(r, v.Waiting)
	return r.Render("approvals", v, err)
}

func (c *pages) approvalTasks(r *web.Request) (tasks []web.Task, err error) {
	v, err := c.approvals(r)
	if err != nil {
		return nil, err
	}
	for _, s := range v.Waiting {
		tasks = append(tasks, web.Task{Kind: r.T("approvals.task.share"), Title: s.Title,
			Address: shareAddress(s.ID), Since: s.Steps[len(s.Steps)-1].At, Due: s.Deadline})
	}
	for _, s := range v.LackRule {
		tasks = append(tasks, web.Task{Kind: r.T("grants.task.rule"), Title: s.Title, Address: grantAddress(s.ID),
			Since: s.Steps[len(s.Steps)-1].At})
	}
	for _, change := range v.Changes {
		task := web.Task{Kind: r.T("approvals.task.change"), Address: changeAddress(change.Kind), Since: change.Since,
			Due: change.Due}
		kind := r.T("approvals.kind." + string(change.Kind))
		switch returned := change.Returned; {
		case returned != nil && returned.Author == r.Role:
			task.Title = r.T("approvals.task.title", kind, returned.Version, r.T("approvals.stage.returned"))
			task.Since = returned.Time()
		case returned == nil && change.WaitsFor(r.Role):
			task.Title = r.T("approvals.task.title", kind, change.Version, r.T("approvals.stage."+string(change.Stage)))
		default:
			continue
		}
		tasks = append(tasks, task)
	}
	return tasks, nil
}
