package dev.steppe.client.process;

import dev.steppe.client.driver.TaskStats;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Adds up what the processes of a session use, for tasks without control groups. Reads every process of the machine.
 */
final class SessionStats {
    private static final long TICK_NS = 10_000_000; // Linux shows 100 ticks a second on every architecture.
    private static final String RESIDENT = "VmRSS:";
    // Positions after the name of the process.
    private static final int SESSION = 3;
    /** User and system time of the process, then of its children that have ended. */
    private static final int FIRST_TICKS = 11;

    private static final int LAST_TICKS = 14;

    private SessionStats() {}

    static TaskStats of(long sessionId) throws IOException {
        long residentBytes = 0;
        long ticks = 0;
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(Path.of("/proc"), "[0-9]*")) {
            for (Path process : processes) {
                String[] fields = fields(process);
                if (fields.length > LAST_TICKS && Long.parseLong(fields[SESSION]) == sessionId) {
                    residentBytes += residentBytes(process);
                    for (int field = FIRST_TICKS; field <= LAST_TICKS; field++) {
                        ticks += Long.parseLong(fields[field]);
                    }
                }
            }
        }
        return new TaskStats(residentBytes, ticks * TICK_NS, residentBytes);
    }

    /** From a line such as {@code VmRSS: 1536 kB}, which does not depend on the size of pages. */
    private static long residentBytes(Path process) {
        return read(process.resolve("status"))
                .lines()
                .filter(line -> line.startsWith(RESIDENT))
                .mapToLong(line -> Long.parseLong(line.substring(RESIDENT.length())
                                .replace("kB", "")
                                .strip())
                        << 10)
                .sum();
    }

    private static String[] fields(Path process) {
        String line = read(process.resolve("stat"));
        return line.substring(line.lastIndexOf(')') + 1).strip().split(" ", -1);
    }

    /** Empty if the process is gone. Its name may be any bytes. */
    private static String read(Path file) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (IOException gone) {
            return "";
        }
    }
}
