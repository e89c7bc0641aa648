package dev.steppe.command;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import dev.steppe.base.Internal;
import dev.steppe.base.Invariant;
import dev.steppe.base.Required;
import dev.steppe.model.config.NodePool;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.field.Field;
import dev.steppe.model.field.FieldSet;
import dev.steppe.model.field.FieldType;
import dev.steppe.model.field.Fields;
import dev.steppe.model.job.FieldTypes;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Waiting;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.model.retention.Cutoffs;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.RolloutVerb;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.model.volume.Volume;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** One entry of a region's log, as the state machine ({@code fsm}) applies it. */
public sealed interface Command {
    /** A check index that matches any state. */
    long ANY_INDEX = -1;

    /** The condition of a key-value write that holds if the key exists. Below level 3 it never holds. */
    long IF_EXISTS = -2;

    /**
     * The tagged fields at the end of the command. A command gets options with a component {@code Fields options}, and
     * by overriding {@link #optionSet} and {@link #withOptions}; its bytes and its level then follow from these.
     */
    @Internal
    default Fields options() {
        return Fields.NONE;
    }

    /** The declarations of the {@link #options}; null if the command has none. */
    @Internal
    default @Nullable FieldSet optionSet() {
        return null;
    }

    /** A copy of the command with other {@link #options}. */
    @Internal
    default Command withOptions(Fields options) {
        throw Invariant.broken(
                "options were set on a command type that has none", getClass().getSimpleName());
    }

    /** The first field of the command or its items that a region at {@code level} does not accept; null if none. */
    @Internal
    default @Nullable Field<?> firstFieldAbove(int level) {
        return options().firstAbove(level);
    }

    /** A command that any client may propose: those of job owners and of the clients of nodes. */
    sealed interface OfClient extends Command {}

    /** A command of operators, which only the server's own process may propose. */
    sealed interface OfOperator extends Command {}

    /** A command that can be part of {@link WithKeyValues}. */
    sealed interface Combinable extends Command {}

    /** Registers nodes, or changes them. A known id keeps its ordinal and becomes ready. */
    record RegisterNodes(List<Node> nodes, @JsonIgnore Fields options) implements OfClient {
        /** The declarations of the options. */
        public static final FieldSet FIELDS = DecisionFields.OF_REGISTRATIONS;

        /** Without options. */
        @JsonCreator
        public RegisterNodes(@JsonProperty("nodes") List<Node> nodes) {
            this(nodes, Fields.NONE);
        }

        /** Takes an ordered copy. */
        public RegisterNodes {
            nodes = Required.list("RegisterNodes.nodes", nodes);
            Required.value("RegisterNodes.options", options);
        }

        @Override
        public FieldSet optionSet() {
            return FIELDS;
        }

        @Override
        public RegisterNodes withOptions(Fields changed) {
            return new RegisterNodes(nodes, changed);
        }
    }

    /** Removes a node in any status, unless it has live allocations or registered volumes. */
    record PurgeNode(String nodeId) implements OfOperator {
        /** Refuses null. */
        public PurgeNode {
            Required.value("PurgeNode.nodeId", nodeId);
        }
    }

    /** Sets the status of nodes; also creates evaluations for the jobs on them. */
    record SetNodeStatus(List<String> nodeIds, NodeStatus status) implements OfOperator {
        /** Takes an ordered copy. */
        public SetNodeStatus {
            Required.value("SetNodeStatus.status", status);
            nodeIds = Required.list("SetNodeStatus.nodeIds", nodeIds);
        }
    }

    /**
     * Submits jobs of one region, each as if alone, in this order. An unchanged spec creates no new version, but still
     * an evaluation.
     *
     * @param isBatch whether the leader has collected requests, so that they cost one entry; the outcome is then
     *     {@link CommandOutcome.JobsRegistered}. A batch has no job twice, because both would have the same indexes. A
     *     request has one job.
     */
    @Internal
    record Submit(List<Submission> items, boolean isBatch) implements OfOperator {
        /** Takes an ordered copy. */
        public Submit {
            items = Required.list("Submit.items", items);
            if (!isBatch && items.size() != 1) {
                throw new IllegalArgumentException("a request submits one job, not " + items.size());
            }
        }

        /** A batch of these jobs. */
        public Submit(List<Submission> items) {
            this(items, true);
        }

        /** Submits one job. */
        public Submit(Submission item) {
            this(List.of(item), false);
        }

        /** Submits one job without optional fields; see {@link Submission}. */
        public Submit(Job job, long checkIndex, long submitTimeMs) {
            this(new Submission(job, checkIndex, submitTimeMs));
        }

        @Override
        public @Nullable Field<?> firstFieldAbove(int level) {
            Field<?> field = null;
            for (int i = 0; field == null && i < items.size(); i++) {
                field = items.get(i).fields().firstAbove(level);
            }
            return field;
        }
    }

    /** Stops a job. The evaluation that this creates stops its allocations. */
    record StopJob(JobKey job) implements OfClient {
        /** Refuses null. */
        public StopJob {
            Required.value("StopJob.job", job);
        }
    }

    /** {@link StopJob} for several jobs, in this order. The leader collects them, so that they cost one entry. */
    record StopJobs(List<JobKey> jobs) implements Command {
        /** Takes an ordered copy. */
        public StopJobs {
            jobs = Required.list("StopJobs.jobs", jobs);
        }
    }

    /**
     * {@link StopJob} or {@link PurgeJob} with options.
     *
     * @param evalPriority the priority of the evaluation; 0 = the job's
     * @param noShutdownDelay whether the clients stop its tasks without their shutdown delays
     */
    record DeregisterJob(JobKey job, boolean purge, int evalPriority, boolean noShutdownDelay)
            implements OfClient, Combinable {
        /** Refuses null. */
        public DeregisterJob {
            Required.value("DeregisterJob.job", job);
        }
    }

