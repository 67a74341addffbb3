package broker

import (
	"bytes"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/material"
)

// PlaceRow and DropRow let the registry keep several licences. Responses with them are tested with real vaults, in
// package scenario.
func (r *memSource) PlaceRow(exchange.Subject, []byte, material.Material) error { return nil }

func (r *memSource) DropRow(exchange.Subject, exchange.Item, []byte) error { return nil }

// A file that two licences of one subject name stays until the later of them has ended.
func TestSharedFileOutlivesOneLicence(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		content, file := scan()
		w.licencesWith(&exchange.RowSpec{Key: exchange.ECertField, Max: 2}, scanned)
		b := w.sites[holder].broker
		w.ok(b.licences.StoreFile(exchange.PartForm{Subject: wife(), Item: marriage, Part: file},
			bytes.NewReader(content)))
		issue := func(serial string, until time.Time) exchange.Licence {
			f := licenceForm(serial, "married")
			f.ValidTo, f.Fields[2].Value = until, file.String()
			return w.issueLicence(f)
		}
		stored := func() bool {
			w.ok(b.licences.Sweep(t.Context()))
			_, err := w.sites[holder].source.Piece(wife(), marriage, file, 0)
			return err == nil
		}
		first := issue("A1", time.Time{})
		issue("A2", w.now().Add(time.Hour))
		w.changeLicence(first.ID, exchange.LicenceRevoked)
		if w.pass(keepFiles); !stored() {
			t.Error("the file went with the revoked licence")
		}
		if w.pass(time.Hour); stored() {
			t.Error("the file outlives both licences")
		}
		all := must[[]exchange.Licence](t)(b.licences.List(t.Context(), marriage, wife()))
		if len(all) != 2 || all[0].State != exchange.LicenceRevoked || all[1].State != exchange.LicenceExpired {
			t.Errorf("the subject has %+v", all)
		}
	})
}
