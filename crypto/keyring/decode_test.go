package keyring_test

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
)

func TestDecode(t *testing.T) {
	t.Parallel()
	path, passphrase := filepath.Join(t.TempDir(), "keys.xq"), []byte("口令")
	cheap := keyring.Cost{Time: 1, MemoryKiB: 8, Threads: 1}
	created, err := keyring.CreateWithCost(path, passphrase, gm.Emmansun(), cheap)
	if err != nil {
		t.Fatal(err)
	}
	file, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if k, err := keyring.Decode(file, passphrase, gm.Emmansun()); err != nil || k.SignPublic() != created.SignPublic() {
		t.Fatalf("Decode gives another key: %v", err)
	}
	for want, in := range map[error][2][]byte{
		keyring.ErrPassphrase: {file, []byte("other")},
		keyring.ErrDamaged:    {file[:len(file)-1], passphrase},
		keyring.ErrNotKeyring: {[]byte("-----BEGIN CERTIFICATE-----"), passphrase},
	} {
		if _, err := keyring.Decode(in[0], in[1], gm.Emmansun()); !errors.Is(err, want) {
			t.Errorf("got %v, want %v", err, want)
		}
	}
}
