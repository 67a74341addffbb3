package console

import (
	"net/http"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/signing"
)

// Signatures holds the requests that wait for an officer's signer page.
type Signatures interface{}

func (c *console) signaturesArea() area { return area{} }

// requestSignature asks the request's officer to sign s, and redirects to the waiting page. It fills in the
// statement's origin and department. back is the address for an officer who cancels.
func (c *console) requestSignature(w http.ResponseWriter, r *http.Request, s signing.Statement, back string,
	run signing.Action) error {
	return &exchange.Error{Kind: exchange.Unavailable, Msg: "this node takes no signatures"}
}
