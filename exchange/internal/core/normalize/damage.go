package normalize

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"xinqiao/exchange"
)

const (
	causeRounded = "the identifier was stored as a number and rounded"
	// spreadsheetDigits is the number of significant digits that a spreadsheet keeps.
	spreadsheetDigits = 15
	// minFragment is the length below which a part of an identifier says nothing about its subject.
	minFragment = 6
)

var (
	scientific = regexp.MustCompile(`^([1-9])(?:[.,](\d+))?E\+?0*(8|1[4-7])$`)
	// mask matches the characters that hide a part of an identifier. One X is a check character.
	mask = regexp.MustCompile(`[*#?_×●•○■□\x{FFFD}]+|\.{2,}|X{3,}`)
	// zeroBirthDate matches a citizen number whose date of birth is hidden with zeros.
	zeroBirthDate = regexp.MustCompile(`^([1-9]\d{5})0{8}(\w{4})$`)
	// lookalikes maps letters that no identifier contains to the digits that they are mistaken for.
	lookalikes = strings.NewReplacer("O", "0", "I", "1", "S", "5", "Z", "2")
)

// classifyDamage sets the state and cause of a malformed identifier. It is Damaged only if it can be traced to some
// subject. Anything else, such as a telephone or passport number, is Unidentified.
func (id *ID) classifyDamage(kind exchange.SubjectKind) {
	id.State = Damaged
	if id.Rounded() && (!digits(id.Key) || strings.HasSuffix(id.Key, "000000")) { // rounding has reached the date
		id.Cause = causeRounded
		return
	}
	id.rounded = interval{}
	id.Key = lookalikes.Replace(id.Key)
	if kind == exchange.Person {
		id.Key = zeroBirthDate.ReplaceAllString(strings.ReplaceAll(id.Key, "L", "1"), "$1*$2")
	}
	visible := mask.ReplaceAllString(id.Key, "")
	switch {
	case containsID(kind, id.Key):
		id.Cause = "the identifier has extra or mistyped characters"
	case visible != id.Key && len(visible) >= 4 && alphanumeric(visible):
		id.Key, id.masked, id.Cause = mask.ReplaceAllString(id.Key, "*"), true, "the identifier is partly hidden"
	case kind == exchange.Person && citizenPrefix(id.Key):
		id.Cause = "the identifier is truncated"
	case nearLongID(kind, id.Key):
		id.Cause = "the identifier has a wrong, missing or extra character"
	default:
		id.State, id.Cause = Unidentified, "the cell is not a valid "+string(kind)+" identifier"
	}
}

// Rounded reports whether the identifier looks like a rounded number. About one Valid identifier in a thousand does.
func (id ID) Rounded() bool { return id.rounded.length > 0 }

// CouldBe reports whether the identifier could be a damaged form of one of a subject's Keys: rounded, partly hidden,
// truncated, with text around it, or one typing error away. Of these, only rounding applies to a Valid identifier.
func (id ID) CouldBe(keys []string) bool {
	return slices.ContainsFunc(keys, func(key string) bool {
		if id.State != Valid {
			key = numberOf(key)
		}
		switch {
		case id.rounded.contains(key):
			return true
		case id.State == Valid:
			return id.Key == key
		case id.masked:
			return matchesMask(id.Key, key)
		case len(id.Key) < minFragment:
			return false
		}
		return oneEditApart(id.Key, key) || strings.HasPrefix(key, id.Key) || strings.HasSuffix(key, id.Key) ||
			strings.Contains(id.Key, key) || sameFloat(id.Key, key)
	})
}

// citizenPrefix reports whether s is the beginning of a long citizen number, up to the year of birth or further.
func citizenPrefix(s string) bool {
	if len(s) < 10 || len(s) >= longID || s[6:8] != "19" && s[6:8] != "20" {
		return false
	}
	return wellFormed(exchange.Person, s+"000000000001010000"[len(s):]) ||
		wellFormed(exchange.Person, s+"000000000010100000"[len(s):])
}

func containsID(kind exchange.SubjectKind, s string) bool {
	for ; len(s) >= longID; s = s[1:] {
		if wellFormed(kind, s[:longID]) {
			return true
		}
	}
	return false
}

// nearLongID reports whether one edit turns s into a well-formed long identifier.
func nearLongID(kind exchange.SubjectKind, s string) bool {
	if len(s) < longID-1 || len(s) > longID+1 {
		return false
	}
	for i := range len(s) {
		for _, insert := range [...]string{"", "0", "1"} { // enough to repair any month or day
			rest := longID - i - len(insert)
			if removed := len(s) - i - rest; rest >= 0 && (removed == 0 || removed == 1) &&
				wellFormed(kind, s[:i]+insert+s[i+removed:]) {
				return true
			}
		}
	}
	return false
}

// oneEditApart reports whether a and b differ by at most one substitution, insertion, deletion or adjacent swap.
func oneEditApart(a, b string) bool {
	for a != "" && b != "" && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	for a != "" && b != "" && a[len(a)-1] == b[len(b)-1] {
		a, b = a[:len(a)-1], b[:len(b)-1]
	}
	return len(a) <= 1 && len(b) <= 1 || len(a) == 2 && len(b) == 2 && a[0] == b[1] && a[1] == b[0]
}

// matchesMask matches key against a pattern in which * stands for any number of characters.
func matchesMask(pattern, key string) bool {
	part, pattern, _ := strings.Cut(pattern, "*")
	key, ok := strings.CutPrefix(key, part)
	for ok && strings.Contains(pattern, "*") {
		part, pattern, _ = strings.Cut(pattern, "*")
		_, key, ok = strings.Cut(key, part)
	}
	return ok && strings.HasSuffix(key, pattern)
}

// sameFloat reports whether stored is what a program prints after keeping key in a double.
func sameFloat(stored, key string) bool {
	if len(stored) != longID || len(key) != longID || stored[:12] != key[:12] {
		return false
	}
	f, err := strconv.ParseFloat(key, 64)
	return err == nil && (stored == strconv.FormatFloat(f, 'f', 0, 64) || stored == strconv.FormatFloat(f, 'f', -1, 64))
}

// interval is the numbers with length digits from low up to, but not including, high.
type interval struct {
	length    int
	low, high uint64
}

// roundedFrom returns the numbers that give s when rounded or cut off, or nothing if s shows no sign of that.
func roundedFrom(s string) interval {
	var significant string
	length := longID
	if len(s) == longID && strings.HasSuffix(s, "000") && digits(s) {
		significant = s[:max(minFragment, len(strings.TrimRight(s, "0")))] // 9.90102E+17 may have been expanded again
	} else if !strings.Contains(s, "E") || alphanumeric(s) {
		return interval{}
	} else if m := scientific.FindStringSubmatch(s); m != nil {
		significant, length = m[1]+m[2], atoi(m[3])+1
	}
	significant = significant[:min(len(significant), length, spreadsheetDigits)]
	value, err := strconv.ParseUint(significant, 10, 64)
	if err != nil || value == 0 {
		return interval{}
	}
	unit := uint64(1)
	for range length - len(significant) {
		unit *= 10
	}
	// A double is up to 64 away from an 18-digit number before it is printed.
	slack := uint64(0)
	if length == longID && !digits(s) {
		slack = 128
	}
	return interval{length: length, low: value*unit - unit/2 - slack, high: (value+1)*unit + slack}
}

func (i interval) contains(key string) bool {
	if i.length == 0 || len(key) < i.length {
		return false
	}
	n, err := strconv.ParseUint(strings.Replace(key[:i.length], "X", "0", 1), 10, 64)
	return err == nil && i.low <= n && n < i.high
}
