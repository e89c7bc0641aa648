package dev.steppe.agent.http;

import dev.steppe.jobspec.JobBody;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** The bytes of a request or a response. Not copied: whoever makes it gives them away. */
public final class Content {
    public static final Content NONE = new Content(new byte[0]);

    /** Smaller ones are copied as fast. */
    private static final int OUTSIDE_MIN_BYTES = 4_096;

    private final byte[] bytes;
    private volatile boolean isSent;
    private volatile @Nullable ByteBuffer outside;

    private volatile @Nullable JobBody jobBody;

    private Content(byte[] bytes) {
        this.bytes = bytes;
    }

    public static Content of(byte[] bytes) {
        return new Content(bytes);
    }

    public static Content of(String text) {
        return new Content(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Not to be changed. */
    public byte[] bytes() {
        return bytes;
    }

    /** The bytes as those of a request with a job; split at the first call. */
    public JobBody jobBody() {
        JobBody known = jobBody;
        if (known == null) {
            known = JobBody.of(bytes);
            jobBody = known;
        }
        return known;
    }

    /**
     * The bytes outside the heap, from where connections send them without copies of their own; null for what is small
     * or was not requested before. A response may be on its way to thousands of clients.
     */
    @Nullable
    ByteBuffer outside() {
        ByteBuffer known = outside;
        if (known == null && isSent && bytes.length >= OUTSIDE_MIN_BYTES) {
            known = ByteBuffer.allocateDirect(bytes.length).put(bytes).flip().asReadOnlyBuffer();
            outside = known;
        }
        isSent = true;
        return known == null ? null : known.duplicate();
    }
}
