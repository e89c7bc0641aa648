package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.Submission;
import dev.steppe.fsm.JobPolicy;
import dev.steppe.fsm.Namespaces;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.keyvalue.Namespace;
import dev.steppe.model.config.NodePool;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.History;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Deletions and launches that depend on all jobs are decided by the leader, in parts, as apply decided them at level 4.
 */
final class JobSearchTest {
    private static final long ANY = Command.ANY_INDEX;
    private static final String POOL = "gpu";
    private static final JobKey WORK = new JobKey("team", "work");
    private static final JobKey CRON = new JobKey("team", "cron");
    private static final Command PUT_NAMESPACE =
            new Command.WriteKeyValues(List.of(Namespace.TABLE.put("team", Namespace.UNRESTRICTED, ANY)));
    private static final Command DROP_NAMESPACE =
            new Command.WriteKeyValues(List.of(Namespace.TABLE.delete("team", ANY)));
    private static final Command PUT_POOL = new Command.PutNodePool(NodePool.of(POOL));
    private static final Command DROP_POOL = new Command.DropNodePool(POOL);

    private ManualLog log;
    private ManualServer server;
    private long requestCount;

    private static Job batch(JobKey key) {
        return Job.batch(key.id(), TaskGroup.of("g", 1, Task.of("run", "exec", 100, 64)))
                .withKey(key);
    }

    private static Job cron() {
        var periodic = new Lineage.Periodic(true, List.of("0 0 1 1 *"), true, "UTC");
        return batch(CRON).withLineage(new Lineage(periodic, null, "", false));
    }

    private static Command submit(Job job) {
        return new Command.Submit(job, ANY, 0);
    }

    private void open(int level) {
        log = ManualLog.withNode(level);
        log.write(PUT_NAMESPACE);
        log.write(PUT_POOL);
        log.write(new Command.DeclareNamespaces());
        requestCount = 0;
    }

    /** A parent has no evaluation, so the jobs keep no planner busy. */
    private void leadWithMoreJobsThanTwoCyclesRead() {
        open(5);
        Lineage parent = new Lineage(
                null, new Lineage.Parameterized(Lineage.PayloadRule.OPTIONAL, List.of(), List.of()), "", false);
        log.write(new Command.Submit(IntStream.range(0, 2 * JobSearch.READS_MAX)
                .mapToObj(i -> new Submission(
                        batch(new JobKey("default", "other-" + i)).withLineage(parent), ANY, 0))
                .toList()));
        server = new ManualServer(log).lead();
        server.settle();
    }

    private void post(Command... commands) {
        for (Command command : commands) {
            server.post(
                    command instanceof Command.Submit submit
                            ? new GatewayMessage.Submit(
                                    ++requestCount, submit.items().get(0).job(), ANY, 0)
                            : new GatewayMessage.Propose(++requestCount, command));
        }
    }

    private void cycle() throws Exception {
        server.agent("leader").doWork();
    }

    private List<String> responses() {
        server.settle();
        Map<Long, String> byId = new TreeMap<>();
        for (GatewayMessage.Answer response : ManualLog.take(server.responses)) {
            byId.put(
                    response.requestId(),
                    response instanceof GatewayMessage.Refused refused
                            ? refused.refusal().code().name()
                            : response.getClass().getSimpleName());
        }
        return List.copyOf(byId.values());
    }

    @Test
    void readsOnlyAPortionInEachDutyCycleHoweverManyRequestsArrive() throws Exception {
        leadWithMoreJobsThanTwoCyclesRead();
        post(DROP_NAMESPACE, PUT_POOL, PUT_POOL, PUT_POOL, submit(batch(WORK)));
        cycle();
        assertEquals(List.of(), log.open());

        cycle();
        cycle();
        assertEquals(DROP_NAMESPACE, log.open().get(0));
        assertEquals(List.of("Accepted", "Accepted", "Accepted", "Accepted", "JOB_NAMESPACE_MISSING"), responses());
    }

