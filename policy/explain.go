package policy

import (
	_ "embed"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/lang"
	"xinqiao/policy/profile"
)

// The languages of Explain.
const (
	LangZH = "zh-CN"
	LangEN = "en"
)

// explanations has a paragraph of five lines for each denial: the code, the meaning in Chinese and English, and the
// remedy in Chinese and English. These texts are only displayed, never signed or hashed.
//
//go:embed explanations.txt
var explanations string

// Explain tells a person what a code of denial means, the article that it rests on by the law and
// what to do. Languages other than English get Chinese. A code that is not one
// of denial yields empty strings. The texts never say whether a person is on
// record.
func Explain(law profile.Profile, code exchange.Code, language string) (text, article, remedy string) {
	in := func(zh, en string) string { return lang.Text{ZH: zh, EN: en}.In(lang.Of(language)) }
	for paragraph := range strings.SplitSeq(explanations, "\n\n") {
		if name, rest, _ := strings.Cut(paragraph, "\n"); name == string(code) {
			lines, cited := strings.Split(rest, "\n"), law.Denials[name]
			return in(lines[0], lines[1]), in(cited.ZH, cited.EN), in(lines[2], lines[3])
		}
	}
	return "", "", ""
}
