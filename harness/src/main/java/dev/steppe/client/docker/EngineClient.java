package dev.steppe.client.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.URLEncoder;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Asks a container engine, with one connection for each request. Any thread. Paths carry no version of the API, since
 * no version is known to all engines.
 */
final class EngineClient {
    static final ObjectMapper JSON = new ObjectMapper();
    private static final int BUFFER_BYTES = 1 << 16;
    private static final int ANSWER_MAX_BYTES = 64 << 20;

    private final Path socket;

    EngineClient(Path socket) {
        this.socket = socket;
    }

    /** The engine refused a request. */
    static final class Refused extends IOException {
        private static final long serialVersionUID = 1L;

        private final int status;

        Refused(int status, String message) {
            super(message);
            this.status = status;
        }

        /** Such as 404 for something that does not exist. */
        int status() {
            return status;
        }
    }

    /** A request; {@code body} is written as JSON, and may be null. */
    record Request(String method, String path, @Nullable Object body, Map<String, String> headers) {
        static Request get(String path) {
            return new Request("GET", path, null, Map.of());
        }

        static Request post(String path, @Nullable Object body) {
            return new Request("POST", path, body, Map.of());
        }

        static Request delete(String path) {
            return new Request("DELETE", path, null, Map.of());
        }
    }

    /** A value as part of an address. */
    static String encoded(String value) {
        return URLEncoder.encode(value, StandardCharsets.UTF_8);
    }

    /** Connects and sends a request. The caller reads the answer and closes the channel. */
    SocketChannel open(Request request) throws IOException {
        SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            channel.connect(UnixDomainSocketAddress.of(socket));
            byte[] body = request.body() == null ? new byte[0] : JSON.writeValueAsBytes(request.body());
            StringBuilder head = new StringBuilder(request.method())
                    .append(' ')
                    .append(request.path())
                    .append(" HTTP/1.1\r\nHost: engine\r\nContent-Type: application/json\r\nContent-Length: ")
                    .append(body.length);
            request.headers()
                    .forEach((name, value) ->
                            head.append("\r\n").append(name).append(": ").append(value));
            head.append("\r\n\r\n");
            ByteBuffer bytes = ByteBuffer.allocate(head.length() + body.length);
            bytes.put(head.toString().getBytes(StandardCharsets.US_ASCII))
                    .put(body)
                    .flip();
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            return channel;
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    /** The answer as JSON; missing if it is empty. Of a stream of values, the last. */
    JsonNode ask(Request request, long silenceMaxMs) throws IOException {
        return ask(request, silenceMaxMs, Long.MAX_VALUE);
    }

    /** The same with a limit on the whole response. Past either limit, throws {@link SocketTimeoutException}. */
    JsonNode ask(Request request, long silenceMaxMs, long totalMaxMs) throws IOException {
        long startNanos = System.nanoTime();
        ByteArrayOutputStream whole = new ByteArrayOutputStream();
        ResponseDecoder decoder = new ResponseDecoder(bytes -> {
            if (whole.size() + bytes.remaining() > ANSWER_MAX_BYTES) {
                throw new IOException("the engine's answer has more than " + ANSWER_MAX_BYTES + " bytes");
            }
            byte[] part = new byte[bytes.remaining()];
            bytes.get(part);
            whole.writeBytes(part);
        });
        try (SocketChannel channel = open(request);
                Selector selector = Selector.open()) {
            channel.configureBlocking(false);
            channel.register(selector, SelectionKey.OP_READ);
            ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
            while (!decoder.isComplete()) {
                long leftMs = totalMaxMs - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
                if (leftMs <= 0 || selector.select(Math.min(silenceMaxMs, leftMs)) == 0) {
                    throw new SocketTimeoutException(
                            leftMs <= silenceMaxMs
                                    ? "the engine has not finished within " + totalMaxMs + " ms"
                                    : "the engine has not answered for " + silenceMaxMs + " ms");
                }
                selector.selectedKeys().clear();
                int count = channel.read(buffer.clear());
                if (count < 0) {
                    decoder.end();
                } else {
                    decoder.accept(buffer.flip());
                }
            }
        }
        return answer(decoder.status(), whole.toByteArray());
    }

    private static JsonNode answer(int status, byte[] body) throws IOException {
        JsonNode last = MissingNode.getInstance();
        String text = new String(body, StandardCharsets.UTF_8).strip();
        if (text.startsWith("[")) {
            last = JSON.readTree(text);
        } else if (text.startsWith("{")) {
            try (var values = JSON.readerFor(JsonNode.class).<JsonNode>readValues(text)) {
                while (values.hasNextValue()) {
                    last = values.nextValue();
                }
            }
        }
        // A pull fails in the middle of an answer that began well.
        String error = last.isObject() ? last.path("error").asText("") : "";
        if (status >= 400 || !error.isEmpty()) {
            String message = last.isObject() ? last.path("message").asText(error) : text;
            throw new Refused(status, message.isEmpty() ? "the engine answered " + status : message);
        }
        return last;
    }
}
