package dialect

import (
	"strings"

	"xinqiao/exchange"
)

// A standby is dated by what it has replayed. That it has replayed all that it received says nothing, because the rest
// may still be on its way.
const (
	replayLag = "SELECT extract(epoch FROM clock_timestamp() - pg_last_xact_replay_timestamp())"
	// checkpointLag also covers a connected standby that has replayed no commit since it started.
	checkpointLag = `SELECT extract(epoch FROM clock_timestamp() - greatest(pg_last_xact_replay_timestamp(),
		(SELECT checkpoint_time FROM pg_control_checkpoint(), pg_stat_wal_receiver
		WHERE pg_last_wal_replay_lsn() >= pg_last_wal_receive_lsn())))`
)

func standbyAge(statement string) func(Ask) (Age, error) {
	return func(ask Ask) (Age, error) { return reportedLag(ask, statement) }
}

// postgresDefinitions follows views, partitions and functions. Objects with lower OIDs are built in.
const postgresDefinitions = `WITH named AS (SELECT oid FROM pg_class WHERE relname IN ({names})),
	routines AS (SELECT oid, prosrc FROM pg_proc WHERE proname IN ({names}) AND oid >= 16384),
	used AS (SELECT inhrelid AS oid FROM pg_inherits WHERE inhparent IN (SELECT oid FROM named)
		UNION SELECT refobjid FROM pg_depend
		WHERE classid = 'pg_proc'::regclass AND objid IN (SELECT oid FROM routines)
		UNION SELECT refobjid FROM pg_depend WHERE classid = 'pg_rewrite'::regclass
		AND objid IN (SELECT oid FROM pg_rewrite WHERE ev_class IN (SELECT oid FROM named)))
	SELECT quote_ident(relname) FROM pg_class WHERE oid IN (SELECT oid FROM used)
	UNION SELECT quote_ident(proname) FROM pg_proc WHERE oid IN (SELECT oid FROM used)
	UNION SELECT prosrc FROM routines`

// inspectPostgreSQL also serves openGauss and the other products that derive from PostgreSQL. Any role may read the
// catalogues that it needs, except for openGauss's masking policies.
func inspectPostgreSQL(c *catalogue) (found Findings) {
	c.definitions = postgresDefinitions
	lacks := func(table string) string {
		return "SELECT 1 WHERE NOT EXISTS (SELECT 1 FROM pg_class WHERE relname = '" + table + "')"
	}
	const named = "SELECT relname FROM pg_class WHERE relname IN ({names})"
	foreign := step{statement: named + " AND relkind = 'f'", finding: opaque}

	found[Lag] = c.decide(
		step{statement: lacks("pg_subscription_rel"), finding: primary},
		step{statement: named + " AND oid IN (SELECT srrelid FROM pg_subscription_rel)", finding: subscribed},
		step{statement: "SELECT 1", finding: primary})
	if found[Lag].Result == Fine {
		found[Lag] = c.decide(foreign, step{statement: "SELECT 1", finding: primary})
	}
	if view := c.materialisedView(); view.Result != Fine && !found[Lag].Certain {
		found[Lag] = view
	}
	found[RowSecurity] = c.decide(
		foreign,
		step{statement: "SELECT 1 FROM pg_settings WHERE name = 'row_security'", finding: refusesPolicies},
		step{statement: named + ` AND 'enable_rowsecurity=true' = ANY(reloptions)
			AND ('force_rowsecurity=true' = ANY(reloptions) OR NOT pg_has_role(relowner, 'USAGE'))`, finding: rowPolicy},
		step{statement: named, finding: noPolicy})
	// Extensions mask by role, and mark those roles with a security label. Kingbase has a catalogue of its own.
	found[Masking] = c.decide(
		step{statement: `SELECT provider FROM pg_shseclabel WHERE provider <> 'selinux'
			AND objoid IN (SELECT oid FROM pg_roles WHERE rolname = current_user)`, finding: possiblePolicy},
		step{statement: "SELECT extname FROM pg_extension WHERE extname = 'sys_anon'", finding: possiblePolicy},
		foreign,
		step{statement: lacks("gs_masking_policy"), finding: noPolicy},
		step{statement: "SELECT 1 FROM pg_settings WHERE name = 'enable_security_policy' AND setting = 'off'",
			finding: noPolicy},
		step{statement: "SELECT polname FROM gs_masking_policy WHERE polenabled", finding: possiblePolicy},
		step{statement: "SELECT 1", finding: noPolicy})
	found[RowLimit] = Unsupported()
	found[Warnings] = failsInstead()
	return found
}

// materialisedView finds out whether the item reads a materialised view. One that has a name from its queries may
// only share that with a column, or with a table in another schema. So the server parses the queries, which locks
// exactly the relations that they read, except for those behind a function.
func (c *catalogue) materialisedView() Finding {
	byName := c.decide(
		step{statement: "SELECT relname FROM pg_class WHERE relname IN ({names}) AND relkind = 'm'",
			finding: materialised},
		step{statement: "SELECT 1", finding: primary})
	if !byName.Certain {
		return byName
	}
	functions, err := c.rows("SELECT 1 FROM pg_proc WHERE proname IN ({names}) AND oid >= 16384")
	if err != nil || len(functions) > 0 {
		return byName
	}
	statement := `SELECT relname FROM pg_class WHERE relkind = 'm'
		AND oid IN (SELECT relation FROM pg_locks WHERE pid = pg_backend_pid())`
	for _, query := range c.selects {
		query = strings.ReplaceAll(strings.TrimRight(query, "; \t\r\n"), "$1", "NULL")
		statement += " AND NOT EXISTS (SELECT 1 FROM (\n" + query + "\n) AS q WHERE false)"
	}
	locked, err := c.ask(statement)
	switch {
	case err != nil:
		return byName
	case len(locked) > 0:
		return materialised(locked[0][0])
	}
	return Primary().Finding
}

// subscribed is the finding about a logical replica. It reports when it last heard from its publisher, but not how old
// the changes were that it received.
func subscribed(table string) Finding {
	cause := exchange.Messagef("%s is a replica that a subscription fills, and the database does not report its lag",
		table)
	return Finding{Cause: cause, Certain: true}
}

func refusesPolicies(string) Finding {
	cause := exchange.Messagef("the server refuses the node's query if a policy would hide rows from it")
	return Finding{Result: Fine, Cause: cause}
}

func failsInstead() Finding {
	return Finding{Result: Fine, Cause: exchange.Messagef("a value that cannot be converted makes the query fail")}
}
