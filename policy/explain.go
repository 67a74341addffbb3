package policy

import (
	"xinqiao/exchange"
	"xinqiao/exchange/lang"
	"xinqiao/policy/profile"
)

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
	in := func(zh, en string) string { return lang.Text{ZH: zh, EN: en}.In(lang.Of(language)) }
	e, cited := explanations[code], law.Denials[string(code)]
	return in(e.meaningZH, e.meaningEN), in(cited.ZH, cited.EN), in(e.remedyZH, e.remedyEN)
}
