package local

import (
	"bytes"
	"crypto/rand"
	"errors"
	"sync"

	"xinqiao/crypto/envelope"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
)

// BodyKey names a body: ids are unique to their author only.
func BodyKey(author exchange.Dept, entry ledger.ID) []byte { return append(entry[:], author...) }

// SealBody seals the detail of an entry to holder, requester and authority. One
// wrapped key serves all bodies of a pair and epoch.
func (p *Member) SealBody(requester exchange.Dept, encCert []byte, epoch string, entry ledger.ID, raw []byte) ([]byte, error) {
	own, err := p.ownRecipient()
	if err != nil {
		return nil, err
	}
	authority, err := p.AuthorityRecipient()
	if err != nil {
		return nil, err
	}
	name := string(requester) + "\x00" + epoch + "\x00" + string(own.ID[:]) + string(authority.ID[:]) + string(encCert)
	p.mu.Lock()
	sealer := p.sealers[name]
	p.mu.Unlock()
	if sealer == nil {
		to := []envelope.Recipient{own, authority}
		// A requester without a certificate in force was refused; the others can read why.
		if len(encCert) > 0 {
			if r, err := p.Recipient(requester, encCert); err == nil {
				to = append(to, r)
			} else {
				p.Log.Warn("failed to encrypt an entry's detail for the requester", "requester", string(requester),
					"err", err)
			}
		}
		if sealer, err = envelope.NewSealer(p.Engine, rand.Reader, to...); err != nil {
			return nil, err
		}
		p.mu.Lock()
		p.sealers[name] = sealer
		p.mu.Unlock()
	}
	return sealer.Seal(ledger.BodyContext(entry), raw)
}

// SealedBody returns a sealed body that this node holds and may give out: one that was
// erased may be here for a moment more.
func (p *Member) SealedBody(author exchange.Dept, entry ledger.ID) (sealed []byte, ok bool, err error) {
	sealed, _, err = p.Bodies.Get(BodyKey(author, entry))
	if err != nil || len(sealed) == 0 {
		return nil, false, err
	}
	_, gone, err := p.Ledger.Erased(author, entry)
	return sealed, err == nil && !gone, err
}

// UnsealBody decrypts and decodes a body. It also returns the plaintext and its commitment.
func (p *Member) UnsealBody(entry ledger.ID, sealed []byte) (ledger.Body, []byte, gm.Digest, error) {
	raw, err := p.RawBody(entry, sealed)
	if err != nil {
		return ledger.Body{}, nil, gm.Digest{}, err
	}
	d, commitment, err := ledger.DecodeBody(p.Engine, raw)
	return d, raw, commitment, err
}

// RawBody decrypts a body.
func (p *Member) RawBody(entry ledger.ID, sealed []byte) ([]byte, error) {
	cached := func(o Opener) envelope.Unwrapper { return remembered{o, &p.bodyKeys, escrow{p}} }
	raw, err := p.unsealWith(cached, ledger.BodyContext(entry), sealed)
	if errors.Is(err, envelope.ErrNotRecipient) {
		if raw, err := envelope.OpenAny(p.Engine, escrow{p}, ledger.BodyContext(entry), sealed); err == nil {
			return raw, nil
		}
	}
	return raw, err
}

// Body returns the exact bytes of an entry's body for evidence: they open the
// entry's commitment. Only a party holds them.
func (p *Member) Body(author exchange.Dept, entry ledger.ID) ([]byte, bool, error) {
	sealed, ok, err := p.SealedBody(author, entry)
	if err != nil || !ok {
		return nil, false, err
	}
	_, raw, _, err := p.UnsealBody(entry, sealed)
	return raw, err == nil, err
}

// Gap says why a past decision cannot be judged again. The zero Gap is none.
type Gap string

// The gaps.
const (
	GapUnread   Gap = "unread"
	GapErased   Gap = "erased"
	GapAbsent   Gap = "absent"
	GapAltered  Gap = "altered"
	GapWithheld Gap = "withheld"
	GapFacts    Gap = "facts"
	GapCounted  Gap = "counted"
)

// Describe tells a person about decisions with the gap.
func (g Gap) Describe() string {
	return map[Gap]string{
		GapUnread:   "refused before any rule was evaluated",
		GapErased:   "the detail was erased",
		GapAbsent:   "this node has no detail",
		GapAltered:  "the detail cannot be decrypted or does not match the ledger's commitment",
		GapWithheld: "permitted by the rules, but the holder had no data that it could disclose",
		GapFacts:    "the remaining decision inputs do not reproduce the decision",
		GapCounted:  "denied beyond a quota and only counted",
	}[g]
}

// BodyOf returns the detail of an access, held against the entry.
func (p *Member) BodyOf(e ledger.Entry) (body ledger.Body, gap Gap, err error) {
	sealed, ok, err := p.SealedBody(e.Author, e.ID)
	if err != nil {
		return body, gap, err
	}
	if !ok {
		if _, gone, err := p.Ledger.Erased(e.Author, e.ID); gone || err != nil {
			return body, GapErased, err
		}
		return body, GapAbsent, nil
	}
	body, _, commitment, err := p.UnsealBody(e.ID, sealed)
	if exchange.Is(err, exchange.Unavailable) {
		return body, gap, err // the keys are away
	}
	if err != nil || commitment != e.Access.Body {
		return body, GapAltered, nil
	}
	return body, "", nil
}

// bodyKeys remembers content keys by their wrapped form: one serves all bodies of a pair and
// epoch, so that to unwrap it for each would cost more than the rest of reading a body. Who seals
// them has such a key in memory as well. It is safe for concurrent use.
type bodyKeys struct {
	mu  sync.Mutex
	all map[string][]byte
}

// maxBodyKeys bounds the memory; then they are unwrapped again.
const maxBodyKeys = 1024

type remembered struct {
	Opener
	keys   *bodyKeys
	escrow escrow
}

// Unwrap implements envelope.Unwrapper. The caller owns, and clears, what it gets.
func (r remembered) Unwrap(ciphertext []byte) ([]byte, error) {
	r.keys.mu.Lock()
	key := bytes.Clone(r.keys.all[string(ciphertext)])
	r.keys.mu.Unlock()
	if key != nil {
		return key, nil
	}
	key, err := r.Unwrapper.Unwrap(ciphertext)
	if err != nil || r.escrow.keep(r.Opener, ciphertext, key) != nil {
		return key, err // not cached, so the next use stores it; a standby cannot write
	}
	r.keys.mu.Lock()
	defer r.keys.mu.Unlock()
	if r.keys.all == nil || len(r.keys.all) >= maxBodyKeys {
		r.keys.all = map[string][]byte{}
	}
	r.keys.all[string(ciphertext)] = bytes.Clone(key)
	return key, nil
}
