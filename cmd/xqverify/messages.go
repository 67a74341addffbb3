package main

import (
	"cmp"
	"embed"
	"flag"
	"fmt"
	"io"
	"strings"

	"xinqiao/exchange/lang"
)

//go:embed i18n
var i18n embed.FS

var messages = lang.Load(i18n)

const (
	synopsis    = "FILE --trust TRUST [-o text|json] [--lang zh|en] [--full-numbers] [--stamp STAMP --stamp-root ROOT]"
	notEvidence = "not a zip file with evidence, a certificate, a statement or a fork file"
)

// text returns a message in the chosen language.
func (c call) text(english string, args ...any) string {
	return messages.Format(c.language, english, args...)
}

// cause returns an error's text, with the usual causes in the chosen language.
func (c call) cause(err error) string {
	parts := strings.Split(err.Error(), ": ")
	for i, part := range parts {
		parts[i] = cmp.Or(messages.Lookup(part).In(c.language), part)
	}
	return strings.Join(parts, ": ")
}

func (c call) printHelp(w io.Writer, flags *flag.FlagSet) {
	fmt.Fprint(w, c.text("usage: %s %s\n\nVerify an evidence file, a department's response certificate,\n"+
		"or a person's statement or certificate, offline.\n"+
		"Exit codes: 0 proven, 2 invalid usage or unreadable file, 3 not proven,\n"+
		"or the time-stamp is invalid or cannot be checked.\n\n", flags.Name(), synopsis))
	flags.VisitAll(func(f *flag.Flag) { f.Usage = c.text(f.Usage) })
	flags.SetOutput(w)
	flags.PrintDefaults()
}

// messageLanguage returns English, unless the user has chosen Chinese.
func messageLanguage(choice string) lang.Language {
	if choice == "zh" {
		return lang.ZH
	}
	return lang.EN
}
