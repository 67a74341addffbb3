package table

import (
	"cmp"
	"errors"
	"io"
	"regexp"
	"strconv"
	"strings"

	"golang.org/x/net/html"

	"xinqiao/exchange"
)

var (
	gbCharset    = regexp.MustCompile(`(?i)<meta[^>]*charset\s*=["' ]*gb`)
	otherCharset = regexp.MustCompile(`(?i)<meta[^>]*charset\s*=["' ]*(big5|shift.jis|euc-[jk]\w)`)
)

// htmlScanner reads the rows of all tables in a page as one sheet. Text between tables becomes rows of notes.
type htmlScanner struct {
	grid
	tokens *html.Tokenizer
	header header // zero during the preview
	styles styleSheet
	ready  []record
	err    error

	inBody             bool
	depth              int         // open tables
	table, headerTable int         // count the table tags so far, and up to the header
	covered            map[int]int // by column, the last row that a cell spans

	row                    *record   // nil between rows
	current                *htmlCell // nil between cells
	outside                htmlCell
	groupStruck, rowStruck bool
	rowPaint               paint
}

// openHTML trusts the bytes before a declared charset, which is often copied from a template.
func openHTML(c chunks, head []byte, o Options) (*Reader, error) {
	c.markup = true
	input, err := newDecoder(c, head, o.Encoding)
	if err != nil && o.Encoding == "" && gbCharset.Match(head) {
		input, err = newDecoder(c, head, "gb18030")
	}
	if err != nil {
		return nil, err
	}
	if m := otherCharset.FindSubmatch(head); m != nil && o.Encoding == "" && input.convert != nil {
		return nil, exchange.Errorf("the file is in %s: save it as UTF-8", string(m[1]))
	}
	rows, scanErr := preview(newHTMLScanner(*input, header{}))
	h, err := findHeader(rows, o.Columns)
	if err = cmp.Or(scanErr, err); err != nil {
		return nil, input.explain(err)
	}
	return newReader(newHTMLScanner(*input, h), input, h, o), nil
}

func newHTMLScanner(input decoder, h header) *htmlScanner {
	s := &htmlScanner{tokens: html.NewTokenizer(&input), header: h, covered: map[int]int{}}
	s.styles.selectors = map[string]effect{}
	s.styles.paints = map[string]paint{}
	s.tokens.SetMaxBuf(maxText)
	s.offset = func() int64 { return input.offset }
	return s
}

func (s *htmlScanner) scan() (record, error) {
	for len(s.ready) == 0 && s.err == nil {
		s.fail(s.readToken())
	}
	if len(s.ready) == 0 {
		return record{}, s.err
	}
	rec := s.ready[0]
	s.ready = s.ready[1:]
	return rec, nil
}

// fail keeps the first error that is not nil.
func (s *htmlScanner) fail(err error) { s.err = cmp.Or(s.err, err) }

func (s *htmlScanner) readToken() error {
	kind := s.tokens.Next()
	if kind == html.ErrorToken {
		return s.finish(s.tokens.Err())
	}
	if kind == html.SelfClosingTagToken {
		s.tokens.NextIsNotRawText()
	}
	t := s.tokens.Token()
	cell := cmp.Or(s.current, &s.outside)
	switch {
	case kind == html.CommentToken, kind == html.DoctypeToken:
	case kind == html.TextToken:
		cell.write(t.Data)
	case kind == html.StartTagToken && (t.Data == "style" || t.Data == "script" || t.Data == "title"):
		if s.tokens.Next() == html.TextToken && t.Data == "style" {
			return s.styles.add(string(s.tokens.Text()))
		}
	case t.Data == "meta":
		s.styles.byExcel = s.styles.byExcel || strings.HasPrefix(htmlAttribute(t, "content"), "Microsoft Excel")
	case !s.readStructure(t):
		effects := s.styles.effectsOf(t)
		if s.styles.byExcel && len(cell.text) > 0 {
			effects &^= hides
		}
		cell.readTag(t, effects)
		cell.addPaint(s.styles.paintOf(t))
	}
	if len(cell.text) > maxText || len(cell.open) > maxDepth {
		return tooLarge("a cell with too much text or markup")
	}
	return nil
}

func (s *htmlScanner) finish(err error) error {
	switch {
	case errors.Is(err, html.ErrBufferExceeded):
		return tooLarge("an HTML tag or text of more than 2 MiB")
	case err != io.EOF:
		return err
	case s.table == 0:
		return exchange.Errorf("the file is HTML or XML without a table: save it as .xlsx or CSV")
	case s.depth > 0, s.inBody, s.row != nil, len(s.tokens.Raw()) > 0:
		return exchange.Errorf("the HTML file is cut off before its closing tags: export it again")
	}
	s.endNote()
	return io.EOF
}

