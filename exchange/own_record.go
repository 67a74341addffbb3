package exchange

import "time"

// PortalOperator stands in the place of the operator in a request that a person makes in the portal. Holders accept it
// in no other request.
const PortalOperator Operator = "citizen-portal"

// CertificateTerms are what a person chooses for a certificate of their record. The holder signs them with the values.
type CertificateTerms struct {
	Purpose string `cbor:"1,keyasint"` // in the person's words
	Until   int64  `cbor:"2,keyasint"` // Unix seconds; the first instant at which it is no longer valid
}

// Limits of a certificate.
const (
	MaxCertificatePurpose = 100 // characters
	MaxCertificateLife    = 91 * 24 * time.Hour
)

// A RelationshipRef names the access in which a register confirmed that one person may act for another. With it, a
// member can ask the register whether that is still so.
type RelationshipRef struct {
	Register Dept     `cbor:"1,keyasint"`
	Entry    [16]byte `cbor:"2,keyasint"`
	Secret   [32]byte `cbor:"3,keyasint"` // every member knows the entry, and could otherwise guess its people
}
