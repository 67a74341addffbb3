package exchange

import (
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Dept identifies a department (政务部门) within one exchange, for example
// "minzheng". It is chosen by the sharing authority when it admits the
// department, never reused, and appears in certificates, ledger entries and
// configuration. The unified social credit code is a property of the
// department, not its name here.
type Dept string

// Authority is the sharing authority (政务数据共享主管部门): it admits members,
// sets the baseline and issues share grants. It runs no node.
const Authority Dept = "authority"

// Item identifies a catalogue item as "class/name", for example
// "civil/marriage-record".
type Item string

// Class is the part of an item's name that may be replicated to every
// department: "civil" of "civil/marriage-record". The item itself stays between
// the parties.
func (i Item) Class() string {
	class, _, _ := strings.Cut(string(i), "/")
	return class
}

// Field names one field (数据项) of an item.
type Field string

// Purpose is a code of the purpose list (使用用途), for example "housing-eligibility".
type Purpose string

// Matter is the code of a government service matter (政务服务事项).
type Matter string

// Case is a requester's own case number (办件号). It never enters the ledger.
type Case string

// Operator is a requester's own identifier of the person who handles the case
// (经办人). It never enters the ledger.
type Operator string

// Role is an operator's role in the department's roster, for example "case_handler".
type Role string

// Unit is a part of a department (单位): a township, a street office or a counter (窗口)
// that has people and systems of its own and no node. Its name is what people read,
// 某镇便民服务中心, and its department's to give; "" is the department itself.
type Unit string

// maxUnit is the longest name of a unit, in characters.
const maxUnit = 40

var template = regexp.MustCompile(`^[A-Za-z0-9._-]{1,64}$`)

// ValidTemplate reports whether s names a notice that people are shown: 1 to 64 letters, digits and ._-
func ValidTemplate(s string) bool { return template.MatchString(s) }

var reference = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._/-]{0,63}$`)

// Valid reports whether d has the form of a department name: 2 to 32 lower-case
// letters, digits and hyphens.
func (d Dept) Valid() bool { return len(d) >= 2 && named(string(d), 32, '-') }

// named reports whether s is a lower-case letter followed by others, digits, hyphens
// and also, at most so many in all. Every node asks this of every ledger entry, where
// a regular expression shows in the profile.
func named(s string, most int, also byte) bool {
	for i := range len(s) {
		c := s[i]
		if letter := 'a' <= c && c <= 'z'; !letter && (i == 0 || (c < '0' || c > '9') && c != '-' && c != also) {
			return false
		}
	}
	return len(s) > 0 && len(s) <= most
}

// Valid reports whether i has the form "class/name", each of the two as a department's name,
// the second of up to 48 characters.
func (i Item) Valid() bool {
	class, name, _ := strings.Cut(string(i), "/")
	return Dept(class).Valid() && len(name) >= 2 && named(name, 48, '-')
}

// Valid reports whether f has the form of a field name: as a department's, up to 64
// characters, underscores among them.
func (f Field) Valid() bool { return named(string(f), 64, '_') }

// Valid reports whether p has the form of a purpose code.
func (p Purpose) Valid() bool { return Field(p).Valid() }

// Valid reports whether m has the form of a matter code: 6 to 31 digits.
func (m Matter) Valid() bool {
	return len(m) >= 6 && len(m) <= 31 && strings.Trim(string(m), "0123456789") == ""
}

var caseNumber = regexp.MustCompile(`^[A-Za-z0-9\p{Han}(〔][A-Za-z0-9\p{Han}()〔〕·._/-]{0,63}$`)

// Valid reports whether c is a case number, such as ZJ-2026-0012 or 住建〔2026〕12号.
func (c Case) Valid() bool {
	return caseNumber.MatchString(string(c)) && !strings.ContainsFunc(string(c), unfitForName)
}

// Key returns what the spellings of one case number have in common: its words in upper case and its numbers without
// leading zeros, whatever separates them.
func (c Case) Key() string {
	var key []byte
	var inWord, inNumber, significant bool
	for _, r := range c {
		letter, digit := unicode.IsLetter(r), unicode.IsDigit(r)
		if letter && !inWord || digit && !inNumber {
			key, significant = append(key, '-'), false
		}
		if inWord, inNumber = letter, digit; letter || digit && (significant || r != '0') {
			key, significant = utf8.AppendRune(key, unicode.ToUpper(r)), true
		}
	}
	return string(key)
}

// Valid reports whether u has the form of a unit's name: 2 to 40 letters and digits of any
// script, and between them single hyphens, points (·) and spaces. Two that look the same
// for a space, an unseen letter or another form of a letter cannot both be names: whoever
// signs a roster would take a new unit for the one whose rules they know.
func (u Unit) Valid() bool {
	if n := utf8.RuneCountInString(string(u)); n < 2 || n > maxUnit || !utf8.ValidString(string(u)) {
		return false
	}
	joint := true // nothing stands in front of the first letter
	for _, r := range u {
		invisible := unicode.Is(unicode.Other_Default_Ignorable_Code_Point, r)
		letter := (unicode.IsLetter(r) || unicode.IsDigit(r)) && !invisible && !unfitForName(r)
		if !letter && (joint || r != '-' && r != '·' && r != ' ') {
			return false
		}
		joint = !letter
	}
	return !joint
}

func unfitForName(r rune) bool { return again(r) || !InRepertoire(r) }

// again reports whether a character is one that Unicode has a second time, for old encodings: 金 is
// at U+91D1 and at U+F90A, and digits are also there in full width.
func again(r rune) bool { return r >= 0xf900 && r <= 0xffef || r >= 0x2f800 && r <= 0x2fa1f }

// Valid reports whether o has the form of an operator's identifier.
func (o Operator) Valid() bool { return reference.MatchString(string(o)) }
