package broker

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/supply/licence"
	"xinqiao/ledger"
	"xinqiao/ledger/store"
)

// licences has the holder issue its marriage records as electronic licences.
func (w *world) licences(files ...exchange.Field) {
	w.t.Helper()
	w.licencesWith(nil, files...)
}

// licencesWith is licences, with several per subject if rows is set.
func (w *world) licencesWith(rows *exchange.RowSpec, files ...exchange.Field) {
	w.t.Helper()
	item := catalogueOf(holder)[0]
	if item.Rows = rows; rows != nil {
		item.NameField = ""
	}
	item.Version++
	item.Fields = append(item.Fields, listed(holder, marriage, exchange.CatalogueField{Name: exchange.ECertField}).Fields...)
	for i := range item.Fields {
		if item.Fields[i].Name == "registered_on" {
			item.Fields[i].Type = "date"
		}
		if slices.Contains(files, item.Fields[i].Name) {
			item.Fields[i].Type = exchange.PartType
		}
	}
	w.publish(holder, ledger.FactChange{Type: ledger.FactCatalogue, Key: ledger.CatalogueKey(holder, 0), Action: ledger.Set,
		Content: canon.MustMarshal([]exchange.CatalogueItem{item})})
}

func licenceForm(serial string, status string) exchange.LicenceForm {
	return exchange.LicenceForm{Item: marriage, Subject: wife(), Type: "11990100MB1A00011X001", Serial: serial, Fields: []exchange.LicenceField{
		{Field: "marital_status", Value: status}, {Field: "spouse_name", Value: spouseName}, {Field: "registered_on", Value: "2019-05-20"}, {Field: "remarks"}, {Field: "photo"}, {Field: "holder_name", Value: holderName}}}
}

func (w *world) issueLicence(f exchange.LicenceForm) exchange.Licence {
	w.t.Helper()
	return must[exchange.Licence](w.t)(w.sites[holder].broker.licences.Issue(w.t.Context(), "register", f))
}

func (w *world) changeLicence(id string, to exchange.LicenceState) exchange.Licence {
	w.t.Helper()
	return must[exchange.Licence](w.t)(w.sites[holder].broker.licences.Change(w.t.Context(), "register", exchange.LicenceChange{ID: id, State: to, Reason: "court-order"}))
}

// lapsed lists the answers about licences that do not count any more, by what became of each.
func (w *world) lapsed(system string) map[string]exchange.LicenceState {
	w.t.Helper()
	w.delivered()
	found := map[string]exchange.LicenceState{}
	for p, first := (exchange.Page{Limit: 1}), true; first || p.Cursor != ""; first = false {
		list, next, err := w.sites[asker].broker.Lapsed(w.t.Context(), system, p)
		w.ok(err)
		for _, l := range list {
			if l.Holder != holder || l.Item != marriage || l.Case != testCase {
				w.t.Errorf("%+v", l)
			}
			found[l.Exchange] = l.State
		}
		p.Cursor = next
	}
	return found
}

