package exchange

import "time"

// RecallForm says which of a holder's responses may be wrong. Every member can read it.
type RecallForm struct {
	Item Item `json:"item"`
	// The responses were given from From up to, but not including, To.
	From   time.Time `json:"from"`
	To     time.Time `json:"to"`
	Reason string    `json:"reason"`
	// Load, if set, limits the recall to the responses from the load with this ledger index.
	Load uint64 `json:"load,omitempty"`
}

// A Recall (数据召回) asks the recipients of an item's responses in a period to re-examine what they based on them.
type Recall struct {
	ID     string `json:"id"`
	Holder Dept   `json:"holder"`
	RecallForm
	Published time.Time `json:"published"`
	// Recipients lists every recipient at the holder's node, and otherwise only the node's own department.
	Recipients []RecallRecipient `json:"recipients"`
	// Incomplete is true if a part of the period is in archives that this node cannot read.
	Incomplete bool `json:"incomplete,omitempty"`
	// Missing is set at a restored node. It counts every response of the item's class that it has exchanged with these
	// members, and cannot name their exchanges and cases.
	Missing Missing `json:"missing,omitzero"`
}

// RecallRecipient is a department that received recalled responses.
type RecallRecipient struct {
	Department  Dept      `json:"department"`
	Responses   int       `json:"responses"`
	Confirmed   time.Time `json:"confirmed,omitzero"` // zero until it has confirmed its re-examination
	ConfirmedBy string    `json:"confirmedBy,omitempty"`
}

// RecalledExchange is one recalled response.
type RecalledExchange struct {
	Access    uint64    `json:"access"` // index of the ledger entry
	Time      time.Time `json:"time"`
	Requester Dept      `json:"requester"`
	Outcome   Outcome   `json:"outcome"`
	// Exchange and Case are empty if this node lacks the entry's detail. It may then be about another item of the
	// same class.
	Exchange string `json:"exchange,omitempty"`
	Case     Case   `json:"case,omitempty"`
}

// RecallDetail is a recall with a page of its exchanges, newest first.
type RecallDetail struct {
	Recall    Recall             `json:"recall"`
	Exchanges []RecalledExchange `json:"exchanges"`
	Next      string             `json:"next,omitempty"`
}

// RecallList lists the recalls that a department has made or is affected by, newest first.
type RecallList struct {
	Recalls []Recall `json:"recalls"`
}
