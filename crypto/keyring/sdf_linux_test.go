//go:build e2e

package keyring

import (
	"bytes"
	"errors"
	"flag"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/internal/sdf"
	"xinqiao/crypto/internal/sdf/wire"
	"xinqiao/crypto/keyring/sdftest"
)

var (
	sdfLibrary = flag.String("sdf.library", "", "SDF library for TestSDFContract (default: that of package sdftest)")
	sdfIndex   = flag.Uint("sdf.index", 1, "key index for -sdf.library")
	sdfPINFile = flag.String("sdf.pin-file", "", "PIN file for -sdf.library")
)

// rig is a keyring with the keys at one slot.
type rig struct {
	*testing.T
	*Keyring
	sdf    SDF
	slot   Slot
	file   string
	base   *Keyring
	device *sdftest.Device // nil with another library
}

func newRig(t *testing.T, s SDF) *rig {
	t.Helper()
	d := sdftest.New(t)
	r := bindRig(t, s, Slot{Library: d.Library, Index: 1, PINFile: d.PINFile})
	r.device = d
	return r
}

func bindRig(t *testing.T, s SDF, slot Slot) *rig {
	t.Helper()
	r := &rig{T: t, sdf: s, slot: slot, file: filepath.Join(t.TempDir(), "device.json"), base: generate(t)}
	must[[]Key](t)(s.Bind(r.file, slot, noon()))
	r.attach(s)
	return r
}

func (r *rig) attach(s SDF) {
	k := must[*Keyring](r)(s.Attach(r.base, r.file))
	r.Cleanup(func() { _ = k.Close() })
	if err := k.Use(k.SignKeys()[0], k.EncKeys()[0]); err != nil {
		r.Fatal(err)
	}
	r.Keyring = k
}

func (r *rig) sign() error {
	sig, err := r.Sign("xinqiao/frame/v1", nil)
	if err != nil && sig != (gm.Signature{}) {
		r.Error("a failed call returned a signature")
	}
	return err
}

func (r *rig) decrypt() error {
	key := bytes.Repeat([]byte{7}, 16)
	got, err := r.Unwrap(must[[]byte](r)(gm.Emmansun().Encrypt(r.EncPublic(), key)))
	if err == nil && !bytes.Equal(got, key) {
		r.Errorf("decrypted %x", got)
	}
	return err
}

func (r *rig) works() {
	r.Helper()
	if err := errors.Join(r.sign(), r.decrypt()); err != nil {
		r.Fatal(err)
	}
}

func (r *rig) unavailable(err error, cause string) {
	r.Helper()
	if !errors.Is(err, ErrUnavailable) || !strings.Contains(err.Error(), cause) ||
		strings.Contains(err.Error(), sdftest.PIN) {
		r.Errorf("%v, want ErrUnavailable with %q", err, cause)
	}
}

func (r *rig) writePIN(text string) {
	if err := os.WriteFile(r.slot.PINFile, []byte(text), 0o600); err != nil {
		r.Fatal(err)
	}
}

// TestSDFContract runs the contract of a Device against an SDF library, directly and through an agent.
func TestSDFContract(t *testing.T) {
	t.Parallel()
	s := SDF{Program: sdftest.BuildProgram(t, t.TempDir()), Engine: gm.Emmansun(), Timeout: time.Minute}
	var r *rig
	if *sdfLibrary == "" {
		r = newRig(t, s)
	} else {
		r = bindRig(t, s, Slot{Library: *sdfLibrary, Index: uint32(*sdfIndex), PINFile: *sdfPINFile})
	}
	if r.SignPublic() == r.base.SignPublic() || r.EncPublic() == r.base.EncPublic() {
		t.Fatal("the device's keys are not the newest")
	}
	path := socketPath(t)
	serveAgent(t, r.Keyring, quiet(), path)
	for _, k := range []*Keyring{r.Keyring, dialed(t, path)} {
		testDevice(t, k, r.base)
		testFixed(t, k)
	}
	var callers sync.WaitGroup
	for range 4 {
		callers.Go(func() {
			for range 100 { // a few coordinates and scalars begin with a zero byte
				if err := errors.Join(r.sign(), r.decrypt()); err != nil {
					t.Error(err)
				}
			}
		})
	}
	callers.Wait()
}

