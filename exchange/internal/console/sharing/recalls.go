package sharing

import (
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/web"
)

// Recalls is the recalls that this department has made or is affected by.
type Recalls interface {
	List(ctx context.Context) (exchange.RecallList, error)
	Get(ctx context.Context, id string, p exchange.Page) (exchange.RecallDetail, error)
	Confirm(ctx context.Context, by, id string) (exchange.Recall, error)
}

const recallsAddress = "/console/recalls/"

type recallView struct {
	exchange.RecallDetail
	Title               string // of the item
	Pending, MayConfirm bool   // this department's confirmation
}

func (c *pages) recallPage(r *web.Request) error {
	page := exchange.Page{Cursor: r.Query("cursor"), Limit: 200}
	d, err := c.Recalls.Get(r.Context(), r.PathValue("id"), page)
	if err != nil {
		return err
	}
	return r.Render("recall", recallView{RecallDetail: d, Title: c.itemName(r, d.Recall.Item),
		Pending:    d.Recall.Holder != r.Self && d.Recall.Recipients[0].Confirmed.IsZero(),
		MayConfirm: r.Is(web.Approvers)}, nil)
}

func (c *pages) itemName(r *web.Request, item exchange.Item) string {
	names, _ := c.Directory(r) // without it, the code is shown
	return names.Names(r, "item", string(item))
}

func (c *pages) confirmRecall(r *web.Request) error {
	recall, err := c.Recalls.Confirm(r.Context(), r.Officer, r.PathValue("id"))
	return r.Done(recallsAddress+recall.ID, err)
}

func (c *pages) recallTasks(r *web.Request) (tasks []web.Task, err error) {
	list, err := c.Recalls.List(r.Context())
	for _, recall := range list.Recalls {
		for _, to := range recall.Recipients {
			if !to.Confirmed.IsZero() {
				continue
			}
			key, other := "recall.task.recipient", recall.Holder
			if other == r.Self {
				key, other = "recall.task.holder", to.Department
			}
			title := r.T(key, r.Name(other), c.itemName(r, recall.Item), to.Responses)
			tasks = append(tasks, web.Task{Kind: r.T("recall.kind"), Title: title,
				Address: recallsAddress + recall.ID, Since: recall.Published})
		}
	}
	return tasks, err
}
