package normalize

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"xinqiao/exchange"
)

const (
	// minDocumentDigits is the number of digits from which a word may be the number of a document.
	minDocumentDigits = 4
	maxDocumentLength = len(exchange.SyntheticPrefix) + 15
)

var (
	// documentKey matches a document's name, the country if there is one, and the number.
	documentKey = regexp.MustCompile("(?i:" + strings.Join(slices.Sorted(maps.Keys(documentNames)), "|") +
		`)\s*:\s*(?:[A-Z]{1,3}\s*:\s*)?[A-Z0-9]+`)
	checkSigns = strings.NewReplacer("×", "X", "\u03a7", "X", "\u0425", "X")
)

// AppendMentions appends a key for every person and organisation whose identifier a reader could recover from a text.
// A subject is mentioned if one of its MentionKeys is among them. Unlike FindIDs, it prefers a key too many to one too
// few, and may repeat keys.
func AppendMentions(keys []string, text string, p exchange.Population) []string {
	if !mayMention(text) {
		return keys
	}
	if isCitizenNumber(text, p) {
		return append(keys, text)
	}
	text = strings.ToUpper(fold(text))
	if strings.ContainsAny(text, "×\u03a7\u0425") {
		text = checkSigns.Replace(text)
	}
	if spellsDigits(text) { // read it both ways: the 三 of 张三 is no part of the number after it
		keys = appendIdentifiers(keys, withDigits(text), p)
	}
	return appendIdentifiers(keys, text, p)
}

func appendIdentifiers(keys []string, text string, p exchange.Population) []string {
	keys = appendCitizens(keys, text, p)
	for _, id := range FindIDs(exchange.Organisation, text, p) {
		if id.State == Valid {
			keys = append(keys, id.Key)
		}
	}
	return appendDocuments(keys, text, p)
}

// MentionKeys returns the keys that AppendMentions may give for the subject with a key.
func MentionKeys(key string) []string {
	s := exchange.PersonOf(key)
	if s.Document != "" {
		return append(Keys(s), s.ID)
	}
	if !wellFormed(exchange.Person, key) {
		s.Kind = exchange.Organisation
	}
	return Keys(s)
}

// mayMention quickly rules out most names, dates and amounts.
func mayMention(text string) bool {
	count := 0
	for _, r := range text {
		switch {
		case r >= '0' && r <= '9', r > unicode.MaxASCII && digitFor(r) != r:
			count++
		case r >= 0x4e00 && r <= 0x9fff, r < 'A': // Chinese characters and ASCII punctuation
		default:
			return strings.ContainsFunc(text, unicode.IsNumber) || spellsDigits(text)
		}
	}
	return count >= shortOrg || count >= minDocumentDigits && namesDocument(text)
}

func isCitizenNumber(s string, p exchange.Population) bool {
	return len(s) == longID && wellFormed(exchange.Person, s) &&
		(p == exchange.Synthetic || checkCharacterMatches(exchange.Person, s))
}

// appendCitizens tries every group of digits as the beginning of a citizen number.
func appendCitizens(keys []string, text string, p exchange.Population) []string {
	for start := 0; start+shortCitizen <= len(text); start++ {
		end := start
		for end < len(text) && digits(text[end:end+1]) {
			end++
		}
		if end == start {
			continue
		}
		if number := leadingCitizen(text[start:]); number != "" {
			keys = appendCompleted(keys, number, p)
		}
		// Inside a longer number, only the check character tells a citizen number from chance.
		for i := start; end-start >= longID-1 && i+longID <= min(end+1, len(text)); i++ {
			if isCitizenNumber(text[i:i+longID], p) {
				keys = append(keys, text[i:i+longID])
			}
		}
		start = end
	}
	return keys
}

// leadingCitizen joins the first groups of digits to the longest citizen number that they make: a long one with or
// without its check character, or a short one, to which it adds the century. It returns "" if there is none.
func leadingCitizen(text string) (number string) {
	joined := make([]byte, 0, longID)
	for i, r := range text {
		if separatesGroups(r) {
			continue
		}
		if len(joined) == longID || (r < '0' || r > '9') && r != 'X' {
			break
		}
		joined = append(joined, byte(r))
		if len(joined) < shortCitizen || r != 'X' && i+1 < len(text) && digits(text[i+1:i+2]) {
			continue
		}
		switch s := string(joined); {
		case len(s) == shortCitizen && wellFormed(exchange.Person, s):
			number = s[:6] + "19" + s[6:]
		case len(s) >= longID-1 && citizenPrefix(s[:longID-1]):
			number = s
		}
	}
	return number
}

func separatesGroups(r rune) bool {
	return outsideWord(r) && (unicode.IsSpace(r) || strings.ContainsRune("-=,./_·'\"`‘’“”()[]{}<>【】〔〕《》「」", r))
}

func outsideWord(r rune) bool { return (r < '0' || r > '9') && (r < 'A' || r > 'Z') }

// appendCompleted gives a citizen number its check character. A synthetic person may have any.
func appendCompleted(keys []string, number string, p exchange.Population) []string {
	if p != exchange.Synthetic {
		return append(keys, number[:longID-1]+string(exchange.CitizenCheck(number)))
	}
	if len(number) == longID {
		return append(keys, number)
	}
	for _, check := range "0123456789X" {
		keys = append(keys, number+string(check))
	}
	return keys
}

// appendDocuments adds the keys of named documents, and the bare words that could be a document's number. Digits alone
// count only if the text names a document: any amount or date would be somebody's number.
func appendDocuments(keys []string, text string, p exchange.Population) []string {
	named := namesDocument(text)
	birth := named && (strings.Contains(text, "出生") || strings.Contains(text, "BIRTH"))
	add := func(word string) {
		distinctive := len(word) >= minFragment && !digits(word)
		if possibleDigits(word) >= minDocumentDigits && (named || distinctive) && exchange.Passport.ValidNumber(word) {
			keys = append(keys, reissued[exchange.HKMacaoPermit].ReplaceAllString(word, "$1"), word)
		}
		if birth && exchange.BirthCertificate.ValidNumber(word) {
			keys = append(keys, RowKey(string(exchange.BirthCertificate), "", word))
		}
	}
	if named {
		joinGroups(text, add)
		if id, _ := parseDocumentID(text, p); id.State == Valid {
			keys = append(keys, id.Key)
		}
		text = documentKey.ReplaceAllStringFunc(text, func(match string) string {
			id, _ := parseDocumentID(match, p)
			if id.State != Valid {
				return match
			}
			keys = append(keys, id.Key)
			return " "
		})
	}
	for word := range strings.FieldsFuncSeq(text, outsideWord) {
		add(word)
	}
	return keys
}

// joinGroups calls add with every run of two or more words that is short enough for a document's number.
func joinGroups(text string, add func(string)) {
	endsPhrase := func(r rune) bool { return outsideWord(r) && !separatesGroups(r) }
	for phrase := range strings.FieldsFuncSeq(text, endsPhrase) {
		groups := strings.FieldsFunc(phrase, outsideWord)
		for i, joined := range groups {
			for _, group := range groups[i+1:] {
				if len(joined)+len(group) > maxDocumentLength {
					break
				}
				joined += group
				add(joined)
			}
		}
	}
}

// namesDocument is a quick test that every name of a document without a citizen number passes.
func namesDocument(text string) bool {
	parts := []string{"护照", "通行证", "回乡证", "台胞证", "永久居留", "出生医学", "PASSPORT", "_PERMIT", "_RESIDENT",
		"_CERTIFICATE", "出生证", "BIRTH CERTIFICATE"}
	return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(text, part) })
}
