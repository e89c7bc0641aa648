package dev.steppe.client.docker;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * Takes an HTTP response apart as it arrives, in pieces of any length. The body is delivered without its transfer
 * encoding. Owned by one thread.
 */
final class ResponseDecoder {
    private static final int LINE_MAX_BYTES = 1 << 16;

    private final Body body;
    private final Map<String, String> headers = new TreeMap<>();
    private final StringBuilder line = new StringBuilder();
    private State state = State.STATUS;
    private int status;
    private long leftBytes;

    /** Receives the body. */
    interface Body {
        /** The next bytes; must be taken at once. */
        void accept(ByteBuffer bytes) throws IOException;

        /** Called after the last chunk of a chunked body. */
        default void end() throws IOException {}
    }

    private enum State {
        STATUS,
        HEADER,
        /** As many bytes as the header says. */
        COUNTED,
        CHUNK_LENGTH,
        CHUNK,
        CHUNK_END,
        TRAILER,
        /** All until the connection ends. */
        OPEN,
        COMPLETE
    }

    ResponseDecoder(Body body) {
        this.body = body;
    }

    /** The status code; 0 before it has arrived. */
    int status() {
        return status;
    }

    /** The value of a header, both in lower case; empty if the response lacks it. */
    String headerValue(String name) {
        return headers.getOrDefault(name, "");
    }

    /** Whether the header has arrived as a whole. */
    boolean isBodyBegun() {
        return state != State.STATUS && state != State.HEADER;
    }

    boolean isComplete() {
        return state == State.COMPLETE;
    }

    /** The connection has ended; throws if the response has not. */
    void end() throws IOException {
        if (state != State.OPEN && state != State.COMPLETE) {
            throw new IOException("the engine closed the connection in the middle of its answer");
        }
        state = State.COMPLETE;
    }

    /** Takes all of {@code bytes}. */
    void accept(ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining() && state != State.COMPLETE) {
            switch (state) {
                case COUNTED, CHUNK -> deliver(bytes);
                case OPEN -> body.accept(bytes);
                default -> {
                    if (isLineDone((char) (bytes.get() & 0xff))) {
                        String text = line.toString();
                        line.setLength(0);
                        take(text);
                    }
                }
            }
        }
    }

    private boolean isLineDone(char next) throws IOException {
        if (next == '\n') {
            return true;
        }
        if (next != '\r') {
            line.append(next);
        }
        if (line.length() > LINE_MAX_BYTES) {
            throw new IOException("the engine's answer is not HTTP");
        }
        return false;
    }

    private void deliver(ByteBuffer bytes) throws IOException {
        int count = (int) Math.min(leftBytes, bytes.remaining());
        ByteBuffer part = bytes.slice().limit(count);
        body.accept(part);
        bytes.position(bytes.position() + count);
        leftBytes -= count;
        if (leftBytes == 0) {
            state = state == State.CHUNK ? State.CHUNK_END : State.COMPLETE;
        }
    }

    private void take(String text) throws IOException {
        switch (state) {
            case STATUS -> {
                status = (int) number(text.split(" ", 3).length > 1 ? text.split(" ", 3)[1] : "", 10);
                state = State.HEADER;
            }
            case HEADER -> header(text);
            case CHUNK_LENGTH -> {
                leftBytes = number(text.split(";", 2)[0].strip(), 16);
                state = leftBytes == 0 ? State.TRAILER : State.CHUNK;
                if (leftBytes == 0) {
                    body.end();
                }
            }
            case CHUNK_END -> state = State.CHUNK_LENGTH;
            case TRAILER -> state = text.isEmpty() ? State.COMPLETE : State.TRAILER;
            default -> throw new IOException("the engine's answer is not HTTP");
        }
    }

    private void header(String text) throws IOException {
        int colon = text.indexOf(':');
        if (colon > 0) {
            headers.put(
                    text.substring(0, colon).strip().toLowerCase(Locale.ROOT),
                    text.substring(colon + 1).strip().toLowerCase(Locale.ROOT));
        }
        if (!text.isEmpty()) {
            return;
        }
        String length = headers.getOrDefault("content-length", "");
        if (status == 204 || status == 304) {
            state = State.COMPLETE;
        } else if (headers.getOrDefault("transfer-encoding", "").contains("chunked")) {
            state = State.CHUNK_LENGTH;
        } else if (!length.isEmpty() && status != 101) {
            leftBytes = number(length, 10);
            state = leftBytes == 0 ? State.COMPLETE : State.COUNTED;
        } else {
            state = State.OPEN;
        }
    }

    private static long number(String digits, int radix) throws IOException {
        try {
            return Long.parseUnsignedLong(digits, radix);
        } catch (NumberFormatException e) {
            throw new IOException("the engine's answer is not HTTP: " + digits, e);
        }
    }
}
