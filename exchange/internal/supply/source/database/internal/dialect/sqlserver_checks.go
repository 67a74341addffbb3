package dialect

import (
	"errors"

	"xinqiao/exchange"
)

// sqlServerAge takes a database that accepts writes for a primary: every kind of secondary is read-only.
func sqlServerAge(ask Ask) (Age, error) {
	rows, err := ask("SELECT CAST(DATABASEPROPERTYEX(DB_NAME(), 'Updateability') AS varchar(20))")
	if err == nil && (len(rows) == 0 || rows[0][0] == "") {
		err = errors.New("the database does not report whether it is read-only")
	}
	if err != nil {
		return Age{Finding: Failed(err, "")}, nil
	}
	const this = "SELECT 1 FROM sys.databases WHERE database_id = DB_ID() AND "
	switch {
	case rows[0][0] == "READ_WRITE":
		return Primary(), nil
	case firstValue(ask, this+"(is_in_standby = 1 OR source_database_id IS NOT NULL)") == "1": // log shipping, a snapshot
		return HiddenLag(""), nil
	case firstValue(ask, this+"replica_id IS NOT NULL") != "1": // no member of an availability group
		return ReadOnly(), nil
	}
	age, err := reportedLag(ask, `SELECT DATEDIFF(second, last_commit_time, GETDATE())
		FROM sys.dm_hadr_database_replica_states WHERE is_local = 1 AND database_id = DB_ID()`)
	if err != nil || age.Result != Fine { // without the permission, the view may also be empty
		login := firstValue(ask, "SELECT QUOTENAME(SUSER_SNAME())")
		return HiddenLag("USE master; GRANT VIEW SERVER STATE TO " + login + ";"), nil
	}
	return age, nil
}

// inspect asks first what the account may see, because the catalogue leaves out the rest without an error.
func (sqlServer) inspect(c *catalogue) (found Findings) {
	c.prefix = "N"
	c.definitions = `SELECT OBJECT_DEFINITION(object_id) FROM sys.objects WHERE name IN ({names})
		AND type IN ('V', 'FN', 'IF', 'TF') UNION ALL SELECT base_object_name FROM sys.synonyms WHERE name IN ({names})`
	account := c.value("SELECT QUOTENAME(USER_NAME())")
	viewDefinition := "GRANT VIEW DEFINITION TO " + account + ";"
	unmask := "GRANT UNMASK TO " + account + ";"
	const (
		blind  = "COALESCE(HAS_PERMS_BY_NAME(QUOTENAME(DB_NAME()), 'DATABASE', 'VIEW DEFINITION'), 0) = 0"
		module = "SELECT name FROM sys.objects WHERE name IN ({names}) AND type IN ('V', 'FN', 'IF', 'TF', 'FS', 'FT'"
		masked = `SELECT name FROM sys.masked_columns WHERE COALESCE(HAS_PERMS_BY_NAME(CONCAT(
			QUOTENAME(OBJECT_SCHEMA_NAME(object_id)), '.', QUOTENAME(OBJECT_NAME(object_id))),
			'OBJECT', 'UNMASK', name, 'COLUMN'), 0) = 0 AND OBJECT_NAME(object_id) IN `
	)
	before2016 := step{statement: "SELECT 1 WHERE OBJECT_ID('sys.security_predicates') IS NULL", finding: unsupported}
	remote := step{statement: `SELECT name FROM sys.databases WHERE name IN ({names}) AND name <> DB_NAME()
		AND database_id > 4 UNION SELECT name FROM sys.servers WHERE name IN ({names})`, finding: opaque}
	encrypted := step{statement: module + ") AND OBJECT_DEFINITION(object_id) IS NULL", finding: opaque}
	visible := step{statement: "SELECT name FROM sys.objects WHERE name IN ({own})", finding: noPolicy}

	found[RowSecurity] = c.decide(before2016,
		step{statement: `SELECT OBJECT_NAME(d.target_object_id) FROM sys.security_predicates d
			JOIN sys.security_policies p ON p.object_id = d.object_id WHERE p.is_enabled = 1 AND d.predicate_type = 0
			AND OBJECT_NAME(d.target_object_id) IN ({names})`, finding: rowPolicy},
		step{"SELECT 1 WHERE " + blind, hiddenPolicies, viewDefinition},
		remote, encrypted, visible)
	// The masked columns of a table are visible to everybody who may read it.
	found[Masking] = c.decide(before2016, remote,
		step{statement: "SELECT 1 WHERE HAS_PERMS_BY_NAME(QUOTENAME(DB_NAME()), 'DATABASE', 'UNMASK') = 1",
			finding: exempt},
		step{masked + "({shown}) AND name IN ({shown})", maskedColumn, unmask},
		step{module + ", 'SN') AND " + blind, opaque, viewDefinition},
		step{masked + "({names}) AND EXISTS (SELECT 1 FROM sys.objects WHERE name IN ({own}) AND type <> 'U')",
			possiblePolicy, unmask},
		encrypted, visible)
	// An indexed view is never behind its tables. Each transaction asks about the server itself.
	found[Lag] = c.decide(remote, step{statement: "SELECT 1", finding: primary})
	// The driver logs in as ODBC does, for which the server lifts ROWCOUNT and TEXTSIZE, and sets ANSI_WARNINGS.
	found[RowLimit] = Lifted()
	found[Warnings] = failsInstead()
	return found
}

func maskedColumn(name string) Finding {
	cause := exchange.Messagef("column %s is masked, so the node would not read its real values", name)
	return Finding{Result: NotFine, Cause: cause}
}
