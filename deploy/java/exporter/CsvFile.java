package xinqiao.exporter;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.regex.Pattern;

/** Writes and hashes an export: CSV in UTF-8, whose last line states the row count for the node to check. */
final class CsvFile {
    // The node's limits. A file that it cannot read must not replace one that it can.
    static final int MAX_ROW_BYTES = 16 << 20;
    private static final long MAX_BYTES = 8L << 30;
    private static final Pattern BLANK = Pattern.compile("[\\p{Z}\\p{Cc}\\p{Cf}]*");

    private final OutputStream out;
    private final Sm3 hash = new Sm3();
    private long size;
    private long rows;

    CsvFile(Path path) throws IOException { out = new BufferedOutputStream(Files.newOutputStream(path), 1 << 16); }

    long rows() { return rows; }

    void header(String[] names) throws IOException, Failure { write("\ufeff" + line(names)); }

    /** Leaves out a row without any value, which the node would not count. */
    void row(String[] cells) throws IOException, Failure {
        if (!Arrays.stream(cells).allMatch(cell -> BLANK.matcher(cell).matches())) {
            rows++;
            write(line(cells));
        }
    }

    /** Closes the file and returns its hash. */
    String finish() throws IOException, Failure {
        write("共" + rows + "条\n");
        out.close();
        return hash.finish();
    }

    private String line(String[] cells) throws Failure {
        StringBuilder line = new StringBuilder();
        for (String cell : cells) {
            checkRow(line.length() + cell.length());
            line.append(line.length() == 0 ? "\"" : ",\"");
            for (int i = 0; i < cell.length(); ) {
                int c = cell.codePointAt(i);
                i += Character.charCount(c);
                // A text file can have neither. U+FFFD makes the node deny this one cell.
                boolean invalid = c == 0 || c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE;
                line.appendCodePoint(invalid ? 0xfffd : c);
                if (c == '"') {
                    line.append('"');
                }
            }
            line.append('"');
        }
        return line.append('\n').toString();
    }

    private void write(String line) throws IOException, Failure {
        byte[] bytes = line.getBytes(UTF_8);
        checkRow(bytes.length);
        size += bytes.length;
        if (size > MAX_BYTES) {
            throw new Failure("the export is larger than 8 GiB: select fewer columns");
        }
        hash.update(bytes);
        out.write(bytes);
    }

    private void checkRow(int length) throws Failure {
        if (length >= MAX_ROW_BYTES) {
            throw new Failure("row " + rows + " is larger than 16 MiB: leave out its long column");
        }
    }
}
