package service

import (
	"context"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/broker"
	"xinqiao/exchange/internal/supply/licence"
	"xinqiao/exchange/internal/supply/licence/refused"
)

// reviewWithin bounds how long a list waits for the sources.
const reviewWithin = 5 * time.Second

// Withheld is the corrected fields and refused licence rows that withhold responses, as their owner sees them.
type Withheld struct{ Services broker.Services }

func (w Withheld) imports() licence.Imports { return licence.ImportsOf(w.Services.Licences) }

// List returns them without their subjects.
func (w Withheld) List(context.Context) ([]exchange.Withheld, error) {
	list, err := w.all()
	for i := range list {
		list[i] = list[i].Bare()
	}
	return list, err
}

func (w Withheld) all() ([]exchange.Withheld, error) {
	fields, err := w.Services.Corrections.Disputed()
	if err != nil {
		return nil, err
	}
	corrected, err := fields.List()
	if err != nil {
		return nil, err
	}
	rows, err := w.imports().List()
	return append(corrected, rows...), err
}

// review ends the cases of the corrected fields that have changed. Those that it cannot check stay listed.
func (w Withheld) review(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, reviewWithin)
	defer cancel()
	if fields, err := w.Services.Corrections.Disputed(); err == nil {
		_ = fields.Review(ctx)
	}
}

// Show returns them with their subjects, once the read is recorded.
func (w Withheld) Show(ctx context.Context, sight exchange.Sight, by string) ([]exchange.Withheld, error) {
	w.review(ctx)
	list, err := w.all()
	if err != nil || len(list) == 0 {
		return nil, err
	}
	read := exchange.Viewing{Action: "show", Entries: len(list), Sight: sight, By: by,
		For: map[string]string{"correction": "withheld", "licence": "refused"}}
	if err := w.Services.Views.Record(ctx, read, ""); err != nil {
		return nil, err
	}
	return list, nil
}

// Confirm serves the field of a correction again.
func (w Withheld) Confirm(ctx context.Context, correction string) error {
	fields, err := w.Services.Corrections.Disputed()
	if err != nil {
		return err
	}
	return fields.Confirm(ctx, correction)
}

// Dismiss deletes refused rows.
func (w Withheld) Dismiss(_ context.Context, ids []string) error { return w.imports().Dismiss(ids) }

// ReportImport implements admin.ReportImport.
func (w Withheld) ReportImport(ctx context.Context, r admin.ImportReport) error {
	whole := refused.Row{Kind: exchange.WithheldImport, Form: exchange.LicenceForm{Item: r.Item}, Table: r.Table,
		Digest: r.Digest}
	var rows []refused.Row
	for _, row := range r.Refused {
		rows = append(rows, refused.Row{Form: row.Form, Table: r.Table, Line: row.Line, Cause: row.Cause})
	}
	if !r.Finished {
		return w.imports().Record(ctx, append(rows, whole)...)
	}
	if err := w.imports().Record(ctx, rows...); err != nil {
		return err
	}
	return w.imports().Remove(whole)
}
