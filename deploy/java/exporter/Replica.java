package xinqiao.exporter;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Finds out how far a database is behind its primary. */
final class Replica {
    private static final String PRIMARY = "query the primary";
    /** MariaDB, new MySQL and old MySQL each have their own. */
    private static final String[] STATUS = {"SHOW ALL SLAVES STATUS", "SHOW REPLICA STATUS", "SHOW SLAVE STATUS"};
    private static final String RECEIVED = "performance_schema.replication_connection_status";
    /** A link with a backlog delivers something within this time. */
    private static final int REST_MILLIS = 250;
    private static final int REST_READINGS = 20;
    private static final String LOCKED_VIEWS = "SELECT relname AS name FROM pg_class WHERE relkind = 'm' "
            + "AND oid IN (SELECT relation FROM pg_locks WHERE pid = pg_backend_pid())";
    private static final String VISIBLE_VIEWS =
            "SELECT object_name AS name FROM all_objects WHERE object_type = 'MATERIALIZED VIEW'";

    private final Session session;
    private final Settings settings;

    Replica(Session session, Settings settings) {
        this.session = session;
        this.settings = settings;
    }

    /**
     * Fails for a replica whose data cannot be dated, and raises a doubt if the database may be one. It must run before
     * the query takes its snapshot.
     */
    Duration lag(Family family) throws Failure {
        switch (family) {
            case H2:
                return Duration.ZERO;
            case MYSQL:
                return mysql();
            case POSTGRESQL:
                return postgresql();
            case ORACLE:
                return oracle();
            case DAMENG:
                return byRole("SELECT MODE$ FROM V$INSTANCE", settings.grant("SELECT ON V$INSTANCE"));
            case SQL_SERVER:
                return byRole("SELECT CAST(DATABASEPROPERTYEX(DB_NAME(), 'Updateability') AS varchar)", PRIMARY);
            default:
                return unknown(PRIMARY);
        }
    }

    /**
     * Fails if the query has read a materialised view. It must run after the query, whose locks show in PostgreSQL
     * what it read. Elsewhere, only the query's text does.
     */
    void refuseMaterialisedViews(Family family) throws Failure {
        boolean byLocks = family == Family.POSTGRESQL;
        if (!byLocks && family != Family.ORACLE && family != Family.DAMENG) {
            return;
        }
        List<Map<String, String>> views = session.rows(byLocks ? LOCKED_VIEWS : VISIBLE_VIEWS);
        if (views == null) {
            unknown("let the account read " + (byLocks ? "pg_locks" : "ALL_OBJECTS"));
            return;
        }
        for (Map<String, String> view : views) {
            if (byLocks || Query.mentions(settings.query, view.get("name"))) {
                throw new Failure(view.get("name") + " is a materialised view, and the exporter cannot tell "
                        + "when it was refreshed: query the tables behind it");
            }
        }
    }

    private Duration byRole(String sql, String remedy) throws Failure {
        String role = session.value(sql);
        if (role.endsWith("STANDBY")) {
            throw undated(PRIMARY);
        }
        return role.matches("PRIMARY|NORMAL|READ_WRITE") ? Duration.ZERO : unknown(remedy);
    }

    private Duration oracle() throws Failure {
        String role = "SELECT SYS_CONTEXT('USERENV', 'DATABASE_ROLE') FROM dual";
        if (!session.value(role).endsWith("STANDBY")) {
            return byRole(role, PRIMARY);
        }
        String behind = session.value("SELECT ROUND((SYSDATE - (TO_DATE(datum_time, 'MM/DD/YYYY HH24:MI:SS') "
                + "- TO_DSINTERVAL(value))) * 86400) FROM v$dataguard_stats WHERE name = 'apply lag'");
        if (behind.isEmpty()) {
            throw undated(settings.grant("SELECT ON SYS.V_$DATAGUARD_STATS") + ", or " + PRIMARY);
        }
        return seconds(behind);
    }

    private Duration postgresql() throws Failure {
        String standby = session.value("SELECT CAST(pg_is_in_recovery() AS int)");
        if (!standby.equals("1")) {
            boolean independent = session.value("SELECT count(*) FROM pg_subscription_rel").equals("0")
                    || session.value("SELECT count(*) FROM pg_class WHERE relname = 'pg_subscription_rel'").equals("0");
            return standby.equals("0") && independent ? Duration.ZERO
                    : unknown("if a subscription fills the query's tables, " + PRIMARY);
        }
        // What a standby has received says nothing about what is still on its way.
        String behind = session.value("SELECT extract(epoch FROM clock_timestamp() - pg_last_xact_replay_timestamp())");
        if (behind.isEmpty()) {
            throw undated("wait until it has replayed a transaction, or " + PRIMARY);
        }
        return seconds(behind);
    }

    private Duration mysql() throws Failure {
        for (String statement : STATUS) {
            List<Map<String, String>> channels = session.rows(statement);
            if (channels != null && channels.isEmpty()) { // a group's secondary has no channel either
                return session.value("SELECT @@read_only").matches("0|OFF") ? Duration.ZERO : unknown(PRIMARY);
            } else if (channels != null) {
                return slowest(statement, channels);
            }
        }
        return mysqlWithoutPrivilege();
    }