    /**
     * Stops a job of several regions for another region, unless it has a version that was submitted after the stop.
     *
     * @param version the highest version that the requesting region knew, or {@link #ANY_VERSION}
     * @param timeMs wall clock of the stop; not before the submission of any version that the region knew
     */
    record StopGlobally(DeregisterJob stop, long version, long timeMs, String fromRegion) implements Command {
        /** The version if the requesting region did not have the job. */
        public static final long ANY_VERSION = Long.MAX_VALUE;
    }

    /** Creates evaluations for tasks of the leader. Jobs that do not exist are skipped. */
    record CreateEvaluations(List<Asked> asked) implements Command {
        /** Takes an ordered copy. */
        public CreateEvaluations {
            asked = List.copyOf(asked);
        }

        /** One evaluation to create, see {@link Evaluation}. */
        public record Asked(JobKey job, Evaluation.Trigger trigger, long waitUntilMs, long deploymentId) {}
    }

    /**
     * Plans of one applier, in the order in which it received them.
     *
     * @param term the applier's; the whole command is refused unless this is the term of the entry
     */
    record CommitPlans(long term, List<Numbered> plans) implements Command {
        /** Takes an ordered copy. */
        public CommitPlans {
            plans = plans instanceof PlanColumns ? plans : List.copyOf(plans);
        }

        /** A plan and its sequence number within the term, from 1, strictly increasing. */
        public record Numbered(long sequence, Plan plan) {}
    }

    /**
     * The results of planned evaluations.
     *
     * @param term the leader's; the whole command is refused unless this is the term of the entry
     */
    record ConcludeEvaluations(long term, List<Conclusion> conclusions) implements Command {
        /** Takes an ordered copy. */
        public ConcludeEvaluations {
            conclusions = List.copyOf(conclusions);
        }

        /**
         * The result of one evaluation; skipped if the evaluation is already terminal.
         *
         * @param snapshotIndex index of the view that the planner used
         * @param waiting which evaluations are blocked from now on, and on what
         */
        public record Conclusion(
                long evalId,
                Evaluation.Status status,
                long snapshotIndex,
                List<GroupFailure> failures,
                Waiting waiting) {
            /**
             * A conclusion that creates no blocked evaluation. If its status is BLOCKED, the evaluation itself waits
             * for any change.
             */
            public Conclusion(long evalId, Evaluation.Status status, long snapshotIndex, List<GroupFailure> failures) {
                this(evalId, status, snapshotIndex, failures, Waiting.NONE);
            }

            /** Takes an ordered copy. */
            public Conclusion {
                failures = List.copyOf(failures);
            }
        }
    }

    /**
     * What the clients of nodes report, in this order.
     *
     * @param isBatch whether the leader has collected requests, so that they cost one entry. A request has one node.
     */
    @Internal
    record Report(List<NodeReport> nodes, boolean isBatch, Fields fields) implements OfClient {
        public static final FieldSet FIELDS = DecisionFields.OF_REPORTS;

        /** Takes an ordered copy. */
        public Report {
            nodes = Required.list("Report.nodes", nodes);
            Required.value("Report.fields", fields);
            if (!isBatch && nodes.size() != 1) {
                throw new IllegalArgumentException("a request reports for one node, not for " + nodes.size());
            }
        }

        /** The collected requests of these nodes. */
        public static Report batch(List<NodeReport> nodes) {
            return new Report(nodes, true, Fields.NONE);
        }

        /** The request of one node. */
        public static Report of(NodeReport report) {
            return new Report(List.of(report), false, Fields.NONE);
        }

        /** The request of one node. */
        public static Report of(String nodeId, List<ReportItem> items) {
            return of(new NodeReport(nodeId, items));
        }

        /**
         * The report for readers at {@code level}. Below level 5, the statuses lack the flag that marks a replica as
         * failing.
         */
        public Report readableAt(int level) {
            if (level >= ReportItem.FAILING.level() || !has(ReportItem.FAILING)) {
                return this;
            }
            List<NodeReport> plain = nodes.stream()
                    .map(node -> new NodeReport(
                            node.nodeId(),
                            node.items().stream()
                                    .map(item -> item.withFailing(false))
                                    .toList()))
                    .toList();
            return new Report(plain, isBatch, fields);
        }

        /** Whether any item has this field of {@link ReportItem}. */
        public boolean has(Field<?> field) {
            for (int i = 0; i < nodes.size(); i++) {
                if (nodes.get(i).has(field)) {
                    return true;
                }
            }
            return false;
        }

        @Override
        public @Nullable Field<?> firstFieldAbove(int level) {
            Field<?> field = fields.firstAbove(level);
            for (int i = 0; field == null && i < nodes.size(); i++) {
                field = nodes.get(i).firstAbove(level);
            }
            return field;
        }
    }

    /**
     * Fails a deployment, and reverts the job in the same entry if its update block says so; see
     * {@code engine/docs/jobs/rollouts.md}, Rollback.
     *
     * @param detail which allocation, group or region; part of the description
     */
    record FailDeployment(long deploymentId, StatusReason reason, String detail) implements Command {}

    /**
     * Restarts the stall time of a rollout in this region, as another region made progress; see
     * {@code engine/docs/jobs/rollouts.md}, Stall time.
     */
    record RefreshStall(String rolloutId, JobKey job) implements Command {}

