package xinqiao.exporter;

import java.net.URL;
import java.net.URLClassLoader;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Properties;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;

/** Streams the query's result from one read-only transaction, which is never committed. */
final class Database {
    /** MySQL's warnings about a value that was cut or replaced. */
    private static final List<Integer> CHANGED_VALUE = Arrays.asList(1260, 1265, 1292, 1301);

    private final Settings settings;
    private volatile Statement running;

    private interface Call {
        void run() throws SQLException;
    }

    Database(Settings settings) { this.settings = settings; }

    /** Returns the time of the data, which is no later than the snapshot. */
    Instant copyTo(CsvFile file) throws Exception {
        Driver driver = loadDriver();
        Connection connection = driver.connect(settings.url, properties());
        try {
            Instant asOf = Instant.now().truncatedTo(ChronoUnit.MILLIS);
            begin(connection);
            running = connection.createStatement();
            boolean rowByRow = driver.getClass().getName().startsWith("com.mysql."); // it ignores any other size
            attempt(() -> running.setFetchSize(rowByRow ? Integer.MIN_VALUE : settings.fetchRows));
            copyRows(running.executeQuery(settings.query), file);
            checkWarnings(connection);
            return asOf;
        } finally {
            attempt(connection::rollback);
            attempt(connection::close);
        }
    }

    void cancel() {
        if (running != null) {
            attempt(running::cancel);
        }
    }

    private Driver loadDriver() throws Exception {
        URL[] jars = new URL[settings.jars.size()];
        for (int i = 0; i < jars.length; i++) {
            jars[i] = settings.jars.get(i).toUri().toURL();
        }
        ClassLoader loader = new URLClassLoader(jars);
        Thread.currentThread().setContextClassLoader(loader);
        try {
            return findDriver(loader);
        } catch (ClassNotFoundException | ClassCastException | NoSuchMethodException e) {
            throw new Failure.NoDriver("driver_jar has no JDBC driver " + settings.driverClass
                    + ": correct driver_class or driver_jar");
        } catch (ReflectiveOperationException | LinkageError | ServiceConfigurationError e) {
            throw new Failure.NoDriver("the driver does not load: check that driver_jar lists all its jars, and that "
                    + "they suit this Java version: " + Main.explain(e, settings));
        }
    }

    private Driver findDriver(ClassLoader loader) throws Exception {
        Iterable<Driver> drivers = settings.driverClass == null ? ServiceLoader.load(Driver.class, loader)
                : Collections.singleton((Driver) loader.loadClass(settings.driverClass).getConstructor().newInstance());
        for (Driver driver : drivers) {
            if (driver.acceptsURL(settings.url)) {
                return driver;
            }
        }
        throw new Failure.NoDriver("no driver in driver_jar accepts url: correct it, or set driver_class");
    }

    private Properties properties() {
        Properties properties = new Properties();
        if (settings.user != null) {
            properties.setProperty("user", settings.user);
        }
        properties.setProperty("password", settings.password);
        if (is("mysql|mariadb")) {
            properties.setProperty("tinyInt1isBit", "false"); // or the code 2 would become true
            properties.setProperty("yearIsDateType", "false");
            properties.setProperty("passwordCharacterEncoding", "UTF-8");
        }
        return properties;
    }

    private void begin(Connection connection) {
        if (is("postgresql|kingbase8?|h2")) {
            execute(connection, "SET TIME ZONE 'Asia/Shanghai'");
        } else if (is("mysql|mariadb")) {
            execute(connection, "SET time_zone = '+08:00', group_concat_max_len = 4194304");
        }
        if (is("h2")) {
            execute(connection, "SET LAZY_QUERY_EXECUTION 1");
        }
        attempt(() -> connection.setReadOnly(true));
        attempt(() -> connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ));
        if (!attempt(() -> connection.setAutoCommit(false))) {
            Main.print(System.err, "xinqiao-export: warning: the driver has no transactions");
        }
        if (is("postgresql|kingbase8?") && !settings.rowSecurityIntended) {
            execute(connection, "SET LOCAL row_security = off"); // fails a query from which a policy would hide rows
        }
        execute(connection, "SET TRANSACTION READ ONLY"); // setReadOnly is only a hint
    }

    private void copyRows(ResultSet rows, CsvFile file) throws Exception {
        List<Column> columns = Column.all(rows.getMetaData(), is("mysql|mariadb"));
        file.header(columns.stream().map(column -> column.name).toArray(String[]::new));
        String[] cells = new String[columns.size()];
        while (rows.next()) {
            for (int i = 0; i < cells.length; i++) {
                cells[i] = columns.get(i).read(rows);
            }
            file.row(cells);
        }
    }

    private void checkWarnings(Connection connection) throws Failure {
        List<SQLWarning> chains = new ArrayList<>();
        attempt(() -> chains.add(running.getWarnings()));
        attempt(() -> chains.add(connection.getWarnings()));
        for (SQLWarning first : chains) {
            for (SQLWarning w = first; w != null; w = w.getNextWarning()) {
                boolean changed = is("mysql|mariadb") && CHANGED_VALUE.contains(w.getErrorCode());
                if (changed || "01004".equals(w.getSQLState())) {
                    throw new Failure("the database has truncated a value (warning " + w.getErrorCode() + ")");
                }
            }
        }
    }

    private boolean is(String products) { return settings.url.matches("jdbc:(" + products + "):.*"); }

    /** Runs a statement that the database may not know. */
    private static void execute(Connection connection, String sql) {
        if (!attempt(() -> connection.createStatement().execute(sql))) {
            attempt(connection::rollback);
        }
    }

    /** Makes a call that a driver may lack. A broken connection fails the query itself. */
    private static boolean attempt(Call call) {
        try {
            call.run();
            return true;
        } catch (SQLException | RuntimeException | AbstractMethodError e) {
            return false;
        }
    }
}
