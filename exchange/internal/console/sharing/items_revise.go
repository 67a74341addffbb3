package sharing

import (
	"context"
	"io"
	"net/url"
	"slices"
	"strconv"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/oversight/offer"
	"xinqiao/exchange/internal/oversight/signing"
)

// itemReviser is an optional part of Items.
type itemReviser interface {
	Answer(ctx context.Context, item exchange.Item, answers url.Values) (offer.Change, error)
}

// revisionPages takes the first signature of a change to a published item. uploadPages takes the second.
type revisionPages struct{ *pages }

// begin opens the wizard of new items with a published one filled in.
func (c revisionPages) begin(r *web.Request, item exchange.Item) error {
	r.AllowSlow() // it reads all rows
	id, err := c.Items.Begin(r.Context(), r.Officer, func(io.Writer) (offer.Origin, error) {
		return offer.Origin{Revises: item}, nil
	})
	return r.Done(itemDraftAddress+id, err)
}

// answer signs the answers to an item's open questions.
func (c revisionPages) answer(r *web.Request, item offer.Item) error {
	reviser, ok := c.Items.(itemReviser)
	if !ok {
		return web.NotFound()
	}
	r.AllowSlow() // the check reads all rows
	change, err := reviser.Answer(r.Context(), item.Item, r.Form.Values)
	if err != nil {
		return err
	}
	return c.sign(r, change)
}

func (c revisionPages) sign(r *web.Request, change offer.Change) error {
	statement, err := c.statement(r, change.Revision, change.Reports[0])
	if err != nil {
		return err
	}
	r.SetTarget(string(change.Entry.Item))
	return r.Sign(statement, func(ctx context.Context, s signing.Signed) (string, error) {
		return uploadAddress + change.ID, change.Apply(ctx, s)
	})
}

// statement is what each of the two signs.
func (c revisionPages) statement(r *web.Request, v *offer.Revision, report offer.Report) (signing.Statement, error) {
	var pairs []string
	for _, e := range editsOf(r, v) {
		pairs = append(pairs, "edit-"+e.Kind, e.Text)
	}
	pairs = append(pairs, "findings", strconv.Itoa(report.Irregular), "held", report.Hold.In(r.Lang))
	breaks, err := c.itemBreakage(r, v.After.Entry.Item, v.After.Entry)
	return itemStatement("item-revise", &v.Before.Entry, append(pairs, breaks.statementFields(r)...)...), err
}

// An edit is a line of an item's definition that a revision removes or adds.
type edit struct {
	Kind string // removed or added
	Text string
}

func editsOf(r *web.Request, v *offer.Revision) (edits []edit) {
	before := definitionLines(r, v.Before)
	after := definitionLines(r, v.After)
	list := func(kind string, lines, others []string) {
		for _, line := range lines {
			if !slices.Contains(others, line) {
				edits = append(edits, edit{kind, line})
			}
		}
	}
	list("removed", before, after)
	list("added", after, before)
	for _, f := range v.After.Entry.Fields { // rules and grants name a field, whatever its column
		was := v.Before.Columns[f.Name]
		if now := v.After.Columns[f.Name]; was != "" && now != was {
			edits = append(edits, edit{"added", r.T("revisions.moved", was, now)})
		}
	}
	return edits
}

// definitionLines words everything about an item that a revision can change.
func definitionLines(r *web.Request, d offer.Definition) (lines []string) {
	for _, column := range d.Subjects {
		lines = append(lines, r.T("revisions.subjects", column))
	}
	for _, column := range d.Others {
		lines = append(lines, r.T("revisions.others", column))
	}
	for _, f := range d.Entry.Fields {
		terms := fieldTerms(r, &d.Entry, f)
		if column := d.Columns[f.Name]; column != "" && column != f.Title {
			terms += " · " + r.T("revisions.column", column)
		}
		if codes := d.Codes[f.Name]; codes != "" {
			terms += " · " + codes
		}
		lines = append(lines, r.T("revisions.field", f.Label(), terms))
	}
	settings := append(declarations(r, &d.Entry), "date-order", r.Options("items.date-order", d.DateOrder)[0].Label,
		"title", d.Entry.Title)
	for pair := range slices.Chunk(settings, 2) {
		if pair[1] != "" {
			lines = append(lines, r.T("revisions.setting", r.T("revisions.setting."+pair[0]), pair[1]))
		}
	}
	for _, term := range d.Contract {
		lines = append(lines, term.In(r.Lang))
	}
	return lines
}