    /**
     * Registers a version of a multi-region job without starting it.
     *
     * @param spec the region's interpolated copy
     * @param version must be above every version in this region
     * @param checkIndex the index that Probe returned for this region; refused if it has changed since
     */
    record StageJob(
            Job spec,
            long version,
            long checkIndex,
            RolloutMembership membership,
            long submitTimeMs,
            @JsonIgnore Fields options)
            implements Combinable {
        /** The declarations of the options. */
        public static final FieldSet FIELDS = new FieldSet("a staged job");

        /** The source of the job, as in {@link Submission#SOURCE}. */
        public static final Field<Opaque> SOURCE = FIELDS.declare(1, FieldTypes.OPAQUE, Opaque.NONE, 2, "do that");

        /** Whether the rollout follows the strategy of {@code membership}, and not that of {@code spec}. */
        public static final Field<Boolean> OWN_STRATEGY =
                FIELDS.declare(2, FieldType.FLAG, false, 5, "depart from the strategy of a job");

        /** Keeps only the parts of the membership that {@code spec} does not determine. */
        public StageJob {
            membership = membership.toBasic();
        }

        /** Without options. */
        @JsonCreator
        public StageJob(
                @JsonProperty("spec") Job spec,
                @JsonProperty("version") long version,
                @JsonProperty("checkIndex") long checkIndex,
                @JsonProperty("membership") RolloutMembership membership,
                @JsonProperty("submitTimeMs") long submitTimeMs) {
            this(spec, version, checkIndex, membership, submitTimeMs, Fields.NONE);
        }

        public Opaque source() {
            return options.get(SOURCE);
        }

        public StageJob withSource(Opaque source) {
            return withOptions(options.with(SOURCE, source));
        }

        @Override
        public FieldSet optionSet() {
            return FIELDS;
        }

        @Override
        public StageJob withOptions(Fields changed) {
            return new StageJob(spec, version, checkIndex, membership, submitTimeMs, changed);
        }
    }

    /**
     * Changes the deployment of a rollout, requested by a region or an operator. Nothing changes unless
     * {@code rolloutId} and {@code version} are those of the deployment in this region.
     *
     * @param reason for FAIL, CANCEL and UNSTAGE; else NONE
     * @param fromRegion the requesting region
     */
    record MoveRollout(
            RolloutVerb verb, String rolloutId, JobKey job, long version, StatusReason reason, String fromRegion)
            implements Command {}

    /**
     * Sets whether nodes accept new allocations; nodes that become ready add capacity for blocked evaluations. DRAINING
     * begins a drain without a deadline, any other eligibility ends one.
     */
    record SetEligibility(List<String> nodeIds, NodeRow.Eligibility eligibility) implements OfOperator {
        /** Takes an ordered copy. */
        public SetEligibility {
            Required.value("SetEligibility.eligibility", eligibility);
            nodeIds = Required.list("SetEligibility.nodeIds", nodeIds);
        }
    }

    /** Sets the eligibility of nodes, which ends their drains, and adds {@code meta} to that of their last drain. */
    record CancelDrain(SetEligibility eligibility, SortedMap<String, String> meta) implements OfOperator {
        /** Takes an ordered copy. */
        public CancelDrain {
            Required.value("CancelDrain.eligibility", eligibility);
            meta = Required.map("CancelDrain.meta", meta);
        }
    }

    /** Begins to drain nodes. Nodes that are being drained get the new options. */
    record DrainNodes(List<String> nodeIds, DrainSpec spec) implements OfOperator {
        /** Takes an ordered copy. */
        public DrainNodes {
            nodeIds = Required.list("DrainNodes.nodeIds", nodeIds);
            Required.value("DrainNodes.spec", spec);
        }
    }

    /**
     * Ends the drains of nodes that are empty, which stay ineligible. Skips a node that still has live allocations
     * which have to leave.
     */
    record FinishDrain(List<String> nodeIds) implements Command {
        /** Takes an ordered copy. */
        public FinishDrain {
            nodeIds = Required.list("FinishDrain.nodeIds", nodeIds);
        }
    }

    /**
     * Stops a job and removes its record.
     *
     * @param priority the priority of the evaluation; 0 = the job's
     */
    record PurgeJob(JobKey job, int priority) implements OfClient {
        /** Refuses null. */
        public PurgeJob {
            Required.value("PurgeJob.job", job);
        }
    }

    /**
     * Changes the count of one group of the current version, which creates a new version.
     *
     * @param checkIndex as for a {@link Submission}
     */
    record ScaleGroup(
            JobKey job,
            String group,
            int count,
            long checkIndex,
            long submitTimeMs,
            @JsonIgnore Fields options) implements OfClient {
        /** The declarations of the options. */
        public static final FieldSet FIELDS = new FieldSet("a scaling");

        /** An encoded event, which is added to the job's scaling history if the scaling is accepted. */
        public static final Field<Opaque> EVENT = FIELDS.declare(1, FieldTypes.OPAQUE, Opaque.NONE, 2, "do that");

        /** Refuses null. */
        public ScaleGroup {
            Required.value("ScaleGroup.job", job);
            Required.value("ScaleGroup.group", group);
            Required.value("ScaleGroup.options", options);
        }

        /** Without options. */
        @JsonCreator
        public ScaleGroup(
                @JsonProperty("job") JobKey job,
                @JsonProperty("group") String group,
                @JsonProperty("count") int count,
                @JsonProperty("checkIndex") long checkIndex,
                @JsonProperty("submitTimeMs") long submitTimeMs) {
            this(job, group, count, checkIndex, submitTimeMs, Fields.NONE);
        }

        public Opaque event() {
            return options.get(EVENT);
        }

        public ScaleGroup withEvent(Opaque event) {
            return withOptions(options.with(EVENT, event));
        }

        @Override
        public FieldSet optionSet() {
            return FIELDS;
        }

        @Override
        public ScaleGroup withOptions(Fields changed) {
            return new ScaleGroup(job, group, count, checkIndex, submitTimeMs, changed);
        }
    }

    /** Submits the spec of an earlier version as a new version. */
    record RevertJob(JobKey job, long version, long checkIndex, long submitTimeMs) implements OfClient {
        /** Refuses null. */
        public RevertJob {
            Required.value("RevertJob.job", job);
        }
    }

    /** Keeps a version under a name, whatever comes after it; an empty tag removes the name. */
    record TagVersion(JobKey job, long version, String tag) implements OfClient, Combinable {
        /** Refuses null. */
        public TagVersion {
            Required.value("TagVersion.job", job);
            Required.value("TagVersion.tag", tag);
        }
    }

