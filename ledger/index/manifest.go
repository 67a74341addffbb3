package index

import (
	"bytes"
	"fmt"
	"math"
	"os"
	"path/filepath"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger/durable"
)

const (
	// format changes with the layout of any file. An index of another format is rebuilt.
	format = "xinqiao-index/1"
	// maxSegments bounds what a manifest may list: 17 billion entries.
	maxSegments = 1 << 22
)

// keys are random, and last until the index is reset.
type keys struct{ data, tag []byte }

// A manifest is the committed position of a stored index.
type manifest struct {
	keys    keys
	next    uint64
	numbers []uint64
	missing exchange.Unsearched
	state   []byte
}

func (f *files) manifestPath() string { return filepath.Join(f.Dir, "manifest") }

func (f *files) writeManifest(m manifest) error {
	plain := m.encode()
	sealed, err := f.Seal(append(plain, make([]byte, padded(len(plain))-len(plain))...))
	if err == nil {
		err = durable.Replace(f.manifestPath(), 0o600, durable.Bytes(sealed), nil)
	}
	if err != nil {
		return fmt.Errorf("write the search index's manifest: %w", err)
	}
	return nil
}

func (f *files) readManifest() (m manifest, err error) {
	b, err := os.ReadFile(f.manifestPath())
	if err == nil {
		b, err = f.Unseal(b)
	}
	if err == nil {
		m, err = decodeManifest(b)
	}
	if err != nil {
		return m, fmt.Errorf("read %s: %w", f.manifestPath(), err)
	}
	return m, nil
}

func (m manifest) encode() []byte {
	var e encoder
	e.text(format)
	e = append(append(e, m.keys.data...), m.keys.tag...)
	e.uint(m.next)
	if e.uint(m.missing.Entries); m.missing.Entries > 0 {
		e.uint(m.missing.Last)
		e.int(m.missing.Before.UnixMilli())
	}
	var runs [][2]uint64 // the first number, and how many follow each other
	for i, number := range m.numbers {
		if i == 0 || number != m.numbers[i-1]+1 {
			runs = append(runs, [2]uint64{number})
		}
		runs[len(runs)-1][1]++
	}
	e.count(len(runs))
	for _, run := range runs {
		e.uint(run[0])
		e.uint(run[1])
	}
	e.count(len(m.state))
	return append(e, m.state...)
}

// decodeManifest ignores the padding.
func decodeManifest(b []byte) (m manifest, err error) {
	d := decoder{rest: b}
	if d.text() != format {
		return m, fmt.Errorf("%w: its format is not %s", ErrDamaged, format)
	}
	m.keys = keys{data: bytes.Clone(d.take(gm.SM4KeySize)), tag: bytes.Clone(d.take(gm.HashSize))}
	m.next, m.missing.Entries = d.upTo(math.MaxUint64), d.upTo(math.MaxUint64)
	if m.missing.Entries > 0 {
		m.missing.Last, m.missing.Before = d.upTo(m.next), timeOf(d.int())
	}
	for range d.count() {
		first := d.upTo(maxSegments)
		for i := range d.upTo(uint64(maxSegments - len(m.numbers))) {
			m.numbers = append(m.numbers, first+i)
		}
	}
	if m.state = d.take(d.count()); d.bad {
		return manifest{}, ErrDamaged
	}
	return m, nil
}
