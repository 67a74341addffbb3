package counter

import (
	"bytes"
	"errors"
	"fmt"
	"image"
	"image/jpeg"
	"image/png"
	"strings"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/exchange/internal/casework/casefile/casefiletest"
)

func documents(t testing.TB, side int) [][]byte {
	var asPNG, asJPEG bytes.Buffer
	page := image.NewGray(image.Rect(0, 0, side, side))
	if err := errors.Join(png.Encode(&asPNG, page), jpeg.Encode(&asJPEG, page, nil)); err != nil {
		t.Fatal(err)
	}
	return [][]byte{asPNG.Bytes(), asJPEG.Bytes(), []byte("%PDF-1.7\n" + strings.Repeat("% page\n", 30) + "%%EOF\n")}
}

func TestScansMustBeDocuments(t *testing.T) {
	t.Parallel()
	p, _ := casefiletest.Local(t)
	d := Desk{member: p}
	others := [][]byte{nil, []byte("%PDF-1"), bytes.Repeat([]byte("BMW "), 50), bytes.Repeat([]byte("PK\x03\x04"), 50)}
	others = append(others, documents(t, 1)[:2]...)
	if !isDocument(append([]byte("II+\x00\x08\x00\x00\x00"), make([]byte, minScan)...)) {
		t.Error("BigTIFF is refused")
	}
	for _, content := range documents(t, 400) {
		others = append(others, content[:len(content)/2])
		token, err := d.AcceptScan("draft", "同意书\n1", content)
		hash, name, ok := d.Scan("draft", token)
		sum := gm.Emmansun().Sum(content)
		if err != nil || !ok || name != "同意书 1" || hash != fmt.Sprintf("%x", sum[:]) {
			t.Errorf("%.8q: got %q, %q, %v", content, hash, name, err)
		}
		for _, bad := range [][2]string{{"other", token}, {"draft", hash}, {"draft", token + "x"}} {
			if _, _, ok := d.Scan(bad[0], bad[1]); ok {
				t.Errorf("%q is accepted", bad)
			}
		}
	}
	for _, content := range others {
		if _, err := d.AcceptScan("draft", "scan.pdf", content); err == nil {
			t.Errorf("%.20q is accepted", content)
		}
	}
}

func FuzzIsDocument(f *testing.F) {
	for _, content := range documents(f, 400) {
		f.Add(content)
	}
	f.Fuzz(func(t *testing.T, content []byte) {
		if isDocument(content) && !isDocument(append(bytes.Clone(content), 0)) {
			t.Error("padding spoils a document")
		}
	})
}
