package attachment

import (
	"archive/zip"
	"bytes"
	"errors"
	"image"
	"image/jpeg"
	"image/png"
	"strings"
	"testing"

	"xinqiao/exchange/internal/supply/source"
)

func TestFileWithoutItsEnd(t *testing.T) {
	t.Parallel()
	var photo, picture, archive bytes.Buffer
	page := image.NewGray(image.Rect(0, 0, 8, 8))
	z := zip.NewWriter(&archive)
	_, err := z.Create("OFD.xml")
	if err = errors.Join(err, z.Close(), jpeg.Encode(&photo, page, nil), png.Encode(&picture, page)); err != nil {
		t.Fatal(err)
	}
	const thumbnail = "\xff\xd8\xff\xe1\x00\x0a\xff\xd8\xff\xda\x00\x00\xff\xd9"
	const revision = "%PDF-1.7\n1 0 obj\n(a)\nendobj\n%%EOF\n2 0 obj"
	for _, c := range []struct {
		file     string
		shortest int // of the cuts
	}{
		{thumbnail + photo.String()[2:], 3}, {picture.String(), 8}, {archive.String(), 4},
		{revision + "\n(b)\nendobj\nstartxref\n9\n%%EOF", len(revision)},
	} {
		media := TypeOf([]byte(c.file))
		check := func(file string) error { return checkEnd(strings.NewReader(file), int64(len(file)), media) }
		for n := c.shortest; n < len(c.file); n++ {
			if err := check(c.file[:n]); !errors.Is(err, source.ErrHeld) {
				t.Errorf("%s, %d of %d bytes: %v", media, n, len(c.file), err)
			}
		}
		if err := check(c.file[:len(c.file)/4] + strings.Repeat("\x00", 99)); !errors.Is(err, source.ErrHeld) {
			t.Errorf("%s, with space reserved for the rest: %v", media, err)
		}
		for _, trailer := range []string{"", "\r\n<script>var obj</script>", strings.Repeat("\x00", searchWindow-1)} {
			if err := check(c.file + trailer); err != nil {
				t.Errorf("%s, with %d trailing bytes: %v", media, len(trailer), err)
			}
		}
	}
}
