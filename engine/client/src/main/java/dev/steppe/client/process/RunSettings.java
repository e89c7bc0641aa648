package dev.steppe.client.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.steppe.client.driver.LogLimits;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.Path;

/**
 * What a client or supervisor must know of a run that it did not start.
 *
 * @param mainDepth as in its {@link EntryCommand}
 * @param stdout the first log file
 */
record RunSettings(int mainDepth, Path stdout, Path stderr, LogLimits limits) {
    private static final int FIELD_COUNT = 5;

    /** Ignores fields at the end, which a later build may add. */
    static RunSettings parse(String line) {
        String[] fields = line.split(" ", -1);
        if (fields.length < FIELD_COUNT) {
            throw new IllegalArgumentException("not the settings of a run: " + line);
        }
        return new RunSettings(
                Integer.parseInt(fields[0]),
                Path.of(URLDecoder.decode(fields[1], UTF_8)),
                Path.of(URLDecoder.decode(fields[2], UTF_8)),
                new LogLimits(Integer.parseInt(fields[3]), Long.parseLong(fields[4])));
    }

    String line() {
        return String.join(
                " ",
                Integer.toString(mainDepth),
                URLEncoder.encode(stdout.toAbsolutePath().toString(), UTF_8),
                URLEncoder.encode(stderr.toAbsolutePath().toString(), UTF_8),
                Integer.toString(limits.maxFiles()),
                Long.toString(limits.maxFileBytes()));
    }
}