// TestLicence follows one licence from its issue to its end: what is asked for is given while
// it is valid, and who got it before learns that it is not.
func TestLicence(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		plain := must[exchange.Answer](t)(w.askWith("plain", question(w.consent(9))))
		w.licences()
		first := w.issueLicence(licenceForm("A1", "married"))
		if again := w.issueLicence(licenceForm("A1", "married")); again != first || !strings.HasSuffix(first.ID[:len(first.ID)-2], ".A1.001") || first.State != exchange.LicenceValid {
			t.Errorf("%+v, and again %+v", first, again)
		}
		q := question(w.consent(9))
		ask := func(key string, want exchange.LicenceState) exchange.Answer {
			t.Helper()
			a := must[exchange.Answer](t)(w.askWith(key, q))
			if want == exchange.LicenceValid {
				if a.Outcome != exchange.Allowed || a.Licence == nil || a.Licence.State != want || a.Licence.Position != a.Receipt.Index {
					t.Errorf("%s: %v, licence %+v", key, a.Outcome, a.Licence)
				}
			} else if a.Outcome != exchange.Refused || len(a.Reasons) != 1 || a.Reasons[0] != (exchange.Reason{Code: exchange.DenyMaterial, Detail: string(want)}) {
				t.Errorf("%s: %v, %v", key, a.Outcome, a.Reasons)
			}
			return a
		}
		given := ask("valid", exchange.LicenceValid)
		w.changeLicence(first.ID, exchange.LicenceSuspended)
		ask("suspended", exchange.LicenceSuspended)
		w.delivered()
		if _, err := w.askWith("valid", q); exchange.AsError(err).Code != exchange.DenyMaterial {
			t.Errorf("an answer about a suspended licence is given again: %v", err)
		}
		if got := w.lapsed("counter"); len(got) != 1 || got[given.ID] != exchange.LicenceSuspended {
			t.Errorf("the requester learns %v", got)
		}
		if got := w.lapsed("portal"); len(got) != 0 {
			t.Errorf("another system learns %v", got)
		}
		if a, err := w.sites[asker].broker.Answered(t.Context(), "counter", plain.ID); err != nil || a.Licence != nil {
			t.Errorf("an answer about something else: %v", err)
		}
		w.changeLicence(first.ID, exchange.LicenceValid)
		ask("resumed", exchange.LicenceValid)
		if a := must[exchange.Answer](t)(w.askWith("valid", q)); a.ID != given.ID || a.Licence.Position <= given.Licence.Position || len(w.lapsed("counter")) != 0 {
			t.Errorf("given again: %+v", a)
		}
		next := licenceForm("A1", "divorced")
		next.Replaces, next.ValidTo = first.ID, w.now().Add(time.Minute)
		second := w.issueLicence(next)
		if a := ask("second", exchange.LicenceValid); a.Fields[0].Value != "divorced" || !strings.HasSuffix(second.ID[:len(second.ID)-2], ".A1.002") || !a.Licence.ValidTo.Equal(second.ValidTo) {
			t.Errorf("%s, %+v", second.ID, a)
		}
		if got := w.lapsed("counter"); len(got) != 2 || got[given.ID] != exchange.LicenceReplaced {
			t.Errorf("after the next version: %v", got)
		}
		w.advance(2 * time.Minute)
		ask("expired", exchange.LicenceExpired)
		if got := w.lapsed("counter"); len(got) != 3 {
			t.Errorf("after its end: %v", got)
		}
		w.changeLicence(second.ID, exchange.LicenceRevoked)
		w.changeLicence(second.ID, exchange.LicenceRevoked)
		ask("revoked", exchange.LicenceRevoked)
		w.issueLicence(licenceForm("A2", "married"))
		ask("a new one", exchange.LicenceValid)
		if l, err := w.sites[holder].broker.licences.Get(t.Context(), second.ID); !exchange.Is(err, exchange.Conflict) {
			t.Errorf("the revoked licence is shown as %+v, %v", l, err)
		}
	})
}

// TestLicenceSteps: an issuer's system cannot do what the register's state does not allow, by
// mistake or otherwise.
func TestLicenceSteps(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		b := w.sites[holder].broker
		refused := func(name string, code exchange.Code, err error) {
			t.Helper()
			if exchange.AsError(err).Code != code {
				t.Errorf("%s: %v", name, err)
			}
		}
		issue := func(change func(f *exchange.LicenceForm)) error {
			f := licenceForm("A1", "married")
			change(&f)
			_, err := b.licences.Issue(t.Context(), "register", f)
			return err
		}
		refused("an item that is no licence", exchange.CodeUnknownItem, issue(func(*exchange.LicenceForm) {}))
		w.licences()
		refused("a field is missing", exchange.CodeField, issue(func(f *exchange.LicenceForm) { f.Fields = f.Fields[1:] }))
		refused("a field twice", exchange.CodeField, issue(func(f *exchange.LicenceForm) { f.Fields[0] = f.Fields[1] }))
		refused("an identifier of one's own choice", exchange.CodeField, issue(func(f *exchange.LicenceForm) { f.Fields[0].Field = exchange.ECertField }))
		refused("a day that is none", exchange.CodeField, issue(func(f *exchange.LicenceForm) { f.Fields[2].Value = "2019-02-30" }))
		refused("a real organisation's type", exchange.CodeSubject, issue(func(f *exchange.LicenceForm) { f.Type = "11100000000013338W011" }))
		refused("a version of nothing", exchange.CodeLicence, issue(func(f *exchange.LicenceForm) {
			f.Replaces = exchange.ECertID{Type: f.Type, Issuer: catalogueOf(holder)[0].Provider, Serial: f.Serial, Version: 1}.String()
		}))
		if w.sites[holder].source.opened() != 0 {
			t.Error("something was read")
		}
		first := w.issueLicence(licenceForm("A1", "married"))
		refused("a second one", exchange.CodeLicence, issue(func(f *exchange.LicenceForm) { f.Serial = "A2" }))
		refused("another's number", exchange.CodeLicence, issue(func(f *exchange.LicenceForm) { f.Subject = stranger() }))
		w.changeLicence(first.ID, exchange.LicenceRevoked)
		change := func(id string, to exchange.LicenceState) error {
			_, err := b.licences.Change(t.Context(), "register", exchange.LicenceChange{ID: id, State: to, Reason: "error"})
			return err
		}
		refused("back from the dead", exchange.CodeLicence, change(first.ID, exchange.LicenceValid))
		refused("under the same number", exchange.CodeLicence, issue(func(f *exchange.LicenceForm) { f.Fields[0].Value = "divorced" }))
		refused("the next version of a revoked one", exchange.CodeLicence, issue(func(f *exchange.LicenceForm) { f.Replaces = first.ID }))
		refused("another department's", exchange.CodeNotFound, func() error {
			_, err := w.sites[asker].broker.licences.Change(t.Context(), "counter", exchange.LicenceChange{ID: first.ID, State: exchange.LicenceSuspended, Reason: "error"})
			return err
		}())
		next, _ := exchange.ParseECertID(first.ID)
		next.Version++
		refused("a version that there is not", exchange.CodeLicence, change(next.String(), exchange.LicenceSuspended))
	})
}

