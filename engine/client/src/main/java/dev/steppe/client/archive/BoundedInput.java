package dev.steppe.client.archive;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;

/** A stream that fails beyond a number of bytes, and when its thread is interrupted. Does not close its source. */
public final class BoundedInput extends InputStream {
    private final InputStream source;
    private final String refusal;
    private long leftBytes;

    /** {@code refusal} is the message of the {@link UnfitContentException} beyond {@code maxBytes}. */
    public BoundedInput(InputStream source, long maxBytes, String refusal) {
        this.source = source;
        this.refusal = refusal;
        leftBytes = maxBytes;
    }

    long leftBytes() {
        return leftBytes;
    }

    /** From now on, this much may be read. */
    public void allow(long maxBytes) {
        leftBytes = maxBytes;
    }

    @Override
    public int read() throws IOException {
        int value = source.read();
        count(value < 0 ? 0 : 1);
        return value;
    }

    @Override
    public int read(byte[] target, int offset, int maxCount) throws IOException {
        int count = source.read(target, offset, maxCount);
        count(Math.max(0, count));
        return count;
    }

    private void count(int readBytes) throws IOException {
        leftBytes -= readBytes;
        if (leftBytes < 0) {
            throw new UnfitContentException(refusal);
        } else if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException("it was cancelled");
        }
    }
}
