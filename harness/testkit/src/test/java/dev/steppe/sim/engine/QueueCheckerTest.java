package dev.steppe.sim.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.steppe.base.OperatingFault;
import dev.steppe.check.InvariantViolated;
import dev.steppe.claim.QueueSettings;
import dev.steppe.command.Command;
import dev.steppe.command.Command.CommitPlans;
import dev.steppe.command.Command.ConcludeEvaluations.Conclusion;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.NodeReport;
import dev.steppe.command.ReportItem;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.field.Fields;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.Topology;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Blockage;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Waiting;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.server.SteppedRegion;
import dev.steppe.state.StateView;
import dev.steppe.workload.Workload;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The states that no mutant reaches. The regions have no planners, so the tests write the conclusions. */
class QueueCheckerTest {
    private static final Waiting FOR_CAPACITY = new Waiting(Blockage.NONE, "", Evaluation.Trigger.QUEUED_ALLOCS);

    private final Findings findings = new Findings();
    private final QueueChecker checker = new QueueChecker(findings, new QueueHistory(findings, false));

    @AutoClose
    private final SteppedRegion region = SteppedRegion.builder().planners(0).open();

    QueueCheckerTest() throws OperatingFault {
        region.write(
                new Command.WriteKeyValues(List.of(QueueSettings.POLICY.put("", QueuePolicy.NONE, Command.ANY_INDEX))));
        node("a");
    }

    @Test
    void excusesLostRacesForAMinute() {
        block(job("web", 100), Waiting.FOR_CALM);
        checker.check(region.view(), 0);
        checker.check(region.view(), 61_000);
        assertFalse(findings.hasViolation());
        checker.check(region.view(), 64_000);
        assertEquals(
                "PL13",
                assertThrows(InvariantViolated.class, findings::throwViolation).invariant());
    }

    @ParameterizedTest
    @CsvSource({"900, ''", "901, PL13"})
    void excusesAReservationOnlyIfItsJobFitsBesideSystemJobs(int cpuMhz, String rule) {
        reserveAtOnce();
        place(job("logs", 100).withType(JobType.SYSTEM));
        block(job("large", cpuMhz), FOR_CAPACITY);
        block(job("small", 100), FOR_CAPACITY);
        assertEquals(rule, violatedRule("small"));
    }

    @ParameterizedTest
    @CsvSource({
        // The attempts of the failed job; the size and priority of the waiting one; the seconds since the failure.
        "1, 401, 50, 599, ''",
        "1, 400, 50, 0, PL13",
        "1, 401, 51, 0, PL13",
        "1, 401, 50, 601, PL13",
        "0, 401, 50, 0, PL13"
    })
    void excusesOnlyTheRoomOfARetryAheadForTenMinutes(
            int attempts, int cpuMhz, int priority, int seconds, String rule) {
        Reschedule policy = new Reschedule(attempts, 3_600_000, 5_000, Reschedule.Growth.CONSTANT, 0, false);
        place(Job.batch("work", job("work", 600).groups().getFirst().withReschedule(policy)));
        AllocationId id =
                region.view().allocationsOfJob(JobKey.of("work")).getFirst().id();
        ReportItem failure = new ReportItem(
                id, Allocation.ClientStatus.FAILED, Allocation.Health.UNHEALTHY, History.Tasks.UNHEARD, Fields.NONE);
        region.write(new Command.Report(List.of(new NodeReport("a", List.of(failure))), false, Fields.NONE));
        block(job("small", cpuMhz).withPriority(priority), FOR_CAPACITY);

        QueueChecker.Unused unused =
                checker.unused(region.view(), JobKey.of("small"), region.nowMs() + 1_000L * seconds);
        assertEquals(rule, unused == null ? "" : unused.rule());
    }

    @ParameterizedTest
    @CsvSource({"1, PL20", "2, ''"})
    void excusesNoMoreNodesThanTheJobAheadHasAllocations(int count, String rule) {
        reserveAtOnce();
        node("b");
        place(batch("work", 2, Scarcity.CPU, 600));
        block(batch("large", count, Scarcity.CPU, 1_000), FOR_CAPACITY);
        block(job("small", 100), FOR_CAPACITY);
        assertEquals(rule, violatedRule("small"));
    }

