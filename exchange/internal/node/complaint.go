package node

import (
	"xinqiao/crypto/envelope"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen/complaint"
	"xinqiao/ledger"
)

// OpenComplaint decrypts a complaint about the service centre with the sharing authority's key. It needs neither a
// node nor the second argument, the authority's encryption certificate.
func OpenComplaint(e gm.Engine, _ []byte, key envelope.Unwrapper,
	s exchange.SealedComplaint) (exchange.OpenedComplaint, error) {
	return complaint.Open(e, key, s)
}

// AnswerComplaint signs the sharing authority's answer to a complaint about the service centre. It needs no node.
func AnswerComplaint(key ledger.Signer, id string, upheld bool, text string) ([]byte, error) {
	return complaint.SignAnswer(key, id, upheld, text)
}
