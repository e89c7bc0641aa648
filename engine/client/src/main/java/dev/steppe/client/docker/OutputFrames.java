package dev.steppe.client.docker;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Takes apart how an engine joins the two outputs of a container: each frame begins with one byte for the output, three
 * zeros and the length. Owned by one thread.
 */
final class OutputFrames implements ResponseDecoder.Body {
    private static final int HEADER_BYTES = 8;
    private static final int FRAME_MAX_BYTES = 16 << 20;
    private static final int STDERR = 2;

    private final Frame frame;
    private ByteBuffer rest = ByteBuffer.allocate(1 << 16).limit(0);

    /** Receives frames. */
    interface Frame {
        void accept(boolean isError, byte[] bytes) throws IOException;
    }

    OutputFrames(Frame frame) {
        this.frame = frame;
    }

    @Override
    public void accept(ByteBuffer bytes) throws IOException {
        append(bytes);
        while (rest.remaining() >= HEADER_BYTES) {
            int lengthBytes = rest.getInt(rest.position() + 4);
            if (lengthBytes < 0 || lengthBytes > FRAME_MAX_BYTES) {
                throw new IOException("the engine sends output in an unknown form");
            }
            if (rest.remaining() < HEADER_BYTES + lengthBytes) {
                return;
            }
            boolean isError = rest.get(rest.position()) == STDERR;
            byte[] content = new byte[lengthBytes];
            rest.position(rest.position() + HEADER_BYTES).get(content);
            frame.accept(isError, content);
        }
    }

    private void append(ByteBuffer bytes) {
        int neededBytes = rest.remaining() + bytes.remaining();
        rest = neededBytes <= rest.capacity()
                ? rest.compact()
                : ByteBuffer.allocate(2 * neededBytes).put(rest);
        rest.put(bytes).flip();
    }

    /** The time before the first blank of a frame that was asked for with timestamps. */
    static String time(byte[] frame) throws IOException {
        for (int i = 0; i < frame.length; i++) {
            if (frame[i] == ' ') {
                return new String(frame, 0, i, StandardCharsets.US_ASCII);
            }
        }
        throw new IOException("the engine sends output without its time");
    }
}
