package dev.steppe.queue;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.command.Command.ConcludeEvaluations.Conclusion;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.command.CommandOutcome;
import dev.steppe.fsm.EngineFsm;
import dev.steppe.keyvalue.QueueSettings;
import dev.steppe.leader.BrokerConfig;
import dev.steppe.leader.BrokerOutput;
import dev.steppe.leader.EvalBroker;
import dev.steppe.leader.Lease;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.planner.Claims;
import dev.steppe.planner.EvaluationRun;
import dev.steppe.planner.EvaluationRun.PlanOutcome;
import dev.steppe.planner.EvaluationRun.Step;
import dev.steppe.planner.NodeClaim;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A region of the production state machine, broker and planner on one thread. Views, attempts, plans and conclusions
 * each wait for a step of their own, so a test can interleave them in any order.
 */
final class QueueWorld implements BrokerOutput {
    private static final int STEPS_MAX = 5_000;

    final EvalBroker broker = new EvalBroker(BrokerConfig.DEFAULT, this);

    private final ArrayDeque<StateView> unseen = new ArrayDeque<>();
    private final EngineFsm fsm = new EngineFsm(this::published);
    private final EntryPosition position = new EntryPosition();
    private final Planner planner = new Planner(PlannerConfig.DEFAULT);
    private final Map<JobKey, StateView> plannedOn = new TreeMap<>();
    private final List<Work> works = new ArrayList<>();
    private final ArrayDeque<Command> proposals = new ArrayDeque<>();
    private StateView view = new StateStore().view();
    private @Nullable QueueView shown;
    private BiConsumer<StateView, StateView> check = (before, after) -> {};
    private long term = 1;
    private long sequence;
    private long nowMs;
    private int attemptCount;

    /** A lease with a planner. */
    private final class Work {
        private final Lease lease;
        private final EvaluationRun run;
        private Step step;
        private Claims claims = Claims.NONE;
        private boolean hasPlaced;

        Work(Lease lease) {
            this.lease = lease;
            run = new EvaluationRun(planner, lease.evaluation(), lease.waitIndex());
            step = new Step.Await(lease.waitIndex());
        }
    }

    QueueWorld() {
        apply(new Command.BeginEpoch(1_000_000, 1));
        changeLeader();
    }

    /** A batch job of one group, whose allocations need this many cores each. */
    static Job batch(String id, int count, double cores) {
        return Job.batch(
                id,
                TaskGroup.of(
                        "g", count, Task.of("t", "exec", Resources.cores(cores).memoryMib(100))));
    }

    static Job limited(Job job, long runMs) {
        TaskGroup group = job.groups().get(0);
        GroupPolicies old = group.policies();
        GroupPolicies policies = new GroupPolicies(old.reschedule(), old.migrate(), old.disconnect(), runMs, null);
        return job.withGroups(List.of(group.with(group.preferences(), policies, group.needs())));
    }

    /** The job's allocations also need this many GPUs each. */
    static Job withGpus(Job job, int count) {
        TaskGroup group = job.groups().get(0);
        Task task = group.tasks().get(0);
        TaskNeeds needs = new TaskNeeds(0, 0, 0, List.of(new DeviceAsk("gpu", count, 0, List.of(), List.of())));
        return job.withGroups(List.of(group.withTasks(List.of(task.with(needs, task.life())))));
    }

    static Node withGpus(Node node, String vendor, int count) {
        List<DeviceGroup.Instance> gpus = IntStream.range(0, count)
                .mapToObj(i -> new DeviceGroup.Instance("gpu" + i, true))
                .toList();
        List<DeviceGroup> devices = List.of(new DeviceGroup(vendor, "gpu", "g1", gpus, new TreeMap<>()));
        return node.toBuilder()
                .equipment(Equipment.PLAIN.toBuilder().devices(devices).build())
                .build();
    }

    static Job in(String namespace, Job job) {
        return job.toBuilder().key(new JobKey(namespace, job.key().id())).build();
    }

