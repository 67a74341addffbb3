package normalize

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"xinqiao/exchange"
)

// An IDIndex finds an identifier that could be a citizen's without comparing them all. It files each under patterns,
// one of which every key that ID.CouldBe accepts must fit. The zero value is empty.
type IDIndex struct {
	ids     []ID
	filed   map[pattern][]int32  // positions in ids
	layouts [longID + 1][]layout // of the patterns, by the length of the key
}

// A pattern has the known characters of a key, and zero elsewhere.
type pattern [longID]byte

// A layout has a bit for each known character of a pattern.
type layout uint32

// Add appends an identifier.
func (x *IDIndex) Add(id ID) {
	if x.filed == nil {
		x.filed = map[pattern][]int32{}
	}
	x.ids = append(x.ids, id)
	for _, length := range [...]int{longID, shortCitizen} {
		x.fileInterval(length, id.rounded)
		switch {
		case id.State == Valid:
			x.file(length, id.Key, "")
		case id.masked:
			x.fileMask(length, id.Key)
		case len(id.Key) >= minFragment:
			x.fileMistyped(length, id.Key)
		}
	}
}

// Find returns the position of an identifier for which CouldBe(keys) holds, or -1 if there is none.
func (x *IDIndex) Find(keys []string) int {
	for _, key := range keys {
		if !wellFormed(exchange.Person, key) {
			return slices.IndexFunc(x.ids, func(id ID) bool { return id.CouldBe(keys) })
		}
		for _, known := range x.layouts[len(key)] {
			var p pattern
			for i := range len(key) {
				p[i] = key[i] * byte(known>>i&1)
			}
			for _, i := range x.filed[p] {
				if x.ids[i].CouldBe(keys) {
					return int(i)
				}
			}
		}
	}
	return -1
}

// file lists the last identifier under the keys of a length that have this prefix and suffix.
func (x *IDIndex) file(length int, prefix, suffix string) {
	if len(prefix)+len(suffix) > length {
		return
	}
	var p pattern
	copy(p[:], prefix)
	copy(p[length-len(suffix):], suffix)
	var known layout
	for i, c := range p {
		if c != 0 {
			known |= 1 << i
		}
	}
	if !slices.Contains(x.layouts[length], known) {
		x.layouts[length] = append(x.layouts[length], known)
	}
	x.filed[p] = append(x.filed[p], int32(len(x.ids)-1))
}

// fileInterval covers an interval with a few prefixes. None reaches the check character, which may be X.
func (x *IDIndex) fileInterval(length int, in interval) {
	if in.length == 0 || in.length > length {
		return
	}
	for in.high-in.low > 3 || in.length == longID {
		in = interval{length: in.length - 1, low: in.low / 10, high: (in.high-1)/10 + 1}
	}
	for n := in.low; n < in.high; n++ {
		x.file(length, fmt.Sprintf("%0*d", in.length, n), "")
	}
}

func (x *IDIndex) fileMask(length int, masked string) {
	parts := strings.Split(masked, "*")
	prefix := parts[0]
	suffix := parts[len(parts)-1]
	if len(parts) == 2 {
		x.file(length, prefix, suffix)
		return
	}
	for gap := range length { // a part between two masks can be anywhere
		x.file(length, prefix+strings.Repeat("\x00", gap)+parts[1], suffix)
	}
}

func (x *IDIndex) fileMistyped(length int, stored string) {
	x.file(length, stored, "")
	x.file(length, "", stored)
	for rest := stored; len(rest) >= length; rest = rest[1:] {
		if wellFormed(exchange.Person, rest[:length]) {
			x.file(length, rest[:length], "")
		}
	}
	if len(stored) < length-1 || len(stored) > length+1 {
		return
	}
	const window = 4 // one edit lies within a window; they overlap because a swap changes two characters
	for start := 0; start < length; start += window - 1 {
		after := max(0, length-start-window)
		x.file(length, stored[:start], stored[len(stored)-after:])
	}
	const floatError = 256 // more than sameFloat allows
	if n, err := strconv.ParseUint(stored, 10, 64); err == nil && len(stored) == longID && n > floatError {
		x.fileInterval(length, interval{length: longID, low: n - floatError, high: n + floatError})
	}
}
