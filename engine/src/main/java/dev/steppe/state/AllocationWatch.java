package dev.steppe.state;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.state.page.OrdinalRun;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Notices changes to some allocations of one job from view to view, and reads only the pages that were written in
 * between. Keeps no view alive. The views must belong to one history. Used by one thread.
 */
public final class AllocationWatch {
    private final JobKey job;
    private final List<Object> pageMarks = new ArrayList<>();
    private long seenIndex;
    private int lastPosition = -1;
    private @Nullable AllocationId lastId;

    public AllocationWatch(JobKey job) {
        this.job = job;
    }

    /**
     * Moves on to {@code view}. Returns whether all allocations of the previous view have kept their positions in
     * {@link StateReads#cursorOfJob}, and those at the {@code watched} positions are unchanged.
     */
    public boolean advance(StateView view, IntPredicate watched) {
        OrdinalRun run = view.allocationRunOf(job);
        StoredCursor row = new StoredCursor(view.allocations(), run);
        boolean isSame = view.index() >= seenIndex && (lastId == null || row.positionOf(lastId) == lastPosition);
        for (int page = 0, from = 0; from < run.rowCount(); page++) {
            int end = run.endOfPage(from);
            boolean isWritten = replaceMark(page, view.allocations().pageMarkAt(run.at(from)));
            for (int position = from; isSame && isWritten && position < end; position++) {
                if (watched.test(position)) {
                    row.moveTo(position);
                    isSame = row.modifyIndex() <= seenIndex;
                }
            }
            from = end;
        }
        seenIndex = view.index();
        lastPosition = run.rowCount() - 1;
        lastId = null;
        if (lastPosition >= 0) {
            row.moveTo(lastPosition);
            lastId = row.id();
        }
        return isSame;
    }

    /**
     * Moves on to {@code view}, and returns the positions of the allocations that are new or changed; null if those of
     * the previous view have not kept their positions.
     */
    public @Nullable BitSet written(StateView view) {
        AllocationCursor row = view.cursorOfJob(job);
        BitSet positions = new BitSet();
        positions.set(Math.min(lastPosition + 1, row.count()), row.count());
        long sinceIndex = seenIndex;
        boolean isInOrder = advance(view, position -> {
            row.moveTo(position);
            if (row.modifyIndex() > sinceIndex) {
                positions.set(position);
            }
            return false;
        });
        return isInOrder ? positions : null;
    }

    /** Stores the mark of a page, and returns whether the page had another mark. */
    @SuppressWarnings("ReferenceEquality") // Marks have only an identity.
    private boolean replaceMark(int page, Object mark) {
        return page == pageMarks.size() ? pageMarks.add(mark) : pageMarks.set(page, mark) != mark;
    }
}
