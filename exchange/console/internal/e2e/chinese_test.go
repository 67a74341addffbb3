//go:build e2e

package e2e

import (
	"regexp"
	"strings"
)

// foreign matches English phrases, codes such as case_handler or civil/marriage-record, and the demo's departments.
var foreign = regexp.MustCompile(
	`[a-z]{2,}[_/ ][a-z]{2,}|\b(gongan|minzheng|renshe|shuiwu|weijian|zhujian|hits|not-sent|confirmed)\b`)

// wantsChinese fails if the visible part of the page has English or a raw code. A real identifier is in <code>.
func (b *tab) wantsChinese() {
	b.t.Helper()
	text := eval[string](b, `[...document.querySelectorAll("main code")].reduce(
		(text, code) => text.replace(code.innerText, ""), document.querySelector("main").innerText)`)
	text = strings.ReplaceAll(text, "demo.xinqiao.example/ledger", "") // the ledger has no other name
	if found := foreign.FindAllString(text, -1); found != nil {
		b.t.Errorf("the Chinese page %s has %q:\n%s", eval[string](b, "location.pathname"), found, text)
	}
}
