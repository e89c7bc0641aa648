package dev.steppe.cases;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/** Reads the cases of a file. */
public final class CaseFile {
    private static final String CONTINUES = " ".repeat(6);

    private CaseFile() {}

    /** Runs a case. */
    public interface Play {
        void play(List<CaseLine> lines) throws Exception;
    }

    /** A test for each case of {@code /cases/<name>}, which gives its lines to {@code play}. */
    public static Stream<DynamicTest> tests(String name, Play play) throws IOException {
        return read(name).entrySet().stream()
                .map(entry -> DynamicTest.dynamicTest(
                        entry.getKey(),
                        () -> CaseTable.play(
                                entry.getKey(),
                                () -> play.play(entry.getValue().stream()
                                        .map(CaseLine::of)
                                        .toList()))));
    }

    private static Map<String, List<String>> read(String name) throws IOException {
        Map<String, List<String>> cases = new LinkedHashMap<>();
        List<String> lines = List.of();
        try (InputStream in = CaseFile.class.getResourceAsStream("/cases/" + name)) {
            for (String line : new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList()) {
                if (line.isBlank() || line.startsWith("#")) {
                    continue;
                }
                if (!line.startsWith(" ")) {
                    lines = new ArrayList<>();
                    if (cases.put(line, lines) != null) {
                        throw new IllegalArgumentException("twice: " + line);
                    }
                } else if (line.startsWith(CONTINUES)) {
                    lines.set(lines.size() - 1, lines.get(lines.size() - 1) + " " + line.strip());
                } else {
                    lines.add(line.strip());
                }
            }
        }
        return cases;
    }
}
