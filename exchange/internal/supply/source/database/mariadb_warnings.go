package database

import (
	"cmp"
	"context"
	"regexp"
	"strconv"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/database/internal/dialect"
)

// MariaDB and MySQL do not fail at a value that they cannot convert. They warn, and go on with another value or
// without the row.

// warnings is what a statement has caused. The codes are those of the first warning of each kind.
type warnings struct {
	changed  string // a value was truncated or changed
	blanked  string // a value became NULL or a bad cell, which is right in a result but drops the row in a condition
	unlisted bool   // there are more than the server lists
}

// blankInput matches a warning about an empty text or a zero date, of which nothing is lost.
var blankInput = regexp.MustCompile(`: '[-0: ]*'`)

// readWarnings returns the warnings of the last statement, except for those about the text in ignore.
func (tx transaction) readWarnings(ctx context.Context, ignore string) (w warnings, err error) {
	if !tx.mariadb {
		return w, nil
	}
	rows, err := tx.QueryContext(ctx, "SHOW WARNINGS")
	if err != nil {
		return w, err
	}
	defer rows.Close()
	var listed int64
	for ; rows.Next(); listed++ {
		var level, code, message string // the message may quote a value
		if err := rows.Scan(&level, &code, &message); err != nil {
			return w, err
		}
		if level != "Note" && (ignore == "" || !strings.Contains(message, "'"+ignore+"'")) {
			w.add(code, message)
		}
	}
	if rows.Err() != nil || listed < tx.checker.mariadb.listed.Load() {
		return w, rows.Err()
	}
	total, err := tx.firstCell(ctx, "SHOW COUNT(*) WARNINGS")
	w.unlisted = total != strconv.FormatInt(listed, 10)
	if isRefusal(err) { // such a server has no limit that the node could read either
		return warnings{w.changed, w.blanked, listed > 0}, nil
	}
	return w, err
}

func (w *warnings) add(code, message string) {
	switch code {
	case "1287", "1681", "4095", "4096": // deprecated syntax, or delimiters in a date that is converted correctly
	case "1300", "1365", "1366", "1977": // a division by zero, or a character without a conversion
		w.blanked = cmp.Or(w.blanked, code)
	default:
		if blankInput.MatchString(message) {
			w.blanked = cmp.Or(w.blanked, code)
		} else {
			w.changed = cmp.Or(w.changed, code)
		}
	}
}

// err fails a statement that has changed a value.
func (w warnings) err() error {
	if w.changed == "" {
		return nil
	}
	err := databaseErrorf("the database has truncated or changed a value (warning %s): "+
		"run the query and SHOW WARNINGS, and correct the query or the data", w.changed)
	f := w.finding()
	f.AffectsAll = true
	return refusedQuery{err, dialect.Warnings, f}
}

func (w warnings) finding() dialect.Finding {
	switch {
	case w.changed != "":
		cause := exchange.Messagef("the server cannot convert some stored values, and gives warning %s", w.changed)
		return dialect.Finding{Result: dialect.NotFine, Cause: cause}
	case w.blanked != "":
		return dialect.Finding{Cause: exchange.Messagef("the query's conditions may drop rows whose value is blank "+
			"or cannot be converted; the server gives warning %s", w.blanked)}
	case w.unlisted:
		return dialect.Finding{Cause: exchange.Messagef("the query causes more warnings than the server lists " +
			"under its setting max_error_count")}
	}
	return noWarnings()
}

func noWarnings() dialect.Finding {
	return dialect.Finding{Result: dialect.Fine, Cause: exchange.Messagef("none that drops a row or changes a value")}
}

// explainEmpty returns the warning that may have dropped all rows of the last statement, if there is one.
func (tx transaction) explainEmpty(ctx context.Context) error {
	tx.checker = &checker{}
	w, err := tx.readWarnings(ctx, "")
	return cmp.Or(err, w.err())
}

// conditionWarnings returns those of a statement's warnings that may have dropped rows. Counting the rows evaluates the
// conditions, but not the selected values.
func (tx transaction) conditionWarnings(
	ctx context.Context, all warnings, statement string, args []any, ignore string,
) (warnings, error) {
	if all == (warnings{}) {
		return all, nil
	}
	rows, err := tx.query(ctx, "SELECT COUNT(*) FROM "+asSubquery(statement), args)
	if err == nil {
		err = rows.Close()
	}
	if isRefusal(err) {
		return all, nil
	} else if err != nil {
		return all, err
	}
	return tx.readWarnings(ctx, ignore)
}

// checkLookupWarnings judges the lookup of one spelling. doubt is why rows may be missing from its result.
func (q *query) checkLookupWarnings(
	ctx context.Context, tx transaction, spelling string, found bool,
) (doubt, err error) {
	ignore := spelling // a numeric column cannot have an identifier with a letter, and the server says so
	if found {
		ignore = ""
	}
	w, err := tx.readWarnings(ctx, ignore)
	if err != nil || w.changed != "" {
		return nil, cmp.Or(err, w.err())
	}
	if w == (warnings{}) || found && !q.item.NeedsLists() && !q.aggregates {
		return nil, nil
	}
	if w, err = tx.conditionWarnings(ctx, w, q.SQL, q.arguments(spelling), ignore); err != nil {
		return nil, err
	}
	if rule := q.checker.rules[dialect.Warnings]; rule.settle(w.finding()).Result != dialect.Fine {
		return source.HeldBecause(rule.describe(dialect.Warnings, w.finding()).Message()), nil
	}
	return nil, nil
}

// listWarnings sets how many warnings the server lists. MySQL needs a privilege for that, and keeps its own limit.
func (tx transaction) listWarnings(ctx context.Context, most string) {
	if tx.mariadb {
		_, _ = tx.ExecContext(ctx, "SET max_error_count = "+most) // readWarnings notices what is not listed
	}
}

// noteScanWarnings judges the statement that has just read all rows, and returns its warnings.
func (tx transaction) noteScanWarnings(ctx context.Context, scan string) (warnings, error) {
	all, err := tx.readWarnings(ctx, "")
	if err != nil || !tx.mariadb {
		return all, err
	}
	conditions, err := tx.conditionWarnings(ctx, all, scan, nil, "")
	if err != nil {
		return all, err
	}
	tx.listWarnings(ctx, "DEFAULT")
	tx.checker.note(dialect.Warnings, scanFinding(all, conditions, tx.checker.query.SQL != ""))
	return all, nil
}

// scanFinding judges a scan's warnings. An item with lookups takes its values from those, so only dropped rows matter
// to other subjects. For a table or a match, the scan is the response.
func scanFinding(all, conditions warnings, hasLookups bool) dialect.Finding {
	f := warnings{cmp.Or(conditions.changed, all.changed), conditions.blanked,
		conditions.unlisted || all.unlisted && !hasLookups}.finding()
	f.PerLookup = hasLookups && conditions == warnings{}
	return f
}
