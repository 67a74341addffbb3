package attachment

import (
	"archive/zip"
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"strings"
	"testing"
)

func ofdWithComment(t *testing.T, comment string) []byte {
	t.Helper()
	file := zipOf(t, "OFD.xml")
	binary.LittleEndian.PutUint16(file[len(file)-2:], uint16(len(comment)))
	return append(file, comment...)
}

func TestArchiveComment(t *testing.T) {
	t.Parallel()
	file := ofdWithComment(t, "KRC")
	for name, test := range map[string]struct {
		file []byte
		want error
	}{
		"short comment":        {file, nil},
		"longest comment":      {ofdWithComment(t, strings.Repeat("c", 65535)), nil},
		"truncated comment":    {file[:len(file)-1], ErrInvalid},
		"trailing data":        {append(bytes.Clone(file), 0), ErrInvalid},
		"archive in a comment": {ofdWithComment(t, string(file)), ErrInvalid},
		"signature only":       {file[:4], ErrInvalid},
	} {
		if err := CheckArchive(bytes.NewReader(test.file), int64(len(test.file))); !errors.Is(err, test.want) {
			t.Errorf("%s: %v, want %v", name, err, test.want)
		}
	}
}

func FuzzArchiveComment(f *testing.F) {
	f.Add("KRC")
	f.Add("PK\x05\x06" + strings.Repeat("\x00", 18))
	f.Fuzz(func(t *testing.T, comment string) {
		file := ofdWithComment(t, comment)
		plain := len(comment) <= 65535 && !strings.Contains(comment, "\x05\x06")
		if err := CheckArchive(bytes.NewReader(file), int64(len(file))); err != nil &&
			(plain || !errors.Is(err, ErrInvalid)) {
			t.Error(err)
		}
	})
}

func TestArchiveRefusalNamesCause(t *testing.T) {
	t.Parallel()
	for want, names := range map[string][]string{
		"backslashes in the entry `Doc_0\\a.xml`":      {"OFD.xml", `Doc_0\a.xml`},
		"`证照/OFD.xml`, but OFD.xml must be at the top": {"证照/OFD.xml"},
		`"../\x1b", which leads out`:                   {"../\x1b"},
		"`a` twice":                                    {"a", "a"},
		"no OFD.xml":                                   {"a"},
	} {
		file := zipOf(t, names...)
		err := CheckArchive(bytes.NewReader(file), int64(len(file)))
		if err == nil || !strings.Contains(err.Error(), want) || strings.Count(err.Error(), ErrInvalid.Error()) != 1 {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

// TestArchiveBomb: an archive that says that it unpacks into more than a document has.
func TestArchiveBomb(t *testing.T) {
	t.Parallel()
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for _, name := range []string{"OFD.xml", "bomb"} {
		w, err := z.CreateRaw(&zip.FileHeader{Name: name, Method: zip.Deflate, CompressedSize64: 1, UncompressedSize64: maxUnpacked})
		if err == nil {
			_, err = io.WriteString(w, "x")
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	if err := CheckArchive(bytes.NewReader(b.Bytes()), int64(b.Len())); !errors.Is(err, ErrInvalid) {
		t.Error(err)
	}
}

// zipOf returns an archive with a few bytes in each entry.
func zipOf(t *testing.T, names ...string) []byte {
	t.Helper()
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for _, name := range names {
		w, err := z.Create(name)
		if err == nil {
			_, err = w.Write(make([]byte, 10))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}
