package database

import (
	"context"
	"database/sql"
	"fmt"
	"hash/maphash"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"xinqiao/exchange/internal/supply/reading"
	"xinqiao/exchange/internal/supply/source"
)

// noScan is the value of Query.Scan that turns the scan off.
const noScan = "none"

// These match SQL in which literals and comments are blanked.
var (
	sqlOpaque    = regexp.MustCompile(`(?s)'[^']*'|--[^\n]*|/\*.*?\*/|"[^"]*"|` + "`[^`]*`")
	sqlParameter = regexp.MustCompile(`(?i)([^<>!]=\s*)?(?:\$1|\?|:1|@p1)(?:::\w+)?`)
	sqlWhere     = regexp.MustCompile(`(?i)\bwhere\b`)
	sqlLimit     = regexp.MustCompile(`(?i)\b(?:limit\s+\d+|fetch\s+first\s+\d*\s*rows?\s+only)[\s;]*$`)
	sqlFirstRows = regexp.MustCompile(`(?i)\b(?:limit|fetch|top|rownum|distinct|group\s+by)\b`)
	sqlTopRows   = regexp.MustCompile(`(?i)\b(?:limit|fetch|top|rownum)\b`)
	sqlCondition = regexp.MustCompile(`(?i)\b(?:where|and|having|join)\b`)
	sqlGroup     = regexp.MustCompile(`(?i)\bgroup\s+by\b`)
	sqlAggregate = regexp.MustCompile(`(?i)\b(?:count|sum|avg|min|max|exists|\w*agg|group_concat)\s*\(`)
)

// query is one item of an open database.
type query struct {
	Query
	item  *source.Mapping
	seed  maphash.Seed // of the fingerprints
	clock func() time.Time

	// What the text of SQL shows:
	parameters int  // how often the driver needs the identifier
	derived    bool // Scan is made from it
	echoes     bool // it may return the requested identifier instead of the stored one
	limited    bool // it returns only some of a subject's rows in the scan
	filtered   bool // it may return none of them
	grouped    bool // it has GROUP BY; this can only withhold an answer
	aggregates bool // it has that or an aggregate function; the same applies

	checker  *checker
	prepared atomic.Pointer[sql.Stmt] // SQL, for MariaDB
	scanner
}

func blankSQL(statement string) string {
	return sqlOpaque.ReplaceAllStringFunc(statement, func(s string) string { return strings.Repeat(" ", len(s)) })
}

func newQuery(config Query, item *source.Mapping, mariadb bool) *query {
	lookup, scan := blankSQL(config.SQL), blankSQL(config.Scan)
	surplus := func(words *regexp.Regexp) int {
		return len(words.FindAllString(lookup, -1)) - len(words.FindAllString(scan, -1))
	}
	q := &query{Query: config, item: item, parameters: 1, limited: surplus(sqlFirstRows) > 0,
		filtered: config.Scan != "" && surplus(sqlCondition) > 1, grouped: sqlGroup.MatchString(lookup),
		seed: maphash.MakeSeed()}
	q.aggregates = q.grouped || sqlAggregate.MatchString(lookup)
	for _, at := range sqlParameter.FindAllStringSubmatchIndex(lookup, -1) {
		q.echoes = q.echoes || at[2] < 0 || !sqlWhere.MatchString(lookup[:at[0]])
	}
	if mariadb && len(item.OtherSubjects) > 0 {
		q.parameters = strings.Count(lookup, "?")
	}
	if q.Scan == noScan {
		q.Scan = ""
	} else if q.Scan == "" && !q.echoes {
		q.Scan, q.derived = deriveScan(q.SQL, lookup), true
	}
	return q
}

// deriveScan turns each "= PARAMETER" of a lookup into "IS NOT NULL". It returns "" if that would not give all rows.
// blanked is the result of blankSQL.
func deriveScan(lookup, blanked string) string {
	if at := sqlLimit.FindStringIndex(blanked); at != nil {
		lookup, blanked = lookup[:at[0]], blanked[:at[0]]
	}
	uses := sqlParameter.FindAllStringIndex(blanked, -1)
	if uses == nil || sqlTopRows.MatchString(blanked) {
		return ""
	}
	for _, at := range slices.Backward(uses) {
		lookup = lookup[:at[0]+strings.LastIndex(blanked[at[0]:at[1]], "=")] + " IS NOT NULL" + lookup[at[1]:]
	}
	return lookup
}

