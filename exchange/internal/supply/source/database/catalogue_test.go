//go:build e2e

package database_test

import (
	"database/sql"
	"database/sql/driver"
	"fmt"
	"net/url"
	"strings"
	"testing"

	"xinqiao/exchange/internal/supply/source/database/internal/dialect"
)

// Neither Oracle nor SQL Server can run in tests. Their checks run in PostgreSQL, on tables that have the names and
// columns of the vendors' catalogues, filled as the vendors document them for each account. That tests the checks'
// logic, but not that the real servers accept the statements.

const oracleCatalogue = `CREATE SCHEMA oracle; SET LOCAL search_path = oracle;
	CREATE TABLE dual AS SELECT 1; CREATE TABLE v$option (parameter text, value text);
	CREATE TABLE session_privs (privilege text); CREATE TABLE all_db_links (db_link text);
	CREATE TABLE all_synonyms (synonym_name text, db_link text); CREATE TABLE all_policies (object_name text);
	CREATE TABLE all_views AS SELECT 'ALL_XS_APPLIED_POLICIES' AS view_name;
	CREATE TABLE all_objects (owner text, object_name text, object_type text);
	INSERT INTO all_objects VALUES ('R', 'HOMES', 'VIEW'), ('R', 'PLAIN', 'TABLE');`

const oracleGrants = `CREATE TABLE dba_policies (object_name text, enable text, sel text);
	CREATE TABLE dba_xs_applied_policies (object text, status text);
	CREATE TABLE redaction_columns (object_name text, column_name text);
	CREATE TABLE dba_dependencies (owner text, name text, referenced_owner text, referenced_name text,
		referenced_link_name text);
	INSERT INTO dba_dependencies VALUES ('R', 'HOMES', 'R', 'Inner view'), ('R', 'Inner view', 'R', 'BASE');`

const sqlServerCatalogue = `CREATE SCHEMA sys; SET LOCAL search_path = sys;
	CREATE TABLE objects (object_id int, name text, type text, definition text);
	INSERT INTO objects VALUES (1, 'homes', 'V', NULL), (2, 'plain', 'U', NULL);
	CREATE TABLE synonyms (name text, base_object_name text); CREATE TABLE servers (name text);
	CREATE TABLE databases AS SELECT 'other' AS name, 5 AS database_id;
	CREATE TABLE masked_columns (object_id int, name text); CREATE TABLE granted (permission text);
	CREATE TABLE security_predicates (object_id int, target_object_id int, predicate_type int);
	CREATE TABLE security_policies AS SELECT 9 AS object_id, 1 AS is_enabled;
	CREATE FUNCTION db_name() RETURNS text RETURN 'register'; CREATE FUNCTION user_name() RETURNS text RETURN 'node';
	CREATE FUNCTION quotename(text) RETURNS text RETURN '[' || $1 || ']';
	CREATE FUNCTION object_id(text) RETURNS oid RETURN to_regclass($1);
	CREATE FUNCTION object_schema_name(int) RETURNS text RETURN 'dbo';
	CREATE FUNCTION object_name(int) RETURNS text RETURN (SELECT name FROM objects WHERE object_id = $1);
	CREATE FUNCTION object_definition(int) RETURNS text RETURN (SELECT definition FROM objects WHERE object_id = $1);
	CREATE FUNCTION has_perms_by_name(text, text, text, text = '', text = '') RETURNS int
		RETURN (SELECT count(*) FROM granted WHERE permission = $3);`

const sqlServerGrants = `INSERT INTO granted VALUES ('VIEW DEFINITION');
	UPDATE objects SET definition = 'SELECT * FROM [inner view]' WHERE name = 'homes';
	INSERT INTO objects VALUES (3, 'inner view', 'V', 'SELECT phone AS cert FROM dbo.base'), (4, 'base', 'U', NULL);`

