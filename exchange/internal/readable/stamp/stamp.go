// Package stamp adds a visible label to every page of a PDF or OFD document: a band with text and a QR code below the
// page, and a watermark across it. It works in memory and uses no file, font or network.
package stamp

import (
	"context"
	"errors"
	"fmt"
	"time"

	"xinqiao/exchange/internal/core/ofd"
	"xinqiao/exchange/internal/core/seal"
)

// Limits on a document.
const (
	maxSize  = 32 << 20
	maxPages = 500
	timeout  = 20 * time.Second
)

// A Label is what every page shows.
type Label struct {
	Lines     []string // of the band; long ones wrap
	Watermark string
	Code      string      // the content of the QR code
	Seals     seal.Result // of an OFD document: the files to remove, and the pictures to draw instead
}

// A Refusal says why a document cannot be stamped. It never quotes the document, which holds personal data.
type Refusal string

// Error returns the reason.
func (r Refusal) Error() string { return string(r) }

// The reasons for a refusal.
const (
	ErrType      Refusal = "only PDF and OFD documents get a visible annotation"
	ErrTooLarge  Refusal = "the document is larger than 32 MiB, or too large when unpacked"
	ErrPages     Refusal = "the document has more than 500 pages"
	ErrEncrypted Refusal = "the document is encrypted and needs a password or key"
	ErrDamaged   Refusal = "the document is damaged or incomplete"
	ErrTimeout   Refusal = "the document takes too long to fetch or annotate"
)

// Check refuses a document by its media type and size alone.
func Check(media string, size int64) error {
	switch {
	case media != "application/pdf" && media != ofd.MediaType:
		return ErrType
	case size > maxSize:
		return ErrTooLarge
	}
	return nil
}

// Apply returns the document with the label on every page. It does not change doc.
func Apply(ctx context.Context, media string, doc []byte, l Label) ([]byte, error) {
	if err := Check(media, int64(len(doc))); err != nil {
		return nil, err
	}
	d, err := newDesign(l)
	if err != nil {
		return nil, fmt.Errorf("encode the QR code: %w", err)
	}
	apply := stampOFD
	if media == "application/pdf" {
		apply = stampPDF
	}
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	out, err := apply(limited, doc, d)
	var refusal Refusal
	switch {
	case err == nil:
		return out, nil
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case limited.Err() != nil:
		return nil, ErrTimeout
	case errors.Is(err, ofd.ErrTooLarge):
		return nil, ErrTooLarge
	case errors.As(err, &refusal):
		return nil, refusal
	}
	return nil, ErrDamaged // a parser's error can quote the document
}
