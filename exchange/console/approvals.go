package console

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/governance"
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

const approvers = roleOwner | roleSecurity

func (c *console) approvalsArea() area {
	if c.cfg.Approvals == nil || c.cfg.Signatures == nil {
		return area{}
	}
	return area{
		routes: []route{
			{"GET /console/approvals", approvers, c.approvalsPage},
			{"GET /console/approvals/shares/{id}", approvers, c.sharePage},
			{"POST /console/approvals/shares/{id}", approvers, c.answerShare},
			{"GET /console/approvals/changes/{kind}", approvers, c.changePage},
			{"POST /console/approvals/changes/{kind}", approvers, c.changePage},
		},
		menu:  []menuItem{{"approvals.title", "/console/approvals", approvers}},
		tasks: c.approvalTasks,
	}
}

type approvalsView struct {
	Waiting  []shareView
	LackRule []shareView // granted on request, but not permitted by any rule
	Pager    listPager
	Changes  []approval.Change
}

func (c *console) approvals(r *http.Request) (v approvalsView, err error) {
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
		case s.Turn == c.cfg.Self:
			v.Waiting = append(v.Waiting, c.viewShare(r, approval.Share{ShareInfo: s}, index))
		case s.Provider == c.cfg.Self && s.State == authority.ShareProvided && len(s.Steps) > 0 && c.hasSharing():
			if permitted, err := c.cfg.Sharing.Permitted(r.Context(), s); err != nil {
				return v, err
			} else if len(permitted) == 0 {
				v.LackRule = append(v.LackRule, c.viewShare(r, approval.Share{ShareInfo: s}, index))
			}
		}
	}
	slices.SortStableFunc(v.Waiting, func(a, b shareView) int { return a.Deadline.Compare(b.Deadline) })
	v.Changes, err = c.cfg.Approvals.Changes(r.Context())
	return v, err
}

func (c *console) approvalsPage(w http.ResponseWriter, r *http.Request) error {
	v, err := c.approvals(r)
	if err != nil {
		return err
	}
	v.Waiting, v.Pager = listPage(r, v.Waiting)
	return c.page(w, r, http.StatusOK, "approvals", v)
}

func (c *console) approvalTasks(r *http.Request) (tasks []task, err error) {
	visit := visitOf(r)
	if !approvers.has(visit.role) {
		return nil, nil
	}
	v, err := c.approvals(r)
	if err != nil {
		return nil, err
	}
	for _, s := range v.Waiting {
		tasks = append(tasks, task{Kind: c.text(r, "approvals.task.share"), Title: s.Title,
			Address: shareAddress(s.ID), Since: s.Steps[len(s.Steps)-1].At, Due: s.Deadline})
	}
	for _, s := range v.LackRule {
		tasks = append(tasks, task{Kind: c.text(r, "grants.task.rule"), Title: s.Title, Address: grantAddress(s.ID),
			Since: s.Steps[len(s.Steps)-1].At})
	}
	for _, change := range v.Changes {
		if change.WaitsFor(visit.role) {
			title := c.text(r, "approvals.task.title", c.text(r, "approvals.kind."+string(change.Kind)), change.Version,
				c.text(r, "approvals.stage."+string(change.Stage)))
			tasks = append(tasks, task{Kind: c.text(r, "approvals.task.change"), Title: title,
				Address: changeAddress(change.Kind), Since: change.Since, Due: change.Due})
		}
	}
	return tasks, nil
}

// explainApproval replaces the errors that an officer can act on with their texts.
func explainApproval(err error) error {
	switch {
	case errors.Is(err, approval.ErrChanged):
		return textError("approvals.error.changed")
	case errors.Is(err, approval.ErrDuplicate):
		return textError("apply.error.duplicate")
	case errors.Is(err, approval.ErrUnpublished):
		return textError("approvals.error.unpublished")
	}
	return err
}

func chinaDate(t time.Time) string { return t.In(exchange.Zone()).Format(time.DateOnly) }
