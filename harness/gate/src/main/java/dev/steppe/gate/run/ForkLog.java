package dev.steppe.gate.run;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** What a process printed; of a long output, the end. */
record ForkLog(String text) {
    private static final int KEPT_BYTES = 1 << 20;
    private static final int REASON_MAX = 300;

    static ForkLog read(Path file) throws IOException {
        try (InputStream content = Files.newInputStream(file)) {
            content.skipNBytes(Math.max(0, Files.size(file) - KEPT_BYTES));
            return new ForkLog(new String(content.readNBytes(KEPT_BYTES), StandardCharsets.UTF_8));
        }
    }

    List<String> lines() {
        return text.lines().map(String::strip).toList();
    }

    /** The line that tells most about a failure: the first exception, or else the last line. */
    String reason() {
        List<String> lines = lines().stream()
                .filter(line -> !line.isEmpty() && !line.startsWith("at ") && !line.startsWith("Picked up "))
                .toList();
        String reason = lines.stream()
                .filter(line -> !line.startsWith("#") && (line.contains("Exception") || line.contains("Error")))
                .findFirst()
                .orElse(lines.isEmpty() ? "it printed nothing" : lines.get(lines.size() - 1));
        return reason.length() > REASON_MAX ? reason.substring(0, REASON_MAX) + "..." : reason;
    }

    /** Whether a class or the module for agents is missing, or a class is too new, which another Java may cure. */
    boolean blamesJava() {
        return text.contains(NoClassDefFoundError.class.getName())
                || text.contains(UnsupportedClassVersionError.class.getName())
                || text.contains("Module java.instrument");
    }
}
