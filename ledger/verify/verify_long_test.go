//go:build long

package verify

import (
	"bytes"
	"maps"
	"testing"
)

// Whatever byte of a file inside changes, it is not proven, even in an archive
// that is packed anew with the right checksums.
func TestEveryFlippedByteOfAFileInsideIsNotProven(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	files, err := readZip(w.evidence(t))
	if err != nil {
		t.Fatal(err)
	}
	trust := w.trust()
	for name, content := range files {
		stride := 1
		if name == fileManifest {
			stride = 11 // each costs two signatures by the slow engine
		}
		each(t, len(content)/stride, func(n int) {
			i := n * stride
			changed := maps.Clone(files)
			changed[name] = bytes.Clone(content)
			changed[name][i] ^= 1 << (i % 8)
			if r, err := Run(WriteZip(changed), trust, nil); err == nil || r.Proven || reason(err) == "" {
				t.Errorf("%s, byte %d: proven %v, %v", name, i, r.Proven, err)
			}
		})
	}
}

// Whatever byte of the file changes, it is not proven, and never "not a zip".
func TestEveryFlippedByteOfTheFileIsNotProven(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	archive, trust := w.evidence(t), w.trust()
	each(t, len(archive), func(i int) {
		bad := bytes.Clone(archive)
		bad[i] ^= 1 << (i % 8)
		r, err := Run(bad, trust, nil)
		if err == nil || r.Proven || reason(err) == "" || r.Reason != reason(err) {
			t.Errorf("byte %d of %d: proven %v, %v", i, len(archive), r.Proven, err)
		}
	})
}
