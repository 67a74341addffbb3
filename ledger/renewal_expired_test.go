package ledger

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"xinqiao/exchange"
)

func TestExpiredKeySignsOnlyItsRenewal(t *testing.T) {
	t.Parallel()
	var next *party
	inWorld(t, worldConfig{certs: time.Hour, config: ownsBoth("minzheng", &next)}, func(t *testing.T, w *world) {
		n, founded := w.node("minzheng"), w.clock()
		w.write("gongan", factEntry("gongan", label("stolen"),
			FactChange{Type: FactCert, Key: "gongan", Action: Withdraw}))
		w.advance(2 * time.Hour)
		next = w.realm.enrol(t, "minzheng", w.clock(), time.Hour)
		renewal := n.renewal(t, "renewal", next)
		refused := func(what string, author exchange.Dept, entries ...Entry) {
			t.Helper()
			frame := w.realm.parties[author].frameOf(t, w.last(author), entries...)
			if err := n.CheckFrame(frame); exchange.KindOf(err) != exchange.Forged {
				t.Errorf("%s: %v", what, err)
			}
		}
		refused("without the feature", "minzheng", renewal)
		enable := factEntry(exchange.Authority, label("enable"), FeatureRenewals.Enable())
		enable.Origin = founded.UnixMilli()
		w.write(exchange.Authority, enable)
		w.settle()
		refused("with another entry", "minzheng", renewal, withdrawConsent("minzheng"))
		revoked := *renewal.Fact
		revoked.Key = "gongan"
		refused("a withdrawn key", "gongan", factEntry("gongan", label("revoked"), revoked))
		refused("another's certificates", exchange.Authority, factEntry(exchange.Authority, label("other"), revoked))
		if _, err := n.ack("late"); err == nil || !strings.Contains(err.Error(), "is valid only until") {
			t.Errorf("an ordinary entry: %v", err)
		}

		placed, err := n.Append(t.Context(), renewal)
		if err != nil || placed.Result != Committed || placed.Time.After(founded) {
			t.Fatalf("the renewal is %+v, %v; want it at the last witnessed time", placed, err)
		}
		w.settle()
		if err := n.CheckSigner("minzheng"); err != nil || n.Stats().Backdated > 0 {
			t.Errorf("after the renewal: %v, %d backdated", err, n.Stats().Backdated)
		}

		// A leader that lets anything else through is caught by every node.
		e := factEntry(exchange.Authority, label("expired"), Feature06.Enable())
		e.Origin = w.clock().UnixMilli()
		w.write(exchange.Authority, e)
		synctest.Wait()
		if n.Halted() == nil {
			t.Error("a node accepts an ordinary entry under an expired certificate")
		}
	})
}
