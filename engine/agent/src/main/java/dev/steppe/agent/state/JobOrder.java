package dev.steppe.agent.state;

import dev.steppe.model.job.JobKey;
import dev.steppe.state.StateContent;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The keys of all jobs by namespace and id; the state keeps jobs in the order of their creation. It is built by the
 * first list, and each later list adds the jobs that were created since, so that applying an entry costs nothing more.
 * The removal of a job makes the next list sort all keys again. Any thread.
 */
public final class JobOrder {
    private List<JobKey> sorted = List.of();
    private JobKey[] keys = new JobKey[0];

    /** The keys are those of the view at {@code index}; no job was removed from {@code sinceIndex} to there. */
    private long sinceIndex;

    private long index = -1;
    private long restoreIndex;

    /** The youngest row. Its key at another ordinal shows that the rows were numbered anew. */
    private int lastOrdinal = StateContent.NONE;

    private @Nullable JobKey lastKey;
    private long sortedCount;

    /** The keys of {@code view}, and perhaps some of later views. Never changed afterwards. */
    public synchronized List<JobKey> in(StateView view) {
        boolean isSameHistory = view.shift().restoreIndex() == restoreIndex;
        if (isSameHistory && sinceIndex <= view.index() && view.index() <= index) {
            return sorted;
        }
        StateContent rows = view.content();
        JobKey[] added =
                isSameHistory && view.index() > index && hasLastKey(rows) ? keysAfter(lastOrdinal, rows) : null;
        if (added == null || keys.length + added.length != rows.jobCount()) {
            keys = new JobKey[0];
            added = keysAfter(StateContent.NONE, rows);
            sinceIndex = view.index();
        }
        keys = merged(added);
        sorted = Collections.unmodifiableList(Arrays.asList(keys));
        index = view.index();
        restoreIndex = view.shift().restoreIndex();
        return sorted;
    }

    private boolean hasLastKey(StateContent rows) {
        return lastKey != null
                && rows.jobFrom(lastOrdinal) == lastOrdinal
                && rows.jobKeyAt(lastOrdinal).equals(lastKey);
    }

    private JobKey[] keysAfter(int ordinal, StateContent rows) {
        List<JobKey> found = new ArrayList<>();
        for (int at = rows.jobFrom(ordinal + 1); at != StateContent.NONE; at = rows.jobFrom(at + 1)) {
            lastOrdinal = at;
            lastKey = rows.jobKeyAt(at);
            found.add(lastKey);
        }
        return found.toArray(JobKey[]::new);
    }

    /** Compares only the new keys; the others are copied in runs. */
    private JobKey[] merged(JobKey[] added) {
        if (added.length == 0) {
            return keys;
        }
        Arrays.sort(added);
        sortedCount += added.length;
        JobKey[] all = new JobKey[keys.length + added.length];
        int copied = 0;
        for (int i = 0; i < added.length; i++) {
            int place = ~Arrays.binarySearch(keys, copied, keys.length, added[i]);
            System.arraycopy(keys, copied, all, copied + i, place - copied);
            all[place + i] = added[i];
            copied = place;
        }
        System.arraycopy(keys, copied, all, copied + added.length, keys.length - copied);
        return all;
    }

    /** How many keys were sorted so far; for tests. */
    synchronized long sortedCount() {
        return sortedCount;
    }
}
