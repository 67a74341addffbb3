package exchange

import "time"

// An Answer is how one exchange ended, as the asking system sees it.
type Answer struct {
	ID       string           // of the exchange: 32 hexadecimal digits, chosen by the requester's node
	Outcome  Outcome          //
	Holder   Dept             //
	Item     Item             //
	AsOf     time.Time        // the state of the holder's source that the answer speaks of
	IssuedAt time.Time        // when the material was issued; zero unless Allowed
	Licence  *LicenceStanding // of an electronic licence alone
	Fields   []Disclosed      // exactly the views asked for; empty unless Allowed
	Reasons  []Reason         // complete; empty unless Refused
	Retain   string           // how long the requester may keep it (ISO 8601 duration), from the rule
	Receipt  Receipt          //
	// Rows has the views of each row, if the item is a list. Fields then has the predicates over the whole list.
	Rows []Row
	// Manifest is set if the item is a table. Fields then has only TableField, which names the file.
	Manifest *Manifest
}

// Disclosed is one field as it was released. Value is set for Value views, and for
// Mask views what is left of it; Holds for Exists, Compare and Predicate views.
type Disclosed struct {
	View  View   `json:"view" cbor:"1,keyasint"`
	Value string `json:"value,omitempty" cbor:"2,keyasint,omitempty"`
	Holds bool   `json:"holds,omitempty" cbor:"3,keyasint,omitempty"`
}

// A Receipt names the ledger entry of an exchange. It is a statement of the
// node that gives it; ledger proofs make it evidence.
type Receipt struct {
	Origin   string    // of the ledger
	Entry    string    // id of the entry, 32 hexadecimal digits
	Author   Dept      // who signed it
	Index    uint64    // its position in the ledger, from 0
	LeafHash string    // SM3, hexadecimal
	Time     time.Time // ledger time
}
