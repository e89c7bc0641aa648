package dev.steppe.endtoend;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.steppe.endtoend.ApiHistory.Call;
import dev.steppe.endtoend.ApiHistory.Event;
import dev.steppe.endtoend.ApiHistory.Kind;
import dev.steppe.endtoend.ApiHistory.Operation;
import dev.steppe.endtoend.ApiHistory.Value;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Uses a variable and a job as registers through one server, and records what it sees. Thread-safe. */
final class HistoryClient {
    static final String JOB = "job/register";
    static final List<String> KEYS = List.of("var/register", JOB);

    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final Pattern GAP = Pattern.compile("lacks events from index \\d+ to (\\d+)");
    private static final AtomicLong WRITE_IDS = new AtomicLong();
    private static final String SUBMISSION = """
            {"EnforceIndex": true, "JobModifyIndex": %d, "Job": {"ID": "register", "Type": "batch", "Meta": %s,
             "TaskGroups": [{"Name": "g", "Count": 0,
               "Tasks": [{"Name": "t", "Driver": "exec", "Config": {"command": "true"}}]}]}}""";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final int server;
    private final String address;
    private final ApiHistory history;
    /** The highest index that the clients of all servers have written. */
    private final AtomicLong writtenIndex;
    /** Owned by the thread that follows the events. */
    private long eventIndex;

    HistoryClient(int server, String address, ApiHistory history, AtomicLong writtenIndex) {
        this.server = server;
        this.address = address;
        this.history = history;
        this.writtenIndex = writtenIndex;
    }

    /** Completes with null if the server gave no value. */
    CompletableFuture<@Nullable Value> read(Kind kind, String key, long afterIndex) {
        String query =
                (kind == Kind.STALE_READ ? "stale&" : "") + (afterIndex > 0 ? "wait=300ms&index=" + afterIndex : "");
        long beganNs = System.nanoTime();
        return http.sendAsync(request(key + "?" + query).build(), BodyHandlers.ofString())
                .handle((response, fault) -> {
                    if (fault != null || (response.statusCode() != 200 && response.statusCode() != 404)) {
                        return null;
                    }
                    Value value = valueOf(key, json(response.statusCode() == 200 ? response.body() : "{}"));
                    long index =
                            response.headers().firstValueAsLong("X-Nomad-Index").orElseThrow();
                    Call call = new Call(server, beganNs, System.nanoTime(), afterIndex, index);
                    history.add(new Operation(kind, value, call));
                    return value;
                });
    }

    /** Reads each register in each way, with an index that may come from another server. */
    void readAll() {
        for (String key : KEYS) {
            read(Kind.STALE_READ, key, writtenIndex.get()).join();
            read(Kind.BLOCKING_READ, key, writtenIndex.get()).join();
            read(Kind.READ, key, 0).join();
        }
    }

    /** Tries to write each register. A stale basis lets writes reach a server that is cut off. */
    void writeAll() {
        for (String key : KEYS) {
            Value basis = read(Kind.STALE_READ, key, 0).join();
            if (basis != null) {
                write(basis);
            }
        }
    }

    /** Writes the version after {@code basis}; null unless that is acknowledged. */
    @Nullable
    Value write(Value basis) {
        String key = basis.key();
        long writeId = WRITE_IDS.incrementAndGet();
        String content = "{\"version\": \"%d\", \"write\": \"%d\"}".formatted(basis.version() + 1, writeId);
        HttpRequest.Builder request = key.equals(JOB)
                ? request(key).PUT(BodyPublishers.ofString(SUBMISSION.formatted(basis.modifyIndex(), content)))
                : request(key + "?cas=" + basis.modifyIndex())
                        .PUT(BodyPublishers.ofString("{\"Items\": " + content + "}"));
        long beganNs = System.nanoTime();
        HttpResponse<String> response = http.sendAsync(request.build(), BodyHandlers.ofString())
                .exceptionally(lost -> null)
                .join();
        Kind kind = outcomeOf(response);
        long index = kind == Kind.WRITE ? valueOf(key, json(response.body())).modifyIndex() : 0;
        Value value = new Value(key, basis.version() + 1, writeId, index);
        history.add(new Operation(kind, value, new Call(server, beganNs, System.nanoTime(), 0, index)));
        writtenIndex.accumulateAndGet(index, Math::max);
        return kind == Kind.WRITE ? value : null;
    }

    private static Kind outcomeOf(@Nullable HttpResponse<String> response) {
        if (response == null) {
            return Kind.UNKNOWN_WRITE;
        } else if (response.statusCode() == 409 || response.body().contains("Enforcing job modify index")) {
            return Kind.REFUSED_WRITE;
        }
        return response.statusCode() == 200 ? Kind.WRITE : Kind.UNKNOWN_WRITE;
    }

    /** Resumes the stream of the job's events, and returns when it ends. */
    void followEvents() {
        HttpRequest request =
                request("event/stream?topic=Job&index=" + (eventIndex + 1)).build();
        try (Stream<String> lines =
                http.sendAsync(request, BodyHandlers.ofLines()).join().body()) {
            lines.forEach(this::onLine);
        } catch (CompletionException | UncheckedIOException killed) {
            return; // The next call resumes after the last whole line.
        }
    }

    private void onLine(String line) {
        Matcher gap = GAP.matcher(line);
        if (gap.find()) {
            eventIndex = Long.parseLong(gap.group(1));
            history.add(server, new Event(eventIndex, null));
        } else if (line.startsWith("{")) {
            for (JsonNode event : json(line).path("Events")) {
                eventIndex = event.path("Index").asLong();
                history.add(server, new Event(eventIndex, valueOf(JOB, event.at("/Payload/Job"))));
            }
        }
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(address + "/v1/" + path)).timeout(Duration.ofSeconds(5));
    }

    private static Value valueOf(String key, JsonNode body) {
        JsonNode content = body.path(key.equals(JOB) ? "Meta" : "Items");
        long modifyIndex =
                body.path(key.equals(JOB) ? "JobModifyIndex" : "ModifyIndex").asLong();
        return new Value(
                key, content.path("version").asLong(), content.path("write").asLong(), modifyIndex);
    }

    private static JsonNode json(String text) {
        try {
            return MAPPER.readTree(text);
        } catch (IOException malformed) {
            throw new UncheckedIOException(malformed);
        }
    }
}