    /**
     * Sets whether a failed deployment may roll back to this version. Otherwise only the version's own deployment
     * decides that.
     */
    record MarkVersion(JobKey job, long version, boolean stable) implements OfClient {
        /** Refuses null. */
        public MarkVersion {
            Required.value("MarkVersion.job", job);
        }
    }

    /** Evaluates a job now; {@code forceReschedule} replaces every failed allocation that has no replacement yet. */
    record EvaluateJob(JobKey job, boolean forceReschedule) implements OfClient {
        /** Refuses null. */
        public EvaluateJob {
            Required.value("EvaluateJob.job", job);
        }
    }

    /**
     * Starts children of parameterized jobs, each as if alone, in this order.
     *
     * @param isBatch as for {@link Submit}; each child of a batch has a name
     */
    @Internal
    record Dispatch(List<ChildRequest> items, boolean isBatch) implements OfClient {
        /** Takes an ordered copy. */
        public Dispatch {
            items = Required.list("Dispatch.items", items);
            if (!isBatch && items.size() != 1) {
                throw new IllegalArgumentException("a request dispatches one job, not " + items.size());
            }
        }

        /** A batch of these children. */
        public Dispatch(List<ChildRequest> items) {
            this(items, true);
        }

        /** Starts one child. */
        public Dispatch(ChildRequest item) {
            this(List.of(item), false);
        }

        /** Starts one child without optional fields; see {@link ChildRequest}. */
        public Dispatch(JobKey parent, SortedMap<String, String> meta, Opaque payload, long submitTimeMs) {
            this(new ChildRequest(parent, meta, payload, submitTimeMs));
        }

        @Override
        public @Nullable Field<?> firstFieldAbove(int level) {
            Field<?> field = null;
            for (int i = 0; field == null && i < items.size(); i++) {
                field = items.get(i).fields().firstAbove(level);
            }
            return field;
        }
    }

    /** Starts the child of a periodic job for one launch time, Unix milliseconds; skipped if that child exists. */
    record LaunchPeriodic(
            JobKey parent, long launchTimeMs, @JsonIgnore Fields options) implements OfOperator {
        /** The declarations of the options. */
        public static final FieldSet FIELDS = new FieldSet("a launch");

        /** Starts the child even if the job prohibits overlap; a child of the same second is submitted again. */
        public static final Field<Boolean> FORCED = FIELDS.declare(1, FieldType.FLAG, false, 3, "do that");

        /**
         * Whether the leader has found a running child of a job that prohibits overlap; if so, the launch is skipped.
         */
        public static final Field<Boolean> OVERLAPS =
                FIELDS.declare(2, FieldType.FLAG, false, Field.TAGGED_LEVEL, DecisionFields.ACTION);

        /** Without options. */
        @JsonCreator
        public LaunchPeriodic(@JsonProperty("parent") JobKey parent, @JsonProperty("launchTimeMs") long launchTimeMs) {
            this(parent, launchTimeMs, Fields.NONE);
        }

        /** The key of the child: {@code PARENT/periodic-SECONDS}. */
        public JobKey child() {
            return new JobKey(parent.namespace(), parent.id() + "/periodic-" + launchTimeMs / 1_000);
        }

        @JsonIgnore
        public boolean isForced() {
            return options.get(FORCED);
        }

        public LaunchPeriodic forced() {
            return withOptions(options.with(FORCED, true));
        }

        @Override
        public FieldSet optionSet() {
            return FIELDS;
        }

        @Override
        public LaunchPeriodic withOptions(Fields changed) {
            return new LaunchPeriodic(parent, launchTimeMs, changed);
        }
    }

    /** Marks allocations for a transition, and creates one evaluation for each of their jobs. */
    record MarkAllocations(List<AllocationId> ids, History.Transition transition, Evaluation.Trigger trigger)
            implements OfOperator {
        /** Takes an ordered copy. */
        public MarkAllocations {
            Required.value("MarkAllocations.transition", transition);
            Required.value("MarkAllocations.trigger", trigger);
            ids = Required.list("MarkAllocations.ids", ids);
        }
    }

    /** Stops the named allocations that have run beyond their time limits. */
    @Internal
    record TimeOutAllocations(List<AllocationId> ids) implements Command {
        /** Takes an ordered copy. */
        public TimeOutAllocations {
            ids = List.copyOf(ids);
        }
    }

    /** Promotes the canaries of these groups (empty = all), which must be healthy; the old version is then replaced. */
    record PromoteDeployment(long deploymentId, List<String> groups) implements OfClient {
        /** Takes an ordered copy. */
        public PromoteDeployment {
            groups = Required.list("PromoteDeployment.groups", groups);
        }
    }

    /** Pauses or resumes a deployment. */
    record PauseDeployment(long deploymentId, boolean paused) implements OfClient {}

    /**
     * Removes rows that nothing depends on any more. From level 5 on, the fields carry the leader's decision, and a row
     * stays if a later write has overtaken that decision; below level 5, apply checks each row again. The entry records
     * its time, so that later entries can compute the age of rows.
     *
     * @param cutoffs which rows count as old; from level 5 on, they only tell readers of the log why the rows went
     * @param jobs removed with all of their versions
     */
    record Collect(
            Cutoffs cutoffs,
            List<JobKey> jobs,
            List<AllocationId> allocations,
            List<Long> evaluations,
            List<Long> deployments,
            List<String> nodes,
            @JsonIgnore Fields fields)
            implements Command {
        public static final FieldSet FIELDS = DecisionFields.OF_COLLECTIONS;

        /** A collection without the leader's decision. */
        @JsonCreator
        public Collect(
                @JsonProperty("cutoffs") Cutoffs cutoffs,
                @JsonProperty("jobs") List<JobKey> jobs,
                @JsonProperty("allocations") List<AllocationId> allocations,
                @JsonProperty("evaluations") List<Long> evaluations,
                @JsonProperty("deployments") List<Long> deployments,
                @JsonProperty("nodes") List<String> nodes) {
            this(cutoffs, jobs, allocations, evaluations, deployments, nodes, Fields.NONE);
        }

        /**
         * This collection as the leader's decision.
         *
         * @param viewIndex see {@link DecisionFields#COLLECT_VIEW_INDEX}
         * @param silent the named allocations that are not removed, but {@linkplain DecisionFields#SILENT ended}
         */
        public Collect decidedAt(long viewIndex, List<AllocationId> silent) {
            Set<AllocationId> ended = new HashSet<>(silent); // look-up only
            List<AllocationId> removed =
                    allocations.stream().filter(id -> !ended.contains(id)).toList();
            Fields decision = fields.with(DecisionFields.COLLECT_VIEW_INDEX, viewIndex)
                    .with(DecisionFields.SILENT, List.copyOf(silent));
            return new Collect(cutoffs, jobs, removed, evaluations, deployments, nodes, decision);
        }

        /** Takes ordered copies. */
        public Collect {
            jobs = List.copyOf(jobs);
            allocations = List.copyOf(allocations);
            evaluations = List.copyOf(evaluations);
            deployments = List.copyOf(deployments);
            nodes = List.copyOf(nodes);
        }
    }

