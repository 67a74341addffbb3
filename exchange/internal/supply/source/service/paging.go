package service

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/document"
	"xinqiao/exchange/internal/supply/source"
)

// Paging says how a service divides a subject's rows into pages. It needs Total or Last.
type Paging struct {
	// Total is the path of the number of rows on all pages.
	Total string `yaml:"total,omitempty"`
	// Last holds the values that only the last page has.
	Last map[string]source.Literal `yaml:"last,omitempty"`
	// First is {page.number} of the first page. It has no default: a wrong one would skip rows.
	First *int `yaml:"first,omitempty"`
	// Cursor is the path of the next page's {page.cursor}, which is empty for the first page.
	Cursor string `yaml:"cursor,omitempty"`
}

const (
	maxPages     = 100
	maxPagesSize = 16 << 20
)

func (e *endpoint) checkPaging() error {
	p, uses := e.Paging, e.request.uses
	switch {
	case p != nil && e.NeverPages:
		return errors.New("set either paging or never_pages")
	case p == nil && !e.request.pages():
		return nil
	case p == nil || p.Total == "" && len(p.Last) == 0:
		return errors.New("paging needs total or last, which tell when all rows have been read")
	case uses["page.number"] != (p.First != nil):
		return errors.New("{page.number} and paging.first need each other")
	case uses["page.cursor"] != (p.Cursor != ""):
		return errors.New("{page.cursor} and paging.cursor need each other")
	}
	return nil
}

// pages reports whether the request can ask for a further page.
func (r requestTemplate) pages() bool {
	return r.uses["page.number"] || r.uses["page.offset"] || r.uses["page.cursor"]
}

// collect returns the rows of all pages, at least one, or an error, and the time of the data. It is the only place
// where a response becomes ErrNoRecord.
func (e *endpoint) collect(in inputs, send func(inputs) (response, error)) ([]responseRow, time.Time, error) {
	p := pager{endpoint: e, seen: map[string]int{}}
	if e.Paging != nil && e.Paging.First != nil {
		in.page = *e.Paging.First
	}
	for ; p.pages < maxPages && p.size <= maxPagesSize && len(p.rows) <= source.MaxSubjectRows; in.page++ {
		in.offset, in.cursor = len(p.rows), p.cursor
		r, err := send(in)
		if err != nil {
			return nil, p.asOf, err
		}
		done, err := p.add(r)
		if err == nil && e.AsOf != "" {
			err = p.readTime(r, in.now)
		}
		if err == nil && done {
			err = p.confirmEnd(r, in, send)
		}
		switch {
		case err != nil:
			return nil, p.asOf, err
		case done && len(p.rows) > 0:
			return p.rows, p.asOf, nil
		case done && e.confusesWrongName():
			return nil, p.asOf, source.NameDenial(exchange.DenyIncomplete,
				`"no record" could be due to a wrong name: set wrong_name if the service tells the two apart`)
		case done:
			return nil, p.asOf, source.ErrNoRecord
		}
	}
	return nil, p.asOf, source.ErrTooManyRows
}

// pager gathers the pages of one lookup.
type pager struct {
	*endpoint
	rows        []responseRow
	seen        map[string]int // the page on which each row was
	pages, size int
	total       int
	cursor      string
	asOf        time.Time // the earliest of all pages
}

func (p *pager) readTime(r response, now time.Time) error {
	at, err := p.item.DataTime(textAt(r.body, strings.TrimPrefix(p.AsOf, "$")), now)
	if err != nil {
		return fmt.Errorf("%w: as_of %s: %w", source.ErrResponse, p.AsOf, err)
	}
	if p.pages == 1 || at.Before(p.asOf) {
		p.asOf = at
	}
	return nil
}

// add takes the next page and reports whether it is the last. A last page leaves no rows only if it meets none.
func (p *pager) add(r response) (done bool, err error) {
	p.pages, p.size = p.pages+1, p.size+r.size
	var rows []responseRow
	if err = p.classify(r); errors.Is(err, source.ErrNoRecord) && p.hasAttributeRow(r) {
		err = conditions{found: p.found}.classify(r)
	}
	if errors.Is(err, source.ErrNoRecord) {
		err = cmp.Or(p.checkSuccess(r), err)
	}
	switch {
	case errors.Is(err, source.ErrNoRecord) && p.pages == 1:
		return true, p.checkNone(r)
	case errors.Is(err, source.ErrNoRecord): // the page after the last, if paging.last says so
	case err != nil:
		return false, err
	default:
		if rows, err = p.rowsOf(r); err != nil {
			return false, err
		} else if len(rows) == 0 && p.pages == 1 {
			return false, fmt.Errorf("%w: there is no record at %q, and none does not match", source.ErrResponse,
				p.Record)
		}
	}
	if p.rows = append(p.rows, rows...); p.Paging == nil {
		return true, p.checkSinglePage(r, len(rows))
	}
	if n := int64(len(rows)); n > p.longestPage.Load() {
		p.longestPage.Store(n)
	}
	for _, row := range rows {
		key := row.value.Content()
		if page, seen := p.seen[key]; seen && page != p.pages {
			return false, p.unfinished("it repeats a row of an earlier page")
		}
		p.seen[key] = p.pages
	}
	if done, err = p.isLast(r); err != nil || done {
		return done, err
	}
	p.cursor = textAt(r.body, p.Paging.Cursor)
	switch {
	case len(rows) == 0:
		return false, p.unfinished("it is empty, but is not the last")
	case !p.request.pages() || p.Paging.Cursor != "" && p.cursor == "":
		return false, p.unfinished("it is not the last, and the next one cannot be requested")
	}
	return false, nil
}

