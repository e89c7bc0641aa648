package dev.steppe.agent.config;

import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The {@code audit} block of an agent, if it is enabled.
 *
 * @param isEnforced whether a request is refused if its line cannot be written
 * @param rotateBytes the size that a file does not exceed; 0 = it is never rotated
 * @param rotatedFilesMax how many rotated files are kept; 0 = all
 */
public record AuditConfig(Path file, boolean isEnforced, int rotateBytes, int rotatedFilesMax) {
    private static final int DEFAULT_ROTATE_BYTES = 64 << 20;
    private static final int DEFAULT_ROTATED_FILES = 10;
    private static final int ROTATED_FILES_MAX = 10_000;
    private static final String ENFORCED = "enforced";

    /** Null unless the log is enabled. */
    static @Nullable AuditConfig read(ConfigSection section, Path directory) {
        boolean isEnabled = section.flag("enabled", false);
        section.labelled("filter").values().forEach(filter -> {
            filter.skipContent();
            filter.warn("is ignored: the audit log has all changes and refusals, and no other reads");
        });
        SortedMap<String, ConfigSection> sinks = section.labelled("sink");
        if (sinks.size() > 1) {
            section.problem("sink", "is given with " + sinks.size() + " names: keep one");
        }
        AuditConfig config = new AuditConfig(
                directory.resolve("audit").resolve("audit.log"), true, DEFAULT_ROTATE_BYTES, DEFAULT_ROTATED_FILES);
        for (ConfigSection sink : sinks.values()) {
            config = readSink(sink, config.file);
        }
        return isEnabled ? config : null;
    }

    private static AuditConfig readSink(ConfigSection sink, Path defaultFile) {
        choice(sink, "type", "file");
        choice(sink, "format", "json");
        sink.ignore("rotate_duration", "the file is rotated by its size, rotate_bytes");
        sink.ignore("mode", "only the agent's user may read a new file");
        return new AuditConfig(
                Path.of(sink.text("path", defaultFile.toString())),
                choice(sink, "delivery_guarantee", ENFORCED, "best-effort").equals(ENFORCED),
                sink.whole("rotate_bytes", 0, Integer.MAX_VALUE, DEFAULT_ROTATE_BYTES),
                sink.whole("rotate_max_files", 0, ROTATED_FILES_MAX, DEFAULT_ROTATED_FILES));
    }

    /** The first choice is the default. */
    private static String choice(ConfigSection sink, String name, String... choices) {
        String value = sink.text(name, choices[0]);
        if (!List.of(choices).contains(value)) {
            sink.problem(name, "must be " + String.join(" or ", choices));
        }
        return value;
    }
}
