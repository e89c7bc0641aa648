package dev.steppe.agent.page;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.waiting.Eventually;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A headless Chromium with a new profile, driven over the DevTools protocol. Thread-safe. */
final class Chromium implements WebSocket.Listener, AutoCloseable {
    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final long RESPONSE_WAIT_SECONDS = 60;
    private static final List<String> FLAGS = List.of(
            "--headless",
            "--disable-gpu",
            "--disable-quic",
            "--no-first-run",
            "--disable-background-networking",
            "--disable-component-update",
            "--disable-sync",
            // Each window would render parts of its own frame as web pages, and start a spare process.
            "--disable-features=InitialWebUI,WebUIReloadButton,WebUIOmniboxPopup,WebUIOmniboxAimPopup,"
                    + "PreloadTopChromeWebUI,SpareRendererForSitePerProcess",
            "--remote-debugging-port=0");

    private final Map<Long, CompletableFuture<JsonNode>> responses = new ConcurrentHashMap<>();
    private final Map<String, Consumer<JsonNode>> listeners = new ConcurrentHashMap<>();
    private final StringBuilder message = new StringBuilder();
    private final Process process;
    private final WebSocket socket;
    private long requestCount;

    /** Skips the test if the program is not installed. */
    Chromium(Path directory) throws IOException {
        Optional<Path> program = Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .map(folder -> Path.of(folder, "chromium"))
                .filter(Files::isExecutable)
                .findFirst();
        assumeTrue(program.isPresent(), "chromium is not on the PATH: install it to test the page");
        Path profile = directory.resolve("profile");
        Path log = directory.resolve("chromium.log");
        List<String> command = new ArrayList<>();
        if (System.getProperty("user.name").equals("root")) { // Chromium's sandbox does not work for root.
            Files.setOwner(
                    directory,
                    directory.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));
            command.addAll(List.of("setpriv", "--reuid=nobody", "--regid=65534", "--clear-groups"));
        }
        command.addAll(List.of(program.get().toString(), "--user-data-dir=" + profile));
        command.addAll(FLAGS);
        ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
        builder.environment().put("HOME", directory.toString());
        process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        Path portFile = profile.resolve("DevToolsActivePort");
        Eventually.holds(
                "chromium listens",
                () -> !process.isAlive()
                        || (Files.exists(portFile)
                                && Files.readAllLines(portFile).size() == 2));
        if (!process.isAlive()) {
            throw new IOException("chromium has ended: " + Files.readString(log));
        }
        socket = HttpClient.newHttpClient()
                .newWebSocketBuilder()
                .buildAsync(URI.create("ws://127.0.0.1:" + String.join("", Files.readAllLines(portFile))), this)
                .join();
    }

    /** Sends a command to a tab's session, or to the browser if that is null, and returns the whole response. */
    JsonNode send(String sessionId, String method, Map<String, ?> parameters) {
        CompletableFuture<JsonNode> response = new CompletableFuture<>();
        synchronized (this) {
            ObjectNode request =
                    MAPPER.createObjectNode().put("id", ++requestCount).put("method", method);
            request.set("params", MAPPER.valueToTree(parameters));
            if (sessionId != null) {
                request.put("sessionId", sessionId);
            }
            responses.put(requestCount, response);
            socket.sendText(request.toString(), true).join();
        }
        return response.orTimeout(RESPONSE_WAIT_SECONDS, TimeUnit.SECONDS).join();
    }

    /** The result of a command that must succeed. */
    JsonNode call(String sessionId, String method, Map<String, ?> parameters) {
        JsonNode response = send(sessionId, method, parameters);
        if (response.has("error")) {
            throw new AssertionError(method + ": " + response.get("error"));
        }
        return response.path("result");
    }

    /** {@code listener} receives the session's events, and must not block. */
    void listen(String sessionId, Consumer<JsonNode> listener) {
        listeners.put(sessionId, listener);
    }

    @Override
    public CompletionStage<?> onText(WebSocket webSocket, CharSequence part, boolean isLast) {
        message.append(part);
        if (isLast) {
            dispatch(message.toString());
            message.setLength(0);
        }
        webSocket.request(1);
        return null;
    }

    private void dispatch(String text) {
        try {
            JsonNode json = MAPPER.readTree(text);
            if (json.has("id")) {
                responses.remove(json.get("id").asLong()).complete(json);
            } else {
                listeners
                        .getOrDefault(json.path("sessionId").asText(), event -> {})
                        .accept(json);
            }
        } catch (IOException malformed) {
            throw new UncheckedIOException(malformed);
        }
    }

    @Override
    public void close() {
        List<ProcessHandle> all = Stream.concat(Stream.of(process.toHandle()), process.descendants())
                .toList();
        socket.abort();
        all.forEach(ProcessHandle::destroyForcibly);
        process.onExit().join();
    }
}
