package dev.steppe.rebalance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.command.Command.ChangeMoves;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.leader.retention.CollectionPolicy;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.MemberLoss;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.MoveStatus;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.model.reason.ReleasedSpelling;
import dev.steppe.model.retention.Cutoffs;
import dev.steppe.move.Disruption;
import dev.steppe.move.MoveReport;
import dev.steppe.move.StoredMove;
import dev.steppe.planner.EngineWorld;
import dev.steppe.planner.Past;
import dev.steppe.planner.PlanAttempt;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The runner, the planner and apply, entry by entry, so that a test decides which of them is late. */
final class MoveRunnerTest {
    private static final DrainSearch.Runner NO_SEARCHES = new DrainSearch.Runner() {
        @Override
        public void run(DrainSearch search) {
            throw new AssertionError("no node drains");
        }

        @Override
        public void cancel() {}
    };

    private EngineWorld world = EngineWorld.withPast();
    private final MoveRunner runner =
            new MoveRunner(new PluginChecks(List.of()), List.of(), nodeId -> List.of(), NO_SEARCHES);

    /** Runs the job on node a for hours, and adds node b. */
    private List<Allocation> run(Job job) {
        world.nodes(EngineWorld.node("a", 1 << 24));
        world.commit(planOf(world.submit(job)));
        world.heal(job.key());
        world.pass(Past.RUN_MS);
        world.nodes(EngineWorld.node("b", 1 << 24));
        return world.live(job.key());
    }

    private List<Allocation> liveOn(String nodeId) {
        return world.view().liveAllocationsOn(world.view().node(nodeId).ordinal());
    }

    private static Job web(int count, int cpuMhz, Update update) {
        return Job.of(
                "web",
                TaskGroup.of("g", count, Task.of("t", "exec", cpuMhz, 10)).withUpdate(update));
    }

    private static Job stoppingFirst(Job job) {
        TaskGroup group = job.groups().get(0);
        Disconnect unique = new Disconnect(0, 0, false, Disconnect.Keep.BEST_SCORE);
        return job.withGroups(List.of(group.withPolicies(group.policies().withDisconnect(unique))));
    }

    private PlanAttempt attemptOf(Evaluation evaluation) {
        return new Planner(PlannerConfig.DEFAULT, List.of(), new PluginChecks(List.of()))
                .attempt(evaluation, world.view());
    }

    private Plan planOf(Evaluation evaluation) {
        return Objects.requireNonNull(attemptOf(evaluation).plan());
    }

    private Plan nextPlan() {
        return planOf(Objects.requireNonNull(world.view().lastEvaluationOf(JobKey.of("web"))));
    }

    private void change(ChangeMoves.Step step, List<Allocation> rows) {
        world.apply(new ChangeMoves(
                step,
                rows.stream().map(row -> new ChangeMoves.Change(row.id(), "b")).toList()));
    }

    /** Applies what the runner proposes, until it has no more work. */
    private void work() {
        List<Command> proposals = new ArrayList<>();
        while (runner.doWork(world.view(), world.nowMs(), proposals::add) > 0) {
            for (Command command : proposals) {
                world.apply(command);
                runner.published(world.view());
            }
            proposals.clear();
        }
    }

    /** A new leader takes over, and does its work. */
    private void lead() {
        runner.start(world.view());
        work();
    }

    private long countIn(MoveStatus.State state) {
        return MoveReport.of(world.view()).values().stream()
                .filter(move -> move.state() == state)
                .count();
    }

    @Test
    void looksAtFewOfManyMovesForEachView() {
        change(ChangeMoves.Step.QUEUE, run(web(2_000, 10, Update.NONE)));
        runner.start(world.view());
        work();
        long countBefore = runner.examinedCount();

        for (int i = 0; i < 10; i++) {
            world.commit(nextPlan());
            runner.published(world.view());
            work();
            Allocation successor = liveOn("b").get(i);
            world.report(successor, ClientStatus.RUNNING, Health.HEALTHY);
            runner.published(world.view());
            work();
        }

        assertEquals(10, countIn(MoveStatus.State.DONE));
        assertTrue(runner.examinedCount() - countBefore < 200, () -> runner.examinedCount() - countBefore + " looks");
    }

