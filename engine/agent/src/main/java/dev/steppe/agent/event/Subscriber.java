package dev.steppe.agent.event;

import dev.steppe.agent.http.Content;
import dev.steppe.agent.http.HttpServer.Stream;
import dev.steppe.jobspec.PublicIds;
import dev.steppe.model.job.JobKey;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * One stream and its position in the buffer. It advances as fast as the client reads, and retains no event. Owned by
 * the thread of the publisher.
 */
final class Subscriber {
    /** A piece ends with the first line beyond this size. */
    private static final int PIECE_BYTES = 64 << 10;
    /** A longer line continues in the next piece. */
    private static final int PIECE_MAX_BYTES = 192 << 10;

    private static final int UNSENT_MAX_BYTES = 512 << 10;
    private static final Content HEARTBEAT = Content.of("{}\n");

    private final Stream stream;
    private final EventFilter filter;
    private final int topicBits;
    private final Runnable onWritable;
    private final AtomicInteger unsentBytes = new AtomicInteger();
    private volatile boolean hasEnded;
    private long nextIndex;
    /** The offset of the next row in entry {@code nextIndex}; above 0 exactly while that entry's line is open. */
    private int nextOffset;

    /** {@code onWritable} is called on any thread when a stream that was full can take more. */
    Subscriber(Stream stream, EventFilter filter, long firstIndex, Runnable onWritable) {
        this.stream = stream;
        this.filter = filter;
        topicBits = filter.topicBits();
        this.onWritable = onWritable;
        nextIndex = firstIndex;
    }

    long nextIndex() {
        return nextIndex;
    }

    int topicBits() {
        return topicBits;
    }

    boolean hasEnded() {
        return hasEnded;
    }

    /** The client has gone. Any thread. */
    void onClosed() {
        hasEnded = true;
    }

    void sendHeartbeat() {
        if (!hasEnded && nextOffset == 0 && unsentBytes.get() < UNSENT_MAX_BYTES) {
            send(HEARTBEAT);
        }
    }

    /**
     * Sends at most one piece, or ends the stream if it has missed events. Returns whether more may be ready.
     *
     * @param piece scratch space
     */
    boolean advance(EventBuffer buffer, EventEncoder encoder, ByteArrayOutputStream piece) {
        piece.reset();
        String loss;
        try {
            loss = fill(piece, buffer, encoder);
        } catch (RuntimeException fault) {
            loss = "this server cannot write the events of index " + nextIndex + ": see its log";
            System.getLogger("dev.steppe").log(System.Logger.Level.ERROR, loss, fault);
        }
        if (loss != null) {
            closeLine(piece);
            piece.writeBytes(encoder.notice(loss));
            piece.write('\n');
        }
        if (piece.size() > 0) {
            send(Content.of(piece.toByteArray()));
        }
        if (loss != null) {
            hasEnded = true;
            stream.end();
        }
        return piece.size() >= PIECE_BYTES;
    }

    /** Returns the message if events are lost; null otherwise. */
    private @Nullable String fill(ByteArrayOutputStream piece, EventBuffer buffer, EventEncoder encoder) {
        BiPredicate<Topic, String> isVisible = null;
        while (piece.size() < PIECE_BYTES) {
            EventBuffer.Entry entry = buffer.from(nextIndex);
            String loss = buffer.loss(nextIndex, topicBits);
            if (loss != null || entry == null || unsentBytes.get() >= UNSENT_MAX_BYTES) {
                return loss;
            }
            if ((entry.topicBits & topicBits) == 0) {
                nextIndex = entry.index + 1;
                continue;
            }
            if (isVisible == null) {
                isVisible = filter.visibility().get();
            }
            append(piece, entry, encoder, isVisible);
        }
        return null;
    }

    private void append(
            ByteArrayOutputStream piece,
            EventBuffer.Entry entry,
            EventEncoder encoder,
            BiPredicate<Topic, String> isVisible) {
        nextIndex = entry.index;
        PublicIds ids = encoder.rowsOf(entry).ids();
        for (ChangeCursor row = new ChangeCursor(entry, nextOffset); row.next(); ) {
            if (filter.selects(row, ids) && isVisible.test(row.topic(), namespaceOf(row.job()))) {
                if (piece.size() >= PIECE_MAX_BYTES) {
                    return;
                }
                byte[] event = encoder.event(row);
                write(piece, nextOffset == 0 ? "{\"Index\":" + entry.index + ",\"Events\":[" : ",");
                piece.writeBytes(event);
                nextOffset = row.endOffset();
            }
        }
        closeLine(piece);
        nextIndex++;
    }

    private static String namespaceOf(@Nullable JobKey job) {
        return job == null ? "" : job.namespace();
    }

    private void closeLine(ByteArrayOutputStream piece) {
        if (nextOffset > 0) {
            write(piece, "]}\n");
            nextOffset = 0;
        }
    }

    private static void write(ByteArrayOutputStream piece, String text) {
        piece.writeBytes(text.getBytes(StandardCharsets.UTF_8));
    }

    private void send(Content piece) {
        int length = piece.bytes().length;
        unsentBytes.addAndGet(length);
        stream.send(piece).whenComplete((_, fault) -> {
            if (fault != null) {
                hasEnded = true;
            } else if (unsentBytes.getAndAdd(-length) >= UNSENT_MAX_BYTES) {
                onWritable.run();
            }
        });
    }
}
