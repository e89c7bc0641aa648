package dev.steppe.agent.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;

/** A client of the API that knows nothing about the server but its address. */
public final class ApiClient {
    private static final ObjectMapper MAPPER = new ObjectMapper();

    static {
        PreparedRsaKeys.install(); // For the agents in this JVM, all of whose tests come here first.
    }

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final String address;

    public ApiClient(String address) {
        this.address = address;
    }

    /** A response: its index is 0 if it has none. */
    public record Reply(int status, String text, long index, HttpResponse<String> response) {
        public JsonNode json() throws IOException {
            return MAPPER.readTree(text);
        }
    }

    public Reply send(String method, String path, String body, String... headers)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(address + path))
                .method(method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
        if (headers.length > 0) {
            request.headers(headers);
        }
        HttpResponse<String> response = http.send(request.build(), BodyHandlers.ofString());
        long index = response.headers().firstValueAsLong("X-Nomad-Index").orElse(0);
        return new Reply(response.statusCode(), response.body(), index, response);
    }

    public Reply get(String path) throws IOException, InterruptedException {
        return send("GET", path, "");
    }

    /** The object at {@code path}, which must exist. */
    public JsonNode read(String path) throws IOException, InterruptedException {
        return done("GET", path, "");
    }

    /** Changes something; must succeed. */
    public JsonNode write(String path, String body) throws IOException, InterruptedException {
        return done("PUT", path, body);
    }

    /** A write that does no harm if it is carried out twice; it is sent again if it meets an election. */
    public JsonNode writeRepeatable(String path, String body) throws IOException {
        Reply reply = Eventually.value(
                () -> send("PUT", path, body),
                sent -> !sent.text().startsWith("No cluster leader")
                        && !sent.text().startsWith("the outcome is not known"));
        assertEquals(200, reply.status(), "PUT " + path + ": " + reply.text());
        return reply.text().isEmpty() ? MAPPER.missingNode() : reply.json();
    }

    public JsonNode done(String method, String path, String body) throws IOException, InterruptedException {
        Reply reply = send(method, path, body);
        assertEquals(200, reply.status(), method + " " + path + ": " + reply.text());
        return reply.text().isEmpty() ? MAPPER.missingNode() : reply.json();
    }

    /** The object at {@code path} as soon as it can be read, for instance after an election. */
    public JsonNode await(String path) throws IOException, InterruptedException {
        return await(path, found -> true);
    }

    /** Whether a list has rows, and {@code value} in {@code field} of every row. */
    public static Predicate<JsonNode> allRowsHave(String field, String value) {
        return rows -> Set.copyOf(rows.findValuesAsText(field)).equals(Set.of(value));
    }

    /** Follows the object at {@code path} with blocking queries until it is as wanted. */
    public JsonNode await(String path, Predicate<JsonNode> isWanted) throws IOException, InterruptedException {
        String blocking = path + (path.contains("?") ? "&" : "?") + "wait=2s&index=";
        AtomicReference<Reply> last = new AtomicReference<>();
        Eventually.passes(() -> {
            Reply before = last.get();
            Reply reply = get(before == null || before.index() == 0 ? path : blocking + before.index());
            last.set(reply);
            assertTrue(
                    reply.status() == 200 && isWanted.test(reply.json()),
                    () -> "GET " + path + " is not as wanted: " + reply.status() + " " + reply.text());
        });
        return last.get().json();
    }
}
