package dev.steppe.queue;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.claim.Claims;
import dev.steppe.claim.NodeClaim;
import dev.steppe.claim.QueueSettings;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.ReportItem;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.config.QueuePolicy;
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
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.planner.Past;
import dev.steppe.server.SteppedRegion;
import dev.steppe.server.planning.ServerWatch;
import dev.steppe.state.StateView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.concurrent.Agent;

/**
 * A stepped region with two planners, whose agents a test can interleave in any order. It begins without reservations,
 * and with a {@link Past}. The first nodes of a scene have been down, and its first job runs for hours before the next.
 */
final class QueueWorld implements ServerWatch, AutoCloseable {
    /** The choices of {@link #step} besides the planners 1 and 2. */
    static final int LEADER = 0;

    static final int COMMIT = 3;

    private static final int STEPS_MAX = 5_000;
    /** Shorter than a lease. */
    private static final long HANG_MAX_MS = 40_000;

    private final SteppedRegion region;
    /** The agents of the log come first, then the leader, the planners and the applier. */
    private final int logAgentCount;

    private final Map<JobKey, StateView> leasedOn = new TreeMap<>();
    private StateView view;
    private BiConsumer<StateView, StateView> check = (before, after) -> {};
    private final Queue<Runnable> beforeAnswer = new ArrayDeque<>();
    /** The agents that are within their duty cycles. */
    private final BitSet working = new BitSet();

    private int attemptCount;
    private long hungMs;
    private boolean hasJobs;

    QueueWorld() {
        region = assertDoesNotThrow(
                () -> SteppedRegion.builder().racingPlanners(2).watch(this).open());
        logAgentCount = region.agents().stream().map(Agent::roleName).toList().indexOf("leader");
        view = region.view();
        Past.play(new Past.Region() {
            @Override
            public void settle(Command command) {
                apply(command);
                QueueWorld.this.settle();
            }

            @Override
            public void pass(long ms) {
                QueueWorld.this.pass(ms);
            }

            @Override
            public StateView view() {
                return view;
            }
        });
        attemptCount = 0;
        reserve(ReservationConfig.OFF);
        order(QueuePolicy.NONE);
        settle();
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
        return job.withKey(new JobKey(namespace, job.key().id()));
    }

    static Node node(String id, double cores) {
        return Node.of(id, "dc1", Resources.cores(cores).memoryGib(1_000).diskGib(1_000));
    }

    StateView view() {
        return view;
    }

    int ordinalOf(String nodeId) {
        return view.node(nodeId).ordinal();
    }

    /** {@code newCheck} sees the views before and after each commit. */
    void onEachView(BiConsumer<StateView, StateView> newCheck) {
        check = newCheck;
    }

    /**
     * Runs {@code race} once, when a planner has next planned and has not answered yet. That planner makes no step
     * meanwhile.
     */
    void beforeNextAnswer(Runnable race) {
        beforeAnswer.add(race);
    }

    /** How often a planner has planned. */
    int attemptCount() {
        return attemptCount;
    }

    /** Whether a node has changed, or has more free CPU, since a planner last tried the job. */
    boolean hasGainedSinceAttempt(JobKey job) {
        StateView tried = leasedOn.get(job);
        return tried == null
                || IntStream.range(0, view.nodeCount()).anyMatch(ordinal -> {
                    NodeRow before = tried.node(view.nodeAt(ordinal).node().id());
                    return !view.nodeAt(ordinal).equals(before)
                            || view.freeCpuMhz(ordinal) > tried.freeCpuMhz(before.ordinal());
                });
    }

