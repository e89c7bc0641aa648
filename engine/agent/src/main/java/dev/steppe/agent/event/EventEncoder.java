package dev.steppe.agent.event;

import dev.steppe.agent.api.RegionRows;
import dev.steppe.agent.object.ApiEvent;
import dev.steppe.state.StateStore;
import java.util.TreeMap;
import java.util.function.Function;

/** Encodes changes on demand, and keeps the JSON for other subscribers. Owned by the thread of the publisher. */
final class EventEncoder {
    private static final int OVERHEAD_BYTES = 88;

    private final EventRecorder recorder;
    private final Function<Object, byte[]> json;
    private final EventJson events;
    private final StateStore noRows = new StateStore();
    private final TreeMap<Position, byte[]> encoded = new TreeMap<>();
    private RegionRows rows;
    private long bytes;

    private record Position(long index, int offset) implements Comparable<Position> {
        @Override
        public int compareTo(Position other) {
            return index == other.index ? Integer.compare(offset, other.offset) : Long.compare(index, other.index);
        }
    }

    EventEncoder(EventRecorder recorder, Function<Object, byte[]> json) {
        this.recorder = recorder;
        this.json = json;
        events = new EventJson(json);
        rows = recorder.rowsOf(noRows.view());
    }

    /** The identifiers and times as of {@code entry}. */
    RegionRows rowsOf(EventBuffer.Entry entry) {
        if (rows.view().timeline() != entry.timeline) {
            rows = recorder.rowsOf(noRows.viewWith(entry.timeline));
        }
        return rows;
    }

    /** The event for the current row. */
    byte[] event(ChangeCursor row) {
        EventBuffer.Entry entry = row.entry();
        Position position = new Position(entry.index, row.endOffset());
        byte[] event = encoded.get(position);
        if (event == null) {
            event = events.of(row.change().event(rowsOf(entry), entry.index));
            encoded.put(position, event);
            bytes += OVERHEAD_BYTES + event.length;
            while (bytes > recorder.encodedMaxBytes()) {
                dropOldest();
            }
        }
        return event;
    }

    byte[] notice(String message) {
        return json.apply(new ApiEvent.Notice(message));
    }

    /** No subscriber needs the entries before {@code index}. */
    void dropBefore(long index) {
        while (!encoded.isEmpty() && encoded.firstKey().index() < index) {
            dropOldest();
        }
    }

    private void dropOldest() {
        bytes -= OVERHEAD_BYTES + encoded.pollFirstEntry().getValue().length;
    }
}
