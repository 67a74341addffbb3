package host

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"xinqiao/crypto/gm"
)

func TestEmptyFilesNameTheCause(t *testing.T) {
	t.Parallel()
	empty := filepath.Join(t.TempDir(), LocalFile)
	if err := os.WriteFile(empty, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	_, config := Load(empty)
	_, keys := OpenKeyring(Config{Keyring: empty}, gm.Emmansun())
	for _, err := range []error{config, keys, new(Config).applyLocal(filepath.Dir(empty))} {
		if !errors.Is(err, errEmptyFile) {
			t.Errorf("got %v", err)
		}
	}
}
