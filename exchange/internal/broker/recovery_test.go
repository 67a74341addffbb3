package broker

import (
	"bytes"
	"context"
	"maps"
	"slices"
	"testing"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/privacy/recovery"
	"xinqiao/exchange/internal/supply/licence"
	"xinqiao/ledger/store"
)

// detailsFunc carries a restored node's requests for details.
type detailsFunc func(to exchange.Dept, request []byte) ([]byte, error)

func (f detailsFunc) Details(_ context.Context, to exchange.Dept, request []byte) ([]byte, error) {
	return f(to, request)
}

// restore deletes a department's records of some kinds and runs the recovery. edit may change each response.
func (w *world) restore(dept exchange.Dept, edit func([]byte), kinds ...string) {
	w.t.Helper()
	s := w.sites[dept]
	for _, kind := range kinds {
		delete(s.store.rows, kind)
	}
	w.ok(recovery.Schedule(s.broker.db, 0))
	s.broker.recovery.Run(w.t.Context(), detailsFunc(func(to exchange.Dept, request []byte) ([]byte, error) {
		response := must[[]byte](w.t)(w.sites[to].broker.recovery.Details(w.t.Context(), dept, request))
		edit(response)
		return response, nil
	}))
}

func TestRecovery(t *testing.T) {
	t.Parallel()
	c, unchanged := newCast(t), func([]byte) {}
	for name, scenario := range map[string]func(*testing.T, *world){
		"only the other party gets a detail, and not after its erasure": func(t *testing.T, w *world) {
			a := must[exchange.Answer](t)(w.askWith("k", question(w.consent(5))))
			h := w.sites[holder].broker
			sealed, _, err := h.member.Bodies.Get(local.BodyKey(holder, entryOf(t, a)))
			w.ok(err)
			sent := func(to exchange.Dept) bool {
				request := canon.MustMarshal(map[int][]uint64{1: {0, 1 << 40, a.Receipt.Index}})
				return bytes.Contains(must[[]byte](t)(h.recovery.Details(t.Context(), to, request)), sealed)
			}
			if !sent(asker) || sent("gongan") {
				t.Errorf("sent to the requester: %t, to a third department: %t", sent(asker), sent("gongan"))
			}
			if w.erase(asker, entryOf(t, a)); sent(asker) {
				t.Error("an erased detail is sent")
			}
			if _, err := h.recovery.Details(t.Context(), asker, []byte("no CBOR")); !exchange.Is(err,
				exchange.Invalid) {
				t.Errorf("a malformed request: %v", err)
			}
		},
		"an altered detail restores nothing": func(t *testing.T, w *world) {
			id := w.consent(5)
			w.wantCodes(w.refused(id))
			w.restore(asker, func(b []byte) { b[len(b)-1] ^= 1 }, store.KindBody, store.KindAuthority)
			if _, err := w.askWith("k", question(id)); exchange.AsError(err).Code != exchange.CodeLost {
				t.Errorf("got %v, want %s", err, exchange.CodeLost)
			}
			w.restore(asker, unchanged)
			w.wantCodes(w.refused(id))
		},
		"a retry for a lost response names the loss": func(t *testing.T, w *world) {
			q := question(w.consent(1))
			must[exchange.Answer](t)(w.askWith("k", q))
			w.restore(asker, unchanged, store.KindBody, store.KindIdempotency, store.KindAnswer)
			if a, err := w.askWith("k", q); err == nil || exchange.AsError(err).Code != exchange.CodeLost {
				t.Errorf("got %v, %v, want %s", a.Reasons, err, exchange.CodeLost)
			}
		},
		"markers show which backups lack licences":   lostLicences,
		"a backup of version 0.2.0 has no markers":   lostUnmarkedLicences,
		"a held item gives licences but no absences": heldLicences,
		"a holder gets its pending confirmations back": func(t *testing.T, w *world) {
			w.strict()
			id := w.consent(5)
			w.wantCodes(w.refused(id), unconfirmed()...)
			w.restore(holder, unchanged, store.KindBody, store.KindInquiry)
			if !slices.ContainsFunc(w.inquiries(holder), func(q exchange.Inquiry) bool { return q.ID == id }) {
				t.Error("the person is no longer to be asked")
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.play(t, scenario)
		})
	}
}