var pageSizeField = regexp.MustCompile(`(?i)(?:size|limit|rows|per_?page)\W{1,5}(\d+)`)

// pageSize returns the number of rows that the request seems to ask for, or 0.
func (q Item) pageSize() (size int) {
	if m := pageSizeField.FindStringSubmatch(fmt.Sprintln(q.Path, q.Body, q.Form, q.Embed)); m != nil {
		size, _ = strconv.Atoi(m[1])
	}
	return size
}

// confirmEnd asks for the page after the last, if that may be full. Some services give a page's length as the total.
func (p *pager) confirmEnd(last response, in inputs, send func(inputs) (response, error)) error {
	if !p.request.pages() || !p.item.NeedsLists() {
		return nil
	}
	n := len(p.rows) - in.offset
	full := n == p.askedRows || n%5 == 0 // a service may have a round limit of its own
	unknown := p.askedRows == 0 && n > 1
	in.cursor = textAt(last.body, p.Paging.Cursor)
	if n == 0 || !full && (!unknown || int64(n) < p.longestPage.Load()) || p.Paging.Cursor != "" && in.cursor == "" {
		return nil
	}
	in.page++
	in.offset = len(p.rows)
	in.pastEnd = true
	next, err := send(in)
	if err == nil {
		err = p.classify(next)
	}
	var rows []responseRow
	if errors.Is(err, source.ErrNoRecord) {
		err = p.checkSuccess(next)
	} else if err == nil {
		rows, err = p.rowsOf(next)
	}
	for _, row := range rows {
		if _, repeated := p.seen[row.value.Content()]; !repeated {
			return p.unfinished("it claims to be the last, but the next page has further rows: check paging")
		}
	}
	// Some services refuse a page past the end. That matters only if the total could be a full page's length.
	if err != nil && full && p.pages == 1 && len(p.Paging.Last) == 0 {
		return p.unfinished("it is full, and the next page fails: " + err.Error())
	}
	return nil
}

// hasAttributeRow reports whether none has taken an XML record with only attributes for an empty element.
func (p *pager) hasAttributeRow(r response) bool {
	want, required := p.none[p.Record]
	return required && want == "" && slices.ContainsFunc(p.item.Fields, func(f exchange.CatalogueField) bool {
		return p.Fields[f.Name] != p.Subject && textAt(r.body, p.Record+p.Fields[f.Name]) != ""
	})
}

func (p *pager) isLast(r response) (bool, error) {
	last := document.Condition(texts(p.Paging.Last)).Matches(r.body, p.Record)
	if p.Paging.Total == "" {
		return last, nil
	}
	total, err := strconv.Atoi(textAt(r.body, p.Paging.Total))
	switch {
	case err != nil:
		return false, p.unfinished("it has no number at paging.total")
	case total > source.MaxSubjectRows:
		return false, source.ErrTooManyRows
	case p.pages > 1 && total != p.total, len(p.rows) > total, last && len(p.rows) < total:
		return false, p.unfinished("its total contradicts the rows or an earlier page")
	}
	p.total = total
	return len(p.rows) == total, nil
}

// checkNone refuses a first page that meets none while it announces rows or a further page.
func (p *pager) checkNone(r response) error {
	if p.Paging == nil {
		return p.checkSinglePage(r, 0)
	}
	total := textAt(r.body, p.Paging.Total)
	last := document.Condition(texts(p.Paging.Last))
	more := total != "" && total != "0" || textAt(r.body, p.Paging.Cursor) != "" && !last.Matches(r.body, p.Record)
	for path := range last { // a response that means "no record" often has no paging fields
		more = more || textAt(r.body, path) != "" && !last.Matches(r.body, p.Record)
	}
	if more {
		return p.unfinished("it matches none, but announces more rows")
	}
	return nil
}

func (p *pager) unfinished(cause string) error {
	return fmt.Errorf("%w: page %d: %s", source.ErrResponse, p.pages, cause)
}

// textAt returns the single value at a path, or "" if there is none or the path is empty.
func textAt(v document.Value, path string) string {
	if path == "" {
		return ""
	}
	v, _, _ = v.Get(path)
	text, _ := v.Text()
	return strings.TrimSpace(text)
}