// TestOneSerialNumber: of two systems that give two people the same number at once, one does.
func TestOneSerialNumber(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		w.licences()
		var all sync.WaitGroup
		errs := make([]error, 2)
		for i, s := range []exchange.Subject{wife(), stranger()} {
			all.Go(func() {
				f := licenceForm("A1", "married")
				f.Subject = s
				_, errs[i] = w.sites[holder].broker.licences.Issue(t.Context(), "register", f)
			})
		}
		all.Wait()
		if (errs[0] == nil) == (errs[1] == nil) || exchange.AsError(errors.Join(errs...)).Code != exchange.CodeLicence {
			t.Errorf("%v", errs)
		}
	})
}

// TestLicenceSurvivesStops: what a system was about to say when the node stopped is said when
// it is back, also where nobody asks again.
func TestLicenceSurvivesStops(t *testing.T) {
	t.Parallel()
	c := newCast(t)
	for _, point := range []string{"licence-before-vault", "licence-before-ledger"} {
		t.Run(point, func(t *testing.T) {
			t.Parallel()
			c.play(t, func(t *testing.T, w *world) {
				w.licences()
				first := w.issueLicence(licenceForm("A1", "married"))
				q := question(w.consent(9))
				before := must[exchange.Answer](t)(w.askWith("before", q))
				next := licenceForm("A1", "divorced")
				next.Replaces = first.ID
				s := w.sites[holder]
				s.once(point, func() { panic(point) })
				func() {
					defer func() {
						if recover() != point {
							t.Error("the node did not stop")
						}
					}()
					_, _ = s.broker.licences.Issue(t.Context(), "register", next) // it does not return
				}()
				s.restart()
				w.ok(s.broker.licences.CommitPending(t.Context()))
				if a := must[exchange.Answer](t)(w.askWith("after", q)); a.Outcome != exchange.Allowed || a.Fields[0].Value != "divorced" {
					t.Errorf("%+v", a)
				}
				if got := w.lapsed("counter"); len(got) != 1 || got[before.ID] != exchange.LicenceReplaced {
					t.Errorf("the requester learns %v", got)
				}
				if again := w.issueLicence(next); !strings.Contains(again.ID, ".A1.002.") {
					t.Errorf("asked again, the system gets %s", again.ID)
				}
			})
		})
	}
}

// TestLicenceWithheld: a holder whose answer shows a licence that it has revoked by the ledger
// is not believed.
func TestLicenceWithheld(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		w.licences()
		first := w.issueLicence(licenceForm("A1", "married"))
		id := w.consent(9)
		w.ask = func(ctx context.Context, _, _ exchange.Dept, msg []byte) ([]byte, error) {
			return lie{material: func(w *world) material.Material { return w.sites[holder].source.held[wife().ID] }}.answer(ctx, w, msg)
		}
		if a := must[exchange.Answer](t)(w.askWith("valid", question(id))); a.Licence == nil {
			t.Errorf("%+v", a)
		}
		w.changeLicence(first.ID, exchange.LicenceRevoked)
		if a, err := w.askWith("revoked", question(id)); exchange.AsError(err).Code != exchange.CodeStale || len(a.Fields) > 0 {
			t.Errorf("%+v, %v", a, err)
		}
	})
}

