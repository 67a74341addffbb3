package table

import (
	"io"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

const colourWord = `[红橙黄绿蓝紫灰粉]`

var (
	// legend applies to folded text.
	legend = regexp.MustCompile(`^图例|(?:^|[^\p{Han}]|[表其]中|以[上下]|名单中?)[标涂]注?` + colourWord + `..|` +
		colourWord + `(?:色?(?:底[色纹]|字体|背景|填充|标[记注识示出])|[色底字](?:的|行|字|部分|人员)*(?:[为是系:=]|表示|代表|均?已))|` +
		`[带标打加有注]["“'‘]?[` + signs + `]|[` + signs + `]["”'’]?号?(?:[为:=]|表示|代表)|(?:星号|删除线|批注)(?:[的为者]|表示)|` +
		`^(?:rows?)?(?:marked|highlighted|shaded|in(?:red|yellow))`)
	prose = regexp.MustCompile(`\p{Han}{4}|\pL \pL+ \pL`)
)

// isLegend reports whether a row without an identifier explains a mark, as 标红人员已去世 does.
func isLegend(keys []string) bool {
	if len(keys) <= 2 { // a comma in a text file may divide the sentence
		return legend.MatchString(keys[0])
	}
	return !slices.ContainsFunc(keys, func(key string) bool { return !legend.MatchString(key) })
}

// isSentence reports whether a row has only one cell, with prose in it.
func isSentence(rec *record) bool {
	const maxHeading = 10
	text := ""
	for _, cell := range rec.Cells {
		if text != "" && cell != "" {
			return false
		}
		text += cell
	}
	return utf8.RuneCountInString(text) > maxHeading && len(rec.bad) == 0 && prose.MatchString(text) &&
		!hasIdentifier(rec.Cells) && !toolError.MatchString(text)
}

// noteScanner marks the sentences after the last data row as notes. Between rows, a sentence may be a heading.
type noteScanner struct {
	scanner
	ahead []record
	err   error // follows the records ahead
}

func (s *noteScanner) scan() (record, error) {
	if len(s.ahead) == 0 && s.err == nil {
		rec, err := s.scanner.scan()
		if err != nil || !isSentence(&rec) {
			return rec, err
		}
		s.readAhead(rec)
	}
	if len(s.ahead) == 0 {
		return record{}, s.err
	}
	rec := s.ahead[0]
	s.ahead = s.ahead[1:]
	return rec, nil
}

// readAhead reads from a sentence up to the next data row.
func (s *noteScanner) readAhead(rec record) {
	for size := 0; s.err == nil; rec, s.err = s.scanner.scan() {
		if isBlank(rec.Cells) && len(rec.bad) == 0 {
			continue
		}
		rec.Cells = slices.Clone(rec.Cells)
		s.ahead = append(s.ahead, rec)
		size += rowSize(rec.Cells)
		isNote := rec.note || isSentence(&rec) || isFooter(rec.Cells) || continuesFooter(rec.Cells)
		if !isNote || hasIdentifier(rec.Cells) || size > previewSize {
			return
		}
	}
	for i := range s.ahead {
		s.ahead[i].note = s.err == io.EOF
	}
}

// addNote keeps the first and the last notes of a table that has too many, because legends stand at its ends.
func (n *layoutNotes) addNote(cells []string) {
	const maxNotes, maxLength = 50, 300
	text := []rune(strings.Join(strings.Fields(strings.Join(cells, " ")), " "))
	note := string(text[:min(len(text), maxLength)])
	if slices.Contains(n.Notes, note) {
		return
	}
	if len(n.Notes) == maxNotes {
		n.Notes = slices.Delete(n.Notes, maxNotes/2, maxNotes/2+1)
	}
	n.Notes = append(n.Notes, note)
}
