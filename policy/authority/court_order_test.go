package authority_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/canon/golden"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/policy/authority"
	"xinqiao/policy/profile"
)

func TestCourtOrderFormat(t *testing.T) {
	t.Parallel()
	c := consent()
	from := time.Unix(c.NotBefore, 0)
	form := exchange.CourtOrderForm{Number: "（2027）京0105执1号", Document: strings.Repeat("c7", 32),
		Covered: exchange.Covered{Provider: c.Provider, Subject: c.Subject, Matter: c.Matter, Case: c.Case,
			Purposes: c.Purposes, Views: c.Views, NotAfter: from.Add(time.Hour), MaxReads: 2}}
	_, tickets := oldRoster(t, townspeople(t)...)
	officers := authority.Signers{{Ticket: tickets[0], Signature: gm.Signature{1}},
		{Ticket: tickets[2], Signature: gm.Signature{2}}}
	message, id := authority.CourtOrderMessage(gm.Emmansun(), "example/ledger", "fayuan", form)
	record, err := authority.FromCourtOrder(id, "fayuan", form, officers, profile.CN(), from)
	if err != nil {
		t.Fatal(err)
	}
	golden.Value(t, "court-order-message", message)
	golden.Value(t, "record-court-order", record)

	for name, change := range map[string]func(*exchange.CourtOrderForm){
		"no number":  func(f *exchange.CourtOrderForm) { f.Number = " " },
		"two lines":  func(f *exchange.CourtOrderForm) { f.Number += "\n2" },
		"upper case": func(f *exchange.CourtOrderForm) { f.Document = strings.ToUpper(f.Document) },
		"a watch":    func(f *exchange.CourtOrderForm) { f.Periodic = true },
		"two years":  func(f *exchange.CourtOrderForm) { f.NotAfter = from.AddDate(2, 0, 0) },
		"an area": func(f *exchange.CourtOrderForm) {
			f.Subject = exchange.Subject{Kind: exchange.Area, ID: "990101"}
		},
	} {
		f := form
		change(&f)
		_, err := authority.FromCourtOrder(id, "fayuan", f, officers, profile.CN(), from)
		if !errors.Is(err, authority.ErrRecord) {
			t.Errorf("%s: %v", name, err)
		}
	}
}