// TestStandingsHaveRoom: more changes than one fact has room for are kept, and what was said
// last counts, until a licence is revoked or replaced.
func TestStandingsHaveRoom(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		b := w.sites[holder].broker
		id := func(i int) (id [16]byte) { copy(id[:], fmt.Sprintf("%016d", i)); return id }
		want := map[[16]byte]exchange.LicenceState{}
		states := []exchange.LicenceState{exchange.LicenceSuspended, exchange.LicenceRevoked, exchange.LicenceReplaced, exchange.LicenceValid}
		say := func(from, to, shift int) {
			var list []licence.StatusChange
			for i := from; i < to; i++ {
				list = append(list, licence.StatusChange{Material: id(i), State: states[(i+shift)%len(states)]})
				if was := want[id(i)]; was != exchange.LicenceRevoked && was != exchange.LicenceReplaced {
					want[id(i)] = states[(i+shift)%len(states)]
				}
			}
			w.ok(b.licences.PublishStatus(t.Context(), list))
		}
		for i := range 40 {
			say(200*i, 200*(i+1), 0)
		}
		say(100, 300, 1)
		w.delivered()
		w.ok(w.sites[asker].ledger.Read(context.Background(), func(v *ledger.View) error {
			said, err := w.sites[asker].broker.member.Reader.StatusList(v, holder)
			if err != nil || len(said) != 3 {
				return fmt.Errorf("%d parts: %v", len(said), err)
			}
			for id, state := range want {
				if said.Of(id) != state {
					return fmt.Errorf("%s stands as %s, not %s", id, said.Of(id), state)
				}
			}
			return nil
		}))
	})
}

// TestLicenceAfterARestore: the register is an older copy, and the ledger knows better.
func TestLicenceAfterARestore(t *testing.T) {
	t.Parallel()
	c := newCast(t)
	for _, since := range []exchange.LicenceState{exchange.LicenceRevoked, exchange.LicenceReplaced, exchange.LicenceValid} {
		c.play(t, func(t *testing.T, w *world) {
			w.licences()
			s, first, next := w.sites[holder], w.issueLicence(licenceForm("A1", "married")), licenceForm("A1", "divorced")
			w.changeLicence(first.ID, exchange.LicenceSuspended)
			backup := maps.Clone(s.store.rows[store.KindLicence])
			if next.Replaces = first.ID; since == exchange.LicenceReplaced {
				w.issueLicence(next)
			} else {
				w.changeLicence(first.ID, since)
			}
			s.store.rows[store.KindLicence] = backup
			if l := must[exchange.Licence](t)(s.broker.licences.Get(t.Context(), first.ID)); l.State != since {
				t.Errorf("%s, and shown as %s", since, l.State)
			}
			shown := &licence.Ref{Material: must[ledger.ID](t)(ledger.ParseID(first.Material))}
			want := since
			if since == exchange.LicenceValid {
				want = w.changeLicence(first.ID, exchange.LicenceSuspended).State
			} else {
				_, resumed := s.broker.licences.Change(t.Context(), "register", exchange.LicenceChange{ID: first.ID, State: exchange.LicenceValid, Reason: "court-order"})
				_, followed := s.broker.licences.Issue(t.Context(), "register", next)
				if !exchange.Is(resumed, exchange.Conflict) || !exchange.Is(followed, exchange.Conflict) {
					t.Fatalf("%s, and resumed: %v, followed: %v", since, resumed, followed)
				}
				w.ok(s.broker.licences.PublishStatus(t.Context(), []licence.StatusChange{{Material: shown.Material, State: exchange.LicenceValid}})) // as a node that was still behind has noted it
				w.issueLicence(licenceForm("A2", "married"))
			}
			if state, _, err := s.broker.licences.Status(t.Context(), holder, shown); err != nil || state != want {
				t.Errorf("%s, and in the end %s on the ledger: %v", since, state, err)
			}
		})
	}
}

// TestLicenceWhileCutOff: that a licence is suspended already, a node cannot say which may have missed
// that it was resumed.
func TestLicenceWhileCutOff(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		w.licences()
		b, l := w.sites[holder].broker, w.issueLicence(licenceForm("A1", "married"))
		w.changeLicence(l.ID, exchange.LicenceSuspended)
		b.member.CatchUp = func(context.Context) error { return &exchange.Error{Kind: exchange.Unavailable} }
		if _, err := b.licences.Change(t.Context(), "register", exchange.LicenceChange{ID: l.ID, State: exchange.LicenceSuspended, Reason: "court-order"}); !exchange.Is(err, exchange.Unavailable) {
			t.Error(err)
		}
	})
}
