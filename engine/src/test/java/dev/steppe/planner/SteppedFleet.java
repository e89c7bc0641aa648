package dev.steppe.planner;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.ReportItem;
import dev.steppe.feasible.StartOrder;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.DesiredStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.server.SteppedRegion;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** A region in which every job may preempt. Its clients start what they may, and end stopped work only when told. */
public final class SteppedFleet implements AutoCloseable {
    final SteppedRegion region;

    SteppedFleet(int plannerCount) throws OperatingFault {
        this(plannerCount, ApplyRule.NEWEST_LEVEL);
    }

    SteppedFleet(int plannerCount, int level) throws OperatingFault {
        region = SteppedRegion.builder()
                .racingPlanners(plannerCount)
                .maxLevel(level)
                .open();
        allowPreemption(true);
    }

    void allowPreemption(boolean isOn) {
        configure(new SchedulerConfig.Preemption(isOn, isOn, isOn, isOn), false);
    }

    /** Planners see only the result of all {@code events}. */
    void beforePlanning(Runnable events) {
        configure(view().config().preemption(), true);
        events.run();
        configure(view().config().preemption(), false);
    }

    private void configure(SchedulerConfig.Preemption preemption, boolean pausesPlanning) {
        write(new Command.SetSchedulerConfig(
                new SchedulerConfig(SchedulerConfig.Algorithm.BINPACK, preemption, false, false, pausesPlanning)));
    }

    void setStatus(NodeStatus status, String nodeId) {
        write(new Command.SetNodeStatus(List.of(nodeId), status));
    }

    /** The job's allocations are awaited for an hour if their node falls silent. */
    static Job awaited(Job job, boolean isReplaced) {
        Disconnect policy = new Disconnect(3_600_000, 0, isReplaced, Disconnect.Keep.KEEP_ORIGINAL);
        return each(job, group -> group.withPolicies(group.policies().withDisconnect(policy)));
    }

    /** Adds nodes n0, n1 and so on, each with its id in {@code meta.id}. */
    void nodes(int count, int cores, int gpuCount) {
        for (int i = 0; i < count; i++) {
            String id = "n" + view().nodeCount();
            List<DeviceGroup.Instance> gpus = IntStream.range(0, gpuCount)
                    .mapToObj(number -> new DeviceGroup.Instance(id + "-" + number, true))
                    .toList();
            List<DeviceGroup> devices =
                    gpus.isEmpty() ? List.of() : List.of(new DeviceGroup("acme", "gpu", "g", gpus, new TreeMap<>()));
            write(new Command.RegisterNodes(List.of(
                    Node.of(id, "dc1", Resources.cores(cores).memoryGib(64).diskGib(100)).toBuilder()
                            .meta(new TreeMap<>(Map.of("id", id)))
                            .equipment(
                                    Equipment.PLAIN.toBuilder().devices(devices).build())
                            .build())));
        }
    }

    static TaskGroup group(String name, int count, int cores) {
        return TaskGroup.of(
                        name,
                        count,
                        Task.of("t", "docker", Resources.cores(cores).memoryMib(100)))
                .withUpdate(Update.NONE);
    }

    public static Job batch(String id, int priority, int count, int cores) {
        return Job.batch(id, group("g", count, cores)).withPriority(priority);
    }

    static Job gang(Job job) {
        return job.withAllAtOnce(true);
    }

    static Job each(Job job, UnaryOperator<TaskGroup> change) {
        return job.withGroups(job.groups().stream().map(change).toList());
    }

    /** Whole devices, or a share of one. */
    public static Job gpus(Job job, int count, int thousandths) {
        TaskNeeds needs =
                new TaskNeeds(0, 0, 0, List.of(new DeviceAsk("gpu", count, thousandths, List.of(), List.of())));
        return each(job, group -> group.withTasks(List.of(group.tasks().get(0).withNeeds(needs))));
    }

    /** Submits the jobs at the same moment. */
    void submit(Job... jobs) {
        List<CompletableFuture<GatewayMessage.Answer>> responses = new ArrayList<>();
        for (Job job : jobs) {
            responses.add(region.submit(job));
        }
        settle();
        responses.forEach(response -> assertInstanceOf(GatewayMessage.Accepted.class, response.getNow(null)));
    }

    void write(Command command) {
        CommandOutcome outcome = region.write(command);
        assertFalse(outcome instanceof CommandOutcome.Refused, outcome::toString);
        settle();
    }

    void advance(long durationMs) {
        region.advance(durationMs);
        settle();
    }

    private void settle() {
        for (boolean hasStarted = true; hasStarted; ) {
            StateView view = region.settle();
            List<Allocation> starting = all().stream()
                    .filter(row -> !row.isTerminal() && !row.isReported())
                    .filter(row -> new StartOrder(view).before(row).isEmpty())
                    .toList();
            starting.forEach(row -> region.write(report(row, ClientStatus.RUNNING)));
            hasStarted = !starting.isEmpty();
        }
    }

    private static Command report(Allocation row, ClientStatus status) {
        return Command.Report.of(row.nodeId(), List.of(new ReportItem(row.id(), status, Health.UNKNOWN)));
    }

    void end(Allocation row, ClientStatus status) {
        write(report(row, status));
    }

    void finishShutdowns() {
        all().stream().filter(Allocation::isShuttingDown).forEach(row -> end(row, ClientStatus.COMPLETE));
    }

    StateView view() {
        return region.view();
    }

    private List<Allocation> all() {
        List<Allocation> all = new ArrayList<>();
        view().forEachJob(job -> all.addAll(view().allocationsOfJob(job.key())));
        return all;
    }

    /** The live allocations of the jobs whose id begins so. */
    List<Allocation> live(String prefix) {
        return all().stream()
                .filter(row -> !row.isTerminal() && row.slot().job().id().startsWith(prefix))
                .toList();
    }

    long runningCount(String prefix) {
        return live(prefix).stream().filter(Allocation::isReported).count();
    }

    /** The job of each allocation that was ever evicted, sorted. */
    List<String> evicted() {
        return all().stream()
                .filter(row -> row.status().desired() == DesiredStatus.EVICT)
                .map(row -> row.slot().job())
                .map(JobKey::id)
                .sorted()
                .toList();
    }

    @Override
    public void close() {
        region.close();
    }
}
