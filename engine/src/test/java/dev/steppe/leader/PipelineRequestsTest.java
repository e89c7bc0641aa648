package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.apply.ApplyTx;
import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.fsm.AllTables;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Accepted;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.leader.SteppedCluster.Server;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.pipeline.DependentRelease;
import dev.steppe.pipeline.JobGate;
import dev.steppe.pipeline.OpenResumption;
import dev.steppe.pipeline.Pipeline;
import dev.steppe.pipeline.ResumptionPart;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Stops and resumptions of pipelines that are too large for one entry, on three servers without nodes. Each of 100
 * joins awaits the same 100 steps, whose ids are ordered behind theirs.
 */
final class PipelineRequestsTest {
    private static final int COUNT = 100;
    private static final Job ONE = Job.batch("one", TaskGroup.of("g", 1, Task.of("t", "exec", 10, 16)));
    private static final JobKey STEP = JobKey.of("step-0");
    private static final JobKey LAST_JOIN = JobKey.of("join-99");
    private static final Command RESUME = new Command.ResumePipeline(STEP, 77);

    private SteppedCluster cluster;
    private Server leader;

    @BeforeEach
    void elect() throws OperatingFault {
        cluster = new SteppedCluster(true);
        leader = cluster.settledLeader();
        cluster.until(() -> leader.view().level() == ApplyRule.NEWEST_LEVEL);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void resumesInPartsAndNamesAllJobs() {
        cancelJoins();
        leader.views.clear();

        Accepted accepted = assertInstanceOf(Accepted.class, ask(RESUME));

        List<JobKey> expected = new ArrayList<>(new TreeSet<>(keys("join-")));
        expected.add(STEP);
        assertEquals(expected, Pipeline.resumedBy(leader.view(), accepted.index()));
        assertEquals(COUNT, waitingCount(leader.view()));
        assertEquals(77, leader.view().job(LAST_JOIN).submitTimeMs());
        for (StateView view : leader.views) {
            long versionCount = view.journal().jobs().stream()
                    .filter(job -> view.job(job).indexes().jobModifyIndex() == view.index())
                    .count();
            assertTrue(versionCount <= ApplyTx.STEPS_MAX / COUNT + 2, "jobs in one entry: " + versionCount);
        }
    }

    @Test
    void aJobAwaitsAgainTheEndOfAJobThatAnEarlierPartHasResumed() {
        cancelJoins();
        submit(List.of(job("cleanup").afterEndOf("join-0", "join-99")));
        ask(new Command.StopJob(JobKey.of("cleanup")));

        ask(RESUME);

        assertEquals(2, JobGate.of(leader.view(), JobKey.of("cleanup")).openCount());
    }

    @Test
    void theNextLeaderFinishesAResumption() {
        cancelJoins();
        Server former = beginResumption();

        elect(former);

        cluster.until(() -> OpenResumption.of(leader.view()) == null && !former.responses.isEmpty());
        assertInstanceOf(GatewayMessage.Unknown.class, former.responses.get(0));
        assertEquals(COUNT, waitingCount(leader.view()));
    }

    @Test
    void aResumptionEndsAsUnknownWhileNoMajorityWritesAndIsFinishedAfterwards() {
        cancelJoins();
        beginResumption();

        cluster.servers.forEach(server -> server.hangingRole = server == leader ? "" : "log");
        cluster.until(() -> !leader.responses.isEmpty());

        var unknown = assertInstanceOf(GatewayMessage.Unknown.class, leader.responses.get(0));
        assertTrue(unknown.sentence().contains("no majority"), unknown.sentence());
        cluster.servers.forEach(server -> server.hangingRole = "");
        cluster.until(() -> OpenResumption.of(leader.view()) == null);
        assertEquals(COUNT, waitingCount(leader.view()));
    }

    @Test
    void aStopOrAPurgeDuringAResumptionHolds() {
        cancelJoins();
        beginResumption();

        leader.propose(new Command.StopJob(LAST_JOIN));
        leader.propose(new Command.PurgeJob(JobKey.of("join-98"), 0));

        cluster.until(() -> leader.responses.size() == 3);
        List<JobKey> resumed = Pipeline.resumedBy(leader.view(), ((Accepted) leader.responses.get(2)).index());
        assertEquals(COUNT - 1, resumed.size());
        assertFalse(resumed.contains(LAST_JOIN));
        assertTrue(leader.view().job(LAST_JOIN).stopped());
    }

    @Test
    void aSecondResumptionWaitsForTheFirstAndFindsNothingLeft() {
        cancelJoins();
        beginResumption();

        leader.propose(RESUME);

        cluster.until(() -> leader.responses.size() == 2);
        assertEquals(
                List.of(COUNT + 1, 0),
                leader.responses.stream()
                        .map(response -> Pipeline.resumedBy(leader.view(), ((Accepted) response).index())
                                .size())
                        .toList());
        assertEquals(1, leader.view().job(LAST_JOIN).version());
    }

    @Test
    void aRefusalResumesNothing() {
        cancelJoins();
        ask(new Command.PurgeJob(JobKey.of("step-7"), 0));

        GatewayMessage.Refused refused = assertInstanceOf(GatewayMessage.Refused.class, ask(RESUME));

        assertEquals(Refusal.of(RefusalCode.STEP_GONE, JobKey.of("step-7")), refused.refusal());
        assertTrue(leader.view().job(STEP).stopped());
    }

    @Test
    void theListOfAResumptionIsKeptForItsResponseAndCollectedLater() {
        cancelJoins();
        ask(RESUME);
        StateStore store = new StateStore();
        KeyValue row =
                leader.view().keyValues(ResumptionPart.TABLE.prefix(), "", 1).get(0);

        store.tx().mark(row.modifyIndex(), 1_000);
        store.tx().mark(row.modifyIndex() + 1, 2_000);
        assertFalse(AllTables.isOrphan(store.tx(), row));
        store.tx().mark(row.modifyIndex() + 2, 700_000);
        assertTrue(AllTables.isOrphan(store.tx(), row));
    }

    @Test
    void theResponseToAStopFollowsTheWholeCascade() {
        JobKey last = submitChain();

        assertInstanceOf(Accepted.class, ask(new Command.StopJob(STEP)));

        assertTrue(leader.view().job(last).stopped());
    }

    @Test
    void aResumptionThatOvertakesACascadeResumesAllOfIt() {
        JobKey last = submitChain();

        leader.propose(new Command.StopJob(STEP));
        leader.propose(RESUME);

        cluster.until(() -> leader.responses.size() == 2);
        long index = ((Accepted) leader.responses.get(1)).index();
        assertEquals(2_200, Pipeline.resumedBy(leader.view(), index).size());
        assertEquals(
                List.of(false, 1L),
                List.of(
                        leader.view().job(last).stopped(),
                        leader.view().job(last).version()));
    }

    @Test
    void theNextLeaderFinishesACascade() {
        JobKey last = submitChain();
        Server former = leader;
        leader.propose(new Command.StopJob(STEP));
        cluster.until(() -> DependentRelease.first(former.view()) != null);

        elect(former);

        cluster.until(() -> leader.view().job(last).stopped() && !former.responses.isEmpty());
        assertNull(DependentRelease.first(leader.view()));
        assertInstanceOf(Accepted.class, former.responses.get(0));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void manyDependenciesEndAnEntryAndTheBatchOfApplyOnEveryServer(boolean hasOwnEntries) {
        submit(keys("step-").stream().map(key -> job(key.id())).toList());
        cluster.servers.forEach(server -> server.views.clear());
        String[] steps = keys("step-").stream().map(JobKey::id).toArray(String[]::new);

        for (JobKey join : keys("join-")) {
            leader.submit(job(join.id()).afterSuccessOf(steps));
            if (hasOwnEntries) {
                leader.propose(new Command.EvaluateJob(STEP, false));
            }
        }

        cluster.until(
                () -> cluster.servers.stream().allMatch(server -> server.view().job(LAST_JOIN) != null));
        for (Server server : cluster.servers) {
            int keysMax = server.views.stream()
                    .mapToInt(view -> view.journal().keys().size())
                    .max()
                    .orElseThrow();
            assertTrue(keysMax < 2 * (ApplyTx.STEPS_MAX + 2 * COUNT), "rows in one batch: " + keysMax);
        }
    }

    /** Returns the leader once it has committed the first part. */
    private Server beginResumption() {
        leader.propose(RESUME);
        cluster.until(() -> OpenResumption.of(leader.view()) != null);
        assertTrue(leader.view().job(LAST_JOIN).stopped());
        return leader;
    }

    private void elect(Server former) {
        cluster.isolate(former);
        Supplier<Optional<Server>> next = () -> cluster.servers.stream()
                .filter(server -> server != former && server.leads())
                .findFirst();
        cluster.until(() -> next.get().isPresent());
        leader = next.get().orElseThrow();
        cluster.until(() -> leader.view().index() >= former.view().index());
    }

    private void cancelJoins() {
        String[] steps = keys("step-").stream().map(JobKey::id).toArray(String[]::new);
        submit(Stream.of(steps).map(PipelineRequestsTest::job).toList());
        submit(keys("join-").stream()
                .map(key -> job(key.id()).afterSuccessOf(steps))
                .toList());
        ask(new Command.StopJob(STEP));
        assertEquals(0, waitingCount(leader.view()));
    }

    private JobKey submitChain() {
        submit(IntStream.range(0, 2_200)
                .mapToObj(i -> i == 0 ? job("step-0") : job("step-" + i).afterSuccessOf("step-" + (i - 1)))
                .toList());
        return JobKey.of("step-2199");
    }

    private void submit(List<Job> jobs) {
        jobs.forEach(leader::submit);
        cluster.until(() -> leader.responses.size() == jobs.size());
        leader.responses.forEach(response -> assertInstanceOf(Accepted.class, response));
        leader.responses.clear();
    }

    private Answer ask(Command command) {
        leader.propose(command);
        cluster.until(() -> !leader.responses.isEmpty());
        return leader.responses.remove(0);
    }

    private static long waitingCount(StateView view) {
        return keys("join-").stream()
                .filter(key -> !view.job(key).stopped() && JobGate.of(view, key).openCount() == COUNT)
                .count();
    }

    private static List<JobKey> keys(String prefix) {
        return IntStream.range(0, COUNT).mapToObj(i -> JobKey.of(prefix + i)).toList();
    }

    private static Job job(String id) {
        return ONE.named(JobKey.of(id), id);
    }
}
