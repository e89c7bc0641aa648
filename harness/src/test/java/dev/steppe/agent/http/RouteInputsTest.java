package dev.steppe.agent.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Holds the table of routes against the requests that Nomad's tools were seen to send, and against its handlers. */
final class RouteInputsTest {
    private static final Path RECORDINGS =
            Path.of(System.getProperty("steppe.recordings", "../../shared/nomad-cli/recordings"));

    private static final ObjectMapper MAPPER = new ObjectMapper();

    private static RouteTable table;

    /** A recorded request, and the status with which Nomad answered it. */
    private record Recorded(String file, String method, String path, String query, JsonNode body, int status) {
        RouteTable.Match match() {
            return table.find(method, path);
        }

        @Override
        public String toString() {
            return file + ": " + method + " " + path;
        }
    }

    @BeforeAll
    static void buildTable() {
        Vertx loops = VertxHttpServer.loops();
        FeedExecutor executor = new FeedExecutor();
        try {
            Regions none = new Regions(List.of(), new HttpForwarder(loops, null), false);
            table = ApiRoutes.table(none, executor, executor, () -> 0, ApiOptions.DEFAULT.certificates());
        } finally {
            executor.shutdownNow();
            VertxHttpServer.close(loops);
        }
    }

    private static List<Recorded> recorded() throws IOException {
        assumeTrue(Files.isDirectory(RECORDINGS), "there are no recordings at " + RECORDINGS);
        List<Recorded> requests = new ArrayList<>();
        for (Path file : files(RECORDINGS, ".jsonl")) {
            for (String line : Files.readAllLines(file)) {
                JsonNode exchange = MAPPER.readTree(line);
                if (exchange.has("method")) {
                    String[] target = (exchange.path("path").asText() + "?").split("\\?", 3);
                    requests.add(new Recorded(
                            file.getFileName().toString(),
                            exchange.path("method").asText(),
                            target[0],
                            target[1],
                            exchange.path("req_body"),
                            exchange.path("status").asInt()));
                }
            }
        }
        assertTrue(requests.size() > 1_000, "the recordings have only " + requests.size() + " requests");
        return requests;
    }

    private static List<Path> files(Path directory, String suffix) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(suffix))
                    .sorted()
                    .toList();
        }
    }

    @Test
    void readsEveryParameterAndFieldOfTheRequestsThatNomadAccepted() throws IOException {
        Set<String> rejected = new TreeSet<>();
        for (Recorded request : recorded()) {
            Route route = request.match().route();
            if (request.status() < 400 && route != null && !(route.endpoint() instanceof Route.Unserved)) {
                Content body =
                        Content.of(request.body().isObject() ? request.body().toString() : "");
                try {
                    InputCheck.of(route, request.match().parameters(), Query.of(request.query()), body);
                } catch (RequestRefused refusal) {
                    rejected.add(request + ": " + refusal.getMessage());
                }
            }
        }
        assertEquals(Set.of(), rejected);
    }

    @Test
    void answersEveryRecordedRouteThatItDoesNotServeWith501() throws IOException {
        Set<String> misleading = new TreeSet<>();
        for (Recorded request : recorded()) {
            if (request.status() >= 400
                    || request.path().startsWith("/v1/acl/")
                    || request.path().equals("/")) {
                continue;
            }
            RouteTable.Match match = request.match();
            String job = match.parameters().getOrDefault("job", "");
            boolean isTakenForJob = job.contains("/") && !request.path().contains("%2F");
            boolean isUnknown = match.route() == null
                    && (match.isKnown()
                            || UnservedRoutes.response(request.path()).status() != 501);
            if (isTakenForJob || isUnknown) {
                misleading.add(request.toString());
            }
        }
        assertEquals(Set.of(), misleading);
    }
}