    @Test
    void findsAJobThatIsStillInFlightBehindAllOthers() {
        leadWithMoreJobsThanTwoCyclesRead();
        post(submit(batch(WORK).withNodePool(POOL)), DROP_NAMESPACE, DROP_POOL);

        assertEquals(List.of("Accepted", "NAMESPACE_IN_USE", "POOL_HAS_JOBS"), responses());
    }

    @Test
    void searchesAnewIfAnotherServerHasLedMeanwhile() throws Exception {
        leadWithMoreJobsThanTwoCyclesRead();
        post(DROP_NAMESPACE);
        cycle();
        log.submit(batch(WORK));
        server.follow(2).lead();
        ManualLog.take(server.responses);
        post(DROP_NAMESPACE);
        server.settle();

        assertTrue(Namespaces.exists(log.view(), "team"));
    }

    @Test
    void launchesOfDifferentJobsDoNotWaitForEachOther() {
        open(5);
        JobKey other = new JobKey("team", "other");
        log.submit(cron());
        log.submit(cron().withKey(other));
        server = new ManualServer(log).lead();
        server.settle();
        post(
                new Command.LaunchPeriodic(CRON, 1_000),
                new Command.LaunchPeriodic(other, 1_000),
                new Command.LaunchPeriodic(CRON, 2_000));
        server.work();

        assertEquals(2, log.open().size());
        server.settle();
        assertEquals(1, log.view().childrenOf(CRON).size());
        assertEquals(2_000, log.view().lastLaunchMs(CRON));
    }

    @Test
    void applyStoresTheLeadersDecisionWithoutASearchOfItsOwn() {
        open(5);
        log.submit(batch(WORK).withNodePool(POOL));

        assertInstanceOf(CommandOutcome.Done.class, log.write(DROP_NAMESPACE));
        assertInstanceOf(CommandOutcome.Done.class, log.write(DROP_POOL));
    }

    @Test
    void decidesAsApplyDidAtLevelFour() {
        Set<String> seen = new TreeSet<>();
        for (long seed = 1; seed <= 40; seed++) {
            List<String> ofApply = history(4, seed);
            assertEquals(ofApply, history(5, seed), "seed " + seed);
            seen.addAll(ofApply);
        }
        List<String> wanted =
                List.of("NAMESPACE_IN_USE", "JOB_NAMESPACE_MISSING", "POOL_HAS_JOBS", "POOL_NOT_FOUND", "2 children");
        assertTrue(seen.containsAll(wanted), seen::toString);
    }

    /** The responses to random requests, which come in bursts, and how many children the periodic job gets. */
    private List<String> history(int level, long seed) {
        open(level);
        server = new ManualServer(log).lead();
        Random random = new Random(seed);
        List<String> history = new ArrayList<>();
        for (int i = 1; i <= 60; i++) {
            post(anyCommand(random, i));
            if (random.nextInt(3) == 0) {
                history.addAll(responses());
                history.add(log.view().childrenOf(CRON).size() + " children");
                reportAll(random.nextBoolean() ? Allocation.ClientStatus.RUNNING : Allocation.ClientStatus.COMPLETE);
            }
        }
        return history;
    }

    private static Command anyCommand(Random random, int step) {
        JobKey key = random.nextBoolean() ? WORK : CRON;
        List<Command> commands = List.of(
                submit(batch(WORK)),
                submit(batch(WORK).withNodePool(POOL)),
                submit(random.nextBoolean() ? cron() : cron().withNodePool(POOL)),
                new Command.LaunchPeriodic(CRON, 1_000L * step),
                new Command.LaunchPeriodic(CRON, 1_000L * step),
                new Command.StopJob(key),
                new Command.PurgeJob(key, 0),
                PUT_NAMESPACE,
                DROP_NAMESPACE,
                PUT_POOL,
                DROP_POOL);
        return commands.get(random.nextInt(commands.size()));
    }

    private void reportAll(Allocation.ClientStatus status) {
        List<Allocation> rows = new ArrayList<>(log.view().liveAllocationsOn(0));
        rows.addAll(log.view().shuttingDownOn(0));
        rows.forEach(row -> log.report(row, status));
        server.settle();
    }

