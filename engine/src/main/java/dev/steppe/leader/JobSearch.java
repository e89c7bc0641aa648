package dev.steppe.leader;

import dev.steppe.command.Command;
import dev.steppe.fsm.Namespaces;
import dev.steppe.fsm.NodePools;
import dev.steppe.keyvalue.Namespace;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.rollout.StagedSpec;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.JobCursor;
import dev.steppe.state.StateReads;
import java.util.Collections;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Searches one view for a job that stands in the way of a command: a job that uses a namespace or a pool which the
 * command deletes, or a running child of a periodic job that prohibits overlap. No index answers these questions, so
 * the search may read every job, and can pause between any two ({@code engine/docs/internals/bounds.md#searches}).
 * Owned by one thread.
 */
final class JobSearch {
    /** The reads of one duty cycle, which take about a millisecond. The row of a job or an allocation is one read. */
    static final int READS_MAX = 32_768;

    /** The cost in reads of looking up a job by its key. */
    private static final int LOOK_UP_READS = 8;

    private final Command command;
    private final StateReads state;
    private final JobCursor jobs;
    private final Set<String> namespaces;
    private final @Nullable String pool;
    private @Nullable Refusal refusal;
    private boolean overlaps;
    private boolean isOver;
    private int readCount;

    private JobSearch(Command command, StateReads state, JobCursor jobs) {
        this.command = command;
        this.state = state;
        this.jobs = jobs;
        namespaces = Namespaces.areDeclared(state) ? deletedNamespaces(command) : Set.of();
        pool = deletedPool(command);
    }

    /** Whether the command deletes a namespace or a pool. */
    static boolean deletes(Command command) {
        return deletedPool(command) != null || !deletedNamespaces(command).isEmpty();
    }

    /** The search that the command needs, not yet begun; null if it needs none. */
    static @Nullable JobSearch of(Command command, StateReads state) {
        if (command instanceof Command.LaunchPeriodic launch) {
            return prohibitsOverlap(launch, state)
                    ? new JobSearch(command, state, JobCursor.ofFamily(state, launch.parent()))
                    : null;
        }
        return deletes(command) ? new JobSearch(command, state, JobCursor.ofAll(state)) : null;
    }

    private static boolean prohibitsOverlap(Command.LaunchPeriodic launch, StateReads state) {
        JobVersion parent = launch.isForced() ? null : state.job(launch.parent());
        Lineage.Periodic periodic =
                parent == null ? null : parent.spec().lineage().periodic();
        return periodic != null && periodic.prohibitOverlap();
    }

    private static @Nullable String deletedPool(Command command) {
        Command own = command instanceof Command.WithKeyValues combined ? combined.command() : command;
        return own instanceof Command.DropNodePool drop ? drop.name() : null;
    }

    /** Apply refuses to delete the default namespace, whatever uses it. */
    private static Set<String> deletedNamespaces(Command command) {
        Command rows = command instanceof Command.WithKeyValues combined ? combined.rows() : command;
        if (!(rows instanceof Command.WriteKeyValues writes)) {
            return Set.of();
        }
        Set<String> names = new TreeSet<>();
        for (Command.WriteKeyValues.Write write : writes.writes()) {
            String name =
                    write.kind() == Command.WriteKeyValues.Kind.DELETE ? Namespace.TABLE.keyOf(write.key()) : null;
            if (name != null && !name.equals(Namespace.DEFAULT)) {
                names.add(name);
            }
        }
        return Collections.unmodifiableSet(names);
    }

    /** Whether this is the search for that very command. */
    @SuppressWarnings("ReferenceEquality") // An equal command that comes later needs a newer view.
    boolean isFor(Command other) {
        return command == other;
    }

    /** Reads on until the search is over or has made {@code readsMax} reads; returns how many it has made. */
    int advance(int readsMax) {
        readCount = 0;
        while (!isOver && readCount < readsMax) {
            readCount++;
            isOver = !jobs.next() || standsInTheWay();
        }
        return readCount;
    }

    /** Reads all that is left. */
    JobSearch finish() {
        while (!isOver) {
            advance(READS_MAX);
        }
        return this;
    }

    boolean isOver() {
        return isOver;
    }

    /** Why the deletion is refused, once the search is over; null if it is not. */
    @Nullable
    Refusal refusal() {
        return refusal;
    }

    /** The command with the result, once the search is over. */
    Command decided() {
        return command instanceof Command.LaunchPeriodic launch
                ? launch.withOptions(launch.options().with(Command.LaunchPeriodic.OVERLAPS, overlaps))
                : command;
    }

    private boolean standsInTheWay() {
        JobKey key = jobs.key();
        Job spec = jobs.spec();
        if (command instanceof Command.LaunchPeriodic launch) {
            overlaps = spec != null
                    && spec.lineage().parentId().equals(launch.parent().id())
                    && (isUnderWay(key) || hasAllocation(key, AllocationCursor::isOverdue));
            return overlaps;
        } else if (namespaces.contains(key.namespace()) && usesNamespace(key, spec)) {
            refusal = Namespaces.hasLiveJobs(key.namespace());
        } else if (pool != null && (usesPool(key, spec, pool) || isStagedFor(key, pool))) {
            refusal = NodePools.checkDeletion(state, pool, key);
        }
        return refusal != null;
    }

    /** Whether any part of the job runs, or will run without another submission. */
    private boolean usesNamespace(JobKey key, @Nullable Job spec) {
        return runsUntilStopped(key, spec)
                || isUnderWay(key)
                || hasAllocation(key, AllocationCursor::isShuttingDown)
                || (jobs.hasDeployments()
                        && state.deploymentsOfJob(key).stream()
                                .anyMatch(deployment -> !deployment.status().isTerminal()));
    }

    private boolean usesPool(JobKey key, @Nullable Job spec, String name) {
        return spec != null && spec.nodePool().equals(name) && (isUnderWay(key) || runsUntilStopped(key, spec));
    }

    private boolean isStagedFor(JobKey key, String name) {
        StagedSpec staged = jobs.hasDeployments() ? state.staged(key) : null;
        while (staged != null && !staged.spec().nodePool().equals(name)) {
            staged = staged.covered();
        }
        return staged != null;
    }

    /**
     * Whether the job is active even without allocations: a service may be scaled up, and a parent may get children.
     */
    private boolean runsUntilStopped(JobKey key, @Nullable Job spec) {
        return spec != null
                && (spec.lineage().isParent() || !spec.type().runsToCompletion())
                && !Objects.requireNonNull(state.job(key)).stopped();
    }

    private boolean isUnderWay(JobKey key) {
        readCount += LOOK_UP_READS + state.allocationCountOf(key);
        return state.isUnderWay(key);
    }

    private boolean hasAllocation(JobKey key, Predicate<AllocationCursor> isWanted) {
        return state.countOfJob(key, isWanted) > 0;
    }
}
