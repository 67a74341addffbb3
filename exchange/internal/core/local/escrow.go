package local

import (
	"cmp"

	"xinqiao/crypto/gm"
)

// escrow keeps the content keys of bodies under the local master key, so that the bodies outlive a lost device.
type escrow struct{ p *Member }

// keep stores a content key that a device has decrypted, if a device protects the master keys too.
func (e escrow) keep(o Opener, ciphertext, key []byte) error {
	masters, isKeyring := e.p.Keys.(interface{ Wrapped() bool })
	private, isHandle := o.Unwrapper.(interface{ InDevice() bool })
	if !isKeyring || !isHandle || !masters.Wrapped() || !private.InDevice() {
		return nil
	}
	if _, err := e.Unwrap(ciphertext); err == nil {
		return nil
	}
	return e.p.escrowed.Put(ciphertext, key)
}

// Unwrap implements envelope.Unwrapper.
func (e escrow) Unwrap(ciphertext []byte) ([]byte, error) {
	key, found, err := e.p.escrowed.Get(ciphertext)
	if !found {
		return nil, cmp.Or(err, gm.ErrDecrypt)
	}
	return key, err
}
