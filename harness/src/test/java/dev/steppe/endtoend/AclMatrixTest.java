package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.processes.StartsProcesses;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends each request of {@code acl-matrix.tsv} with every token, and compares who passes with that file. The file in
 * turn is compared with the same matrix of Nomad 1.11, where that recording exists.
 */
@StartsProcesses
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class AclMatrixTest {
    private static final Path RECORDED = Path.of(
                    System.getProperty("steppe.recordings", "../../shared/nomad-cli/recordings"))
            .resolve("751-acl-matrix.tsv");
    private static final String ANYONE = "anyone";
    private static final String MANAGEMENT = "management only";
    private static final String NOT_SERVED = "501";

    /** Each is the only capability of one token, in the namespace {@code default}. */
    private static final String CAPABILITIES = "list-jobs parse-job read-job submit-job dispatch-job scale-job"
            + " read-job-scaling list-scaling-policies read-scaling-policy read-logs read-fs alloc-exec alloc-lifecycle"
            + " csi-list-volume csi-read-volume host-volume-create host-volume-register host-volume-write host-volume-delete";

    /** Where Steppe differs from the recording on purpose, apart from the routes that it does not serve. */
    private static final Map<String, String> DIFFERENCES = Map.of(
            "GET allocation/:alloc", "a refusal is 403, not 500",
            "GET client/fs/cat/:alloc?path=alloc/logs/t.stdout.0", "a refusal is 403, not 200",
            "PUT operator/raft/transfer-leadership?id=nosuch", "the token is checked before the id");

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    private Path directory;

    /** A line of a matrix. {@code passing} names the tokens that get neither 403 nor an empty list. */
    private record Row(
            String method, String route, String anonymous, String withoutRights, String passing, String body) {
        static Row of(String line) {
            String[] cells = (line + "\t").split("\t", -1);
            return new Row(cells[0], cells[1], cells[2], cells[3], cells[4], cells[5]);
        }

        String request() {
            return method + " " + route;
        }

        String line() {
            return String.join("\t", method, route, anonymous, withoutRights, passing, body)
                    .strip();
        }
    }

    private static List<Row> rows(String text) {
        return text.lines().skip(1).map(Row::of).toList();
    }

    private static List<Row> expected() throws IOException {
        try (InputStream in = AclMatrixTest.class.getResourceAsStream("acl-matrix.tsv")) {
            return rows(new String(in.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    /** The rules of the policy of each token, by the name of the token. */
    private static Map<String, String> policies() {
        Map<String, String> policies = new LinkedHashMap<>();
        for (String capability : CAPABILITIES.split(" ", -1)) {
            policies.put(capability, "namespace 'default' { capabilities = ['" + capability + "'] }");
        }
        for (String level : List.of("read", "write", "scale")) {
            policies.put("ns:" + level, "namespace 'default' { policy = '" + level + "' }");
        }
        for (String block : List.of("node", "agent", "operator", "quota", "pool")) {
            for (String level : List.of("read", "write")) {
                policies.put(
                        block + ":" + level,
                        (block.equals("pool") ? "node_pool '*'" : block) + " { policy = '" + level + "' }");
            }
        }
        for (String level : List.of("list", "read")) {
            policies.put("plugin:" + level, "plugin { policy = '" + level + "' }");
        }
        for (String capability : List.of("list", "read", "write", "destroy")) {
            policies.put(
                    "var:" + capability,
                    "namespace 'default' { variables { path 'app/*' { capabilities = ['" + capability + "'] } } }");
        }
        policies.put(
                "other:write",
                "namespace 'other' {\npolicy = 'write'\ncapabilities = ['alloc-node-exec', 'host-volume-write']\n}");
        return policies;
    }

    @Test
    void admitsTheTokensThatTheMatrixNamesAndNoOthers() throws Exception {
        try (AclRegion region = new AclRegion(directory)) {
            JsonNode allocation = region.run("default", "J");
            region.manage("PUT", "/v1/var/app/one", "{'Items': {'a': 'b'}}");
            Map<String, String> values = Map.of(
                    ":alloc",
                    allocation.path("ID").asText(),
                    ":eval",
                    allocation.path("EvalID").asText(),
                    ":deployment",
                    allocation.path("DeploymentID").asText(),
                    ":node",
                    allocation.path("NodeID").asText(),
                    ":id", // of a scaling policy, and of nothing else
                    region.manage("GET", "/v1/scaling/policies", "").at("/0/ID").asText(),
                    ":job",
                    AclRegion.job("default", "J"));
            Map<String, String> secrets = new LinkedHashMap<>();
            for (Map.Entry<String, String> policy : policies().entrySet()) {
                secrets.put(policy.getKey(), region.token(policy.getKey().replace(':', '-'), policy.getValue()));
            }
            String withoutRights = region.manage("PUT", "/v1/acl/token", "{'Type': 'client', 'Policies': ['nosuch']}")
                    .path("SecretID")
                    .asText();

            List<String> wrong = new ArrayList<>();
            for (Row row : expected()) {
                HttpRequest.Builder request = HttpRequest.newBuilder(
                                URI.create(region.server() + "/v1/" + filled(row.route(), values)))
                        .method(
                                row.method(),
                                BodyPublishers.ofString(
                                        filled(row.body(), values).replace('\'', '"')));
                Row seen = observe(row, request, withoutRights, secrets);
                if (!seen.equals(row)) {
                    wrong.add(seen.line());
                }
            }
            assertAll(
                    () -> assertEquals("", String.join("\n", wrong), "rows as they were observed"),
                    () -> refusesAnUnknownTokenAtEveryRouteThatIsNotOpen(region));
        }
    }

    private static String filled(String text, Map<String, String> values) {
        String filled = text;
        for (Map.Entry<String, String> value : values.entrySet()) {
            filled = filled.replace(value.getKey(), value.getValue());
        }
        return filled;
    }

    private Row observe(Row row, HttpRequest.Builder request, String withoutRights, Map<String, String> secrets) {
        String anonymous = outcome(request, "");
        String refusal = outcome(request, withoutRights);
        String passing = refusal.equals(NOT_SERVED) ? "not served" : ANYONE;
        if (refusal.equals("403") || refusal.equals("200 []")) {
            Map<String, CompletableFuture<String>> outcomes = new LinkedHashMap<>();
            secrets.forEach((name, secret) -> outcomes.put(name, send(request, secret)));
            List<String> names = secrets.keySet().stream()
                    .filter(name ->
                            !List.of("403", refusal).contains(outcomes.get(name).join()))
                    .toList();
            boolean passesManagement = !outcome(request, AclRegion.ROOT).equals(refusal);
            String some = names.size() == secrets.size() ? "every token" : String.join(" ", names);
            passing = !passesManagement ? "nobody" : names.isEmpty() ? MANAGEMENT : some;
        }
        return new Row(row.method(), row.route(), anonymous, refusal, passing, row.body());
    }

    private String outcome(HttpRequest.Builder request, String secret) {
        return send(request, secret).join();
    }

    /** The status, followed by {@code []} for an empty list. Does not wait for the end of a stream. */
    private CompletableFuture<String> send(HttpRequest.Builder request, String secret) {
        BodyHandler<Supplier<String>> handler =
                head -> head.headers().firstValue("Content-Length").isPresent()
                        ? BodySubscribers.mapping(BodySubscribers.ofString(StandardCharsets.UTF_8), text -> () -> text)
                        // A stream that is closed before the response is complete makes the request fail.
                        : BodySubscribers.mapping(BodySubscribers.ofInputStream(), stream -> () -> close(stream));
        return http.sendAsync(request.setHeader("X-Nomad-Token", secret).build(), handler)
                .thenApply(response ->
                        response.statusCode() + (response.body().get().strip().equals("[]") ? " []" : ""));
    }

    private static String close(InputStream stream) {
        try {
            stream.close();
            return "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Covers the routes that are added later, too. */
    private void refusesAnUnknownTokenAtEveryRouteThatIsNotOpen(AclRegion region) throws Exception {
        Set<String> open = new TreeSet<>();
        for (Map.Entry<String, JsonNode> path :
                region.manage("GET", "/v1/openapi.json", "").path("paths").properties()) {
            URI uri =
                    URI.create(region.server() + path.getKey().replace("{", "").replace("}", ""));
            for (String method : List.of("get", "put", "delete")) {
                HttpRequest.Builder request = HttpRequest.newBuilder(uri)
                        .method(
                                method.toUpperCase(Locale.ROOT),
                                BodyPublishers.ofString(path.getKey().contains("job") ? "" : "{}"));
                if (path.getValue().has(method) && !outcome(request, "unknown").equals("403")) {
                    open.add(path.getKey());
                }
            }
        }
        assertEquals(
                new TreeSet<>(Set.of(
                        "/.well-known/jwks.json",
                        "/.well-known/openid-configuration",
                        "/v1/acl/bootstrap",
                        "/v1/agent/health",
                        "/v1/agent/variables-key",
                        "/v1/metrics",
                        "/v1/openapi.json",
                        "/v1/regions",
                        "/v1/status/leader",
                        "/v1/status/peers")),
                open);
    }

    @Test
    void equalsTheMatrixOfNomadButForTheStatedDifferences() throws IOException {
        assumeTrue(Files.exists(RECORDED), "there is no recording at " + RECORDED);
        Map<String, Row> own = new TreeMap<>();
        expected()
                .forEach(row -> own.put(
                        row.request()
                                + (row.route().equals("search")
                                        ? row.body().contains("nodes") ? " (nodes)" : " (jobs)"
                                        : ""),
                        row));
        Set<String> differing = new TreeSet<>();
        for (Row recorded : rows(Files.readString(RECORDED))) {
            Row row = own.get(recorded.request());
            if (row == null || !(row.anonymous().equals(NOT_SERVED) || agree(row, recorded))) {
                differing.add(recorded.request());
            }
        }
        assertEquals(new TreeSet<>(DIFFERENCES.keySet()), differing);
    }

    /** Where the recording has a remark in place of tokens, only the refusals can be compared. */
    private static boolean agree(Row own, Row recorded) {
        Set<String> passing = new TreeSet<>(List.of(recorded.passing().split(" ", -1)));
        boolean isComparable =
                policies().keySet().containsAll(passing) || recorded.passing().equals(MANAGEMENT);
        return own.anonymous().equals(recorded.anonymous())
                && own.withoutRights().equals(recorded.withoutRights())
                && (!isComparable
                        || passing.equals(new TreeSet<>(List.of(own.passing().split(" ", -1)))));
    }
}
