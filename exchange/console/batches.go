package console

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/oversight/detect"
	"xinqiao/exchange/internal/oversight/signing"
)

// Batches lets a supervisor confirm the flagged requests that name them.
type Batches interface {
	Batches(officer string) ([]detect.Batch, error)
	Confirm(ctx context.Context, b detect.Batch, s signing.Signed) error
}

func (c *console) batchesArea() area {
	if c.cfg.Batches == nil || c.cfg.Audit == nil {
		return area{}
	}
	return area{tasks: c.batchTasks, routes: []route{
		{"GET /console/batches/{id}", anyOfficer, c.batchPage},
		{"POST /console/batches/{id}", anyOfficer, c.batchPage},
	}}
}

func (c *console) batchTasks(r *http.Request) (tasks []task, err error) {
	list, err := c.cfg.Batches.Batches(visitOf(r).officer)
	for _, b := range list {
		tasks = append(tasks, task{Kind: c.text(r, "batch.title"), Address: "/console/batches/" + b.Flag.ID,
			Title: c.text(r, "batch.task", len(b.Entries), explainFlag(c.frame(r), b.Flag).Who), Since: b.Flag.Raised})
	}
	return tasks, err
}

// batchPage shows a supervisor what was requested in their name, and takes their confirmation.
func (c *console) batchPage(w http.ResponseWriter, r *http.Request) error {
	list, err := c.cfg.Batches.Batches(visitOf(r).officer)
	i := slices.IndexFunc(list, func(b detect.Batch) bool { return b.Flag.ID == r.PathValue("id") })
	if err != nil {
		return err
	} else if i < 0 {
		return c.page(w, r, http.StatusOK, "batch", nil)
	}
	fields, err := c.describeBatch(r, list[i])
	if err != nil {
		return err
	} else if r.Method != http.MethodPost {
		return c.page(w, r, http.StatusOK, "batch", fields)
	}
	fields = append(fields, signing.Field{Name: "batch-digest",
		Value: fmt.Sprintf("%x", [32]byte(c.cfg.Engines[0].Sum(fmt.Append(nil, list[i].Entries))))})
	statement := signing.Statement{Kind: signing.KindBatch, Fields: fields, Split: list[i].Split}
	return c.requestSignature(w, r, statement, r.URL.Path,
		func(ctx context.Context, s signing.Signed) (string, error) {
			return r.URL.Path, c.cfg.Batches.Confirm(ctx, list[i], s)
		})
}

// describeBatch counts a batch's requests by operator, item and case, so that one that does not belong stands out.
func (c *console) describeBatch(r *http.Request, b detect.Batch) ([]signing.Field, error) {
	page := c.frame(r)
	rows, err := c.cfg.Audit.Rows(r.Context(), visitOf(r).officer, b.Entries, map[string]string{"flag": b.Flag.ID})
	if err != nil {
		return nil, err
	} else if len(rows) != len(b.Entries) {
		return nil, &exchange.Error{Kind: exchange.Conflict, Msg: "some of the batch's entries are archived"}
	}
	titles, err := c.titles(r.Context(), page.Lang)
	operators, items, cases := map[string]int{}, map[string]int{}, map[string]int{}
	for _, row := range rows {
		operators[page.OperatorName("", row.Operator)]++
		items[titles.item(row.Item)]++
		cases[string(row.Case)]++
	}
	list := func(counts map[string]int) string {
		names := slices.Sorted(maps.Keys(counts))
		if len(names) > maxFigures {
			return page.T("batch.range", len(names), names[0], names[len(names)-1])
		}
		for i, name := range names {
			names[i] = fmt.Sprintf("%s × %d", name, counts[name])
		}
		return strings.Join(names, "; ")
	}
	return []signing.Field{{Name: "batch-requests", Value: fmt.Sprint(len(rows))},
		{Name: "batch-time", Value: when(rows[0].Time).Local + " – " + when(rows[len(rows)-1].Time).Local},
		{Name: "operator", Value: list(operators)}, {Name: "item", Value: list(items)},
		{Name: "sheet-case", Value: list(cases)}}, err
}
