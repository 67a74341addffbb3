//go:build !js

package keyring

import (
	"cmp"
	"crypto/rand"
	"errors"
	"io/fs"
	"path/filepath"
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/internal/sdf"
)

// Errors that prevent the loss of a wrapped keyring.
var (
	ErrRecovery    = errors.New("wrapping needs 1 to 8 recovery keys from outside the keyring and the device file")
	ErrWrappingKey = errors.New("no other bound key opens this wrapped keyring")
)

// Unwrap says what opens a wrapped keyring besides its passphrase.
type Unwrap struct {
	DeviceFile string
	Recovery   *gm.PrivateKey // if set, it is used instead of the device
	// Retry, if set, says whether Open tries again after a failure of the device. A rejected PIN is not sent again.
	Retry func(error) bool
}

// Open is the package's Open for a keyring that may be wrapped. It notes a wrapped keyring's path in the device file,
// for Unbind.
func (s SDF) Open(path string, passphrase []byte, with Unwrap) (*Keyring, error) {
	d := &sdfDevice{sdf: s, file: with.DeviceFile}
	unwrap := func(wraps []wrap) ([]byte, error) {
		for _, w := range wraps {
			if with.Recovery != nil && w.isFor(with.Recovery.Public()) {
				return w.openWithKey(s.Engine, with.Recovery)
			}
		}
		if with.Recovery != nil || d.file == "" {
			return nil, ErrWrapped
		}
		return d.unwrap(wraps)
	}
	k, err := open(path, passphrase, s.Engine, unwrap)
	for errors.Is(err, ErrUnavailable) && with.Retry != nil && with.Retry(err) {
		k, err = open(path, passphrase, s.Engine, unwrap)
	}
	if err == nil && with.Recovery == nil && k.Wrapped() {
		_ = noteKeyring(d.file, path) // a read-only device file must not stop the agent
	}
	d.replace(nil)
	return k, err
}

// unwrap decrypts a file's wrapping key with a bound key. Only a failure keeps the slots, which remember rejected PINs.
func (d *sdfDevice) unwrap(wraps []wrap) (key []byte, err error) {
	bindings, err := readBindings(d.file)
	if err != nil {
		return nil, err
	}
	slots := d.replace(bindings)
	for _, w := range wraps {
		if i := slices.IndexFunc(slots, func(b *boundSlot) bool { return w.isFor(b.keys.Enc) }); i >= 0 {
			if key, err = w.openWithDevice(slots[i].slot); err == nil {
				return key, d.Close()
			}
			err = slots[i].failure(err)
		}
	}
	return nil, cmp.Or(err, ErrWrapped)
}

// Wrap seals k's file under its passphrase and a new wrapping key, which is encrypted to the newest key of a device
// file and to the recovery keys. Without any, it keeps the file's recovery keys. The file is replaced only after the
// device has decrypted the wrapping key.
func (s SDF) Wrap(k *Keyring, file string, recovery ...gm.PublicKey) error {
	return k.alter("wrap the keyring", func(st *store) error {
		bindings, err := readBindings(file)
		if err == nil {
			err = noteKeyring(file, st.path)
		}
		if err != nil {
			return err
		}
		online := k.Keys()
		for _, b := range bindings {
			online = append(online, b.describe(s.Engine)...)
		}
		return st.relock(func(l *lock) error {
			to := []wrap{{Public: bindings[len(bindings)-1].keys.Enc.Bytes()}}
			for _, key := range recovery {
				to = append(to, wrap{Public: key.Bytes()})
			}
			if len(recovery) == 0 && len(l.wraps) > 0 {
				to = append(to, l.wraps[1:]...)
			}
			if len(to) < 2 || len(to) > maxWraps ||
				slices.ContainsFunc(online, func(k Key) bool { return wrappedFor(to[1:], k.Public) }) {
				return ErrRecovery
			}
			return s.wrap(l, file, to)
		})
	})
}

// wrap gives l a new wrapping key, and proves that the device decrypts it.
func (s SDF) wrap(l *lock, file string, to []wrap) (err error) {
	sessionKey := make([]byte, gm.SM4KeySize)
	defer clear(sessionKey)
	_, _ = rand.Read(sessionKey) // never fails
	if l.wrappingKey, err = sdf.Derive(s.Engine, sessionKey); err != nil {
		return err
	}
	l.wraps = to
	for i := range to {
		to[i].Session = true
		public, err := gm.ParsePublicKey(to[i].Public)
		if err == nil {
			to[i].Ciphertext, err = s.Engine.Encrypt(public, sessionKey)
		}
		if err != nil {
			return err
		}
	}
	d := &sdfDevice{sdf: s, file: file}
	defer d.Close()
	key, err := d.unwrap(to[:1])
	defer clear(key)
	if err == nil && !gm.Equal(key, l.wrappingKey) {
		return gm.ErrDecrypt
	}
	return err
}

func (w wrap) openWithDevice(slot *sdf.Slot) ([]byte, error) {
	if w.Session {
		return slot.Derive(w.Ciphertext)
	}
	return slot.Decrypt(w.Ciphertext)
}

func (w wrap) openWithKey(engine gm.Engine, key *gm.PrivateKey) ([]byte, error) {
	plain, err := engine.Decrypt(key, w.Ciphertext)
	if err != nil || !w.Session {
		return plain, err
	}
	defer clear(plain)
	return sdf.Derive(engine, plain)
}

func (w wrap) isFor(key gm.PublicKey) bool {
	return !key.IsZero() && slices.Equal(w.Public, key.Bytes())
}

func wrappedFor(wraps []wrap, key gm.PublicKey) bool {
	return slices.ContainsFunc(wraps, func(w wrap) bool { return w.isFor(key) })
}

// noteKeyring adds a keyring to those that depend on a device file.
func noteKeyring(file, keyring string) error {
	return changeBindings(file, func(list []binding) ([]binding, error) {
		path, err := filepath.Abs(keyring)
		if len(list) > 0 && !slices.Contains(list[0].Keyrings, path) {
			list[0].Keyrings = append(list[0].Keyrings, path)
		}
		return list, err
	})
}

// checkUnbind refuses to remove the last binding that opens one of the keyrings.
func (s SDF) checkUnbind(keyrings []string, removed binding, rest []binding) error {
	for _, path := range keyrings {
		var h header
		file, err := readPrivate(path)
		if err == nil {
			_, h, err = parse(s.Engine, file)
		}
		opens := func(b binding) bool { return wrappedFor(h.Wraps, b.keys.Enc) }
		if opens(removed) && !slices.ContainsFunc(rest, opens) {
			err = ErrWrappingKey
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return &fs.PathError{Op: "check keyring", Path: path, Err: err}
		}
	}
	return nil
}