    @Test
    void keepsAPredecessorThatADeploymentHasOnlyAllowedToBeRescheduled() {
        List<Allocation> rows = run(web(1, 10, Update.NONE));
        History.Transition reschedule = new History.Transition(false, true, false, false);
        world.apply(new Command.MarkAllocations(List.of(rows.get(0).id()), reschedule, Evaluation.Trigger.ALLOC_STOP));
        change(ChangeMoves.Step.QUEUE, rows);
        change(ChangeMoves.Step.BEGIN, rows);
        world.commit(nextPlan());
        assertEquals(2, world.live(JobKey.of("web")).size());
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void storesWhyAMoveHasFailedAsItsLevelDoes(int level) {
        world = EngineWorld.atLevel(level);
        List<Allocation> rows = run(web(1, 10, Update.NONE));
        change(ChangeMoves.Step.QUEUE, rows);
        change(ChangeMoves.Step.BEGIN, rows);
        world.commit(nextPlan());

        world.report(liveOn("b").get(0), ClientStatus.RUNNING, Health.UNHEALTHY);
        lead();

        AllocationId id = rows.get(0).id();
        String row =
                world.view().keyValue(StoredMove.TABLE.storedKey(id)).value().text();
        assertEquals(
                "\"To\":\"b\",\"Phase\":\"FAILED\","
                        + (level == 4
                                ? "\"Reason\":\"its successor is unhealthy\""
                                : "\"CodedReason\":[\"successor-unhealthy\"]")
                        + ",\"HoldsRoom\":false,\"AllowsOutage\":false,\"Forced\":false,\"RoomFor\":\"\"}",
                row.substring(row.indexOf("\"To\"")));
        world.apply(new Command.RaiseLevel(5));
        assertEquals(
                ReasonCode.SUCCESSOR_UNHEALTHY,
                MoveReport.of(world.view()).get(id).codedReason().code());
    }

    @Test
    void knowsAStoredReasonWhoseSentenceIsAmbiguous() {
        CodedReason reason = ReasonCode.TARGET_RESERVED.with("a is reserved for job b", "c");
        CodedReason read = ReleasedSpelling.MOVE.parse(ReleasedSpelling.MOVE.spell(reason));
        StoredMove move = new StoredMove(1, "b", StoredMove.Terms.PLAIN, StoredMove.Phase.WAITING, read, false);

        assertTrue(move.hasReason(reason, 4), "otherwise the runner would propose it without end");
        assertFalse(move.hasReason(ReasonCode.TARGET_RESERVED.with("a", "c"), 4));
    }

    @Test
    void repeatsAProposalThatWasLost() {
        change(ChangeMoves.Step.QUEUE, run(web(1, 10, Update.NONE)));
        runner.start(world.view());
        runner.doWork(world.view(), world.nowMs(), lost -> {});
        world.pass(1_000);

        work();

        assertEquals(1, countIn(MoveStatus.State.MOVING));
    }

    /** Queues a move to node b for each of six jobs. */
    private List<JobKey> queueSixMoves() {
        world.nodes(EngineWorld.node("a", 1 << 24));
        List<JobKey> jobs = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            jobs.add(JobKey.of("web-" + i));
            Job job = web(1, 10, Update.NONE).withKey(jobs.get(i));
            world.commit(planOf(world.submit(job)).concludingAt(world.view().index()));
            world.heal(jobs.get(i));
        }
        world.pass(Past.RUN_MS);
        world.nodes(EngineWorld.node("b", 1 << 24));
        change(ChangeMoves.Step.QUEUE, liveOn("a"));
        runner.start(world.view());
        return jobs;
    }

    @Test
    void beginsNoOtherMovesWhileItsProposalIsOnlyLate() {
        queueSixMoves();
        List<Command> proposals = new ArrayList<>();
        runner.doWork(world.view(), world.nowMs(), proposals::add);
        runner.doWork(world.view(), world.nowMs() + 1_000, proposals::add);

        proposals.forEach(world::apply);

        assertEquals(3, countIn(MoveStatus.State.MOVING));
    }

    @Test
    void beginsNoOtherMoveOfTheJobIfANewRequestOvertakesItsBegin() {
        List<Allocation> rows = run(web(2, 100, Update.NONE));
        world.apply(new Command.DrainNodes(List.of("a"), DrainSpec.withoutDeadline()));
        change(ChangeMoves.Step.DRAIN, rows.subList(0, 1));
        runner.start(world.view());
        List<Command> proposals = new ArrayList<>();
        runner.doWork(world.view(), world.nowMs(), proposals::add);
        change(ChangeMoves.Step.QUEUE, List.of(rows.get(1), rows.get(0)));
        runner.published(world.view());
        runner.doWork(world.view(), world.nowMs(), proposals::add);

        proposals.forEach(world::apply);

        assertEquals(1, countIn(MoveStatus.State.MOVING));
    }

