// Package sdftest gives a test a cryptographic device: a small SDF library in C that forwards its calls to the test's
// process, where the keys are and faults can be injected. It needs Linux, the go command and a C compiler.
package sdftest

import (
	"bytes"
	"crypto/rand"
	_ "embed" // the library's source
	"encoding/asn1"
	"encoding/binary"
	"io"
	"math/big"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"xinqiao/crypto/gm"
)

//go:embed testdata/library.c
var source []byte

// PIN unlocks every key of a new Device.
const PIN = "pin-canary-4711"

// A Fault is a return code, or one of the other outcomes below.
type Fault uint32

// The faults. The last five are return codes of GM/T 0018.
const (
	Crash       Fault = 1 // the library aborts its process
	Hang        Fault = 2 // the call never returns
	Corrupt     Fault = 3 // the call succeeds with a wrong result
	CommFail    Fault = 0x01000003
	NoRight     Fault = 0x01000007
	NoKey       Fault = 0x01000008
	KeyOpFailed Fault = 0x0100000C
	WrongPIN    Fault = 0x01000018
)

// A Device is safe for concurrent use.
type Device struct {
	Library string // path of the SDF library
	PINFile string // holds PIN

	mu       sync.Mutex // protects what follows
	keys     map[uint32][2]*gm.PrivateKey
	faults   map[string]Fault
	calls    map[string]int
	sessions []net.Conn
}

// BuildProgram builds xinqiao-sdf as it is shipped, and returns its path in dir.
func BuildProgram(t testing.TB, dir string) string {
	t.Helper()
	path := filepath.Join(dir, "xinqiao-sdf")
	cmd := exec.Command("go", "build", "-o", path, "xinqiao/crypto/internal/sdf/xinqiao-sdf")
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0", "GOEXPERIMENT=")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("build xinqiao-sdf: %v\n%s", err, out)
	}
	return path
}

// New builds the library and starts a device with keys at index 1.
func New(t testing.TB) *Device {
	t.Helper()
	return NewVariant(t, "")
}

