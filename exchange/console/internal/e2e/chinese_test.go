//go:build e2e

package e2e

import "regexp"

// foreign matches English phrases, codes such as case_handler or civil/marriage-record, and the demo's departments.
var foreign = regexp.MustCompile(
	`[a-z]{2,}[_/ ][a-z]{2,}|\b(gongan|minzheng|renshe|shuiwu|weijian|zhujian|hits|not-sent|confirmed)([^\w-]|$)`)

// nameless has no name to show: the ledger, the example of an item's code, and the items of the two holders that most
// tests do not start.
var nameless = regexp.MustCompile(`demo\.xinqiao\.example/ledger|如 civil/marriage-record|` +
	`\b(tax|health)/[a-z-]+|taxable_income`)

// wantsChinese fails if the visible part of the page has English or a raw code. A real identifier is in <code>, and
// the text of a signed file is in a fold of its own.
func (b *tab) wantsChinese() {
	b.t.Helper()
	text := eval[string](b, `[...document.querySelectorAll("main code, main details .diff")].reduce(
		(text, code) => text.replace(code.innerText, ""), document.querySelector("main").innerText)`)
	text = nameless.ReplaceAllString(text, "")
	if found := foreign.FindAllString(text, -1); found != nil {
		b.t.Errorf("the Chinese page %s has %q:\n%s", eval[string](b, "location.pathname"), found, text)
	}
}
