package dev.steppe.state.table;

import dev.steppe.model.job.HeapSize;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.rollout.StagedSpec;
import java.util.IdentityHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sums the heap of the stored jobs, and the allocations that they request. Groups that jobs share count once. Owned by
 * {@link JobPages}; an object is that of a {@link JobRow}, or null for no row.
 */
@SuppressWarnings("ReferenceEquality") // Memory is shared by identity.
final class JobSizes {
    private static final int ROW_BYTES = 104;
    private static final int SLOT_BYTES = 192;
    private static final int VERSION_BYTES = 112;
    /**
     * The largest groups that count as shared. Larger groups are counted for each job that is not a child. A server
     * that loads them from a snapshot shares them, but another server, which has read them from the log, does not.
     */
    private static final int SHARED_MAX_BYTES = 8 << 10;

    private IdentityHashMap<List<TaskGroup>, SharedGroups> shared = new IdentityHashMap<>(); // look-up only
    private int sharedPeakCount;
    private long sizeBytes;
    private long requestedCount;

    private static final class SharedGroups {
        private final long sizeBytes;
        private int userCount;

        private SharedGroups(long sizeBytes) {
            this.sizeBytes = sizeBytes;
        }
    }

    long sizeBytes() {
        return sizeBytes;
    }

    /** The counts of the groups of all current versions, except those of parents and backlogs. */
    long requestedCount() {
        return requestedCount;
    }

    void replace(@Nullable Object before, @Nullable Object after) {
        if (before != after && !haveSameSpecs(before, after)) {
            count(after, 1);
            count(before, -1);
        }
    }

    private static boolean haveSameSpecs(@Nullable Object before, @Nullable Object after) {
        if (!(before instanceof JobSlot left && after instanceof JobSlot right)) {
            return false;
        }
        boolean areSame = left.staged() == right.staged()
                && left.versions().size() == right.versions().size();
        for (int i = 0; areSame && i < left.versions().size(); i++) {
            areSame = left.versions().get(i).spec() == right.versions().get(i).spec();
        }
        return areSame;
    }

    private void count(@Nullable Object object, int sign) {
        if (object == null) {
            return;
        }
        sizeBytes += sign * (ROW_BYTES + HeapSize.of(JobRow.keyOf(object).id()));
        Job current = JobRow.specOf(object);
        if (current != null && !current.lineage().isParent() && !current.holdsTasks()) {
            for (int i = 0; i < current.groups().size(); i++) {
                requestedCount += (long) sign * current.groups().get(i).count();
            }
        }
        if (object instanceof JobSlot slot) {
            sizeBytes +=
                    sign * (SLOT_BYTES + (long) VERSION_BYTES * slot.versions().size());
            for (int i = 0; i < slot.versions().size(); i++) {
                countSpec(slot.versions().get(i).spec(), sign);
            }
            for (StagedSpec staged = slot.staged(); staged != null; staged = staged.covered()) {
                countSpec(staged.spec(), sign);
            }
        } else {
            countSpec((Job) object, sign);
        }
    }

    private void countSpec(Job spec, int sign) {
        sizeBytes += sign * HeapSize.withoutGroups(spec);
        SharedGroups groups = shared.get(spec.groups());
        long groupsBytes = groups == null ? HeapSize.ofGroups(spec) : groups.sizeBytes;
        if (groupsBytes > SHARED_MAX_BYTES && spec.lineage().parentId().isEmpty()) {
            sizeBytes += sign * groupsBytes;
            return;
        }
        if (groups == null) {
            groups = new SharedGroups(groupsBytes);
            shared.put(spec.groups(), groups);
            sharedPeakCount = Math.max(sharedPeakCount, shared.size());
            sizeBytes += groupsBytes;
        }
        groups.userCount += sign;
        if (groups.userCount == 0) {
            shared.remove(spec.groups());
            sizeBytes -= groupsBytes;
            if (shared.size() < sharedPeakCount / 8) { // The table of a map never shrinks.
                shared = new IdentityHashMap<>(shared);
                sharedPeakCount = shared.size();
            }
        }
    }
}
