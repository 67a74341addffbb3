package xinqiao.exporter;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The settings file and the files that it names. No error quotes a value, which could be a misplaced password. */
final class Settings {
    private static final List<String> KEYS = Arrays.asList("driver_jar", "driver_class", "url", "user", "password_file",
            "query_file", "output", "timeout_seconds", "fetch_rows", "allow_empty", "row_security", "masking",
            "replica", "row_limit", "warnings", "state_file", "stored_rows", "never_reloaded");
    /** A key that settings files may have, and that changes nothing. */
    private static final String IGNORED_KEY = "strict";

    final List<Path> jars = new ArrayList<>();
    final String driverClass;
    final String url;
    final String user;
    final String password;
    final String query;
    final String stateQuery; // or null
    final Path output;
    final int timeoutSeconds;
    final int fetchRows;
    final boolean allowEmpty;
    // What the owner declares where the exporter cannot check it.
    final String rowSecurity;
    final boolean noMasking;
    final boolean noReplica;
    final boolean noRowLimit;
    final boolean harmlessWarnings;
    final boolean storedRows;
    final boolean neverReloaded;

    private final Map<String, String> values = new HashMap<>();

    Settings(String name) throws Failure {
        Path file = beside(Paths.get(".").toAbsolutePath(), name);
        parse(read(file, "the settings file").replace("\ufeff", ""));
        for (String jar : required("driver_jar").split("\\s*,\\s*")) {
            jars.add(beside(file, jar));
        }
        if (!jars.stream().allMatch(jar -> Files.isRegularFile(jar) && Files.isReadable(jar))) {
            throw new Failure("cannot read driver_jar: check its path and permissions");
        }
        driverClass = values.get("driver_class");
        url = required("url");
        if (url.matches("(?i).*(\\b(password|pwd)\\s*=|//[^/?;]*:[^?;]*@|:\\w+/[^/?;]+@).*")) {
            throw new Failure("url contains a password: put it in password_file");
        }
        user = values.get("user");
        password = !values.containsKey("password_file") ? ""
                : read(beside(file, required("password_file")), "password_file").replaceAll("^\ufeff|[\r\n]+$", "");
        query = statement(file, "query_file");
        stateQuery = values.containsKey("state_file") ? statement(file, "state_file") : null;
        output = beside(file, required("output"));
        timeoutSeconds = number("timeout_seconds", "3600");
        fetchRows = number("fetch_rows", "500");
        allowEmpty = flag("allow_empty");
        storedRows = flag("stored_rows");
        neverReloaded = flag("never_reloaded");
        rowSecurity = optional("row_security", "", "|intended|absent", "intended, absent, or left out");
        noMasking = !optional("masking", "", "|absent", "absent, or left out").isEmpty();
        noReplica = !optional("replica", "", "|no", "no, or left out").isEmpty();
        noRowLimit = !optional("row_limit", "", "|absent", "absent, or left out").isEmpty();
        harmlessWarnings = !optional("warnings", "", "|harmless", "harmless, or left out").isEmpty();
        if (!values.getOrDefault(IGNORED_KEY, "true").equals("true")) {
            Main.warn(IGNORED_KEY + " is ignored, and a check that cannot be made fails the run: remove that line");
        }
    }

    /** Returns the advice to give the account a privilege. */
    String grant(String privilege) { return "run GRANT " + privilege + " TO " + (user == null ? "the account" : user); }

    /** Removes the secrets from a driver's message. The URL may have a key store's password. */
    String redact(String message) {
        String text = message.replace(url, "[url]");
        return password.isEmpty() ? text : text.replace(password, "[password]");
    }

    private void parse(String text) throws Failure {
        String[] lines = text.split("\\R");
        for (int i = 0; i < lines.length; i++) {
            String[] pair = lines[i].replaceAll("^\\h+|\\h+$", "").split("\\h*=\\h*", 2);
            if (pair[0].startsWith("#") || pair.length == 1 && pair[0].isEmpty()) {
                continue;
            }
            if (pair.length < 2 || !KEYS.contains(pair[0]) && !pair[0].equals(IGNORED_KEY)) {
                throw new Failure("settings line " + (i + 1) + " is not KEY = VALUE with one of the keys " + KEYS);
            }
            if (values.put(pair[0], pair[1].replaceFirst("\\h+#.*", "").replaceFirst("^\"(.*)\"$", "$1")) != null) {
                throw new Failure(pair[0] + " is set twice");
            }
        }
        values.values().removeIf(String::isEmpty);
    }

    private String required(String key) throws Failure { return optional(key, "", ".+", "set"); }

    private boolean flag(String key) throws Failure {
        return optional(key, "false", "true|false", "true or false").equals("true");
    }

    private String statement(Path file, String key) throws Failure {
        return Query.single(read(beside(file, required(key)), key), key);
    }

    private int number(String key, String fallback) throws Failure {
        return Integer.parseInt(optional(key, fallback, "[1-9][0-9]{0,5}", "a number from 1 to 999999"));
    }

    private String optional(String key, String fallback, String pattern, String expected) throws Failure {
        String value = values.getOrDefault(key, fallback);
        if (!value.matches(pattern)) {
            throw new Failure(key + " must be " + expected);
        }
        return value;
    }

    private static Path beside(Path file, String name) throws Failure {
        try {
            return file.resolveSibling(name);
        } catch (InvalidPathException e) {
            throw new Failure("a file name is invalid in this locale: use ASCII, or set LC_ALL=C.UTF-8");
        }
    }

    /** Decodes UTF-8, UTF-16 or GB 18030, and keeps a byte order mark. */
    private static String read(Path file, String what) throws Failure {
        try {
            byte[] bytes = Files.readAllBytes(file);
            if (bytes.length > 1 && (bytes[0] & bytes[1] & 0xfe) == 0xfe) {
                return "\ufeff" + UTF_16.newDecoder().decode(ByteBuffer.wrap(bytes));
            }
            boolean utf8 = Arrays.equals(bytes, new String(bytes, UTF_8).getBytes(UTF_8));
            return (utf8 ? UTF_8 : Charset.forName("GB18030")).newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException e) {
            throw new Failure(what + " is not in UTF-8, UTF-16 or GB 18030");
        } catch (IOException e) {
            throw new Failure("cannot read " + what + ": check its path and permissions");
        }
    }
}
