package main

import (
	"cmp"
	"embed"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/exchange/lang"
)

// translations maps English texts to Chinese. Long help has one key per paragraph, without its line breaks.
//
//go:embed i18n/zh-CN.json
var translations embed.FS

// locale is the value of --lang. Without the flag, the program's own texts are in English, and content
// (node responses, rule explanations, diagnoses and the demo) is in Chinese.
type locale struct {
	code     string
	messages lang.Catalogue // loaded for --lang zh only
}

func addLanguageFlag(root *cobra.Command) {
	root.PersistentFlags().Var(new(locale), "lang",
		"language: zh or en (default: en; zh for node responses, rules, doctor and demos)")
}

// localeOf returns the locale that the command line selects.
func localeOf(cmd *cobra.Command) *locale {
	if f := cmd.Root().PersistentFlags().Lookup("lang"); f != nil {
		return f.Value.(*locale)
	}
	return new(locale)
}

func (l *locale) String() string { return l.code }

// Type implements pflag.Value.
func (l *locale) Type() string { return "string" }

// Set implements pflag.Value.
func (l *locale) Set(code string) (err error) {
	if code != "zh" && code != "en" {
		return errors.New("want zh or en")
	}
	*l = locale{code: code}
	if code == "zh" {
		l.messages, err = lang.LoadTranslations(translations, "i18n")
	}
	return err
}

// content returns the language of node responses, rule explanations, diagnoses and the demo.
func (l *locale) content() lang.Language { return lang.Of(l.code) }

// text translates a fixed text or a format string. Without a translation it stays in English.
func (l *locale) text(english string) string { return cmp.Or(l.messages[english].ZH, english) }

// printf is fmt.Fprintf with the format translated into the command's language.
func printf(cmd *cobra.Command, w io.Writer, format string, args ...any) (int, error) {
	return io.WriteString(w, sprintf(cmd, format, args...))
}

// notef is printf to standard error, for hints and progress.
func notef(cmd *cobra.Command, format string, args ...any) {
	printf(cmd, cmd.ErrOrStderr(), format, args...)
}

// sprintf is fmt.Sprintf with the format translated into the command's language.
func sprintf(cmd *cobra.Command, format string, args ...any) string {
	if t, ok := localeOf(cmd).messages[format]; ok {
		return fmt.Sprintf(t.ZH, args...)
	}
	return fmt.Sprintf(format, args...) // passing format unchanged makes go vet check the callers
}

var formatVerb = regexp.MustCompile(`%[dgqs]`)

// message translates a line that is already formatted, such as an error from another package, using the
// longest format in the catalogue that matches all of it. The arguments are not translated.
func (l *locale) message(line string) string {
	if t, ok := l.messages[line]; ok {
		return t.ZH
	}
	best, translated := "", line
	for format, t := range l.messages {
		if cmp.Or(cmp.Compare(len(format), len(best)), cmp.Compare(format, best)) < 0 {
			continue
		}
		if args := matchFormat(format, line); len(args) > 0 {
			best, translated = format, fmt.Sprintf(formatVerb.ReplaceAllString(t.ZH, "%s"), args...)
		}
	}
	return translated
}

// matchFormat returns the parts of line that stand for the verbs of format, or nil if line has another format.
func matchFormat(format, line string) (args []any) {
	if prefix, _, ok := strings.Cut(format, "%"); !ok || !strings.HasPrefix(line, prefix) {
		return nil
	}
	pattern := strings.NewReplacer("%%", "%", "%d", `(\d+)`, "%g", `(\S+)`, "%q", `(".*")`, "%s", "(.+?)").
		Replace(regexp.QuoteMeta(format))
	// A short format must not take the wording of another package's error for its argument: "%s already exists"
	// does not span a wrapped error, and "open %s: %s" does not match "open the keyring: ...".
	if rest, ok := strings.CutPrefix(pattern, "(.+?)"); ok {
		pattern = "([^:]+?)" + rest
	} else if verb, rest, ok := strings.Cut(pattern, " (.+?): "); ok && !strings.Contains(verb, " ") {
		pattern = verb + ` (\S+): ` + rest
	}
	if match := regexp.MustCompile("^" + pattern + "$").FindStringSubmatch(line); match != nil {
		for _, arg := range match[1:] {
			args = append(args, arg)
		}
	}
	return args
}

// mapParts applies fn to each part of text between separators.
func mapParts(text, separator string, fn func(string) string) string {
	parts := strings.Split(text, separator)
	for i, part := range parts {
		parts[i] = fn(part)
	}
	return strings.Join(parts, separator)
}
