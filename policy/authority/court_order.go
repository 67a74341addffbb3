package authority

import (
	"encoding/hex"
	"fmt"
	"strings"
	"time"
	"unicode/utf8"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/policy"
	"xinqiao/policy/profile"
)

const maxOrderNumber = 64 // characters

// CourtOrder is the order of a court or an arbitration body behind the basis legal_claim.
type CourtOrder struct {
	Number   string    `cbor:"1,keyasint"`
	Document gm.Digest `cbor:"2,keyasint"`
	Officers Signers   `cbor:"3,keyasint"`
}

// CourtOrderMessage returns the bytes that an order's officers sign, and the id of its record. The ledger never takes
// an id twice, so a signed order gains no reads and undoes no withdrawal by being registered again.
func CourtOrderMessage(e gm.Engine, ledger string, court exchange.Dept, f exchange.CourtOrderForm) ([]byte, ID) {
	message := gm.Preimage(exchange.DomainCourtOrder, f.Statement(ledger, court))
	sum := e.Sum(message)
	return message, ID(sum[:len(ID{})])
}

// FromCourtOrder makes the record of an order, valid from now on. It does not verify the signatures.
func FromCourtOrder(id ID, court exchange.Dept, f exchange.CourtOrderForm, officers Signers, law profile.Profile,
	now time.Time) (Record, error) {
	document, err := digests([]string{f.Document})
	if err != nil || !exchange.ValidHash(f.Document) {
		return Record{}, fmt.Errorf("%w: the document's hash is not 64 hexadecimal digits in lower case", ErrRecord)
	}
	r := covering(id, court, exchange.BasisLegalClaim, f.Covered, now)
	r.Collection = Collection{Channel: "none", Assurance: policy.Ordered}
	r.Order = &CourtOrder{Number: f.Number, Document: document[0], Officers: officers}
	return r, r.Check(law, now)
}

func (r *Record) checkCourtOrder() error {
	bad := func(what string) error { return fmt.Errorf("%w: %s", ErrRecord, what) }
	c := &r.Collection
	number := r.Order.Number
	switch {
	case c.Assurance != policy.Ordered || c.Channel != "none":
		return bad("a court order has assurance O and no channel")
	case len(r.Statute) > 0 || r.Sheet != nil || len(c.Evidence) > 0 || c.Officer != "" || c.Second != "":
		return bad("a court order has no statute, sheet, evidence or witnesses, which its officers would not sign")
	case r.Use.Periodic():
		return bad("a court order permits no watch")
	case strings.TrimSpace(number) == "" || utf8.RuneCountInString(number) > maxOrderNumber ||
		!policy.Printable(number):
		return bad(fmt.Sprintf("the order's number is not one line of 1 to %d characters", maxOrderNumber))
	case r.Order.Document == gm.Digest{}:
		return bad("the order has no document")
	}
	return nil
}

// OrderSigned reports whether the record is a court order that two people on the roster have signed for this ledger.
func (r Record) OrderSigned(e gm.Engine, ledger string, roster Roster) bool {
	if r.Order == nil {
		return false
	}
	f := exchange.CourtOrderForm{Covered: r.covered(), Number: r.Order.Number,
		Document: hex.EncodeToString(r.Order.Document[:])}
	message, id := CourtOrderMessage(e, ledger, r.Grantee, f)
	return r.ID == id && r.Order.Officers.Signed(e, roster, message)
}
