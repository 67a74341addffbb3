package counter

import (
	"bytes"
	"crypto/subtle"
	"encoding/hex"
	"fmt"
	"image"
	"image/jpeg"
	"image/png"
	"io"
	"strings"

	"xinqiao/exchange/internal/casework/casefile"
)

// minScan is fewer bytes than any picture or document has.
const minScan = 64

// minPageSide is fewer pixels than either side of a legible page has.
const minPageSide = 100

// tooSmall reports whether a picture's header shows that it cannot be a page.
func tooSmall(content []byte, header func(io.Reader) (image.Config, error)) bool {
	size, err := header(bytes.NewReader(content)) // fails for some valid encodings
	return err == nil && min(size.Width, size.Height) < minPageSide
}

// isDocument reports whether content has the structure of a file that a scanner or camera writes.
func isDocument(content []byte) bool {
	if len(content) < minScan {
		return false
	}
	at := func(offset int, mark string) bool { return bytes.HasPrefix(content[offset:], []byte(mark)) }
	has := func(mark string) bool { return bytes.Contains(content, []byte(mark)) }
	switch {
	case at(0, "\xff\xd8\xff"): // JPEG
		return has("\xff\xda") && has("\xff\xd9") && !tooSmall(content, jpeg.DecodeConfig)
	case at(0, "\x89PNG\r\n\x1a\n"):
		return has("IDAT") && has("IEND") && !tooSmall(content, png.DecodeConfig)
	case at(0, "PK\x03\x04"):
		return has("OFD.xml") && has("PK\x05\x06")
	case at(0, "II*\x00"), at(0, "MM\x00*"), at(0, "II+\x00"), at(0, "MM\x00+"): // TIFF and BigTIFF
		return true
	case at(0, "BM") && at(6, "\x00\x00\x00\x00"), at(0, "RIFF") && at(8, "WEBP"), at(4, "ftyphei"), at(4, "ftypmif1"):
		return true
	}
	return bytes.Contains(content[:min(len(content), 1024)], []byte("%PDF-")) && has("%%EOF") // after any preamble
}

// AcceptScan checks that an uploaded file is a document, and returns a token that stands for it in a draft's form.
// The node keeps no scan, so only the token shows that a hash was checked.
func (d Desk) AcceptScan(draft, name string, content []byte) (token string, err error) {
	if !isDocument(content) {
		return "", casefile.Invalid("/evidence", "scan the paper as a PDF, an OFD or a picture",
			"the file is no document")
	}
	hash := d.member.Engine.Sum(content)
	name = strings.Join(strings.Fields(strings.ToValidUTF8(name, "?")), " ")
	return d.scanToken(draft, fmt.Sprintf("%x %.100s", hash[:], name))
}

func (d Desk) scanToken(draft, file string) (string, error) {
	tag, err := d.member.Keys.LocalTag("scan-token", []byte(draft+" "+file))
	return hex.EncodeToString(tag[:16]) + " " + file, err
}

// Scan returns the hash and the file name behind a token of AcceptScan.
func (d Desk) Scan(draft, token string) (hash, name string, ok bool) {
	_, file, _ := strings.Cut(token, " ")
	want, err := d.scanToken(draft, file)
	if err != nil || subtle.ConstantTimeCompare([]byte(token), []byte(want)) != 1 {
		return "", "", false
	}
	return strings.Cut(file, " ")
}