    @Test
    void beginsNoMoveInThePlaceOfOneWhoseEndIsOnlyProposed() {
        List<JobKey> jobs = queueSixMoves();
        work();
        Plan plan = planOf(Objects.requireNonNull(world.view().lastEvaluationOf(jobs.get(0))));
        world.commit(plan.toBuilder()
                .places(List.of())
                .concludesAt(world.view().index())
                .build());
        runner.published(world.view());
        List<ChangeMoves.Step> steps = new ArrayList<>();

        for (int round = 0; round < 2; round++) {
            runner.doWork(world.view(), world.nowMs(), command -> steps.add(((ChangeMoves) command).operation()));
        }

        assertEquals(List.of(ChangeMoves.Step.SKIP), steps);
    }

    @Test
    void commitsNoStopOfAMoveWhoseSuccessorLosesItsRace() {
        List<Allocation> rows = run(web(2, 10, Update.NONE));
        change(ChangeMoves.Step.FORCE, rows.subList(0, 1));
        Plan plan = nextPlan();
        world.status(NodeStatus.DOWN, "b");

        world.commit(plan);

        assertEquals(1, plan.stops().size());
        assertEquals(rows, world.live(JobKey.of("web")));
    }

    @Test
    void stopsAPredecessorThatFailsWhileItsSuccessorIsPlanned() {
        List<Allocation> rows = run(web(1, 10, Update.NONE));
        change(ChangeMoves.Step.QUEUE, rows);
        change(ChangeMoves.Step.BEGIN, rows);
        Plan plan = nextPlan();
        world.report(rows.get(0), ClientStatus.FAILED, Health.UNKNOWN);

        world.commit(plan);

        assertEquals(1, liveOn("b").size());
        assertTrue(world.view().allocation(rows.get(0).id()).isServerTerminal());
    }

    @Test
    void skipsAForcedMoveOfASilentAllocationThatHasAReplacement() {
        Job job = web(1, 10, Update.NONE);
        TaskGroup group = job.groups().get(0);
        Disconnect patient = new Disconnect(3_600_000, 0, true, Disconnect.Keep.BEST_SCORE);
        List<Allocation> rows =
                run(job.withGroups(List.of(group.withPolicies(group.policies().withDisconnect(patient)))));
        world.status(NodeStatus.DISCONNECTED, "a");
        world.commit(nextPlan());
        assertEquals(1, liveOn("b").size());

        change(ChangeMoves.Step.FORCE, rows);

        StoredMove move = StoredMove.of(world.view(), rows.get(0).id());
        assertEquals(StoredMove.Phase.SKIPPED, move.phase());
        assertEquals(ReasonCode.NOT_RECONNECTED, move.reason().code());
    }

    @Test
    void commitsNoLossOfWorkThatHasSucceededMeanwhile() {
        Job job = web(1, 10, Update.NONE).withType(JobType.BATCH);
        world.nodes(EngineWorld.node("a", 100));
        world.commit(planOf(world.submit(job)));
        Allocation work = liveOn("a").get(0);
        world.nodes(EngineWorld.node("b", 100));
        world.status(NodeStatus.DISCONNECTED, "a");
        Plan plan = nextPlan();
        world.report(work, ClientStatus.COMPLETE, Health.UNKNOWN);

        world.commit(plan);

        assertEquals(1, plan.stops().size());
        assertEquals(List.of(), liveOn("b"));
        assertFalse(world.view().allocation(work.id()).isServerTerminal());
    }

    @Test
    void keepsAnEndedPredecessorFromCollectionUntilItsMoveIsOver() {
        Allocation predecessor = run(web(1, 10, Update.NONE)).get(0);
        change(ChangeMoves.Step.FORCE, List.of(predecessor));
        world.commit(nextPlan());
        world.report(predecessor, ClientStatus.COMPLETE, Health.UNKNOWN);
        assertFalse(isCollectable(predecessor));

        world.heal(JobKey.of("web"));
        lead();

        assertTrue(isCollectable(predecessor));
    }

