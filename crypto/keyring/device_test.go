package keyring

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"xinqiao/crypto/gm"
)

// serveAgent serves k at a socket until the test, or stop, ends it.
func serveAgent(t testing.TB, k *Keyring, log *slog.Logger, path string) (a *Agent, stop func()) {
	t.Helper()
	l, err := Listen(path)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	a = NewAgent(k, log)
	done := make(chan error, 1)
	go func() { done <- a.Serve(ctx, l) }()
	stop = sync.OnceFunc(func() {
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
	t.Cleanup(stop)
	return a, stop
}

// socketPath returns a path that is short enough for a socket.
func socketPath(t testing.TB) string {
	t.Helper()
	dir, err := os.MkdirTemp("", "xq-")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	return filepath.Join(dir, "run", "agent.sock")
}

func dialed(t testing.TB, path string) *Keyring {
	t.Helper()
	d, err := Dial(path)
	if err != nil {
		t.Fatal(err)
	}
	k, err := New(gm.Emmansun(), d)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = k.Close() })
	return k
}

func quiet() *slog.Logger { return slog.New(slog.DiscardHandler) }

// TestEveryDevice holds the software store and an agent in front of it to one contract, with the same keys on both:
// what one signs, seals and tags is what the other does. TestSDFContract adds a device.
func TestEveryDevice(t *testing.T) {
	t.Parallel()
	k, _ := create(t)
	must[gm.PublicKey](t)(k.AddSign(noon()))
	must[gm.PublicKey](t)(k.AddEnc(noon()))
	if err := errors.Join(k.AddTag("2026-12", noon()), k.AddLocal(noon())); err != nil {
		t.Fatal(err)
	}
	path := socketPath(t)
	serveAgent(t, k, quiet(), path)
	for name, got := range map[string]*Keyring{"software": k, "agent": dialed(t, path)} {
		t.Run(name, func(t *testing.T) { testDevice(t, got, k) })
	}
}

func testDevice(t *testing.T, k, reference *Keyring) {
	for _, pub := range append(reference.SignKeys(), k.SignKeys()[0]) {
		h, ok := k.SignerOf(pub)
		if !ok {
			t.Fatalf("it does not hold %s", pub)
		}
		for _, body := range [][]byte{nil, []byte("body"), make([]byte, 100<<10)} {
			sig, err := h.Sign("xinqiao/frame/v1", body)
			if err != nil || gm.VerifyBoth(gm.Emmansun(), gm.Tjfoc(), pub, gm.Preimage("xinqiao/frame/v1", body), sig) != gm.AgreeValid {
				t.Errorf("signature of %d bytes: %v", len(body), err)
			}
		}
		der, err := h.TLSSigner().Sign(nil, []byte("handshake"), nil)
		if err != nil {
			t.Fatal(err)
		}
		sig, err := gm.ParseSignature(der)
		if err != nil || !gm.Tjfoc().Verify(pub, []byte("handshake"), sig) {
			t.Errorf("handshake: %v", err)
		}
	}
	for _, pub := range append(reference.EncKeys(), k.EncKeys()[0]) {
		h, ok := k.DecrypterOf(pub)
		if !ok {
			t.Fatalf("it does not hold %s", pub)
		}
		sealed := must[[]byte](t)(gm.Tjfoc().Encrypt(pub, []byte("content key")))
		if got, err := h.Unwrap(sealed); err != nil || string(got) != "content key" {
			t.Errorf("unwrap: %q, %v", got, err)
		}
		sealed[len(sealed)-1] ^= 1
		for _, bad := range [][]byte{nil, {0x30}, sealed, make([]byte, maxMessage+1)} {
			if got, err := h.Unwrap(bad); !errors.Is(err, gm.ErrDecrypt) || got != nil {
				t.Errorf("unwrap %d bad bytes: %v", len(bad), err)
			}
		}
	}
	for _, epoch := range []string{"2026-11", "2026-12 denied"} {
		if tagOf(t, k, epoch, "x") != tagOf(t, reference, epoch, "x") {
			t.Errorf("epoch %q: another tag than the software gives", epoch)
		}
	}
	if nameOf(t, k, "p", []byte("x")) != nameOf(t, reference, "p", []byte("x")) {
		t.Error("another local tag than the software gives")
	}
	sealed := must[[]byte](t)(k.SealLocal("p", []byte("aad"), []byte("plain")))
	if got, err := reference.OpenLocal("p", []byte("aad"), sealed); err != nil || string(got) != "plain" {
		t.Errorf("what it seals does not open: %q, %v", got, err)
	}
	testRefusals(t, k)
}

