package stamp

import (
	"bytes"
	"regexp"
)

const maxNesting = 10_000

var imageEnd = regexp.MustCompile(`\sEI(\s|$)`)

// nesting counts a page's unmatched operators that save (q) and restore (Q) the graphics state.
type nesting struct{ open, surplus int }

// add reads the next content stream. It skips strings, comments, names and inline images.
func (n *nesting) add(content []byte) {
	for len(content) > 0 {
		length := 1
		switch content[0] {
		case 0, '\t', '\n', '\f', '\r', ' ', ')', '<', '>', '[', ']':
		case '(':
			length = stringLength(content)
		case '%':
			length = tokenLength(content, "\r\n")
		default:
			length = tokenLength(content, "\x00\t\n\f\r ()<>[]/%")
		}
		switch token := content[:length]; {
		case string(token) == "q":
			n.open++
		case string(token) == "Q" && n.open > 0:
			n.open--
		case string(token) == "Q":
			n.surplus++
		case string(token) == "ID":
			end := imageEnd.FindIndex(content)
			if end == nil {
				return
			}
			length = end[1]
		}
		content = content[length:]
	}
}

func tokenLength(content []byte, delimiters string) int {
	if i := bytes.IndexAny(content[1:], delimiters); i >= 0 {
		return 1 + i
	}
	return len(content)
}

func stringLength(content []byte) int {
	for i, depth := 0, 0; i < len(content); i++ {
		switch content[i] {
		case '\\':
			i++
		case '(':
			depth++
		case ')':
			if depth--; depth == 0 {
				return i + 1
			}
		}
	}
	return len(content)
}
