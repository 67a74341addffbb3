package exchange

import "time"

// A SealVerdict is the result of verifying an electronic seal (电子印章). Only SealTrusted means valid.
type SealVerdict string

// The verdicts.
const (
	SealTrusted       SealVerdict = "trusted"        // intact, and made and used under a configured root
	SealUnknownMaker  SealVerdict = "unknown_maker"  // intact, but anybody could have made it
	SealChanged       SealVerdict = "changed"        // the document or the seal was changed after sealing
	SealNotUnderstood SealVerdict = "not_understood" // neither shown to be intact nor to be changed
	SealNone          SealVerdict = "none"           // the document has no seal
)

// A SealReport is the result of verifying the seals of one or more OFD files.
type SealReport struct {
	Verdict  SealVerdict   `json:"verdict"` // the worst of the findings
	Findings []SealFinding `json:"findings"`
}

// A SealFinding is about one seal, or about a file in which none could be read. Unless it is trusted, its names and
// time are only claims.
type SealFinding struct {
	Field    Field       `json:"field,omitempty"` // of the licence or deposit
	Verdict  SealVerdict `json:"verdict"`
	Name     string      `json:"name,omitempty"` // of the seal, or else the path of its description
	Signer   string      `json:"signer,omitempty"`
	Maker    string      `json:"maker,omitempty"`
	SignedAt time.Time   `json:"signedAt,omitzero"`
	File     string      `json:"file,omitempty"` // the path inside the document that caused the verdict
	// ZH and EN give the name, the verdict and its reason for people.
	ZH string `json:"zh"`
	EN string `json:"en"`
}
