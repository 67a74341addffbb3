package itemdraft

import (
	"regexp"
	"slices"
	"strings"

	"xinqiao/exchange/internal/node/editing/fileedit"
	"xinqiao/exchange/internal/supply/source/database"
)

const quotedName = `"(?:[^"]|"")+"` + "|`(?:[^`]|``)+`"

// These match what query.mapping writes.
var (
	draftedColumn = regexp.MustCompile(`(` + quotedName + `) AS (` + quotedName + `|` + subjectAlias + `)`)
	draftedScan   = regexp.MustCompile(`(?s)^SELECT (?P<list>(?:` + draftedColumn.String() + `(?:, )?)+)` +
		`(?P<from> FROM \((?P<inner>.*)\) (?:AS )?q)$`)
	draftedWhere = regexp.MustCompile(`^ WHERE (?:q\.(?:` + quotedName + `)| = |\$1|:1|@p1|\?| OR | IN \(|, |\))+$`)
)

// ParseDrafted returns the query of all rows from which this package has drafted an item's queries, and its columns by
// the names under which they are selected. The map is nil if somebody has written or changed the queries by hand.
func ParseDrafted(q database.Query) (inner string, columns map[string]string) {
	m := draftedScan.FindStringSubmatch(q.Scan)
	if m == nil {
		return "", nil
	}
	list, where, _ := strings.Cut(q.SQL, m[draftedScan.SubexpIndex("from")])
	onlyColumns := strings.Trim(draftedColumn.ReplaceAllString(list, ""), ", ") == "SELECT"
	if q.SQL != "" && (!onlyColumns || !draftedWhere.MatchString(where)) { // a match has no lookup
		return "", nil
	}
	columns = map[string]string{}
	for _, selected := range draftedColumn.FindAllStringSubmatch(m[draftedScan.SubexpIndex("list")], -1) {
		columns[unquote(selected[2])] = unquote(selected[1])
	}
	return m[draftedScan.SubexpIndex("inner")], columns
}

func unquote(name string) string {
	if name == subjectAlias {
		return name
	}
	quote := name[:1]
	return strings.ReplaceAll(name[1:len(name)-1], quote+quote, quote)
}

// writtenQuery is the origin of a published item whose queries were written by hand. It keeps them as they are.
type writtenQuery struct{ *query }

func (writtenQuery) nameOf(_ *draft, c *column) string { return c.name }

func (writtenQuery) mapping(d *draft) fileedit.Mapping {
	queries := fileedit.Mapping{}.With("sql", d.written.SQL).With("scan", d.written.Scan)
	return slices.Concat(queries, d.reloads.mapping(), d.settings(func(c *column) string { return c.name }))
}
