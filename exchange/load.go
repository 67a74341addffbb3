package exchange

import "time"

// LoadKind says what has changed an item's data in force.
type LoadKind string

// The kinds of LoadEntry.
const (
	LoadDelivered LoadKind = "delivery"     // an export was written to the node's directory
	LoadUploaded  LoadKind = "upload"       // an export was signed in the console
	LoadConfirmed LoadKind = "confirmation" // the owner has confirmed an export that might have been replaced
	LoadAccepted  LoadKind = "acceptance"   // the owner has ended a hold
	LoadContract  LoadKind = "contract"     // the item's mapping or contract is new
)

// A LoadEntry is a ledger entry about an item's data. Only the holder can read the fields from Kind on.
type LoadEntry struct {
	Index    uint64    `json:"index"`
	Time     time.Time `json:"time"`
	Item     Item      `json:"item"`
	DataTime time.Time `json:"dataTime,omitzero"` // of an export

	Kind LoadKind `json:"kind,omitempty"`
	// Load is the index by which accesses and recalls name the data: of the entry that brought the export, or else
	// Index.
	Load      uint64   `json:"load,omitempty"`
	SM3       string   `json:"sm3,omitempty"`      // of an export
	Contract  string   `json:"contract,omitempty"` // the SM3 hash of the item's mapping as JSON
	Rows      int      `json:"rows"`
	Irregular int      `json:"irregular"` // rows and cells
	Held      bool     `json:"held,omitempty"`
	By        []string `json:"by,omitempty"` // administrators, or an account of the operating system
}
