package xinqiao.exporter;

import java.util.List;
import java.util.Map;

/** Keeps a total from being computed while a job loads its table again. Such a result has all its rows. */
final class Reloads {
    private final Session session;
    private final Settings settings;
    private Map<String, String> before;

    Reloads(Session session, Settings settings) {
        this.session = session;
        this.settings = settings;
    }

    /** Runs in the query's transaction, so that both see one snapshot. */
    void checkBefore() throws Failure {
        if (settings.stateQuery != null) {
            before = finishedLoad();
        } else if (!settings.storedRows && !settings.neverReloaded) {
            session.doubt("cannot check whether a table is half loaded: set state_file to a query that says whether "
                    + "the load has finished, or set stored_rows = true if no value is computed from other rows, or "
                    + "never_reloaded = true if no job empties the tables and loads them again");
        }
    }

    /** Runs after that transaction, because not every table has snapshots, and TRUNCATE ignores them. */
    void checkAfter() throws Failure {
        if (before != null && !before.equals(finishedLoad())) {
            throw new Failure("the result of state_file has changed: the tables were loaded again during the export");
        }
    }

    private Map<String, String> finishedLoad() throws Failure {
        List<Map<String, String>> rows = session.rows(settings.stateQuery);
        if (rows == null || rows.size() != 1 || !rows.get(0).containsKey("ready")) {
            throw new Failure("state_file must return one row with the column ready: run it in a database client");
        }
        if (!String.valueOf(rows.get(0).get("ready")).trim().matches("(?i)1|t|true|y|yes")) {
            throw new Failure("state_file says that the load has not finished: run the export again when it has");
        }
        return rows.get(0);
    }
}
