package fileedit

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"
	"time"
)

func TestHalfADeliveryIsNoOwnCopy(t *testing.T) {
	path, copied := filepath.Join(t.TempDir(), "a.csv"), time.Now().Add(-time.Hour)
	write := func(content string, modified time.Time) {
		err := errors.Join(os.WriteFile(path, []byte(content), 0o600), os.Chtimes(path, modified, modified))
		if err != nil {
			t.Fatal(err)
		}
	}
	write("copy", copied)
	sum, err := CopyHashed(io.Discard, path)
	if err := errors.Join(err, os.WriteFile(path+".sm3", MarkedHash(sum, copied), 0o600)); err != nil {
		t.Fatal(err)
	}
	if !IsOwnCopy(path) {
		t.Error("the copy is not recognised")
	}
	for content, modified := range map[string]time.Time{"other content": copied, "copy": copied.Add(time.Minute)} {
		write(content, modified)
		if IsOwnCopy(path) {
			t.Errorf("%q of %v counts as the node's copy", content, modified)
		}
	}
}
