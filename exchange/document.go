package exchange

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"golang.org/x/text/language"
)

// Document is a kind of identity document whose number is not a citizen number. The residence permits of Hong Kong,
// Macao and Taiwan residents and the foreign permanent resident's card of 2023 are not among them: their numbers have
// the form of a citizen number, and are used as one.
type Document string

// The documents.
const (
	Passport         Document = "passport"
	HKMacaoPermit    Document = "hk_macao_permit"   // 港澳居民来往内地通行证
	TaiwanPermit     Document = "taiwan_permit"     // 台湾居民来往大陆通行证
	ForeignResident  Document = "foreign_resident"  // 外国人永久居留身份证 with a number of 15 characters
	BirthCertificate Document = "birth_certificate" // 出生医学证明
)

// Documents lists the documents.
func Documents() []Document {
	return []Document{Passport, HKMacaoPermit, TaiwanPermit, ForeignResident, BirthCertificate}
}

// SyntheticPrefix begins every document number of a synthetic population, and none of a real one. Most documents have
// no check character that could be made wrong.
const SyntheticPrefix = "TEST"

var documentForms = map[Document]struct {
	pattern *regexp.Regexp
	words   string
}{
	Passport:         {regexp.MustCompile(`^[A-Z0-9]{5,15}$`), "5 to 15 letters and digits"},
	HKMacaoPermit:    {regexp.MustCompile(`^[HM]\d{8}$`), "H or M and 8 digits"},
	TaiwanPermit:     {regexp.MustCompile(`^\d{8}$`), "8 digits"},
	ForeignResident:  {regexp.MustCompile(`^[A-Z]{3}\d{12}$`), "3 letters and 12 digits, the last a check digit"},
	BirthCertificate: {regexp.MustCompile(`^[A-Z]\d{9}$`), "a letter and 9 digits"},
}

// ValidNumber reports whether number has the document's canonical form, with or without SyntheticPrefix.
func (d Document) ValidNumber(number string) bool {
	form, known := documentForms[d]
	number = strings.TrimPrefix(number, SyntheticPrefix)
	return known && form.pattern.MatchString(number) && (d != ForeignResident || travelCheck(number[:14]) == number[14])
}

// travelCheck returns the check digit of ICAO Doc 9303, with the weights 7, 3 and 1.
func travelCheck(s string) byte {
	sum := 0
	for i := range len(s) {
		sum += strings.IndexByte("0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ", s[i]) * [...]int{7, 3, 1}[i%3]
	}
	return byte('0' + sum%10)
}

// CountryCode returns the three-letter code (ISO 3166-1) of the state with an ISO code of any form, or "".
func CountryCode(code string) string {
	if code == "D" { // as German passports print it
		return "DEU"
	}
	region, err := language.ParseRegion(code)
	if err != nil || !region.IsCountry() || region.ISO3() == "ZZZ" {
		return ""
	}
	return region.ISO3()
}

// Key identifies the subject in tags, indexes and registers: the ID of a citizen or an organisation, and otherwise
// DOCUMENT:NUMBER or passport:COUNTRY:NUMBER. It is personal information, as the ID is.
func (s Subject) Key() string {
	switch {
	case s.Document == "":
		return s.ID
	case s.Country == "":
		return string(s.Document) + ":" + s.ID
	}
	return string(s.Document) + ":" + s.Country + ":" + s.ID
}

// Same reports whether both name one subject, whatever birth dates they state.
func (s Subject) Same(other Subject) bool { return s.Kind == other.Kind && s.Key() == other.Key() }

// PersonOf returns the person whose Key is key, without a birth date.
func PersonOf(key string) Subject {
	s := Subject{Kind: Person, ID: key}
	switch parts := strings.Split(key, ":"); len(parts) {
	case 2:
		s.Document, s.ID = Document(parts[0]), parts[1]
	case 3:
		s.Document, s.Country, s.ID = Document(parts[0]), parts[1], parts[2]
	}
	return s
}

// FindsBy reports whether the item's holder can look the subject up. If not, it cannot certify "no record".
func (c CatalogueItem) FindsBy(s Subject) bool {
	return s.Document == "" || slices.Contains(c.Documents, s.Document)
}

// statement returns the subject as a person's signature covers it.
func (s Subject) statement() map[string]any {
	fields := map[string]any{"kind": s.Kind, "id": s.ID}
	optional := map[string]string{"document": string(s.Document), "country": s.Country, "birthDate": s.BirthDate}
	for name, value := range optional {
		if value != "" {
			fields[name] = value
		}
	}
	return fields
}

func badSubject(msg, hint string) *Error {
	return &Error{Kind: Invalid, Code: CodeSubject, Msg: msg, Hint: hint}
}

// checkNumber checks everything that enters the key of a subject with a document.
func (s Subject) checkNumber(p Population) *Error {
	const manual = "see xinqiao manual integrate/subjects"
	form, known := documentForms[s.Document]
	synthetic := strings.HasPrefix(s.ID, SyntheticPrefix)
	switch {
	case s.Document == "":
		return badSubject("country and birthDate go with a document, and a citizen number has its own birth date",
			"remove them, or name the document")
	case !known:
		return badSubject("the subject's document is unknown",
			"use passport, hk_macao_permit, taiwan_permit, foreign_resident or birth_certificate; "+manual)
	case s.Kind != Person:
		return badSubject("only a person has an identity document", "identify an organisation by its credit code")
	case !s.Document.ValidNumber(s.ID):
		return badSubject("the number of a "+string(s.Document)+" has "+form.words,
			"compare it with the document; "+manual)
	case s.Document == Passport && (s.Country == "" || CountryCode(s.Country) != s.Country):
		return badSubject("the passport's issuing country is missing or unknown",
			"set country to its ISO 3166-1 code, such as FRA")
	case s.Document != Passport && s.Country != "":
		return badSubject("only a passport has an issuing country", "remove country")
	case p == Synthetic && !synthetic:
		return badSubject("this exchange holds synthetic people only, and the number could be a real one",
			"put "+SyntheticPrefix+" in front of the number")
	case p != Synthetic && synthetic:
		return badSubject("the number is a synthetic one, and this exchange holds real people",
			"use the number on the person's document")
	}
	return nil
}

func (s Subject) checkDocument(p Population) *Error {
	if err := s.checkNumber(p); err != nil {
		return err
	}
	born, known := s.Born()
	if !known {
		return badSubject("the subject's birthDate is missing or is no YYYY-MM-DD since 1900; rules for minors need it",
			"state it as on the document, as in 2026-03-01")
	}
	if s.Document == ForeignResident && strings.TrimPrefix(s.ID, SyntheticPrefix)[7:13] != born.Format("060102") {
		return badSubject("birthDate differs from the date in the card's number", "compare both with the card")
	}
	return nil
}

func (s Subject) statedBirth() (time.Time, bool) {
	born, err := time.Parse(time.DateOnly, s.BirthDate)
	return born, err == nil && born.Year() >= 1900
}