    static Node node(String id, double cores) {
        return Node.of(id, "dc1", Resources.cores(cores).memoryGib(1_000).diskGib(1_000));
    }

    StateView view() {
        return view;
    }

    /** {@code newCheck} sees the views before and after each entry. */
    void onEachView(BiConsumer<StateView, StateView> newCheck) {
        check = newCheck;
    }

    long nowMs() {
        return nowMs;
    }

    /** How often a planner has planned. */
    int attemptCount() {
        return attemptCount;
    }

    /** How many leases are with planners. */
    int leaseCount() {
        return works.size();
    }

    /** Whether a node has changed, or has more free CPU, since a planner last tried the job. */
    boolean hasGainedSinceAttempt(JobKey job) {
        StateView tried = plannedOn.get(job);
        return tried == null
                || IntStream.range(0, view.nodeCount()).anyMatch(ordinal -> {
                    NodeRow before = tried.node(view.nodeAt(ordinal).node().id());
                    return !view.nodeAt(ordinal).equals(before)
                            || view.freeCpuMhz(ordinal) > tried.freeCpuMhz(before.ordinal());
                });
    }

    Claims claims() {
        return shown == null ? Claims.NONE : shown.claims();
    }

    /** The jobs that have reserved each node, by node id. */
    Map<String, String> reservations() {
        Map<String, String> holders = new TreeMap<>();
        for (int ordinal = 0; ordinal < view.nodeCount(); ordinal++) {
            NodeClaim claim = claims().on(ordinal);
            if (claim != null && !claim.reservations().isEmpty()) {
                holders.put(
                        view.nodeAt(ordinal).node().id(),
                        claim.reservations().stream()
                                .map(each -> each.precedence().job().id())
                                .collect(Collectors.joining(" ")));
            }
        }
        return holders;
    }

    CommandOutcome apply(Command command) {
        long index = view.index() + 1;
        CommandOutcome outcome = fsm.apply(position.at(index, term, nowMs), command);
        fsm.applied(index, nowMs);
        return outcome;
    }

    void write(Write write) {
        assertInstanceOf(CommandOutcome.Done.class, apply(new Command.WriteKeyValues(List.of(write))));
    }

    void reserve(ReservationConfig config) {
        write(QueueSettings.OF_REGION.put("", config, Command.ANY_INDEX));
    }

    void register(Node... nodes) {
        apply(new Command.RegisterNodes(List.of(nodes)));
    }

    void submit(Job job) {
        assertInstanceOf(CommandOutcome.JobRegistered.class, apply(new Command.SubmitJob(job, Command.ANY_INDEX, 0)));
    }

    /** Submits the jobs one after the other, each until it is placed or waits. */
    void run(Job... jobs) {
        for (Job job : jobs) {
            submit(job);
            settle();
        }
    }

    void end(Allocation allocation) {
        apply(new Command.ReportAllocations(
                allocation.nodeId(),
                List.of(new Command.ReportAllocations.Report(allocation.id(), ClientStatus.COMPLETE, Health.UNKNOWN))));
    }

    /** Ends the first live allocation of the job, and lets the queue react. */
    void finish(String jobId) {
        end(live(jobId).get(0));
        settle();
    }

    List<Allocation> live(String jobId) {
        return view.allocationsOfJob(JobKey.of(jobId)).stream()
                .filter(allocation -> !allocation.isTerminal())
                .toList();
    }

    List<Allocation> live() {
        return IntStream.range(0, view.nodeCount())
                .mapToObj(view::liveAllocationsOn)
                .flatMap(List::stream)
                .toList();
    }

    /** The ids of the jobs that have live allocations. */
    Set<String> running() {
        return live().stream().map(live -> live.slot().job().id()).collect(Collectors.toCollection(TreeSet::new));
    }

    List<Evaluation> blocked() {
        List<Evaluation> blocked = new ArrayList<>();
        view.forEachOpenEvaluation(row -> {
            if (row.status() == Evaluation.Status.BLOCKED) {
                blocked.add(row);
            }
        });
        return blocked;
    }

