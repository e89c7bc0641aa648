package dev.steppe.benchmarks.api;

import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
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
    private final ByteBuffer request;
    private final ByteBuffer buffer = LoadConnection.newBuffer();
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
        byte[] bytes = LoadConnection.request(this.address, "PUT", path, body);
        request = ByteBuffer.allocateDirect(bytes.length).put(bytes);
        String text = new String(bytes, StandardCharsets.ISO_8859_1);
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
                    LoadConnection connection = new LoadConnection(address);
                    connection.register(selector, new Submitter(connection));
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
            ((Submitter) key.attachment()).send();
        }
        long[] latenciesNs = new long[1 << 10];
        int answeredCount = 0;
        while (answeredCount < jobCount - firstJob) {
            if (selector.select(TIMEOUT_MS) == 0) {
                throw new IOException(address + " has not responded for " + TIMEOUT_MS + " ms");
            }
            for (Iterator<SelectionKey> keys = selector.selectedKeys().iterator(); keys.hasNext(); keys.remove()) {
                Submitter submitter = (Submitter) keys.next().attachment();
                if (submitter.connection.receive(buffer)) {
                    long nowNs = System.nanoTime();
                    if (answeredCount == latenciesNs.length) {
                        latenciesNs = Arrays.copyOf(latenciesNs, 2 * answeredCount);
                    }
                    latenciesNs[answeredCount++] = nowNs - submitter.sentNs;
                    if (jobCount - firstJob < jobsMax && nowNs - startNs < durationNs) {
                        submitter.send();
                    }
                }
            }
        }
        return new Result(Arrays.copyOf(latenciesNs, answeredCount), System.nanoTime() - startNs);
    }

    private final class Submitter {
        private final LoadConnection connection;
        private long sentNs;

        private Submitter(LoadConnection connection) {
            this.connection = connection;
        }

        private void send() throws IOException {
            for (int end : numberEnds) {
                for (int i = 1, rest = jobCount; i <= DIGIT_COUNT; i++, rest /= 10) {
                    request.put(end - i, (byte) ('0' + rest % 10));
                }
            }
            jobCount++;
            sentNs = System.nanoTime();
            connection.send(request.rewind());
        }
    }
}