    @ParameterizedTest
    @CsvSource({
        "BANDWIDTH, BANDWIDTH, ''",
        "BANDWIDTH, SEATS, PL20",
        "SEATS, SEATS, ''",
        // A job that lacks a limit holds no node yet.
        "SEATS, BANDWIDTH, PL13"
    })
    void excusesOnlyWhatTheJobAheadNeeds(Scarcity ofLarge, Scarcity ofSmall, String rule) {
        reserveAtOnce();
        place(batch("work", 1, ofLarge, 2));
        block(batch("large", 1, ofLarge, 4), FOR_CAPACITY);
        block(batch("small", 1, ofSmall, 1), FOR_CAPACITY);
        assertEquals(rule, violatedRule("small"));
    }

    @ParameterizedTest
    @CsvSource({"SEATS, 50, PL13", "SEATS, 60, ''", "BANDWIDTH, 50, PL13", "BANDWIDTH, 60, ''"})
    void excusesNoJobThatEndsBeforeTheJobAheadCanStart(Scarcity scarcity, int seconds, String rule) {
        reserveAtOnce();
        place(timed(batch("work", 1, scarcity, 2), 60));
        block(batch("large", 1, scarcity, 4), FOR_CAPACITY);
        block(timed(batch("small", 1, scarcity, 1), seconds), FOR_CAPACITY);
        assertEquals(rule, violatedRule("small"));
    }

    @ParameterizedTest
    @CsvSource({"0, ''", "60, PL13"})
    void excusesNoSmallJobWhileSmallJobsGoFirst(int seconds, String rule) {
        reserveAtOnce();
        QueuePolicy policy =
                QueuePolicy.builder().smallFirst(Duration.ofSeconds(seconds)).build();
        region.write(new Command.WriteKeyValues(List.of(QueueSettings.POLICY.put("", policy, Command.ANY_INDEX))));
        place(batch("work", 1, Scarcity.SEATS, 2));
        block(batch("large", 2, Scarcity.SEATS, 4), FOR_CAPACITY);
        block(batch("small", 1, Scarcity.SEATS, 1), FOR_CAPACITY);
        assertEquals(rule, violatedRule("small"));
    }

    @ParameterizedTest
    @CsvSource({"true, r1, PL13", "true, r2, ''", "true, '', ''", "false, r2, PL13"})
    void excusesAGangOnlyIfNoRequiredValueHasRoom(boolean isRequired, String secondRack, String rule) {
        node("b", "r1");
        node("c", secondRack);
        Topology topology = isRequired ? Topology.require(RandomJobs.RACK) : Topology.prefer(RandomJobs.RACK);
        block(gang(topology), FOR_CAPACITY);
        assertEquals(rule, violatedRule("gang"));
    }

    @ParameterizedTest
    @CsvSource({"true, PL20", "false, ''"})
    void excusesOnlyOneValueForAGangAheadThatRequiresOne(boolean isRequired, String rule) {
        reserveAtOnce();
        node("b", "r1");
        node("c", "r1");
        node("d", "r2");
        node("e", "r2");
        block(gang(isRequired ? Topology.require(RandomJobs.RACK) : Topology.NONE), FOR_CAPACITY);
        block(gang(Topology.require(RandomJobs.RACK)).named(JobKey.of("behind"), "behind"), FOR_CAPACITY);
        assertEquals(rule, violatedRule("behind"));
    }

    @ParameterizedTest
    @CsvSource({"false, 4, ''", "false, 5, PL20", "true, 5, ''"})
    void excusesOnlyFourEqualJobsUnlessTheyHaveWaited(boolean haveWaited, int count, String rule) {
        ReservationConfig config = new ReservationConfig(haveWaited ? 0 : ReservationConfig.NEVER, true);
        region.write(new Command.WriteKeyValues(List.of(QueueSettings.OF_REGION.put("", config, Command.ANY_INDEX))));
        IntStream.range(1, count).forEach(number -> node("node-" + number));
        place(batch("work", count, Scarcity.CPU, 600));
        for (int number = 0; number < count; number++) {
            block(batch("large-" + number, 1, Scarcity.CPU, 1_000).withPriority(55), FOR_CAPACITY);
        }
        block(job("small", 100), FOR_CAPACITY);
        assertEquals(rule, violatedRule("small"));
    }