    private Duration slowest(String statement, List<Map<String, String>> channels) throws Failure {
        Duration lag = Duration.ZERO;
        for (Map<String, String> channel : channels) {
            String behind = cell(channel, "Seconds_Behind_Master");
            // For so long, a replica does not notice that its primary is gone.
            String silence = session.value("SELECT @@slave_net_timeout");
            silence = silence.isEmpty() ? session.value("SELECT @@replica_net_timeout") : silence;
            if (behind == null || silence.isEmpty()) {
                throw new Failure("the database is a replica that is not replicating, so the age of its data is "
                        + "unknown: start replication, or " + PRIMARY);
            }
            lag = longer(lag, seconds(behind).plus(seconds(silence)));
        }
        // A replica reports no lag whenever it has applied what it received, even if a slow link holds back the rest.
        // MySQL can say when the last transaction or heartbeat that it received was sent. Otherwise, only a rest shows
        // that nothing was held back.
        String remedy = PRIMARY;
        if (!channels.get(0).containsKey("Connection_name")) {
            String received = session.value("SELECT UNIX_TIMESTAMP() - NULLIF(MIN(GREATEST(UNIX_TIMESTAMP("
                    + "LAST_HEARTBEAT_TIMESTAMP), UNIX_TIMESTAMP(LAST_QUEUED_TRANSACTION_ORIGINAL_COMMIT_TIMESTAMP))"
                    + "), 0) FROM " + RECEIVED);
            if (!received.isEmpty()) {
                return longer(lag, seconds(received));
            }
            if (session.rows("SELECT 1 FROM " + RECEIVED) == null) {
                remedy = mysqlGrant("SELECT ON " + RECEIVED) + ", or " + PRIMARY;
            }
        }
        if (!comesToRest(statement)) {
            throw new Failure("the database is a replica that was never at rest, so changes may reach it late: "
                    + "export at a quieter time, or " + remedy);
        }
        return lag;
    }

    /** Tells whether the replica catches up: it applies all that it has received, and nothing more arrives. */
    private boolean comesToRest(String statement) {
        String earlier = "";
        for (int i = 0; i < REST_READINGS; i++) {
            String position = restingPosition(session.rows(statement));
            if (!position.isEmpty() && position.equals(earlier)) {
                return true;
            }
            earlier = position;
            try {
                Thread.sleep(REST_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
        }
        return false;
    }

    /** Returns "" unless each channel is connected and has applied all that it has received. */
    private static String restingPosition(List<Map<String, String>> channels) {
        if (channels == null) {
            return "";
        }
        StringBuilder position = new StringBuilder();
        for (Map<String, String> c : channels) {
            String read = cell(c, "Master_Log_File") + ":" + cell(c, "Read_Master_Log_Pos");
            String executed = cell(c, "Relay_Master_Log_File") + ":" + cell(c, "Exec_Master_Log_Pos");
            boolean current = "Yes".equals(cell(c, "Slave_IO_Running")) && "0".equals(cell(c, "Seconds_Behind_Master"));
            if (!current || !read.equals(executed) || read.startsWith(":")) {
                return "";
            }
            position.append(read).append(' ');
        }
        return position.toString();
    }

    /** MySQL 8 has renamed the columns. */
    private static String cell(Map<String, String> channel, String name) {
        return channel.getOrDefault(name.replace("Master", "Source").replace("Slave", "Replica"), channel.get(name));
    }

    private static Duration longer(Duration a, Duration b) { return a.compareTo(b) > 0 ? a : b; }

    private String mysqlGrant(String privilege) {
        String account = session.value("SELECT current_user()").replaceFirst("(.*)@(.*)", "'$1'@'$2'");
        return "run GRANT " + privilege + " TO " + account;
    }

    /** Nothing shows that a server is a primary: a replica accepts writes, and a restart wipes its other signs. */
    private Duration mysqlWithoutPrivilege() throws Failure {
        String privilege = session.value("SELECT version()").contains("MariaDB") ? "SLAVE MONITOR"
                : "REPLICATION CLIENT";
        String grant = mysqlGrant(privilege + " ON *.*");
        String running = "SELECT variable_value FROM information_schema.global_status "
                + "WHERE variable_name = 'SLAVES_RUNNING'";
        // MASTER_POS_WAIT gives a number only while the server applies a primary's log, whose name must be guessed.
        boolean replicates = session.value(running).matches(".*[1-9].*") || !session.value("SELECT COALESCE("
                + "MASTER_POS_WAIT('binlog.000001', 4, 1), MASTER_POS_WAIT('mysql-bin.000001', 4, 1), MASTER_POS_WAIT("
                + "CONCAT(SUBSTRING_INDEX(@@log_bin_basename, '/', -1), '.000001'), 4, 1))").isEmpty();
        if (replicates) {
            throw undated(grant);
        }
        return unknown(grant);
    }

    private Duration unknown(String remedy) {
        if (!settings.noReplica) {
            session.doubt("cannot check whether the database is a replica that lags, and the export is dated now: "
                    + remedy + ", or set replica = no if it is the primary");
        }
        return Duration.ZERO;
    }

    private static Failure undated(String remedy) {
        return new Failure("the database is a replica, and its lag cannot be read: " + remedy);
    }

    private static Duration seconds(String text) {
        return Duration.ofMillis((long) Math.ceil(Math.max(0, Double.parseDouble(text)) * 1000));
    }
}