    void pass(long ms) {
        nowMs += ms;
    }

    /** Everything that was not committed is lost. */
    void changeLeader() {
        term++;
        unseen.clear();
        works.clear();
        proposals.clear();
        broker.lead(view, nowMs);
        shown = broker.dispatch(nowMs);
    }

    /** Makes one step, of the leader if {@code choice} is 0 and else of a planner; false if there was none to make. */
    boolean step(int choice) {
        return (choice == 0 || works.isEmpty()) ? lead() : work(works.get((choice - 1) % works.size()));
    }

    /** Makes steps until nothing is left to do. */
    void settle() {
        for (int stepCount = 0; ; stepCount++) {
            assertTrue(stepCount < STEPS_MAX, "the queue does not come to rest");
            boolean hasWorked = lead();
            for (Work work : List.copyOf(works)) {
                hasWorked |= work(work);
            }
            if (!hasWorked && works.isEmpty()) {
                return;
            }
        }
    }

    /** One duty cycle of the leader, which sees at most one more view. */
    private boolean lead() {
        boolean hasWorked = !unseen.isEmpty() || !proposals.isEmpty();
        if (!unseen.isEmpty()) {
            broker.onView(unseen.poll(), nowMs);
        } else if (!proposals.isEmpty()) {
            apply(proposals.poll());
        }
        works.forEach(work -> broker.extend(work.lease.evaluation().id(), work.lease.token(), nowMs));
        broker.advance(nowMs);
        QueueView before = shown;
        shown = broker.dispatch(nowMs);
        for (Lease lease = broker.lease(nowMs); lease != null; lease = broker.lease(nowMs)) {
            works.add(new Work(lease));
        }
        return hasWorked || !Objects.equals(before, shown) || !proposals.isEmpty();
    }

    private boolean work(Work work) {
        if (work.step instanceof Step.Submit submit) {
            work.hasPlaced |= !submit.plan().places().isEmpty();
            work.step = work.run.answered(commit(submit.plan()), view.index());
        } else if (work.step instanceof Step.Conclude end) {
            works.remove(work);
            Conclusion conclusion = new Conclusion(
                    work.lease.evaluation().id(), end.status(), end.snapshotIndex(), end.failures(), end.waiting());
            if (broker.response(
                    conclusion, work.lease.token(), end.shortfall(), work.hasPlaced ? null : work.claims, nowMs)) {
                proposals.add(new Command.ConcludeEvaluations(term, List.of(conclusion)));
            }
        } else {
            StateView planned = shown == null ? view : shown.view();
            if (!work.run.isNewEnough(planned)) {
                return false;
            }
            attemptCount++;
            plannedOn.put(work.lease.evaluation().job(), planned);
            work.claims = claims();
            work.step = work.run.plan(planned, work.claims, work.lease.position());
        }
        return true;
    }

    private PlanOutcome commit(Plan plan) {
        CommandOutcome outcome =
                apply(new Command.CommitPlans(term, List.of(new Command.CommitPlans.Numbered(++sequence, plan))));
        CommandOutcome.PlanOutcome verdict = assertInstanceOf(CommandOutcome.PlansJudged.class, outcome)
                .plans()
                .get(0);
        if (verdict.isFull()) {
            return PlanOutcome.FULL;
        }
        return verdict.placedCount() > 0 ? PlanOutcome.PARTIAL : PlanOutcome.REFUSED;
    }

    private void published(StateView newView) {
        check.accept(view, newView);
        view = newView;
        unseen.add(newView);
    }

    @Override
    public void conclude(Evaluation evaluation, Evaluation.Status status) {
        Conclusion conclusion = new Conclusion(evaluation.id(), status, evaluation.snapshotIndex(), List.of());
        proposals.add(new Command.ConcludeEvaluations(term, List.of(conclusion)));
    }

    @Override
    public void followUp(JobKey job, Evaluation.Trigger trigger, long waitUntilMs) {
        throw new AssertionError("an evaluation of " + job + " was given up");
    }
}
