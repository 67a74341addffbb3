package sdf

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/internal/sdf/wire"
)

var (
	// ErrKeyChanged reports that the device holds other keys at the index than those that were bound.
	ErrKeyChanged = errors.New("the key at this index is not the bound key")
	// ErrPIN reports that the device did not accept a PIN.
	ErrPIN = errors.New("the device did not accept the PIN")

	errBadSignature = errors.New("the signature does not verify with the public key at this index")
	errBadPlaintext = errors.New("the decrypted data is wrong")
)

// Keys are the public keys at one index.
type Keys struct{ Sign, Enc gm.PublicKey }

// A Reporter receives the outcome of each step of a self-test.
type Reporter func(step, detail string, err error)

// session is a process with an open device session. It is not safe for concurrent use.
type session struct {
	*process
	Config
	keys   Keys
	report Reporter // may be nil
}

// step calls a function and, if check is not nil, checks its output.
func (s *session) step(function string, input []byte, check func(output []byte) (detail string, err error)) error {
	var detail string
	output, err := s.call(wire.Request{Function: function, Index: s.Index, Input: input, Algorithm: s.Algorithm,
		Variant: s.Variant})
	if err == nil && check != nil {
		detail, err = check(output)
	}
	if s.report != nil {
		s.report(function, detail, err)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", function, err)
	}
	return nil
}

// open loads the library, opens a session and reads the public keys. It does not use the PIN.
func (s *session) open() error {
	if err := s.step(wire.Load, []byte(s.Library), nil); err != nil {
		return err
	}
	for _, function := range []string{wire.OpenDevice, wire.OpenSession} {
		if err := s.step(function, nil, nil); err != nil {
			return err
		}
	}
	if err := s.exportKey(wire.ExportSignKey, &s.keys.Sign); err != nil {
		return err
	}
	return s.exportKey(wire.ExportEncKey, &s.keys.Enc)
}

func (s *session) exportKey(function string, key *gm.PublicKey) error {
	return s.step(function, nil, func(output []byte) (_ string, err error) {
		if *key, err = parsePublicKey(output); err != nil {
			return "", err
		}
		return key.String(), nil
	})
}

func (s *session) unlock(pin []byte) error {
	if err := s.step(wire.GetAccessRight, pin, nil); err != nil {
		return fmt.Errorf("%w: %w", ErrPIN, err)
	}
	return nil
}

// sign returns only signatures that verify.
func (s *session) sign(msg []byte) (sig gm.Signature, err error) {
	digest, err := gm.MessageDigest(s.keys.Sign, msg)
	if err != nil {
		return sig, err
	}
	err = s.step(wire.Sign, digest[:], func(output []byte) (_ string, err error) {
		if sig, err = parseSignature(output); err == nil && !s.Engine.Verify(s.keys.Sign, msg, sig) {
			err = errBadSignature
		}
		return "", err
	})
	if err != nil {
		return gm.Signature{}, err
	}
	return sig, nil
}

// decrypt compares the plaintext with want, unless want is nil.
func (s *session) decrypt(c ciphertext, want []byte) (plain []byte, err error) {
	err = s.step(wire.Decrypt, c.marshal(), func(output []byte) (string, error) {
		if len(output) != len(c.Data) || want != nil && !bytes.Equal(output, want) {
			return "", errBadPlaintext
		}
		plain = output
		return "", nil
	})
	return plain, err
}

// challenge returns a random value and its encryption to the device's key.
func (s *session) challenge(size int) ([]byte, ciphertext, error) {
	plain := make([]byte, size)
	rand.Read(plain)
	der, err := s.Engine.Encrypt(s.keys.Enc, plain)
	if err != nil {
		return nil, ciphertext{}, err
	}
	c, err := parseCiphertext(der)
	return plain, c, err
}

// testDecryption has the device decrypt a known value of the size of a TLS premaster secret.
func (s *session) testDecryption() error {
	want, c, err := s.challenge(48)
	if err == nil {
		_, err = s.decrypt(c, want)
	}
	return err
}

// SelfTest opens the device, tries the PIN once, and checks a signature and a decryption against the engine. It stops
// at the first failure. The signed message is fixed and has no meaning in any protocol.
func SelfTest(c Config, report Reporter) (Keys, error) {
	pin, err := c.PIN()
	if err != nil {
		return Keys{}, err
	}
	defer clear(pin)
	p, err := start(c)
	if err != nil {
		return Keys{}, err
	}
	defer p.stop()
	s := &session{process: p, Config: c, report: report}
	if err := s.open(); err != nil {
		return Keys{}, err
	}
	if s.keys.Sign == s.keys.Enc {
		return Keys{}, errors.New("the signing and encryption keys are the same; generate two key pairs at this index")
	}
	if err := s.step(wire.GetDeviceInfo, nil, describeDevice); err != nil {
		return Keys{}, err
	}
	if err := s.unlock(pin); err != nil {
		return Keys{}, err
	}
	if _, err := s.sign(gm.Preimage("xinqiao/device-test/v1", nil)); err != nil {
		return Keys{}, err
	}
	if c.Variant == wire.Absent {
		return s.keys, s.testDerivation()
	}
	return s.keys, s.testDecryption()
}
