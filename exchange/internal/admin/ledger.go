package admin

import "xinqiao/exchange"

// LedgerPage is a page of ledger entries, newest first.
type LedgerPage struct {
	Rows       []exchange.LedgerRow `json:"rows"`
	Next       string               `json:"next,omitempty"`
	Unsearched exchange.Unsearched  `json:"unsearched"`
	Missing    exchange.Missing     `json:"missing,omitzero"`
}

// SearchLedger returns a page of the entries that match a query. The read is audited.
func SearchLedger() Operation[exchange.LedgerQuery, LedgerPage] {
	return declare[LedgerPage]("/ledger/search", SocketUser, jsonBody[exchange.LedgerQuery](maxBody))
}

// LocateEntry returns the index of the entry with an ID, or of an exchange that this department has requested.
func LocateEntry() Operation[string, uint64] {
	return declare[uint64]("/ledger/index", SocketUser, param[string]("id"))
}

// ShowEntry returns the entry with an index. The read is audited if the node has the entry's detail.
func ShowEntry() Operation[uint64, exchange.LedgerRow] {
	return declare[exchange.LedgerRow]("/ledger/entry", SocketUser, jsonBody[uint64](maxBody))
}

// ProveEntry returns the inclusion proof of the entry with an index.
func ProveEntry() Operation[uint64, exchange.LedgerProof] {
	return declare[exchange.LedgerProof]("/ledger/proof", SocketUser, jsonBody[uint64](maxBody))
}

// ExportEntries writes an evidence file of up to 100 entries. The read is audited.
func ExportEntries() Download[[]uint64, None] {
	return download(declare[None]("/ledger/evidence", SocketUser, jsonBody[[]uint64](maxBody)))
}

// TimestampRequest names the evidence that a stamp file is for.
type TimestampRequest struct {
	Size  uint64 `json:"size"`  // of its checkpoint
	Entry uint64 `json:"entry"` // the index of its newest entry
}

// ExportTimestamp returns a stamp file.
func ExportTimestamp() Operation[TimestampRequest, []byte] {
	return declare[[]byte]("/ledger/timestamp", SocketUser, jsonBody[TimestampRequest](maxBody))
}
