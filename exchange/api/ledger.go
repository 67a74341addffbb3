package api

import (
	"time"

	"xinqiao/exchange"
)

// LedgerPage is a page of ledger rows, newest first.
type LedgerPage struct {
	Rows       []Row            `json:"rows"`
	Next       string           `json:"next,omitempty"`
	Unsearched *Unsearched      `json:"unsearched,omitempty"` // of a search
	Missing    exchange.Missing `json:"missing,omitzero"`     // of a search
}

// Unsearched is exchange.Unsearched in JSON.
type Unsearched struct {
	Entries uint64    `json:"entries"`
	Before  time.Time `json:"before"`
}

// LedgerSearch is the body of POST /api/v1/ledger/entries/search. A search by
// subject is a POST so that no identifier stands in a URL.
type LedgerSearch struct {
	Department exchange.Dept     `json:"department,omitempty"`
	Outcome    string            `json:"outcome,omitempty"`
	Kind       string            `json:"kind,omitempty"`
	From       time.Time         `json:"from,omitzero"`
	To         time.Time         `json:"to,omitzero"`
	Item       exchange.Item     `json:"item,omitempty"`
	Purpose    exchange.Purpose  `json:"purpose,omitempty"`
	Case       exchange.Case     `json:"case,omitempty"`
	Operator   exchange.Operator `json:"operator,omitempty"`
	Unit       exchange.Unit     `json:"unit,omitempty"`
	Authority  string            `json:"authority,omitempty"`
	Reason     exchange.Code     `json:"reason,omitempty"`
	Subject    string            `json:"subject,omitempty"`
	Cursor     string            `json:"cursor,omitempty"`
	Limit      int               `json:"limit,omitempty"`
	Partial    bool              `json:"partial,omitempty"`
}

// Row is exchange.LedgerRow in JSON. The members from Item to Reasons are there
// only when Open is.
type Row struct {
	Index      uint64            `json:"index"`
	Entry      string            `json:"entry"`
	Kind       string            `json:"kind"`
	Result     string            `json:"result"`
	Time       time.Time         `json:"time"`
	Author     exchange.Dept     `json:"author"`
	Holder     exchange.Dept     `json:"holder,omitempty"`
	Requester  exchange.Dept     `json:"requester,omitempty"`
	Class      string            `json:"class,omitempty"`
	Outcome    string            `json:"outcome,omitempty"`
	Emergency  string            `json:"emergency,omitempty"`
	LeafHash   string            `json:"leafHash"`
	Cosigned   bool              `json:"cosigned"`
	Open       bool              `json:"open"`
	Item       exchange.Item     `json:"item,omitempty"`
	Fields     []exchange.View   `json:"fields,omitempty"`
	Purpose    exchange.Purpose  `json:"purpose,omitempty"`
	Case       exchange.Case     `json:"case,omitempty"`
	Operator   exchange.Operator `json:"operator,omitempty"`
	Unit       exchange.Unit     `json:"unit,omitempty"`
	Supervisor exchange.Operator `json:"supervisor,omitempty"`
	Authority  string            `json:"authority,omitempty"`
	// Signed are those of the two with whose signature the question came.
	Signed   []exchange.Operator `json:"signed,omitempty"`
	Rule     string              `json:"rule,omitempty"` // of the holder
	Reasons  []Reason            `json:"reasons,omitempty"`
	Erasure  *exchange.Erasure   `json:"erasure,omitempty"`
	Disposed *exchange.Disposed  `json:"disposed,omitempty"`
	Viewing  *exchange.Viewing   `json:"viewing,omitempty"`

	DeferredUntil time.Time `json:"deferredUntil,omitzero"`
	Load          uint64    `json:"load,omitempty"`
}
