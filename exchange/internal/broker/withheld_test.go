package broker

import (
	"context"
	"crypto/rand"
	"maps"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/internal/privacy/correction/disputed"
	"xinqiao/exchange/internal/supply/licence"
	"xinqiao/exchange/internal/supply/licence/refused"
	"xinqiao/ledger/store"
)

// wantField asks for one field of a subject. want is its value, the outcome, or "withheld".
func (w *world) wantField(dept exchange.Dept, who exchange.Subject, field exchange.Field, want string) {
	w.t.Helper()
	b, form := w.sites[dept].broker, w.form(1)
	form.Subject = who
	form.Case = exchange.Case("C-" + rand.Text()[:8])
	q := question(must[exchange.AuthorityInfo](w.t)(b.consents.Register(w.t.Context(), "counter", rand.Text(),
		form)).ID)
	q.Subject, q.Case, q.Views = who, form.Case, []exchange.View{value(field)}
	a, err := b.Ask(w.t.Context(), "counter", rand.Text(), q)
	got := a.Outcome.String()
	switch {
	case err != nil && exchange.Is(err, exchange.Unavailable) && exchange.AsError(err).Code == exchange.CodeSource:
		got = "withheld"
	case err != nil:
		got = err.Error()
	case a.Outcome == exchange.Allowed:
		got = a.Fields[0].Value
	}
	if got != want {
		w.t.Errorf("%s asks for %s: %s, want %s", dept, field, got, want)
	}
}

func (w *world) disputed() *disputed.Fields {
	return must[*disputed.Fields](w.t)(w.sites[holder].broker.corrections.Disputed())
}

// newVersion changes the wife's marital status, which the holder has as a licence.
func (w *world) newVersion(l *exchange.Licence, status string) {
	f := licenceForm("A1", status)
	f.Replaces = l.ID
	*l = w.issueLicence(f)
}

func TestCorrectedFieldIsWithheld(t *testing.T) {
	t.Parallel()
	c := newCast(t)
	for name, scenario := range map[string]func(w *world, l *exchange.Licence, filed exchange.Correction){
		"until it has changed once": func(w *world, l *exchange.Licence, filed exchange.Correction) {
			w.correct(filed.ID)
			w.sites[holder].restart()
			w.wantField(asker, wife(), "marital_status", "withheld")
			w.wantField(other, wife(), "marital_status", "withheld")
			w.wantField(asker, wife(), "spouse_name", spouseName)
			w.wantField(asker, stranger(), "marital_status", "no_record")
			w.newVersion(l, "married")
			w.wantField(asker, wife(), "marital_status", "withheld")
			w.newVersion(l, "widowed")
			w.ok(w.disputed().Review(w.t.Context())) // no request meets the change
			w.newVersion(l, "married")
			w.sites[holder].restart()
			w.wantField(asker, wife(), "marital_status", "married")
		},
		"not if the source was corrected first": func(w *world, l *exchange.Licence, filed exchange.Correction) {
			w.newVersion(l, "widowed")
			w.correct(filed.ID)
			if list := must[[]exchange.Withheld](w.t)(w.disputed().List()); len(list) > 0 {
				w.t.Errorf("withheld: %+v", list)
			}
			w.wantField(asker, wife(), "marital_status", "widowed")
		},
		"after an erasure, until the owner confirms": func(w *world, _ *exchange.Licence, filed exchange.Correction) {
			w.correct(filed.ID)
			_, entry, err := w.sites[holder].broker.member.EntryAt(filed.Access)
			w.ok(err)
			w.ok(w.disputed().Owner().Erase(lifecycle.Access{Entry: entry}))
			w.wantField(asker, wife(), "marital_status", "withheld")
			list := must[[]exchange.Withheld](w.t)(w.disputed().List())
			if len(list) != 1 || list[0].ID != filed.ID || list[0].Subject != nil || list[0].Proposed != "" {
				w.t.Errorf("withheld: %+v", list)
			}
			w.ok(w.disputed().Confirm(w.t.Context(), filed.ID))
			w.wantField(asker, wife(), "marital_status", "married")
		},
		"after a restore": func(w *world, l *exchange.Licence, filed exchange.Correction) {
			s := w.sites[holder]
			var restore lifecycle.Restore
			mark := func(_ context.Context, m lifecycle.Mark) error {
				restore.Marks = append(restore.Marks, m)
				return nil
			}
			lose := func() {
				maps.DeleteFunc(s.store.rows, func(kind string, _ map[string][]byte) bool {
					return kind == store.KindCorrection || strings.HasSuffix(kind, "disputed")
				})
				must[[]string](w.t)(w.disputed().Owner().Reconcile(w.t.Context(), restore))
			}
			s.broker.member.Mark = mark
			w.correct(filed.ID)
			lose()
			w.wantField(other, wife(), "marital_status", "withheld")
			w.wantField(other, wife(), "spouse_name", spouseName)
			w.newVersion(l, "widowed")
			w.wantField(other, wife(), "marital_status", "widowed")
			lose()
			w.wantField(other, wife(), "marital_status", "widowed")
		},
		"if it was answered without a case": func(w *world, l *exchange.Licence, filed exchange.Correction) {
			w.correct(filed.ID)
			delete(w.sites[holder].store.rows, store.KindDisputed)
			w.sites[holder].restart()
			w.wantField(asker, wife(), "marital_status", "withheld")
			w.newVersion(l, "divorced")
			w.wantField(asker, wife(), "marital_status", "divorced")
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.play(t, func(t *testing.T, w *world) {
				w.licences()
				l := w.issueLicence(licenceForm("A1", "married"))
				filed := w.file(w.asks(asker, "ZJ-1"))
				w.spoken()
				scenario(w, &l, filed)
			})
		})
	}
}

