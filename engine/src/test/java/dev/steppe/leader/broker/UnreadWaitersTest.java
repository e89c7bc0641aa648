package dev.steppe.leader.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.claim.Claims;
import dev.steppe.claim.QueuePosition;
import dev.steppe.claim.QueueSettings;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.keyvalue.Quota;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.planner.EngineWorld;
import dev.steppe.planner.EvaluationRun;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.planner.PlannerFixture;
import dev.steppe.queue.JobQueue;
import dev.steppe.queue.QueueView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A new leader that has read only a part of a long queue, beside a queue that has read all of it. */
final class UnreadWaitersTest implements BrokerOutput {
    private static final int JOB_COUNT = 3_000;

    private final PlannerFixture fixture = new PlannerFixture();
    private final EngineWorld world = fixture.world;
    private final Planner planner = new Planner(PlannerConfig.DEFAULT);
    private final EvalBroker broker = new EvalBroker(BrokerConfig.DEFAULT, this);
    private final JobQueue whole = new JobQueue(this::wake, PluginChecks.installed());
    private final Set<Long> wokenInWhole = new TreeSet<>();
    private final List<Long> canceled = new ArrayList<>();

    /** How the queue orders its jobs. */
    enum Rule {
        AGE,
        PRIORITIES,
        SHARES,
        SMALL_FIRST,
        QUOTA,
        RESERVATIONS
    }

    @Test
    void leasesANewJobBeforeItHasReadTheQueueAndThenReadsTheRest() {
        enqueue(Rule.AGE);
        lead();
        Evaluation fresh = world.submit(job("default", "fresh", 1));
        broker.onView(world.view(), world.nowMs());

        dispatch();

        assertEquals(fresh, broker.lease(world.nowMs()).evaluation());
        assertTrue(broker.blockedCount() < JOB_COUNT / 3, broker.blockedCount() + " jobs were read");
        readAll();
        assertEquals(JOB_COUNT, broker.blockedCount());
    }

    /** The new node has room for more jobs of each cohort than have been read. */
    @ParameterizedTest
    @EnumSource(Rule.class)
    void grantsAndReservesAsIfItHadReadTheWholeQueue(Rule rule) {
        enqueue(rule);
        lead();
        assertSameDispatch();
        assertTrue(broker.blockedCount() < JOB_COUNT / 2, broker.blockedCount() + " jobs were read");

        apply(new Command.RegisterNodes(List.of(node("large", 2_500))));

        assertSameDispatch();
        assertTrue(wokenInWhole.size() > 900 && wokenInWhole.size() < JOB_COUNT, wokenInWhole.size() + " were woken");
    }

    @Test
    void replacesTheFirstJobsOfACohortIfTheyAreStopped() {
        enqueue(Rule.AGE);
        lead();
        List<Evaluation> gone = blocked().stream()
                .filter(row -> row.job().namespace().equals("b"))
                .limit(600)
                .toList();
        apply(new Command.ConcludeEvaluations(
                EngineWorld.TERM,
                gone.stream()
                        .map(row -> new Command.ConcludeEvaluations.Conclusion(
                                row.id(), Evaluation.Status.CANCELED, row.snapshotIndex(), List.of()))
                        .toList()));
        gone.forEach(row -> whole.remove(row.job()));

        apply(new Command.RegisterNodes(List.of(node("large", 2_500))));

        assertSameDispatch();
    }

    @Test
    void plansANewEvaluationOfAnUnreadJobFromItsPlaceAndEndsItsWait() {
        enqueue(Rule.AGE);
        lead();
        Evaluation last = blocked().get(JOB_COUNT - 1);
        Evaluation again = world.requestEvaluation(last.job());
        broker.onView(world.view(), world.nowMs());

        assertEquals(
                QueuePosition.of(last, world.view()),
                broker.lease(world.nowMs()).position());

        apply(new Command.ConcludeEvaluations(
                EngineWorld.TERM,
                List.of(new Command.ConcludeEvaluations.Conclusion(
                        again.id(), Evaluation.Status.COMPLETE, world.view().index(), List.of()))));
        assertEquals(List.of(last.id()), canceled);
        readAll();
        assertEquals(JOB_COUNT - 1, broker.blockedCount());
    }

