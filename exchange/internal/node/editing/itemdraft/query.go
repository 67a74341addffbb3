package itemdraft

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/editing/fileedit"
	"xinqiao/exchange/internal/supply/reading"
	"xinqiao/exchange/internal/supply/source/database"
	"xinqiao/exchange/internal/supply/source/department"
	"xinqiao/exchange/internal/supply/source/quality"
)

// subjectAlias is the name that a source's query must give to the subject's column.
const subjectAlias = "subject_id"

// firstRows matches a limit that is left over from trying a query out.
var firstRows = regexp.MustCompile(`(?i)^select\s+top[\s(]+\d+\)?\s+[^p\s]|` +
	`\b(?:limit\s+[\d, ]+(?:offset\s+\d+)?|rows?\s+only|rownum\s*<=?\s*\d+)$`)

// query is an item's data in a database.
type query struct {
	item         exchange.Item
	at           location
	sql, urlFile string
	rowSecurity  string
	syntax
}

// syntax is what differs between the SQL dialects.
type syntax struct{ quote, parameter, alias string }

func syntaxOf(url string) syntax {
	scheme, _, _ := strings.Cut(strings.ToLower(url), ":")
	switch {
	case strings.Contains(scheme, "postgres"), strings.Contains(scheme, "opengauss"):
		return syntax{`"`, "$1", "AS q"}
	case strings.Contains(scheme, "oracle"):
		return syntax{`"`, ":1", "q"}
	case strings.Contains(scheme, "sqlserver"):
		return syntax{`"`, "@p1", "AS q"}
	}
	return syntax{"`", "?", "AS q"}
}

func trimQuery(sql string) string { return strings.Trim(sql, "; \t\r\n") }

func readQuery(ctx context.Context, r Request) (origin, []*column, error) {
	q := &query{item: r.Item, sql: trimQuery(r.Query), rowSecurity: r.RowSecurity}
	if firstRows.MatchString(q.sql) {
		return nil, nil,
			&InputError{[]string{`--query: remove the limit on its rows: the others would get "no record"`}}
	}
	if err := q.locate(r); err != nil {
		return nil, nil, err
	}
	url, err := os.ReadFile(q.urlFile)
	if err != nil {
		return nil, nil, err
	}
	q.syntax = syntaxOf(string(exchange.Typed(url)))
	scan := database.Query{Scan: q.sql, RowSecurity: q.rowSecurity}
	names, rows, err := (&database.Config{URLFile: q.urlFile}).SampleScan(ctx, *cmp.Or(r.written, &scan), sampleRows)
	if err != nil {
		return nil, nil, fmt.Errorf("run --query (one SELECT of all rows, without parameters): %w", err)
	}
	columns := newColumns(names)
	for _, row := range rows {
		for i, c := range columns {
			c.observe(row[i], r.Config.Population)
		}
	}
	if r.written != nil {
		return writtenQuery{q}, columns, nil
	}
	return q, columns, nil
}

// locate picks the configured database with the URL file, or the only one, or a new one.
func (q *query) locate(r Request) error {
	q.at = location{kind: "database", list: "queries"}
	matches := 0
	for _, name := range slices.Sorted(maps.Keys(r.Config.Sources)) {
		if db := r.Config.Sources[name].Database; db != nil && (r.URLFile == "" || sameFile(db.URLFile, r.URLFile)) {
			q.at.source, q.urlFile, matches = name, db.URLFile, matches+1
		}
	}
	if r.URLFile == "" && matches != 1 {
		return &InputError{[]string{"--url-file: the file with the database's URL, as postgres://ROLE:PASSWORD@HOST/NAME"}}
	}
	if matches > 0 {
		return nil
	}
	path, pathErr := filepath.Abs(r.URLFile)
	base, baseErr := filepath.Abs(filepath.Dir(r.ConfigPath))
	if rel, err := filepath.Rel(base, path); err == nil && filepath.IsLocal(rel) {
		path = rel
	}
	q.urlFile = r.URLFile
	q.at.source, q.at.settings = unusedSourceName(r.Config.Sources, "database"), fileedit.Mapping{pair("url_file", path)}
	return errors.Join(pathErr, baseErr)
}

func (q *query) format() string         { return "database" }
func (q *query) location() location     { return q.at }
func (q *query) files() []fileedit.File { return nil }

