package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.steppe.processes.StartsProcesses;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Responses have every field that Nomad always sends: in the same {@link ApiTour}, and in recordings of its tools. */
@StartsProcesses
final class NomadFieldsTest {
    private static final Path RECORDINGS =
            Path.of(System.getProperty("steppe.recordings", "../../shared/nomad-cli/recordings"));

    /** The fields that the page of differences names, and the health of a client, which this server is not. */
    private static final Pattern ABSENT = Pattern.compile(String.join(
            "|", "Job.UI.Links\\[]: Url", "GET /v1/agent/self .(config|stats).*", "GET /v1/agent/health: client"));

    private static Map<String, SortedSet<String>> sent;

    @BeforeAll
    @Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    static void takeTheTour(@TempDir Path directory, @TempDir Path volume) throws Exception {
        try (AclRegion region = new AclRegion(directory)) {
            sent = new ApiTour(region.server(), AclRegion.ROOT, volume).run().constant();
        }
    }

    @Test
    void sendsTheFieldsThatNomadSentOnTheSameTour() throws IOException {
        Map<String, List<String>> observed = new TreeMap<>();
        ApiTour.resource("nomad.txt")
                .lines()
                .skip(1)
                .map(line -> line.split("\t", -1))
                .forEach(cells -> observed.put(cells[0], List.of(cells[1].split(" ", -1))));
        assertSends(observed);
    }

    @Test
    void sendsTheFieldsOfTheRecordings() throws IOException {
        assumeTrue(Files.isDirectory(RECORDINGS), "there are no recordings at " + RECORDINGS);
        ResponseFields recorded = new ResponseFields();
        ObjectMapper mapper = new ObjectMapper();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(RECORDINGS, "*.jsonl")) {
            for (Path file : files) {
                for (String line : Files.readAllLines(file)) {
                    add(mapper.readTree(line), recorded);
                }
            }
        }
        assertSends(recorded.constant());
    }

    private static void add(JsonNode exchange, ResponseFields recorded) {
        JsonNode body = exchange.path("rsp_body");
        if (exchange.path("status").asInt() == 200 && !body.has("_truncated_at")) {
            for (JsonNode part : body.has("_ndjson") ? body.path("_ndjson") : List.of(body)) {
                recorded.add(
                        exchange.path("method").asText(), exchange.path("path").asText(), part);
            }
        }
    }

    /** Where the tour met no object, as in an empty list, there is nothing to compare. */
    private static void assertSends(Map<String, ? extends Collection<String>> wanted) {
        List<String> missing = new ArrayList<>();
        wanted.forEach((place, names) -> names.stream()
                .filter(name -> sent.containsKey(place) && !sent.get(place).contains(name))
                .map(name -> place + ": " + name)
                .filter(ABSENT.asMatchPredicate().negate())
                .forEach(missing::add));
        assertEquals("", String.join("\n", missing));
        List<String> unseen = wanted.keySet().stream()
                .filter(place -> !sent.containsKey(place))
                .toList();
        assertTrue(unseen.size() < wanted.size() / 4, () -> "the tour met too little: " + unseen);
    }
}
