package broker

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/ledger"
	"xinqiao/policy"
)

func (w *world) wantResults(want ...ledger.Result) {
	w.t.Helper()
	var got []ledger.Result
	for _, a := range w.accesses(other) {
		got = append(got, a.result)
	}
	if !slices.Equal(got, want) {
		w.t.Errorf("the accesses are %v, want %v", got, want)
	}
}

func TestOtherLicenceLeavesNoStaleEntry(t *testing.T) {
	t.Parallel()
	for _, licensed := range []bool{false, true} {
		newCast(t).play(t, func(t *testing.T, w *world) {
			if licensed {
				w.licences()
				w.issueLicence(licenceForm("A1", "married"))
			}
			q, s := question(w.consent(1)), w.sites[holder]
			for _, point := range []string{"holder-after-fetch", "holder-after-outbox", "holder-after-append"} {
				s.once(point, w.revokeOtherLicence)
			}
			if a := must[exchange.Answer](t)(w.askWith("k", q)); len(a.Fields) != 2 || s.source.opened() != 1 {
				t.Errorf("%v because of %v, after %d lookups", a.Outcome, a.Reasons, s.source.opened())
			}
			w.wantResults(ledger.Committed)
			w.wantJudged("")
		})
	}
}

// The overtaken response gets no entry, whose tag would link the subject to the licence, and uses no quota.
func TestOwnLicenceChangesBeforeTheCommit(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		w.licences()
		w.publishRule("per_case: 10", "per_case: 1")
		l, q := w.issueLicence(licenceForm("A1", "married")), question(w.consent(1))
		w.sites[holder].once("holder-after-outbox", func() { w.changeLicence(l.ID, exchange.LicenceSuspended) })
		w.wantCodes(codesIn(must[exchange.Answer](t)(w.askWith("first", q)).Reasons), exchange.DenyMaterial)
		if all := w.accesses(other); len(all) != 1 || !all[0].Corrects.IsZero() {
			t.Errorf("want only a denial: %+v", all)
		}
		w.changeLicence(l.ID, exchange.LicenceValid)
		w.wantCodes(codesIn(must[exchange.Answer](t)(w.askWith("second", q)).Reasons))
	})
}

// A response whose frame was lost stays in the outbox. Neither the late frame nor a retry after a restart commits it.
func TestRevocationOvertakesUnrecordedResponse(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		w.licences()
		l := w.issueLicence(licenceForm("A1", "married"))
		msg := w.signed(w.members[asker], w.request(question(w.consent(1))))
		w.setFate(func(exchange.Dept) fate { return drop })
		if _, err := w.sites[holder].broker.Answer(t.Context(), asker, msg); !exchange.Is(err, exchange.Undetermined) {
			t.Fatal(err)
		}
		w.setFate(nil)
		w.changeLicence(l.ID, exchange.LicenceRevoked)
		w.deliverLate()
		w.sites[holder].restart()
		if r := w.replyTo(msg); r.Sealed != nil || w.released(other) != 0 {
			t.Errorf("%d sealed bytes, %d accesses", len(r.Sealed), w.released(other))
		}
	})
}

// licenceRows serves a subject's record as a list of one licence.
type licenceRows struct{ *memSource }

func (s licenceRows) FetchRows(ctx context.Context, p policy.Permit, _ exchange.CatalogueItem, who exchange.Subject) (
	[]material.Row, time.Time, error) {
	m, err := s.Fetch(ctx, p, who)
	return []material.Row{{Licence: &m}}, time.Time{}, err
}

func TestListFollowsStatusUntilTheCommit(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		w.licences()
		l, s := w.issueLicence(licenceForm("A1", "married")), w.sites[holder]
		w.licencesWith(&exchange.RowSpec{Key: exchange.ECertField, Max: 2})
		s.broker = s.reconfigure(func(c *siteConfig) { c.Broker.Source = licenceRows{s.source} })
		for rows, state := range []exchange.LicenceState{exchange.LicenceSuspended, exchange.LicenceValid} {
			s.once("holder-after-outbox", func() { w.changeLicence(l.ID, state) })
			a := must[exchange.Answer](t)(w.askWith(string(state), question(w.consent(1))))
			if a.Outcome == exchange.Refused || len(a.Rows) != rows {
				t.Errorf("%s: %d rows, %v because of %v", state, len(a.Rows), a.Outcome, a.Reasons)
			}
		}
		w.wantResults(ledger.Committed, ledger.Committed)
	})
}