    /** Sets how the region schedules. */
    record SetSchedulerConfig(SchedulerConfig config) implements OfOperator, Combinable {
        /** Refuses null. */
        public SetSchedulerConfig {
            Required.value("SetSchedulerConfig.config", config);
        }
    }

    /**
     * From the next entry on, entries are applied by the rules of {@code level} (
     * {@link dev.steppe.model.config.ApplyRule}). Without effect if the state is at that level or above. The leader
     * proposes it once every server of the region runs a build that knows the level.
     */
    record RaiseLevel(int level) implements Command {}

    /**
     * Begins an {@linkplain dev.steppe.model.time.Epoch epoch} with this entry. Changes no row.
     *
     * @param originMs Unix milliseconds that correspond to log time 0, by the leader's wall clock
     * @param salt random
     */
    record BeginEpoch(long originMs, long salt) implements Command {}

    /**
     * Stores a chunk of a state image for {@link RestoreSnapshot}. Chunk 0 discards every other upload.
     *
     * @param uploadId random, and equal for all chunks of the image
     * @param number from 0, without gaps
     */
    record StageSnapshot(long uploadId, int number, Opaque chunk) implements OfOperator {
        /** The prefix of the keys under which the chunks are stored until the restore. */
        public static final String KEY_PREFIX = "snapshot-upload/";
    }

    /**
     * Replaces the whole state by the image of an upload. The outcome has the index at which the region continues.
     *
     * @param minIndex the region continues above this index, its own, and that of the image
     */
    record RestoreSnapshot(long uploadId, int chunkCount, long minIndex) implements OfOperator {}

    /** Creates or changes a node pool. */
    record PutNodePool(NodePool pool) implements OfOperator, Combinable {
        /** Refuses null. */
        public PutNodePool {
            Required.value("PutNodePool.pool", pool);
        }
    }

    /**
     * Removes a node pool; refused while a node is in it or a job that names it is under way. Pools that nodes are in
     * exist without being stored.
     */
    record DropNodePool(String name) implements OfOperator, Combinable {
        /** Refuses null. */
        public DropNodePool {
            Required.value("DropNodePool.name", name);
        }
    }

    /** Registers or changes a volume. */
    record PutVolume(Volume volume) implements OfOperator, Combinable {
        /** Refuses null. */
        public PutVolume {
            Required.value("PutVolume.volume", volume);
        }
    }

    /** Removes a volume; refused while it is claimed. */
    record DropVolume(String namespace, String id) implements OfOperator, Combinable {
        /** Refuses null. */
        public DropVolume {
            Required.value("DropVolume.namespace", namespace);
            Required.value("DropVolume.id", id);
        }
    }

    /**
     * Applies a command together with key-value rows, all or nothing: the conditions of the writes are checked first,
     * and the rows are written only if the command is accepted.
     */
    record WithKeyValues(Combinable command, WriteKeyValues rows) implements OfOperator {
        /** Refuses null. */
        public WithKeyValues {
            Required.value("WithKeyValues.command", command);
            Required.value("WithKeyValues.rows", rows);
            command = command instanceof ReleasedForm released ? (Combinable) released.current() : command;
        }

        /** The options of its command. */
        @Override
        public Fields options() {
            return command.options();
        }

        @Override
        public @Nullable FieldSet optionSet() {
            return command.optionSet();
        }

        @Override
        public WithKeyValues withOptions(Fields changed) {
            return new WithKeyValues((Combinable) command.withOptions(changed), rows);
        }
    }

    /** Adds an encoded event to the scaling history of a group, and scales nothing. */
    @Internal
    record RecordScalingEvent(JobKey job, String group, Opaque event) implements OfOperator {}

    /**
     * Changes a variable or its lock, unless its index or the lock of another holder conflicts. The {@link EntryEffect}
     * has both rows, and reports a conflict.
     *
     * @param key the stored key of the variable
     * @param value encrypted; empty if the operation stores none
     * @param ifIndex {@link #ANY_INDEX}, 0 = the variable must not exist, else its modify index must be this
     * @param holderId the lock that the sender claims to hold; empty = none
     * @param newLock the encoded lock that an acquisition creates; otherwise empty
     */
    @Internal
    record ChangeVariable(String key, Operation operation, Opaque value, long ifIndex, String holderId, Opaque newLock)
            implements OfOperator {
        /** What happens to the variable and its lock. */
        @Internal
        public enum Operation {
            /** Stores the value. */
            PUT,
            /** Removes variable and lock. */
            DELETE,
            /** Acquires or renews the lock, and stores the value only if the variable is missing. */
            ACQUIRE,
            /** Acquires or renews the lock, and stores the value. */
            ACQUIRE_AND_PUT,
            /** Renews the sender's lock. */
            RENEW,
            /** Removes the sender's lock. */
            RELEASE
        }
    }

