package console

import (
	"context"
	"errors"
	"net/http"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/citizen/complaint"
)

// Complaints is the service centre's complaints and follow-ups.
type Complaints interface {
	IsCentre(context.Context) bool
	List(closed bool) ([]complaint.Summary, error)
	View(ctx context.Context, officer, id string) (complaint.View, error)
	Answer(officer, id string, upheld bool, text string) error
}

// Questions is an optional part of Complaints. A question appears among the other department's Complaints.
type Questions interface {
	Ask(id string, to exchange.Dept, text string) error
}

const (
	complaintsAddress = "/console/complaints"
	complaintRoles    = roleAudit | roleSecurity
)

func (c *console) complaintsArea() area {
	if c.cfg.Complaints == nil {
		return area{}
	}
	return area{
		routes: []route{
			{"GET /console/complaints", complaintRoles, c.complaintList},
			{"GET /console/complaints/{id}", complaintRoles, c.complaintPage},
			{"POST /console/complaints/{id}", complaintRoles, c.answerComplaint},
		},
		menu:   []menuItem{{"menu.complaints", complaintsAddress, complaintRoles}},
		inMenu: func(r *http.Request) bool { return c.cfg.Complaints.IsCentre(r.Context()) },
		tasks:  c.complaintTasks,
	}
}

type complaintsView struct {
	Closed     bool
	Complaints []complaint.Summary
	Limit      int // set if the list has reached it
	Pager      listPager
}

func (c *console) complaintList(w http.ResponseWriter, r *http.Request) error {
	v := complaintsView{Closed: r.URL.Query().Get("state") == "closed"}
	all, err := c.cfg.Complaints.List(v.Closed)
	if err != nil {
		return err
	}
	if len(all) == complaint.MaxListed {
		v.Limit = len(all)
	}
	v.Complaints, v.Pager = listPage(r, all)
	return c.page(w, r, http.StatusOK, "complaints", v)
}

type complaintView struct {
	complaint.View
	Rows    rowsView
	Refused string
	// Typed and Choice are what a refused form had, and To is set if it was a question.
	Typed, Choice, To string
}

func (c *console) complaintPage(w http.ResponseWriter, r *http.Request) error {
	return c.showComplaint(w, r, http.StatusOK, complaintView{})
}

func (c *console) showComplaint(w http.ResponseWriter, r *http.Request, status int, v complaintView) (err error) {
	if v.View, err = c.cfg.Complaints.View(r.Context(), visitOf(r).officer, r.PathValue("id")); err != nil {
		return err
	}
	if v.Entry > 0 {
		if v.Rows, err = c.rowsAt(r, []uint64{v.Entry}, "complaint", v.ID); err != nil {
			return err
		}
	}
	return c.page(w, r, status, "complaint", v)
}

func (c *console) answerComplaint(w http.ResponseWriter, r *http.Request) error {
	if err := form(w, r); err != nil {
		return err
	}
	officer, id := visitOf(r).officer, r.PathValue("id")
	typed := complaintView{Typed: r.PostForm.Get("text"), Choice: r.PostForm.Get("upheld"), To: r.PostForm.Get("to")}
	refuse := func(status int, key string) error {
		typed.Refused = c.text(r, key)
		return c.showComplaint(w, r, status, typed)
	}
	var err error
	switch questions, ok := c.cfg.Complaints.(Questions); {
	case ok && typed.To != "":
		err = questions.Ask(id, exchange.Dept(typed.To), typed.Typed)
	case typed.Choice != "yes" && typed.Choice != "no":
		return refuse(http.StatusBadRequest, "review.refused.verdict")
	default:
		err = c.cfg.Complaints.Answer(officer, id, typed.Choice == "yes", typed.Typed)
	}
	switch fault, ok := errors.AsType[citizen.Fault](err); {
	case exchange.Is(err, exchange.Conflict):
		return refuse(http.StatusConflict, "complaint.refused."+string(fault))
	case ok:
		return refuse(http.StatusBadRequest, "complaint.refused."+string(fault))
	case err != nil:
		return err
	}
	http.Redirect(w, r, complaintsAddress+"/"+id, http.StatusSeeOther)
	return nil
}

func (c *console) complaintTasks(r *http.Request) (tasks []task, err error) {
	if !complaintRoles.has(visitOf(r).role) {
		return nil, nil
	}
	open, err := c.cfg.Complaints.List(false)
	for _, s := range open {
		title := c.text(r, "complaint.task."+string(s.Kind), c.cfg.Name(s.Department, string(visitOf(r).lang)))
		if s.Sealed {
			title = c.text(r, "complaint.task.sealed")
		}
		tasks = append(tasks, task{Kind: c.text(r, "complaint.kind."+string(s.Kind)), Title: title,
			Address: complaintsAddress + "/" + s.ID, Since: s.Filed, Due: s.Due})
	}
	return tasks, err
}
