package xinqiao.exporter;

import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Fails a run if the server has only warned that it changed a value or left out a row. No message is quoted. */
final class Warnings {
    /** MySQL's codes for deprecated syntax and date delimiters, and for a division by zero, which is NULL. */
    private static final String HARMLESS = "1287|1681|4095|4096|1365";
    private static final String TRUNCATED = "1260|1265|1292|1301";
    /** A value that was not converted, or a result that ended early. The messages depend on the server's language. */
    private static final String REJECTED = "1264|1300|1366|1411|1441|1916|1918|1931|1977";
    private static final String REJECTED_TEXT = "(?is).*(truncated|incorrect|invalid|out of range|overflow|incomplete"
            + "|syntax error|unexpected end).*";
    /** An empty text or a zero date becomes NULL, which is right in a result but drops the row in a condition. */
    private static final String BLANK_INPUT = "(?s)[^']*: '[-0: ]*'.*";

    private final Session session;
    private final Settings settings;

    Warnings(Session session, Settings settings) {
        this.session = session;
        this.settings = settings;
    }

    /** MariaDB keeps the errors of refused checks until a statement uses a table. */
    static void clearMySQL(Session session) { session.rows("SELECT 1 FROM (SELECT 1) t"); }

    /** Must be the next use of the connection after the statement. */
    void check(Family family, Statement statement) throws Failure {
        if (family == Family.MYSQL) {
            checkMySQL();
            return;
        }
        List<SQLWarning> chains = new ArrayList<>();
        if (!Session.attempt(() -> chains.add(statement.getWarnings()))) {
            unreadable();
        }
        Session.attempt(() -> chains.add(session.connection.getWarnings()));
        for (SQLWarning first : chains) {
            for (SQLWarning w = first; w != null; w = w.getNextWarning()) {
                if ("01004".equals(w.getSQLState())) {
                    throw changed(String.valueOf(w.getErrorCode()));
                }
            }
        }
    }

    /** A driver's own list has neither the levels nor the number of warnings that the server has dropped. */
    private void checkMySQL() throws Failure {
        List<Map<String, String>> listed = session.rows("SHOW WARNINGS");
        if (listed == null) {
            unreadable();
            return;
        }
        String total = session.value("SHOW COUNT(*) WARNINGS");
        Set<String> unknown = new TreeSet<>();
        for (Map<String, String> warning : listed) {
            String code = warning.get("Code");
            String message = warning.get("Message");
            if (warning.get("Level").equals("Note") || code.matches(HARMLESS)) {
                continue;
            }
            boolean rejected = code.matches(REJECTED) || message.matches(REJECTED_TEXT);
            if (code.matches(TRUNCATED) || rejected && !message.matches(BLANK_INPUT)) {
                throw changed(code);
            }
            unknown.add(code);
        }
        if (!unknown.isEmpty()) {
            doubt("cannot check whether the server's warnings " + unknown + " have changed the result: "
                    + "run the query and SHOW WARNINGS in a database client");
        }
        if (total.isEmpty()) {
            unreadable();
        } else if (Long.parseLong(total) > listed.size()) {
            doubt("cannot check " + (Long.parseLong(total) - listed.size()) + " warnings that the server does "
                    + "not list, and one may have removed a row: change the query so that it causes none, or raise "
                    + "the server's max_error_count");
        }
    }

    private void unreadable() {
        doubt("cannot check all of the server's warnings: run the query in a database client, and read them");
    }

    private void doubt(String message) {
        if (!settings.harmlessWarnings) {
            session.doubt(message + ". If you have checked that no stored value is changed or makes the query drop "
                    + "its row, set warnings = harmless");
        }
    }

    private static Failure changed(String code) {
        return new Failure("the database has truncated or changed a value, or left out a row (warning " + code
                + "): run the query in a database client, read its warnings, and correct the query or the data");
    }
}
