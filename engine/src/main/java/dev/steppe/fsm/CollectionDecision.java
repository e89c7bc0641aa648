package dev.steppe.fsm;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.move.MovesUnderWay;
import dev.steppe.pipeline.DependencyRows;
import dev.steppe.state.StateReads;
import dev.steppe.worker.WorkerSessions;

/**
 * Follows the leader's choice of the rows to collect, from level 5 on. A row stays only if it has changed since the
 * leader's view, if something has come since that may need it, or if the state would be broken without it. The rows
 * that were to go with a job that stays, stay too ({@link CollectionCommands}).
 *
 * <p>Any other change is harmless: it could just as well have come right after the collection. For example, an ended
 * allocation goes although its healthy successor has failed meanwhile.
 */
final class CollectionDecision implements CollectionChecks {
    private final StateReads state;
    private final long viewIndex;

    CollectionDecision(StateReads state, long viewIndex) {
        this.state = state;
        this.viewIndex = viewIndex;
    }

    /**
     * Whether the job is idle, unchanged since the leader's view, and without a new dependent. All versions are
     * checked, since a tag changes the modify index of its own version, which need not be the current one.
     */
    @Override
    public boolean isCollectable(JobVersion current) {
        JobKey key = current.key();
        return state.isIdleSince(key, viewIndex) && !hasChangedVersion(key) && !hasNewDependent(key);
    }

    private boolean hasChangedVersion(JobKey key) {
        for (JobVersion version : state.jobVersions(key)) {
            if (version.indexes().modifyIndex() > viewIndex) {
                return true;
            }
        }
        return false;
    }

    private boolean hasNewDependent(JobKey key) {
        return state.hasGates()
                && DependencyRows.of(state, key, DependencyRows.Role.AWAITED_BY).stream()
                        .anyMatch(link -> link.index() > viewIndex);
    }

    /**
     * Whether the allocation may be removed. A new version of its job may need the row, such as finished work when a
     * stopped job is started again. No version needs the stopped allocations of a service, which would otherwise pile
     * up while it is scaled all the time.
     */
    @Override
    public boolean isCollectable(Allocation row) {
        if (!row.isTerminal()
                || row.modifyIndex() > viewIndex
                || (row.isShuttingDown() && state.node(row.nodeId()) != null)
                || MovesUnderWay.of(state, row.id()) != null) {
            return false;
        }
        JobVersion job = state.job(row.slot().job());
        return job == null
                || job.indexes().jobModifyIndex() <= viewIndex
                || (row.isServerTerminal() && !job.spec().type().runsToCompletion());
    }

    @Override
    public boolean isCollectable(Evaluation row) {
        return row.status().isTerminal() && row.modifyIndex() <= viewIndex;
    }

    @Override
    public boolean isCollectable(Deployment row) {
        return row.status().isTerminal() && row.modifyIndex() <= viewIndex;
    }

    @Override
    public boolean isCollectable(NodeRow row) {
        return row.modifyIndex() <= viewIndex
                && state.liveCountOn(row.ordinal()) == 0
                && state.volumes().stream().noneMatch(volume -> NodeCommands.isOn(volume, row));
    }

    /**
     * Whether the allocation and its node are unchanged since the leader's view. A node that has returned since, or a
     * worker that has opened a session, may yet report the end.
     */
    @Override
    public boolean hasEndedInSilence(Allocation row) {
        NodeRow node = state.node(row.nodeId());
        return node != null
                && node.modifyIndex() <= viewIndex
                && row.modifyIndex() <= viewIndex
                && WorkerSessions.openIndex(state, row.nodeId()) <= viewIndex;
    }
}
