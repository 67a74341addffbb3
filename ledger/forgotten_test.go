package ledger

import (
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

// TestForgottenCosignature: what proves that a node has forgotten is its own
// cosignature beyond its record, and nothing that anybody else can make. Told, it
// cosigns nothing smaller, whatever tree it is shown.
func TestForgottenCosignature(t *testing.T) {
	t.Parallel()
	inWorld(t, worldConfig{}, func(t *testing.T, w *world) {
		n := w.nodes["gongan"]
		size := n.Size()
		keys := []gm.PublicKey{w.realm.parties["gongan"].key}
		head := n.headOf(t, size)
		foreign := head
		foreign.Origin = "another.example/ledger"
		forgotten := func(note []byte) bool {
			t.Helper()
			_, yes, err := n.Forgotten(note, keys)
			if err != nil {
				t.Fatal(err)
			}
			return yes
		}
		own := w.note(t, head, "gongan")
		for what, note := range map[string][]byte{"of others": w.note(t, head, "minzheng", "zhujian", "renshe"), "of another ledger": w.note(t, foreign, "gongan")} {
			if forgotten(note) {
				t.Errorf("a checkpoint %s is taken for a proof", what)
			}
		}
		if _, yes, err := n.Forgotten(own, []gm.PublicKey{w.realm.parties["renshe"].key}); yes || err != nil {
			t.Errorf("under another key: %v %v", yes, err)
		}
		if _, _, err := n.Forgotten([]byte("none"), keys); err == nil {
			t.Error("no checkpoint at all is read")
		}
		if !forgotten(own) { // its record is of no size at all
			t.Fatal("its own cosignature proves nothing")
		}
		if err := n.Remember(head); err != nil {
			t.Fatal(err)
		}
		if forgotten(own) {
			t.Error("it is told again what it knows")
		}
		if _, err := n.Cosign(t.Context(), size-1, n.headOf(t, size-1).Root); exchange.KindOf(err) != exchange.Conflict {
			t.Errorf("a smaller tree: %v", err)
		}
		if _, err := n.Cosign(t.Context(), size, head.Root); err != nil {
			t.Errorf("the same head again: %v", err)
		}
		smaller := n.headOf(t, size-1)
		if err := n.Remember(smaller); err != nil || forgotten(w.note(t, smaller, "gongan")) {
			t.Errorf("an older cosignature: %v", err)
		}
	})
}

// TestNotes: a member is told the newest checkpoint, and the newest that it has
// cosigned itself, also after a restart.
func TestNotes(t *testing.T) {
	t.Parallel()
	inWorld(t, worldConfig{}, func(t *testing.T, w *world) {
		n := w.nodes["minzheng"]
		size := n.Size()
		if got := n.Notes("gongan"); got != nil {
			t.Errorf("before the first: %q", got)
		}
		all := w.note(t, n.headOf(t, size-1), depts()...)
		newest := w.note(t, n.headOf(t, size), "minzheng", "zhujian", "renshe")
		for _, note := range [][]byte{all, newest} {
			if err := n.Accept(t.Context(), note); err != nil {
				t.Fatal(err)
			}
		}
		n = w.restart("minzheng", n.cfg.Storage)
		if got := n.Notes("gongan"); len(got) != 2 || string(got[0]) != string(newest) || string(got[1]) != string(all) {
			t.Errorf("gongan is told %q", got)
		}
		if got := n.Notes("renshe"); len(got) != 1 || string(got[0]) != string(newest) {
			t.Errorf("renshe is told %q", got)
		}
	})
}
