package xinqiao.exporter;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads a query file. A second statement could end the read-only transaction, so there must be only one. */
final class Query {
    private static final Pattern TOKEN = Pattern.compile("(?s)(?<comment>--[^\n]*|/\\*.*?\\*/)|"
            + "[Ee]'(?:[^'\\\\]++|\\\\.|'')*+'|'[^']*'|\"[^\"]*\"|`[^`]*`|(?<tag>\\$\\w*\\$).*?\\k<tag>|"
            + "[\\w$]+|[^\\s\\h]");

    private Query() {}

    /** Returns the statement without its terminator. */
    static String single(String file) throws Failure {
        // 女 in GBK is also Ů in UTF-8, and a wrong guess would select other rows.
        if (file.chars().anyMatch(c -> c >= 0x80) && file.chars().allMatch(c -> c < 0x800)) {
            throw new Failure("query_file could be GBK or UTF-8: save it as UTF-8 with a byte order mark");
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
                    throw new Failure("query_file must have one statement, which starts with SELECT or WITH");
                }
                begun = true;
                end = token.end();
            }
        }
        if (!begun) {
            throw new Failure("query_file has no statement");
        }
        return text.substring(0, end);
    }
}