    /** The first weight puts the jobs of the two namespaces into lanes of their own. */
    @Test
    void readsEverythingOverSeveralDutyCyclesOnceTheRulesChangeAndLeasesNothingMeanwhile() {
        enqueue(Rule.AGE);
        lead();
        dispatch();
        apply(new Command.WriteKeyValues(List.of(QueueSettings.WEIGHTS.put("b", 2, Command.ANY_INDEX))));
        apply(new Command.RegisterNodes(List.of(node("large", 2_500))));

        broker.dispatch(world.nowMs());

        assertTrue(broker.blockedCount() < JOB_COUNT, broker.blockedCount() + " jobs were read");
        assertNull(broker.lease(world.nowMs()));
        assertSameDispatch();
        assertEquals(JOB_COUNT, broker.blockedCount());
    }

    @Test
    void leasesNoNewJobBeforeItHasIndexedTheQueueUnderNewRules() {
        enqueue(Rule.AGE);
        lead();
        readAll();
        QueueView before = broker.dispatch(world.nowMs());
        apply(reserveAfter(1_000));
        Evaluation fresh = world.submit(job("default", "fresh", 1));
        broker.onView(world.view(), world.nowMs());

        assertSame(before, broker.dispatch(world.nowMs()));
        assertNull(broker.lease(world.nowMs()));

        assertEquals(world.view().index(), dispatch().view().index());
        assertEquals(fresh, broker.lease(world.nowMs()).evaluation());
    }

    @Test
    void schedulesAlthoughTheRulesChangeInEveryDutyCycle() {
        enqueue(Rule.AGE);
        lead();
        readAll();
        apply(new Command.RegisterNodes(List.of(node("large", 10))));

        int cycleCount = 0;
        for (; broker.lease(world.nowMs()) == null; cycleCount++) {
            assertTrue(cycleCount < 10, "nothing is leased");
            apply(reserveAfter(1_000 * (1 + cycleCount)));
            broker.dispatch(world.nowMs());
        }

        assertTrue(cycleCount > 1, "the whole queue was indexed at once");
    }

    @ParameterizedTest
    @ValueSource(strings = {"node", "weight", "quota"})
    void keepsItsIndexWhenANodeGoesOrAWeightOrAQuotaChanges(String change) {
        world.nodes(node("first", 1));
        fixture.run(job("default", "small", 1));
        enqueue(Rule.SHARES);
        setUp(Rule.QUOTA);
        lead();
        readAll();
        long any = Command.ANY_INDEX;

        apply(
                switch (change) {
                    case "node" -> new Command.PurgeNode("first");
                    case "weight" -> new Command.WriteKeyValues(List.of(QueueSettings.WEIGHTS.put("b", 2, any)));
                    default ->
                        new Command.WriteKeyValues(
                                List.of(Quota.TABLE.put("q", Quota.of(QuotaLimit.of(9_000, 0)), any)));
                });

        assertEquals(world.view().index(), broker.dispatch(world.nowMs()).view().index());
    }

    private static Command reserveAfter(long afterMs) {
        return new Command.WriteKeyValues(
                List.of(QueueSettings.OF_REGION.put("", new ReservationConfig(afterMs, true), Command.ANY_INDEX)));
    }

    /** Runs duty cycles until the claims are those of the newest view. */
    private QueueView dispatch() {
        for (int cycle = 0; ; cycle++) {
            assertTrue(cycle < JOB_COUNT, "the indexing does not end");
            QueueView queue = broker.dispatch(world.nowMs());
            if (queue != null && queue.view().index() == world.view().index()) {
                return queue;
            }
        }
    }

