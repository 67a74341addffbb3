package sdf

import (
	"bytes"
	"cmp"
	"errors"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/internal/sdf/wire"
)

const blockSize = 16

// Derive returns the secret of a session key: the SM4 encryption of the block with the value 2. The standard's calls
// never reveal a session key, but they can compute this. Engines offer SM4 only as GCM, whose key stream under a zero
// nonce begins with that block.
func Derive(engine gm.Engine, sessionKey []byte) ([]byte, error) {
	aead, err := engine.NewAEAD(sessionKey)
	if err != nil {
		return nil, err
	}
	return aead.Seal(nil, make([]byte, gm.NonceSize), make([]byte, blockSize), nil)[:blockSize], nil
}

// Derive returns the secret of a session key that is encrypted to the device. It uses the standard's calls, and the
// vendor's decryption only if those fail, as they do in libraries that number SM4 differently.
func (s *Slot) Derive(der []byte) (secret []byte, err error) {
	c, err := parseCiphertext(der)
	if err != nil {
		return nil, err
	}
	if err := s.Check(); err != nil {
		return nil, err
	}
	err = s.use(func(open *session) (err error) {
		if err = open.testDerivation(); err == nil {
			secret, err = open.derive(c, nil)
		}
		return err
	})
	if err == nil || s.config.Variant == wire.Absent {
		return secret, err
	}
	key, errDecrypt := s.Decrypt(der)
	if errDecrypt != nil {
		return nil, errors.Join(err, errDecrypt)
	}
	defer clear(key)
	return Derive(s.config.Engine, key)
}

// derive compares the secret with want, unless want is nil.
func (s *session) derive(c ciphertext, want []byte) (secret []byte, err error) {
	if err := s.step(wire.ImportKey, c.marshal(), nil); err != nil {
		return nil, err
	}
	err = s.step(wire.Encrypt, []byte{blockSize - 1: 2}, func(output []byte) (string, error) {
		if len(output) < blockSize || !bytes.HasPrefix(output, want) {
			return "", errors.New("the encrypted data is wrong")
		}
		secret = output[:blockSize]
		return "", nil
	})
	return secret, cmp.Or(err, s.step(wire.DestroyKey, nil, nil))
}

func (s *session) testDerivation() error {
	key, c, err := s.challenge(gm.SM4KeySize)
	if err != nil {
		return err
	}
	want, err := Derive(s.Engine, key)
	if err == nil {
		_, err = s.derive(c, want)
	}
	return err
}
