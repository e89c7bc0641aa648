package dev.steppe.leader.retention;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.StopCause;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateReads;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Facts about all rows of one job, read once. */
final class JobSummary {
    private final StateReads state;
    private final JobKey key;
    private final @Nullable JobVersion current;
    private final Set<Long> usedDeployments = new HashSet<>(); // look-up only, never iterated
    private final boolean isOnEveryNode;
    private final boolean isOver;

    /** The youngest allocations; null until needed, since most jobs are collected before their allocations. */
    private @Nullable Youngest youngest;

    /** The youngest allocation of each name, and of the current version in each group. Look-up only. */
    private record Youngest(Map<Name, AllocationId> byName, Map<String, AllocationId> ofVersion) {}

    /**
     * The name of an allocation, plus its node for jobs that run on every node. A canary has the same name as an
     * allocation that it runs beside, but does not replace it.
     */
    private record Name(String group, int ordinal, String nodeId, boolean isCanary) {}

    /** Reads every row of the job. */
    JobSummary(StateReads state, JobKey key) {
        this.state = state;
        this.key = key;
        current = state.job(key);
        isOnEveryNode = current != null && current.spec().type().isOnEveryNode();
        isOver = !state.isUnderWay(key) && hasEndedEverywhere(state, key);
        for (AllocationCursor row = state.cursorOfJob(key); row.nextLive(row.position() + 1); ) {
            usedDeployments.add(row.origin().deploymentId());
        }
    }

    /** Whether no client still runs an allocation of the job, and all of its deployments have ended. */
    static boolean hasEndedEverywhere(StateReads state, JobKey key) {
        for (AllocationCursor row = state.cursorOfJob(key); row.next(); ) {
            if (CollectionPolicy.isStillRun(state, row.status(), row.isShuttingDown(), row.nodeId())) {
                return false;
            }
        }
        for (Deployment row : state.deploymentsOfJob(key)) {
            if (!row.status().isTerminal()) {
                return false;
            }
        }
        return true;
    }

    /** Whether the job has no live allocation, open evaluation or active deployment. */
    boolean isOver() {
        return isOver;
    }

    /** Whether no younger allocation has the same name. */
    boolean isLastHolder(Allocation row) {
        Name name = nameOf(row.slot().group(), row.slot().ordinal(), row.nodeId(), row.origin());
        return row.id().equals(youngest().byName().get(name));
    }

    /**
     * Whether it is the youngest allocation of its group that shows that the current version was placed; stopped
     * allocations do not show it.
     */
    boolean isLastOfVersion(Allocation row) {
        return row.id().equals(youngest().ofVersion().get(row.slot().group()));
    }

    /** Whether a live allocation belongs to the deployment. */
    boolean isUsed(Deployment row) {
        return usedDeployments.contains(row.id());
    }

    private Youngest youngest() {
        if (youngest == null) {
            Youngest found = new Youngest(new HashMap<>(), new HashMap<>());
            for (AllocationCursor row = state.cursorOfJob(key); row.next(); ) {
                AllocationId id = row.id();
                if (row.status().cause() != StopCause.MOVE_GIVEN_UP) { // Its predecessor has kept the name.
                    found.byName().put(nameOf(row.group(), row.ordinal(), row.nodeId(), row.origin()), id);
                }
                if (current != null && !row.isServerTerminal() && row.origin().isOf(current)) {
                    found.ofVersion().put(row.group(), id);
                }
            }
            youngest = found;
        }
        return youngest;
    }

    private Name nameOf(String group, int ordinal, String nodeId, Allocation.Origin origin) {
        return new Name(group, ordinal, isOnEveryNode ? nodeId : "", origin.canary());
    }
}
