package itemdesk

import (
	"context"
	"fmt"
	"net/url"

	"xinqiao/exchange/internal/node/editing/itemdraft"
	"xinqiao/exchange/internal/oversight/offer"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/exchange/lang"
)

// begin fills a draft in from the published item that it revises.
func (v revisions) begin(ctx context.Context, w *draft) (err error) {
	d := v.desk
	if w.base, err = v.baseOf(ctx, w.Revises); err != nil {
		return err
	}
	entry, settings, err := v.inForce(ctx, w.Revises)
	if err != nil {
		return err
	}
	if entry.Table != nil {
		return offer.Refuse("changed", "")
	}
	if tables := settings.Config.Tables; tables != nil {
		w.Table = tables.Items[w.Revises].Sheet
		w.File = tables.Items[w.Revises].File
	} else {
		w.Database = settings.Source
	}
	r, err := d.newRequest(ctx, w)
	if err != nil {
		return err
	}
	if w.form, err = itemdraft.NewRevisionForm(ctx, r, entry, settings.Config, w.dir); err != nil {
		return err
	}
	w.Title = lang.Text{ZH: entry.Title, EN: entry.TitleEN}
	w.Purposes = r.Book.Vocabulary.Purposes
	w.Columns, w.Answers = w.form.Guess()
	w.Declarations = w.form.Declarations()
	return nil
}

// recordCheck records each check of a draft as an audited read, because the officer chooses what it counts in the data
// in force.
func (v revisions) recordCheck(ctx context.Context, w *draft) error {
	w.checks++
	return v.desk.recordRead(ctx, w.officer, w.Revises, "revision", fmt.Sprint(w.ID, "-", w.checks))
}

// prepareDraft returns what the first signature of a confirmed draft does.
func (v revisions) prepareDraft(ctx context.Context, w *draft, declarations url.Values) (c offer.Change, err error) {
	entry, config, err := w.form.Revise(declarations)
	if err != nil {
		return c, err
	}
	_, next, err := v.inForce(ctx, w.Revises)
	if err != nil {
		return c, err
	}
	next.Config = config
	if c, err = v.prepare(ctx, w.base, entry, next); err != nil {
		return c, err
	}
	submit := c.Apply
	c.Apply = func(ctx context.Context, s signing.Signed) error {
		return v.desk.with(w.officer, w.ID, func(*draft) error {
			err := submit(ctx, s)
			if err == nil {
				v.desk.discard(w)
			}
			return err
		})
	}
	return c, nil
}
