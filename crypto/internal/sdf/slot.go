// Package sdf signs and decrypts with SM2 keys in a cryptographic device (GM/T 0018). The vendor's library runs in a
// child process, xinqiao-sdf, which is replaced after any failure.
package sdf

import (
	"errors"
	"fmt"
	"io"
	"sync/atomic"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/internal/sdf/wire"
)

// Config locates the keys at one index of a device.
type Config struct {
	Program string // path of xinqiao-sdf
	Library string // absolute path
	Index   uint32
	PIN     func() ([]byte, error) // called for each login; the result is cleared
	Timeout time.Duration          // for one call, and for the wait for earlier calls
	Engine  gm.Engine              // checks the device's results
	Output  io.Writer              // receives what the library prints; nil discards it

	Algorithm uint32 // as in wire.Request
	Variant   string // likewise
}

// A Slot uses the signing and encryption keys at one index, one call at a time. It connects on first use and after each
// failure. It is safe for concurrent use.
type Slot struct {
	config   Config
	keys     Keys
	timeouts atomic.Uint64

	turn     chan struct{} // held during a call; protects what follows
	session  *session
	closed   bool
	accepted gm.Digest // hash of the last PIN that worked
	rejected gm.Digest // hash of the last PIN that must not be tried again
}

// NewSlot returns the slot that must hold these keys.
func NewSlot(c Config, keys Keys) *Slot {
	return &Slot{config: c, keys: keys, turn: make(chan struct{}, 1)}
}

// Check logs in unless a session is open.
func (s *Slot) Check() error { return s.use(func(*session) error { return nil }) }

// Sign signs msg under gm.DefaultUID.
func (s *Slot) Sign(msg []byte) (sig gm.Signature, err error) {
	err = s.use(func(open *session) (err error) {
		sig, err = open.sign(msg)
		return err
	})
	return sig, err
}

// Decrypt decrypts a ciphertext in the form of GM/T 0009. It returns gm.ErrDecrypt only if the ciphertext is at fault.
func (s *Slot) Decrypt(der []byte) (plain []byte, err error) {
	if s.config.Variant == wire.Absent {
		return nil, errors.New("this needs SDF_InternalDecrypt_ECC, and the device is bound without it")
	}
	c, err := parseCiphertext(der)
	if err != nil {
		return nil, err
	}
	err = s.use(func(open *session) (err error) {
		if plain, err = open.decrypt(c, nil); !isRefusal(err) {
			return err
		}
		// Vendors use the same codes for a bad ciphertext and a failing device. A known ciphertext tells them apart.
		if err := open.testDecryption(); err != nil {
			return err
		}
		if plain, err = open.decrypt(c, nil); isRefusal(err) {
			return gm.ErrDecrypt
		}
		return err
	})
	return plain, err
}

// isRefusal reports whether the device was reached and returned an error code.
func isRefusal(err error) bool {
	var code Code
	return errors.As(err, &code) && !code.outage()
}

// Close ends the session. Later calls fail.
func (s *Slot) Close() {
	s.turn <- struct{}{}
	defer func() { <-s.turn }()
	s.closed = true
	s.disconnect()
}

func (s *Slot) use(fn func(*session) error) error {
	timeouts := s.timeouts.Load()
	select {
	case s.turn <- struct{}{}:
		defer func() { <-s.turn }()
	case <-time.After(s.config.Timeout):
		return errors.New("the device is busy")
	}
	switch {
	case s.closed:
		return errors.New("the key is no longer bound")
	case s.timeouts.Load() != timeouts: // so that a queue does not wait for one timeout after another
		return errors.New("the previous call did not return")
	}
	reused := s.session != nil
	err := s.attempt(fn)
	if reused && s.session == nil && !errors.Is(err, errTimeout) {
		err = s.attempt(fn) // devices drop idle sessions, and all sessions when they restart
	}
	if errors.Is(err, errTimeout) {
		s.timeouts.Add(1)
	}
	return err
}

// attempt leaves no session after a failure of the device.
func (s *Slot) attempt(fn func(*session) error) (err error) {
	if s.session == nil {
		err = s.connect()
	}
	if err == nil {
		err = fn(s.session)
	}
	if err != nil && !errors.Is(err, gm.ErrDecrypt) {
		s.disconnect()
	}
	return err
}

func (s *Slot) connect() error {
	pin, err := s.config.PIN()
	if err != nil {
		return err
	}
	defer clear(pin)
	hash := s.config.Engine.Sum(pin)
	if hash == s.rejected {
		return fmt.Errorf("%w; it is not tried again until the PIN file changes or the agent restarts", ErrPIN)
	}
	p, err := start(s.config)
	if err != nil {
		return err
	}
	s.session = &session{process: p, Config: s.config}
	if err := s.session.open(); err != nil {
		return err
	}
	if s.session.keys != s.keys {
		return ErrKeyChanged
	}
	// Devices lock after a few wrong PINs. Only a PIN that has worked is tried again, and only after an outage.
	if err = s.session.unlock(pin); err == nil {
		s.accepted, s.rejected = hash, gm.Digest{}
	} else if hash != s.accepted || isRefusal(err) {
		s.rejected = hash
	}
	return err
}

func (s *Slot) disconnect() {
	if s.session != nil {
		s.session.stop()
		s.session = nil
	}
}
