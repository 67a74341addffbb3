package attachment

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

// ErrInvalid reports a file that is not what it is said to be, or could harm whoever opens it.
var ErrInvalid = errors.New("the file is not taken")

// Invalidf returns ErrInvalid with what is wrong with a file.
func Invalidf(format string, args ...any) error {
	return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "source.Part",
		Msg:  fmt.Sprintf(format, args...),
		Hint: "send a PDF, OFD, PNG or JPEG file as it is on your disk", Err: ErrInvalid}
}

// Describe reads a file once and says what it is, by how it begins.
func Describe(e gm.Engine, r io.Reader) (exchange.Part, error) {
	p, _, err := describe(e, r)
	return p, err
}

// describe also returns the hashes of the pieces, one behind the other.
func describe(e gm.Engine, r io.Reader) (p exchange.Part, hashes []byte, err error) {
	d := NewDigest(e)
	buf := make([]byte, exchange.PieceSize)
	for {
		n, err := io.ReadFull(r, buf)
		if err != nil && !EndedEarly(err) {
			return p, nil, err
		}
		if n > 0 {
			d.Add(buf[:n])
		}
		if d.Media == "" || d.Size > exchange.MaxPart {
			return p, nil, Invalidf("the file is no PDF, OFD, PNG or JPEG file, or longer than %d bytes",
				exchange.MaxPart)
		}
		if err != nil {
			return d.Part(), d.Hashes, nil
		}
	}
}

// EndedEarly reports whether a read has failed because the file has ended.
func EndedEarly(err error) bool { return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) }

// magic is how the files of a type begin.
func magic(media string) string {
	return map[string]string{"application/pdf": "%PDF-", "application/ofd": "PK\x03\x04", "image/png": "\x89PNG\r\n\x1a\n", "image/jpeg": "\xff\xd8\xff"}[media]
}

var executable = regexp.MustCompile(`^(MZ|#!|\x7fELF)`)

// TypeOf returns the media type of a file that begins so, "" for those that are not taken.
func TypeOf(b []byte) string {
	for _, media := range []string{"application/pdf", "application/ofd", "image/png", "image/jpeg"} {
		if bytes.HasPrefix(b, []byte(magic(media))) {
			return media
		}
	}
	// Viewers accept a byte order mark or a download's headers before a PDF. Markup and programs are refused.
	before, _, isPDF := bytes.Cut(b[:min(len(b), 1024)], []byte(magic("application/pdf")))
	if isPDF && !bytes.Contains(before, []byte("<")) && !executable.Match(before) {
		return "application/pdf"
	}
	return ""
}
