package table

import (
	"bytes"
	"encoding/xml"
	"io"
)

const (
	maxDepth      = 256
	maxAttributes = 40_000 // counted as equals signs, of which a cell's text can have 32,767
)

// xmlReader reads XML in bounded memory. An xml.Decoder buffers a whole token, and keeps the open tags' namespaces.
type xmlReader struct {
	decoder *xml.Decoder
	input   io.LimitedReader
	room    []int64 // the size that a token may have, at each depth up to the current one
	signs   int     // equals signs in the current token
	raw     bool    // the input is a fragment, whose tags need not match
}

func newXMLReader(part io.Reader) *xmlReader {
	r := &xmlReader{input: io.LimitedReader{R: part}, room: []int64{maxText}}
	r.decoder = xml.NewDecoder(r)
	return r
}

// Read feeds the decoder, in which an attribute takes ten times its size.
func (r *xmlReader) Read(b []byte) (int, error) {
	n, err := r.input.Read(b)
	if r.signs += bytes.Count(b[:n], []byte("=")); r.signs > maxAttributes {
		return 0, tooLarge("an XML tag with too many attributes")
	}
	return n, err
}

func (r *xmlReader) token() (token xml.Token, err error) {
	start, room := r.decoder.InputOffset(), r.room[len(r.room)-1]
	if r.input.N, r.signs = room, 0; r.raw {
		token, err = r.decoder.RawToken()
	} else {
		token, err = r.decoder.Token()
	}
	switch token.(type) {
	case xml.StartElement:
		r.room = append(r.room, room-(r.decoder.InputOffset()-start))
	case xml.EndElement:
		r.room = r.room[:max(1, len(r.room)-1)]
	}
	if r.input.N <= 0 {
		return nil, tooLarge("an XML tag or text of more than 2 MiB")
	} else if len(r.room) > maxDepth {
		return nil, tooLarge("XML that is nested too deeply")
	}
	return token, err
}

// each calls visit, unless it is nil, for each start tag up to the end of the current element or of the input.
func (r *xmlReader) each(visit func(*xmlReader, xml.StartElement) error) error {
	for depth := len(r.room); len(r.room) >= depth; {
		token, err := r.token()
		if err == io.EOF {
			break
		}
		if start, ok := token.(xml.StartElement); ok && visit != nil {
			err = visit(r, start)
		}
		if err != nil {
			return redact(err)
		}
	}
	return nil
}
