// Package diagnosis explains the findings of xinqiao doctor in both languages.
package diagnosis

import (
	"embed"

	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/exchange/lang"
)

//go:embed i18n
var i18n embed.FS

var messages = lang.Load(i18n)

// Of returns the problem of a finding, and what to do about it. Both are empty if the finding has no reason.
func Of(f maintain.Finding) (why, do lang.Text) {
	key := string(f.Reason)
	if f.Unpublished {
		key = "unpublished"
	}
	return messages.Lookup(key + ".why"), messages.Lookup(key + ".do")
}

// State returns the name of a finding's state. In one language, all have the same width.
func State(f maintain.Finding) lang.Text { return messages.Lookup("state." + f.State) }

// Summary says how many checks have failed.
func Summary(failed, checks int) lang.Text { return messages.Text("summary", failed, checks) }
