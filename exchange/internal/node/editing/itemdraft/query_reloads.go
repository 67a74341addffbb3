package itemdraft

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/editing/fileedit"
	"xinqiao/exchange/internal/supply/source/database"
)

// The answers to reloadQuestion, which are also the values of --declare.
const (
	neverReloaded = "never-reloaded"
	storedRows    = "stored-rows"
)

// reloads is what keeps a database's item from signing a total over a table that is half loaded.
type reloads struct {
	state    string // the query
	declared string // neverReloaded, storedRows or ""
}

func reloadsOf(q database.Query) reloads {
	r := reloads{state: q.State}
	if q.StoredRows {
		r.declared = storedRows
	} else if q.NeverReloaded {
		r.declared = neverReloaded
	}
	return r
}

func (r reloads) mapping() fileedit.Mapping {
	keys := fileedit.Mapping{}.With("state", r.state)
	if r.declared != "" {
		keys = append(keys, pair(strings.ReplaceAll(r.declared, "-", "_"), fileedit.Encoded("true")))
	}
	return keys
}

func reloadQuestion() DataQuestion {
	return DataQuestion{Number: QuestionNumber("reloads", ""),
		Text: exchange.Messagef("While a job empties a table and loads it again, a total computed from it is too low. " +
			"Which of these is true of this item's data?"),
		Others: []Choice{
			{Key: neverReloaded, Text: exchange.Messagef("its tables are never emptied and loaded again")},
			{Key: storedRows,
				Text: exchange.Messagef("every value is stored as it is, and none is computed from other rows")},
			{Key: later, Text: exchange.Messagef("neither, or I do not know; the item gives no answer until the " +
				"node's operator adds a state query")}}}
}

// DescribeReloads returns what the owner has declared about an item's tables, in the words of the question.
func DescribeReloads(q database.Query) []*exchange.Message { return reloadsOf(q).describe() }

func (r reloads) describe() (declared []*exchange.Message) {
	for _, answer := range reloadQuestion().Others {
		if answer.Key == r.declared {
			declared = append(declared, answer.Text)
		}
	}
	return declared
}

// askReloads asks the owner of a database's item, unless the answer is known.
func (d *draft) askReloads(ask owner) {
	d.reloads = d.knownReloads
	if d.File != "" || d.Response != "" || d.reloads != (reloads{}) {
		return
	}
	if keys := ask(reloadQuestion()); keys != nil && keys[0] != later {
		d.reloads.declared = keys[0]
	}
}

// findReloads takes what the item's present settings say about this very query, or else what the database proves.
func (d *draft) findReloads(ctx context.Context) {
	old := d.Config.Sources[d.oldLocation().source].Database
	if old != nil && d.oldLocation().source == d.origin.location().source {
		if inner, _ := ParseDrafted(old.Queries[d.Item]); d.written != nil || inner == trimQuery(d.Query) {
			d.knownReloads = reloadsOf(old.Queries[d.Item])
		}
	}
	if q, ok := d.origin.(*query); ok && d.knownReloads == (reloads{}) && q.selectsStoredRows(ctx) {
		d.knownReloads.declared = storedRows
	}
}

func (d *draft) takeDeclaration() {
	switch {
	case !d.given("declare"):
	case d.Query == "":
		d.problems = append(d.problems, "--declare: "+d.sprintf("it needs --query"))
	default:
		d.knownReloads.declared = d.oneOf("declare", neverReloaded, storedRows)
	}
}

const (
	sqlName   = `(?:[\pL_][\pL\d_]*|"[\pL\d_ -]+"|` + "`[\\pL\\d_ -]+`)"
	sqlColumn = sqlName + `(?:\s+as\s+` + sqlName + `)?`
)

// plainSelect matches a SELECT of bare columns from one relation. Its condition can call no function, not even by
// PostgreSQL's notation table.function, and secondQuery finds the other ways in which it could read further rows.
var (
	plainSelect = regexp.MustCompile(`(?is)^select\s+(?:\*|` + sqlColumn + `(?:\s*,\s*` + sqlColumn + `)*)\s+from\s+` +
		`(?:` + sqlName + `\.)?(` + sqlName + `)(\s+(?:where|order\s+by)\s(?:\bin\s*\([^().;]*\)|[^().;])*)?$`)
	secondQuery = regexp.MustCompile(`(?i)\b(?:select|table|values|union|except|intersect|minus|group|having)\b`)
)

// soleRelation returns the name of the table or view whose rows a query returns unchanged, or "".
func soleRelation(sql string) string {
	m := plainSelect.FindStringSubmatch(sql)
	if m == nil || secondQuery.MatchString(m[2]) {
		return ""
	}
	return strings.Trim(m[1], "\"`")
}

// selectsStoredRows reports whether the query provably returns the rows of one table. In Oracle and SQL Server, a
// table's column can call a function that reads other rows.
func (q *query) selectsStoredRows(ctx context.Context) bool {
	name := soleRelation(q.sql)
	if name == "" || q.parameter != "$1" && q.parameter != "?" {
		return false
	}
	// The name may stand for an object in any schema, so all of them must be tables.
	_, kinds, err := (&database.Config{URLFile: q.urlFile}).Sample(ctx, "SELECT DISTINCT table_type FROM "+
		"information_schema.tables WHERE LOWER(table_name) = LOWER('"+name+"')", 2)
	return err == nil && slices.Equal(slices.Concat(kinds...), []string{"BASE TABLE"})
}
