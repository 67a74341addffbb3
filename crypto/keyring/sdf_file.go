//go:build !js

package keyring

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/internal/sdf"
	"xinqiao/crypto/internal/sdf/wire"
)

const (
	maxBindings = 16
	maxPIN      = 128
)

// A Slot locates a signing key and an encryption key in a cryptographic device.
type Slot struct {
	Library string `json:"library"` // the vendor's SDF library
	Index   uint32 `json:"index"`
	PINFile string `json:"pin_file"`
	// Algorithm is the value of SGD_SM2_3 in the vendor's header. Zero means 0x00020800.
	Algorithm uint32 `json:"algorithm_id,omitempty"`
	// DecryptVariant names the parameters of the vendor's SDF_InternalDecrypt_ECC between session and ciphertext:
	// "index-algorithm" (the default), "algorithm-index" or "index". With "absent" the device only signs and wraps, and
	// the keyring keeps the encryption key.
	DecryptVariant string `json:"decrypt_variant,omitempty"`
}

func (s Slot) checkVariant() error {
	switch s.DecryptVariant {
	case "", wire.IndexAlgorithm, wire.AlgorithmIndex, wire.IndexOnly, wire.Absent:
		return nil
	}
	return fmt.Errorf("the decrypt variant %q is not index-algorithm, algorithm-index, index or absent",
		s.DecryptVariant)
}

// binding is one entry of a device file. It holds nothing secret.
type binding struct {
	Slot
	Sign  []byte    `json:"sign_public_key"`
	Enc   []byte    `json:"enc_public_key"`
	Bound time.Time `json:"bound"`
	// Keyrings, in the first entry, are the paths of the keyrings that were wrapped or unwrapped with this file.
	Keyrings []string `json:"keyrings,omitempty"`

	keys sdf.Keys // parsed from Sign and Enc
}

func (b binding) describe(engine gm.Engine) []Key {
	return []Key{
		{ID: publicID(engine, KindSign, b.keys.Sign), Kind: KindSign, Public: b.keys.Sign, Made: b.Bound, InDevice: true},
		{ID: publicID(engine, KindEnc, b.keys.Enc), Kind: KindEnc, Public: b.keys.Enc, Made: b.Bound, InDevice: true},
	}
}

// served returns the keys that the binding adds to a keyring.
func (b binding) served(engine gm.Engine) []Key {
	return slices.DeleteFunc(b.describe(engine), func(k Key) bool {
		return k.Kind == KindEnc && b.DecryptVariant == wire.Absent
	})
}

// readOwnFile is readPrivate with errors that do not speak of a keyring.
func readOwnFile(path string) ([]byte, error) {
	b, err := readPrivate(path)
	if errors.Is(err, ErrPermissions) || errors.Is(err, ErrNotFile) || errors.Is(err, ErrDamaged) {
		return nil, fmt.Errorf("%s must be a regular file of at most 64 KiB with mode 0600, owned by this user", path)
	}
	return b, err
}

// readPIN reads a PIN without the byte order mark and line end that editors add. It refuses what would waste one of
// the device's few attempts.
func readPIN(path string) ([]byte, error) {
	b, err := readOwnFile(path)
	if err != nil {
		return nil, fmt.Errorf("read the PIN: %w", err)
	}
	pin := bytes.TrimRight(bytes.TrimPrefix(b, []byte("\uFEFF")), "\r\n")
	if len(pin) == 0 || len(pin) > maxPIN || bytes.ContainsAny(pin, "\x00\r\n") || bytes.HasPrefix(pin, []byte{0xff}) {
		clear(b)
		return nil, fmt.Errorf("read the PIN: %s must hold one line of 1 to %d bytes, not in UTF-16", path, maxPIN)
	}
	return pin, nil
}

// readBindings reads a device file, oldest entry first.
func readBindings(path string) ([]binding, error) {
	file, err := readOwnFile(path)
	if err != nil {
		return nil, fmt.Errorf("read the device file: %w", err)
	}
	list, err := parseBindings(file)
	if err != nil {
		return nil, fmt.Errorf("%s is not a device file of xinqiao keyring device bind: %w", path, err)
	}
	return list, nil
}

