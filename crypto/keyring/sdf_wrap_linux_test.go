//go:build e2e

package keyring

import (
	"bytes"
	"crypto/rand"
	"errors"
	"os"
	"path/filepath"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring/sdftest"
)

func (r *rig) want(what string, err, want error) {
	r.Helper()
	if !errors.Is(err, want) {
		r.Fatalf("%s: %v, want %v", what, err, want)
	}
}

func testWrap(r *rig) {
	k, path := create(r.T)
	s, device, tag := r.sdf, Unwrap{DeviceFile: r.file}, tagOf(r, k, "2026-12", "someone")
	recovery := must[*gm.PrivateKey](r)(gm.GenerateKey(rand.Reader))
	content := func() []byte { return must[[]byte](r)(os.ReadFile(path)) }
	opens := func(with Unwrap) error {
		opened, err := s.Open(path, passphrase(), with)
		if err == nil && (!opened.Wrapped() || tagOf(r, opened, "2026-12", "someone") != tag) {
			r.Error("the keyring is not wrapped, or has another tag key")
		}
		return err
	}
	agent, before := must[*Keyring](r)(s.Open(path, passphrase(), device)), content()

	for _, keys := range [][]gm.PublicKey{nil, {k.EncPublic()}, {r.EncPublic()}, {r.SignPublic()}} {
		r.want("no way back", s.Wrap(k, r.file, keys...), ErrRecovery)
	}
	for _, fault := range []sdftest.Fault{sdftest.Corrupt, sdftest.CommFail} {
		r.device.Inject("SDF_InternalDecrypt_ECC", fault)
		r.device.Inject("SDF_ImportKeyWithISK_ECC", fault)
		if s.Wrap(k, r.file, recovery.Public()) == nil || !bytes.Equal(content(), before) {
			r.Fatalf("wrapped despite the fault %#x", fault)
		}
	}
	r.device.Inject("SDF_InternalDecrypt_ECC", 0)
	r.want("wrap with the vendor's call alone", s.Wrap(k, r.file, recovery.Public()), nil)
	r.device.Inject("SDF_ImportKeyWithISK_ECC", 0)
	r.want("rotate in a process that opened the file earlier", agent.AddLocal(noon()), nil)
	r.want("passphrase alone", opens(Unwrap{}), ErrWrapped)
	r.want("change the passphrase", k.Rekey(passphrase(), cheap()), nil)
	r.want("new passphrase alone", opens(Unwrap{}), ErrWrapped)
	_, err := s.Open(path, []byte("wrong"), device)
	r.want("device alone", err, ErrPassphrase)
	stranger := must[*gm.PrivateKey](r)(gm.GenerateKey(rand.Reader))
	r.want("another recovery key", opens(Unwrap{Recovery: stranger}), ErrWrapped)
	if files, _ := os.ReadDir(filepath.Dir(path)); len(files) != 1 {
		r.Errorf("beside the keyring: %v", files)
	}

	r.writePIN("wrong")
	logins, tries := r.device.Calls("SDF_GetPrivateKeyAccessRight"), 0
	r.want("wait for the right PIN", opens(Unwrap{DeviceFile: r.file, Retry: func(error) bool {
		if tries++; tries == 3 {
			r.writePIN(sdftest.PIN)
		}
		return tries <= 3
	}}), nil)
	if n := r.device.Calls("SDF_GetPrivateKeyAccessRight") - logins; n != 2 {
		r.Errorf("%d logins, want one with each PIN", n)
	}

	// A standby binds the same keys in its own device file, and never wraps.
	standby, next := filepath.Join(r.TempDir(), "device.json"), r.slot
	first := must[[]Key](r)(s.Bind(standby, r.slot, noon()))[0].ID.String()
	r.want("standby", opens(Unwrap{DeviceFile: standby}), nil)
	next.Index = 2
	r.device.Generate(r, 2)
	for _, file := range []string{r.file, standby} {
		must[[]Key](r)(s.Bind(file, next, noon()))
		_, err = s.Unbind(file, first)
		r.want("unbind the wrapping key", err, ErrWrappingKey)
	}
	earlier := k.device.(*store).lock.wrappingKey
	r.want("wrap again", s.Wrap(k, r.file), nil)
	must[Slot](r)(s.Unbind(r.file, first))
	r.want("new device key, old recovery key", errors.Join(opens(device), opens(Unwrap{Recovery: recovery})), nil)
	_, err = open(path, passphrase(), s.Engine, func([]wrap) ([]byte, error) { return earlier, nil })
	r.want("the earlier wrapping key", err, ErrDamaged)

	spare := newRig(r.T, s)
	r.want("another device", opens(Unwrap{DeviceFile: spare.file}), ErrWrapped)
	r.want("recover by that device", s.Wrap(k, r.file, spare.EncPublic()), nil)
	r.want("recovery device", opens(Unwrap{DeviceFile: spare.file}), nil)
	r.want("replaced recovery key", opens(Unwrap{Recovery: recovery}), ErrWrapped)
}
