package maintain

import (
	"crypto/rand"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
)

func TestSucceeds(t *testing.T) {
	t.Parallel()
	private, err := gm.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	key := func(id byte) keyring.Key {
		made := time.Now().Add(time.Duration(id) * time.Hour)
		return keyring.Key{ID: keyring.ID{id}, Kind: keyring.KindSign, Public: private.Public(), Made: made}
	}
	master := keyring.Key{ID: keyring.ID{9}, Kind: keyring.KindName}
	history := [][]keyring.Key{{master, key(1)}, {master, key(1), key(2)}, {master, key(2)}}
	for i, earlier := range history {
		for j, next := range history {
			if got := succeeds(next, earlier); got != (j > i) {
				t.Errorf("state %d succeeds state %d: %t", j, i, got)
			}
		}
	}
	if succeeds([]keyring.Key{key(3)}, history[0]) {
		t.Error("another department's keyring is taken")
	}
}