    /**
     * From this entry on a namespace exists only with a row, and apply enforces its rules. Namespaces that are in use
     * get a row. Without effect the second time.
     */
    record DeclareNamespaces() implements Command {}

    /**
     * Writes to the key-value table, all rows or none: nothing changes if the condition of any write does not hold, and
     * {@link CommandOutcome.ConditionFailed} names the first of them.
     *
     * @param writes each has a different key
     */
    record WriteKeyValues(List<Write> writes) implements OfOperator {
        /** Takes an ordered copy. */
        public WriteKeyValues {
            writes = Required.list("WriteKeyValues.writes", writes);
        }

        /** Which key cannot be written, and why; empty if all can be. */
        public String refusal() {
            Set<String> keys = new HashSet<>(); // look-up only, never iterated
            for (Write write : writes) {
                String refusal = KeyValue.refusal(write.key());
                if (!refusal.isEmpty()) {
                    return refusal;
                }
                if (!keys.add(write.key())) {
                    return "key " + write.key() + " is written twice in one request; write it once";
                }
            }
            return "";
        }

        /** What happens to a key. */
        public enum Kind {
            /** Stores the value. */
            PUT,
            /** Removes the key; does nothing if it does not exist. */
            DELETE,
            /** Changes nothing, and only states a condition. */
            CHECK
        }

        /**
         * A write of one key.
         *
         * @param key see {@link KeyValue#refusal}
         * @param value empty unless the kind is PUT
         * @param ifIndex {@link #ANY_INDEX}, {@link #IF_EXISTS}, 0 = the key must not exist, else its modify index must
         *     be this
         */
        public record Write(String key, Kind kind, Opaque value, long ifIndex) {
            /** Refuses null. */
            public Write {
                Required.value("Write.key", key);
                Required.value("Write.kind", kind);
                Required.value("Write.value", value);
            }

            public static Write put(String key, Opaque value, long ifIndex) {
                return new Write(key, Kind.PUT, value, ifIndex);
            }

            public static Write delete(String key, long ifIndex) {
                return new Write(key, Kind.DELETE, Opaque.NONE, ifIndex);
            }

            public static Write check(String key, long ifIndex) {
                return new Write(key, Kind.CHECK, Opaque.NONE, ifIndex);
            }
        }
    }

    /**
     * Opens a worker's session, unless another session was opened after {@code seenIndex}. The node's started
     * allocations that are not {@code kept} are lost.
     */
    @Internal
    record OpenSession(String nodeId, String session, long seenIndex, List<AllocationId> kept) implements OfOperator {}

    /** What the worker of an open session reports and claims; it has seen the state at {@code seenIndex}. */
    @Internal
    record SyncSession(String session, long seenIndex, NodeReport reported, List<AllocationId> claimed, Fields fields)
            implements OfOperator {
        public static final FieldSet FIELDS = DecisionFields.OF_REPORTS;

        /** Without optional fields. */
        public SyncSession(String session, long seenIndex, NodeReport reported, List<AllocationId> claimed) {
            this(session, seenIndex, reported, claimed, Fields.NONE);
        }

        @Override
        public @Nullable Field<?> firstFieldAbove(int level) {
            Field<?> field = fields.firstAbove(level);
            return field != null ? field : reported.firstAbove(level);
        }
    }

    /** Keeps a job from starting allocations, or allows it to start them again. */
    @Internal
    record HoldJob(JobKey job, boolean isHeld) implements OfClient {}

    /** Reruns the work that has not succeeded in the jobs that dependencies connect with this job. */
    @Internal
    record ResumePipeline(JobKey job, long submitTimeMs) implements OfClient {}

    /** Removes the outcomes of these jobs, if the job is gone and its run ended with {@code cutoffIndex} or before. */
    @Internal
    record ForgetOutcomes(List<JobKey> jobs, long cutoffIndex) implements Command {}

    /**
     * Creates the evaluations that are due for the gates of these jobs. Below level 4, removes their dependencies that
     * are met, and cancels the jobs that have a failed dependency.
     */
    @Internal
    record SettleDependencies(List<JobKey> jobs, @JsonIgnore Fields options) implements Command {
        /** The declarations of the options. */
        public static final FieldSet FIELDS = new FieldSet("a settlement");

        /** The leader's wall clock. The named jobs whose start time is not later than this stop waiting for it. */
        public static final Field<Long> REACHED_MS =
                FIELDS.declare(1, FieldType.LONG, 0L, Field.TAGGED_LEVEL, "start tasks at a time");

        /** Without options. */
        @JsonCreator
        public SettleDependencies(@JsonProperty("jobs") List<JobKey> jobs) {
            this(jobs, Fields.NONE);
        }

        public long reachedMs() {
            return options.get(REACHED_MS);
        }

        public SettleDependencies reaching(long wallMs) {
            return withOptions(options.with(REACHED_MS, wallMs));
        }

        @Override
        public FieldSet optionSet() {
            return FIELDS;
        }

        @Override
        public SettleDependencies withOptions(Fields changed) {
            return new SettleDependencies(jobs, changed);
        }
    }

    /** Creates jobs together with allocations that run already: all of them, or none. */
    @Internal
    record AdoptJobs(List<Adopted> jobs, long submitTimeMs) implements OfOperator {
        /** A job that the region does not have. */
        @Internal
        public record Adopted(Job job, List<Running> allocations) {}

        /** A running allocation of an adopted job. */
        @Internal
        public record Running(String group, int ordinal, String nodeId, Held held) {}
    }

    /** Like {@link AdoptJobs}, with allocations that have succeeded already. */
    @Internal
    record AdoptWork(List<Work> jobs, long submitTimeMs) implements OfOperator {
        /** A job that the region does not have. */
        @Internal
        public record Work(Job job, List<AdoptJobs.Running> running, List<Succeeded> succeeded) {}

        /** An allocation that has done its work, on a node that need not exist. */
        @Internal
        public record Succeeded(String group, int ordinal, String nodeId) {}

