package trial

import (
	"bytes"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"

	"xinqiao/exchange"
)

var (
	placeholderPattern = regexp.MustCompile(`\{([a-z][\w-]*(?:\.[\w.-]+)?)(?::[^{}"<>]*)?\}`)
	indentation        = regexp.MustCompile(`(?m)^[ \t]+`)
	lineEnds           = regexp.MustCompile(`[ \t]*[\r\n](?:[ \t]*[\r\n])*`)
)

// DecodeTemplate returns the text of a file in UTF-8, UTF-16 or GBK. It evens out what differs between editors: line
// ends, blank lines and tabs in the margin.
func DecodeTemplate(file []byte) (string, error) {
	if other := exchange.CheckUTF8(file); other != nil {
		var charset encoding.Encoding = simplifiedchinese.GB18030
		if other.UTF16 && file[0] == 0 {
			charset = unicode.UTF16(unicode.BigEndian, unicode.UseBOM)
		} else if other.UTF16 {
			charset = unicode.UTF16(unicode.LittleEndian, unicode.UseBOM)
		}
		var err error
		if file, err = charset.NewDecoder().Bytes(file); err != nil {
			return "", err
		}
	}
	text := lineEnds.ReplaceAllString(string(bytes.Trim(file, "\ufeff\x1a \t\r\n")), "\n")
	spaces := func(margin string) string { return strings.ReplaceAll(margin, "\t", "  ") }
	return indentation.ReplaceAllStringFunc(text, spaces), nil
}

// Placeholders returns the names of a template's placeholders.
func Placeholders(template string) (names []string) {
	for _, found := range placeholderPattern.FindAllStringSubmatch(template, -1) {
		names = append(names, found[1])
	}
	return names
}

// HasPlaceholder reports whether a template has a placeholder of that name.
func HasPlaceholder(template, name string) bool { return slices.Contains(Placeholders(template), name) }
