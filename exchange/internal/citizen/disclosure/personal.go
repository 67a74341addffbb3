package disclosure

import (
	"regexp"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// A Scanner finds personal data in texts. It knows identifiers by their form; it cannot recognise names or addresses.
type Scanner struct{ email, run, group, citizen, oldCitizen, mobile, card *regexp.Regexp }

// NewScanner returns a Scanner, which is safe for concurrent use.
func NewScanner() *Scanner {
	const day = `(0[1-9]|1[0-2])(0[1-9]|[12]\d|3[01])`
	return &Scanner{
		email:      regexp.MustCompile(`[\w.%+-]+ ?@ ?[a-z0-9-]+(\.[a-z0-9-]+)*\.[a-z]{2,}`),
		run:        regexp.MustCompile(`\d+(?:[\s._·-]+\d+)*(?:[\s._·-]*x)?`),
		group:      regexp.MustCompile(`[\dx]+`),
		citizen:    regexp.MustCompile(`^\d{6}(19|20)\d\d` + day + `\d{3}[\dx]$`),
		oldCitizen: regexp.MustCompile(`^[1-9]\d{7}` + day + `\d{3}$`),
		mobile:     regexp.MustCompile(`^(0086|86)?1[3-9]\d{9}$`),
		card:       regexp.MustCompile(`^[3-69]\d{14,18}$`),
	}
}

// Scan returns the first kind of personal data in text, or "".
func (s *Scanner) Scan(text string) Cause {
	text = strings.Map(func(r rune) rune {
		switch {
		case unicode.In(r, unicode.Cf, unicode.Mn):
			return -1
		case unicode.Is(unicode.Pd, r):
			return '-'
		}
		return unicode.ToLower(r)
	}, norm.NFKC.String(text))
	for _, run := range s.run.FindAllString(text, -1) {
		if cause := s.scanGroups(s.group.FindAllString(run, -1)); cause != "" {
			return cause
		}
		if trimmed, ok := strings.CutSuffix(run, "x"); ok { // the letter may begin a word
			if cause := s.scanGroups(s.group.FindAllString(trimmed, -1)); cause != "" {
				return cause
			}
		}
	}
	if s.email.MatchString(text) {
		return HasEmail
	}
	return ""
}

// scanGroups looks at the numbers that neighbouring groups of digits form. To let tables of figures pass, a number
// without a checksum must have few groups, or be spelled digit by digit.
func (s *Scanner) scanGroups(groups []string) Cause {
	const citizenLength, longest = 18, 19
	all := strings.Join(groups, "")
	for i := 0; i+citizenLength <= len(all); i++ {
		if n := all[i : i+citizenLength]; s.citizen.MatchString(n) && hasCitizenChecksum(n) {
			return HasCitizenNumber
		}
	}
	for i := range groups {
		n := ""
		for j, group := range groups[i:] {
			if n += group; len(n) > longest {
				break
			}
			within := func(limit int) bool { return j < limit || len(n) == j+1 }
			switch {
			case within(5) && s.citizen.MatchString(n), within(4) && s.oldCitizen.MatchString(n):
				return HasCitizenNumber
			case within(3) && s.mobile.MatchString(n):
				return HasMobileNumber
			case within(5) && s.card.MatchString(n) && hasLuhnChecksum(n):
				return HasBankCard
			}
		}
	}
	return ""
}

// hasCitizenChecksum applies ISO 7064 MOD 11-2.
func hasCitizenChecksum(n string) bool {
	sum := 0
	for _, r := range n {
		sum = (2*sum + min(int(r-'0'), 10)) % 11
	}
	return sum == 1
}

func hasLuhnChecksum(n string) bool {
	sum := 0
	for i := range n {
		d := int(n[len(n)-1-i]-'0') << (i % 2)
		sum += d/10 + d%10
	}
	return sum%10 == 0
}
