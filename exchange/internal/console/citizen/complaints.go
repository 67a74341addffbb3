package citizen

import (
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen/complaint"
	"xinqiao/exchange/internal/console/view"
	"xinqiao/exchange/internal/console/web"
)

// Complaints is the service centre's complaints and follow-ups.
type Complaints interface {
	IsCentre(context.Context) bool
	List(closed bool) ([]complaint.Summary, error)
	View(ctx context.Context, officer, id string) (complaint.View, error)
	Answer(officer, id string, upheld bool, text string) error
}

// questions is an optional part of Complaints. A question appears among the other department's Complaints.
type questions interface {
	Ask(id string, to exchange.Dept, text string) error
}

const complaintsAddress = "/console/complaints"

type complaintsView struct {
	Closed     bool
	Complaints []complaint.Summary
	Limit      int // set if the list has reached it
	Pager      web.Pager
}

func (c *pages) complaintList(r *web.Request) error {
	v := complaintsView{Closed: r.Query("state") == "closed"}
	all, err := c.Complaints.List(v.Closed)
	if err != nil {
		return err
	}
	if len(all) == complaint.MaxListed {
		v.Limit = len(all)
	}
	v.Complaints, v.Pager = web.Paginate(r, all)
	return r.Render("complaints", v, nil)
}

type complaintView struct {
	complaint.View
	Rows view.Rows
}

func (c *pages) complaintPage(r *web.Request) (err error) {
	var v complaintView
	if v.View, err = c.Complaints.View(r.Context(), r.Officer, r.PathValue("id")); err == nil && v.Entry > 0 {
		v.Rows, err = c.RowsAt(r, []uint64{v.Entry}, "complaint", v.ID)
	}
	return r.Render("complaint", v, err)
}

func (c *pages) answerComplaint(r *web.Request) error {
	id := r.PathValue("id")
	asks := r.Form.Get("do") == "ask" || !r.Form.Has("do") && r.Form.Get("to") != ""
	if questions, ok := c.Complaints.(questions); ok && asks {
		if r.Form.Get("to") == "" {
			return web.Invalid("to", "form.required")
		}
		r.Form.Uses("do", "to", "text")
		return r.Done(r.URL.Path, questions.Ask(id, exchange.Dept(r.Form.Get("to")), r.Form.As("text", "question")))
	}
	text := r.Form.As("text", "answer-text")
	upheld := r.Form.Get("upheld")
	if upheld != "yes" && upheld != "no" {
		return web.Invalid("upheld", "review.refused.verdict")
	}
	return r.Done(r.URL.Path, c.Complaints.Answer(r.Officer, id, upheld == "yes", text))
}

func (c *pages) complaintTasks(r *web.Request) (tasks []web.Task, err error) {
	open, err := c.Complaints.List(false)
	for _, s := range open {
		title := r.T("complaint.task."+string(s.Kind), r.Name(s.Department))
		if s.Sealed {
			title = r.T("complaint.task.sealed")
		}
		tasks = append(tasks, web.Task{Kind: r.T("complaint.kind." + string(s.Kind)), Title: title,
			Address: complaintsAddress + "/" + s.ID, Since: s.Filed, Due: s.Due})
	}
	return tasks, err
}