    @Test
    void applyKeepsAnEndedPredecessorWhateverTheLeaderSays() {
        Allocation predecessor = run(web(1, 10, Update.NONE)).get(0);
        change(ChangeMoves.Step.FORCE, List.of(predecessor));
        world.commit(nextPlan());
        world.report(predecessor, ClientStatus.COMPLETE, Health.UNKNOWN);

        world.apply(new Command.Collect(
                        new Cutoffs(0, 0, 0, 0, 0),
                        List.of(),
                        List.of(predecessor.id()),
                        List.of(),
                        List.of(),
                        List.of())
                .decidedAt(world.view().index(), List.of()));

        assertNotNull(world.view().allocation(predecessor.id()));
    }

    private boolean isCollectable(Allocation row) {
        long index = world.view().index();
        return new CollectionPolicy(world.view(), new Cutoffs(index, index, index, index, index), world.nowMs())
                .isCollectable(Objects.requireNonNull(world.view().allocation(row.id())));
    }

    @Test
    void anAllocationStopsFirstWhileItRunsAVersionThatDemandsIt() {
        Allocation row = run(stoppingFirst(web(2, 10, Update.NONE))).get(0);

        world.apply(new Command.Submit(web(2, 10, Update.NONE), Command.ANY_INDEX, 0));

        assertEquals(
                1, Objects.requireNonNull(world.view().job(row.slot().job())).version());
        assertFalse(Disruption.startsFirst(world.view(), row));
    }

