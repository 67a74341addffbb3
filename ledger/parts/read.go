package parts

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"

	"xinqiao/crypto/gm"
)

// maxVisits bounds the parts that one read visits. A malicious tree can refer to one part many times.
const maxVisits = 1 << 15

// A Source returns the part with a digest, or ErrMissing. Readers trust it to return no other.
type Source func(gm.Digest) (Part, error)

// Join returns all data under a root: its records in order of key.
func (s Source) Join(root gm.Digest) ([]byte, error) {
	var data []byte
	pending := []gm.Digest{root} // the next one is last
	for visits := 1; len(pending) > 0; visits++ {
		p, err := s(pending[len(pending)-1])
		if err != nil {
			return nil, err
		}
		pending = pending[:len(pending)-1]
		children := p.Children()
		for i := range children {
			pending = append(pending, children[len(children)-1-i])
		}
		data = append(data, p.Data...)
		if len(data) > maxDocument || visits+len(pending) > maxVisits {
			return nil, fmt.Errorf("%w: the document is too large", ErrMalformed)
		}
	}
	return data, nil
}

// Find returns data that includes every record with the key. It may include records with other keys.
func (s Source) Find(root, key gm.Digest) ([]byte, error) {
	at := root
	for depth := range 2*len(key) + 1 {
		p, err := s(at)
		switch {
		case err != nil:
			return nil, err
		case len(p.Sequence) > 0:
			return s.Join(at)
		case len(p.Branches) == 0:
			return p.Data, nil
		case depth == 2*len(key):
			continue
		}
		at = p.Branches[branchOf(key, depth)]
		if at == (gm.Digest{}) {
			return nil, nil
		}
	}
	return nil, fmt.Errorf("%w: the tree is deeper than its keys are long", ErrMalformed)
}

// Text returns the text under a root that OfText has made.
func (s Source) Text(root gm.Digest) ([]byte, error) {
	data, err := s.Join(root)
	if err != nil || len(data) == 0 {
		return nil, err
	}
	r, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrMalformed, err)
	}
	text, err := io.ReadAll(io.LimitReader(r, maxDocument+1))
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrMalformed, err)
	}
	if len(text) > maxDocument {
		return nil, fmt.Errorf("%w: the document is too large", ErrMalformed)
	}
	return text, nil
}

// Source returns a source of the tree's own parts.
func (t Tree) Source(e gm.Engine) Source {
	byDigest := make(map[gm.Digest][]byte, len(t.Parts))
	for _, encoded := range t.Parts {
		byDigest[Digest(e, encoded)] = encoded
	}
	return func(d gm.Digest) (Part, error) {
		if byDigest[d] == nil {
			return Part{}, ErrMissing
		}
		return Decode(byDigest[d])
	}
}