func TestSDFFaults(t *testing.T) {
	t.Parallel()
	s := SDF{Program: sdftest.BuildProgram(t, t.TempDir()), Engine: gm.Emmansun(), Timeout: time.Minute}
	for name, test := range map[string]func(*rig){
		"wrap":   testWrap,
		"outage": sdfOutage, "hang": sdfHang, "wrong PIN": sdfWrongPIN, "PIN files": sdfPINFiles,
		"another key": sdfAnotherKey, "rotation": sdfRotation, "self-test": sdfSelfTest, "ciphertexts": sdfCiphertexts,
		"algorithm": sdfAlgorithm,
	} {
		t.Run(name, func(t *testing.T) { test(newRig(t, s)) })
	}
}

func sdfOutage(r *rig) {
	r.works()
	r.device.Restart()
	r.works()
	for _, c := range []struct {
		function string
		fault    sdftest.Fault
		use      func() error
		cause    string
	}{
		{wire.OpenDevice, sdftest.CommFail, r.sign, "SDR_COMMFAIL"},
		{wire.GetAccessRight, sdftest.CommFail, r.sign, "SDR_COMMFAIL"},
		{wire.Sign, sdftest.Crash, r.sign, "ended its process"},
		{wire.Sign, sdftest.Corrupt, r.sign, "does not verify"},
		{wire.Sign, 0x02000001, r.sign, "0x02000001"},
		{wire.Decrypt, sdftest.CommFail, r.decrypt, "SDR_COMMFAIL"},
		{wire.Decrypt, sdftest.KeyOpFailed, r.decrypt, "SDR_SKOPERR"}, // also the code for a bad ciphertext
	} {
		r.device.Inject(c.function, c.fault)
		r.device.Restart()
		r.unavailable(c.use(), c.cause)
		if err := r.Reload(); err != nil {
			r.Errorf("list the keys during an outage: %v", err)
		}
		r.device.Inject(c.function, 0)
		r.works()
	}
}

func sdfHang(r *rig) {
	s := r.sdf
	s.Timeout = 2 * time.Second
	r.attach(s)
	r.device.Inject(wire.Sign, sdftest.Hang)
	r.unavailable(r.sign(), "did not return")
	r.device.Inject(wire.Sign, 0)
	r.works()
}

func sdfWrongPIN(r *rig) {
	refusedOnce := func() {
		r.Helper()
		before := r.device.Calls(wire.GetAccessRight)
		for range 3 {
			r.unavailable(r.sign(), "did not accept the PIN")
			r.unavailable(r.CheckDevice(), "did not accept the PIN")
			r.unavailable(r.decrypt(), "did not accept the PIN")
			if err := r.Reload(); err != nil {
				r.Fatal(err)
			}
		}
		if n := r.device.Calls(wire.GetAccessRight) - before; n != 1 {
			r.Errorf("the PIN was tried %d times", n)
		}
	}
	r.writePIN("wrong")
	refusedOnce()
	r.writePIN("wrong too")
	r.device.Inject(wire.GetAccessRight, sdftest.CommFail) // the device may have counted the attempt
	refusedOnce()
	r.device.Inject(wire.GetAccessRight, 0)
	r.writePIN(sdftest.PIN)
	r.works()
	r.device.Inject(wire.GetAccessRight, sdftest.WrongPIN) // the PIN was changed in the device
	r.device.Restart()
	refusedOnce()
}

func sdfPINFiles(r *rig) {
	before := r.device.Calls(wire.GetAccessRight)
	for _, text := range []string{"", "\n", "a\nb", "\xff\xfep\x00i\x00n\x00", strings.Repeat("x", maxPIN+1)} {
		r.writePIN(text)
		r.unavailable(r.sign(), "must hold one line")
	}
	r.writePIN("\uFEFF" + sdftest.PIN + "\r\n")
	for _, mode := range []os.FileMode{0o644, 0o600} {
		if err := os.Chmod(r.slot.PINFile, mode); err != nil {
			r.Fatal(err)
		}
		if mode != 0o600 {
			r.unavailable(r.sign(), "mode 0600")
		}
	}
	if r.device.Calls(wire.GetAccessRight) != before {
		r.Error("a malformed PIN reached the device")
	}
	r.works()
}

func sdfAnotherKey(r *rig) {
	r.works()
	before := r.device.Calls(wire.GetAccessRight)
	r.device.Generate(r, 1)
	r.unavailable(r.sign(), "not the bound key")
	r.unavailable(r.decrypt(), "not the bound key")
	if r.device.Calls(wire.GetAccessRight) != before {
		r.Error("the PIN was tried on another key")
	}
	if _, err := r.sdf.Bind(r.file, r.slot, noon()); !errors.Is(err, sdf.ErrKeyChanged) {
		r.Errorf("bind over a bound index: %v", err)
	}
}

