package dev.steppe.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Rehearses the rollout of the example job. */
final class RehearseCommandTest {
    private static final String JOB = "examples/multiregion.json";

    private static ObjectNode rehearse(String faults) throws Exception {
        List<String> arguments = new ArrayList<>(List.of("rehearse", JOB, "--json"));
        arguments.addAll(List.of(faults.split(" ")));
        CommandRun run = CommandRun.of(arguments);
        assertEquals(0, run.exitCode(), run.err());
        return (ObjectNode) new ObjectMapper().readTree(run.out());
    }

    private static List<String> statuses(JsonNode document) {
        List<String> statuses = new ArrayList<>();
        document.get("regions")
                .forEach(region -> statuses.add(region.get("status").asText()));
        return statuses;
    }

    @ParameterizedTest
    @CsvSource({
        "--fail bangalore@running, held, blocked failed failed failed",
        "--fail tokyo@blocked, failed, failed failed failed failed",
        "--kill-leader tokyo@running --kill-leader sao-paulo@unblocking, successful, successful successful successful successful"
    })
    @Tag("campaign")
    void comesToWhatTheRulesSay(String faults, String outcome, String statuses) throws Exception {
        JsonNode document = rehearse(faults);
        assertEquals("steppe/rehearse/v1", document.get("schema").asText());
        assertEquals(outcome, document.get("outcome").asText());
        assertEquals(List.of(statuses.split(" ")), statuses(document));
    }

    @Test
    @Tag("campaign")
    void hasEqualResultsForEqualArguments() throws Exception {
        ObjectNode first = rehearse("--kill-leader tokyo@running --fail bangalore@running --seed 5");
        ObjectNode second = rehearse("--kill-leader tokyo@running --fail bangalore@running --seed 5");
        first.remove("elapsedMs");
        second.remove("elapsedMs");
        assertEquals(first, second);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--fail rome@running|--fail rome@running: the job has no region 'rome'; it has tokyo, bangalore",
                "--cut tokyo|--cut tokyo: write tokyo@ and pending, running, blocked or unblocking"
            })
    void namesAWrongFault(String fault, String message) {
        List<String> arguments = new ArrayList<>(List.of("rehearse", JOB));
        arguments.addAll(List.of(fault.split(" ")));
        CommandRun run = CommandRun.of(arguments);
        assertEquals(64, run.exitCode());
        assertTrue(run.err().startsWith(message), run.err());
    }
}
