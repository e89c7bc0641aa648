package dev.steppe.planner;

import static dev.steppe.planner.SteppedFleet.each;
import static dev.steppe.planner.SteppedFleet.group;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.keyvalue.Quota;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.planner.EvaluationRun.Step;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateTx;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A state machine and one planner, without a leader: nothing is planned until a test says so. */
public final class PlannerFixture {
    public final EngineWorld world;
    final Planner planner = new Planner(PlannerConfig.DEFAULT);

    public PlannerFixture() {
        world = new EngineWorld();
    }

    PlannerFixture(int level) {
        world = EngineWorld.atLevel0();
        write(new Command.RaiseLevel(level));
    }

    /** A node with its id in {@code meta.id}, 10,000 MiB of memory and 100,000 MiB of disk. */
    public static Node node(String id, int cores) {
        return Node.of(id, "dc1", new Resources(cores * 1_000, 10_000, 100_000)).withMeta("id", id);
    }

    public static Node node(String id, int cores, int gpuCount) {
        List<DeviceGroup.Instance> instances = IntStream.range(0, gpuCount)
                .mapToObj(number -> new DeviceGroup.Instance(id + "-" + number, true))
                .toList();
        DeviceGroup devices = new DeviceGroup("acme", "gpu", "g", instances, new TreeMap<>());
        return node(id, cores).toBuilder()
                .equipment(Equipment.PLAIN.toBuilder().devices(List.of(devices)).build())
                .build();
    }

    /** A service without deployments. Its group {@code g} needs 100 MiB of memory and 300 MiB of disk. */
    public static Job service(String id, int count, int cores) {
        return Job.of(id, group("g", count, cores));
    }

    public static Job withTask(Job job, UnaryOperator<Task> change) {
        return each(
                job, group -> group.withTasks(List.of(change.apply(group.tasks().get(0)))));
    }

    static Job withPolicies(Job job, UnaryOperator<GroupPolicies> change) {
        return each(job, group -> group.with(group.preferences(), change.apply(group.policies()), group.needs()));
    }

    static List<Constraint> onNode(String operator, String id) {
        return List.of(new Constraint("${meta.id}", operator, id));
    }

    static Plan planOf(PlanAttempt attempt) {
        assertNotNull(attempt.plan(), attempt::toString);
        return attempt.plan();
    }

    /** The node of each placement. */
    static List<String> nodesOf(PlanAttempt attempt) {
        return places(attempt).map(Plan.Place::nodeId).toList();
    }

    /** Group, ordinal and node of each placement, such as {@code g0 n1}. */
    static List<String> placesOf(PlanAttempt attempt) {
        return places(attempt)
                .map(place -> place.group() + place.ordinal() + " " + place.nodeId())
                .toList();
    }

    private static Stream<Plan.Place> places(PlanAttempt attempt) {
        return attempt.plan() == null ? Stream.of() : attempt.plan().places().stream();
    }

    public StateView view() {
        return world.view();
    }

    JobVersion version(Job job) {
        return Objects.requireNonNull(view().job(job.key()));
    }

    List<Allocation> live(Job job) {
        return world.live(job.key());
    }

    void write(Command command) {
        CommandOutcome outcome = world.apply(command);
        assertFalse(outcome instanceof CommandOutcome.Refused, outcome::toString);
    }

    /** Adds nodes n0, n1 and so on, with so many cores. */
    void nodes(int... cores) {
        for (int count : cores) {
            world.nodes(node("n" + view().nodeCount(), count));
        }
    }

    void allowPreemption() {
        SchedulerConfig.Preemption all = new SchedulerConfig.Preemption(true, true, true, true);
        write(new Command.SetSchedulerConfig(
                new SchedulerConfig(SchedulerConfig.Algorithm.BINPACK, all, false, false, false)));
    }

    /** Puts the default namespace under the quota {@code q}. */
    void quota(QuotaLimit limit) {
        write(new Command.WriteKeyValues(List.of(Quota.TABLE.put("q", Quota.of(limit), Command.ANY_INDEX))));
        write(new Command.WriteKeyValues(List.of(Quota.ASSIGNMENTS.put("default", "q", Command.ANY_INDEX))));
    }

    /** Submits the job and plans it; commits nothing. */
    PlanAttempt attempt(Job job) {
        return planner.attempt(world.submit(job), view());
    }

    /** Plans the stored version of the job; commits nothing. */
    PlanAttempt attemptAgain(Job job) {
        Evaluation evaluation = world.requestEvaluation(job.key());
        return planner.attempt(evaluation, view());
    }

    Explanation explain(Job job) {
        return planner.explain(world.submit(job), view());
    }

    /** Apply must accept the whole plan. */
    void commit(PlanAttempt attempt) {
        assertEquals("", world.commit(planOf(attempt)).refusal());
    }

    /** Submits and places the job, and reports its allocations as running and healthy; returns them. */
    public List<Allocation> run(Job job) {
        answer(world.submit(job));
        world.heal(job.key());
        return live(job);
    }

    /** Answers all evaluations that are due. */
    void settle() {
        List<Evaluation> open = new ArrayList<>();
        view().forEachOpenEvaluation(open::add);
        open.stream().filter(row -> row.isDueAt(world.nowMs())).forEach(this::answer);
    }

    /** Commits the plans of the evaluation, and concludes it. */
    void answer(Evaluation evaluation) {
        PlanAttempt attempt = planner.attempt(evaluation, view());
        for (int round = 0; attempt.plan() != null; round++) {
            assertTrue(round < 10, "the evaluation does not end");
            commit(attempt);
            if (!attempt.hasMore()) {
                break;
            }
            attempt = planner.attempt(evaluation, view());
        }
        Step.Conclude end = attempt.end();
        write(new Command.ConcludeEvaluations(
                EngineWorld.TERM,
                List.of(new Command.ConcludeEvaluations.Conclusion(
                        evaluation.id(), end.status(), end.snapshotIndex(), end.failures(), end.waiting()))));
    }

    void report(Allocation allocation, ClientStatus client) {
        world.report(allocation, client, Health.UNKNOWN);
    }

    /** Has the allocation leave its node, as an operator's stop does. */
    void migrate(Allocation allocation) {
        History.Transition migrate = new History.Transition(true, false, false, false);
        write(new Command.MarkAllocations(List.of(allocation.id()), migrate, Trigger.ALLOC_STOP));
    }

    /** The newest view with rows that a test writes by hand. The state machine does not learn of them. */
    StateView viewWith(Consumer<StateTx> rows) {
        StateStore store = StateStore.continuing(view());
        rows.accept(store.tx());
        return store.commit(view().index() + 1, view().logTimeMs());
    }
}
