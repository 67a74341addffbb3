package broker

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/policy/authority"
	"xinqiao/policy/profile"
)

// A requester's node that skips its own check still gets no other area's table.
func TestHolderDeniesAnotherArea(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		site, area := w.sites[asker], exchange.Subject{Kind: exchange.Area, ID: "990200"}
		form := exchange.DutyForm{Covered: w.form(5).Covered,
			Statutes: []exchange.Statute{{Act: "housing act", Article: "Art. 7", Duty: "flow-back"}}}
		form.Subject = area
		law := must[profile.Profile](t)(site.broker.member.Law(t.Context()))
		duty := must[authority.Record](t)(authority.FromDuty(authority.ID{1}, asker, form, law,
			site.broker.member.Clock()))
		q := w.request(question(site.forgeBasis(duty)))
		q.Subject = area
		out := must[[]byte](t)(w.sites[holder].broker.Answer(t.Context(), asker, w.signed(site.member, q)))
		if reasons := w.denial(out).Reasons; !slices.ContainsFunc(reasons, func(r exchange.Reason) bool {
			return r.Code == exchange.DenyAuthScope && r.Detail == "subject"
		}) {
			t.Errorf("denied because of %v", reasons)
		}
	})
}

func TestRequesterComparesTheManifest(t *testing.T) {
	t.Parallel()
	q := decision.Request{Subject: exchange.Subject{Kind: exchange.Area, ID: "990100"},
		Views: []exchange.View{{Field: "division", Mode: exchange.Value}}}
	hash := strings.Repeat("ab", 32)
	file := exchange.Part{Hash: hash, Pieces: hash, Size: 1, Type: exchange.TableType}
	keys := must[*keyring.Keyring](t)(keyring.Generate(gm.Emmansun()))
	take := func(m *exchange.Manifest) error {
		text := must[[]byte](t)(json.Marshal(exchange.Annotation{Manifest: m}))
		signed := must[[]byte](t)(local.Sign(keys, domainAnnotation, string(text)))
		return new(answerRecord).takeTable(q, decision.Response{Table: file.String(), Annotations: [][]byte{signed}})
	}
	columns := []exchange.Field{"division"}
	if err := take(&exchange.Manifest{Area: "990100", Columns: columns}); err != nil {
		t.Fatal(err)
	}
	for _, m := range []*exchange.Manifest{nil, {Area: "990000", Columns: columns},
		{Area: "990100", Columns: append(columns, "name")}} {
		if take(m) == nil {
			t.Errorf("accepted %+v", m)
		}
	}
}
