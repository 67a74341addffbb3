package broker

import (
	"context"
	"crypto/rand"
	"testing"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/ledger"
	"xinqiao/policy"
)

// bornRows has one row for each passport, with its owner's birth date.
type bornRows struct {
	*memSource
	born map[string]string
}

func (s bornRows) FetchRows(_ context.Context, _ policy.Permit, _ exchange.CatalogueItem, who exchange.Subject) (
	[]material.Row, time.Time, error) {
	return []material.Row{{Fields: []material.FieldValue{{Field: "spouse_name", Value: spouseName},
		{Field: "marital_status", Value: "married"}, {Field: "registered_on", Value: s.born[who.ID]}}}}, time.Time{}, nil
}

// A total reveals no row, so only a minor's birth date makes its holder deny it.
func TestBirthDateOfListsAndTotals(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		const stated, count = "1990-01-31", "count(spouse_name)<=0"
		const same, adult, minor = "TEST00001", "TEST00002", "TEST00003"
		item := catalogueOf(holder)[0]
		item.Version++
		item.NameField = ""
		item.Rows = &exchange.RowSpec{Key: "spouse_name", Max: 2}
		item.Documents = []exchange.Document{exchange.Passport}
		item.Fields[1].Modes = []exchange.Mode{exchange.Predicate, exchange.Value}
		item.Fields[1].Predicates = []string{count}
		item.Fields[2].Title = "出生日期"
		w.publish(holder, ledger.FactChange{Type: ledger.FactCatalogue, Key: ledger.CatalogueKey(holder, 0),
			Action: ledger.Set, Content: canon.MustMarshal([]exchange.CatalogueItem{item})})
		w.publishRule("{marital_status: value, spouse_name: value,",
			`{marital_status: value, spouse_name: {predicate: ["`+count+`"]},`,
			"allow: {views: {spouse_name: value}}", `allow: {views: {spouse_name: {predicate: ["`+count+`"]}}}`)
		born := map[string]string{same: stated, adult: "1985-06-01",
			minor: w.now().AddDate(-9, 0, 0).Format(time.DateOnly)}
		s := w.sites[holder]
		s.broker = s.reconfigure(func(c *siteConfig) { c.Broker.Source = bornRows{s.source, born} })

		rows := value("marital_status")
		total := exchange.View{Field: "spouse_name", Mode: exchange.Predicate, Predicate: count}
		denied := []exchange.Code{exchange.DenyIdentity}
		for _, c := range []struct {
			passport string
			view     exchange.View
			want     []exchange.Code
		}{
			{same, rows, nil}, {adult, rows, denied}, {minor, rows, denied},
			{same, total, nil}, {adult, total, nil}, {minor, total, denied},
		} {
			f := w.form(1)
			f.Subject = exchange.Subject{Kind: exchange.Person, Document: exchange.Passport, Country: "FRA",
				ID: c.passport, BirthDate: stated}
			f.Views = []exchange.ItemView{{Item: marriage, View: c.view}}
			consent, err := w.sites[asker].broker.consents.Register(t.Context(), "counter", rand.Text(), f)
			w.ok(err)
			q := question(consent.ID)
			q.Subject = f.Subject
			q.Views = []exchange.View{c.view}
			w.wantCodes(codesIn(must[exchange.Answer](t)(w.askWith(rand.Text(), q)).Reasons), c.want...)
		}
	})
}
