package policy

import (
	"embed"

	"xinqiao/exchange"
	"xinqiao/exchange/lang"
	"xinqiao/policy/profile"
)

// The meaning and the remedy of each denial code. They are only displayed, never signed or compared.
//
//go:embed i18n
var i18n embed.FS

var messages = lang.Load(i18n)

// The languages of Explain.
const (
	LangZH = "zh-CN"
	LangEN = "en"
)

// Explain tells a person what a code of denial means, the article that it rests on by the law and
// what to do. Languages other than English get Chinese. A code that is not one
// of denial yields empty strings. The texts never say whether a person is on
// record.
func Explain(law profile.Profile, code exchange.Code, language string) (text, article, remedy string) {
	l, key := lang.Of(language), string(code)
	cited := lang.Text(law.Denials[key])
	return messages.Lookup(key).In(l), cited.In(l), messages.Lookup(key + ".remedy").In(l)
}
