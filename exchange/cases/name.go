package cases

import (
	"time"

	"xinqiao/exchange"
)

// NameState says whether a party's name belongs to their identifier.
type NameState string

// The states of a name.
const (
	NameMatched      NameState = "matched"      // a holder's record has it
	NameConfirmed    NameState = "confirmed"    // by two officers, or by the party's login or own key
	NameUnchecked    NameState = "unchecked"    // no holder can compare it, and nobody has confirmed it
	NamePending      NameState = "pending"      // an item can compare it, and has not yet
	NameDiffers      NameState = "differs"      // a holder's record has another name
	NameIncomparable NameState = "incomparable" // one of the two names has a rare or damaged character
	NameRefused      NameState = "refused"      // the holder's quota is spent, so it compares no name
)

// Cleared reports whether a case may request all of a party's materials.
func (s NameState) Cleared() bool {
	return s == NameMatched || s == NameConfirmed
}

// NameReason says why a name is confirmed although no holder has matched it.
type NameReason string

// The reasons for which officers confirm a name.
const (
	// NotCompared counts only while no holder can compare the name. The other three overrule a holder.
	NotCompared   NameReason = "not-compared"
	RareCharacter NameReason = "rare-character"
	ChangedName   NameReason = "changed-name"
	QuotaSpent    NameReason = "quota"
)

// The ways in which a party proves their own number.
const (
	ByLogin  NameReason = "login"
	ByOwnKey NameReason = "own-key"
)

// A NameCheck is the result of comparing a party's name with the holders' records.
type NameCheck struct {
	State  NameState     `json:"state"`
	Remedy string        `json:"remedy,omitempty"`
	Holder exchange.Dept `json:"holder,omitempty"` // whose response gave the state
	// Confirmable is true if the case accepts a NameConfirmation for the party now.
	Confirmable bool `json:"confirmable,omitempty"`
	// Reason, Officers and At describe a confirmation.
	Reason   NameReason          `json:"reason,omitempty"`
	Officers []exchange.Operator `json:"officers,omitempty"`
	At       time.Time           `json:"at,omitzero"`
}

// A NameConfirmation states that two officers have seen a party's name and identifier on their identity document,
// or in the filed papers of a party who signs nothing.
type NameConfirmation struct {
	Party    string              `json:"party"`
	Reason   NameReason          `json:"reason"`
	Officers []exchange.Operator `json:"officers"`
	// Number is the identifier as the second officer has entered it from the document, without seeing the first entry.
	Number string `json:"number"`
}
