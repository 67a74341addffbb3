package cli

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"path"

	"github.com/spf13/cobra"

	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/lang"
)

// Locale is the value of --lang. Without the flag or a default, the program's own texts are in English, and content
// (node responses, rule explanations, diagnoses and the demo) is in Chinese.
type Locale struct {
	code       string
	flag       string // code, if it is from the command line
	catalogues fs.FS
	messages   lang.Catalogue // chinese while the language is zh, and otherwise nil
	chinese    lang.Catalogue // loaded when it is first needed
}

// AddLanguageFlag adds --lang. Each file in catalogues is a zh-CN.json that maps keys to Chinese.
func AddLanguageFlag(root *cobra.Command, catalogues fs.FS) {
	root.PersistentFlags().Var(&Locale{catalogues: catalogues}, "lang",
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
	return l.Default(code)
}

// Default selects zh, en or "" for the output, as the environment does. It does not change a citizen's notice.
func (l *Locale) Default(code string) error {
	l.code = code
	l.messages = nil
	if code != "zh" {
		return nil
	}
	var err error
	if l.chinese == nil {
		l.chinese, err = loadChinese(l.catalogues)
	}
	l.messages = l.chinese
	return err
}

func loadChinese(catalogues fs.FS) (lang.Catalogue, error) {
	all, err := lang.LoadTranslations(source.Translations(), "i18n")
	if err != nil {
		return nil, err
	}
	err = fs.WalkDir(catalogues, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		messages, err := lang.LoadTranslations(catalogues, path.Dir(name))
		maps.Copy(all, messages)
		return err
	})
	if err != nil {
		return nil, err
	}
	return all, nil
}

// Content returns the language of node responses, rule explanations, diagnoses and the demo.
func (l *Locale) Content() lang.Language { return lang.Of(l.code) }

// Notice returns the language of a citizen's notice. A consent refers to that text, so the officer's environment
// must not change it.
func (l *Locale) Notice() lang.Language { return lang.Of(l.flag) }

// Text translates a fixed text or a format string. Without a translation it stays in English.
func (l *Locale) Text(english string) string { return cmp.Or(l.messages[english].ZH, english) }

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
	if t, ok := LocaleOf(cmd).messages[format]; ok {
		return fmt.Sprintf(t.ZH, args...)
	}
	return fmt.Sprintf(format, args...) // passing format unchanged makes go vet check the callers
}
