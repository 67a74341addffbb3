package bench

import (
	"fmt"
	"slices"
	"strings"

	"xinqiao/exchange/internal/demo"
)

// Mix is how large the materials are that are asked for.
type Mix struct {
	Name  string
	sizes []size
	reads int // requests under one case and consent
}

type size struct {
	share int  // of a thousand questions
	bytes int  // of the value that is asked for; 0 leaves the record as it is
	file  bool // the value names a file of so many bytes, which is fetched as well
}

// mixes returns those that there are, the usual one first. The last is the one by which X-Road is
// measured. An answer has at most 4 MiB, so its largest document is a file that a licence names.
func mixes() []Mix {
	return []Mix{
		{"fields", []size{{share: 1000}}, demo.ReadsPerConsent},
		{"realistic", []size{{share: 1000}}, 1},
		{"10kb", []size{{share: 1000, bytes: 10 << 10}}, demo.ReadsPerConsent},
		{"xroad", []size{{share: 300, bytes: 2 << 10}, {share: 600, bytes: 10 << 10}, {share: 90, bytes: 100 << 10},
			{share: 9, bytes: 2_000_000}, {share: 1, bytes: 10_000_000, file: true}}, demo.ReadsPerConsent},
	}
}

// MixNamed returns the mix of that name.
func MixNamed(name string) (Mix, error) {
	var names []string
	for _, m := range mixes() {
		if m.Name == name {
			return m, nil
		}
		names = append(names, m.Name)
	}
	return Mix{}, fmt.Errorf("no profile %q: want %s", name, strings.Join(names, ", "))
}

// of returns which size the n-th question is about. Every thousand of them in a row have the mix,
// and large ones do not come together.
func (m Mix) of(n int) int {
	at := n * 619 % 1000
	return slices.IndexFunc(m.sizes, func(s size) bool { at -= s.share; return at < 0 })
}

// texts are how long the values are that stand in records, in the order of the sizes.
func (m Mix) texts() []int {
	var list []int
	for _, s := range m.sizes {
		if s.bytes > 0 && !s.file {
			list = append(list, s.bytes)
		}
	}
	return list
}

// file is how large the file is that some of the questions are about, 0 when none is.
func (m Mix) file() int {
	if i := slices.IndexFunc(m.sizes, func(s size) bool { return s.file }); i >= 0 {
		return m.sizes[i].bytes
	}
	return 0
}