func sdfRotation(r *rig) {
	first := must[[]Key](r)(r.sdf.Bind(r.file, r.slot, noon().Add(time.Hour))) // again
	if _, err := r.sdf.Unbind(r.file, first[0].ID.String()); !errors.Is(err, ErrLast) || !first[0].Made.Equal(noon()) {
		r.Errorf("unbind the only pair, bound at %v: %v", first[0].Made, err)
	}
	r.device.Generate(r, 2)
	r.slot.Index = 2
	second := must[[]Key](r)(r.sdf.Bind(r.file, r.slot, noon()))
	must[gm.PublicKey](r)(r.base.AddSign(noon()))
	if err := r.Reload(); err != nil || r.SignKeys()[0] != second[0].Public || r.SignPublic() != first[0].Public {
		r.Fatalf("after binding index 2: %v", err)
	}
	r.works()
	if _, err := r.sdf.Unbind(r.file, "00"); !errors.Is(err, ErrNoKey) {
		r.Errorf("unbind an unknown key: %v", err)
	}
	must[Slot](r)(r.sdf.Unbind(r.file, first[1].ID.String()))
	if err := r.Reload(); err != nil || !errors.Is(r.sign(), ErrNoKey) {
		r.Errorf("after unbinding index 1: %v", err)
	}
	if err := r.Use(second[0].Public, second[1].Public); err != nil {
		r.Fatal(err)
	}
	if err := os.WriteFile(r.file, []byte(sdftest.PIN), 0o600); err != nil {
		r.Fatal(err)
	}
	if err := r.Reload(); err == nil {
		r.Error("a damaged device file was read")
	}
	r.works()
}

func sdfSelfTest(r *rig) {
	var last string
	r.sdf.Report = func(step, _ string, _ error) { last = step }
	fails := func(slot Slot, step, cause string) {
		r.Helper()
		if err := r.sdf.Test(slot); err == nil || last != step || !strings.Contains(err.Error(), cause) {
			r.Errorf("%v at %s, want %q at %s", err, last, cause, step)
		}
	}
	fails(Slot{r.slot.Library, 9, r.slot.PINFile, 0, ""}, wire.ExportSignKey, "SDR_KEYNOTEXIST 0x01000008")
	fails(Slot{r.file, 1, r.slot.PINFile, 0, ""}, wire.Load, r.file)
	for function, cause := range map[string]string{
		wire.ExportEncKey: "key", wire.Sign: "does not verify", wire.Decrypt: "data is wrong",
	} {
		r.device.Inject(function, sdftest.Corrupt)
		fails(r.slot, function, cause)
		r.device.Inject(function, 0)
	}
	r.writePIN("wrong")
	fails(r.slot, wire.GetAccessRight, "SDR_PRKRERR 0x01000018")
}

func sdfCiphertexts(r *rig) {
	before := r.device.Calls(wire.Decrypt)
	offCurve := must[[]byte](r)(gm.Emmansun().Encrypt(r.EncPublic(), make([]byte, 16)))
	offCurve[20] ^= 1
	for _, bad := range [][]byte{offCurve, must[[]byte](r)(gm.Emmansun().Encrypt(r.EncPublic(), make([]byte, 129)))} {
		if _, err := r.Unwrap(bad); !errors.Is(err, gm.ErrDecrypt) {
			r.Errorf("%d bytes: %v", len(bad), err)
		}
	}
	if r.device.Calls(wire.Decrypt) != before {
		r.Error("an unsafe ciphertext reached the device")
	}
}

func sdfAlgorithm(r *rig) {
	if bytes.Contains(must[[]byte](r)(os.ReadFile(r.file)), []byte("algorithm")) {
		r.Error("the default is written to the device file")
	}
	r.slot.Index = 4 // at which the library expects the other identifier
	r.device.Generate(r, r.slot.Index)
	if err := r.sdf.Test(r.slot); err == nil || !strings.Contains(err.Error(), "SDR_ALGNOTSUPPORT") {
		r.Errorf("with the default: %v", err)
	}
	r.slot.Algorithm = 0x00020400
	bindRig(r.T, r.sdf, r.slot).works()
}
