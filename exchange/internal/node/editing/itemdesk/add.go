package itemdesk

import (
	"cmp"
	"context"
	"errors"
	"io"
	"maps"
	"net/url"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/node/editing/fileedit"
	"xinqiao/exchange/internal/node/editing/itemdraft"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/oversight/offer"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/exchange/internal/supply/table"
	"xinqiao/exchange/lang"
	"xinqiao/policy"
)

func (d *Desk) listTables(ctx context.Context, w *draft) (err error) {
	db := d.Sources.Configs()[w.Database].Database
	if db == nil {
		return offer.Invalid("database")
	} else if err := d.Sources.CheckLogin(ctx, w.Database); err != nil {
		return err
	}
	w.queries, err = itemdraft.Tables(ctx, db)
	w.Tables = slices.Sorted(maps.Keys(w.queries))
	return err
}

// newRequest returns what drafting needs beside the data, once the draft's database has accepted the node's login.
func (d *Desk) newRequest(ctx context.Context, w *draft) (r itemdraft.Request, err error) {
	if err := d.Sources.CheckLogin(ctx, w.Database); err != nil {
		return r, err
	}
	self := d.Member.Self
	snapshot, err := d.Publisher.RuleSnapshot(ctx)
	if err != nil {
		return r, err
	}
	r = itemdraft.Request{Item: cmp.Or(w.Code, exchange.Item(string(self)+"/item-"+w.ID)), Config: d.Host.Config,
		ConfigPath: host.ConfigFile(d.Host.Config), Provider: snapshot.Member(self).USCC, Clock: d.Host.Clock,
		Progress: io.Discard}
	r.Config.Sources = d.Sources.Configs()
	err = errors.Join(d.checkFiles(ctx, ""), r.Book.LoadBaseline(self, snapshot))
	return r, err
}

// survey reads a sheet or table, and guesses its mapping.
func (d *Desk) survey(ctx context.Context, w *draft, name string) error {
	if w.Tables != nil && !slices.Contains(w.Tables, name) {
		return offer.Invalid("table")
	}
	r, err := d.newRequest(ctx, w)
	if err != nil {
		return err
	}
	if db := r.Config.Sources[w.Database].Database; db != nil {
		r.Query, r.URLFile = w.queries[name], db.URLFile
	} else {
		r.File, r.Sheet = w.path, name
	}
	form, err := itemdraft.NewForm(ctx, r, w.dir)
	if m, ok := errors.AsType[*exchange.Message](err); ok && errors.Is(err, table.ErrSheets) {
		w.Tables, _ = m.Args[1].([]string)
		return nil
	} else if err != nil {
		return err
	}
	w.form, w.Table, w.Purposes = form, name, r.Book.Vocabulary.Purposes
	w.Columns, w.Answers = form.Guess()
	w.Reports = nil
	w.Confirmed = false
	return nil
}

// check reads the data with the answers of the mapping or of the reading, and keeps those of the other step.
func (w *draft) check(ctx context.Context, answers url.Values) error {
	ofReading := answers.Has("reading")
	w.Answers = maps.Clone(w.Answers)
	maps.DeleteFunc(w.Answers, func(name string, _ []string) bool { return itemdraft.IsReadingField(name) == ofReading })
	for name, values := range answers {
		if itemdraft.IsReadingField(name) == ofReading {
			w.Answers[name] = values
		}
	}
	report, err := w.form.Check(ctx, w.Answers)
	w.Questions = translateQuestions(w.form.Questions)
	w.Complete = w.form.Complete
	w.Differs = lang.Text{}
	if w.form.Difference != nil {
		w.Differs = translate("", w.form.Difference)
	}
	w.Profile = describeProfile(report.Profile)
	if err != nil {
		return err
	}
	shown := describe(report, w.Database == "")
	for _, term := range w.form.TermsBesideContract() {
		shown.Profile.Contract = append(shown.Profile.Contract, translate("", term))
	}
	w.Reports = []offer.Report{shown}
	if ofReading && answers.Has("next") {
		err = w.form.Unanswered()
		w.Confirmed = err == nil
	} else if ofReading {
		err = w.form.Skipped()
	}
	return err
}

func translateQuestions(questions []itemdraft.FormQuestion) (out []offer.Question) {
	for _, q := range questions {
		out = append(out, offer.Question{Number: q.Number, Text: translate("", q.Text), Count: q.Count,
			Choices: translateChoices(q.Choices), Others: translateChoices(q.Others), Optional: q.Optional,
			Answered: q.Answered})
	}
	return out
}

