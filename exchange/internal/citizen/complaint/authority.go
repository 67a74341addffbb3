package complaint

import (
	"context"
	"crypto/rand"
	"fmt"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/envelope"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
)

const (
	domainSealed = "xinqiao/complaint-sealed/v1"
	domainAnswer = "xinqiao/complaint-answer/v1"
)

// signedAnswer is the body of the sharing authority's answer.
type signedAnswer struct {
	ID     ledger.ID `cbor:"1,keyasint"`
	Upheld bool      `cbor:"2,keyasint"`
	Text   string    `cbor:"3,keyasint"`
}

func sealedContext(id string, due time.Time) []byte {
	return gm.Preimage(domainSealed, fmt.Appendf(nil, "%s %d", id, due.Unix()))
}

// seal leaves a complaint's content to the sharing authority alone.
func (d *Desk) seal(r *record) error {
	authority, err := d.member.AuthorityRecipient()
	if err != nil {
		return err
	}
	r.Sealed, err = envelope.Seal(d.member.Engine, rand.Reader, sealedContext(r.ID.String(), r.due()),
		canon.MustMarshal(r.Content), authority)
	r.Content, r.Filed = content{}, dayOf(time.UnixMilli(r.Filed)).UnixMilli()
	return err
}

// Sealed returns the open complaints about the centre, by deadline, at most MaxListed.
func (d *Desk) Sealed(context.Context) ([]exchange.SealedComplaint, error) {
	all, err := d.find([]byte(sealedPrefix), MaxListed)
	list := []exchange.SealedComplaint{}
	for _, r := range all {
		list = append(list, exchange.SealedComplaint{ID: r.ID.String(), Due: r.due(), Sealed: r.Sealed})
	}
	return list, err
}

// Open decrypts a complaint with the sharing authority's key.
func Open(e gm.Engine, key envelope.Unwrapper, s exchange.SealedComplaint) (exchange.OpenedComplaint, error) {
	var c content
	raw, err := envelope.OpenAny(e, key, sealedContext(s.ID, s.Due), s.Sealed)
	if err == nil {
		err = canon.Unmarshal(raw, &c)
	}
	return exchange.OpenedComplaint{ID: s.ID, Due: s.Due, Subject: c.Subject, Entry: c.Entry, Text: c.Text}, err
}

// SignAnswer returns the sharing authority's answer to a sealed complaint, for Desk.Submit.
func SignAnswer(key ledger.Signer, id string, upheld bool, text string) ([]byte, error) {
	parsed, err := ledger.ParseID(id)
	if err != nil {
		return nil, errNotFound()
	}
	if text, err = cleanText(text); err != nil {
		return nil, err
	}
	return local.Sign(key, domainAnswer, signedAnswer{ID: parsed, Upheld: upheld, Text: text})
}

// Submit closes a sealed complaint with the sharing authority's answer, and returns its id.
func (d *Desk) Submit(ctx context.Context, signed []byte) (string, error) {
	authority, err := d.member.Member(ctx, exchange.Authority)
	if err != nil {
		return "", err
	}
	_, key, err := d.member.SigningCert(authority.Certs.Sign, d.member.Clock())
	if err != nil {
		return "", fmt.Errorf("check the sharing authority's certificate: %w", err)
	}
	var a signedAnswer
	if err := local.OpenSigned(d.member.Engine, key, domainAnswer, signed, &a); err != nil {
		return "", &exchange.Error{Kind: exchange.Forged, Code: exchange.CodeSignature, Err: err,
			Msg:  "the file is not an answer that the sharing authority has signed",
			Hint: "the authority makes one with xinqiao complaint answer"}
	}
	id := a.ID.String()
	return id, d.close(id, answer{By: string(exchange.Authority), Upheld: a.Upheld, Text: a.Text, Signed: signed})
}
