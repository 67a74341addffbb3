package signing

import "xinqiao/exchange"

// The paths of a node's endpoints for the signer page, and the signature domains of their commands.
const (
	LoginPath     = "/login"
	LoginDomain   = "xinqiao/login/v1"
	CommandPath   = "/signing"
	CommandDomain = "xinqiao/signing-command/v1"
)

// An Envelope carries an administrator's command to their node. The node answers an empty envelope with a challenge;
// the administrator signs it together with the command.
type Envelope struct {
	Challenge string `json:"challenge,omitempty"`
	Key       string `json:"key,omitempty"` // as in exchange.Administrator
	Signature []byte `json:"signature,omitempty"`
	About     []byte `json:"about,omitempty"` // the command; empty for a log-in
}

// Body returns the signed bytes. They name the node's host, so the signature is useless at another address.
func (e Envelope) Body(host string) []byte {
	b := []byte(host + "\n" + e.Challenge)
	if len(e.About) > 0 {
		b = append(append(b, '\n'), e.About...)
	}
	return b
}

// RefusalHeader is the response header that says why a node refused an envelope.
const RefusalHeader = "Xinqiao-Refusal"

// A Refusal is a value of RefusalHeader.
type Refusal string

// The refusals.
const (
	RefusedAddress   Refusal = "address"   // the node's certificate does not cover the host
	RefusedChallenge Refusal = "challenge" // expired, or from before a restart
	RefusedKey       Refusal = "key"       // not signed by a current administrator
	RefusedLedger    Refusal = "ledger"    // the node cannot look up its administrators
)

// A Command is what the signer page sends to CommandPath.
type Command struct {
	Verb Verb `json:"verb"`
	// ID is the request to sign or decline. With VerbWait, it is the request that the page shows already.
	ID        string `json:"id,omitempty"`
	Signature []byte `json:"signature,omitempty"`
}

// A Verb says what a command does.
type Verb string

// The verbs.
const (
	VerbFetch   Verb = "fetch" // returns the inbox
	VerbWait    Verb = "wait"  // returns it when it has changed, or after MaxWait
	VerbSign    Verb = "sign"
	VerbDecline Verb = "decline"
)

// An Inbox is the reply to VerbFetch and VerbWait.
type Inbox struct {
	Officer string             `json:"officer"`
	Role    exchange.AdminRole `json:"role"`
	ID      string             `json:"id,omitempty"` // of the waiting request; empty if there is none
	Payload Payload            `json:"payload,omitzero"`
	// From is the colleague who asks for the signature. It is empty for the officer's own request.
	From exchange.Operator `json:"from,omitempty"`
}

// A Receipt is the reply to VerbSign and VerbDecline.
type Receipt struct {
	State State `json:"state"`
}

// A Payload is something to sign.
type Payload struct {
	Domain string `json:"domain"` // one that Viewer.View knows
	Body   []byte `json:"body"`   // the signed bytes, such as a Statement or a rule.Manifest
	// Attachment is the Change that a manifest describes, or the Batch or Statement under a root.
	Attachment []byte `json:"attachment,omitempty"`
	// Names is outside the attachment, which signer pages decode strictly.
	Names Names `json:"names,omitempty"`
}