// testRefusals puts to a device what no caller of a Keyring can, as a process
// that was taken over would.
func testRefusals(t *testing.T, k *Keyring) {
	object, empty := gm.Preimage("xinqiao/frame/v1", []byte("body")), gm.Preimage("", []byte("body"))
	byKind := map[Kind]ID{}
	for _, key := range k.Keys() {
		byKind[key.Kind] = key.ID
	}
	for name, c := range map[string]struct {
		kind Kind
		use  Use
		msg  []byte
	}{
		"an object without a domain":     {KindSign, UseObject, empty},
		"what is no object":              {KindSign, UseObject, []byte("free text")},
		"a preimage that ends early":     {KindSign, UseObject, []byte("SM-1\x00domain")},
		"an object in a handshake":       {KindSign, UseHandshake, object},
		"an empty domain in a handshake": {KindSign, UseHandshake, empty},
		"a request with a signing key":   {KindSign, UseRequest, []byte("x")},
		"a use that is none":             {KindSign, 0, object},
		"an object, encryption key":      {KindEnc, UseObject, object},
		"a handshake, encryption key":    {KindEnc, UseHandshake, []byte("x")},
		"no request, encryption key":     {KindEnc, UseRequest, object},
		"an object, master":              {KindTag, UseObject, object},
		"endless":                        {KindSign, UseObject, append(bytes.Clone(object), make([]byte, maxMessage)...)},
	} {
		if sig, err := k.device.Sign(byKind[c.kind], c.use, c.msg); !errors.Is(err, ErrRefused) || sig != (gm.Signature{}) {
			t.Errorf("%s: %v", name, err)
		}
	}
	for name, c := range map[string]struct {
		kind  Kind
		input []byte
	}{
		"a free input":        {KindTag, []byte("x")},
		"another's domain":    {KindTag, macInput(KindLocal, []byte("x"))},
		"the id's domain":     {KindLocal, gm.Preimage(idDomain, []byte{byte(KindLocal)})},
		"under a signing key": {KindSign, macInput(KindTag, []byte("x"))},
		"endless":             {KindName, macInput(KindName, make([]byte, maxMessage))},
	} {
		if d, err := k.device.MAC(byKind[c.kind], c.input); !errors.Is(err, ErrRefused) || d != (gm.Digest{}) {
			t.Errorf("mac of %s: %v", name, err)
		}
	}
	if _, err := k.device.Decrypt(byKind[KindSign], nil); !errors.Is(err, ErrRefused) {
		t.Errorf("a signing key decrypts: %v", err)
	}
	_, errSign := k.device.Sign(ID{1}, UseObject, object)
	_, errDecrypt := k.device.Decrypt(ID{1}, nil)
	_, errMAC := k.device.MAC(ID{1}, macInput(KindTag))
	for _, err := range []error{errSign, errDecrypt, errMAC} {
		if !errors.Is(err, ErrNoKey) {
			t.Errorf("a key that is not held: %v", err)
		}
	}
}

// TestKeysAreMadeWhereTheyAreHeld: through an agent nobody makes,
// retires or re-seals a key.
func TestKeysAreMadeWhereTheyAreHeld(t *testing.T) {
	t.Parallel()
	soft, _ := create(t)
	path := socketPath(t)
	serveAgent(t, soft, quiet(), path)
	testFixed(t, dialed(t, path))
}

func testFixed(t *testing.T, k *Keyring) {
	_, errSign := k.AddSign(noon())
	_, errEnc := k.AddEnc(noon())
	_, errEnveloped := k.AddEnveloped(nil, noon())
	for _, err := range []error{errSign, errEnc, errEnveloped, k.AddTag("2027-01", noon()), k.AddLocal(noon()),
		k.Retire(k.SignPublic()), k.Rekey(passphrase(), cheap())} {
		if !errors.Is(err, errFixed) {
			t.Error(err)
		}
	}
}