// NewVariant is New with a library for a keyring.Slot's DecryptVariant.
func NewVariant(t testing.TB, variant string) *Device {
	t.Helper()
	if _, err := exec.LookPath("cc"); err != nil {
		t.Skip("cc is not installed (Debian: gcc)")
	}
	dir, err := os.MkdirTemp("", "xq-") // a socket's path is short
	check(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	d := &Device{Library: filepath.Join(dir, "libsdf.so"), PINFile: filepath.Join(dir, "pin"),
		keys: map[uint32][2]*gm.PrivateKey{}, faults: map[string]Fault{}, calls: map[string]int{}}
	define := "-DVARIANT_" + strings.ReplaceAll(variant, "-", "_")
	cc := exec.Command("cc", define, "-shared", "-fPIC", "-Wall", "-o", d.Library, "-x", "c", "-")
	cc.Stdin = bytes.NewReader(source)
	if out, err := cc.CombinedOutput(); err != nil {
		t.Fatalf("build the SDF library: %v\n%s", err, out)
	}
	check(t, os.WriteFile(d.PINFile, []byte(PIN+"\n"), 0o600))
	d.Generate(t, 1)
	l, err := net.Listen("unix", filepath.Join(dir, "socket"))
	check(t, err)
	t.Cleanup(func() {
		_ = l.Close()
		d.Restart()
	})
	go func() {
		for c, err := l.Accept(); err == nil; c, err = l.Accept() {
			d.mu.Lock()
			d.sessions = append(d.sessions, c)
			d.mu.Unlock()
			go d.serve(c)
		}
	}()
	return d
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// Generate puts new signing and encryption keys at an index.
func (d *Device) Generate(t testing.TB, index uint32) {
	t.Helper()
	sign, err := gm.GenerateKey(rand.Reader)
	check(t, err)
	enc, err := gm.GenerateKey(rand.Reader)
	check(t, err)
	d.mu.Lock()
	defer d.mu.Unlock()
	d.keys[index] = [2]*gm.PrivateKey{sign, enc}
}

// Inject makes all later calls of an SDF function fail. Zero ends that.
func (d *Device) Inject(function string, f Fault) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.faults[function] = f
}

// Calls counts the calls of an SDF function.
func (d *Device) Calls(function string) int {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.calls[function]
}

// Restart drops all sessions.
func (d *Device) Restart() {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, c := range d.sessions {
		_ = c.Close()
	}
	d.sessions = nil
}

// message is the type of the same name in library.c.
type message struct {
	Function     [40]byte
	Number, Size uint32
	Data         [256]byte
}

func (d *Device) serve(c net.Conn) {
	defer c.Close()
	unlocked := map[uint32]bool{}
	for {
		var m message
		if binary.Read(c, binary.NativeEndian, &m) != nil {
			return
		}
		function := string(bytes.TrimRight(m.Function[:], "\x00"))
		d.mu.Lock()
		d.calls[function]++
		keys, fault := d.keys[m.Number], d.faults[function]
		d.mu.Unlock()
		out, code := answer(function, keys, unlocked, &m)
		switch {
		case fault == Hang:
			_, _ = io.Copy(io.Discard, c)
		case fault == Corrupt && len(out) > 0:
			out[len(out)-1] ^= 1
		case fault != 0:
			code = fault
		}
		m.Number, m.Size = uint32(code), uint32(copy(m.Data[:], out))
		if binary.Write(c, binary.NativeEndian, m) != nil {
			return
		}
	}
}

func answer(function string, keys [2]*gm.PrivateKey, unlocked map[uint32]bool, m *message) ([]byte, Fault) {
	in := m.Data[:m.Size]
	switch {
	case function == "SDF_OpenDevice":
		return nil, 0
	case function == "SDF_Encrypt":
		return encryptBlock(in[:16], in[16:])
	case keys[0] == nil:
		return nil, NoKey
	case function == "SDF_ExportSignPublicKey_ECC":
		return keys[0].Public().Bytes()[1:], 0
	case function == "SDF_ExportEncPublicKey_ECC":
		return keys[1].Public().Bytes()[1:], 0
	case function == "SDF_GetPrivateKeyAccessRight":
		if unlocked[m.Number] = string(in) == PIN; !unlocked[m.Number] {
			return nil, WrongPIN
		}
		return nil, 0
	case !unlocked[m.Number]:
		return nil, NoRight
	case function == "SDF_InternalSign_ECC":
		return signDigest(keys[0], in)
	}
	der, _ := asn1.Marshal(struct { // a failure shows below
		X, Y       *big.Int
		Hash, Data []byte
	}{new(big.Int).SetBytes(in[:32]), new(big.Int).SetBytes(in[32:64]), in[64:96], in[96:]})
	plain, err := gm.Emmansun().Decrypt(keys[1], der)
	if err != nil {
		return nil, KeyOpFailed
	}
	return plain, 0
}

// signDigest follows GB/T 32918.2, without the retries for values that never occur by chance.
func signDigest(key *gm.PrivateKey, digest []byte) ([]byte, Fault) {
	nonce, err := gm.GenerateKey(rand.Reader)
	if err != nil {
		return nil, KeyOpFailed
	}
	number := func(b []byte) *big.Int { return new(big.Int).SetBytes(b) }
	n, d, k := key.Public().Tjfoc().Params().N, number(key.Scalar()), number(nonce.Scalar())
	r := number(digest)
	r.Add(r, number(nonce.Public().Bytes()[1:33])).Mod(r, n)
	s := new(big.Int).ModInverse(new(big.Int).Add(d, big.NewInt(1)), n)
	s.Mul(s, k.Sub(k, d.Mul(d, r))).Mod(s, n)
	return append(r.FillBytes(make([]byte, 32)), s.FillBytes(make([]byte, 32))...), 0
}

// encryptBlock reads an SM4 block from GCM's key stream, which has only those that end in a counter from 2 up.
func encryptBlock(key, block []byte) ([]byte, Fault) {
	counter := int(binary.BigEndian.Uint32(block[gm.NonceSize:]))
	aead, err := gm.Tjfoc().NewAEAD(key)
	if err != nil || counter < 2 || counter > 255 {
		return nil, KeyOpFailed
	}
	stream := aead.Seal(nil, block[:gm.NonceSize], make([]byte, 16*counter), nil)
	return stream[16*(counter-2):][:16], 0
}
