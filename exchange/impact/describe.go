package impact

import (
	"cmp"
	"embed"
	"fmt"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/lang"
)

//go:embed i18n
var i18n embed.FS

// maxCodes is how many codes of one cause a description lists.
const maxCodes = 5

// Describe returns one sentence for each use, about its faults. name returns a department's name, or the zero text.
func Describe(uses []Use, name func(exchange.Dept) lang.Text) ([]lang.Text, error) {
	texts, err := lang.Load(i18n, "i18n")
	if err != nil {
		return nil, err
	}
	chinese, english := describer{texts, lang.ZH, name}, describer{texts, lang.EN, name}
	sentences := make([]lang.Text, len(uses))
	for i, u := range uses {
		sentences[i] = lang.Text{ZH: chinese.use(u), EN: english.use(u)}
	}
	return sentences, nil
}

type describer struct {
	texts    lang.Catalogue
	language lang.Language
	name     func(exchange.Dept) lang.Text
}

// text fills in the placeholders of a text, which are given as pairs of name and value.
func (d describer) text(key string, pairs ...string) string {
	return strings.NewReplacer(pairs...).Replace(d.texts[key].In(d.language))
}

func (d describer) department(dept exchange.Dept) string {
	return cmp.Or(d.name(dept).In(d.language), d.name(dept).ZH, string(dept))
}

func (d describer) use(u Use) string {
	names := []string{"{id}", u.ID, "{title}", u.Title.In(d.language), "{item}", string(u.Item),
		"{owner}", d.department(u.Owner), "{holder}", d.department(u.Holder), "{requester}", d.department(u.Requester)}
	var order []Cause
	codes := map[Cause][]string{}
	for _, f := range u.Faults {
		if codes[f.Cause] == nil {
			order = append(order, f.Cause)
		}
		codes[f.Cause] = append(codes[f.Cause], f.Code)
	}
	var clauses []string
	for _, cause := range order {
		clauses = append(clauses, d.text("cause."+string(cause), append(names, "{codes}", d.list(codes[cause]))...))
	}
	if u.OpenCases > 0 {
		clauses = append(clauses, d.text("cases", "{count}", fmt.Sprint(u.OpenCases)))
	}
	return d.text("kind."+string(u.Kind), names...) + strings.Join(clauses, d.text("semicolon"))
}

func (d describer) list(codes []string) string {
	text := strings.Join(codes[:min(len(codes), maxCodes)], d.text("comma"))
	if len(codes) > maxCodes {
		text += d.text("more", "{count}", fmt.Sprint(len(codes)-maxCodes))
	}
	return text
}
