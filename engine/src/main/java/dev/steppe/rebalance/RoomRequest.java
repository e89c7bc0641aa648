package dev.steppe.rebalance;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.feasible.SubmissionRules;
import dev.steppe.fsm.JobReferences;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.Topology;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.pipeline.BatchRun;
import dev.steppe.planner.AccountTrial;
import dev.steppe.planner.PlacementTrial;
import dev.steppe.planner.PlacementTrial.Work;
import dev.steppe.search.fleet.Wanted;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;

/**
 * The allocations that a job lacks: those that do not run, and those of an earlier version whose successors need other
 * room. Only as many are wanted as its quota and the limits of the region allow. Immutable.
 */
final class RoomRequest {
    final JobVersion job;
    final List<Wanted> wanted = new ArrayList<>();
    /** The batch work that counts as ended, on the nodes and in the accounts. */
    final List<Allocation> awaited;

    private final StateView view;
    private final AccountTrial accounts;
    private final PlacementTrial trial;
    private int missingCount;

    /** Throws IllegalArgumentException if no moves could make room for the job. */
    RoomRequest(Job spec, StateView view, PluginChecks checks, List<Allocation> awaited) {
        this.view = view;
        this.awaited = awaited;
        job = versionOf(spec, view);
        accounts = new AccountTrial(job, view);
        accounts.end(awaited);
        trial = new PlacementTrial(view, List.of(), checks);
        spec.groups().forEach(this::addMissing);
        if (wanted.size() < missingCount && spec.allAtOnce()) {
            wanted.clear();
        }
    }

    private static JobVersion versionOf(Job job, StateView view) {
        JobVersion current = view.job(job.key());
        String violation = job.type().isOnEveryNode()
                ? "it runs on every node; let it preempt instead"
                : SubmissionRules.refusal(job, current == null ? null : current.spec());
        if (violation.isEmpty()
                && Topology.of(job).isRequired()
                && !view.cursorOfJob(job.key()).hasLive(row -> true)) {
            violation = "it requires a topology, and no member runs yet; let it reserve or preempt instead";
        }
        Refusal unknown = violation.isEmpty() ? JobReferences.check(view, job) : null;
        if (!violation.isEmpty() || unknown != null) {
            throw new IllegalArgumentException("no room can be made for job " + job.key() + ": "
                    + (unknown == null ? violation : unknown.message()));
        }
        if (current != null) {
            // A stopped job starts again as a new version, with which a batch job repeats its work.
            return current.spec().equals(job) && !current.stopped()
                    ? current
                    : current.toBuilder()
                            .spec(job)
                            .stopped(false)
                            .version(current.version() + 1)
                            .build();
        }
        long index = view.index() + 1;
        return new JobVersion(job, 0, 0, 0, false, false, 0, new JobVersion.Indexes(index, index, index, 0));
    }

    private void addMissing(TaskGroup group) {
        BitSet served = new BitSet();
        Map<Integer, Allocation> outgrown = new HashMap<>(); // by ordinal; look-up only
        long firstOfRun = BatchRun.with(view, job).firstVersionOf(group.name());
        for (AllocationCursor row = view.cursorOfJob(job.key()); row.next(); ) {
            boolean isDone = job.spec().type().runsToCompletion()
                    && !row.isServerTerminal()
                    && row.origin().jobVersion() >= firstOfRun
                    && row.hasSucceeded();
            if (!row.group().equals(group.name()) || (row.isTerminal() && !isDone)) {
                continue;
            }
            if (!isDone && isOutgrown(row.record(), group)) {
                outgrown.put(row.ordinal(), row.record());
            } else {
                served.set(row.ordinal());
            }
        }
        for (int ordinal = served.nextClearBit(0);
                ordinal < group.count();
                ordinal = served.nextClearBit(ordinal + 1)) {
            missingCount++;
            // A canary runs beside the allocation that it will replace.
            Allocation replaced = ordinal < group.update().canary() ? null : outgrown.get(ordinal);
            if (replaced != null) {
                accounts.stop(replaced);
            }
            if (accounts.admits(group)) {
                accounts.take(group);
                wanted.add(new Wanted(new Work(job, group, ordinal), PlacementTrial.NO_NODE, replaced));
            }
        }
    }

    /** Whether the allocation is of an earlier version, and its successor needs more than it frees, or another node. */
    private boolean isOutgrown(Allocation row, TaskGroup group) {
        if (row.origin().isOf(job) || view.node(row.nodeId()) == null) {
            return false;
        }
        int node = Objects.requireNonNull(view.node(row.nodeId())).ordinal();
        NodeAmounts need = NodeAmounts.of(group).on(node, view);
        return group.update().canary() > row.slot().ordinal()
                || !NodeAmounts.of(row.resources(), row.held()).covers(need)
                || !need.staticPorts().stream().allMatch(row.held()::hasPort)
                || !trial.feasibilityOf(new Work(job, group, 0)).meetsRequirements(node);
    }

    /** Whether an allocation of another job draws on the job's quota, or on a limit that the job needs. */
    boolean sharesAccountWith(Allocation other) {
        String quota = view.quotaOf(job.key().namespace());
        return (quota != null && quota.equals(view.quotaOf(other.slot().job().namespace())))
                || job.spec().groups().stream()
                        .anyMatch(group -> group.limits().overlaps(other.held().limits()));
    }

    int missingCount() {
        return missingCount;
    }

    /** The quota and the limits that are too small, such as {@code limit licence}. */
    SortedSet<String> lackingAccounts() {
        return accounts.lacking();
    }
}
