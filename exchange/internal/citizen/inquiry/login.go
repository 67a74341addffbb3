package inquiry

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/rand"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/core/local"
)

const domainLogin = "xinqiao/citizen-login/v1"

// A challenge names one login at one service centre.
type challenge struct {
	Origin  string        `cbor:"1,keyasint"` // of the ledger
	Centre  exchange.Dept `cbor:"2,keyasint"`
	Random  gm.Digest     `cbor:"3,keyasint"`
	Expires int64         `cbor:"4,keyasint"` // Unix seconds
	// Records has a line for each record that the proof opens. It is empty for a login.
	Records string `cbor:"5,keyasint,omitempty"`
}

func (c challenge) expires() time.Time { return time.Unix(c.Expires, 0).UTC() }

func (c challenge) life() time.Duration {
	if c.Records != "" {
		return recordsLife
	}
	return loginLife
}

func (c challenge) begun() time.Time { return c.expires().Add(-c.life()) }

// text returns what is signed. It is readable, so that a signer sees the centre, the expiry and, at a counter, whose
// records are opened.
func (c challenge) text(subject exchange.Subject) []byte {
	text := fmt.Appendf(nil, "ledger: %s\ncentre: %s\nexpires: %s\nrandom: %x\n",
		c.Origin, c.Centre, c.expires().Format(time.RFC3339), c.Random[:])
	if subject != (exchange.Subject{}) {
		text = fmt.Appendf(text, "subject: %s\n", subject.Key())
	}
	if c.Records != "" {
		return gm.Preimage(domainRecords, append(text, c.Records...))
	}
	return gm.Preimage(domainLogin, text)
}

func (c challenge) digest(e gm.Engine) gm.Digest { return e.Sum(c.text(exchange.Subject{})) }

// nonce binds an ID token to the challenge.
func (c challenge) nonce(e gm.Engine) string {
	d := c.digest(e)
	return hex.EncodeToString(d[:])
}

// Challenge implements citizen.Logins. It stores nothing: the token is authenticated.
func (s *Service) Challenge(ctx context.Context) (citizen.Challenge, error) {
	return s.newChallenge(ctx, "")
}

func (s *Service) newChallenge(ctx context.Context, records string) (citizen.Challenge, error) {
	if _, err := s.Settings(ctx); err != nil {
		return citizen.Challenge{}, err
	}
	c := challenge{Origin: s.member.Ledger.Origin(), Centre: s.member.Self, Random: local.Nonce(), Records: records}
	c.Expires = s.member.Clock().Add(c.life()).Unix()
	raw := canon.MustMarshal(c)
	return citizen.Challenge{Token: base64.RawURLEncoding.EncodeToString(append(s.mac(raw), raw...)),
		Nonce: c.nonce(s.member.Engine), Expires: c.expires()}, nil
}

func (s *Service) mac(raw []byte) []byte {
	h := hmac.New(s.member.Engine.NewHash, s.challengeKey)
	h.Write(raw)
	return h.Sum(nil)
}

// parseToken accepts only the unexpired challenges of this process, so none can be used again after a restart.
func (s *Service) parseToken(token string) (c challenge, err error) {
	const size = len(gm.Digest{})
	raw, err := base64.RawURLEncoding.DecodeString(token)
	if err != nil || len(raw) < size || !hmac.Equal(raw[:size], s.mac(raw[size:])) {
		return c, refusedAt("", "fault.challenge", "the challenge is unknown", nil)
	}
	if err := canon.Unmarshal(raw[size:], &c); err != nil {
		return c, err
	}
	if !s.member.Clock().Before(c.expires()) {
		return c, refusedAt("", "fault.challenge", "it has expired", nil)
	}
	return c, nil
}

// ToSign implements citizen.Logins.
func (s *Service) ToSign(token string, subject exchange.Subject) ([]byte, error) {
	c, err := s.parseToken(token)
	if err != nil {
		return nil, err
	}
	return c.text(subject), nil
}

// Login implements citizen.Logins.
func (s *Service) Login(ctx context.Context, c citizen.Credentials) (citizen.Login, error) {
	p, err := s.newProof(c)
	if err != nil {
		return citizen.Login{}, err
	}
	who, err := s.verify(ctx, s.member.Self, p)
	if err != nil {
		return citizen.Login{}, err
	}
	fresh, err := s.used.add(p.Challenge.Random, struct{}{}, p.Challenge.expires(), s.member.Clock())
	if err != nil {
		return citizen.Login{}, err
	}
	if !fresh {
		return citizen.Login{}, refusedAt("", "fault.challenge", "its challenge was used before", nil)
	}
	if c.Code == "" {
		s.Visits.begin(p)
	} else if who.Method == citizen.AtCounter && !s.Visits.Active(who) {
		return citizen.Login{}, visitEnded()
	}
	return who, nil
}

// Prepare verifies credentials and returns a code that stands for them at the portal. Like their challenge, it works
// once.
func (s *Service) Prepare(ctx context.Context, c citizen.Credentials) (string, error) {
	p, err := s.newProof(c)
	if err == nil {
		_, err = s.verify(ctx, s.member.Self, p)
	}
	if err != nil {
		return "", err
	}
	s.Visits.begin(p)
	code := rand.Text()
	_, err = s.prepared.add(s.member.Engine.Sum([]byte(code)), p, p.Challenge.expires(), s.member.Clock())
	return code, err
}

func (s *Service) newProof(c citizen.Credentials) (p proof, err error) {
	if prepared, ok := s.prepared.get(s.member.Engine.Sum([]byte(c.Code))); ok {
		return prepared, nil
	}
	if p.Challenge, err = s.parseToken(c.Challenge); err != nil {
		return p, err
	}
	switch p.Method = c.Method; c.Method {
	case citizen.ByOIDC:
		p.IDToken, p.prompted = c.IDToken, c.Prompted
	case citizen.ByKey:
		p.Chain = bytes.Join(c.Chain, nil)
		if p.Signature, err = gm.ParseSignature(c.Signature); err != nil {
			return p, refusedAt("signature", "fault.signature", "the signature cannot be read", err)
		}
	case citizen.AtCounter:
		p.Subject = c.Subject
		for _, o := range c.Officers {
			officer := s.member.OperatorProof(o.Operator, false)
			if officer.Signature, err = gm.ParseSignature(o.Signature); err != nil {
				return p, refusedAt("signature1", "fault.officer_signatures",
					"an officer's signature cannot be read", err)
			}
			p.Officers = append(p.Officers, officer)
		}
	case citizen.InDemo:
		p.Subject = c.Subject
	}
	return p, nil
}