    @Test
    void keepsANamespaceUntilTheTasksOfItsPurgedJobHaveEnded() {
        open(5);
        server = new ManualServer(log).lead();
        post(submit(batch(WORK)));
        responses();
        reportAll(Allocation.ClientStatus.RUNNING);
        post(new Command.PurgeJob(WORK, 0));
        responses();
        post(DROP_NAMESPACE);
        assertEquals(List.of("NAMESPACE_IN_USE"), responses());

        reportAll(Allocation.ClientStatus.COMPLETE);
        post(DROP_NAMESPACE);
        assertEquals(List.of("Accepted"), responses());
    }

    @Test
    void aServiceWithoutAllocationsKeepsItsNamespaceAndPoolButTheDefaultNamespaceIsBuiltIn() {
        open(5);
        server = new ManualServer(log).lead();
        Job idle = Job.of("idle", TaskGroup.of("g", 0, Task.of("run", "exec", 100, 64)));
        post(submit(idle), submit(idle.withKey(WORK).withNodePool(POOL)));
        responses();
        post(DROP_POOL, DROP_NAMESPACE, new Command.WriteKeyValues(List.of(Namespace.TABLE.delete("default", ANY))));

        assertEquals(List.of("POOL_HAS_JOBS", "NAMESPACE_IN_USE", "NAMESPACE_BUILT_IN"), responses());
    }

    @Test
    void untilNamespacesAreDeclaredTheirRowsAreOnlyData() {
        log = ManualLog.withNode(5);
        log.write(PUT_NAMESPACE);
        log.submit(batch(WORK));

        assertNull(Decisions.refusal(DROP_NAMESPACE, log.view(), new JobPolicy()));
    }

    @Test
    void aJobThatIsNoLongerAChildDoesNotOverlap() {
        open(5);
        log.submit(cron());
        Command.LaunchPeriodic first = new Command.LaunchPeriodic(CRON, 1_000);
        Command.LaunchPeriodic second = new Command.LaunchPeriodic(CRON, 2_000);
        log.write(first);
        server = new ManualServer(log).lead();
        server.settle();
        reportAll(Allocation.ClientStatus.COMPLETE);
        log.write(second);
        log.submit(batch(second.child()));
        Command third = new Command.LaunchPeriodic(CRON, 3_000);

        assertEquals(third, Decisions.of(third, log.view(), log.view().index(), 0));
    }

    @Test
    void waitsForAPartOfAResumptionWhichMayReviveAJob() {
        JobsInFlight inFlight = new JobsInFlight();
        Proposals.OutcomeHandler part = inFlight.track(new Command.SettleDependencies(List.of()), Proposals.UNANSWERED);
        assertTrue(inFlight.changesAnyJob());

        part.applied(new CommandOutcome.Done(1));
        assertFalse(inFlight.changesAnyJob());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFailedJobIsEitherRetriedOrLosesItsNamespace(boolean isByMark) {
        for (boolean isDeletedFirst : List.of(false, true)) {
            open(5);
            server = new ManualServer(log).lead();
            Job job = batch(WORK);
            post(submit(job.withGroups(List.of(job.groups().get(0).withReschedule(Reschedule.NEVER)))));
            responses();
            reportAll(Allocation.ClientStatus.FAILED);
            Command retry = isByMark
                    ? new Command.MarkAllocations(
                            List.of(log.view().allocationsOfJob(WORK).get(0).id()),
                            new History.Transition(false, true, true, false),
                            Evaluation.Trigger.ALLOC_STOP)
                    : new Command.EvaluateJob(WORK, true);
            post(isDeletedFirst ? DROP_NAMESPACE : retry, isDeletedFirst ? retry : DROP_NAMESPACE);

            assertEquals(
                    List.of("Accepted", isDeletedFirst ? "JOB_NAMESPACE_MISSING" : "NAMESPACE_IN_USE"), responses());
            assertEquals(!isDeletedFirst, log.view().isUnderWay(WORK));
        }
    }
}
