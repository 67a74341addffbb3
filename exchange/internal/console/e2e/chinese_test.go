//go:build e2e

package e2e

import (
	"regexp"
	"slices"
	"testing"
)

// foreign matches English phrases, codes such as case_handler or civil/marriage-record, and the demo's departments.
var foreign = regexp.MustCompile(
	`[a-z]{2,}[_/ ][a-z]{2,}|\b(gongan|minzheng|renshe|shuiwu|weijian|zhujian|hits|not-sent|confirmed)([^\w-]|$)`)

// nameless has no name to show: the ledger, the example of an item's code, and the items of the two holders that most
// tests do not start.
var nameless = regexp.MustCompile(`demo\.xinqiao\.example/ledger|如 civil/marriage-record|` +
	`\b(tax|health)/[a-z-]+|taxable_income`)

// hexadecimal matches random IDs and digests, whose digits a to f can look like the start or the end of a phrase.
var hexadecimal = regexp.MustCompile(`\b[0-9a-f]{8,}\b`)

// foreignIn returns the English and the raw codes in a page's text.
func foreignIn(text string) []string {
	text = nameless.ReplaceAllString(text, "")
	text = hexadecimal.ReplaceAllString(text, "0")
	return foreign.FindAllString(text, -1)
}

func TestRandomIDsAreNotEnglish(t *testing.T) {
	t.Parallel()
	for text, want := range map[string][]string{
		"签署 01a2deea690274f8a18f54097a33cdbe op-0417":      nil,
		"owner fa2deea6 deadbeef/cafe0123":                 nil,
		"签署 01a2deea690274f8a18f54097a33cdbe case_handler": {"case_handler"},
		"01a2deea690274f8a18f54097a33cdbe zhujian":         {"zhujian"},
		"核查 faded badge":                                   {"faded badge"},
	} {
		if got := foreignIn(text); !slices.Equal(got, want) {
			t.Errorf("%q: found %q, want %q", text, got, want)
		}
	}
}

// wantsChinese fails if the visible part of the page has English or a raw code. A real identifier is in <code>, and
// the text of a signed file is in a fold of its own.
func (b *tab) wantsChinese() {
	b.t.Helper()
	text := eval[string](b, `[...document.querySelectorAll("main code, main details .diff")].reduce(
		(text, code) => text.replace(code.innerText, ""), document.querySelector("main").innerText)`)
	if found := foreignIn(text); found != nil {
		b.t.Errorf("the Chinese page %s has %q:\n%s", eval[string](b, "location.pathname"), found, text)
	}
}
