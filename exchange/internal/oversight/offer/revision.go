package offer

import (
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/lang"
)

// A Revision changes how a published item is read or offered.
type Revision struct{ Before, After Definition }

// A Definition is an item's catalogue entry, and what its source's settings say about the columns.
type Definition struct {
	Entry exchange.CatalogueItem
	// Subjects and Others are the columns whose identifiers a row is about, and is not about.
	Subjects, Others []string
	Columns          map[exchange.Field]string // from which the fields are read
	Codes            map[exchange.Field]string // as in 1=男,2=女
	DateOrder        string
	Contract         []lang.Text
}

// A Difference is a source.Difference for officers.
type Difference struct {
	Title                              lang.Text // of the item
	Compared                           bool      // otherwise the counts are unknown
	Added, Removed, Changed, Unchanged int
	Statuses                           []StatusCount
}

// A StatusCount is a source.StatusCount.
type StatusCount struct {
	Column, Value string
	Rare          bool
	Before, After int
}

// An Outcome says why an upload with one signature has never come into force.
type Outcome string

// The outcomes.
const (
	Discarded  Outcome = "discarded" // by its first signer
	Returned   Outcome = "returned"
	Superseded Outcome = "superseded" // by the item's next upload
	Expired    Outcome = "expired"
	Withdrawn  Outcome = "withdrawn" // with its item
)

// An UnusedUpload had its first signature, and has never come into force.
type UnusedUpload struct {
	ID        string
	Item      exchange.Item
	Title     lang.Text // of the item, which may have been withdrawn
	File, Sum string
	Rows      int
	First     Act
	Outcome   Outcome
	Ended     time.Time
}
