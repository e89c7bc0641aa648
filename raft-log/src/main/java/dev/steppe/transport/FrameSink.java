package dev.steppe.transport;

import dev.steppe.base.Internal;
import org.agrona.DirectBuffer;

/** Receives the frames of one connection. Called by the thread that feeds the {@link FrameDecoder}. */
@Internal
public interface FrameSink {
    /** The result of offering a frame. */
    enum Verdict {
        /** The frame was processed; the next one may follow. */
        TAKEN,
        /** The frame cannot be accepted now; it must be offered again later, before any other. */
        BACK_PRESSURED,
        /** The connection has ended; nothing more is accepted. */
        CLOSED
    }

    /** Longest body that may follow, in bytes; queried for every frame. */
    int bodyMaxBytes();

    /** Receives one frame with a correct checksum; the bytes are valid during the call only. */
    Verdict onFrame(byte kind, DirectBuffer buffer, int offset, int length);

    /** The stream violates the frame format; no further calls follow. {@code message} is written for people. */
    void onBadFrame(String message);
}
