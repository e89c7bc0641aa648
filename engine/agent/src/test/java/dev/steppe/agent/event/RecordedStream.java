package dev.steppe.agent.event;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.http.Content;
import dev.steppe.agent.http.HttpServer.Exchange;
import dev.steppe.agent.http.HttpServer.Response;
import dev.steppe.agent.http.HttpServer.Socket;
import dev.steppe.agent.http.HttpServer.SocketReceiver;
import dev.steppe.agent.http.HttpServer.Stream;
import dev.steppe.agent.http.HttpServer.Upload;
import dev.steppe.jobspec.Jackson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The client of an event stream, without a network. */
final class RecordedStream implements Exchange, Stream {
    final StringBuilder text = new StringBuilder();
    /** Replace it with an incomplete future to stop reading. */
    CompletableFuture<Void> reading = CompletableFuture.completedFuture(null);

    int status;
    boolean hasEnded;

    List<JsonNode> lines() throws IOException {
        List<JsonNode> lines = new ArrayList<>();
        for (String line : text.toString().lines().toList()) {
            lines.add(Jackson.MAPPER.readTree(line));
        }
        return lines;
    }

    /** For each event its index, its type and the value of one field of its row. */
    List<String> events(String field) throws IOException {
        List<String> events = new ArrayList<>();
        for (JsonNode line : lines()) {
            for (JsonNode event : line.path("Events")) {
                assertEquals(line.get("Index"), event.get("Index"));
                JsonNode row = event.get("Payload").get(event.get("Topic").asText());
                String value = row.path(field).asText("-");
                events.add(event.get("Index") + " " + event.get("Type").asText() + " " + value);
            }
        }
        return events;
    }

    String notice() throws IOException {
        List<JsonNode> lines = lines();
        return lines.get(lines.size() - 1).path("Err").asText();
    }

    @Override
    public void respond(Response response) {
        status = response.status();
        write(response.body());
    }

    @Override
    public Stream stream(String contentType, Map<String, String> headers) {
        status = 200;
        return this;
    }

    @Override
    public @Nullable Upload upload() {
        return null;
    }

    @Override
    public boolean isUpgrade() {
        return false;
    }

    @Override
    public CompletionStage<Socket> socket(SocketReceiver receiver) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void onClosed(Runnable closed) {
        // It never leaves.
    }

    @Override
    public boolean write(Content piece) {
        text.append(new String(piece.bytes(), StandardCharsets.UTF_8));
        return true;
    }

    @Override
    public CompletionStage<Void> send(Content piece) {
        write(piece);
        return reading;
    }

    @Override
    public void end() {
        hasEnded = true;
    }

    @Override
    public void fail() {
        hasEnded = true;
    }
}
