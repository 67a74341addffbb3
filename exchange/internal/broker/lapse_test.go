package broker

import (
	"crypto/rand"
	"testing"
	"time"

	"xinqiao/exchange"
)

// TestLapsing: the issuer learns of licences that end while they are asked for, and of no other.
func TestLapsing(t *testing.T) {
	t.Parallel()
	const lapsesSoon = 7 * 24 * time.Hour
	newCast(t).play(t, func(t *testing.T, w *world) {
		w.licences()
		b := w.sites[holder].broker
		want := func(when string, soon, ended int64) {
			t.Helper()
			s, e, err := b.licences.ExpiryStats()
			if s != soon || e != ended || err != nil {
				t.Errorf("%s: %d end soon and %d have ended, want %d and %d: %v", when, s, e, soon, ended, err)
			}
			if list, more, err := b.licences.Expiring(); int64(len(list)) != soon+ended || more || err != nil {
				t.Errorf("%s: %d are listed: %v", when, len(list), err)
			}
		}
		ask := func() { must[exchange.Answer](t)(w.askWith(rand.Text(), question(w.consent(9)))) }
		f := licenceForm("A1", "married")
		f.ValidTo = w.now().Add(lapsesSoon + time.Hour)
		first := w.issueLicence(f)
		ask()
		want("a week and an hour before", 0, 0)
		w.pass(time.Hour)
		want("a week before, and nobody asks", 0, 0)
		ask()
		want("a week before", 1, 0)
		w.pass(lapsesSoon - time.Minute)
		ask()
		w.pass(time.Minute)
		want("ended, and nobody has asked since", 0, 0)
		ask()
		want("ended", 0, 1)
		if list, _, err := b.licences.Expiring(); err != nil || list[0].ID != first.ID || list[0].State != exchange.LicenceExpired || !list[0].Asked.Equal(w.now()) {
			t.Errorf("%+v, %v", list, err)
		}
		f.Replaces, f.ValidTo = first.ID, w.now().Add(365*24*time.Hour)
		second := w.issueLicence(f)
		want("its next version", 0, 0)
		f.Replaces, f.ValidTo = second.ID, w.now().Add(time.Hour)
		third := w.issueLicence(f)
		ask()
		want("a short one", 1, 0)
		w.changeLicence(third.ID, exchange.LicenceRevoked)
		want("revoked", 0, 0)
	})
}
