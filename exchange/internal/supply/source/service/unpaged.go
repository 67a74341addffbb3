package service

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/quality"
)

// An item without Paging reads one response. These checks keep a first page from passing for all rows.

const pagingCheck = "paging"

// checks returns the check of paging, unless it is fine.
func (e *endpoint) checks() []quality.Check {
	if e.lacksPaging(0) {
		return []quality.Check{e.unstatedPaging()}
	}
	if c := e.unpaged.Load(); c != nil {
		return []quality.Check{*c}
	}
	return nil
}

// lacksPaging reports whether an answer from that many rows needs a statement that the owner has not made. An item that
// picks the row in force among several depends on all of them, as a list does.
func (e *endpoint) lacksPaging(rows int) bool {
	return e.Paging == nil && !e.NeverPages && (e.item.NeedsLists() || rows > 1)
}

func (e *endpoint) unstatedPaging() quality.Check {
	// it withholds only the responses from several rows
	c := quality.Check{Name: pagingCheck, Result: quality.CheckUnknown}
	if e.item.NeedsLists() {
		c.Withholds = quality.WithholdsAll
	}
	return c.Explained(exchange.Messagef("a response may have only the first page of a subject's rows"),
		exchange.Messagef(`Under the item, describe the service's paging, or add "never_pages: true" if one `+
			`response always has all rows (item add --total PATH or none)`))
}

// checkPagingStated returns ErrHeld if an answer from that many rows lacks the owner's statement about paging.
func (e *endpoint) checkPagingStated(rows int) error {
	if !e.lacksPaging(rows) {
		return nil
	}
	return e.fail(e.unstatedPaging())
}

// checkSinglePage returns ErrHeld if a response shows that it lacks rows. No declaration counts against that.
func (e *endpoint) checkSinglePage(r response, rows int) error {
	sign := e.signOfPages(r, rows)
	if sign == "" {
		return nil
	}
	c := quality.Check{Name: pagingCheck, Result: quality.CheckNotFine}
	return e.fail(c.Explained(exchange.Messagef("%s shows that a response has only some of a subject's rows", sign),
		exchange.Messagef(`Under the item, describe the service's paging. If that value means something `+
			`else, list its path under ignore, starting with $`)))
}

// fail keeps a check for the report, and returns it as ErrHeld.
func (e *endpoint) fail(c quality.Check) error {
	e.unpaged.Store(&c)
	return source.HeldBecause(c.Message())
}

// pagingField matches the end of the paths at which services say how many rows or pages they have, or that more follow.
var pagingField = regexp.MustCompile(`(?i)/@?(?:odata\.)?(?:` +
	`(?P<rows>total[_-]?(?:count|num|number|size|rows?|records?|elements|items|results)?|records?[_-]?total|` +
	`(?:records?|rows?|data)?[_-]?count)|` +
	`(?P<pages>pages|total[_-]?pages?|page[_-]?(?:count|total))|` +
	`(?P<more>(?:has[_-]?)?more|has[_-]?next(?:[_-]?page)?|(?:is[_-]?)?truncated)|` +
	`(?P<last>(?:is[_-]?)?last(?:[_-]?page)?)|` +
	`(?P<next>next(?:[_-]?(?:page|cursor|link|url|token|offset|marker|page[_-]?(?:token|url))|/href)?))$`)

var nextLink = regexp.MustCompile(`(?i)rel\s*=\s*"?next`)

// signOfPages names what shows that the service has more than these rows, or returns "".
func (e *endpoint) signOfPages(r response, rows int) string {
	if list, _, _ := r.body.Get(e.Record); list.IsObject() && !e.item.NeedsLists() && rows > 0 {
		return "" // a total beside a single record is about something else
	}
	switch {
	case exceeds(r.header.Get("X-Total-Count"), rows):
		return "X-Total-Count"
	case slices.ContainsFunc(r.header.Values("Link"), nextLink.MatchString):
		return "Link"
	case rows > 1 && rows == e.askedRows: // the page is full
		return "size=" + strconv.Itoa(rows)
	}
	for path, text := range r.body.Around(e.Record) {
		m := pagingField.FindStringSubmatch(path)
		if m == nil || e.explains("$"+path) {
			continue
		}
		kind := pagingField.SubexpNames()[1+slices.IndexFunc(m[1:], func(s string) bool { return s != "" })]
		if announcesMore(kind, strings.ToLower(text), rows) {
			return m[0] // the rest of the path could have an identifier
		}
	}
	return ""
}

// explains reports whether the mapping gives a path outside the record a meaning.
func (e *endpoint) explains(path string) bool {
	return slices.Contains(e.Ignore, path) || slices.Contains(e.item.Contract.FieldColumns, path)
}

// announcesMore reads the value of one of pagingField's groups.
func announcesMore(kind, value string, rows int) bool {
	switch kind {
	case "rows":
		return exceeds(value, rows)
	case "pages":
		return exceeds(value, 1)
	case "more":
		return slices.Contains([]string{"true", "1", "y", "yes"}, value)
	case "last":
		return value == "false" && rows > 0 // some services have no last page if they have no page
	}
	return !slices.Contains([]string{"", "0", "1", "-1", "false", "null"}, value)
}

func exceeds(number string, limit int) bool {
	n, err := strconv.Atoi(number)
	return err == nil && n > limit
}
