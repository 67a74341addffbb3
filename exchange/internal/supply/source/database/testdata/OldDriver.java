import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverPropertyInfo;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Properties;
import java.util.ServiceLoader;
import java.util.logging.Logger;

/** The driver in driver_jar, without a service entry, the optional calls and java.time. */
public final class OldDriver implements Driver {
    public Connection connect(String url, Properties info) throws SQLException {
        Driver real = ServiceLoader.load(Driver.class).iterator().next();
        return (Connection) limit(Connection.class, real.connect(url, info));
    }

    private static Object limit(Class<?> type, Object real) {
        return Proxy.newProxyInstance(OldDriver.class.getClassLoader(), new Class<?>[] {type}, (self, method, args) -> {
            if (method.getName().matches("setReadOnly|setTransactionIsolation|setFetchSize|getWarnings|getMaxRows")) {
                throw new SQLFeatureNotSupportedException();
            } else if (method.getName().equals("getObject") && args.length == 2) {
                throw new AbstractMethodError();
            }
            Object result = method.invoke(real, args);
            return method.getReturnType().isInterface() ? limit(method.getReturnType(), result) : result;
        });
    }

    public boolean acceptsURL(String url) { return true; }

    public DriverPropertyInfo[] getPropertyInfo(String url, Properties info) { return null; }

    public int getMajorVersion() { return 1; }

    public int getMinorVersion() { return 0; }

    public boolean jdbcCompliant() { return false; }

    public Logger getParentLogger() { return null; }
}
