package casework

import (
	"embed"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/exchange/lang"
	"xinqiao/policy"
	"xinqiao/policy/profile"
)

//go:embed i18n
var i18n embed.FS

var messages = lang.Load(i18n)

// remedyFor says what to do about a cause.
func remedyFor(c casefile.Cause, law profile.Profile, l lang.Language) string {
	if key := "cause." + string(c); messages.Has(key) || c == "" {
		return messages.Lookup(key).In(l)
	}
	otherwise := messages.Format(l, "other-cause")
	if !strings.HasPrefix(string(c), "XQ-DENY-") {
		return otherwise
	}
	meaning, _, remedy := policy.Explain(law, exchange.Code(c), string(l))
	return strings.Join([]string{meaning, remedy, otherwise}, " ")
}
