package xinqiao.exporter;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Checks for row-level security and masking, which change a result without an error. */
final class Policies {
    private enum Finding { UNKNOWN, NONE, PRESENT }

    private static final String ORACLE_EXEMPT =
            "SELECT count(*) FROM session_privs WHERE privilege = 'EXEMPT %s POLICY'";
    // ALL_POLICIES would omit a table that the account reads only through a view. XDB and MDSYS are Oracle's own.
    private static final String ORACLE_ROWS = "SELECT count(*) FROM (SELECT 1 FROM dba_policies WHERE enable = 'YES' "
            + "AND sel = 'YES' AND object_owner NOT IN ('SYS', 'SYSTEM', 'XDB', 'MDSYS') UNION ALL "
            + "SELECT 1 FROM v$option WHERE parameter = 'Oracle Label Security' AND value = 'TRUE')";
    private static final String ORACLE_MASKS = "SELECT count(*) FROM redaction_policies WHERE enable = 'YES'";
    private static final String HAS_PERMISSION = "HAS_PERMS_BY_NAME(QUOTENAME(DB_NAME()), 'DATABASE', '%s')";
    // Without the permission, SQL Server's catalogues leave out rows and report no error.
    private static final String SQL_SERVER_COUNT = "SELECT CASE WHEN "
            + String.format(HAS_PERMISSION, "VIEW DEFINITION") + " = 1 THEN (SELECT count(*) FROM %s) END";
    private static final String SQL_SERVER_MASKS = "sys.masked_columns WHERE is_masked = 1 AND ISNULL("
            + "HAS_PERMS_BY_NAME(QUOTENAME(OBJECT_SCHEMA_NAME(object_id)) + '.' + QUOTENAME(OBJECT_NAME(object_id)), "
            + "'OBJECT', 'UNMASK', name, 'COLUMN'), 0) = 0";
    // PostgreSQL masks only through an extension. Kingbase and openGauss have their own masking.
    private static final String POSTGRESQL_MASKS = "SELECT CASE WHEN version() LIKE 'PostgreSQL %' AND version() "
            + "NOT LIKE '%Gauss%' THEN (SELECT count(*) FROM pg_extension WHERE extname = 'anon') END";

    private final Session session;
    private final Settings settings;
    private final Family family;

    Policies(Session session, Settings settings, Family family) {
        this.session = session;
        this.settings = settings;
        this.family = family;
    }

    /** Raises only doubts, which the owner can settle: a policy need not apply to this query or account. */
    void check() {
        if (family == Family.ORACLE) {
            rows(unlessExempt(String.format(ORACLE_EXEMPT, "ACCESS"), ORACLE_ROWS), "SELECT ON SYS.DBA_POLICIES");
            masks(unlessExempt(String.format(ORACLE_EXEMPT, "REDACTION"), ORACLE_MASKS),
                    "SELECT ON SYS.REDACTION_POLICIES");
        } else if (family == Family.SQL_SERVER) {
            rows(count(String.format(SQL_SERVER_COUNT, "sys.security_policies WHERE is_enabled = 1")),
                    "VIEW DEFINITION");
            masks(unlessExempt("SELECT " + String.format(HAS_PERMISSION, "UNMASK"),
                    String.format(SQL_SERVER_COUNT, SQL_SERVER_MASKS)), "VIEW DEFINITION");
        } else if (family == Family.POSTGRESQL) { // its rows are checked by refuseHiddenRows
            masks(count(POSTGRESQL_MASKS), null);
        } else if (family != Family.MYSQL && family != Family.H2) { // which have neither feature
            rows(Finding.UNKNOWN, null);
            masks(Finding.UNKNOWN, null);
        }
    }

    /** Makes PostgreSQL fail a query of this transaction from which a policy would hide rows. */
    void refuseHiddenRows() {
        if (family == Family.POSTGRESQL && !settings.rowSecurity.equals("intended")
                && !session.execute("SET LOCAL row_security = off")) {
            rows(Finding.UNKNOWN, null);
        }
    }

    /** Fails if the result has a column that SQL Server masks for this account, of a table that the query names. */
    void refuseMasked(List<Column> columns) throws Failure {
        if (family != Family.SQL_SERVER || settings.noMasking
                || session.value("SELECT " + String.format(HAS_PERMISSION, "UNMASK")).equals("1")) {
            return;
        }
        List<Map<String, String>> masks = session.rows("SELECT OBJECT_NAME(object_id) AS t, name FROM "
                + SQL_SERVER_MASKS);
        for (int i = 0; masks != null && i < masks.size(); i++) { // check has warned of a failure
            String name = masks.get(i).get("name");
            Pattern table = Pattern.compile("(?iU)\\b" + Pattern.quote(masks.get(i).get("t")) + "\\b");
            if (table.matcher(settings.query).find() && columns.stream().anyMatch(c -> c.name.equalsIgnoreCase(name))) {
                throw new Failure("column " + name + " is masked: leave it out, or " + settings.grant("UNMASK")
                        + ". If only another column of that name is masked, set masking = absent");
            }
        }
    }

    private Finding unlessExempt(String exempt, String policies) {
        return session.value(exempt).equals("1") ? Finding.NONE : count(policies);
    }

    private Finding count(String policies) {
        String count = session.value(policies);
        if (count.isEmpty()) {
            return Finding.UNKNOWN;
        }
        return count.equals("0") ? Finding.NONE : Finding.PRESENT;
    }

    private void rows(Finding finding, String privilege) {
        if (settings.rowSecurity.isEmpty()) {
            report(finding, "row-level security, which may hide rows", privilege,
                    "set row_security = absent if no policy hides rows from this query, or row_security = intended");
        }
    }

    private void masks(Finding finding, String privilege) {
        if (!settings.noMasking) {
            report(finding, "masking, which may replace values", privilege,
                    "set masking = absent if nothing that this query reads is masked for this account");
        }
    }

    private void report(Finding finding, String feature, String privilege, String declaration) {
        if (finding == Finding.PRESENT) {
            session.doubt("the database uses " + feature + ": " + declaration);
        } else if (finding == Finding.UNKNOWN) {
            String grant = privilege == null ? "" : settings.grant(privilege) + ", or ";
            session.doubt("cannot check for " + feature + ": " + grant + declaration);
        }
    }
}