    /** The first placement begins a round, and three more overtake. The hold lies between two checks. */
    @ParameterizedTest
    @CsvSource({"large, false", "other, true"})
    void countsNoOvertakingWhileTheJobIsHeld(String heldId, boolean isViolated) {
        OvertakingChecker overtaking = new OvertakingChecker(findings, new QueueHistory(findings, false));
        Consumer<Command> apply = command -> {
            StateView before = region.view();
            CommandOutcome outcome = region.write(command);
            overtaking.check(new AppliedEntry(region.term(), command, outcome, before, region.view()));
        };
        reserveAtOnce();
        submit(job("other", 2_000));
        block(batch("large", 1, Scarcity.DISK, 1_000).withPriority(55), FOR_CAPACITY);

        for (int number = 0; number < 3; number++) {
            region.advance(2_000);
            Plan plan = planOf(batch("small-" + number, 1, Scarcity.DISK, 200));
            apply.accept(new CommitPlans(region.term(), List.of(new CommitPlans.Numbered(number + 1, plan))));
        }
        apply.accept(new Command.HoldJob(JobKey.of(heldId), true));
        Plan last = planOf(batch("last", 1, Scarcity.DISK, 200));
        apply.accept(new CommitPlans(region.term(), List.of(new CommitPlans.Numbered(4, last))));
        apply.accept(new Command.HoldJob(JobKey.of(heldId), false));
        region.advance(2_000);
        apply.accept(new CommitPlans(region.term(), List.of()));

        assertEquals(isViolated, findings.hasViolation());
    }

    private static Job gang(Topology topology) {
        return batch("gang", 2, Scarcity.CPU, 1_000).withAllAtOnce(true).withTopology(topology);
    }

    private void node(String id, String rack) {
        Node node = Node.of(id, "dc1", new Resources(1_000, 1_000, 1_000)).toBuilder()
                .meta(new TreeMap<>(rack.isEmpty() ? Map.of() : Map.of("rack", rack)))
                .build();
        region.write(new Command.RegisterNodes(List.of(node)));
    }

    private String violatedRule(String jobId) {
        QueueChecker.Unused unused = checker.unused(region.view(), JobKey.of(jobId), region.nowMs());
        return unused == null ? "" : unused.rule();
    }

    private void node(String id) {
        Node node = Node.of(id, "dc1", new Resources(1_000, 1_000, 1_000)).withAmount(Workload.BANDWIDTH, 4);
        region.write(new Command.RegisterNodes(List.of(node)));
    }

    private void reserveAtOnce() {
        region.write(RegionLimits.put(Scarcity.LIMIT, 4));
        region.write(new Command.WriteKeyValues(
                List.of(QueueSettings.OF_REGION.put("", new ReservationConfig(0, false), Command.ANY_INDEX))));
    }

    private void place(Job job) {
        region.commit(List.of(planOf(job)));
    }

    private Plan planOf(Job job) {
        return new Planner(PlannerConfig.DEFAULT)
                .attempt(submit(job), region.view())
                .plan();
    }

    private static Job batch(String id, int count, Scarcity scarcity, int amount) {
        TaskGroup group = job(id, 100).groups().get(0).withCount(count);
        return Job.batch(id, scarcity.requestedBy(group, amount));
    }

    private static Job timed(Job job, int seconds) {
        return job.withGroups(List.of(job.groups().get(0).withMaxRunDuration(Duration.ofSeconds(seconds))));
    }

    private static Job job(String id, int cpuMhz) {
        return Job.of(id, TaskGroup.of("web", 1, Task.of("main", "exec", cpuMhz, 100)));
    }

    private Evaluation submit(Job job) {
        region.write(new Command.Submit(job, Command.ANY_INDEX, 0));
        return region.view().evaluationsOfJob(job.key()).get(0);
    }

    private void block(Job job, Waiting waiting) {
        long evalId = submit(job).id();
        Conclusion end =
                new Conclusion(evalId, Evaluation.Status.FAILED, region.view().index(), List.of(), waiting);
        region.write(new Command.ConcludeEvaluations(region.term(), List.of(end)));
    }
}
