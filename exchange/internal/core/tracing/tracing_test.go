package tracing

import (
	"regexp"
	"strings"
	"testing"

	"xinqiao/exchange"
)

const (
	someID = "4bf92f3577b34da6a3ce929d0e0e4736"
	parent = "00f067aa0ba902b7"
	valid  = "00-" + someID + "-" + parent + "-01"
)

func received(values ...string) *Trace { return Continue(values) }

func header(id string) string { return "00-" + id + "-" + parent + "-01" }

// around puts text into an id that otherwise looks random.
func around(text string) string { return "ab" + text + strings.Repeat("cd", 16)[:30-len(text)] }

func TestContinue(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		values []string
		kept   bool
	}{
		"valid":                 {[]string{valid}, true},
		"unknown flags":         {[]string{valid[:53] + "fe"}, true},
		"later version":         {[]string{"cc" + valid[2:]}, true},
		"later version, longer": {[]string{"cc" + valid[2:] + "-any-thing"}, true},
		"repeated by a proxy":   {[]string{valid, "00-" + someID + "-1111111111111111-00"}, true},
		"none":                  {nil, false},
		"two traces":            {[]string{valid, header(around("1"))}, false},
		"version ff":            {[]string{"ff" + valid[2:]}, false},
		"version 00, longer":    {[]string{valid + "-00"}, false},
		"later version, glued":  {[]string{"cc" + valid[2:] + ".x"}, false},
		"short":                 {[]string{valid[:54]}, false},
		"upper case":            {[]string{strings.ToUpper(valid)}, false},
		"zero trace id":         {[]string{header(strings.Repeat("0", 32))}, false},
		"zero parent id":        {[]string{"00-" + someID + "-0000000000000000-01"}, false},
		"citizen number":        {[]string{header(around("990101199003070012"))}, false},
		"without its X":         {[]string{header(around("99010119900307001"))}, false},
		"among digits":          {[]string{header("12345679901011990030700121234567")}, false},
		"old form, padded":      {[]string{header("00000000000000000990101900307001")}, false},
		"all ones":              {[]string{header(strings.Repeat("1", 32))}, true},
		"digits in order":       {[]string{header("12345678901234567890123456789012")}, true},
		"counter":               {[]string{header("00000000000000000000000000000042")}, true},
	} {
		id := received(c.values...).ID()
		if kept := strings.Contains(strings.ToLower(strings.Join(c.values, "")), id); kept != c.kept {
			t.Errorf("%s: the id is %s", name, id)
		}
	}
}

func TestHide(t *testing.T) {
	t.Parallel()
	citizen := exchange.Subject{Kind: exchange.Person, ID: "99010119900307001x"}
	company := exchange.Subject{Kind: exchange.Organisation, ID: "91990100AB12CD34EY"}
	passport := exchange.Subject{Kind: exchange.Person, Document: exchange.Passport, Country: "FRA", ID: "G12345678"}
	for _, c := range []struct {
		subject exchange.Subject
		text    string
		hidden  bool
	}{
		{citizen, "990101900307001", true},
		{citizen, "990101900307002", false},
		{company, "91990100ab12cd34e", true},
		{company, "ab12cd34e", true},
		{passport, "12345678", true},
		{passport, "1234", false},
		{exchange.Subject{Kind: exchange.Person, ID: "1"}, "1", false},
		{exchange.Subject{Kind: exchange.Area, ID: "990101"}, "990101", false},
	} {
		trace := received(header(around(c.text)))
		trace.Hide(c.subject)
		if hidden := trace.ID() != around(c.text); hidden != c.hidden {
			t.Errorf("%s in an id about %s: hidden is %t", c.text, c.subject.ID, hidden)
		}
	}
}

func TestRandomIDsAreKept(t *testing.T) {
	t.Parallel()
	replaced := 0
	for range 200_000 {
		if hasCitizenNumber(randomHex(16)) {
			replaced++
		}
	}
	if replaced > 12 { // fewer than one is expected
		t.Errorf("%d ids are replaced", replaced)
	}
}

func FuzzContinue(f *testing.F) {
	f.Add(valid, "99010119900307001X")
	f.Add("cc"+valid[2:]+"-more", "passport:FRA:")
	f.Add(header(around("990101900307001")), "990101900307001")
	grammar := regexp.MustCompile(`(?s)^[ \t]*([0-9a-f]{2})-([0-9a-f]{32})-([0-9a-f]{16})-[0-9a-f]{2}(-.*)?[ \t]*$`)
	sent := regexp.MustCompile(`^00-[0-9a-f]{32}-[0-9a-f]{16}-01$`)
	f.Fuzz(func(t *testing.T, value, number string) {
		m := grammar.FindStringSubmatch(value)
		want := m != nil && m[1] != "ff" && (m[1] != "00" || m[4] == "") &&
			m[2] != strings.Repeat("0", 32) && m[3] != strings.Repeat("0", 16)
		if id, ok := parse(value); ok != want || ok && id != m[2] {
			t.Errorf("parse returns %q, %t", id, ok)
		}
		trace := received(value)
		trace.Hide(exchange.Subject{Kind: exchange.Person, ID: number})
		trace.Hide(exchange.Subject{Kind: exchange.Organisation, ID: number})
		trace.Hide(exchange.Subject{Kind: exchange.Person, Document: exchange.Passport, ID: number})
		if next := trace.Traceparent(); !sent.MatchString(next) || want && next[36:52] == m[3] {
			t.Errorf("the next hop gets %q", next)
		}
	})
}
