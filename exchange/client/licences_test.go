package client_test

import (
	"context"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"xinqiao/exchange"
)

const licenceID = "1.2.156.3005.2.11100000000013338W011.11110000000021135M.20230329701.003.Y"

func (b *broker) IssueLicence(_ context.Context, _ string, f exchange.LicenceForm) (exchange.Licence, error) {
	b.note(func() { b.issued = f })
	return licence, b.next()
}

func (b *broker) ChangeLicence(_ context.Context, _ string, c exchange.LicenceChange) (exchange.Licence, error) {
	b.note(func() { b.changed = c })
	return licence, b.next()
}

func (b *broker) Licence(context.Context, string) (exchange.Licence, error) { return licence, b.next() }

func (b *broker) Lapsed(_ context.Context, _ string, p exchange.Page) ([]exchange.Lapsed, string, error) {
	b.note(func() { b.page = p })
	return []exchange.Lapsed{lapsed}, "more", b.next()
}

var (
	licence = exchange.Licence{ID: licenceID, Item: question.Item, Issuer: "minzheng", Subject: question.Subject, State: exchange.LicenceExpired, Since: noon, IssuedAt: noon,
		ValidFrom: noon, ValidTo: noon, Reason: "court-order", Material: someID}
	issued = exchange.LicenceForm{Item: question.Item, Subject: question.Subject, Type: "11100000000013338W011", Serial: "20230329701", ValidFrom: noon, ValidTo: noon.Add(time.Hour),
		Fields: []exchange.LicenceField{{Field: "spouse_name", Value: "陈𬱖"}}, Replaces: licenceID}
	changed = exchange.LicenceChange{ID: licenceID, State: exchange.LicenceRevoked, Reason: "court-order"}
	lapsed  = exchange.Lapsed{Exchange: someID, Holder: "minzheng", Item: question.Item, Case: question.Case, State: exchange.LicenceReplaced}
)

// TestLicencesSurviveTheWire: what the node says of a licence, and what it is told, arrives whole.
func TestLicencesSurviveTheWire(t *testing.T) {
	t.Parallel()
	b := &broker{}
	ctx, c := t.Context(), dial(t, b)
	same := func(what string, err error, want, got any) {
		t.Helper()
		if diff := cmp.Diff(want, got); err != nil || diff != "" {
			t.Errorf("%s: %v %s", what, err, diff)
		}
	}
	held, err := c.IssueLicence(ctx, issued)
	same("IssueLicence", err, licence, held)
	same("what was issued", nil, issued, b.issued)
	held, err = c.ChangeLicence(ctx, changed)
	same("ChangeLicence", err, licence, held)
	same("the change", nil, changed, b.changed)
	held, err = c.Licence(ctx, licenceID)
	same("Licence", err, licence, held)
	over, err := secondPage(ctx, 5, c.Lapsed)
	same("Lapsed", err, []exchange.Lapsed{lapsed}, over)
	same("their page", nil, exchange.Page{Cursor: "more", Limit: 5}, b.page)
}
