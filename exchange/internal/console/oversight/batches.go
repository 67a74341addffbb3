package oversight

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/view"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/oversight/detect"
	"xinqiao/exchange/internal/oversight/signing"
)

// Batches lets a supervisor confirm the flagged requests that name them.
type Batches interface {
	Batches(officer string) ([]detect.Batch, error)
	Confirm(ctx context.Context, b detect.Batch, s signing.Signed) error
}

func (c *pages) batchTasks(r *web.Request) (tasks []web.Task, err error) {
	list, err := c.Batches.Batches(r.Officer)
	for _, b := range list {
		tasks = append(tasks, web.Task{Kind: r.T("batch.title"), Address: "/console/batches/" + b.Flag.ID,
			Title: r.T("batch.task", len(b.Entries), explainFlag(r, b.Flag).Who), Since: b.Flag.Raised})
	}
	return tasks, err
}

// batchPage shows a supervisor what was requested in their name, and takes their confirmation.
func (c *pages) batchPage(r *web.Request) error {
	list, err := c.Batches.Batches(r.Officer)
	i := slices.IndexFunc(list, func(b detect.Batch) bool { return b.Flag.ID == r.PathValue("id") })
	if err != nil {
		return err
	} else if i < 0 {
		return r.Render("batch", nil, nil)
	}
	fields, err := c.describeBatch(r, list[i])
	if err != nil {
		return err
	} else if !r.Posted() {
		return r.Render("batch", fields, nil)
	}
	fields = append(fields, signing.Field{Name: "batch-digest",
		Value: fmt.Sprintf("%x", [32]byte(r.Engine.Sum(fmt.Append(nil, list[i].Entries))))})
	statement := signing.Statement{Kind: signing.KindBatch, Fields: fields, Split: list[i].Split}
	return r.Sign(statement,
		func(ctx context.Context, s signing.Signed) (string, error) {
			return r.URL.Path, c.Batches.Confirm(ctx, list[i], s)
		})
}

// describeBatch counts a batch's requests by operator, item and case, so that one that does not belong stands out.
func (c *pages) describeBatch(r *web.Request, b detect.Batch) ([]signing.Field, error) {
	rows, err := c.Audit.Rows(r.Context(), r.Officer, b.Entries, map[string]string{"flag": b.Flag.ID})
	if err != nil {
		return nil, err
	} else if len(rows) != len(b.Entries) {
		return nil, &exchange.Error{Kind: exchange.Conflict, Msg: "some of the batch's entries are archived"}
	}
	titles, err := c.Titles(r)
	operators, items, cases := map[string]int{}, map[string]int{}, map[string]int{}
	for _, row := range rows {
		operators[r.OperatorName("", row.Operator)]++
		items[titles.Item(row.Item)]++
		cases[string(row.Case)]++
	}
	list := func(counts map[string]int) string {
		names := slices.Sorted(maps.Keys(counts))
		if len(names) > view.MaxFigures {
			return r.T("batch.range", len(names), names[0], names[len(names)-1])
		}
		for i, name := range names {
			names[i] = fmt.Sprintf("%s × %d", name, counts[name])
		}
		return strings.Join(names, "; ")
	}
	return []signing.Field{{Name: "batch-requests", Value: fmt.Sprint(len(rows))},
		{Name: "batch-time", Value: web.When(rows[0].Time).Local + " – " + web.When(rows[len(rows)-1].Time).Local},
		{Name: "operator", Value: list(operators)}, {Name: "item", Value: list(items)},
		{Name: "sheet-case", Value: list(cases)}}, err
}
