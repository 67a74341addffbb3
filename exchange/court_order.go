package exchange

// An OfficerSignature is made with an officer's roster key, for an act that needs two people. Both sign the same bytes:
// "SM-1", a zero byte, the act's domain, a zero byte and its statement.
type OfficerSignature struct {
	By    Operator `json:"by"`
	Value []byte   `json:"value"` // SM2 with SM3; DER, as openssl writes it
}

// DomainCourtOrder is the domain in which officers sign a court order.
const DomainCourtOrder = "xinqiao/court-order/v1"

// CourtOrderForm is what a court or an arbitration body registers to read on the basis legal_claim.
type CourtOrderForm struct {
	Covered                       // for at most a year from now
	Number     string             // of the order (文书号), which the subject sees
	Document   string             // its SM3 hash, hexadecimal
	Signatures []OfficerSignature // of two officers
}

// Statement returns what the court's officers sign, as canonical JSON (RFC 8785). ledger is the ledger's origin.
func (f CourtOrderForm) Statement(ledger string, court Dept) []byte {
	all := f.statementFields(ledger, court)
	all["number"] = f.Number
	all["document"] = f.Document
	return canonical(all)
}