// wantLost compares the holder's register with the ledger, as if it had been restored at a size.
func (w *world) wantLost(size uint64, vaultLost, item, issuing bool) {
	w.t.Helper()
	items, unidentified, err := w.sites[holder].broker.licences.Lost(w.t.Context(), size, vaultLost)
	if err != nil || slices.Contains(items, marriage) != item || unidentified != issuing {
		w.t.Errorf("got %v, %t, %v; want the item %t, issuing %t", items, unidentified, err, item, issuing)
	}
}

func lostLicences(t *testing.T, w *world) {
	w.licences()
	s := w.sites[holder]
	backUp := func() { w.ok(licence.BeginBackup(s.broker.db, s.broker.member.Clock())) }
	backUp()
	w.wantLost(0, true, false, false)
	first := maps.Clone(s.store.rows["licencename"])
	backUp()
	w.changeLicence(w.issueLicence(licenceForm("A1", "married")).ID, exchange.LicenceRevoked)
	w.changeLicence(w.issueLicence(licenceForm("A2", "married")).ID, exchange.LicenceSuspended)
	w.wantLost(0, true, true, false)
	backUp()
	w.wantLost(0, true, false, false)

	s.store.rows["licencename"] = first
	delete(s.store.rows, store.KindLicence)
	w.wantLost(0, true, true, false)
	if err := s.broker.licences.Check(t.Context(), licenceForm("A1", "married")); !exchange.Is(err, exchange.Conflict) {
		t.Errorf("the revoked identifier: %v", err)
	}
	if l := w.issueLicence(licenceForm("A2", "married")); l.State != exchange.LicenceSuspended {
		t.Errorf("the suspended licence is issued as %s", l.State)
	}
}

func lostUnmarkedLicences(_ *testing.T, w *world) {
	w.licences()
	s := w.sites[holder]
	w.changeLicence(w.issueLicence(licenceForm("A1", "married")).ID, exchange.LicenceRevoked)
	known := w.issueLicence(licenceForm("A2", "married"))
	size := s.broker.member.Ledger.Size()
	w.changeLicence(known.ID, exchange.LicenceRevoked)
	w.wantLost(size, false, false, false)
	w.wantLost(size, true, true, false)
	delete(s.store.rows, store.KindLicence)
	w.wantLost(size, false, true, true)
}

func heldLicences(t *testing.T, w *world) {
	w.licences()
	b := w.sites[holder].broker
	hold := func(names ...string) { w.ok(b.recovery.Update(func(s *recovery.State) { s.Holds = names })) }
	wantHeld := func(_ any, err error) {
		t.Helper()
		if err == nil || exchange.AsError(err).Code != exchange.CodeRestored {
			t.Errorf("got %v, want %s", err, exchange.CodeRestored)
		}
	}
	hold(recovery.HoldIssuing)
	wantHeld(b.licences.Issue(t.Context(), "register", licenceForm("A1", "married")))
	hold(recovery.HoldItem + string(marriage))
	w.issueLicence(licenceForm("A1", "married"))
	w.asks(asker, "ZJ-HELD")
	form := w.form(5)
	form.Subject = stranger()
	q := question(must[exchange.AuthorityInfo](t)(w.sites[asker].broker.consents.Register(t.Context(), "counter", "c",
		form)).ID)
	q.Subject = form.Subject
	wantHeld(w.askWith("k", q))
	hold()
	if a := must[exchange.Answer](t)(w.askWith("k", q)); a.Outcome != exchange.NoRecord {
		t.Errorf("after the confirmation: %s", a.Outcome)
	}
}
