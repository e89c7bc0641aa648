package dev.steppe.agent.http;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Bodies as streams of {@code java.io}, for a thread of its own: they block it while the peer is slow. */
public final class BlockingStreams {
    private static final long SILENCE_MAX_SECONDS = 30;

    private BlockingStreams() {}

    /** Fails after more than {@code maxBytes}. */
    public static InputStream of(HttpServer.Upload upload, long maxBytes) {
        return new InputStream() {
            private InputStream part = InputStream.nullInputStream();
            private long receivedBytes;

            @Override
            public int read() throws IOException {
                return currentPart().read();
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                return currentPart().read(bytes, offset, length);
            }

            private InputStream currentPart() throws IOException {
                if (part.available() == 0) {
                    part = new ByteArrayInputStream(await(upload.next()).bytes());
                    receivedBytes += part.available();
                }
                if (receivedBytes > maxBytes) {
                    throw new IOException("it has more than " + maxBytes + " bytes");
                }
                return part;
            }
        };
    }

    /** Closing it does not end {@code stream}. */
    public static OutputStream of(HttpServer.Stream stream) {
        return new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                await(stream.send(Content.of(Arrays.copyOfRange(bytes, offset, offset + length))));
            }
        };
    }

    private static <T> T await(CompletionStage<T> stage) throws IOException {
        try {
            return stage.toCompletableFuture().get(SILENCE_MAX_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException silent) {
            throw new IOException("the peer was silent for " + SILENCE_MAX_SECONDS + " seconds", silent);
        } catch (ExecutionException fault) {
            throw new IOException("the connection has ended", fault);
        } catch (InterruptedException interrupt) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", interrupt);
        }
    }
}
