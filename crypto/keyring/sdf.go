//go:build !js

package keyring

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/internal/sdf"
)

// sdfTimeout leaves time to answer a client of the agent after waiting for one call and making another.
const sdfTimeout = 5 * time.Second

// SDF reaches cryptographic devices through their vendors' libraries (GM/T 0018).
type SDF struct {
	Program string        // path of xinqiao-sdf, which loads the library
	Engine  gm.Engine     // checks the device's results
	Timeout time.Duration // for one call of the library; zero means 5 seconds
	Output  io.Writer     // receives what the library prints; nil discards it
	// Report, if set, receives the outcome of each step of Test and Bind.
	Report func(step, detail string, err error)
}

func (s SDF) config(slot Slot) sdf.Config {
	return sdf.Config{Program: s.Program, Library: slot.Library, Index: slot.Index, Engine: s.Engine, Output: s.Output,
		Algorithm: slot.Algorithm, Variant: slot.DecryptVariant,
		Timeout: cmp.Or(s.Timeout, sdfTimeout), PIN: func() ([]byte, error) { return readPIN(slot.PINFile) }}
}

// Test checks that a slot signs and decrypts correctly. It tries the PIN once and changes nothing.
func (s SDF) Test(slot Slot) error {
	_, _, err := s.test(slot)
	return err
}

// test returns the slot with absolute paths, and its keys.
func (s SDF) test(slot Slot) (_ Slot, keys sdf.Keys, err error) {
	if err := slot.checkVariant(); err != nil {
		return slot, keys, err
	}
	for _, path := range []*string{&slot.Library, &slot.PINFile} {
		if *path, err = filepath.Abs(*path); err != nil {
			return slot, keys, err
		}
	}
	keys, err = sdf.SelfTest(s.config(slot), s.Report)
	return slot, keys, err
}

// Attach returns a keyring with the keys of base and, as its newest signing and encryption keys, those of a device
// file. The masters remain those of base. The device need not be reachable yet. Reload reads the file again, and Close
// leaves base open.
func (s SDF) Attach(base *Keyring, file string) (*Keyring, error) {
	return New(base.engine, &sdfDevice{sdf: s, base: base.device, file: file})
}

// CheckDevice logs in to the device that holds the newest keys of a keyring from SDF.Attach, unless a session is open.
// For any other keyring it does nothing.
func (k *Keyring) CheckDevice() error {
	if d, ok := k.device.(*sdfDevice); ok {
		if key, b := d.find(k.view.Load().newest(KindSign).ID); b != nil && key.Kind == KindSign {
			return b.failure(b.slot.Check())
		}
	}
	return nil
}

// sdfDevice is the Device that adds the keys of a device file to another Device.
type sdfDevice struct {
	sdf  SDF
	base Device
	file string

	mu    sync.RWMutex
	slots []*boundSlot // mu protects the slice; its elements do not change
}

type boundSlot struct {
	binding
	list []Key
	slot *sdf.Slot
}

// failure turns every error but that of a ciphertext into ErrUnavailable.
func (b *boundSlot) failure(err error) error {
	if err == nil || errors.Is(err, gm.ErrDecrypt) {
		return err
	}
	return unavailable(fmt.Errorf("key index %d: %w", b.Index, err))
}

// Keys implements Device. It does not call the device.
func (d *sdfDevice) Keys() ([]Key, error) {
	keys, err := d.base.Keys()
	if err != nil {
		return nil, err
	}
	bindings, err := readBindings(d.file)
	if err != nil {
		return nil, err
	}
	if len(keys)+2*len(bindings) > maxKeys {
		return nil, ErrFull
	}
	var bound []Key
	for _, b := range d.replace(bindings) {
		bound = append(bound, b.list...)
	}
	// A software key that was imported into the device is used there.
	keys = slices.DeleteFunc(keys, func(k Key) bool {
		return slices.ContainsFunc(bound, func(b Key) bool { return b.ID == k.ID })
	})
	return append(keys, bound...), nil
}

// replace keeps the sessions of unchanged bindings, and with them the record of rejected PINs.
func (d *sdfDevice) replace(bindings []binding) (slots []*boundSlot) {
	d.mu.Lock()
	unused := slices.Clone(d.slots)
	for _, b := range bindings {
		i := slices.IndexFunc(unused, func(old *boundSlot) bool { return old.Slot == b.Slot && old.keys == b.keys })
		if i < 0 {
			slots = append(slots, &boundSlot{b, b.served(d.sdf.Engine), sdf.NewSlot(d.sdf.config(b.Slot), b.keys)})
			continue
		}
		slots = append(slots, unused[i])
		unused = slices.Delete(unused, i, i+1)
	}
	d.slots = slots
	d.mu.Unlock()
	for _, b := range unused {
		b.slot.Close()
	}
	return slots
}

// Close ends all sessions.
func (d *sdfDevice) Close() error {
	d.replace(nil)
	return nil
}

// find returns a nil slot for a key that is not in a device.
func (d *sdfDevice) find(id ID) (Key, *boundSlot) {
	d.mu.RLock()
	defer d.mu.RUnlock()
	for _, b := range d.slots {
		for _, key := range b.list {
			if key.ID == id {
				return key, b
			}
		}
	}
	return Key{}, nil
}

// Sign implements Device.
func (d *sdfDevice) Sign(id ID, use Use, msg []byte) (gm.Signature, error) {
	key, b := d.find(id)
	if b == nil {
		return d.base.Sign(id, use, msg)
	}
	if key.Kind == KindEnc {
		return gm.Signature{}, fmt.Errorf("%w: a device does not sign with an encryption key", ErrRefused)
	}
	if err := CheckSign(key, use, msg); err != nil {
		return gm.Signature{}, err
	}
	sig, err := b.slot.Sign(msg)
	return sig, b.failure(err)
}

// Decrypt implements Device.
func (d *sdfDevice) Decrypt(id ID, ciphertext []byte) ([]byte, error) {
	key, b := d.find(id)
	if b == nil {
		return d.base.Decrypt(id, ciphertext)
	}
	if key.Kind != KindEnc {
		return nil, fmt.Errorf("%w: decrypt with a key of kind %q", ErrRefused, key.Kind)
	}
	plain, err := b.slot.Decrypt(ciphertext)
	return plain, b.failure(err)
}

// MAC implements Device.
func (d *sdfDevice) MAC(id ID, input []byte) (gm.Digest, error) {
	if key, b := d.find(id); b != nil {
		return gm.Digest{}, CheckMAC(key, input) // refuses
	}
	return d.base.MAC(id, input)
}
