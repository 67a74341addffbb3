// Package signer is the logic of the signer page. It holds an officer's key and decides what that key signs.
//
// It treats everything from the node as untrusted. It signs a log-in, its own commands, and a payload that it has
// rendered for the officer; it has no function that signs arbitrary bytes.
package signer

import (
	"encoding/json"
	"errors"
	"reflect"
	"regexp"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/policy/rule"
)

// The text of each error is the key of the page's message about it.
var (
	errAddress    = errors.New("address")
	errNotKeyring = errors.New("not-keyring")
	ErrDamaged    = errors.New("damaged")
	ErrVersion    = errors.New("version")
	ErrPassphrase = errors.New("passphrase")
	errWeak       = errors.New("weak")
	errRepeat     = errors.New("repeat")
	errNotNode    = errors.New("not-node")
	errNotShown   = errors.New("not-shown")
)

// challengeForm excludes line breaks, with which a node could append a command to the signed bytes.
var challengeForm = regexp.MustCompile(`^[ -~]{1,200}$`)

// A Session is an unlocked key, bound to one node.
type Session struct {
	Host        string `json:"host"`
	Fingerprint string `json:"fingerprint"`

	keys    rule.Signer
	viewer  *signing.Viewer
	latest  signing.Inbox
	shown   int     // counts the inboxes that differ, so that a click refers to one of them
	display Display // of latest
}

// Unlock opens the content of a key file for the node at an address.
func Unlock(file, passphrase []byte, address string) (*Session, error) {
	host, err := parseAddress(address)
	if err != nil {
		return nil, err
	}
	engine := gm.Emmansun()
	keys, err := keyring.Decode(file, passphrase, engine)
	switch {
	case errors.Is(err, keyring.ErrNotKeyring):
		return nil, errNotKeyring
	case errors.Is(err, keyring.ErrPassphrase):
		return nil, ErrPassphrase
	case errors.Is(err, keyring.ErrVersion):
		return nil, ErrVersion
	case err != nil:
		return nil, ErrDamaged
	}
	return &Session{Host: host, Fingerprint: signing.Fingerprint(engine, keys.SignPublic().Bytes()), keys: keys,
		viewer: signing.NewViewer(engine)}, nil
}

// LogIn answers the node's challenge with a log-in.
func (s *Session) LogIn(challenge []byte) (signing.Envelope, error) {
	return s.seal(challenge, signing.LoginDomain, nil)
}

// Poll answers a challenge with the command to fetch the inbox, at once or when it changes.
func (s *Session) Poll(challenge []byte, wait bool) (signing.Envelope, error) {
	if wait {
		return s.command(challenge, signing.Command{Verb: signing.VerbWait, ID: s.latest.ID})
	}
	return s.command(challenge, signing.Command{Verb: signing.VerbFetch})
}

// A Display is what the page shows of an inbox.
type Display struct {
	Officer string `json:"officer"`
	Role    string `json:"role"`
	// Serial identifies the request in calls of Answer. It is 0 if none is waiting.
	Serial  int           `json:"serial"`
	View    *signing.View `json:"view"`    // nil if the request cannot be signed
	Refusal string        `json:"refusal"` // the key of the message that says why
	// Colleague is true if the node says that somebody else has made the request.
	Colleague bool `json:"colleague"`
}

// Receive takes the node's reply to Poll.
func (s *Session) Receive(reply []byte) (Display, error) {
	var inbox signing.Inbox
	if err := json.Unmarshal(reply, &inbox); err != nil || inbox.Officer == "" {
		return Display{}, errNotNode
	}
	if !reflect.DeepEqual(inbox, s.latest) {
		s.shown++
		s.latest = inbox
		s.display = s.render(inbox)
	}
	return s.display, nil
}

func (s *Session) render(inbox signing.Inbox) Display {
	d := Display{Officer: signing.Visible(string(signing.OperatorOf(inbox.Officer))), Role: string(inbox.Role)}
	if inbox.ID == "" {
		return d
	}
	d.Serial = s.shown
	d.Colleague = inbox.From != ""
	view, err := s.viewer.View(inbox.Payload, rule.AdminKey(s.keys.SignPublic()))
	switch {
	case err == nil:
		d.View = &view
	case errors.Is(err, signing.ErrMismatch):
		d.Refusal = "refused.mismatch"
	default:
		d.Refusal = "refused.unknown"
	}
	return d
}

// Answer answers a challenge with the command to sign or to decline the request that Receive returned last.
func (s *Session) Answer(challenge []byte, serial int, sign bool) (signing.Envelope, error) {
	if serial != s.shown || s.latest.ID == "" || sign && s.display.View == nil {
		return signing.Envelope{}, errNotShown
	}
	if !sign {
		return s.command(challenge, signing.Command{Verb: signing.VerbDecline, ID: s.latest.ID})
	}
	sig, err := s.keys.Sign(s.latest.Payload.Domain, s.latest.Payload.Body)
	if err != nil {
		return signing.Envelope{}, err
	}
	return s.command(challenge, signing.Command{Verb: signing.VerbSign, ID: s.latest.ID, Signature: sig[:]})
}

func (s *Session) command(challenge []byte, c signing.Command) (signing.Envelope, error) {
	about, err := json.Marshal(c)
	if err != nil {
		return signing.Envelope{}, err
	}
	return s.seal(challenge, signing.CommandDomain, about)
}

// seal signs a command. Of the node's reply it uses only the challenge.
func (s *Session) seal(reply []byte, domain string, about []byte) (signing.Envelope, error) {
	var asked signing.Envelope
	if json.Unmarshal(reply, &asked) != nil || !challengeForm.MatchString(asked.Challenge) {
		return signing.Envelope{}, errNotNode
	}
	e := signing.Envelope{Challenge: asked.Challenge, Key: rule.AdminKey(s.keys.SignPublic()), About: about}
	sig, err := s.keys.Sign(domain, e.Body(s.Host))
	e.Signature = sig[:]
	return e, err
}