// readStructure handles a tag that delimits cells, rows or tables, and returns false for any other.
func (s *htmlScanner) readStructure(t html.Token) bool {
	start := t.Type != html.EndTagToken
	switch t.Data {
	case "td", "th":
		s.endCell()
		if start {
			s.startRow()
			s.current = &htmlCell{tag: t, struck: s.groupStruck || s.rowStruck || s.styles.strikes(t)}
			s.current.paint = s.styles.paintOf(t).over(s.rowPaint)
		}
	case "tr":
		s.endRow()
		if start {
			s.startRow()
			s.rowStruck = s.styles.strikes(t)
			s.rowPaint = s.styles.paintOf(t)
			s.row.Hidden = s.styles.effectsOf(t)&hides != 0
		}
	case "table":
		if start && s.row != nil {
			s.row.Err = exchange.Errorf("line %d: a cell contains another table: save the file as .xlsx or CSV", s.line)
		}
		s.endGroup(t)
		s.table++
		if start {
			s.depth++
		} else {
			s.depth = max(0, s.depth-1)
		}
	case "thead", "tbody", "tfoot", "caption":
		s.endGroup(t)
	case "body", "html":
		s.endGroup(t)
		s.inBody = start && t.Data == "body"
	default:
		return false
	}
	return true
}

// endGroup ends a group of rows, beyond which no cell spans.
func (s *htmlScanner) endGroup(next html.Token) {
	s.endRow()
	s.endNote()
	s.active = nil
	clear(s.covered)
	s.groupStruck = s.styles.strikes(next)
}

func (s *htmlScanner) endNote() {
	text, _ := joinRuns(string(s.outside.text), false) // hidden text may state a row count too
	text = collapseSpace(text)
	s.outside = htmlCell{}
	if text != "" {
		s.line++
		err := exchange.Errorf("line %d: the text is outside the table: move or delete it", s.line)
		s.ready = append(s.ready, record{Row: Row{Line: s.line, Cells: []string{text}, Err: err}, note: true})
	}
}

func (s *htmlScanner) startRow() {
	if s.row == nil {
		s.line++
		s.row = &record{Row: Row{Line: s.line}}
		s.cells = make([]string, 0, s.header.cells) // the previous row may not have been returned yet
		s.size = 0
		s.skipCovered()
	}
}

// skipCovered passes the columns that cells of earlier rows span.
func (s *htmlScanner) skipCovered() {
	for s.covered[len(s.cells)] >= s.line {
		s.cells = append(s.cells, "")
	}
}

func (s *htmlScanner) endCell() {
	c := s.current
	if c == nil {
		return
	}
	s.current = nil
	column := len(s.cells)
	text, marker := c.value()
	if marker != "" {
		s.row.bad = append(s.row.bad, badCell{column, marker})
	}
	s.row.setPaint(column, c.paint)
	s.cells = append(s.cells, text)
	s.cell(column + spanOf(c.tag, "colspan") - 1)
	if bottom := s.line + spanOf(c.tag, "rowspan") - 1; bottom > s.line {
		s.pending = append(s.pending, span{int32(column), int32(s.line), int32(bottom)})
		for i := column; i < len(s.cells); i++ {
			s.covered[i] = bottom
		}
	}
	s.skipCovered()
	if len(s.cells) > maxColumns {
		s.fail(exchange.Errorf("line %d: the row has more than %d cells", s.line, maxColumns))
	}
	s.fail(s.grow(text))
}

func spanOf(t html.Token, name string) int {
	const maxSpan = 65534
	n, _ := strconv.Atoi(strings.TrimSpace(cmp.Or(htmlAttribute(t, name), "1"))) // an invalid span counts as 1
	return min(max(n, 1), maxSpan)
}

func (s *htmlScanner) endRow() {
	s.endCell()
	rec := s.row
	if rec == nil {
		return
	}
	s.row = nil
	s.rowStruck = false
	s.rowPaint = paint{}
	width := len(s.cells)
	s.fail(s.fillMerged(rec))
	rec.Cells = s.cells
	if s.line <= s.header.line {
		s.headerTable = s.table
	} else if s.header.line > 0 && (width < len(s.header.names) || width > s.header.cells) {
		// Cells have no addresses, so a missing one shifts the others.
		rec.Err = exchange.Errorf("line %d: the row has %d cells and the header has %d: export the table again",
			s.line, width, s.header.cells)
		rec.note = s.table != s.headerTable && len(filledKeys(s.cells)) <= 2 // a table that lays out the page
	}
	s.ready = append(s.ready, *rec)
}
