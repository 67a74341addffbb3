package policy_test

import (
	"hash/crc32"
	"testing"
	"unicode"

	"xinqiao/exchange"
	"xinqiao/policy"
)

// TestCharactersOfLastRelease fails if a new Go release changes which texts are valid, because nodes of two releases
// would then judge one record differently. The figures are those of 0.5.0, built with Go 1.26.
func TestCharactersOfLastRelease(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		valid    func(string) bool
		count    int
		checksum uint32
	}{
		"printable text": {policy.Printable, 151047, 0x45d8d0be},
		"case number":    {func(s string) bool { return exchange.Case(s).Valid() }, 97458, 0x449ed71a},
		"unit name":      {func(s string) bool { return exchange.Unit("a" + s).Valid() }, 134808, 0xbfbb8eec},
	} {
		var accepted []rune
		for r := range unicode.MaxRune + 1 {
			if test.valid(string(r)) {
				accepted = append(accepted, r)
			}
		}
		checksum := crc32.ChecksumIEEE([]byte(string(accepted)))
		if len(accepted) != test.count || checksum != test.checksum {
			t.Errorf("%s: %d characters with checksum %#x, want %d with %#x",
				name, len(accepted), checksum, test.count, test.checksum)
		}
	}
}
