import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.Driver;
import java.sql.DriverPropertyInfo;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Properties;
import java.util.ServiceLoader;
import java.util.logging.Logger;

/**
 * The driver in driver_jar under another product's name, for URLs of the form PRODUCT|URL. It refuses read-only
 * transactions as TiDB does, starts each statement with a limit of two rows, and lists the column t.salary as masked.
 */
public final class RenamedDriver implements Driver {
    private String product;

    public Connection connect(String url, Properties info) throws SQLException {
        String[] parts = url.split("\\|");
        product = parts[0];
        Driver real = ServiceLoader.load(Driver.class).iterator().next();
        return (Connection) wrap(Connection.class, real.connect(parts[1], info));
    }

    private Object wrap(Class<?> type, Object real) {
        return Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {type}, (self, method, args) -> {
            String name = method.getName();
            String sql = name.startsWith("execute") ? (String) args[0] : "";
            if (name.equals("getDatabaseProductName")) {
                return product;
            } else if (name.equals("setTransactionIsolation") && !product.equals("OceanBase")) {
                throw new AssertionError("this level would block the writers of " + product);
            } else if (name.equals("setReadOnly") || sql.endsWith("READ ONLY")) {
                throw new SQLException("not implemented", "42000", 1235);
            } else if (sql.matches("SET (ROWCOUNT|TEXTSIZE) .*")) {
                return false;
            } else if (sql.matches("SELECT OBJECT_NAME.*masked_columns.*")) {
                args[0] = "SELECT 't' AS t, 'salary' AS name";
            }
            Object result;
            try {
                result = method.invoke(real, args);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
            Class<?> returned = method.getReturnType();
            if (returned == Statement.class) {
                ((Statement) result).setMaxRows(2);
            }
            return returned == Statement.class || returned == DatabaseMetaData.class ? wrap(returned, result) : result;
        });
    }

    public boolean acceptsURL(String url) { return true; }

    public DriverPropertyInfo[] getPropertyInfo(String url, Properties info) { return null; }

    public int getMajorVersion() { return 1; }

    public int getMinorVersion() { return 0; }

    public boolean jdbcCompliant() { return false; }

    public Logger getParentLogger() { return null; }
}
