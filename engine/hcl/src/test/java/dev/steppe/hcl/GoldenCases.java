package dev.steppe.hcl;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Cases in a text file: lines of input, then {@code => } and what comes of them. A line that begins with {@code ###} is
 * the title of the cases below it.
 */
public record GoldenCases(List<Case> cases) {
    /** An input, and what comes of it. */
    public record Case(String title, String input, String expected) {}

    /** Reads the resource {@code name} beside {@code test}. */
    public static GoldenCases read(Class<?> test, String name) throws IOException {
        List<Case> cases = new ArrayList<>();
        String title = "";
        StringBuilder input = new StringBuilder();
        try (InputStream file = test.getResourceAsStream(name)) {
            for (String line : new String(file.readAllBytes(), StandardCharsets.UTF_8).split("\n", -1)) {
                if (line.startsWith("### ")) {
                    title = line.substring(4);
                    input.setLength(0);
                } else if (line.startsWith("=> ")) {
                    cases.add(new Case(title, input.toString(), line.substring(3)));
                    input.setLength(0);
                } else if (!(line.isEmpty() && input.isEmpty())) {
                    input.append(line).append('\n');
                }
            }
        }
        return new GoldenCases(cases);
    }
}
