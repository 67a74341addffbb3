package console

import (
	"context"
	"net/http"

	"xinqiao/exchange"
)

// Recalls is the recalls that this department has made or is affected by.
type Recalls interface {
	List(ctx context.Context) (exchange.RecallList, error)
	Get(ctx context.Context, id string, p exchange.Page) (exchange.RecallDetail, error)
	Confirm(ctx context.Context, by, id string) (exchange.Recall, error)
}

const (
	recallsAddress   = "/console/recalls/"
	recallConfirmers = roleOwner | roleSecurity
	recallReaders    = recallConfirmers | roleAudit
)

func (c *console) recallsArea() area {
	if c.cfg.Recalls == nil {
		return area{}
	}
	return area{tasks: c.recallTasks, routes: []route{
		{"GET /console/recalls/{id}", recallReaders, c.recallPage},
		{"POST /console/recalls/{id}", recallConfirmers, c.confirmRecall},
	}}
}

type recallView struct {
	exchange.RecallDetail
	Title               string // of the item
	Pending, MayConfirm bool   // this department's confirmation
}

func (c *console) recallPage(w http.ResponseWriter, r *http.Request) error {
	page := exchange.Page{Cursor: r.URL.Query().Get("cursor"), Limit: 200}
	d, err := c.cfg.Recalls.Get(r.Context(), r.PathValue("id"), page)
	if err != nil {
		return err
	}
	return c.page(w, r, http.StatusOK, "recall", recallView{RecallDetail: d, Title: c.recalledItem(r, d.Recall),
		Pending:    d.Recall.Holder != c.cfg.Self && d.Recall.Recipients[0].Confirmed.IsZero(),
		MayConfirm: recallConfirmers.has(visitOf(r).role)})
}

func (c *console) recalledItem(r *http.Request, recall exchange.Recall) string {
	names, _ := c.directory(r) // without it, the code is shown
	return names.names(c.frame(r), "item", string(recall.Item))
}

func (c *console) confirmRecall(w http.ResponseWriter, r *http.Request) error {
	recall, err := c.cfg.Recalls.Confirm(r.Context(), visitOf(r).officer, r.PathValue("id"))
	if err == nil {
		redirect(w, r, recallsAddress+recall.ID)
	}
	return err
}

func (c *console) recallTasks(r *http.Request) (tasks []task, err error) {
	if !recallReaders.has(visitOf(r).role) {
		return nil, nil
	}
	list, err := c.cfg.Recalls.List(r.Context())
	for _, recall := range list.Recalls {
		for _, to := range recall.Recipients {
			if !to.Confirmed.IsZero() {
				continue
			}
			key, other := "recall.task.recipient", recall.Holder
			if other == c.cfg.Self {
				key, other = "recall.task.holder", to.Department
			}
			title := c.text(r, key, c.cfg.Name(other, string(visitOf(r).lang)), c.recalledItem(r, recall), to.Responses)
			tasks = append(tasks, task{Kind: c.text(r, "recall.kind"), Title: title,
				Address: recallsAddress + recall.ID, Since: recall.Published})
		}
	}
	return tasks, err
}
