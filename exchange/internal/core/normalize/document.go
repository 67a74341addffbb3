package normalize

import (
	"regexp"
	"strings"
	"time"

	"xinqiao/exchange"
)

// Citizen names the documents whose number is a citizen number, or has its form.
const Citizen exchange.Document = "citizen"

var documentNames = map[string]exchange.Document{
	"citizen": Citizen, "居民身份证": Citizen, "身份证": Citizen, "居民户口簿": Citizen, "户口簿": Citizen,
	"residence_permit": Citizen, "港澳居民居住证": Citizen, "台湾居民居住证": Citizen, "港澳台居民居住证": Citizen,
	"passport": exchange.Passport, "护照": exchange.Passport, "外国护照": exchange.Passport,
	"hk_macao_permit": exchange.HKMacaoPermit, "港澳居民来往内地通行证": exchange.HKMacaoPermit,
	"回乡证":           exchange.HKMacaoPermit,
	"taiwan_permit": exchange.TaiwanPermit, "台湾居民来往大陆通行证": exchange.TaiwanPermit, "台胞证": exchange.TaiwanPermit,
	"foreign_resident": exchange.ForeignResident, "外国人永久居留身份证": exchange.ForeignResident,
	"外国人永久居留证":          exchange.ForeignResident,
	"birth_certificate": exchange.BirthCertificate, "出生医学证明": exchange.BirthCertificate,
}

// DocumentNamed returns the document with an English or Chinese name, which may be Citizen, or "".
func DocumentNamed(name string) exchange.Document {
	return documentNames[strings.ToLower(fold(Text(name)))]
}

// reissued matches a travel permit's lifelong number with the count of its replacements, as older cards print it.
var reissued = map[exchange.Document]*regexp.Regexp{
	exchange.HKMacaoPermit: regexp.MustCompile(`^((?:TEST)?[HM]\d{8})\d\d$`),
	exchange.TaiwanPermit:  regexp.MustCompile(`^((?:TEST)?\d{8})\d\d(?:\([A-Z]\)|[A-Z])?$`),
}

// documentSubject returns s with its document, number, country and birth date in canonical form where they have one.
// A number in the form of a citizen number loses the name of its document, so that the person has one key.
func documentSubject(s exchange.Subject, p exchange.Population) exchange.Subject {
	if date, err := (Format{}).Date(s.BirthDate); err == nil {
		s.BirthDate = date
	}
	if d := DocumentNamed(string(s.Document)); d != "" {
		s.Document = d
	}
	s.ID = spelling(s.ID)
	newCard := s.Document == exchange.ForeignResident && len(s.ID) == longID
	if s.Document == "" || s.Document == Citizen || newCard {
		citizen := Subject(exchange.Subject{Kind: s.Kind, ID: s.ID}, p)
		if born, known := citizen.Born(); known && s.BirthDate != born.Format(time.DateOnly) {
			citizen.BirthDate = s.BirthDate // Check reports it
		}
		return citizen
	}
	if pattern := reissued[s.Document]; pattern != nil {
		s.ID = pattern.ReplaceAllString(s.ID, "$1")
	}
	if code := exchange.CountryCode(spelling(s.Country)); code != "" {
		s.Country = code
	}
	return s
}

// ParseSubject reads a person as people type one: a citizen number, or a document's key followed by the birth date,
// as in "passport:FRA:12AB34567 1990-01-31". exchange.Subject.Check says what is wrong with the result.
func ParseSubject(text string, p exchange.Population) exchange.Subject {
	key := fold(Text(text))
	if name, _, named := strings.Cut(key, ":"); !named || name == "" {
		return Subject(exchange.Subject{Kind: exchange.Person, ID: text}, p)
	}
	var born string
	if words := strings.Fields(key); len(words) > 1 {
		// Eight digits alone could be the end of a number that is written in groups.
		last := words[len(words)-1]
		if date, err := (Format{}).Date(last); err == nil && !digits(last) {
			key, born = strings.Join(words[:len(words)-1], " "), date
		}
	}
	s := exchange.PersonOf(key)
	s.BirthDate = born
	return Subject(s, p)
}

// RowKey joins a register's columns for document type, country and number to what ParseID reads. The type is the name
// of a document; a row with any other is read as a citizen number.
func RowKey(document, country, number string) string {
	switch d := DocumentNamed(document); d {
	case "", Citizen:
		return number
	case exchange.Passport:
		return string(d) + ":" + country + ":" + number
	default:
		return string(d) + ":" + number
	}
}

// parseDocumentID reads a person's identifier that begins with the name of a document, or reports false.
func parseDocumentID(raw string, p exchange.Population) (ID, bool) {
	name, _, named := strings.Cut(raw, ":")
	if !named || DocumentNamed(name) == "" {
		return ID{}, false
	}
	s := documentSubject(exchange.PersonOf(raw), exchange.Synthetic)
	number := ParseID(exchange.Person, strings.ReplaceAll(s.ID, ":", ""), p)
	switch {
	case s.Document == "" || number.Key == "":
		return number, true
	case exchange.Real.Has(s.Key()) || exchange.Synthetic.Has(s.Key()):
		return ID{State: Valid, Key: s.Key()}, true
	case !strings.ContainsAny(s.ID, "0123456789"):
		return ID{Cause: "the cell is not the number of a document"}, true
	}
	number.State, number.Cause = Damaged, "the number does not have the form of a "+string(s.Document)
	if s.Document.ValidNumber(s.ID) {
		number.Cause = "the passport's country is blank or no ISO 3166-1 code"
	}
	if s.Document == exchange.TaiwanPermit && digits(number.Key) { // a spreadsheet drops leading zeros
		number.Key = strings.Repeat("0", max(0, 8-len(number.Key))) + number.Key
	}
	return number, true
}

// documentKeys returns a document's key, and for a passport also the form in which a numeric column stores it.
func documentKeys(key string) []string {
	s := exchange.PersonOf(key)
	if s.Document == exchange.Passport && digits(s.ID) && s.ID[0] == '0' {
		s.ID = strings.TrimLeft(s.ID, "0")
		return []string{key, s.Key()}
	}
	return []string{key}
}

// numberOf returns the part of a subject's key that a damaged identifier is compared with.
func numberOf(key string) string {
	_, number, found := strings.CutLast(key, ":")
	if !found {
		return key
	}
	return strings.ReplaceAll(lookalikes.Replace(number), "L", "1") // as classifyDamage does
}
