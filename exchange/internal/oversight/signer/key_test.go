package signer

import (
	"errors"
	"testing"
)

func TestCreateKey(t *testing.T) {
	t.Parallel()
	const passphrase = "long enough now"
	for first, want := range map[string]error{"只有六个汉字": errWeak, passphrase + " ": errRepeat} {
		if _, err := CreateKey(first, passphrase); !errors.Is(err, want) {
			t.Errorf("%q: %v, want %v", first, err, want)
		}
	}
	key, err := CreateKey(passphrase, passphrase)
	if err != nil {
		t.Fatal(err)
	}
	if s, err := Unlock(key.File, []byte(passphrase), "localhost"); err != nil || s.Fingerprint != key.Fingerprint {
		t.Errorf("the new file does not unlock to its key: %v", err)
	}
}