    @Test
    void takesAMoveBackIfASiblingFailsBeforeItsPlan() {
        List<Allocation> rows = run(stoppingFirst(web(2, 10, Update.NONE)));
        change(ChangeMoves.Step.QUEUE, rows.subList(0, 1));
        change(ChangeMoves.Step.BEGIN_INSTEAD, rows.subList(0, 1));
        Plan plan = nextPlan();
        world.report(rows.get(1), ClientStatus.RUNNING, Health.UNHEALTHY);

        assertEquals(0, world.commit(plan).placedCount());
        assertNull(attemptOf(Objects.requireNonNull(world.view().evaluation(plan.evalId())))
                .plan());
        lead();
        assertEquals(1, countIn(MoveStatus.State.WAITING));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keepsTheLastRunningReplicaIfItsHealthIsOpenOrItsGangRestartsWhole(boolean restartsWhole) {
        Job job = web(2, 10, Update.NONE);
        Job gang = job.withAllAtOnce(true).withMemberLoss(MemberLoss.RESTART);
        world.nodes(EngineWorld.node("a", 1 << 24));
        world.commit(planOf(world.submit(restartsWhole ? gang : stoppingFirst(job))));
        world.nodes(EngineWorld.node("b", 1 << 24));
        List<Allocation> rows = world.live(job.key());
        world.report(rows.get(0), ClientStatus.RUNNING, restartsWhole ? Health.HEALTHY : Health.UNKNOWN);
        world.report(rows.get(1), ClientStatus.RUNNING, Health.HEALTHY);
        change(ChangeMoves.Step.QUEUE, rows.subList(0, 1));
        lead();
        Plan plan = nextPlan();
        world.report(rows.get(1), ClientStatus.RUNNING, Health.UNHEALTHY);

        assertEquals(0, world.commit(plan).placedCount());
        assertNull(attemptOf(Objects.requireNonNull(world.view().evaluation(plan.evalId())))
                .plan());
        lead();
        assertEquals(1, countIn(MoveStatus.State.WAITING));
    }

    @Test
    void startsFirstIfAnUpdateThatAllowsItOvertakesTheBegin() {
        List<Allocation> rows = run(stoppingFirst(web(2, 10, Update.NONE)));
        change(ChangeMoves.Step.QUEUE, rows.subList(0, 1));
        List<Command> late = new ArrayList<>();
        runner.start(world.view());
        runner.doWork(world.view(), world.nowMs(), late::add);
        world.commit(planOf(world.submit(web(2, 10, Update.NONE))));

        late.forEach(world::apply);
        lead();

        assertEquals(1, world.commit(nextPlan()).placedCount());
        assertEquals(2, liveOn("a").size());
    }

    @Test
    void refusesTheStepOfAnUpdateIfAnotherReplicaFailsBeforeItsCommit() {
        List<Allocation> rows = run(web(2, 10, Update.DEFAULT));
        Plan plan = planOf(world.submit(web(2, 20, Update.DEFAULT)));
        world.report(rows.get(1), ClientStatus.RUNNING, Health.UNHEALTHY);

        world.commit(plan);

        assertEquals(rows.get(0), world.view().allocation(rows.get(0).id()));
    }

    @ParameterizedTest
    @CsvSource({"FINISH, UNHEALTHY", "FAIL, HEALTHY"})
    void ignoresAVerdictThatAReportHasOvertaken(ChangeMoves.Step step, Health health) {
        List<Allocation> rows = run(web(1, 10, Update.NONE));
        change(ChangeMoves.Step.QUEUE, rows);
        change(ChangeMoves.Step.BEGIN, rows);
        world.commit(nextPlan());
        world.report(liveOn("b").get(0), ClientStatus.RUNNING, health);

        world.apply(
                new ChangeMoves(step, List.of(new ChangeMoves.Change(rows.get(0).id(), ReasonCode.NONE.reason()))));

        assertEquals(2, world.live(JobKey.of("web")).size());
    }

    /** Marks the allocations as a drain of node a does, and returns how many of the job's are marked. */
    private long drain(List<Allocation> rows) {
        world.apply(new Command.DrainNodes(List.of("a"), DrainSpec.withoutDeadline()));
        world.apply(new Command.MarkAllocations(
                rows.stream().map(Allocation::id).toList(),
                new History.Transition(true, false, false, false),
                Evaluation.Trigger.NODE_DRAIN));
        return world.view().countOfJob(JobKey.of("web"), row -> row.transition().migrate());
    }

    @Test
    void marksNoReplicaBeforeTheDeadlineOfItsDrain() {
        assertEquals(0, drain(run(web(2, 10, Update.NONE))));
    }

    @Test
    void ignoresTheMarkOfADrainIfASiblingFailsBeforeIt() {
        world = EngineWorld.atLevel(4);
        List<Allocation> rows = run(web(2, 10, Update.NONE));
        world.report(rows.get(1), ClientStatus.FAILED, Health.HEALTHY);

        assertEquals(0, drain(rows.subList(0, 1)));
    }

    @Test
    void drainCountsACanaryAndTheAllocationThatItIsToReplaceOnce() {
        world = EngineWorld.atLevel(4);
        List<Allocation> rows = run(web(3, 10, Update.NONE));
        world.commit(planOf(world.submit(web(3, 20, Update.DEFAULT.withCanary(1, false)))));
        world.heal(JobKey.of("web"));

        assertEquals(4, world.live(JobKey.of("web")).size());
        assertEquals(1, drain(rows.subList(1, 3)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void commitsOnlyOneOfADrainAndAnUpdateThatHaveNotSeenEachOther(boolean isMarkFirst) {
        world = EngineWorld.atLevel(4);
        List<Allocation> rows = run(web(2, 10, Update.DEFAULT));
        world.apply(new Command.DrainNodes(List.of("a"), DrainSpec.withoutDeadline()));
        Plan update = planOf(world.submit(web(2, 20, Update.DEFAULT)));
        Command mark = new Command.MarkAllocations(
                List.of(rows.get(1).id()),
                new History.Transition(true, false, false, false),
                Evaluation.Trigger.NODE_DRAIN);

        if (isMarkFirst) {
            world.apply(mark);
        }
        world.commit(update);
        world.apply(mark);

        assertEquals(
                1,
                world.view()
                        .countOfJob(
                                JobKey.of("web"),
                                row -> row.isTerminal() || row.transition().migrate()));
        if (isMarkFirst) {
            assertEquals(1, nextPlan().stops().size(), "the update counts the allocation of the drain");
        }
    }

    @Test
    void leavesNewMovesToTheNextRoundOnceItHasReadEnoughAllocations() {
        world.nodes(EngineWorld.node("a", 1 << 24));
        List<Allocation> moving = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            Job job = web(5, 10, Update.NONE).withKey(JobKey.of("web-" + i));
            world.commit(planOf(world.submit(job)).concludingAt(world.view().index()));
            world.heal(job.key());
            moving.add(world.live(job.key()).get(0));
        }
        world.nodes(EngineWorld.node("b", 1 << 24));
        change(ChangeMoves.Step.QUEUE, moving);
        MoveRunner bounded =
                new MoveRunner(new PluginChecks(List.of()), List.of(), nodeId -> List.of(), NO_SEARCHES, 10);
        bounded.start(world.view());

        bounded.doWork(world.view(), world.nowMs(), world::apply);
        assertEquals(2, countIn(MoveStatus.State.MOVING));

        bounded.doWork(world.view(), world.nowMs(), world::apply);
        assertEquals(3, countIn(MoveStatus.State.MOVING));
    }
}
