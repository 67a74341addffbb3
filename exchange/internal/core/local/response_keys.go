package local

import (
	"bytes"
	"crypto/rand"
	"sync"
	"time"

	"xinqiao/crypto/envelope"
	"xinqiao/crypto/gm"
)

// responseKeyLife is how long one content key serves the responses to a requester, and stays in both nodes' memory.
// Wrapping a key with SM2 and unwrapping it costs a twenty-fifth of an exchange. Each response still has its own salt
// and SM4 key.
const responseKeyLife = 10 * time.Second

// responseKeys holds the content keys of recent responses. Its zero value is empty.
type responseKeys struct {
	mu        sync.Mutex
	sealers   map[gm.Digest]*envelope.Sealer // by recipient
	unwrapped map[wrappedKey][]byte
}

type wrappedKey struct {
	opener     gm.Digest
	ciphertext string
}

// SealResponse encrypts a response for its requester.
func (p *Member) SealResponse(to envelope.Recipient, context, response []byte) ([]byte, error) {
	sealer, err := p.responseKeys.sealer(p.Engine, to)
	if err != nil {
		return nil, err
	}
	return sealer.Seal(context, response)
}

// UnsealResponse is Unseal for what SealResponse has encrypted.
func (p *Member) UnsealResponse(context, sealed []byte) ([]byte, error) {
	cached := func(o Opener) envelope.Unwrapper { return responseOpener{o, &p.responseKeys} }
	return p.unsealWith(cached, context, sealed)
}

func (k *responseKeys) sealer(e gm.Engine, to envelope.Recipient) (*envelope.Sealer, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.begin()
	if sealer := k.sealers[to.ID]; sealer != nil {
		return sealer, nil
	}
	sealer, err := envelope.NewSealer(e, rand.Reader, to)
	k.sealers[to.ID] = sealer
	return sealer, err
}

// begin starts a period, unless one is running. All keys are dropped at its end. The caller holds mu.
func (k *responseKeys) begin() {
	if k.sealers != nil {
		return
	}
	k.sealers = map[gm.Digest]*envelope.Sealer{}
	k.unwrapped = map[wrappedKey][]byte{}
	time.AfterFunc(responseKeyLife, func() {
		k.mu.Lock()
		defer k.mu.Unlock()
		k.sealers = nil
		k.unwrapped = nil
	})
}

// A responseOpener unwraps each content key once in a period.
type responseOpener struct {
	Opener
	keys *responseKeys
}

// Unwrap implements envelope.Unwrapper. The caller owns, and clears, what it gets.
func (o responseOpener) Unwrap(ciphertext []byte) ([]byte, error) {
	name := wrappedKey{o.ID, string(ciphertext)}
	o.keys.mu.Lock()
	key := bytes.Clone(o.keys.unwrapped[name])
	o.keys.mu.Unlock()
	if key != nil {
		return key, nil
	}
	key, err := o.Opener.Unwrap(ciphertext) // without the lock, because a device may be slow
	if err != nil {
		return nil, err
	}
	o.keys.mu.Lock()
	defer o.keys.mu.Unlock()
	o.keys.begin()
	o.keys.unwrapped[name] = bytes.Clone(key)
	return key, nil
}