// unscannable reports whether the item has to do without a scan.
func (q *query) unscannable() bool { return q.Scan == "" || q.derived && q.currentStatus().err != nil }

func (q *query) arguments(spelling string) []any { return slices.Repeat([]any{spelling}, q.parameters) }

// eachOf runs the lookup for one spelling of an identifier, and skips the rows that are not in force.
func (q *query) eachOf(ctx context.Context, tx transaction, spelling string, visit func(source.Row) error) error {
	err := q.each(ctx, tx, q.SQL, q.arguments(spelling), func(r source.Row) (err error) {
		r.Status, err = q.item.StatusOf(r.UndeclaredNames(), r.Cell)
		if err != nil || r.Status == source.NotInForce {
			return err
		}
		return visit(r)
	})
	if err != nil {
		return source.Redact(err, spelling)
	}
	return nil
}

// each runs a statement and calls visit with each row. The row's slices are reused.
func (q *query) each(
	ctx context.Context, tx transaction, statement string, args []any, visit func(source.Row) error,
) error {
	result, err := tx.selectData(ctx, statement, args...)
	if err != nil {
		return err
	}
	defer result.Close()
	header, at, err := q.columns(result.names, args == nil)
	if err != nil {
		return err
	}
	picked, subjects := make([]string, len(at)), len(at)-len(q.item.Fields)
	r := source.Row{Subjects: picked[:subjects], Values: picked[subjects:], Header: header}
	for r.Line = 1; result.Next(); r.Line++ {
		if r.Cells, err = result.cells(); err != nil {
			return err
		}
		for i, column := range at {
			if picked[i] = r.Cells[column]; i >= subjects && q.item.Fields[i-subjects].Type == "image" {
				picked[i], r.Cells[column] = imageURL(picked[i]), ""
			}
		}
		if err := visit(r); err != nil {
			return err
		}
	}
	return withoutValues(result.Err())
}

// columns returns a result's header, and the positions of the subjects and then the fields. Only a scan may have
// further columns than the contract's and the birth date.
// Names are compared without case: Oracle returns unquoted ones in upper case.
func (q *query) columns(names []string, scan bool) (header []source.Column, at []int, err error) {
	find := func(list []string, name string) int {
		return slices.IndexFunc(list, func(other string) bool { return strings.EqualFold(other, name) })
	}
	wanted := append([]string{source.SubjectColumn}, q.item.OtherSubjects...)
	declared := slices.Concat(wanted, q.item.NotSubjects)
	for _, f := range q.item.Fields {
		wanted = append(wanted, string(f.Name))
	}
	for _, name := range q.item.Contract.Filters {
		if find(names, name) < 0 {
			return nil, nil, source.ErrNoContractColumn(name)
		}
	}
	for i, name := range names {
		known := find(wanted, name) >= 0 || q.item.Contract.Names(name) || reading.IsBirthDate(name)
		if find(names, name) != i || !scan && !known {
			return nil, nil, fmt.Errorf("%w: column %q is none of them, or stands twice", source.ErrMapping, name)
		}
		header = append(header, source.Column{Name: name, Declared: find(declared, name) >= 0})
	}
	for _, name := range wanted {
		if at = append(at, find(names, name)); at[len(at)-1] < 0 {
			return nil, nil, fmt.Errorf("%w: there is no column %q", source.ErrMapping, name)
		}
	}
	return header, at, nil
}

var subjectAlias = regexp.MustCompile("(?i)([\\pL\\d_]+)[\"`\\]]?\\s+AS\\s+" + source.SubjectColumn + `\b`)

// subjectLabel returns the database's own name for the column that a query selects as the subject, or "".
func subjectLabel(q Query) string {
	if m := subjectAlias.FindStringSubmatch(q.Scan + " " + q.SQL); m != nil {
		return strings.Clone(m[1])
	}
	return ""
}