func parseBindings(file []byte) (list []binding, err error) {
	if err := json.Unmarshal(bytes.TrimPrefix(file, []byte("\uFEFF")), &list); err != nil {
		return nil, errors.New("it is not a JSON list of keys") // the error could quote a PIN file given by mistake
	}
	if len(list) == 0 || len(list) > maxBindings {
		return nil, fmt.Errorf("it must have 1 to %d entries", maxBindings)
	}
	for i := range list {
		b := &list[i]
		if err := b.checkVariant(); err != nil {
			return nil, err
		}
		var errSign, errEnc error
		b.keys.Sign, errSign = gm.ParsePublicKey(b.Sign)
		b.keys.Enc, errEnc = gm.ParsePublicKey(b.Enc)
		if errSign != nil || errEnc != nil || !filepath.IsAbs(b.Library) || !filepath.IsAbs(b.PINFile) {
			return nil, fmt.Errorf("entry %d needs two public keys and two absolute paths", i+1)
		}
	}
	return list, nil
}

// changeBindings replaces a device file atomically, or creates it.
func changeBindings(path string, change func([]binding) ([]binding, error)) error {
	release, err := lockFolder(filepath.Dir(path))
	if err != nil {
		return err
	}
	defer release()
	list, err := readBindings(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if list, err = change(list); err != nil {
		return err
	}
	file, err := json.MarshalIndent(list, "", "  ")
	if err != nil {
		return err
	}
	return replaceFile(path, append(file, '\n'), nil)
}

// Bind tests a slot and records its public keys in the device file, which is created if missing. Binding the same keys
// again updates their location. Other keys at a bound index are refused until it is unbound.
func (s SDF) Bind(file string, slot Slot, at time.Time) ([]Key, error) {
	slot, keys, err := s.test(slot)
	if err != nil {
		return nil, err
	}
	b := binding{slot, keys.Sign.Bytes(), keys.Enc.Bytes(), at.UTC().Truncate(time.Second), nil, keys}
	err = changeBindings(file, func(list []binding) ([]binding, error) {
		for _, old := range list {
			if old.keys != keys && old.Library == slot.Library && old.Index == slot.Index {
				return nil, fmt.Errorf("index %d: %w; use a free index, or unbind the old keys if they are lost",
					slot.Index, sdf.ErrKeyChanged)
			}
		}
		if i := slices.IndexFunc(list, func(old binding) bool { return old.keys == keys }); i >= 0 {
			list[i].Slot = slot
			b = list[i]
			return list, nil
		}
		if len(list) == maxBindings {
			return nil, fmt.Errorf("%d key pairs are bound already; unbind old ones first", maxBindings)
		}
		return append(list, b), nil
	})
	if err != nil {
		return nil, err
	}
	return b.describe(s.Engine), nil
}

// Unbind removes from a device file the two keys of which one has this ID in hexadecimal, and returns their slot. The
// keys stay in the device. It returns ErrNoKey for an unbound key, ErrLast for the only pair, or ErrWrappingKey.
func (s SDF) Unbind(file, id string) (slot Slot, err error) {
	err = changeBindings(file, func(list []binding) ([]binding, error) {
		i := slices.IndexFunc(list, func(b binding) bool {
			return slices.ContainsFunc(b.describe(s.Engine), func(k Key) bool { return k.ID.String() == id })
		})
		switch {
		case i < 0:
			return nil, fmt.Errorf("%s: %w", file, ErrNoKey)
		case len(list) == 1:
			return nil, ErrLast
		}
		removed, keyrings := list[i], list[0].Keyrings
		slot, list = removed.Slot, slices.Delete(list, i, i+1)
		list[0].Keyrings = keyrings
		return list, s.checkUnbind(keyrings, removed, list)
	})
	return slot, err
}
