package exchange

// BasisKind is the legal ground of an access (合法性基础, PIPL Art. 13). The zero
// value is none and is accepted nowhere.
type BasisKind string

// The kinds of basis.
const (
	BasisConsent        BasisKind = "consent"         // PIPL Art. 13(1)(1)
	BasisStatutoryDuty  BasisKind = "statutory_duty"  // PIPL Arts. 13(1)(3) and 34
	BasisEmergency      BasisKind = "emergency"       // PIPL Art. 13(1)(4)
	BasisLegalClaim     BasisKind = "legal_claim"     // a court or an arbitration asks
	BasisSubjectRequest BasisKind = "subject_request" // the person asks for their own material
	BasisDeceased       BasisKind = "deceased"        // a near relative asks about somebody who has died, PIPL Art. 49
)

// Bases lists the kinds of basis in a fixed order.
func Bases() []BasisKind {
	return []BasisKind{BasisConsent, BasisStatutoryDuty, BasisEmergency, BasisLegalClaim, BasisSubjectRequest,
		BasisDeceased}
}
