package dev.steppe.benchmarks.api;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Iterator;
import java.util.stream.IntStream;

/**
 * Submits jobs in a closed loop: each connection sends its next request when it has the response to the last. Requests
 * are patched in place, so that the client takes little of the processors that it shares with the server. Owned by one
 * thread.
 */
final class SubmissionLoop {
    /** Gets the number of each request. */
    static final String PLACEHOLDER = "job-#########";

    private static final int DIGIT_COUNT = 9;
    private static final long TIMEOUT_MS = 30_000;

    private final URI address;
    private final byte[] request;
    private final int[] numberEnds;
    private int jobCount;

    /** The latencies of a run, ascending, and its length. */
    static final class Result {
        private final long[] latenciesNs;
        private final long elapsedNs;

        private Result(long[] latenciesNs, long elapsedNs) {
            this.latenciesNs = latenciesNs;
            this.elapsedNs = elapsedNs;
            Arrays.sort(latenciesNs);
        }

        int jobCount() {
            return latenciesNs.length;
        }

        double jobsPerSecond() {
            return latenciesNs.length * 1e9 / elapsedNs;
        }

        double latencyMs(double quantile) {
            return latenciesNs[(int) (quantile * (latenciesNs.length - 1))] / 1e6;
        }
    }

    SubmissionLoop(String address, SubmissionKind kind) {
        this(address, kind.path(), kind.body(PLACEHOLDER));
    }

    /** Counts each request as one job. */
    SubmissionLoop(String address, String path, String body) {
        this.address = URI.create(address);
        String text = "PUT " + path + " HTTP/1.1\r\nHost: " + this.address.getAuthority() + "\r\nContent-Length: "
                + body.length() + "\r\n\r\n" + body;
        request = text.getBytes(StandardCharsets.US_ASCII);
        numberEnds = IntStream.range(0, text.length())
                .filter(offset -> text.startsWith(PLACEHOLDER, offset))
                .map(offset -> offset + PLACEHOLDER.length())
                .toArray();
    }

    /** Submits {@code jobsMax} new jobs, or as many as {@code durationNs} allow. Fails if a job is refused. */
    Result run(int connectionCount, int jobsMax, long durationNs) throws IOException {
        try (Selector selector = Selector.open()) {
            try {
                for (int i = 0; i < connectionCount; i++) {
                    SocketChannel channel = SocketChannel.open();
                    channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
                    channel.connect(new InetSocketAddress(address.getHost(), address.getPort()));
                    channel.configureBlocking(false).register(selector, SelectionKey.OP_READ, new Connection(channel));
                }
                return run(selector, jobsMax, durationNs);
            } finally {
                for (SelectionKey key : selector.keys()) {
                    key.channel().close();
                }
            }
        }
    }

    private Result run(Selector selector, int jobsMax, long durationNs) throws IOException {
        long startNs = System.nanoTime();
        int firstJob = jobCount;
        for (SelectionKey key : selector.keys()) {
            ((Connection) key.attachment()).send();
        }
        long[] latenciesNs = new long[1 << 10];
        int answeredCount = 0;
        while (answeredCount < jobCount - firstJob) {
            if (selector.select(TIMEOUT_MS) == 0) {
                throw new IOException(address + " has not responded for " + TIMEOUT_MS + " ms");
            }
            for (Iterator<SelectionKey> keys = selector.selectedKeys().iterator(); keys.hasNext(); keys.remove()) {
                Connection connection = (Connection) keys.next().attachment();
                if (connection.receive()) {
                    long nowNs = System.nanoTime();
                    if (answeredCount == latenciesNs.length) {
                        latenciesNs = Arrays.copyOf(latenciesNs, 2 * answeredCount);
                    }
                    latenciesNs[answeredCount++] = nowNs - connection.sentNs;
                    if (jobCount - firstJob < jobsMax && nowNs - startNs < durationNs) {
                        connection.send();
                    }
                }
            }
        }
        return new Result(Arrays.copyOf(latenciesNs, answeredCount), System.nanoTime() - startNs);
    }

    private final class Connection {
        private final SocketChannel channel;
        private final ByteBuffer response = ByteBuffer.allocate(1 << 16);
        private long sentNs;

        private Connection(SocketChannel channel) {
            this.channel = channel;
        }

        private void send() throws IOException {
            for (int end : numberEnds) {
                for (int i = 1, rest = jobCount; i <= DIGIT_COUNT; i++, rest /= 10) {
                    request[end - i] = (byte) ('0' + rest % 10);
                }
            }
            jobCount++;
            response.clear();
            sentNs = System.nanoTime();
            for (ByteBuffer unsent = ByteBuffer.wrap(request); unsent.hasRemaining(); ) {
                channel.write(unsent);
            }
        }

        /** Whether the response is whole: its body is one flat object, or a list. */
        private boolean receive() throws IOException {
            if (channel.read(response) < 0) {
                throw new EOFException(address + " closed a connection");
            }
            String text = new String(response.array(), 0, response.position(), StandardCharsets.ISO_8859_1);
            if (text.contains("\r\n") && !text.startsWith("HTTP/1.1 200")) {
                throw new IOException(address + " refused a job: " + text);
            }
            return text.contains("\r\n\r\n[") ? text.endsWith("}]") : text.endsWith("}") || text.endsWith("}\n");
        }
    }
}
