package dialect

import (
	"database/sql/driver"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"xinqiao/exchange"
)

// Ask runs a statement without parameters, and returns its rows as text. NULL is "".
type Ask func(statement string) ([][]string, error)

// Inspect reads the system catalogue of a database other than MySQL, to find what may affect a query. After a failed
// statement, ask must still run the next one. shown has the names of all that a response can show, and selects are the
// item's lookup and scan.
func Inspect(d driver.Driver, ask Ask, shown string, selects ...string) Findings {
	c := &catalogue{ask: ask, own: namesIn(shown + " " + strings.Join(selects, " ")), shown: namesIn(shown),
		selects: selects}
	if adapted, ok := d.(connector); ok {
		return adapted.dialect.inspect(c)
	}
	return inspectPostgreSQL(c)
}

// catalogue runs statements about the objects that a query reads. It knows them only by name, so it may take an object
// in another schema for one of them. A statement may have these lists of names:
//
//	{shown}  the names of what a response can show
//	{own}    the names in the query and its scan
//	{names}  those, and the names behind its views, functions and synonyms
type catalogue struct {
	ask        Ask
	own, shown []string
	selects    []string
	// definitions selects what the objects in {names} read, as names or as SQL text.
	definitions string
	prefix      string // of a string literal

	reached []string // nil until a statement needs it
}

// A step decides a check if its statement selects a row, or fails.
type step struct {
	statement string
	finding   func(name string) Finding
	grant     string
}

// decide runs the steps in order. A check is fine only if a step says so: an empty result never is.
func (c *catalogue) decide(steps ...step) Finding {
	for _, s := range steps {
		rows, err := c.rows(s.statement)
		if err != nil {
			return Failed(err, s.grant)
		}
		if len(rows) > 0 {
			found := s.finding(rows[0][0])
			if found.Result != Fine {
				found.Grant = s.grant
			}
			return found
		}
	}
	return Finding{Cause: exchange.Messagef("the node cannot find the query's tables in the database's catalogue")}
}

// value returns the first value that a statement selects, or "".
func (c *catalogue) value(statement string) string { return firstValue(c.ask, statement) }

func firstValue(ask Ask, statement string) string {
	rows, err := ask(statement)
	if err != nil || len(rows) == 0 {
		return ""
	}
	return rows[0][0]
}

func (c *catalogue) rows(statement string) ([][]string, error) {
	statement = strings.ReplaceAll(statement, "{own}", c.literals(c.own))
	statement = strings.ReplaceAll(statement, "{shown}", c.literals(c.shown))
	if !strings.Contains(statement, "{names}") {
		return c.ask(statement)
	}
	if err := c.follow(); err != nil {
		return nil, err
	}
	return c.askAbout(statement, c.reached)
}

// follow finds the names behind the query's own, to any depth.
func (c *catalogue) follow() error {
	if c.reached != nil {
		return nil
	}
	seen := map[string]bool{}
	for next := c.own; len(next) > 0; {
		for _, name := range next {
			seen[name] = true
		}
		rows, err := c.askAbout(c.definitions, next)
		if err != nil {
			return err
		}
		var text strings.Builder
		for _, row := range rows {
			text.WriteString(row[0] + "\n")
		}
		next = slices.DeleteFunc(namesIn(text.String()), func(name string) bool { return seen[name] })
	}
	c.reached = slices.Sorted(maps.Keys(seen))
	return nil
}

func (c *catalogue) askAbout(statement string, names []string) (all [][]string, err error) {
	const maxList = 1000 // Oracle's limit
	for some := range slices.Chunk(names, maxList) {
		rows, err := c.ask(strings.ReplaceAll(statement, "{names}", c.literals(some)))
		if err != nil {
			return nil, err
		}
		all = append(all, rows...)
	}
	return all, nil
}

func (c *catalogue) literals(names []string) string {
	return c.prefix + "'" + strings.Join(names, "', "+c.prefix+"'") + "'"
}

// Neither matches a character that could end a string literal or start a list's placeholder.
var (
	plainName  = regexp.MustCompile(`[\pL\pN_$#]{1,128}`)
	quotedName = regexp.MustCompile(`"[^"'\\\n{]{1,128}"|\[[^\]'\\\n{]{1,128}\]`)
)

// namesIn returns everything in a text that may be the name of an object, also in the cases to which servers fold it.
func namesIn(text string) (names []string) {
	for _, name := range plainName.FindAllString(text, -1) {
		names = append(names, name, strings.ToUpper(name), strings.ToLower(name))
	}
	for _, quoted := range quotedName.FindAllString(text, -1) {
		names = append(names, quoted[1:len(quoted)-1])
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// reportedLag runs a replica's statement that selects its lag in seconds. It selects no number if replication has
// stopped.
func reportedLag(ask Ask, statement string) (Age, error) {
	rows, err := ask(statement)
	if err != nil || len(rows) == 0 {
		return NotReplicating(), err
	}
	seconds, err := strconv.ParseFloat(rows[0][0], 64)
	if err != nil {
		return NotReplicating(), nil
	}
	return Behind(seconds), nil
}
