package dispatch;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.*;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** Posts JSON to a dispatcher, and goes on to the next dispatcher whenever the last call has not succeeded. */
final class Wire {
    static final ObjectMapper JSON = new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<String> ports;
    private final AtomicInteger failureCount = new AtomicInteger();

    Wire(List<String> ports) {
        this.ports = ports;
    }

    <T> CompletableFuture<T> post(String path, Object body, Class<T> type) throws IOException {
        int turn = failureCount.getAndIncrement();
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports.get(turn % ports.size()) + path))
                .timeout(Duration.ofSeconds(5))
                .POST(HttpRequest.BodyPublishers.ofByteArray(JSON.writeValueAsBytes(body)))
                .build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.ofByteArray()).thenApply(response -> {
            try {
                T value = JSON.readValue(response.body(), type);
                if (response.statusCode() == 200) {
                    failureCount.compareAndSet(turn + 1, turn);
                }
                return value;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }
}