    Claims claims() {
        QueueView shown = region.queueView();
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

    /** Commits the commands, of which the leader and the planners see nothing before their next steps. */
    void apply(Command... commands) {
        commit();
        Stream.of(commands).forEach(region::append);
        commit();
    }

    /** Lets all agents work until the command is applied. */
    CommandOutcome outcomeOf(Command command) {
        return region.write(command);
    }

    void write(Write write) {
        apply(new Command.WriteKeyValues(List.of(write)));
    }

    void reserve(ReservationConfig config) {
        write(QueueSettings.OF_REGION.put("", config, Command.ANY_INDEX));
    }

    void order(QueuePolicy policy) {
        write(QueueSettings.POLICY.put("", policy, Command.ANY_INDEX));
    }

    static Job gang(Job job) {
        return job.withAllAtOnce(true);
    }

    /** Each allocation of the job also needs so many of the limit {@code seat}. */
    static Job seated(Job job, int count) {
        TaskGroup group = job.groups().get(0);
        return job.withGroups(
                List.of(group.withTasks(List.of(group.tasks().get(0).withLimit("seat", count)))));
    }

    /** The nodes n0, n1 and so on. */
    void register(int count, double cores) {
        register(IntStream.range(0, count).mapToObj(i -> node("n" + i, cores)).toArray(Node[]::new));
    }

    /** Ends all live allocations of the job in one step, and lets the queue react. */
    void finishAll(JobKey job) {
        view.allocationsOfJob(job).stream().filter(row -> !row.isTerminal()).forEach(this::end);
        settle();
    }

    /** A queue of its own that takes over from the leader's, and has matched once. */
    CapacityMatcher matcher(List<String> woken) {
        Map<JobKey, Waiter> waiters = new TreeMap<>();
        blocked().forEach(row -> waiters.put(row.job(), new Waiter(row, view, 0)));
        CapacityMatcher.Context context = new CapacityMatcher.Context(
                waiters,
                id -> woken.add(view.evaluation(id).job().id()),
                PluginChecks.installed(),
                new CapacityMatcher.Indexes(),
                null,
                Schedule.NONE);
        CapacityMatcher matcher = new CapacityMatcher(view, context, view.logTimeMs());
        waiters.values().forEach(waiter -> matcher.adopt(waiter, view.logTimeMs()));
        matcher.offerEveryNode();
        matcher.match(Integer.MAX_VALUE, view.logTimeMs());
        return matcher;
    }

    void register(Node... nodes) {
        boolean isFirst = view.nodeCount() == 1 && view.node(Past.RETIRED.id()) != null && !hasJobs;
        if (isFirst) { // The retired node is removed and comes again, so that the scene has the ordinal 0.
            apply(new Command.PurgeNode(Past.RETIRED.id()));
        }
        apply(new Command.RegisterNodes(List.of(nodes)));
        if (isFirst) {
            apply(new Command.RegisterNodes(List.of(Past.RETIRED)));
            status(NodeStatus.DOWN, Past.RETIRED.id());
        }
        if (!hasJobs) {
            String[] ids = Stream.of(nodes).map(Node::id).toArray(String[]::new);
            status(NodeStatus.DOWN, ids);
            status(NodeStatus.READY, ids);
        }
    }

    void submit(Job job) {
        hasJobs = true;
        apply(new Command.Submit(job, Command.ANY_INDEX, 0));
        assertEquals(job.groups(), view.job(job.key()).spec().groups());
    }

    /** Submits the jobs one after the other, each until it is placed or waits. */
    void run(Job... jobs) {
        for (Job job : jobs) {
            boolean isFirst = !hasJobs;
            submit(job);
            settle();
            if (isFirst && isTimeless(job)) {
                pass(Past.RUN_MS);
                settle();
            }
        }
    }

    /** Whether time changes nothing for the only job: it has no wait, deadline, time limit or past use. */
    private boolean isTimeless(Job job) {
        return blocked().isEmpty()
                && view.activeDeployment(view.job(job.key())) == null
                && job.groups().stream().allMatch(group -> group.policies().maxRunDurationMs() == 0)
                && PastUse.halfLifeMsOf(QueueSettings.of(view)) == 0;
    }

    void status(NodeStatus status, String... nodeIds) {
        apply(new Command.SetNodeStatus(List.of(nodeIds), status));
    }

    void end(Allocation allocation) {
        report(allocation, ClientStatus.COMPLETE);
    }

    void report(Allocation allocation, ClientStatus status) {
        apply(Command.Report.of(allocation.nodeId(), List.of(new ReportItem(allocation.id(), status, Health.UNKNOWN))));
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
        if (hungMs + ms > HANG_MAX_MS) {
            settle();
        }
        hungMs += ms;
        region.moveClock(ms);
        commit();
    }

    /** Everything that was not committed is lost, as is the time since the last entry. */
    void changeLeader() {
        assertDoesNotThrow(region::restart);
        commit();
    }

    /** One duty cycle of the leader, of a planner, or of the applier, whose entries are committed at once. */
    int step(int choice) {
        return work(logAgentCount + choice) + (choice == COMMIT ? commit() : 0);
    }

    /** Makes steps until nothing is left to do. */
    void settle() {
        for (int idleCount = 0, stepCount = 0; idleCount < 2; stepCount++) {
            assertTrue(stepCount < STEPS_MAX, "the queue does not come to rest");
            idleCount = step(LEADER) + step(1) + step(2) + step(COMMIT) == 0 ? idleCount + 1 : 0;
        }
        hungMs = 0;
    }

    /** How often the sweep has found a job that nothing else would have evaluated. */
    long repairCount() {
        return region.server().meter().repairCount();
    }

    /** Runs the agents of the log until they are idle. */
    private int commit() {
        int sum = 0;
        for (int before = -1; before < sum; ) {
            before = sum;
            for (int i = 0; i < logAgentCount; i++) {
                sum += work(i);
            }
        }
        if (view.index() != region.view().index()) {
            check.accept(view, region.view());
            view = region.view();
        }
        return sum;
    }

    private int work(int position) {
        if (working.get(position)) {
            return 0;
        }
        working.set(position);
        int count = assertDoesNotThrow(region.agents().get(position)::doWork);
        working.clear(position);
        return count;
    }

    @Override
    public void reached(Station station, JobKey job) {
        attemptCount += station == Station.PLANNED ? 1 : 0;
        if (station == Station.LEASED) {
            leasedOn.put(job, view);
        } else if (station == Station.PLANNED && !beforeAnswer.isEmpty()) {
            beforeAnswer.remove().run();
        }
    }

    @Override
    public void close() {
        region.close();
    }
}
