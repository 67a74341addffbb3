package cli

import (
	"cmp"
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"xinqiao/exchange/lang"
)

// Locale is the value of --lang. Without the flag or a default, the program's own texts are in English, and content
// (node responses, rule explanations, diagnoses and the demo) is in Chinese.
type Locale struct {
	code      string
	flag      string // code, if it is from the command line
	catalogue lang.Catalogue
}

// AddLanguageFlag adds --lang. The catalogue's keys are the English texts.
func AddLanguageFlag(root *cobra.Command, catalogue lang.Catalogue) {
	root.PersistentFlags().Var(&Locale{catalogue: catalogue}, "lang",
		"language: zh or en (default: XINQIAO_LANG or the terminal's locale; "+
			"otherwise en, but zh for node responses, rules, doctor and demos)")
}

// LocaleOf returns the locale that the command line selects.
func LocaleOf(cmd *cobra.Command) *Locale {
	if f := cmd.Root().PersistentFlags().Lookup("lang"); f != nil {
		return f.Value.(*Locale)
	}
	return new(Locale)
}

// String returns zh or en, or "" if no language is selected.
func (l *Locale) String() string { return l.code }

// Type implements pflag.Value.
func (l *Locale) Type() string { return "string" }

// Set implements pflag.Value.
func (l *Locale) Set(code string) error {
	if code != "zh" && code != "en" {
		return errors.New("want zh or en")
	}
	l.flag = code
	l.code = code
	return nil
}

// Default selects zh, en or "" for the output, as the environment does. It does not change a citizen's notice.
func (l *Locale) Default(code string) { l.code = code }

// messages returns the message catalogue. English needs none, and so starts without reading it.
func (l *Locale) messages() lang.Catalogue {
	if l.code != "zh" {
		return lang.Catalogue{}
	}
	return l.catalogue
}

// Language returns the language of the program's own messages.
func (l *Locale) Language() lang.Language { return lang.Of(cmp.Or(l.code, "en")) }

// Content returns the language of node responses, rule explanations, diagnoses and the demo.
func (l *Locale) Content() lang.Language { return lang.Of(l.code) }

// Notice returns the language of a citizen's notice. A consent refers to that text, so the officer's environment
// must not change it.
func (l *Locale) Notice() lang.Language { return lang.Of(l.flag) }

// Text translates a fixed text or a format string. Without a translation it stays in English.
func (l *Locale) Text(english string) string { return cmp.Or(l.messages().Lookup(english).ZH, english) }

// Printf is fmt.Fprintf with the format translated into the command's language.
func Printf(cmd *cobra.Command, w io.Writer, format string, args ...any) (int, error) {
	return io.WriteString(w, Sprintf(cmd, format, args...))
}

// Notef is Printf to standard error, for hints and progress.
func Notef(cmd *cobra.Command, format string, args ...any) {
	Printf(cmd, cmd.ErrOrStderr(), format, args...)
}

// Outf is Printf to standard output.
func Outf(cmd *cobra.Command, format string, args ...any) {
	Printf(cmd, cmd.OutOrStdout(), format, args...)
}

// Sprintf is fmt.Sprintf with the format translated into the command's language.
func Sprintf(cmd *cobra.Command, format string, args ...any) string {
	if messages := LocaleOf(cmd).messages(); messages.Has(format) {
		return messages.Format(lang.ZH, format, args...)
	}
	return fmt.Sprintf(format, args...) // passing format unchanged makes go vet check the callers
}
