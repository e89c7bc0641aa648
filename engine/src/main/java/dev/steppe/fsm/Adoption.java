package dev.steppe.fsm;

import dev.steppe.capacity.GroupAmounts;
import dev.steppe.capacity.GroupResources;
import dev.steppe.capacity.NodeLoad;
import dev.steppe.capacity.Occupancy;
import dev.steppe.command.Command;
import dev.steppe.command.Command.AdoptJobs.Running;
import dev.steppe.command.Command.AdoptWork.Succeeded;
import dev.steppe.command.Command.AdoptWork.Work;
import dev.steppe.command.CommandOutcome;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.History;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.pipeline.Dependencies;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateReads;
import dev.steppe.state.StateTx;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Stores work that runs or has succeeded already ({@code engine/docs/embed/planning.md#adopt-running-work}). Running
 * work must fit its nodes and the region's limits; it may break its constraints, which a rebalancing repairs. An
 * instance checks one request.
 */
public final class Adoption {
    /** Completes "this region cannot … yet". */
    static final String FINISHED_ACTION = "adopt finished work";

    private static final String LISTED_TWICE = "is listed twice; list it once";
    private static final String NOT_WANTED = "is not what its job wants; correct its group or its ordinal";
    private static final Allocation.Status SUCCEEDED = Allocation.Status.of(
            Allocation.DesiredStatus.RUN, Allocation.ClientStatus.COMPLETE, Allocation.Health.UNKNOWN, "");
    private static final Allocation.Status RUNNING = Allocation.Status.of(
            Allocation.DesiredStatus.RUN, Allocation.ClientStatus.RUNNING, Allocation.Health.HEALTHY, "");

    private final StateReads state;
    private final boolean mayOverfill;
    private final Function<Job, @Nullable Refusal> policy;
    private final Set<JobKey> keys = new HashSet<>(); // look-up only
    /** The jobs checked so far that later jobs of the request may name as dependencies. */
    private final Set<JobKey> awaitable = new HashSet<>(); // look-up only

    private final Map<Integer, NodeLoad> loads = new HashMap<>(); // look-up only
    private final Map<Integer, Occupancy> occupancies = new HashMap<>(); // look-up only
    private NamedAmounts ofLimits = NamedAmounts.NONE;

    private Adoption(StateReads state, boolean mayOverfill, Function<Job, @Nullable Refusal> policy) {
        this.policy = policy;
        this.state = state;
        this.mayOverfill = mayOverfill;
    }

    static CommandOutcome apply(EntryTx entry, Command.AdoptWork command) {
        Refusal refusal = command.jobs().size() > EntryTx.IDS_MAX
                ? Refusal.of(RefusalCode.TOO_MANY_ROWS, command.jobs().size(), "jobs", EntryTx.IDS_MAX)
                : check(entry.state(), command.jobs(), /* mayOverfill= */ false, job -> null);
        if (refusal != null) {
            return entry.refused(refusal);
        }
        for (Work adopted : command.jobs()) {
            Job job = adopted.job();
            long version = entry.nextVersion(job.key());
            JobVersion row = JobRows.submittedAt(
                            JobRows.next(null, job, version, version, entry.specHash(job), entry.index()),
                            command.submitTimeMs())
                    .withStable(job.hasDeployments(), entry.index());
            entry.state().putJob(row); // The job already runs, so it awaits no dependency.
            Dependencies.adopt(entry, row);
            entry.createEvaluation(row, Evaluation.Trigger.JOB_REGISTER, 0, 0);
            store(entry.state(), row, adopted.running(), entry.term(), entry.index(), entry.nowMs());
            storeSucceeded(entry.state(), row, adopted.succeeded(), entry.term(), entry.index(), entry.nowMs());
        }
        return entry.done();
    }

    /**
     * Stores running allocations of {@code job} that have passed the checks. Their ids follow the rows of the last
     * plan, and are below the ids of the next plan.
     */
    public static void store(StateTx state, JobVersion job, List<Running> rows, long term, long index, long nowMs) {
        long sequence = lastSequence(state, term);
        Allocation.Origin origin = new Allocation.Origin(job.indexes().createIndex(), job.version(), 0);
        History history =
                History.NONE.toBuilder().createTimeMs(nowMs).modifyTimeMs(nowMs).build();
        for (Running row : rows) {
            Node node = Objects.requireNonNull(state.node(row.nodeId())).node();
            TaskGroup group = job.spec().group(row.group()).orElseThrow();
            state.putAllocation(new Allocation(
                    new AllocationId(term, ++sequence),
                    new Allocation.Slot(job.key(), group.name(), row.ordinal()),
                    node.id(),
                    origin,
                    GroupResources.of(group).on(node),
                    null,
                    0,
                    RUNNING,
                    index,
                    index,
                    row.held(),
                    history));
        }
        state.putPlacementIndex(job.key(), index);
    }

    /**
     * Stores allocations of {@code job} that have already succeeded, with ids as in {@link #store}. They hold no
     * resources.
     */
    public static void storeSucceeded(
            StateTx state, JobVersion job, List<Succeeded> rows, long term, long index, long nowMs) {
        long sequence = lastSequence(state, term);
        Allocation.Origin origin = new Allocation.Origin(job.indexes().createIndex(), job.version(), 0);
        History history = History.NONE.toBuilder()
                .createTimeMs(nowMs)
                .modifyTimeMs(nowMs)
                .tasks(new History.Tasks(nowMs, true, 0))
                .build();
        for (Succeeded row : rows) {
            TaskGroup group = job.spec().group(row.group()).orElseThrow();
            state.putEndedAllocation(new Allocation(
                    new AllocationId(term, ++sequence),
                    new Allocation.Slot(job.key(), group.name(), row.ordinal()),
                    row.nodeId(),
                    origin,
                    group.resources(),
                    null,
                    0,
                    SUCCEEDED,
                    index,
                    index,
                    Held.NONE,
                    history));
        }
    }

    private static long lastSequence(StateTx state, long term) {
        AllocationId last = state.lastAllocationId();
        return last == null || last.term() < term ? 0 : last.sequence();
    }

    /** Why the jobs cannot all be adopted; null if they can. See {@link JobPolicy#checkAdoption}. */
    static @Nullable Refusal check(
            StateReads state, List<Work> jobs, boolean mayOverfill, Function<Job, @Nullable Refusal> policy) {
        Adoption adoption = new Adoption(state, mayOverfill, policy);
        for (Work job : jobs) {
            Refusal refusal = adoption.ofJob(job.job());
            refusal = refusal == null ? adoption.ofRows(job) : refusal;
            if (refusal != null) {
                return refusal;
            }
        }
        NamedAmounts free = RegionLimits.freeFor(adoption.ofLimits, state);
        String name = free.firstShortOf(adoption.ofLimits);
        return name == null
                ? null
                : refusal("the running work holds " + adoption.ofLimits.get(name) + " of the limit " + name
                        + ", of which " + Math.max(0, free.get(name)) + " are free; raise the limit");
    }

    private @Nullable Refusal ofJob(Job job) {
        JobKey key = job.key();
        if (!keys.add(key) || state.job(key) != null || state.staged(key) != null || state.isUnderWay(key)) {
            return refusal(
                    "job " + key + " exists already; adopt all of its running work at once, before submitting it");
        } else if (job.lineage().isParent() || job.multiregion() != null) {
            return refusal(
                    "job " + key + " is periodic, parameterized or of several regions; only other jobs can be adopted");
        }
        Refusal refusal = policy.apply(job);
        refusal = refusal != null ? refusal : Admission.check(state, job, Admission.Request.ADOPT);
        refusal = refusal != null ? refusal : JobReferences.check(state, job, awaitable);
        if (job.type().runsToCompletion() && state.follows(ApplyRule.ADOPTS_FINISHED_WORK)) {
            awaitable.add(key);
        }
        return refusal;
    }

    private @Nullable Refusal ofRows(Work work) {
        if (!work.succeeded().isEmpty() && !state.follows(ApplyRule.ADOPTS_FINISHED_WORK)) {
            return Refusal.of(RefusalCode.LEVEL_TOO_LOW, FINISHED_ACTION);
        }
        Job job = work.job();
        Set<List<Object>> names = new HashSet<>(); // look-up only
        for (Running row : work.running()) {
            boolean isNew = names.add(nameOf(job, row.group(), row.ordinal(), row.nodeId()));
            String violation = isNew ? ofRow(job, row) : LISTED_TWICE;
            if (violation != null) {
                return refusal(new Allocation.Slot(job.key(), row.group(), row.ordinal()).name() + " " + violation);
            }
        }
        for (Succeeded row : work.succeeded()) {
            boolean isNew = names.add(nameOf(job, row.group(), row.ordinal(), row.nodeId()));
            String violation = isNew ? ofRow(job, row) : LISTED_TWICE;
            if (violation != null) {
                return refusal(new Allocation.Slot(job.key(), row.group(), row.ordinal()).name() + " " + violation);
            }
        }
        return null;
    }

    private static List<Object> nameOf(Job job, String group, int ordinal, String nodeId) {
        return List.of(group, ordinal, job.type().isOnEveryNode() ? nodeId : "");
    }

    private static @Nullable String ofRow(Job job, Succeeded row) {
        TaskGroup group = job.group(row.group()).orElse(null);
        if (!job.type().runsToCompletion()) {
            return "is of a " + job.type().text() + " job, which does not run to an end; leave the work out";
        } else if (group == null || row.ordinal() < 0 || row.ordinal() >= group.count()) {
            return NOT_WANTED;
        }
        return row.nodeId().isEmpty() || row.nodeId().length() > CommandRules.NAME_MAX_CHARS
                ? "needs the id of the node on which it ran, in 1 to " + CommandRules.NAME_MAX_CHARS + " characters"
                : null;
    }

    private @Nullable String ofRow(Job job, Running row) {
        TaskGroup group = job.group(row.group()).orElse(null);
        NodeRow node = state.node(row.nodeId());
        Held held = row.held();
        if (group == null
                || row.ordinal() < 0
                || row.ordinal() >= group.count()
                || !GroupAmounts.areHeld(held, group, state.follows(ApplyRule.AMOUNTS_FOLLOW_PHASES))) {
            return NOT_WANTED;
        } else if (node == null) {
            return "runs on node " + row.nodeId() + ", which is unknown; add the node, or leave the work out";
        }
        ofLimits = ofLimits.plus(held.limits());
        NodeLoad load = loads.computeIfAbsent(node.ordinal(), this::loadOf);
        String lack = mayOverfill
                ? load.lackOfInstances(held)
                : load.take(GroupResources.of(group).on(node.node()), held);
        if (lack == null && held.hasParts()) {
            Occupancy taken = occupancies.computeIfAbsent(
                    node.ordinal(),
                    ordinal ->
                            Occupancy.of(node.node(), state.liveAllocationsOn(ordinal), state.shuttingDownOn(ordinal)));
            String conflict = taken.conflict(held);
            lack = conflict == null ? null : conflict + " is not free";
            taken.take(held);
        }
        return lack == null ? null : misfit(row.nodeId(), lack);
    }

    /** The message that follows the name of a running allocation that does not fit its node. */
    public static String misfit(String nodeId, String lack) {
        return "does not fit on node " + nodeId + ": " + lack + "; correct the node or the job, or leave the work out";
    }

    private NodeLoad loadOf(int ordinal) {
        NodeLoad load = new NodeLoad(state.nodeAt(ordinal).node());
        for (AllocationCursor live = state.liveCursorOn(ordinal); live.next(); ) {
            load.add(live.resources(), live.held());
        }
        return load;
    }

    private static Refusal refusal(String violation) {
        return Refusal.of(RefusalCode.NOT_ADOPTABLE, violation);
    }
}
