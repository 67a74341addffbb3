package gmtest

import (
	"crypto/rand"
	"testing"

	"xinqiao/crypto/gm"
)

func TestMemoize(t *testing.T) {
	key, err := gm.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	var counts gm.Counts
	e, msg := Memoize(gm.Count(gm.Tjfoc(), &counts)), []byte("message")
	sig, err := e.Sign(key, msg)
	if err != nil {
		t.Fatal(err)
	}
	for range 2 {
		if !e.Verify(key.Public(), msg, sig) {
			t.Error("a valid signature is refused")
		}
		if e.Verify(gm.PublicKey{}, msg, sig) || e.Verify(key.Public(), msg[1:], sig) ||
			e.Verify(key.Public(), msg, gm.Signature{1}) {
			t.Error("a verdict is reused for another key, message or signature")
		}
	}
	if got := counts.Verified.Load(); got != 4 {
		t.Errorf("%d verifications, want 4", got)
	}
}
