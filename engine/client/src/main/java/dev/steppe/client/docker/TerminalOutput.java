package dev.steppe.client.docker;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The output of a container with a terminal, which engines send as plain lines. Passes each line on as a frame of the
 * standard output, as {@link OutputFrames} expects it. Owned by the reader's thread.
 */
final class TerminalOutput implements ResponseDecoder.Body {
    private static final int STDOUT_HEADER = 1 << 24;
    /** Engines divide longer lines. The rest of a line that has no end by then is dropped. */
    private static final int LINE_MAX_BYTES = 1 << 20;

    private final ResponseDecoder.Body frames;
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();

    TerminalOutput(ResponseDecoder.Body frames) {
        this.frames = frames;
    }

    @Override
    public void accept(ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            byte next = bytes.get();
            if (line.size() < LINE_MAX_BYTES || next == '\n') {
                line.write(next);
            }
            if (next == '\n') {
                end();
            }
        }
    }

    @Override
    public void end() throws IOException {
        if (line.size() > 0) {
            ByteBuffer frame = ByteBuffer.allocate(2 * Integer.BYTES + line.size());
            frame.putInt(STDOUT_HEADER).putInt(line.size()).put(line.toByteArray());
            line.reset();
            frames.accept(frame.flip());
        }
    }
}