func checkOtherCatalogues(t *testing.T, db *sql.DB) {
	address := &url.URL{User: url.User("node"), Host: "never-dialled", Path: "/register"}
	oracle, _ := dialect.Oracle(address, nil, "subject_id")
	sqlServer, _ := dialect.SQLServer(address, nil)
	const (
		seeing, granted = oracleCatalogue + oracleGrants, sqlServerCatalogue + sqlServerGrants
		policyViews     = `GRANT SELECT ON SYS.DBA_DEPENDENCIES TO "owner"; GRANT SELECT ON SYS.DBA_POLICIES TO "owner";`
		maskViews       = `GRANT SELECT ON SYS.DBA_DEPENDENCIES TO "owner"; ` +
			`GRANT SELECT ON SYS.REDACTION_COLUMNS TO "owner";`
		viewDefinition = "GRANT VIEW DEFINITION TO [node];"
	)
	for name, c := range map[string]struct {
		server               driver.Connector
		catalogue, from      string
		rowSecurity, masking string // the result and the grant
	}{
		"Oracle, only SELECT": {oracle, oracleCatalogue, "homes",
			"unknown " + policyViews + ` GRANT SELECT ON SYS.DBA_XS_APPLIED_POLICIES TO "owner";`, "unknown " + maskViews},
		"Oracle 11, a view": {oracle, oracleCatalogue + "DELETE FROM all_views", "homes",
			"unknown " + policyViews, "unknown " + maskViews},
		"Oracle 11, a table": {oracle, oracleCatalogue + "DELETE FROM all_views", "plain", "fine ", "unknown " + maskViews},
		"Oracle without these options": {oracle, oracleCatalogue + `INSERT INTO v$option VALUES
			('Fine-grained access control', 'FALSE'), ('Data Redaction', 'FALSE')`, "homes", "fine ", "fine "},
		"Oracle, exempt": {oracle, oracleCatalogue + `INSERT INTO session_privs VALUES ('EXEMPT ACCESS POLICY'),
			('EXEMPT REDACTION POLICY')`, "homes", "fine ", "fine "},
		"Oracle, granted": {oracle, seeing, "homes", "fine ", "fine "},
		"Oracle, policies behind two views": {oracle, seeing + `INSERT INTO dba_policies VALUES ('BASE', 'YES', 'YES');
			INSERT INTO redaction_columns VALUES ('BASE', 'CERT')`, "homes",
			`not fine GRANT EXEMPT ACCESS POLICY TO "owner";`, `unknown GRANT EXEMPT REDACTION POLICY TO "owner";`},
		"Oracle, a link": {oracle, seeing + "INSERT INTO all_db_links VALUES ('FAR.WORLD')", "homes@far",
			"unknown ", "unknown "},
		"Oracle, nothing visible": {oracle, seeing, "unseen", "unknown ", "unknown "},

		"SQL Server, a table": {sqlServer, sqlServerCatalogue, "plain", "unknown " + viewDefinition, "fine "},
		"SQL Server, a view": {sqlServer, sqlServerCatalogue, "homes",
			"unknown " + viewDefinition, "unknown " + viewDefinition},
		"SQL Server 2014": {sqlServer, sqlServerCatalogue + "DROP TABLE security_predicates, masked_columns", "homes",
			"fine ", "fine "},
		"SQL Server, granted": {sqlServer, granted, "homes", "fine ", "fine "},
		"SQL Server, a masked field": {sqlServer, granted + "INSERT INTO masked_columns VALUES (2, 'cert')", "plain",
			"fine ", "not fine GRANT UNMASK TO [node];"},
		"SQL Server, another masked column": {sqlServer, granted + "INSERT INTO masked_columns VALUES (2, 'phone')",
			"plain", "fine ", "fine "},
		"SQL Server, unmasked": {sqlServer, granted + `INSERT INTO masked_columns VALUES (2, 'cert');
			INSERT INTO granted VALUES ('UNMASK')`, "plain", "fine ", "fine "},
		"SQL Server, policies behind two views": {sqlServer, granted + `INSERT INTO masked_columns VALUES (4, 'phone');
			INSERT INTO security_predicates VALUES (9, 4, 0)`, "homes", "not fine ", "unknown GRANT UNMASK TO [node];"},
		"SQL Server, an encrypted view": {sqlServer, granted + "UPDATE objects SET definition = NULL WHERE object_id = 3",
			"homes", "unknown ", "unknown "},
		"SQL Server, another database": {sqlServer, granted, "other.dbo.plain", "unknown ", "unknown "},
	} {
		tx, err := db.BeginTx(t.Context(), nil)
		if err == nil {
			_, err = tx.Exec(c.catalogue + "; SAVEPOINT filled")
		}
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		found := dialect.Inspect(c.server.Driver(), askIn(tx), "SELECT id, cert FROM "+c.from+" WHERE note = 'it''s'")
		for topic, want := range map[dialect.Topic]string{dialect.RowSecurity: c.rowSecurity, dialect.Masking: c.masking} {
			f := found[topic]
			if got := fmt.Sprint([]string{"unknown", "fine", "not fine"}[f.Result], " ", f.Grant); got != want {
				t.Errorf("%s: got %q (%v), want %q", name, got, f.Cause, want)
			}
		}
		_ = tx.Rollback()
	}
	checkOracleViews(t, db, oracle)
}

func checkOracleViews(t *testing.T, db *sql.DB, oracle driver.Connector) {
	const (
		daily   = oracleCatalogue + "INSERT INTO all_objects VALUES ('R', 'DAILY', 'MATERIALIZED VIEW');"
		granted = daily + oracleGrants + "CREATE TABLE dba_mviews AS SELECT 'DAILY' AS mview_name;"
	)
	for _, c := range []struct{ catalogue, from, want string }{
		{daily, "plain", "not a replica"}, {daily, "daily", "DAILY is a materialised view"},
		{daily, "homes", "DBA_MVIEWS"}, {granted, "homes", "not a replica"},
		{granted + "INSERT INTO dba_mviews VALUES ('BASE')", "homes", "BASE is a materialised view"},
	} {
		tx, err := db.BeginTx(t.Context(), nil)
		if err == nil {
			_, err = tx.Exec(c.catalogue + "; SAVEPOINT filled")
		}
		if err != nil {
			t.Fatal(err)
		}
		lag := dialect.Inspect(oracle.Driver(), askIn(tx), "SELECT id FROM "+c.from)[dialect.Lag]
		if got := fmt.Sprint(lag.Cause, lag.Grant); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %s", c.from, got, c.want)
		}
		_ = tx.Rollback()
	}
}

func askIn(tx *sql.Tx) dialect.Ask {
	return func(statement string) (all [][]string, err error) {
		defer func() { _, _ = tx.Exec("ROLLBACK TO filled") }()
		rows, err := tx.Query(statement)
		if err != nil {
			return nil, err
		}
		defer rows.Close()
		for rows.Next() {
			var cell sql.NullString
			if err := rows.Scan(&cell); err != nil {
				return nil, err
			}
			all = append(all, []string{cell.String})
		}
		return all, rows.Err()
	}
}
