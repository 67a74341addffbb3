package xinqiao.exporter;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads a query file. A second statement could end the read-only transaction, so there must be only one. */
final class Query {
    private static final Pattern TOKEN = Pattern.compile("(?s)(?<comment>--[^\n]*|/\\*.*?\\*/)|"
            + "[Ee]'(?:[^'\\\\]++|\\\\.|'')*+'|'[^']*'|\"[^\"]*\"|`[^`]*`|(?<tag>\\$\\w*\\$).*?\\k<tag>|"
            + "[\\w$]+|[^\\s\\h]");

    private Query() {}

    /** Returns the statement without its terminator. key is the setting that names the file. */
    static String single(String file, String key) throws Failure {
        // 女 in GBK is also Ů in UTF-8, and a wrong guess would select other rows.
        if (file.chars().anyMatch(c -> c >= 0x80) && file.chars().allMatch(c -> c < 0x800)) {
            throw new Failure(key + " could be GBK or UTF-8: save it as UTF-8 with a byte order mark");
        }
        String text = file.replaceFirst("^\ufeff", "").replaceAll("\r\n?", "\n").replaceFirst("\n/\\s*$", "");
        int end = 0;
        boolean begun = false;
        boolean ended = false;
        for (Matcher token = TOKEN.matcher(text); token.find(); ) {
            if (token.group().matches("[;；]")) {
                ended = true;
            } else if (token.group("comment") == null) {
                if (ended || !begun && !token.group().matches("(?i)select|with|\\(")) {
                    throw new Failure(key + " must have one statement, which starts with SELECT or WITH");
                }
                begun = true;
                end = token.end();
            }
        }
        if (!begun) {
            throw new Failure(key + " has no statement");
        }
        return text.substring(0, end);
    }

    /** Reports whether a statement has a name outside its comments. */
    static boolean mentions(String statement, String name) {
        StringBuffer text = new StringBuffer();
        Matcher token = TOKEN.matcher(statement);
        while (token.find()) {
            token.appendReplacement(text, token.group("comment") == null ? "$0" : " ");
        }
        return Pattern.compile("(?iU)\\b" + Pattern.quote(name) + "\\b").matcher(text).find();
    }
}
