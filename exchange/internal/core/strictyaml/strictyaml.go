// Package strictyaml decodes hand-written YAML files. Unknown and duplicate keys are errors.
package strictyaml

import (
	"bytes"
	"errors"
	"strings"
	"unicode"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/token"

	"xinqiao/exchange"
)

// Decode reads YAML that people write; its error shows the place.
func Decode(text []byte, to any) error {
	// The parser miscounts lines that end in CRLF.
	text = bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n"))
	if err := checkYAMLEncoding(text); err != nil {
		return err
	}
	err := yaml.NewDecoder(bytes.NewReader(exchange.Typed(text)), yaml.Strict(), yaml.DisallowUnknownField()).Decode(to)
	if err != nil {
		return errors.New(yaml.FormatError(err, false, true))
	}
	return nil
}

// checkYAMLEncoding refuses a document that is not UTF-8, unless everything outside its comments is ASCII.
func checkYAMLEncoding(text []byte) *exchange.EncodingError {
	err := exchange.CheckUTF8(text)
	if err == nil || err.UTF16 {
		return err
	}
	for _, t := range lexer.Tokenize(string(exchange.Typed(text))) {
		if t.Type != token.CommentType && strings.ContainsFunc(t.Value, func(r rune) bool { return r > unicode.MaxASCII }) {
			return err
		}
	}
	return nil
}
