package dev.steppe.model.retention;

import dev.steppe.model.placement.AllocationId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The log time at some entries, and the highest id of a removed allocation, so that ids are never reused. Part of the
 * state.
 *
 * <p>Young marks are denser than old ones: at most a sixteenth of their age apart, or the interval between two
 * collections. A year takes about two hundred.
 *
 * @param marks ascending
 * @param lastAllocation null if none was removed
 */
public record Past(List<Mark> marks, @Nullable AllocationId lastAllocation) {
    /** No marks, no removed allocation. */
    public static final Past NONE = new Past(List.of(), null);

    private static final int AGE_SHARE = 16;

    /** Takes an ordered copy. */
    public Past {
        marks = List.copyOf(marks);
    }

    /** Entry {@code index} was written at log time {@code logTimeMs}. */
    public record Mark(long index, long logTimeMs) {}

    /** The last known entry written at {@code logTimeMs} or before; 0 = none. */
    public long indexAt(long logTimeMs, Mark last) {
        if (last.logTimeMs() <= logTimeMs) {
            return last.index();
        }
        long index = 0;
        for (Mark mark : marks) {
            index = mark.logTimeMs() <= logTimeMs ? mark.index() : index;
        }
        return index;
    }

    /** A copy with one more mark, above all others; older marks that are no longer needed are dropped. */
    public Past with(Mark next) {
        List<Mark> kept = new ArrayList<>(marks);
        kept.add(next);
        for (int i = kept.size() - 2; i > 0; i--) {
            Mark after = kept.get(i + 1);
            long gapMs = after.logTimeMs() - kept.get(i - 1).logTimeMs();
            if (gapMs <= (next.logTimeMs() - after.logTimeMs()) / AGE_SHARE) {
                kept.remove(i);
            }
        }
        return new Past(kept, lastAllocation);
    }

    /** This record after the allocation {@code id} was removed. */
    public Past without(AllocationId id) {
        boolean isLast = lastAllocation == null || lastAllocation.compareTo(id) < 0;
        return isLast ? new Past(marks, id) : this;
    }
}
