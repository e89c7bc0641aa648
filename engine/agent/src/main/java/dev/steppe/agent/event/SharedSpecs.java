package dev.steppe.agent.event;

import dev.steppe.model.job.HeapSize;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.rollout.StagedSpec;
import dev.steppe.state.DisplacedRows;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;

/**
 * Accounts for the specifications of jobs and nodes that buffered changes refer to. A specification costs nothing while
 * the state has it too. It is charged to the entry that drops it from the state, which leaves the buffer after all
 * entries that refer to it. Used by one thread at a time.
 */
@SuppressWarnings("ReferenceEquality") // Memory is shared by identity.
final class SharedSpecs {
    private static final int BUFFER_BYTES_PER_SLOT = 512;
    private static final int SLOTS_MIN = 1 << 8;

    /**
     * By the hash of a job, the last entry with a change that refers to it. A job that shares its slot with another may
     * be charged needlessly.
     */
    private final long[] lastIndexes;

    private long droppedIndex;

    /** For a buffer of {@code maxBytes}. */
    SharedSpecs(long maxBytes) {
        lastIndexes = new long[(int) Math.max(SLOTS_MIN, maxBytes / BUFFER_BYTES_PER_SLOT)];
    }

    /** Notes a change of the entry of {@code view}, and returns the bytes to charge for it. */
    long charge(StateView before, StateView view, Change change) {
        if (change instanceof Change.OfNode node) {
            return droppedNode(node.row().node().id(), before, view);
        }
        JobKey job = change.job();
        if (job != null && !(change instanceof Removal)) {
            note(job, view.index());
        }
        return 0;
    }

    /** Notes a change of entry {@code index} that refers to a specification of {@code job}. */
    void note(JobKey job, long index) {
        lastIndexes[slotOf(job)] = index;
    }

    /** The further bytes to charge to the entry of {@code view}, once all its changes are noted. */
    long charge(StateView before, StateView view) {
        long bytes = 0;
        DisplacedRows displaced = view.journal().displaced();
        for (String nodeId : displaced.removedNodes()) {
            bytes += droppedNode(nodeId, before, view);
        }
        List<Job> dropped = new ArrayList<>();
        displaced.overwrittenJobs().forEach(version -> dropped.add(version.spec()));
        for (JobKey job : view.journal().jobs()) {
            if (lastIndexes[slotOf(job)] > droppedIndex) {
                addDropped(job, before, view, dropped);
            }
        }
        return dropped.isEmpty() ? bytes : bytes + bytesOf(dropped);
    }

    /** The buffer has no entry up to {@code index} any more. */
    void forgetUpTo(long index) {
        droppedIndex = index;
    }

    private int slotOf(JobKey job) {
        return Math.floorMod(job.hashCode(), lastIndexes.length);
    }

    private static long droppedNode(String nodeId, StateView before, StateView view) {
        NodeRow old = before.node(nodeId);
        NodeRow now = view.node(nodeId);
        return old == null || (now != null && now.node() == old.node()) ? 0 : RecordSize.of(old.node());
    }

    private static void addDropped(JobKey job, StateView before, StateView view, List<Job> dropped) {
        for (JobVersion old : before.storedVersions(job)) {
            JobVersion now = view.jobVersion(job, old.indexes().createIndex(), old.version());
            if (now == null || now.spec() != old.spec()) {
                dropped.add(old.spec());
            }
        }
        StagedSpec staged = before.staged(job);
        if (staged != null && staged != view.staged(job)) {
            dropped.add(staged.spec());
        }
    }

    /** Jobs of one template count its groups once. */
    private static long bytesOf(List<Job> jobs) {
        Set<Object> groups = Collections.newSetFromMap(new IdentityHashMap<>(jobs.size())); // look-up only
        long bytes = 0;
        for (Job job : jobs) {
            bytes += groups.add(job.groups()) ? HeapSize.of(job) : HeapSize.withoutGroups(job);
        }
        return bytes;
    }
}
