package dialect

import (
	"errors"
	"strings"
)

const oracleAccount = `SELECT '"' || USER || '"' FROM dual`

// oracleAge asks for the database's role, which any account may. A standby's apply lag is as of datum_time.
func oracleAge(ask Ask) (Age, error) {
	rows, err := ask("SELECT SYS_CONTEXT('USERENV', 'DATABASE_ROLE') FROM dual")
	if err == nil && (len(rows) == 0 || rows[0][0] == "") {
		err = errors.New("the database does not report its role")
	}
	if err != nil { // before Oracle 11.2
		return Age{Finding: Failed(err, "")}, nil
	}
	if rows[0][0] == "PRIMARY" {
		return Primary(), nil
	}
	age, err := reportedLag(ask, `SELECT ROUND((SYSDATE - (TO_DATE(datum_time, 'MM/DD/YYYY HH24:MI:SS')
		- TO_DSINTERVAL(value))) * 86400) FROM v$dataguard_stats WHERE name = 'apply lag'`)
	if err != nil {
		return HiddenLag(oracleGrant(firstValue(ask, oracleAccount), "V_$DATAGUARD_STATS")), nil
	}
	return age, nil
}

func oracleGrant(account string, views ...string) string {
	grants := make([]string, len(views))
	for i, view := range views {
		grants[i] = "GRANT SELECT ON SYS." + view + " TO " + account + ";"
	}
	return strings.Join(grants, " ")
}

// inspect needs the DBA_ views for most checks. The ALL_ views leave out what the account cannot access, such as the
// tables behind a view.
func (oracle) inspect(c *catalogue) (found Findings) {
	account := c.value(oracleAccount)
	c.definitions = `SELECT '"' || referenced_name || '"' FROM dba_dependencies
		WHERE name IN ({names}) AND owner <> 'SYS' AND referenced_owner <> 'SYS'`
	lacks := func(option string) step {
		return step{statement: "SELECT 1 FROM v$option WHERE parameter = '" + option + "' AND value = 'FALSE'",
			finding: unsupported}
	}
	holds := func(privilege string) step {
		return step{statement: "SELECT 1 FROM session_privs WHERE privilege = '" + privilege + "'", finding: exempt}
	}
	const objects = "SELECT object_name FROM all_objects WHERE owner <> 'SYS' AND object_name IN ({own})"
	const indirect = "object_type IN ('VIEW', 'SYNONYM', 'FUNCTION', 'PACKAGE')"
	links := step{statement: `SELECT db_link FROM all_db_links WHERE REGEXP_SUBSTR(db_link, '[^.]+') IN ({own})
		UNION SELECT synonym_name FROM all_synonyms WHERE synonym_name IN ({own}) AND db_link IS NOT NULL`,
		finding: opaque}
	remote := step{statement: "SELECT name FROM dba_dependencies WHERE name IN ({names}) " +
		"AND referenced_link_name IS NOT NULL", finding: opaque}
	visible := step{statement: objects, finding: noPolicy}

	// Real Application Security came with Oracle 12. No ALL_ view shows its policies to an ordinary account.
	views := []string{"DBA_DEPENDENCIES", "DBA_POLICIES"}
	policies := "SELECT object_name FROM dba_policies WHERE object_name IN ({names}) AND enable = 'YES' AND sel = 'YES'"
	steps := []step{links, lacks("Fine-grained access control"), holds("EXEMPT ACCESS POLICY"),
		{statement: "SELECT parameter FROM v$option WHERE parameter = 'Oracle Label Security' AND value = 'TRUE'",
			finding: possiblePolicy, grant: "GRANT EXEMPT ACCESS POLICY TO " + account + ";"}}
	if c.value("SELECT count(*) FROM all_views WHERE view_name = 'ALL_XS_APPLIED_POLICIES'") != "0" {
		views = append(views, "DBA_XS_APPLIED_POLICIES")
		policies += " UNION SELECT object FROM dba_xs_applied_policies WHERE object IN ({names}) AND status = 'ENABLED'"
	} else { // ALL_POLICIES is complete for the tables that the account reads directly
		steps = append(steps, step{statement: objects + ` AND NOT EXISTS (` + objects + ` AND ` + indirect + `
			UNION SELECT object_name FROM all_policies WHERE object_name IN ({own}))`, finding: noPolicy})
	}
	steps = append(steps, step{policies, rowPolicy, oracleGrant(account, views...)}, remote, visible)
	found[RowSecurity] = c.decide(steps...)
	if found[RowSecurity].Result == NotFine {
		found[RowSecurity].Grant = "GRANT EXEMPT ACCESS POLICY TO " + account + ";"
	}

	// A redaction policy has a condition, which the node cannot evaluate. The first of its two steps can only fail.
	const redacted = "SELECT object_name || '.' || column_name FROM redaction_columns WHERE object_name IN ({names})"
	found[Masking] = c.decide(links, lacks("Data Redaction"), holds("EXEMPT REDACTION POLICY"),
		step{redacted + " AND 1 = 0", hiddenPolicies, oracleGrant(account, "DBA_DEPENDENCIES", "REDACTION_COLUMNS")},
		step{redacted, possiblePolicy, "GRANT EXEMPT REDACTION POLICY TO " + account + ";"},
		remote, visible)
	// Each transaction asks about the server itself.
	found[Lag] = c.decide(links,
		step{statement: objects + " AND object_type = 'MATERIALIZED VIEW'", finding: materialised},
		step{statement: "SELECT 1 FROM dual WHERE NOT EXISTS (" + objects + " AND " + indirect + ")", finding: primary},
		step{"SELECT mview_name FROM dba_mviews WHERE mview_name IN ({names})", materialised,
			oracleGrant(account, "DBA_DEPENDENCIES", "DBA_MVIEWS")},
		remote, step{statement: "SELECT 1 FROM dual", finding: primary})
	if found[Lag].Certain {
		found[Lag].Grant = "" // the account has it
	}
	found[RowLimit] = Unsupported()
	found[Warnings] = failsInstead()
	return found
}