    /**
     * Fills one node, and lets jobs of two namespaces and two sizes wait. Half of them have a template of their own.
     */
    private void enqueue(Rule rule) {
        world.nodes(node("n0", 4));
        fixture.run(job("default", "fill", 4));
        setUp(rule);
        SplittableRandom random = new SplittableRandom(3);
        List<Command.ConcludeEvaluations.Conclusion> conclusions = new ArrayList<>();
        for (int i = 0; i < JOB_COUNT; i++) {
            boolean isOfB = random.nextBoolean();
            Job job = job(isOfB ? "b" : "default", "j" + i, random.nextBoolean() ? 1 : 3);
            TaskGroup group = job.groups().get(0).withMeta(new TreeMap<>(Map.of("input", "" + (i % 2) * i)));
            job = job.withGroups(List.of(group)).withPriority(rule == Rule.PRIORITIES && isOfB ? 60 : 50);
            Evaluation evaluation = world.submit(job);
            EvaluationRun.Step.Conclude end =
                    (EvaluationRun.Step.Conclude) new EvaluationRun(planner, evaluation, 0).plan(world.view());
            conclusions.add(new Command.ConcludeEvaluations.Conclusion(
                    evaluation.id(), end.status(), end.snapshotIndex(), end.failures(), end.waiting()));
            if (conclusions.size() == 100) {
                Collections.shuffle(conclusions, new Random(i)); // Blocked evaluations are not in the queue's order.
                world.apply(new Command.ConcludeEvaluations(EngineWorld.TERM, List.copyOf(conclusions)));
                conclusions.clear();
            }
        }
    }

    private void setUp(Rule rule) {
        long any = Command.ANY_INDEX;
        List<Write> writes = switch (rule) {
            case AGE -> List.of();
            case PRIORITIES, RESERVATIONS ->
                List.of(QueueSettings.OF_REGION.put("", new ReservationConfig(1_000, true), any));
            case SHARES -> List.of(QueueSettings.WEIGHTS.put("b", 3, any));
            case SMALL_FIRST ->
                List.of(QueueSettings.POLICY.put(
                        "",
                        QueuePolicy.builder().smallFirst(Duration.ofHours(1)).build(),
                        any));
            case QUOTA ->
                List.of(
                        Quota.TABLE.put("q", Quota.of(QuotaLimit.of(700_000, 0)), any),
                        Quota.ASSIGNMENTS.put("b", "q", any));
        };
        writes.forEach(write -> world.apply(new Command.WriteKeyValues(List.of(write))));
    }

    private static Node node(String id, int cores) {
        return Node.of(id, "dc1", new Resources(1_000 * cores, 10_000_000, 10_000_000));
    }

    private static Job job(String namespace, String id, int cores) {
        return Job.batch(id, TaskGroup.of("g", 1, Task.of("t", "docker", 1_000 * cores, 10)))
                .withKey(new JobKey(namespace, id));
    }

    private List<Evaluation> blocked() {
        List<Evaluation> rows = new ArrayList<>();
        world.view().forEachOpenEvaluation(rows::add);
        return rows;
    }

    private void lead() {
        broker.lead(world.view(), world.nowMs());
        whole.reset(world.view());
        blocked().forEach(row -> whole.add(row, null, null, world.nowMs()));
    }

    private void apply(Command command) {
        world.apply(command);
        broker.onView(world.view(), world.nowMs());
        whole.onView(world.view());
    }

    private void readAll() {
        for (int cycle = 0; broker.hasBacklog(); cycle++) {
            assertTrue(cycle < JOB_COUNT, "the reading does not end");
            broker.dispatch(world.nowMs());
        }
    }

    private void assertSameDispatch() {
        do {
            whole.dispatch(world.nowMs());
        } while (whole.isUnfinished());
        Claims expected = whole.published().claims();
        Claims claims = dispatch().claims();
        Set<Long> woken = new TreeSet<>();
        for (Lease lease = broker.lease(world.nowMs()); lease != null; lease = broker.lease(world.nowMs())) {
            woken.add(lease.evaluation().id());
        }
        assertEquals(wokenInWhole, woken);
        for (int ordinal = 0; ordinal < world.view().nodeCount(); ordinal++) {
            assertEquals(expected.on(ordinal), claims.on(ordinal));
        }
        assertEquals(expected.ofAccounts(), claims.ofAccounts());
    }

    private void wake(long evalId) {
        wokenInWhole.add(evalId);
        whole.woken(world.evaluation(evalId).job());
    }

    @Override
    public void conclude(Evaluation evaluation, Evaluation.Status status) {
        canceled.add(evaluation.id());
    }

    @Override
    public void followUp(JobKey job, Evaluation.Trigger trigger, long waitUntilMs) {
        throw new AssertionError("a follow-up of " + job);
    }
}
