package dev.steppe.state;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.History;
import java.util.AbstractList;
import java.util.Collections;
import java.util.List;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/** A cursor over allocations that exist as records. */
final class RecordCursor implements AllocationCursor {

    private final List<Allocation> records;
    private int position = -1;

    RecordCursor(List<Allocation> records) {
        this.records = records;
    }

    @Override
    public int count() {
        return records.size();
    }

    @Override
    public boolean next() {
        return ++position < records.size();
    }

    @Override
    public void moveTo(int newPosition) {
        position = newPosition;
    }

    @Override
    public int position() {
        return position;
    }

    @Override
    public int positionOf(AllocationId id) {
        return Collections.binarySearch(new Ids(), id);
    }

    private final class Ids extends AbstractList<AllocationId> implements RandomAccess {
        @Override
        public AllocationId get(int index) {
            return records.get(index).id();
        }

        @Override
        public int size() {
            return records.size();
        }
    }

    @Override
    public AllocationId id() {
        return record().id();
    }

    @Override
    public JobKey job() {
        return record().slot().job();
    }

    @Override
    public String group() {
        return record().slot().group();
    }

    @Override
    public int ordinal() {
        return record().slot().ordinal();
    }

    @Override
    public String nodeId() {
        return record().nodeId();
    }

    @Override
    public Allocation.Origin origin() {
        return record().origin();
    }

    @Override
    public Resources resources() {
        return record().resources();
    }

    @Override
    public @Nullable AllocationId previous() {
        return record().previous();
    }

    @Override
    public Allocation.Status status() {
        return record().status();
    }

    @Override
    public long createIndex() {
        return record().createIndex();
    }

    @Override
    public long modifyIndex() {
        return record().modifyIndex();
    }

    @Override
    public Held held() {
        return record().held();
    }

    @Override
    public History history() {
        return record().history();
    }

    @Override
    public boolean hasPlainHistory() {
        History history = history();
        return history.next() == null
                && history.preemptedBy() == null
                && history.transition().equals(History.Transition.NONE)
                && history.tracker().equals(History.Tracker.NONE)
                && history.followUpEvalId() == 0
                && history.states().isEmpty();
    }

    @Override
    public boolean holdsPort(int number) {
        List<Held.Port> ports = held().ports();
        for (int i = 0; i < ports.size(); i++) {
            if (ports.get(i).number() == number) {
                return true;
            }
        }
        return false;
    }

    @Override
    public boolean isTerminal() {
        return record().isTerminal();
    }

    @Override
    public boolean isShuttingDown() {
        return record().isShuttingDown();
    }

    @Override
    public Allocation record() {
        return records.get(position);
    }
}
