package dev.steppe.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.refusal.RefusalCode;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A program compiled against an earlier release links against this one. {@link ApiSignatures} wrote each file from the
 * jar of a release (0 is e3bee49, 1 is 45d43702, 2 is 715f465b, 3 is 8c8eb837), with the lines that the release added.
 * No line is ever removed, and a replaced name stays as deprecated.
 */
final class ReleasedApiTest {
    static final int NEWEST = 3;

    /** The lines of a release and its predecessors, by type. */
    static Map<String, Set<String>> released(int release) throws IOException {
        Map<String, Set<String>> types = release == 0 ? new TreeMap<>() : released(release - 1);
        try (InputStream in = ReleasedApiTest.class.getResourceAsStream("released-api-" + release + ".txt")) {
            for (String line : new String(in.readAllBytes(), StandardCharsets.UTF_8).split("\n", -1)) {
                if (!line.isEmpty()) {
                    types.computeIfAbsent(line.substring(0, line.indexOf(' ')), name -> new TreeSet<>())
                            .add(line);
                }
            }
        }
        return types;
    }

    private static Class<?> type(String name) throws ClassNotFoundException {
        return Class.forName(name, false, ReleasedApiTest.class.getClassLoader());
    }

    @Test
    void keepsEveryTypeAndMember() throws IOException {
        List<String> gone = new ArrayList<>();
        Map<String, Set<String>> released = released(NEWEST);
        assertTrue(released.size() > 400, "the files are whole: " + released.size());
        released.forEach((name, lines) -> {
            try {
                Set<String> today = ApiSignatures.of(type(name));
                lines.stream().filter(line -> !today.contains(line)).forEach(gone::add);
            } catch (ClassNotFoundException e) {
                gone.add(name);
            }
        });
        assertEquals(List.of(), gone);
    }

    /** A release has its own level, so opening the next level without recording the release fails here. */
    @Test
    void coversEveryReleaseAndModule() throws IOException {
        assertEquals(ApplyRule.NEWEST_LEVEL - 1, NEWEST);
        Set<String> types = released(NEWEST).keySet();
        for (String type : List.of(
                "base.Entropy",
                "raft.api.RaftServer",
                "api.Engine",
                "hcl.HclProblem",
                "jobfile.JobFileReading$Refused",
                "client.driver.TaskDriver",
                "check.scheduling.ScorerContract")) {
            assertTrue(types.contains("dev.steppe." + type), type);
        }
    }

    /** A peer of the release closes its link at a code that it does not know. */
    @Test
    void sendsTheNewestReleaseOnlyItsOwnRefusalCodes() throws IOException {
        String type = RefusalCode.class.getName();
        Set<String> lines = released(NEWEST).get(type);
        for (RefusalCode code : RefusalCode.values()) {
            assertEquals(lines.contains(type + " static " + type + " " + code), code.isKnownAt(NEWEST), code.name());
        }
    }

    /** Interfaces that embedders implement get no new abstract methods. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, NEWEST})
    void addsNoAbstractMethodToAnInterface(int release) throws IOException, ClassNotFoundException {
        List<String> added = new ArrayList<>();
        for (Map.Entry<String, Set<String>> entry : released(release).entrySet()) {
            Class<?> type = type(entry.getKey());
            if (type.isSealed() || !Modifier.isAbstract(type.getModifiers())) {
                continue;
            }
            Set<String> lines = entry.getValue();
            Arrays.stream(type.getMethods())
                    .filter(method -> Modifier.isAbstract(method.getModifiers()))
                    .filter(method -> lines.stream().noneMatch(line -> line.contains(" " + method.getName() + "(")))
                    .map(Method::toString)
                    .forEach(added::add);
        }
        assertEquals(List.of(), added);
    }

    @Test
    void noticesMemberThatEnded() {
        assertFalse(ApiSignatures.of(String.class).contains("java.lang.String int size()"));
        assertTrue(ApiSignatures.of(Runnable.class).contains("java.lang.Runnable interface"));
        assertEquals(Set.of(), ApiSignatures.of(ApiSignatures.class), "a type that is not public");
    }
}
