package cli

import (
	"errors"
	"io/fs"
	"reflect"
	"runtime"
	"strings"
	"syscall"

	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/lang"
)

// ErrorText returns an error and its hint, translated and safe to print on a terminal.
func ErrorText(l *Locale, err error) string {
	text := l.Translate(err)
	if e, ok := errors.AsType[*exchange.Error](err); ok && e.Code == exchange.CodeUpgrade {
		// Leave out the command's own hints, which would mislead.
		prefix := string(e.Code) + " "
		text = prefix + l.Text(strings.TrimPrefix(e.Msg, prefix))
	} else if ok {
		text = strings.Replace(text, e.Msg, l.Text(e.Msg), 1)
	}
	if hint := HintOf(err); hint != "" {
		text += "\n" + l.Text(hint)
	}
	return strings.Map(SafeRune, text)
}

// Translate returns the text of an error and of the errors in it. The key of an error of another type, such as one from
// errors.New, is its fixed text.
func (l *Locale) Translate(err error) string {
	switch e := err.(type) {
	case *exchange.Message:
		return l.messages().Format(lang.ZH, e.Key, lang.TranslateErrors(e.Args, l.Translate)...)
	case exitError:
		return l.Translate(e.err)
	case *hintError:
		return strings.TrimRight(l.Translate(e.err), "\n") + "\n" + l.Translate(e.hint)
	case *admin.Error:
		if text, ok := strings.CutPrefix(e.Message, string(exchange.CodeStandby)+" "); ok {
			return string(exchange.CodeStandby) + " " + l.Chain(text)
		}
	case *fs.PathError:
		return l.Translate(pathError(e))
	case interface{ Unwrap() []error }:
		if reflect.TypeOf(err) == reflect.TypeOf(errors.Join(err, err)) { // not fmt.Errorf with several %w
			var lines []string
			for _, joined := range e.Unwrap() {
				lines = append(lines, l.Translate(joined))
			}
			return strings.Join(lines, "\n")
		}
	}
	return l.Text(err.Error())
}

// Chain translates an error of the form "step: cause" that has passed between a department's hosts as plain text.
func (l *Locale) Chain(text string) string {
	step, cause, _ := strings.Cut(text, ": ")
	for _, verb := range []string{"%w", "%s"} {
		if key := step + ": " + verb; cause != "" && l.Text(key) != key {
			return strings.Replace(l.Text(key), verb, l.Chain(cause), 1)
		}
	}
	return l.Text(text)
}

// pathError returns e with a key, and the same English text.
func pathError(e *fs.PathError) error {
	switch {
	case e.Op == "open" && e.Err == syscall.ENOENT && runtime.GOOS != "windows": // which has another text for it
		return exchange.Errorf("open %s: no such file or directory", e.Path)
	case e.Op == "open" && e.Err == syscall.EACCES:
		return exchange.Errorf("open %s: permission denied", e.Path)
	case e.Op == "open keyring" && e.Err == keyring.ErrPassphrase:
		return exchange.Errorf("open keyring %s: the passphrase does not open this keyring", e.Path)
	}
	return exchange.Errorf(e.Op+" %s: %w", e.Path, e.Err)
}

// Field translates a text in a node's response: by its key if it has one, and otherwise as a fixed text.
func (l *Locale) Field(english string, key *exchange.Message) string {
	if key != nil && l.messages().Has(key.Key) {
		return l.Translate(key)
	}
	return l.Text(english)
}
