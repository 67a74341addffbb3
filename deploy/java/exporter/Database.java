package xinqiao.exporter;

import static xinqiao.exporter.Session.attempt;

import java.net.URL;
import java.net.URLClassLoader;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Properties;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;

/** Streams the query's result from one read-only transaction, which is never committed. */
final class Database {
    private final Settings settings;
    private Session session;
    private Family family;
    private volatile Statement running;
    private long received;

    Database(Settings settings) { this.settings = settings; }

    /** Returns the time of the data, which is no later than the snapshot. */
    Instant copyTo(CsvFile file) throws Exception {
        Driver driver = loadDriver();
        connect(driver);
        try {
            setUp();
            Instant now = Instant.now().truncatedTo(ChronoUnit.MILLIS);
            Replica replica = new Replica(session, settings);
            Instant asOf = now.minus(replica.lag(family));
            Policies policies = new Policies(session, settings, family);
            policies.check();
            begin(policies);
            Reloads reloads = new Reloads(session, settings);
            reloads.checkBefore();
            List<Column> columns = copyRows(driver, file);
            new Warnings(session, settings).check(family, running);
            checkRowLimits();
            replica.refuseMaterialisedViews(family);
            policies.refuseMasked(columns);
            attempt(session.connection::rollback);
            reloads.checkAfter();
            if (session.doubted) {
                throw new Failure("nothing is delivered, because a check cannot be made: settle the warnings above");
            }
            return asOf;
        } finally {
            attempt(session.connection::rollback);
            attempt(session.connection::close);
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

    /** The options for MySQL's family must be given before it is recognised, and other drivers may refuse them. */
    private void connect(Driver driver) throws SQLException {
        Properties properties = new Properties();
        if (settings.user != null) {
            properties.setProperty("user", settings.user);
        }
        properties.setProperty("password", settings.password);
        boolean expected = settings.url.matches("jdbc:(mysql|mariadb):.*");
        if (expected) {
            properties.setProperty("passwordCharacterEncoding", "UTF-8");
        }
        open(driver, properties, expected);
        family = Family.of(session);
        if (family == Family.MYSQL && !expected) {
            attempt(session.connection::close);
            open(driver, properties, true);
        }
    }

    private void open(Driver driver, Properties common, boolean mysql) throws SQLException {
        Properties properties = (Properties) common.clone(); // drivers write to it
        if (mysql) {
            properties.setProperty("tinyInt1isBit", "false"); // or the code 2 would become true
            properties.setProperty("yearIsDateType", "false");
            properties.setProperty("useServerPrepStmts", "true"); // see prepareForFloats
        }
        session = new Session(driver.connect(settings.url, properties));
        attempt(() -> session.connection.setAutoCommit(true)); // no check may start the snapshot
    }

    private void setUp() {
        for (String sql : family.setup) {
            if (!session.execute(sql)) {
                session.doubt("cannot check the session's zone and limits, because the database refuses: " + sql);
            }
        }
        if (family == Family.MYSQL) {
            session.execute("SET max_error_count = 65535"); // MySQL needs a privilege; Warnings sees what is dropped
            session.execute("SET sql_notes = 0"); // notes would take the places of warnings in the list
        }
    }

    private void begin(Policies policies) {
        Connection connection = session.connection;
        attempt(() -> connection.setReadOnly(true));
        if (family.repeatableReadIsSnapshot) {
            attempt(() -> connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ));
        }
        if (!attempt(() -> connection.setAutoCommit(false))) {
            Main.warn("the driver has no transactions");
        }
        policies.refuseHiddenRows();
        session.execute("SET TRANSACTION READ ONLY"); // setReadOnly is only a hint. TiDB refuses both.
    }

    /**
     * MySQL's text protocol rounds a FLOAT to six digits. Returns a statement that uses the binary protocol, or null if
     * the query has no such column or the driver does not prepare it on the server.
     */
    private PreparedStatement prepareForFloats() throws Failure {
        List<PreparedStatement> binary = new ArrayList<>();
        Warnings.clearMySQL(session);
        attempt(() -> {
            // MariaDB's driver prepares nothing that starts with a line comment.
            String query = settings.query.replaceFirst("^(\\s*--[^\n]*)++\\s*", "");
            PreparedStatement statement = Session.unlimited(session.connection.prepareStatement(query));
            if (statement.getClass().getSimpleName().contains("Server") && Column.hasFloat(statement.getMetaData())) {
                binary.add(statement);
            }
        });
        if (binary.isEmpty()) {
            return null;
        }
        new Warnings(session, settings).check(family, binary.get(0)); // the execution need not repeat them
        return binary.get(0);
    }

    private List<Column> copyRows(Driver driver, CsvFile file) throws Exception {
        PreparedStatement binary = family == Family.MYSQL ? prepareForFloats() : null;
        running = binary == null ? session.statement() : binary;
        boolean rowByRow = driver.getClass().getName().startsWith("com.mysql."); // it ignores any other size
        attempt(() -> running.setFetchSize(rowByRow ? Integer.MIN_VALUE : settings.fetchRows));
        ResultSet rows = binary == null ? running.executeQuery(settings.query) : binary.executeQuery();
        List<Column> columns = Column.all(rows.getMetaData(), family == Family.MYSQL, binary != null);
        file.header(columns.stream().map(column -> column.name).toArray(String[]::new));
        String[] cells = new String[columns.size()];
        while (rows.next()) {
            for (int i = 0; i < cells.length; i++) {
                cells[i] = columns.get(i).read(rows);
            }
            file.row(cells);
            received++;
        }
        return columns;
    }

    /** A driver or a proxy may have kept or restored a limit that was lifted. */
    private void checkRowLimits() throws Failure {
        List<String> limits = new ArrayList<>();
        if (!attempt(() -> limits.add(String.valueOf(running.getMaxRows())))) {
            limits.add("");
        }
        if (family == Family.MYSQL) {
            limits.add(session.value("SELECT @@sql_select_limit LIMIT 1"));
        }
        String remedy = "remove maxRows from url, and any sql_select_limit or ROWCOUNT from the server";
        if (received > 0 && limits.contains(String.valueOf(received))) {
            throw new Failure("the result ends at a limit of " + received + " rows: " + remedy);
        } else if (limits.contains("") && !settings.noRowLimit) {
            session.doubt("cannot check for a limit on the number of rows: " + remedy
                    + ", and then set row_limit = absent");
        }
    }
}
