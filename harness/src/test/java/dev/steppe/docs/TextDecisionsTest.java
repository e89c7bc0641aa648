package dev.steppe.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** No decision of the product searches a text for people, or compares it with fixed words. */
@Tag("check")
final class TextDecisionsTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final List<String> MODULES =
            List.of("raft-log", "engine", "engine/hcl", "engine/jobspec", "engine/client", "engine/agent", "harness");

    private static final String TEXT = "\\b(getMessage|message|description|sentence|reason|problem|causeText)(\\(\\))?";
    private static final String WORDS = "(\"|(\\w+\\.)*[A-Z][A-Z_]+\\))";
    private static final Pattern DECISION = Pattern.compile(TEXT + "\\)?\\.(contains|startsWith|endsWith|matches)\\("
            + "|" + TEXT + "\\)?\\.equals\\(" + WORDS
            + "|(\"|[A-Z_]{3})\\.(equals|contains)\\((\\w+\\.)*" + TEXT + "\\)");

    /** The classes that may, and why. */
    private static final Map<String, String> EXCUSED = Map.of(
            "DiskFull",
            "the JDK gives no error number",
            "VaultResponse",
            "Vault gives no code",
            "TaskCheck",
            "the SPI of drivers names a refused value only in the message",
            "TaskDriverContract",
            "checks the wording",
            "BlockMapping",
            "chooses punctuation",
            "JobFinding",
            "chooses punctuation",
            "PlacementFailures",
            "words the reasons in Nomad's JSON");

    @Test
    void onlyEntrancesAndWordingReadSuchTexts() throws IOException {
        Set<String> found = new TreeSet<>();
        for (String module : MODULES) {
            try (Stream<Path> files = Files.walk(ROOT.resolve(module).resolve("src/main/java"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    if (decides(Files.readString(file))) {
                        found.add(file.getFileName().toString().replace(".java", ""));
                    }
                }
            }
        }
        assertEquals(new TreeSet<>(EXCUSED.keySet()), found, "give the value a type where it enters");
    }

    /** {@code api.js} recognizes the errors of Nomad's protocol, and {@code verbs.js} a refusal of release 0.3.0. */
    @Test
    void thePageGivesErrorsTheirKindsWhereTheyEnter() throws IOException {
        Pattern decision = Pattern.compile("message(\\.(startsWith|endsWith|includes)\\(| [!=]== ')");
        Set<String> found = new TreeSet<>();
        try (Stream<Path> files = Files.walk(ROOT.resolve("engine/agent/src/main/resources/dev/steppe/agent/ui"))) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith(".js")).toList()) {
                if (decision.matcher(Files.readString(file)).find()) {
                    found.add(file.getFileName().toString());
                }
            }
        }
        assertEquals(Set.of("api.js", "verbs.js"), found, "use the kind of the ApiError");
    }

    @Test
    void recognizesSuchDecisions() {
        assertTrue(decides("row.status().description().equals(\"not needed\")"));
        assertTrue(decides("refused.message().equals(NO_LEADER)"));
        assertTrue(decides("WRONG_CERTIFICATE.equals(fault.getMessage())"));
        assertTrue(decides("String.valueOf(refusal.getMessage()).contains(name)"));
    }

    private static boolean decides(String source) {
        return source.lines()
                .filter(line -> line.contains(".equals(")
                        || line.contains(".contains(")
                        || line.contains("With(")
                        || line.contains(".matches("))
                .anyMatch(line -> DECISION.matcher(line).find());
    }
}