        /** Converts the command to this form. */
        public static AdoptWork of(AdoptJobs command) {
            return new AdoptWork(
                    command.jobs().stream()
                            .map(adopted -> new Work(adopted.job(), adopted.allocations(), List.of()))
                            .toList(),
                    command.submitTimeMs());
        }

        /** This request as the command of the lowest level that can express it. */
        public Command atLowestLevel() {
            return jobs.stream().anyMatch(work -> !work.succeeded().isEmpty())
                    ? this
                    : new AdoptJobs(
                            jobs.stream()
                                    .map(work -> new AdoptJobs.Adopted(work.job(), work.running()))
                                    .toList(),
                            submitTimeMs);
        }
    }

    /** Changes the moves of these allocations. */
    @Internal
    record ChangeMoves(Step operation, List<Change> changes) implements OfOperator {
        /** Refuses a change with an argument that the step does not take. */
        public ChangeMoves {
            operation.check(changes);
        }

        /**
         * The argument of the step for one move.
         *
         * @param toNodeId empty unless the step {@linkplain Step#hasTargets() has targets}
         * @param reason none if the step has targets
         */
        @Internal
        public record Change(AllocationId id, String toNodeId, CodedReason reason) {
            /** A change for a step with targets. */
            public Change(AllocationId id, String toNodeId) {
                this(id, toNodeId, ReasonCode.NONE.reason());
            }

            /** A change for a step without targets. */
            public Change(AllocationId id, CodedReason reason) {
                this(id, "", reason);
            }
        }

        /** What happens to each of the moves. */
        @Internal
        public enum Step {
            /** The moves replace the earlier moves, none of which may be waiting. */
            QUEUE,
            /** The moves are added, and begin at once. */
            FORCE,
            /** Waiting moves begin, and start their successors first. Below level 5, apply decides whether and how. */
            BEGIN,
            /** Moves without a successor are given up. */
            SKIP,
            /** Waiting moves reserve capacity on their targets. */
            HOLD,
            /** Moves that wait or are over release their reserved capacity. */
            RELEASE,
            /** Moves without a successor wait, for this reason. */
            WAIT,
            /** Moves whose successors are not healthy fail. */
            FAIL,
            /** Waiting moves begin, and stop their allocations first. */
            BEGIN_INSTEAD,
            /** Moves whose successors are healthy are done. */
            FINISH,
            /** Moves with a successor are skipped for this reason. Without a reason, pairs are dissolved and wait. */
            WITHDRAW,
            /** The moves are added for a drain, and wait. */
            DRAIN,
            /** Allocations on draining nodes have no target, for this reason. */
            BLOCK;

            /** Whether its changes name nodes; otherwise they have reasons. */
            public boolean hasTargets() {
                return this == QUEUE || this == FORCE || this == BEGIN || this == BEGIN_INSTEAD || this == DRAIN;
            }

            private void check(List<Change> changes) {
                for (Change change : changes) {
                    if (hasTargets()
                            ? !change.reason().isNone()
                            : !change.toNodeId().isEmpty()) {
                        throw new IllegalArgumentException(
                                "the step " + this + " of moves takes no " + (hasTargets() ? "reason" : "target"));
                    }
                }
            }
        }
    }

    /**
     * Like {@link ChangeMoves.Step#QUEUE}.
     *
     * @param outages the allocations whose moves may leave their groups without a serving allocation
     * @param roomFor the job that gets the capacity that the moves free; null if none
     */
    @Internal
    record QueueMoves(
            List<ChangeMoves.Change> moves,
            List<AllocationId> outages,
            @Nullable JobKey roomFor) implements OfOperator {
        /** Refuses a move with a reason. */
        public QueueMoves {
            ChangeMoves.Step.QUEUE.check(moves);
        }
    }

    /**
     * A command in the form that programs written for releases up to 1.1.0 use. It is translated where it enters a
     * request, so no check, codec or handler sees it. Nothing is added here: a new option is a field of the
     * {@link #current} command.
     */
    @Internal
    sealed interface ReleasedForm extends Command {
        /** The command that has replaced this form. */
        default Command current() {
            return ReleasedForms.current(this);
        }
    }

    /**
     * Submits a job of one region. An unchanged spec creates no new version, but still an evaluation.
     *
     * @param checkIndex {@link #ANY_INDEX}, 0 = the job must not exist, else its JobModifyIndex must be this
     * @param submitTimeMs wall clock, for people only
     */
    record SubmitJob(Job job, long checkIndex, long submitTimeMs) implements ReleasedForm {
        /** Refuses null. */
        public SubmitJob {
            Required.value("SubmitJob.job", job);
        }
    }

    /**
     * Submits several jobs, each as if alone, in this order. The leader collects them, so that they cost one entry;
     * none of them twice, because both would have the same indexes.
     */
    record SubmitJobs(List<SubmitJob> jobs) implements ReleasedForm {
        /** Takes an ordered copy. */
        public SubmitJobs {
            jobs = Required.list("SubmitJobs.jobs", jobs);
        }
    }

    /**
     * Submits a job, and stores the file that it was parsed from if it is accepted.
     *
     * @param source a value of the table of job sources
     */
    record SubmitWithSource(SubmitJob submission, Opaque source) implements ReleasedForm {
        /** Refuses null. */
        public SubmitWithSource {
            Required.value("SubmitWithSource.submission", submission);
            Required.value("SubmitWithSource.source", source);
        }
    }

    /** {@link SubmitJobs}, each with its source, which may be empty. */
    record SubmitJobsWithSources(List<SubmitWithSource> jobs) implements ReleasedForm {
        /** Takes an ordered copy. */
        public SubmitJobsWithSources {
            jobs = Required.list("SubmitJobsWithSources.jobs", jobs);
        }
    }

    /**
     * {@link SubmitWithSource}, whose evaluation has {@code evalPriority} instead of the job's priority. The source may
     * be empty.
     */
    record SubmitWithPriority(SubmitWithSource submission, int evalPriority) implements OfOperator, ReleasedForm {
        /** Refuses null. */
        public SubmitWithPriority {
            Required.value("SubmitWithPriority.submission", submission);
        }
    }