func TestRefusedRowWithholdsAbsence(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		w.licences()
		l, s := w.issueLicence(licenceForm("A1", "married")), w.sites[holder]
		record := func(row refused.Row) { w.ok(licence.ImportsOf(s.broker.licences).Record(t.Context(), row)) }
		want := func(ofWife, ofStranger, ofThird string) {
			t.Helper()
			w.wantField(asker, wife(), "marital_status", ofWife)
			w.wantField(asker, stranger(), "marital_status", ofStranger)
			w.wantField(asker, person("99010119860101003"), "marital_status", ofThird)
		}
		row := licenceForm("B1", "married")
		row.Subject = stranger()
		record(refused.Row{Form: row})
		s.restart()
		want("married", "withheld", "no_record")

		unreadable := licenceForm("B2", "married")
		unreadable.Subject.ID = "9.9E+17"
		record(refused.Row{Form: unreadable})
		w.issueLicence(row)
		want("married", "married", "withheld")
		imports := licence.ImportsOf(s.broker.licences)
		list := must[[]exchange.Withheld](t)(imports.List())
		if len(list) != 1 || list[0].Kind != exchange.WithheldUnidentified {
			t.Fatalf("refused: %+v", list)
		}
		w.ok(imports.Dismiss([]string{list[0].ID}))

		unreadable.Serial = "A1"
		unreadable.Replaces = l.ID
		record(refused.Row{Form: unreadable})
		w.issueLicence(licenceForm("A1", "married")) // the old table again
		want("withheld", "married", "no_record")
		w.newVersion(&l, "divorced")
		w.wantField(asker, wife(), "marital_status", "divorced")

		s.once("licence-before-ledger", func() { // the revocation is queued, and the ledger does not take it
			w.advance(time.Minute)
			w.wantField(asker, wife(), "marital_status", "withheld")
		})
		w.changeLicence(l.ID, exchange.LicenceRevoked)
		w.wantField(asker, wife(), "marital_status", exchange.Refused.String())
		record(refused.Row{Form: licenceForm("A2", "married")})
		w.wantField(asker, wife(), "marital_status", "withheld")
	})
}
