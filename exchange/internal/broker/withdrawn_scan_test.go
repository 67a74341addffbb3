package broker

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"maps"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/ledger/store"
)

// newScan returns the hash of a scan that no consent has had.
func (w *world) newScan() string { return fmt.Sprintf("%x", w.engine.Sum([]byte(rand.Text()))) }

// registerOn registers a person's consent with these scans, under a new idempotency key.
func (w *world) registerOn(who exchange.Subject, scans ...string) (exchange.AuthorityInfo, error) {
	f := w.form(5)
	f.Subject = who
	f.Evidence = scans
	return w.sites[asker].broker.consents.Register(w.t.Context(), "counter", rand.Text(), f)
}

func (w *world) consentOn(scans ...string) string {
	w.t.Helper()
	return must[exchange.AuthorityInfo](w.t)(w.registerOn(wife(), scans...)).ID
}

func (w *world) withdrawAt(dept exchange.Dept, id string) {
	w.t.Helper()
	_, err := w.sites[dept].broker.consents.Withdraw(w.t.Context(), "portal", id, exchange.Heard{LoggedIn: true}, "")
	w.ok(err)
	w.delivered()
}

// wantWithdrawn requires that a scan is refused for the wife, however it is sent, and accepted for somebody else.
func (w *world) wantWithdrawn(scan string) {
	w.t.Helper()
	for _, scans := range [][]string{{scan}, {strings.ToUpper(scan)}, {w.newScan(), scan}} {
		if _, err := w.registerOn(wife(), scans...); err == nil || exchange.AsError(err).Pointer != "/evidence" {
			w.t.Errorf("a consent on %v: %v", scans, err)
		}
	}
	must[exchange.AuthorityInfo](w.t)(w.registerOn(stranger(), scan))
}

func TestWithdrawnScan(t *testing.T) {
	t.Parallel()
	c := newCast(t)
	for name, scenario := range map[string]func(*testing.T, *world){
		"withdrawn at either party": scanWithdrawnAtEitherParty,
		"narrowed":                  scanOfNarrowedConsent,
		"released":                  scanOfReleasedConsent,
		"lost and never used":       scanOfLostConsent,
		"withdrawn under 0.5.0":     scanOfEarlierRelease,
		"proof of guardianship":     scanOfGuardian,
		"unlinkable":                scansAreUnlinkable,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.play(t, scenario)
		})
	}
}

func scanWithdrawnAtEitherParty(_ *testing.T, w *world) {
	for _, dept := range []exchange.Dept{asker, holder} {
		scan := w.newScan()
		w.consentOn(scan)
		w.withdrawAt(dept, w.consentOn(scan))
		w.wantWithdrawn(scan)
	}
}

func scanOfNarrowedConsent(t *testing.T, w *world) {
	scan := w.newScan()
	id := w.consentOn(scan)
	consents := w.sites[asker].broker.consents
	less := exchange.Narrowing{Views: w.form(5).Views[:1]}
	must[exchange.AuthorityInfo](t)(consents.Narrow(t.Context(), "portal", id, exchange.Heard{LoggedIn: true}, less))
	w.wantWithdrawn(scan)
	w.ok(consents.Release(t.Context(), "counter", id, "case-closed"))
	w.wantWithdrawn(scan)
}

// scanOfReleasedConsent ends a consent as the closing of its case does. The person may still withdraw it afterwards.
func scanOfReleasedConsent(t *testing.T, w *world) {
	scan := w.newScan()
	id := w.consentOn(scan)
	w.ok(w.sites[asker].broker.consents.Release(t.Context(), "counter", id, "case-closed"))
	w.consentOn(scan)
	w.withdrawAt(asker, id)
	w.wantWithdrawn(scan)
}

func scanOfLostConsent(t *testing.T, w *world) {
	b := w.backUp()
	front, back, kept, line := w.newScan(), w.newScan(), w.newScan(), w.newScan()
	id := w.consentOn(front, back)
	w.consentOn(kept)
	w.ok(w.sites[asker].broker.consents.WithdrawScans(t.Context(), wife(), []string{line}))
	b.putBack()
	w.withdrawAt(holder, id)
	w.wantWithdrawn(front)
	w.wantWithdrawn(back)
	w.wantWithdrawn(line)
	w.consentOn(kept)
}

func scanOfEarlierRelease(_ *testing.T, w *world) {
	scan := w.newScan()
	w.withdrawAt(asker, w.consentOn(scan))
	maps.DeleteFunc(w.sites[asker].store.rows[store.KindAuthority], func(key string, _ []byte) bool {
		return strings.HasPrefix(key, "scan ")
	})
	w.downgrade()
	w.migrate()
	w.wantWithdrawn(scan)
}

func scanOfGuardian(t *testing.T, w *world) {
	guardian := &exchange.Deputy{Subject: wife(), Evidence: []string{w.newScan()}}
	for range 2 {
		f := w.form(5)
		f.Subject = stranger()
		f.Guardian = guardian
		f.Evidence = []string{w.newScan()}
		info := must[exchange.AuthorityInfo](t)(w.sites[asker].broker.consents.Register(t.Context(), "counter",
			rand.Text(), f))
		w.withdrawAt(asker, info.ID)
	}
}

// scansAreUnlinkable looks at the bits that carry the scan in the entries of consents with the same one.
func scansAreUnlinkable(t *testing.T, w *world) {
	scan := w.newScan()
	carrier := func() []byte {
		id := w.consentOn(scan)
		f := must[*ledger.Fact](t)(w.sites[asker].broker.member.Fact(t.Context(), ledger.FactAuthority, id))
		return f.Entry[4:8]
	}
	first, second, third := carrier(), carrier(), carrier()
	if bytes.Equal(first, second) && bytes.Equal(first, third) {
		t.Errorf("three entries have %x", first)
	}
}
