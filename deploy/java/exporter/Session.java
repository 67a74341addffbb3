package xinqiao.exporter;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Runs statements that a database may not know, or may refuse to this account. */
final class Session {
    interface Call {
        void run() throws SQLException;
    }

    final Connection connection;
    /** Whether a check could not be made. The run then fails at its end, so that it reports all such checks. */
    boolean doubted;

    Session(Connection connection) { this.connection = connection; }

    void doubt(String message) {
        doubted = true;
        Main.warn(message);
    }

    /** Returns a statement without the limits that a driver takes from its URL. */
    Statement statement() throws SQLException { return unlimited(connection.createStatement()); }

    static <T extends Statement> T unlimited(T statement) {
        attempt(() -> statement.setMaxRows(0));
        attempt(() -> statement.setMaxFieldSize(0));
        return statement;
    }

    boolean execute(String sql) {
        boolean done = attempt(() -> statement().execute(sql));
        if (!done) {
            attempt(connection::rollback);
        }
        return done;
    }

    /** Returns null if the statement fails, which callers must not take for an empty result. */
    List<Map<String, String>> rows(String sql) {
        List<Map<String, String>> rows = new ArrayList<>();
        boolean done = attempt(() -> {
            ResultSet result = statement().executeQuery(sql);
            while (result.next()) {
                Map<String, String> row = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
                for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                    row.put(result.getMetaData().getColumnLabel(i), result.getString(i));
                }
                rows.add(row);
            }
        });
        return done ? rows : null;
    }

    /** Returns a query's only value, or "" if it fails, has no row or gives NULL. */
    String value(String sql) {
        List<Map<String, String>> rows = rows(sql);
        String value = rows == null || rows.isEmpty() ? null : rows.get(0).values().iterator().next();
        return value == null ? "" : value.trim();
    }

    /** Makes a call that a driver may lack. A broken connection fails the query itself. */
    static boolean attempt(Call call) {
        try {
            call.run();
            return true;
        } catch (SQLException | RuntimeException | AbstractMethodError e) {
            return false;
        }
    }
}
