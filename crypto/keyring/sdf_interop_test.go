//go:build e2e && linux

package keyring

import (
	"crypto/rand"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/internal/sdf/wire"
	"xinqiao/crypto/keyring/sdftest"
)

func TestSDFVariants(t *testing.T) {
	t.Parallel()
	s := SDF{Program: sdftest.BuildProgram(t, t.TempDir()), Engine: gm.Emmansun(), Timeout: time.Minute}
	if err := s.Test(Slot{DecryptVariant: "swapped"}); err == nil || !strings.Contains(err.Error(), "algorithm-index") {
		t.Errorf("an unknown variant: %v", err)
	}
	for _, variant := range []string{wire.IndexAlgorithm, wire.AlgorithmIndex, wire.IndexOnly, wire.Absent} {
		t.Run(variant, func(t *testing.T) { testVariant(t, s, variant) })
	}
}

func testVariant(t *testing.T, s SDF, variant string) {
	d := sdftest.NewVariant(t, variant)
	slot := Slot{Library: d.Library, Index: 1, PINFile: d.PINFile}
	if err := s.Test(slot); (err == nil) != (variant == wire.IndexAlgorithm) {
		t.Errorf("with the default variant: %v", err)
	}
	slot.DecryptVariant = variant
	r := bindRig(t, s, slot)
	r.works()
	if r.SignPublic() == r.base.SignPublic() || (r.EncPublic() == r.base.EncPublic()) != (variant == wire.Absent) {
		t.Error("the wrong keys are in the device")
	}

	k, path := create(t)
	recovery := must[*gm.PrivateKey](t)(gm.GenerateKey(rand.Reader))
	before := d.Calls(wire.Decrypt)
	r.want("wrap", s.Wrap(k, r.file, recovery.Public()), nil)
	for _, with := range []Unwrap{{DeviceFile: r.file}, {Recovery: recovery}} {
		must[*Keyring](t)(s.Open(path, passphrase(), with))
	}
	if d.Calls(wire.Decrypt) != before {
		t.Error("wrapping used the vendor's call")
	}

	r.want("write version 3", k.device.(*store).relock(func(l *lock) error {
		public := must[gm.PublicKey](t)(gm.ParsePublicKey(l.wraps[0].Public))
		l.wrappingKey = make([]byte, masterSize)
		l.wraps = []wrap{{Public: public.Bytes(), Ciphertext: must[[]byte](t)(s.Engine.Encrypt(public, l.wrappingKey))}}
		return nil
	}), nil)
	if _, err := s.Open(path, passphrase(), Unwrap{DeviceFile: r.file}); (err != nil) != (variant == wire.Absent) {
		t.Errorf("open version 3: %v", err)
	}
}
