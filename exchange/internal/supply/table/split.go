package table

import (
	"io"
	"strings"

	"xinqiao/exchange"
)

// splitter splits delimited text into records. encoding/csv cannot do this: it rejects ="…" guards and CR line
// endings, and with LazyQuotes an unclosed quote silently takes in the rows after it.
type splitter struct {
	rest      string
	line      int
	delimiter string
	literalCR bool // a lone CR does not end a line
	// starved is set when a result depends on where rest ends. Copies of the splitter share it.
	starved *bool

	// Of the last record:
	cells     []string
	multiline bool
	quoted    int // cells
	endedByCR bool
}

func strayQuote(line int) error {
	return exchange.Errorf("line %d: a stray or unclosed quote hides the lines after it: remove or close the quote",
		line)
}

func isLineEnd(r rune) bool { return r == '\r' || r == '\n' }

func isMultiline(s string) bool {
	return strings.IndexByte(s, '\n') >= 0 || strings.IndexByte(s, '\r') >= 0
}

func countLines(s string) int {
	return strings.Count(s, "\n") + strings.Count(s, "\r") - strings.Count(s, "\r\n")
}

func (s *splitter) scan() (record, error) {
	if s.rest == "" {
		*s.starved = true
		return record{}, io.EOF
	}
	rec := record{Row: Row{Line: s.line}}
	s.cells, s.multiline, s.endedByCR = s.cells[:0], false, false
	s.quoted = 0
	for {
		cell, wellFormed, err := s.cell()
		if err != nil {
			return rec, err
		}
		if s.cells = append(s.cells, unguard(cell)); len(s.cells) > maxColumns {
			return rec, exchange.Errorf("line %d: the row has more than %d cells", rec.Line, maxColumns)
		}
		if !wellFormed {
			rec.Err = exchange.Errorf("line %d, column %d: text follows a closing quote: "+
				"quote the whole cell and double the quotes in it", s.line, len(s.cells))
		}
		if s.rest == "" || s.rest[0] != s.delimiter[0] {
			break
		}
		s.rest = s.rest[len(s.delimiter):]
	}
	rec.unterminated = s.rest == ""
	if strings.HasPrefix(s.rest, "\r\n") {
		s.rest = s.rest[2:]
	} else if s.rest != "" {
		s.endedByCR, s.rest = s.rest[0] == '\r', s.rest[1:]
	}
	s.line++
	rec.Cells = s.cells
	return rec, nil
}

// cellEnd returns the offset of the first delimiter or line ending in text.
func (s *splitter) cellEnd(text string, literalCR bool) int {
	first := s.delimiter[0]
	for i := range len(text) {
		c := text[i]
		if c != first && c > '\r' {
			continue
		}
		if c == first && (len(s.delimiter) == 1 || strings.HasPrefix(text[i:], s.delimiter)) {
			return i
		}
		if c == '\n' || c == '\r' && (!literalCR || i+1 == len(text) || text[i+1] == '\n') {
			if literalCR && c == '\r' && i+1 == len(text) {
				*s.starved = true
			}
			return i
		}
	}
	*s.starved = true
	return len(text)
}

// cell consumes one cell up to its delimiter or line ending. Quotes inside an unquoted cell are text.
func (s *splitter) cell() (cell string, wellFormed bool, err error) {
	if s.rest != "" && s.rest[0] > '"' && s.rest[0] != '=' && s.rest[0] != bom[0] { // no quote can follow
		return s.unquoted(s.rest), true, nil
	}
	body, quoted := strings.CutPrefix(strings.TrimPrefix(strings.TrimPrefix(strings.TrimLeft(s.rest, " "), bom), "="), `"`)
	if !quoted {
		return s.unquoted(s.rest), true, nil
	}
	s.quoted++
	end, escaped := 0, false
	for {
		i := strings.IndexByte(body[end:], '"')
		if i < 0 {
			*s.starved = true
			return "", false, strayQuote(s.line)
		}
		if end += i; !strings.HasPrefix(body[end:], `""`) {
			break
		}
		end, escaped = end+2, true
	}
	cell = body[:end]
	closed := strings.Trim(s.unquoted(body[end+1:]), " \t") == ""
	switch multiline := isMultiline(cell); {
	case multiline && !closed:
		return "", false, strayQuote(s.line)
	case !closed:
		return strings.ReplaceAll(s.unquoted(body), `"`, ""), false, nil
	case multiline:
		s.line, s.multiline = s.line+countLines(cell), true
		cell = strings.ReplaceAll(cell, "\r\n", "\n")
	}
	if escaped {
		cell = strings.ReplaceAll(cell, `""`, `"`)
	}
	return cell, true, nil
}

// unquoted consumes text, a suffix of the input, up to the end of a cell.
func (s *splitter) unquoted(text string) string {
	end := s.cellEnd(text, s.literalCR)
	s.rest = text[end:]
	return text[:end]
}

// unguard removes the ="…" that exports add to stop a spreadsheet from reading text as a number.
func unguard(cell string) string {
	if body, ok := strings.CutPrefix(cell, `="`); ok && body != "" && strings.IndexByte(body, '"') == len(body)-1 {
		return body[:len(body)-1]
	}
	return cell
}
