package dev.steppe.agent.routes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.steppe.agent.health.HealthSources;
import dev.steppe.agent.http.Content;
import dev.steppe.agent.http.Forwarder;
import dev.steppe.agent.http.OpenConnections;
import dev.steppe.agent.http.Query;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.http.VertxHttpServer;
import dev.steppe.agent.metrics.HttpMetrics;
import dev.steppe.agent.metrics.WarmUpMeter;
import dev.steppe.agent.routing.Field;
import dev.steppe.agent.routing.InputCheck;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.RouteTable;
import dev.steppe.agent.state.FeedExecutor;
import dev.steppe.agent.state.Regions;
import dev.steppe.agent.ui.UiHandler;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Holds the table of routes against the requests that Nomad's tools were seen to send, and against its handlers. */
final class RouteInputsTest {
    private static final Path RECORDINGS =
            Path.of(System.getProperty("steppe.recordings", "../../../shared/nomad-cli/recordings"));

    private static final List<Path> SOURCES = List.of(Path.of("src/main/java"), Path.of("../jobspec/src/main/java"));
    private static final Pattern ROUTE_DECLARATION = Pattern.compile("Route>? routes?\\(");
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
            Regions none = new Regions(List.of(), Forwarder.start(loops, null), false);
            HttpMetrics http = new HttpMetrics(new OpenConnections(1, 1), () -> 0, () -> 0);
            table = ApiRoutes.table(
                    none,
                    Map.of(),
                    new ApiRoutes.Threads(executor, executor),
                    () -> 0,
                    ApiOptions.DEFAULT,
                    new ApiRoutes.Monitoring(http, new HealthSources(), new WarmUpMeter()),
                    new IdentityServices(List.of(), ApiOptions.DEFAULT.identities(), () -> 0, executor));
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
            if (request.status() >= 400 || request.path().startsWith("/v1/acl/") || UiHandler.serves(request.path())) {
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

    @Test
    void declaresARuleForEveryRouteThatItServes() {
        assertEquals(
                List.of(),
                table.routes().stream()
                        .filter(route -> route.rule() == null && !(route.endpoint() instanceof Route.Unserved))
                        .map(route -> route.method() + " " + route.path())
                        .toList());
    }

    /** A declaration alone would let an input pass the check, and drop it all the same. */
    @Test
    void readsEveryInputThatARouteDeclares() throws IOException {
        Map<String, String> sources = new TreeMap<>();
        for (Path module : SOURCES) {
            for (Path file : files(module, ".java")) {
                sources.put(file.getFileName().toString().replace(".java", ""), Files.readString(file));
            }
        }
        Set<String> helpers = sources.keySet().stream()
                .filter(name -> !name.endsWith("Writer")
                        && !ROUTE_DECLARATION.matcher(sources.get(name)).find())
                .collect(Collectors.toSet());
        Map<String, String> handlers = new HashMap<>(); // by class, look-up only
        Set<String> unread = new TreeSet<>();
        for (Route route : table.routes()) {
            List<String> names = Stream.concat(
                            route.inputs().parameters().stream(),
                            namesToRead(route.inputs().fields()))
                    .toList();
            String handler = names.isEmpty()
                    ? ""
                    : handlers.computeIfAbsent(classOf(route), name -> handlerOf(name, sources, helpers));
            names.stream()
                    .filter(name -> !handler.contains('"' + name + '"'))
                    .forEach(name -> unread.add(route.method() + " " + route.path() + " " + name));
        }
        assertEquals(Set.of(), unread);
    }

    private static Stream<String> namesToRead(List<Field> fields) {
        return fields.stream()
                .filter(field -> field.use() == Field.Use.READ)
                .flatMap(field -> Stream.concat(Stream.of(field.name()), namesToRead(field.fields())));
    }

    /** The class whose function answers the route. */
    private static String classOf(Route route) {
        Matcher function =
                Pattern.compile("(\\w+)\\$\\$Lambda").matcher(route.endpoint().toString());
        assertTrue(function.find(), route.path());
        return function.group(1);
    }

    /**
     * The source of a class and of the helpers that it reaches in two steps, without the names in declarations and in
     * responses.
     */
    private static String handlerOf(String className, Map<String, String> sources, Set<String> helpers) {
        Set<String> classes = new TreeSet<>(Set.of(className));
        for (int step = 0; step < 2; step++) {
            String text = classes.stream().map(sources::get).collect(Collectors.joining());
            Stream.of(text.split("\\W+")).filter(helpers::contains).forEach(classes::add);
        }
        return classes.stream()
                .map(sources::get)
                .collect(Collectors.joining())
                .replaceAll("Field\\.[a-z]+\\(\\s*\"\\w+\"", "")
                .replaceAll("\\.with\\([^()]*\\)", "")
                .replaceAll("List\\.of\\([^()]*\\),\\s*\"[\\w\\[\\]]*\",\\s*new Route", "")
                .replaceAll("\\.(put|set|putNull|putArray|putObject)\\(\\s*\"\\w+\"", "");
    }
}
