package records

import (
	"bytes"

	"xinqiao/exchange"
	"xinqiao/ledger"
)

// PageIDs returns a page of the ids that each goes through in order, and the cursor of the
// next, empty at the end. each may skip the ids below from.
func PageIDs(p exchange.Page, each func(from []byte, take func(ledger.ID) error) error) (
	ids []ledger.ID, next string, err error) {
	var after ledger.ID
	if p.Cursor != "" {
		if after, err = ledger.ParseID(p.Cursor); err != nil {
			return nil, "", &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Pointer: "/cursor", Op: "broker.pageOf",
				Msg: "the cursor was not issued by this node", Hint: "start again without a cursor"}
		}
	}
	if p.Limit == 0 {
		p.Limit = 50
	}
	err = each(after[:], func(id ledger.ID) error {
		if bytes.Compare(id[:], after[:]) <= 0 {
			return nil
		}
		if len(ids) == p.Limit {
			next = ids[len(ids)-1].String()
			return ErrStop
		}
		ids = append(ids, id)
		return nil
	})
	return ids, next, err
}