func (w *world) publishStatusPart(n int, part material.StatusList) {
	w.publish(holder, ledger.FactChange{Type: ledger.FactEarlierStatus, Key: ledger.CatalogueKey(holder, n),
		Action: ledger.Set, Content: canon.MustMarshal(part)})
}

func (w *world) statusList() (list decision.StatusList, err error) {
	s := w.sites[holder]
	err = s.ledger.Read(w.t.Context(), func(v *ledger.View) (err error) {
		list, err = s.broker.member.Reader.StatusList(v, holder)
		return err
	})
	return list, err
}

// The merged list agrees with a search of every part, as parts are added, rewritten and withdrawn.
func TestMergedStatusList(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		const ids, parts = 32, 7
		random, want := rand.New(rand.NewPCG(1, 2)), make(decision.StatusList, parts)
		states := []exchange.LicenceState{exchange.LicenceSuspended, exchange.LicenceRevoked, exchange.LicenceReplaced,
			exchange.LicenceValid}
		for _, n := range []int{0, 0, 1, 2, 2, 3, 4, 1, 5, 4, 6, 0} {
			var part material.StatusList
			for range 10 {
				part = part.With([16]byte{15: byte(random.IntN(ids))}, states[random.IntN(len(states))])
			}
			want[parts-1-n] = part
			w.publishStatusPart(n, part)
			got := must[decision.StatusList](t)(w.statusList())
			for i := range byte(ids) {
				if id := [16]byte{15: i}; got.Of(id) != want.Of(id) || len(got) > 3 {
					t.Fatalf("after part %d: %d is %s in %d parts, want %s", n, i, got.Of(id), len(got), want.Of(id))
				}
			}
		}
		second := ledger.FactChange{Type: ledger.FactEarlierStatus, Key: ledger.CatalogueKey(holder, 1)}
		for _, test := range []struct {
			action ledger.Action
			want   error
		}{{ledger.Withdraw, decision.ErrStatusList}, {ledger.Set, material.ErrForm}} {
			second.Action = test.action
			w.publish(holder, second)
			w.publishStatusPart(parts, material.StatusList{})
			if _, err := w.statusList(); !errors.Is(err, test.want) {
				t.Errorf("%s: got %v, want %v", test.action, err, test.want)
			}
		}
	})
}

// BenchmarkStatusList looks up valid licences and revokes licences in lists of 18,000 to 720,000 entries. The metric
// ratio is the time over that of the shortest list.
func BenchmarkStatusList(b *testing.B) {
	w, random, published := newCast(b).newWorld(b), rand.NewChaCha8([32]byte{}), 0
	newID := func() (id [16]byte) { _, _ = random.Read(id[:]); return id }
	shortest := map[string]float64{}
	for _, parts := range []int{3, 30, 120} {
		for ; published < parts; published++ {
			ids := make([][]byte, material.MaxStatuses)
			for i := range ids {
				id := newID()
				ids[i] = id[:]
			}
			slices.SortFunc(ids, bytes.Compare)
			w.publishStatusPart(published, material.StatusList{Revoked: slices.Concat(ids...)})
		}
		must[decision.StatusList](b)(w.statusList())
		measure := func(name string, work func()) {
			b.Run(fmt.Sprint(name, "/", parts*material.MaxStatuses), func(b *testing.B) {
				for b.Loop() {
					work()
				}
				each := b.Elapsed().Seconds() / float64(b.N)
				shortest[name] = cmp.Or(shortest[name], each)
				b.ReportMetric(each/shortest[name], "ratio")
			})
		}
		measure("read", func() {
			if list, err := w.statusList(); err != nil || list.Of(newID()) != exchange.LicenceValid {
				b.Error("the licence is not valid:", err)
			}
		})
		measure("revoke", w.revokeOtherLicence)
	}
}
