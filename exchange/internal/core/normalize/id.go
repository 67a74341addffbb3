package normalize

import (
	"strings"
	"unicode"

	"xinqiao/exchange"
)

// Lengths of identifiers.
const (
	longID       = 18 // citizen number (GB 11643) and unified social credit code (GB 32100)
	shortCitizen = 15 // citizen number without century and check character
	shortOrg     = 9  // organisation code (GB 11714), characters 9 to 17 of the credit code
)

// IDState says how well an identifier in a register identifies a subject.
type IDState uint8

// The states of an identifier.
const (
	Unidentified IDState = iota // blank or meaningless: the row could be anybody's
	Damaged                     // the row belongs to one of the subjects that ID.CouldBe accepts
	Valid                       // ID.Key is one of the subject's Keys
)

// ID is an identifier as a register stores it.
type ID struct {
	State IDState
	// Key is the identifier without differences of case, width, white space, separators and text guards.
	Key string
	// Cause says what is wrong with an identifier that is not Valid.
	Cause string

	masked  bool
	rounded interval
}

// ParseID reads an identifier from a register. Check characters are not verified in a synthetic population.
func ParseID(kind exchange.SubjectKind, raw string, p exchange.Population) ID {
	if kind == exchange.Person {
		if id, ok := parseDocumentID(raw, p); ok {
			return id
		}
	}
	id := ID{Key: spelling(raw)}
	id.rounded = roundedFrom(id.Key)
	switch {
	case id.Key == "":
		id.Cause = "the identifier is blank"
	case strings.Trim(id.Key, id.Key[:1]) == "":
		return ID{Cause: "the identifier is a placeholder"}
	case !wellFormed(kind, id.Key):
		id.classifyDamage(kind)
	case kind == exchange.Person && len(id.Key) == shortCitizen && citizenPrefix(id.Key):
		id.State, id.Cause = Damaged, "the identifier is either a 15-digit number or a truncated 18-digit number"
	case p == exchange.Synthetic || checkCharacterMatches(kind, id.Key):
		id.State = Valid
	case id.Rounded():
		id.State, id.Cause = Damaged, causeRounded
	default:
		id.State, id.Cause = Damaged, "the identifier has a wrong check character"
	}
	return id
}

// Subject returns s with its identifier in canonical form, or unchanged if there is none; exchange.Subject.Check then
// says why. A 15-digit citizen number is extended only in a real population, where its check character is known.
func Subject(s exchange.Subject, p exchange.Population) exchange.Subject {
	if s.Document != "" || s.BirthDate != "" {
		return documentSubject(s, p)
	}
	switch id := ParseID(s.Kind, s.ID, exchange.Synthetic); {
	case id.State != Valid || strings.Contains(id.Key, ":"):
	case len(id.Key) == longID:
		s.ID = id.Key
	case s.Kind == exchange.Person && p != exchange.Synthetic:
		long := id.Key[:6] + "19" + id.Key[6:]
		s.ID = long + string(exchange.CitizenCheck(long))
	}
	return s
}

// SearchID is Subject for an identifier that may be a person's or an organisation's. It returns the subject's key.
func SearchID(raw string, p exchange.Population) string {
	person := ParseSubject(raw, p)
	if person.Document != "" {
		return person.Key()
	}
	return Subject(exchange.Subject{Kind: exchange.Organisation, ID: person.ID}, p).ID
}

// Keys returns the identifiers under which a register may list a canonical subject: the long form, then the short
// form if there is one.
func Keys(s exchange.Subject) []string { return AppendKeys(nil, s) }

// AppendKeys appends the result of Keys.
func AppendKeys(keys []string, s exchange.Subject) []string {
	switch key := s.Key(); {
	case strings.Contains(key, ":"):
		return append(keys, documentKeys(key)...)
	case len(s.ID) != longID:
	case s.Kind == exchange.Organisation:
		return append(keys, s.ID, s.ID[8:17])
	case s.ID[6:8] == "19":
		return append(keys, s.ID, s.ID[:6]+s.ID[8:17])
	}
	return append(keys, s.ID)
}

func spelling(raw string) string {
	if alphanumeric(raw) && len(raw) >= shortOrg {
		return raw
	}
	s := strings.Map(func(r rune) rune {
		if unicode.IsSpace(r) || strings.ContainsRune("-='\"`‘’“”", r) {
			return -1
		}
		return unicode.ToUpper(r)
	}, fold(Text(raw)))
	if len(s) > longID && digits(s[:longID-1]) {
		switch s[longID-1:] {
		case "×", "\u03a7", "\u0425": // multiplication sign, Greek and Cyrillic letters that look like X
			return s[:longID-1] + "X"
		}
	}
	// A numeric column adds separators and zero decimals.
	whole, decimals, _ := strings.Cut(strings.ReplaceAll(s, ",", ""), ".")
	if digits(whole) && strings.Trim(decimals, "0") == "" {
		return whole
	}
	return s
}

func alphanumeric(s string) bool {
	for i := range len(s) {
		if c := s[i]; (c < '0' || c > '9') && (c < 'A' || c > 'Z') {
			return false
		}
	}
	return true
}

// wellFormed checks everything about a long or short identifier except its check character.
func wellFormed(kind exchange.SubjectKind, s string) bool {
	endsWell := func() bool { return s[len(s)-1] == 'X' || digits(s[len(s)-1:]) }
	switch {
	case kind == exchange.Person && len(s) == longID:
		return digits(s[:17]) && endsWell() && validDay(atoi(s[6:10]), atoi(s[10:12]), atoi(s[12:14]))
	case kind == exchange.Person && len(s) == shortCitizen:
		return digits(s) && validDay(1900+atoi(s[6:8]), atoi(s[8:10]), atoi(s[10:12]))
	case kind == exchange.Organisation && (len(s) == longID || len(s) == shortOrg && endsWell()):
		return alphanumeric(s) && !strings.ContainsAny(s, "IOSVZ") && !strings.Contains(s, "XXXXXX")
	}
	return false
}

// checkCharacterMatches verifies a well-formed identifier. A 15-digit number has no check character and passes.
func checkCharacterMatches(kind exchange.SubjectKind, s string) bool {
	switch {
	case kind == exchange.Person:
		return len(s) == shortCitizen || exchange.CitizenCheck(s) == s[longID-1]
	case len(s) == longID:
		return exchange.Subject{Kind: kind, ID: s}.Check(exchange.Real) == nil
	}
	sum := 0
	for i, weight := range [...]int{3, 7, 9, 10, 5, 8, 4, 2} {
		sum += weight * strings.IndexByte("0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ", s[i])
	}
	return "0X987654321"[sum%11] == s[shortOrg-1]
}
