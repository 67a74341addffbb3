package exchange

import "time"

// BlockReason says why one person may not act for another.
type BlockReason string

// The reasons for a block.
const (
	BlockCustody         BlockReason = "custody"
	BlockProtectionOrder BlockReason = "protection_order" // 人身安全保护令
)

// MaxBlockIdentifiers is the most identifiers by which a block names each of its two people.
const MaxBlockIdentifiers = 4

// BlockForm is what a register of relationships records to stop one person from acting for another.
type BlockForm struct {
	Subject  []Subject   `json:"subject,omitempty"` // the identifiers of the protected person
	Actor    []Subject   `json:"actor,omitempty"`   // those of the person who may not act for them
	Reason   BlockReason `json:"reason,omitempty"`
	Document string      `json:"document,omitempty"` // SM3 of the ruling, hexadecimal
	Officer  Operator    `json:"officer,omitempty"`
}

// A Block is a recorded BlockForm. Its people are not on the ledger, so they are missing once it is lifted, in a
// predecessor's block, and after a restore from an earlier backup.
type Block struct {
	ID       string `json:"id"`
	Register Dept   `json:"register"`
	BlockForm
	Since    time.Time  `json:"since"`
	Lifted   time.Time  `json:"lifted,omitzero"`
	LiftedBy []Operator `json:"liftedBy,omitempty"`
}

// BlockList is a page of a register's blocks, oldest first.
type BlockList struct {
	Blocks []Block `json:"blocks"`
	Next   string  `json:"next,omitempty"`
}

// DomainLifting is the domain in which officers sign the lifting of a block.
const DomainLifting = "xinqiao/block-lifting/v1"

// A Lifting ends a block.
type Lifting struct {
	Document   string             `json:"document"`             // SM3 of the ruling that ends it, hexadecimal
	Signatures []OfficerSignature `json:"signatures,omitempty"` // of two officers
}

// Statement returns what a department's officers sign to lift a block, as canonical JSON (RFC 8785).
func (l Lifting) Statement(ledger string, dept Dept, block string) []byte {
	return canonical(map[string]any{"ledger": ledger, "department": dept, "block": block, "document": l.Document})
}
