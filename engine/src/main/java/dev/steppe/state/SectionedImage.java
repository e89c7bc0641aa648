package dev.steppe.state;

import dev.steppe.base.OperatingFault;
import dev.steppe.raft.api.machine.SnapshotImage;
import dev.steppe.raft.api.machine.SnapshotSink;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A state image followed by the server's archive of collected rows, whose format only the archive knows. Owned by the
 * snapshot agent.
 */
public final class SectionedImage implements SnapshotImage {
    /** The byte between the two sections, after the last record of the state. */
    static final int HISTORY_FOLLOWS = 15;

    private final StateImage state;
    private final SnapshotImage history;
    private boolean isStateWritten;

    public SectionedImage(StateImage state, SnapshotImage history) {
        this.state = state;
        this.history = history;
    }

    @Override
    public boolean writeTo(SnapshotSink sink) throws OperatingFault {
        if (isStateWritten) {
            return history.writeTo(sink);
        }
        isStateWritten = state.writeTo(sink);
        if (isStateWritten) {
            sink.put(new UnsafeBuffer(new byte[] {HISTORY_FOLLOWS}), 0, 1);
        }
        return false;
    }
}