// nameOf gives an unmapped column a name that no field can have.
func (q *query) nameOf(d *draft, c *column) string {
	return cmp.Or(string(d.fieldOf(c).Name), "_"+c.name)
}

// mapping uses the user's query as a subquery, so it need not be parsed. The databases push the condition into a
// simple subquery and use its indexes.
func (q *query) mapping(d *draft) fileedit.Mapping {
	names := map[*column]string{} // in the result
	list := []string{q.identifier(d.subject.name) + " AS " + subjectAlias}
	add := func(c *column, name string) {
		names[c], list = name, append(list, q.identifier(c.name)+" AS "+q.identifier(name))
	}
	for _, f := range d.fields {
		add(f.column, string(f.Name))
	}
	// selectWith selects further columns.
	selectWith := func(wanted func(*column) bool) string {
		for _, c := range d.columns {
			if names[c] == "" && c != d.subject && wanted(c) {
				add(c, q.nameOf(d, c))
			}
		}
		inner := q.sql
		if strings.Contains(inner, "--") || strings.Contains(inner, "#") {
			inner += "\n" // ends a comment
		}
		return fmt.Sprintf("SELECT %s FROM (%s) %s", strings.Join(list, ", "), inner, q.alias)
	}
	var conditions []string
	for _, c := range d.subjects() {
		conditions = append(conditions, "q."+q.identifier(c.name))
	}
	where := strings.Join(conditions, " = "+q.parameter+" OR ") + " = " + q.parameter
	if q.parameter == ":1" && len(conditions) > 1 { // Oracle takes the parameter once
		where = ":1 IN (" + strings.Join(conditions, ", ") + ")"
	}
	lookup := selectWith(func(c *column) bool {
		return slices.Contains(d.otherSubjects, c) || d.contract.names(q.nameOf(d, c)) ||
			reading.IsBirthDate(q.nameOf(d, c))
	})
	scan := selectWith(func(c *column) bool { // for the profile, and the search for identifiers
		_, err := d.column(c.title())
		return err == nil && (d.declares(c) || c.mentions[d.subject.kind()] || !c.binary)
	})
	queries := fileedit.Mapping{pair("sql", lookup+" WHERE "+where), pair("scan", scan)}
	if d.Match {
		queries = fileedit.Mapping{pair("scan", scan)}
	}
	if q.rowSecurity != "" {
		queries = append(queries, pair("row_security", q.rowSecurity))
	}
	return slices.Concat(queries, d.reloads.mapping(), d.settings(func(c *column) string { return names[c] }))
}

func (q *query) identifier(name string) string {
	return q.quote + strings.ReplaceAll(name, q.quote, q.quote+q.quote) + q.quote
}

func (q *query) check(ctx context.Context, d *draft, c department.Config) (quality.Report, error) {
	only := map[exchange.Item]database.Query{q.item: c.Database.Queries[q.item]}
	c.Database.URLFile = q.urlFile
	c.Database.Queries = only
	return d.scan(ctx, c)
}

// Tables returns a query of all rows for each table and view that a database's role can see, by name.
func Tables(ctx context.Context, db *database.Config) (map[string]string, error) {
	url, err := os.ReadFile(db.URLFile)
	if err != nil {
		return nil, err
	}
	q := query{syntax: syntaxOf(string(exchange.Typed(url)))}
	list := "SELECT TABLE_SCHEMA, TABLE_NAME FROM INFORMATION_SCHEMA.TABLES WHERE LOWER(TABLE_SCHEMA) NOT IN " +
		"('information_schema', 'pg_catalog', 'dbe_perf', 'mysql', 'performance_schema', 'sys')"
	if q.parameter == ":1" {
		list = "SELECT owner, object_name FROM all_objects WHERE object_type IN ('TABLE', 'VIEW') " +
			"AND owner NOT IN ('SYS', 'SYSTEM', 'XDB', 'MDSYS', 'CTXSYS', 'WMSYS')"
	}
	_, rows, err := db.Sample(ctx, list, sampleRows)
	if len(rows) == 0 {
		return nil, cmp.Or(err, errors.New("the database's role can read no table"))
	}
	queries := map[string]string{}
	for _, row := range rows {
		queries[row[0]+"."+row[1]] = "SELECT * FROM " + q.identifier(row[0]) + "." + q.identifier(row[1])
	}
	return queries, err
}
