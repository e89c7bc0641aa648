package dev.steppe.agent.filter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.steppe.agent.http.RequestRefused;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

final class FilterTest {
    static final String JOBS = """
            [{"ID": "other", "Type": "batch", "Priority": 50, "Stop": false, "Periodic": null, "Meta": null,
              "Datacenters": ["dc1"], "Update": {"MaxParallel": 0},
              "TaskGroups": [{"Name": "g", "Count": 1, "Tasks": [{"Name": "t", "Driver": "raw_exec"}]}]},
             {"ID": "web", "Type": "service", "Priority": 50, "Datacenters": ["dc1"], "Update": {"MaxParallel": 1},
              "Meta": {"team": "one", "pack.name": "one", "a/b": "one", "a-b": "one", "path": "/usr/bin", "dots": "a.b"},
              "TaskGroups": [{"Name": "g", "Count": 1, "Tasks": [{"Name": "t", "Driver": "raw_exec"}]}]}]
            """;

    private static String selected(String expression) throws IOException {
        Predicate<Object> filter;
        try {
            filter = Filter.of(expression, "Job");
        } catch (RequestRefused refusal) { // Before any row is read, so also on an empty list.
            assertEquals(400, refusal.status());
            return "refused";
        }
        List<String> ids = new ArrayList<>();
        for (JsonNode job : new ObjectMapper().readTree(JOBS)) {
            if (filter.test(job)) {
                ids.add(job.path("ID").asText());
            }
        }
        return ids.isEmpty() ? "none" : String.join(" ", ids);
    }

    @Test
    void selectsWhatNomadSelects() throws IOException {
        List<String> differences = new ArrayList<>();
        try (InputStream in = Objects.requireNonNull(FilterTest.class.getResourceAsStream("filters.txt"))) {
            List<String> cases = new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.contains(" => "))
                    .toList();
            for (String line : cases) {
                String expression = line.substring(0, line.indexOf(" => "));
                String actual = expression + " => " + selected(expression);
                if (!actual.equals(line)) {
                    differences.add(actual);
                }
            }
            assertTrue(cases.size() > 100);
        }
        assertEquals(List.of(), differences);
    }

    @Test
    void namesAnUnknownFieldAndTheNearestOne() {
        assertEquals(
                "failed to read result page: error finding value in datum: /g/Cuont at part 1: couldn't find key:"
                        + " struct field with name \"Cuont\"; did you mean Count?",
                assertThrows(RequestRefused.class, () -> Filter.of("any TaskGroups as g { g.Cuont == 1 }", "Job"))
                        .getMessage());
    }

    @Test
    void refusesWhatItDoesNotUnderstand() {
        for (String malformed : List.of(
                "(((",
                "ID ==",
                "ID == \"web",
                "and",
                "ID == web web",
                "ID is big",
                "ID matches \"(w{1000}){1000}\"",
                "not ".repeat(40) + "ID == web",
                "x".repeat(5_000))) {
            RequestRefused refusal = assertThrows(RequestRefused.class, () -> Filter.of(malformed, "Job"), malformed);
            assertEquals(400, refusal.status());
            assertTrue(refusal.sentence().startsWith("failed to create result paginator: "), refusal.sentence());
        }
    }
}