func translateChoices(choices []itemdraft.Choice) (out []offer.Choice) {
	for _, c := range choices {
		out = append(out, offer.Choice{Key: c.Key, Text: translate("", c.Text)})
	}
	return out
}

// checkFiles refuses a new entry that cannot be added. Its code may be empty.
func (d *Desk) checkFiles(ctx context.Context, code exchange.Item) error {
	return cmp.Or(d.checkUnedited(ctx), d.checkCode(ctx, code))
}

// checkUnedited refuses a publication that would take somebody's unpublished edits with it.
func (d *Desk) checkUnedited(ctx context.Context) error {
	edited, err := d.Publisher.HasEdits(ctx)
	if err == nil && edited {
		return offer.Refuse("edited", "")
	}
	return err
}

// checkCode refuses a code that is malformed or taken. It may be empty.
func (d *Desk) checkCode(ctx context.Context, code exchange.Item) error {
	listed, err := d.Member.Listed(ctx)
	taken := func(l decision.Listed) bool { return l.Holder == d.Member.Self && l.Item == code }
	if code != "" && (!code.Valid() || code.Class() == exchange.DepositClass || slices.ContainsFunc(listed, taken)) {
		return offer.Invalid("code")
	}
	if err != nil || code == "" {
		return err
	}
	// One signature adds an item, because nothing is answered until two have signed its rule.
	rules, err := d.Publisher.RulesOf(ctx, d.Member.Self)
	if slices.ContainsFunc(rules, func(r policy.Rule) bool { return r.Item == code }) {
		return offer.Refuse("ruled", string(code))
	}
	return err
}

// Prepare returns what signing a draft does. A new or revised item needs its declarations.
func (d *Desk) Prepare(ctx context.Context, officer, id string, declarations url.Values) (c offer.Change, err error) {
	err = d.with(officer, id, func(w *draft) error {
		if w.final != nil {
			c = *w.final
			return nil
		} else if !w.Confirmed {
			return offer.Refuse("unchecked", "")
		}
		if w.Revises != "" {
			c, err = d.revisions.prepareDraft(ctx, w, declarations)
			return err
		}
		entry, files, err := w.form.Declare(declarations)
		if _, refused := errors.AsType[*offer.Refusal](err); refused {
			return err
		} else if err != nil { // it may quote the configuration
			d.Host.Log.Warn("failed to add an item to the node's files", "err", err)
			return offer.Refuse("edited", "")
		}
		c = d.change(w, entry, func(ctx context.Context, s signing.Signed) error {
			return d.add(ctx, w, &c, files, s.Signer)
		})
		return d.checkFiles(ctx, entry.Item)
	})
	return c, err
}

// add writes and publishes an item. If only publishing fails, the same change can be signed again.
func (d *Desk) add(ctx context.Context, w *draft, c *offer.Change, files []fileedit.File, by string) (err error) {
	if w.final == nil {
		if err = d.checkFiles(ctx, c.Entry.Item); err == nil {
			err = d.writeItem(ctx, w, c.Entry.Item, files, by)
		}
	} else if w.final != c || slices.ContainsFunc(files, fileedit.File.Overtaken) {
		err = offer.Refuse("edited", "")
	}
	if err != nil {
		return err
	}
	w.final = c
	if err := d.Publisher.Withdrawals.Confirm(ctx, string(c.Entry.Item)); err != nil { // its code may have been used
		return err
	}
	if _, err := d.Publisher.PublishCatalogue(ctx); err != nil {
		d.Host.Log.Warn("failed to publish a signed item", "item", c.Entry.Item, "err", err)
		return offer.Refuse("unpublished", "")
	}
	return d.Host.ReplicateFiles() // with the note of the export, from which the standby sees that it lacks it
}

// writeItem writes a new item's files, and keeps its upload for the standby and the backup.
func (d *Desk) writeItem(ctx context.Context, w *draft, item exchange.Item, files []fileedit.File, by string) error {
	if w.Database != "" {
		return d.write(files)
	}
	x := exportOf(w.Sum, w.AsOf)
	if err := d.Sources.Loads.Uploads.Put(x.Hash, w.path); err != nil {
		return err
	}
	return d.Sources.Loads.Approve(ctx, []exchange.Item{item}, x, []string{by}, func() error { return d.write(files) })
}
