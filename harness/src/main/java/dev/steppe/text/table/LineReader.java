package dev.steppe.text.table;

import dev.steppe.base.OperatingFault;
import java.io.IOException;
import java.nio.charset.CodingErrorAction;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Reads the lines of a {@link TextFile}, which end with LF, CRLF or CR, in bounded memory. Owned by one thread. */
public final class LineReader implements AutoCloseable {
    private static final int LINE_MAX_CHARS = 65_536;
    private static final int BUFFER_CHARS = 8_192;

    private final Path file;
    private final TextFile text;
    private final char[] buffer = new char[BUFFER_CHARS];
    private final StringBuilder line = new StringBuilder();
    private int position;
    private int limit;
    private long number;
    private boolean followsReturn;
    private boolean isTerminated;

    private LineReader(Path file, TextFile text) {
        this.file = file;
        this.text = text;
    }

    /** Opens the file, which may be a pipe. Bytes of other encodings are read as U+FFFD, since only ASCII counts. */
    public static LineReader open(Path file) throws IOException, OperatingFault {
        return new LineReader(file, TextFile.open(file, CodingErrorAction.REPLACE));
    }

    /** The next line without its end; null after the last. Refuses damaged files, and lines above 65,536 characters. */
    public @Nullable String next() throws OperatingFault {
        line.setLength(0);
        isTerminated = false;
        while (!isTerminated && (position < limit || fill())) {
            char c = buffer[position++];
            if (c != '\n' && c != '\r') {
                append(c);
            }
            isTerminated = c == '\r' || (c == '\n' && !followsReturn);
            followsReturn = c == '\r';
        }
        if (!isTerminated && line.isEmpty()) {
            return null;
        }
        number++;
        return line.toString();
    }

    private void append(char c) throws OperatingFault {
        if (line.length() == LINE_MAX_CHARS) {
            throw new OperatingFault(file + ", line " + (number + 1) + ": it has more than " + LINE_MAX_CHARS
                    + " characters; name a file of text with short lines");
        }
        line.append(c);
    }

    private boolean fill() throws OperatingFault {
        try {
            position = 0;
            limit = text.read(buffer);
            return limit > 0;
        } catch (IOException damage) {
            throw TableReader.unreadable(file, number, damage);
        }
    }

    /** The number of the line that was read last, from 1. */
    public long number() {
        return number;
    }

    /** Whether that line had an end. The last line of a file that was cut off has none. */
    public boolean isTerminated() {
        return isTerminated;
    }

    @Override
    public void close() throws IOException {
        text.close();
    }
}