    /** Like {@link SubmitWithSource}, for the version of a job of several regions. */
    record StageWithSource(StageJob stage, Opaque source) implements Combinable, ReleasedForm {
        /** Refuses null. */
        public StageWithSource {
            Required.value("StageWithSource.stage", stage);
            Required.value("StageWithSource.source", source);
        }
    }

    /**
     * Scales a group, and adds an event to the job's scaling history if it is accepted.
     *
     * @param event an encoded scaling event
     */
    record ScaleWithEvent(ScaleGroup scaling, Opaque event) implements OfOperator, ReleasedForm {
        /** Refuses null. */
        public ScaleWithEvent {
            Required.value("ScaleWithEvent.scaling", scaling);
            Required.value("ScaleWithEvent.event", event);
        }
    }

    /**
     * Starts a child of a parameterized job.
     *
     * @param parent must be parameterized, and not stopped
     * @param meta must have every required key, and only allowed ones
     */
    record DispatchJob(JobKey parent, SortedMap<String, String> meta, Opaque payload, long submitTimeMs)
            implements OfClient, ReleasedForm {
        /** Takes an ordered copy. */
        public DispatchJob {
            Required.value("DispatchJob.parent", parent);
            Required.value("DispatchJob.payload", payload);
            meta = Required.map("DispatchJob.meta", meta);
        }

        /** The key of the child that entry {@code index} creates: {@code PARENT/dispatch-SECONDS-DIGITS}. */
        public JobKey childAt(long index) {
            return ReleasedForms.item(this).childAt(index);
        }
    }

    /**
     * Like {@link DispatchJob}, with a child that is called {@code PARENT/dispatch-NAME}. Does nothing if that child
     * exists, so that a request can be repeated.
     */
    record DispatchNamed(DispatchJob dispatch, String name) implements OfClient, ReleasedForm {
        /** Refuses null. */
        public DispatchNamed {
            Required.value("DispatchNamed.dispatch", dispatch);
            Required.value("DispatchNamed.name", name);
        }

        /** The key of the child. */
        public JobKey child() {
            return ReleasedForms.item(dispatch).named(name).childAt(0);
        }
    }

    /**
     * Starts a child that has another priority than its parent.
     *
     * @param name as for {@link DispatchNamed}; empty = {@link DispatchJob#childAt}
     */
    record DispatchWithPriority(DispatchJob dispatch, String name, int priority) implements OfClient, ReleasedForm {
        /** Refuses null. */
        public DispatchWithPriority {
            Required.value("DispatchWithPriority.dispatch", dispatch);
            Required.value("DispatchWithPriority.name", name);
        }
    }

    /**
     * Starts several children, each as if alone, in this order. The leader collects them, so that they cost one entry.
     * Each has a name; a priority of 0 is that of its parent.
     */
    record DispatchJobs(List<DispatchWithPriority> dispatches) implements ReleasedForm {
        /** Takes an ordered copy. */
        public DispatchJobs {
            dispatches = Required.list("DispatchJobs.dispatches", dispatches);
        }
    }

    /** What the client of a node reports about its allocations; allocations that are not on this node are skipped. */
    record ReportAllocations(String nodeId, List<Report> reports) implements OfClient, ReleasedForm {
        /** Takes an ordered copy. */
        public ReportAllocations {
            Required.value("ReportAllocations.nodeId", nodeId);
            reports = Required.list("ReportAllocations.reports", reports);
        }

        /**
         * Client status and health of one allocation; the statuses LOST and UNKNOWN are ignored.
         *
         * <p>An {@link #ending()} is spelled as a negative {@code tasks.runningSinceMs}, which an allocation that has
         * ended does not need. So servers of every release decode the report, and act on its client status alone if
         * they know no outcomes.
         */
        public record Report(
                AllocationId id, Allocation.ClientStatus client, Allocation.Health health, History.Tasks tasks) {
            /** Refuses null. */
            public Report {
                Required.value("Report.id", id);
                Required.value("Report.client", client);
                Required.value("Report.health", health);
                Required.value("Report.tasks", tasks);
            }

            /** Without the state of tasks. */
            public Report(AllocationId id, Allocation.ClientStatus client, Allocation.Health health) {
                this(id, client, health, History.Tasks.UNHEARD);
            }

            /** A report that the allocation has ended with this outcome. */
            public static Report ended(AllocationId id, Allocation.Outcome outcome) {
                Allocation.ClientStatus client = outcome == Allocation.Outcome.SUCCEEDED
                        ? Allocation.ClientStatus.COMPLETE
                        : Allocation.ClientStatus.FAILED;
                return new Report(id, client, Allocation.Health.UNKNOWN).withEnding(outcome);
            }

            /** This report of an end, with {@code outcome} if that is an {@link #ending()}. */
            public Report withEnding(Allocation.@Nullable Outcome outcome) {
                int position = outcome == null ? -1 : ReportItem.ENDINGS.indexOf(outcome);
                return position < 0
                        ? this
                        : new Report(
                                id, client, health, new History.Tasks(tasks.finishedAtMs(), false, -1L - position));
            }

            /** The outcome TIMED_OUT, STOPPED or LOST; null if the client status alone gives the outcome. */
            public Allocation.@Nullable Outcome ending() {
                long position = -1 - tasks.runningSinceMs();
                return client.isTerminal() && position >= 0 && position < ReportItem.ENDINGS.size()
                        ? ReportItem.ENDINGS.get((int) position)
                        : null;
            }
        }
    }

    /** What the clients of several nodes report, in this order. The leader collects it, so that it costs one entry. */
    record ReportNodes(List<ReportAllocations> reports) implements ReleasedForm {
        /** Takes an ordered copy. */
        public ReportNodes {
            reports = Required.list("ReportNodes.reports", reports);
        }
    }
}
