package dev.steppe.server;

import static dev.steppe.api.PayloadCodec.NONE;
import static dev.steppe.api.PayloadCodec.TEXT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.EngineAnswer;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.RetryPolicy;
import dev.steppe.api.SessionRequest;
import dev.steppe.api.SessionResponse;
import dev.steppe.api.TaskId;
import dev.steppe.api.TaskQueue;
import dev.steppe.api.TaskRequest;
import dev.steppe.api.TaskStatus.State;
import dev.steppe.api.TaskType;
import dev.steppe.api.WorkReport;
import dev.steppe.api.Worker;
import dev.steppe.backlog.Backlog;
import dev.steppe.metrics.Metered;
import dev.steppe.metrics.ServerMeter;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.config.TimeLimitPolicy;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.pipeline.JobGate;
import dev.steppe.state.StateView;
import dev.steppe.worker.WorkerSessions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tasks that wait as rows, and the hand-over of a worker's room, as an embedder sees them. */
final class BacklogTest {
    private static final TaskType<String, String> ECHO = TaskType.of("echo", TEXT, TEXT);
    private static final TaskType<Void, String> JOIN = TaskType.of("join", NONE, TEXT);

    private final List<String> ran = new ArrayList<>();
    private final Queue<Runnable> started = new ArrayDeque<>();
    private ManualEngine manual = new ManualEngine();

    @TempDir
    private Path directory;

    @AfterEach
    void close() {
        manual.close();
    }

    private TaskQueue tasks() {
        return manual.engine.tasks();
    }

    private StateView state() {
        return ((EngineViewOf) manual.engine.view()).state();
    }

    private <T> T now(CompletableFuture<T> future) {
        manual.engine.runUntilIdle();
        assertTrue(future.isDone(), "the future is still open");
        return future.join();
    }

    private static List<String> words(int from, int to) {
        return IntStream.range(from, to).mapToObj(Integer::toString).toList();
    }

    private List<TaskId<String>> submit(TaskType<String, String> type, List<String> inputs) {
        return now(tasks().submitAll(inputs.stream().map(type::request).toList()));
    }

    /**
     * Its tasks end when the test runs them. The input {@code flaky} fails once, and so does a first job of that name.
     */
    private void startWorker(int cores) {
        Node node = Node.of("n1", "dc1", Resources.cores(cores).memoryGib(64).diskGib(64));
        Worker.builder(node, manual.engine)
                .handle(ECHO, (word, task) -> {
                    ran.add(word);
                    if (word.equals("flaky") && task.attempt() == 1) {
                        throw new IOException("not yet");
                    }
                    return word;
                })
                .handle(JOIN, (nothing, task) -> {
                    ran.add("join");
                    return String.join(" ", task.resultsOf(ECHO));
                })
                .executor(started::add)
                .start(context -> {
                    ran.add(context.work().name());
                    if (ran.equals(List.of("flaky.g[0]"))) {
                        throw new IOException("not yet");
                    }
                });
        manual.engine.runUntilIdle();
    }

    /** Ends the oldest running task; returns how many entries that has taken. */
    private long endOne() {
        long index = state().index();
        started.remove().run();
        manual.engine.runUntilIdle();
        return state().index() - index;
    }

    private void endAll() {
        while (!started.isEmpty()) {
            endOne();
        }
    }

    private JobKey backlog() {
        return manual.engine.view().jobs().stream()
                .map(job -> job.key())
                .filter(key -> state().job(key).spec().holdsTasks())
                .findFirst()
                .orElseThrow();
    }

    private static Job batch(String id, int count, int cores) {
        return Job.batch(
                id,
                TaskGroup.of("g", count, Task.of("run", Resources.cores(cores).memoryMib(64))));
    }

    private void assertNoRowIsLeft() {
        for (String prefix : List.of("backlog/", "backlog-tasks/", "backlog-index/")) {
            assertEquals(List.of(), state().keyValues(prefix, "", 1));
        }
    }

    @Test
    void sweepGivesWayToHandOversInALargeRegion() {
        startWorker(1);
        submit(ECHO, words(0, 1_200));
        for (int i = 0; i < 1_100; i++) {
            endOne();
        }
        ServerMeter meter = ((Metered) manual.engine).meter();
        int sweepingCount = 0;

        for (int i = 0; i < 30; i++) {
            long rowCount = meter.sweptRowCount();
            endOne();
            manual.pass(2_000);
            sweepingCount += meter.sweptRowCount() > rowCount ? 1 : 0;
        }

        assertEquals(3, sweepingCount, "a pass begins every 20 seconds, not every 2");
    }

    @Test
    void tasksRunInOrderWithOneEntryEachAndNoEvaluation() {
        startWorker(2);
        List<TaskId<String>> ids = submit(ECHO, words(0, 200));

        for (int i = 0; i < 200; i++) {
            assertEquals(1, endOne());
        }

        assertEquals(words(0, 200), ran);
        assertEquals("199", now(tasks().await(ids.get(199))));
        ids.forEach(id -> assertEquals(List.of(), state().evaluationsOfJob(TaskJobs.keyOf("default", id))));
        assertEquals(200, manual.engine.view().jobs().size());
        assertNoRowIsLeft();
    }

    @Test
    void tasksThatComeOneByOneShareABacklogToo() {
        words(0, 100).forEach(word -> now(tasks().submit(ECHO, word)));
        assertEquals(2, manual.engine.view().jobs().size());

        startWorker(1);
        endAll();

        assertEquals(words(0, 100), ran);
        assertNoRowIsLeft();
    }

    @Test
    void aWaitingTaskTakesLittleMoreThanItsInput() {
        submit(ECHO, List.of("a", "b"));
        long before = state().sizeBytes();

        submit(ECHO, IntStream.range(0, 100_000).mapToObj("%032d"::formatted).toList());

        long bytes = (state().sizeBytes() - before) / 100_000;
        assertTrue(bytes <= 140, () -> bytes + " bytes");
    }

    private TaskRequest<String> inSeconds(int seconds) {
        return ECHO.request("in " + seconds).at(manual.now().plusSeconds(seconds));
    }

    private long startMsOf(JobKey job) {
        return JobGate.of(state(), job).startMs();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 500})
    void aTaskWithItsOwnStartTimeTakesLittleMoreThanItsInput(int listSize) {
        submit(ECHO, List.of("a", "b"));
        long before = state().sizeBytes();
        int count = 10_000;

        for (int first = 0; first < count; first += listSize) {
            now(tasks().submitAll(IntStream.range(first, first + listSize)
                    .mapToObj(n ->
                            ECHO.request("%032d".formatted(n)).at(manual.now().plusSeconds(60 + n * 7919 % count)))
                    .toList()));
        }

        long bytes = (state().sizeBytes() - before) / count;
        assertTrue(bytes <= 200, () -> bytes + " bytes");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachTaskOfATimetableStartsAtItsOwnTime(boolean isOneList) {
        startWorker(4);
        List<TaskRequest<String>> requests = List.of(inSeconds(20), inSeconds(10), inSeconds(30));
        if (isOneList) {
            now(tasks().submitAll(requests));
        } else {
            requests.forEach(request -> now(tasks().submit(request)));
        }
        assertEquals(1, manual.engine.view().jobs().size());

        for (int round = 0; round < requests.size(); round++) {
            manual.pass(9_999);
            assertTrue(started.isEmpty());
            manual.pass(1);
            assertEquals(1, started.size());
            endAll();
        }

        assertEquals(List.of("in 10", "in 20", "in 30"), ran);
        assertNoRowIsLeft();
    }

    @Test
    void aTaskJoinsTheQueueAtItsStartTime() {
        now(tasks().submitAll(List.of(inSeconds(20), inSeconds(10))));
        submit(ECHO, List.of("before", "them"));
        manual.pass(20_000);
        submit(ECHO, List.of("after", "both"));

        startWorker(1);
        endAll();

        assertEquals(List.of("before", "them", "in 10", "in 20", "after", "both"), ran);
    }

    @Test
    void tasksThatComeDueOneByOneShareABacklogWhileNoWorkerRuns() {
        now(tasks().submitAll(List.of(inSeconds(10), inSeconds(20), inSeconds(30))));

        for (int round = 0; round < 3; round++) {
            manual.pass(10_000);
        }

        assertEquals(1, manual.engine.view().jobs().size());
        assertEquals(3, Backlog.waitingCountOf(state(), backlog()));
    }

    @Test
    void aDueTaskPassesNoJobThatWasSubmittedBeforeIt() {
        submit(ECHO, List.of("a", "b"));
        now(tasks().submit(inSeconds(3_600)));
        manual.pass(5_000);
        now(manual.engine.submit(batch("job", 1, 1))).orElseThrow();
        now(tasks().submit(inSeconds(10)));
        manual.pass(10_000);

        startWorker(1);
        endAll();

        assertEquals(List.of("a", "b", "job.g[0]", "in 10"), ran);
    }

    @Test
    void tasksWithOneStartTimeKeepTheirOrderAcrossTimetables() {
        startWorker(1);
        Instant start = manual.now().plusSeconds(60);
        now(tasks().submitAll(words(0, 4_200).stream()
                .map(word -> ECHO.request(word).at(start))
                .toList()));
        manual.pass(59_000);
        assertTrue(started.isEmpty());

        manual.pass(1_000);
        assertEquals(1, endOne());
        endAll();

        assertEquals(words(0, 4_200), ran);
        assertNoRowIsLeft();
    }

    @Test
    void aTaskOfATimetableIsKnownAwaitedAndNotSubmittedTwice() {
        startWorker(1);
        TaskRequest<String> timed = inSeconds(10);
        TaskId<String> id = now(tasks().submit(timed));
        CompletableFuture<String> result = tasks().await(id);
        TaskId<String> join = now(tasks().submit(JOIN.request(null).after(List.of(id))));
        now(tasks().submit(timed));
        now(tasks().submitAll(List.of(timed, inSeconds(10))));
        assertEquals(State.WAITING, now(tasks().status(id)).orElseThrow().state());

        manual.pass(10_000);
        endAll();

        assertEquals("in 10", now(result));
        assertEquals("in 10", now(tasks().await(join)));
        assertEquals(3, ran.size());
    }

    @Test
    void aCanceledTaskKeepsItsStartTimeAndItsTimetableWaitsForTheNext() {
        long nowMs = manual.now().toEpochMilli();
        List<TaskId<String>> ids = now(tasks().submitAll(List.of(inSeconds(10), inSeconds(20), inSeconds(30))));
        JobKey timetable = backlog();

        assertTrue(now(tasks().cancel(ids.get(0))));
        assertEquals(nowMs + 20_000, startMsOf(timetable));
        now(manual.engine.stop(timetable)).orElseThrow();

        assertEquals(
                List.of(10_000L, 20_000L, 30_000L),
                ids.stream()
                        .map(id -> startMsOf(TaskJobs.keyOf("default", id)) - nowMs)
                        .toList());
        assertEquals(
                State.CANCELED, now(tasks().status(ids.get(2))).orElseThrow().state());
        assertNoRowIsLeft();
    }

    @Test
    void aTimetableOutlastsARestartBeyondItsFirstStartTime() {
        manual.close();
        manual = new ManualEngine(EngineConfig.builder().directory(directory));
        now(tasks().submitAll(List.of(inSeconds(3_600), inSeconds(20), inSeconds(10))));
        manual.close();
        manual = new ManualEngine(EngineConfig.builder().directory(directory));

        manual.pass(60_000);
        startWorker(1);
        endAll();

        assertEquals(List.of("in 10", "in 20"), ran);
        assertEquals(1, Backlog.waitingCountOf(state(), backlog()));
    }

    @Test
    void theQueueListsATaskFromItsStartTimeOn() {
        now(tasks().submitAll(List.of(inSeconds(10), inSeconds(10), inSeconds(20))));
        assertEquals(List.of(), manual.engine.queue().jobs());

        manual.pass(10_000);

        assertEquals(
                List.of(2),
                manual.engine.queue().jobs().stream()
                        .map(job -> job.allocationCount())
                        .toList());
    }

    @Test
    void theProgressOfABacklogCountsItsTasks() {
        submit(ECHO, List.of("a", "b", "c"));

        assertEquals(3, manual.engine.view().progress(backlog()).orElseThrow().waitingCount());
    }

    @Test
    void aBacklogCannotBeHeld() {
        submit(ECHO, List.of("a", "b"));

        EngineAnswer answer = now(manual.engine.hold(backlog()));

        assertEquals(RefusalCode.JOB_HOLDS_TASKS, ((EngineAnswer.Refused) answer).code());
    }

    @Test
    void neighboursInAListKeepTheirOwnStartTimes() {
        startWorker(1);
        Instant start = manual.now().plusSeconds(60);
        now(tasks().submitAll(List.of(ECHO.request("now"), ECHO.request("later").at(start))));

        endAll();

        assertEquals(List.of("now"), ran);
    }

    @Test
    void aBacklogTakesItsStartTimeAlongWhenItsLastTaskIsCanceled() {
        Instant start = manual.now().plusSeconds(60);
        List<TaskId<String>> ids = now(tasks().submitAll(words(0, 20).stream()
                .map(word -> ECHO.request(word).at(start))
                .toList()));
        JobKey backlog = backlog();

        ids.forEach(id -> assertTrue(now(tasks().cancel(id))));

        assertEquals(JobGate.OPEN, JobGate.of(state(), backlog));
        assertNoRowIsLeft();
    }

    @Test
    void aWaitingTaskIsKnownAndIsNotSubmittedTwice() {
        List<TaskRequest<String>> list = List.of(
                ECHO.request("a").withKey("1"),
                ECHO.request("b"),
                ECHO.request("again").withKey("1"));
        List<TaskId<String>> ids = now(tasks().submitAll(list));
        CompletableFuture<String> result = tasks().await(ids.get(1));

        assertEquals(ids, now(tasks().submitAll(list)));
        assertEquals(ids.get(0), now(tasks().submit(ECHO.request("alone").withKey("1"))));
        assertEquals(
                State.WAITING, now(tasks().status(ids.get(1))).orElseThrow().state());
        startWorker(1);
        endAll();
        now(tasks().submitAll(list));

        assertEquals("b", now(result));
        assertEquals(List.of("a", "b"), ran);
        assertTrue(started.isEmpty());
    }

    @Test
    void aWaitingTaskIsCanceledWithItsDependents() {
        List<TaskId<String>> ids = submit(ECHO, words(0, 3));
        TaskId<String> canceled = now(tasks().submit(JOIN.request(null).after(ids)));
        TaskId<String> joined = now(tasks().submit(JOIN.request(null).after(ids.get(2), ids.get(0))));

        assertTrue(now(tasks().cancel(ids.get(1))));
        startWorker(1);
        endAll();

        assertEquals(
                State.CANCELED, now(tasks().status(ids.get(1))).orElseThrow().state());
        assertEquals(State.CANCELED, now(tasks().status(canceled)).orElseThrow().state());
        assertEquals("2 0", now(tasks().await(joined)));
        assertNoRowIsLeft();
    }

    @Test
    void theJobOfABacklogCannotBeChangedAndItsStopCancelsItsTasks() {
        List<TaskId<String>> ids = submit(ECHO, words(0, 100));
        JobKey backlog = backlog();

        EngineAnswer edit = now(manual.engine.submit(batch(backlog.id(), 1, 1)));
        assertEquals(
                RefusalCode.JOB_HOLDS_TASKS,
                assertInstanceOf(EngineAnswer.Refused.class, edit).code());
        now(manual.engine.stop(backlog)).orElseThrow();
        startWorker(1);

        assertTrue(started.isEmpty());
        ids.forEach(id -> assertEquals(
                State.CANCELED, now(tasks().status(id)).orElseThrow().state()));
        assertNoRowIsLeft();
    }

    @Test
    void waitingTasksOutlastASnapshot() {
        manual.close();
        manual = new ManualEngine(EngineConfig.builder().directory(directory));
        List<TaskId<String>> ids = submit(ECHO, words(0, 100));

        manual.restartFromSnapshot();
        assertTrue(now(tasks().cancel(ids.get(99))));
        startWorker(2);
        endAll();

        assertEquals(words(0, 99), ran);
    }

    @Test
    void aHigherPriorityGetsTheNextRoom() {
        startWorker(1);
        submit(ECHO, words(0, 4));
        endOne();

        submit(ECHO.withPriority(90), List.of("x", "y"));
        endAll();

        assertEquals(List.of("0", "1", "x", "y", "2", "3"), ran);
    }

    @Test
    void aRepeatedCallNamesNoSecondHeirThatALowerPriorityCouldPass() {
        List<SessionRequest> ends = endsOnTwoFullNodes();
        manual.submit(
                batch("first", 1, 1).withPriority(60), batch("second", 1, 1).withPriority(60), batch("low", 1, 1));

        List<CompletableFuture<SessionResponse>> calls = Stream.of(ends.get(0), ends.get(0), ends.get(1))
                .map(manual.engine::exchange)
                .toList();
        calls.forEach(this::now);

        assertEquals(1, manual.live("second").size());
        assertEquals(List.of(), manual.live("low"));
    }

    @Test
    void noLowerPriorityInheritsWhileAnHeirMayStillGetNothing() {
        List<SessionRequest> ends = endsOnTwoFullNodes();
        manual.submit(batch("high", 1, 1).withPriority(60), batch("low", 1, 1));

        CompletableFuture<EngineAnswer> closed = manual.engine.setEligibility("a", NodeRow.Eligibility.INELIGIBLE);
        ends.stream().map(manual.engine::exchange).toList().forEach(this::now);

        manual.must(closed);
        assertEquals(List.of(), manual.live("low"));
        assertEquals("b", manual.live("high").get(0).nodeId());
    }

    @Test
    void noLowerPriorityInheritsWhileTheSubmissionOfAHigherOneIsNotApplied() {
        List<SessionRequest> ends = endsOnTwoFullNodes();
        manual.submit(batch("low", 1, 1));

        CompletableFuture<EngineAnswer> submitted =
                manual.engine.submit(batch("high", 1, 1).withPriority(60));
        now(manual.engine.exchange(ends.get(0)));

        manual.must(submitted);
        assertEquals(List.of(), manual.live("low"));
        assertEquals(1, manual.live("high").size());
    }

    @Test
    void anOpenSubmissionOfTheSamePriorityHoldsUpNoHeir() {
        List<SessionRequest> ends = endsOnTwoFullNodes();
        manual.submit(batch("first", 1, 1));

        CompletableFuture<EngineAnswer> submitted = manual.engine.submit(batch("second", 1, 1));
        SessionResponse response = now(manual.engine.exchange(ends.get(0)));

        manual.must(submitted);
        assertEquals(1, response.start().size());
        assertEquals(response.index(), manual.live("first").get(0).createIndex());
    }

    @Test
    void noLowerPriorityInheritsWhileTheScalingOfAHigherOneIsNotApplied() {
        List<SessionRequest> ends = endsOnTwoFullNodes();
        Job high = batch("high", 0, 1).withPriority(60);
        manual.submit(batch("low", 1, 1), high);

        CompletableFuture<EngineAnswer> scaled = manual.engine.scale(high.key(), "g", 1);
        now(manual.engine.exchange(ends.get(0)));

        manual.must(scaled);
        assertEquals(List.of(), manual.live("low"));
        assertEquals(1, manual.live("high").size());
    }

    /** The calls that report the end of the only task of the nodes a and b. */
    private List<SessionRequest> endsOnTwoFullNodes() {
        manual.must(manual.engine.setReservation(ReservationConfig.OFF));
        List<SessionRequest> opened = new ArrayList<>();
        for (String id : List.of("a", "b")) {
            Node node = Node.of(id, "dc1", Resources.cores(1).memoryGib(8).diskGib(8));
            SessionRequest.Builder open = SessionRequest.builder(id, "session").node(node);
            opened.add(open.index(state().index()).build());
            now(manual.engine.exchange(open.build()));
        }
        manual.submit(batch("running", 2, 1));
        List<SessionRequest> ends = new ArrayList<>();
        for (SessionRequest open : opened) {
            SessionResponse given = now(manual.engine.exchange(open));
            WorkReport end = WorkReport.ended(given.start().get(0).id(), Allocation.Outcome.SUCCEEDED, "");
            ends.add(open.toBuilder().index(given.index()).reports(List.of(end)).build());
        }
        return ends;
    }

    @Test
    void aJobKeepsItsPlaceBetweenOlderAndYoungerTasks() {
        startWorker(1);
        submit(ECHO, words(0, 3));
        manual.submit(batch("job", 1, 1));
        manual.pass(1_001);
        submit(ECHO, words(3, 5));

        endAll();

        assertEquals(List.of("0", "1", "2", "job.g[0]", "3", "4"), ran);
    }

    @Test
    void noTaskInheritsRoomThatALargerJobHasReserved() {
        startWorker(2);
        submit(ECHO, words(0, 4));
        manual.submit(batch("wide", 1, 2).withPriority(90));

        endAll();

        assertEquals(List.of("0", "1", "wide.g[0]", "2", "3"), ran);
    }

    @Test
    void aReleasedDependentCompetesForTheRoomOfItsInput() {
        startWorker(1);
        List<TaskId<String>> ids = submit(ECHO, words(0, 3));
        now(tasks().submit(JOIN.withPriority(90).request(null).after(ids.get(0))));

        endAll();

        assertEquals(List.of("0", "join", "1", "2"), ran);
    }

    @Test
    void aRetryGoesBeforeTheTasksThatWereSubmittedLater() {
        startWorker(1);
        TaskType<String, String> retried = ECHO.withRetries(RetryPolicy.fixed(1, Duration.ofSeconds(5)));
        submit(retried, List.of("0", "flaky"));
        manual.pass(1_001);
        submit(retried, words(1, 4));
        endOne();
        endOne();

        manual.pass(5_000);
        endAll();

        assertEquals(List.of("0", "flaky", "1", "flaky", "2", "3"), ran);
    }

    @Test
    void aRetryGoesBeforeTheRestOfItsBacklog() {
        startWorker(1);
        submit(ECHO.withRetries(RetryPolicy.fixed(1, Duration.ZERO)), List.of("flaky", "1", "2", "3", "4"));

        endAll();

        assertEquals(List.of("flaky", "flaky", "1", "2", "3", "4"), ran);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFailureWithoutAnImmediateRetryHandsItsRoomOn(boolean isRetried) {
        startWorker(1);
        RetryPolicy retries = RetryPolicy.fixed(isRetried ? 1 : 0, Duration.ofSeconds(isRetried ? 5 : 0));
        List<TaskId<String>> ids = submit(ECHO.withRetries(retries), List.of("flaky", "1", "2"));
        long index = state().index();

        endOne();

        assertEquals(index + 1, allocationsOf(ids.get(1)).getFirst().createIndex());
    }

    @Test
    void aTaskKeepsNoRoomDuringTheDelayOfItsRetry() {
        startWorker(1);
        submit(ECHO.withRetries(RetryPolicy.fixed(1, Duration.ofSeconds(5))), List.of("flaky"));
        endOne();

        submit(ECHO, List.of("later"));
        endAll();

        assertEquals(List.of("flaky", "later"), ran);
    }

    private List<Allocation> allocationsOf(TaskId<String> id) {
        return state().allocationsOfJob(TaskJobs.keyOf("default", id));
    }

    @Test
    void aTaskThatIsLostOnItsNodeGoesBeforeTheRestOfItsBacklog() {
        startWorker(1);
        List<TaskId<String>> ids = submit(ECHO, words(0, 3));
        String session = WorkerSessions.TABLE.stored(state(), "n1").value().text();
        WorkReport loss = WorkReport.ended(allocationsOf(ids.get(0)).getFirst().id(), Allocation.Outcome.LOST, "");

        now(manual.engine.exchange(SessionRequest.builder("n1", session)
                .index(state().index())
                .reports(List.of(loss))
                .build()));

        assertEquals(2, allocationsOf(ids.get(0)).size());
        assertEquals(List.of(), allocationsOf(ids.get(1)));
    }

    @Test
    void theTasksOfARestartedWorkerGoBeforeTheRestOfTheirBacklog() {
        startWorker(2);
        submit(ECHO, words(0, 6));
        started.clear();

        startWorker(2);
        endAll();

        assertEquals(words(0, 6), ran);
    }

    @Test
    void aLostTaskThatFindsNoNodeKeepsNoLimit() {
        manual.must(manual.engine.putLimit("licences", 1));
        TaskType<String, String> licensed = ECHO.withLimit("licences", 1);
        startWorker(2);
        submit(licensed.withResources(Resources.cores(2).memoryMib(64)), List.of("wide"));
        TaskId<String> narrow = submit(licensed, List.of("narrow")).getFirst();
        manual.must(manual.engine.setEligibility("n1", NodeRow.Eligibility.INELIGIBLE));
        Worker.builder(Node.of("small", "dc1", Resources.cores(1).memoryGib(1)), manual.engine)
                .handle(ECHO, (word, task) -> word)
                .start();

        startWorker(2);

        assertEquals(State.SUCCEEDED, now(tasks().status(narrow)).orElseThrow().state());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theTaskOfALostWorkerGoesBeforeTheRestOfItsBacklog(boolean hasNewLeader) {
        manual.close();
        manual = new ManualEngine(EngineConfig.builder().directory(directory));
        Node node = Node.of("lost", "dc1", Resources.cores(2).memoryGib(64).diskGib(64));
        Worker.builder(node, manual.engine)
                .handle(ECHO, (word, task) -> word)
                .executor(neverRun -> {})
                .start();
        submit(ECHO, words(0, 6));
        now(manual.engine.setEligibility("lost", NodeRow.Eligibility.INELIGIBLE))
                .orElseThrow();
        now(manual.engine.down("lost")).orElseThrow();
        if (hasNewLeader) {
            manual.restart();
        }

        startWorker(1);
        endAll();

        assertEquals(words(0, 6), ran);
    }

    @Test
    void tasksKeepTheirLimit() {
        now(manual.engine.putLimit("licences", 2)).orElseThrow();
        startWorker(8);
        submit(ECHO.withLimit("licences", 1), words(0, 6));
        assertEquals(1, endOne());
        assertEquals(2, started.size());

        now(manual.engine.putLimit("licences", 1)).orElseThrow();
        endOne();
        assertEquals(1, started.size());
        endAll();

        assertEquals(words(0, 6), ran);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noTaskInheritsALimitThatAJobAheadAwaitsOnAnotherNode(boolean reserves) {
        manual.must(manual.engine.setReservation(reserves ? ReservationConfig.BY_PRIORITY : ReservationConfig.OFF));
        now(manual.engine.putLimit("licences", 1)).orElseThrow();
        startWorker(1);
        submit(ECHO.withLimit("licences", 1), words(0, 3));
        manual.register(Node.of("large", "dc1", Resources.cores(8).memoryGib(8).diskGib(8)));
        Task licensed = Task.of("run", Resources.cores(4).memoryMib(64)).withLimit("licences", 1);
        manual.submit(Job.batch("ahead", TaskGroup.of("g", 1, licensed)).withPriority(90));

        endOne();

        assertEquals(1, manual.live("ahead").size());
        assertTrue(started.isEmpty());
    }

    @Test
    void tasksInheritTheirQuotaInOneEntryUntilItIsLowered() {
        int coreMhz = Resources.cores(1).cpuMhz();
        now(manual.engine.putQuota("team", QuotaLimit.of(2 * coreMhz, 0))).orElseThrow();
        now(manual.engine.assignQuota("default", "team")).orElseThrow();
        startWorker(8);
        submit(ECHO, words(0, 6));
        assertEquals(1, endOne());
        assertEquals(2, started.size());

        now(manual.engine.putQuota("team", QuotaLimit.of(coreMhz, 0))).orElseThrow();
        endOne();
        assertEquals(1, started.size());
        endAll();

        assertEquals(words(0, 6), ran);
    }

    @Test
    void withSharesATaskInheritsOnlyWhileItsNamespaceHasTheTurn() {
        now(manual.engine.setWeight("default", 1)).orElseThrow();
        now(manual.engine.setWeight("other", 1)).orElseThrow();
        startWorker(2);
        submit(ECHO, words(0, 6));
        assertEquals(1, endOne());

        now(manual.engine.tasks("other").submitAll(List.of(ECHO.request("x"), ECHO.request("y"))));
        endAll();

        assertEquals(List.of("0", "1", "2", "x", "3", "y", "4", "5"), ran);
    }

    @Test
    void aPlannerCountsAQuotaThatTheEndsDoNotGiveBack() {
        now(manual.engine.putQuota("team", QuotaLimit.of(100_000, 0))).orElseThrow();
        now(manual.engine.assignQuota("other", "team")).orElseThrow();
        startWorker(1);
        submit(ECHO, List.of("0"));
        now(manual.engine.tasks("other").submitAll(List.of(ECHO.request("x"), ECHO.request("y"))));

        assertTrue(endOne() > 1);
        assertEquals(1, endOne());
    }

    @Test
    void noJobInheritsTheRoomThatAFailedJobKeepsForItsRetry() {
        startWorker(1);
        manual.submit(batch("flaky", 1, 1), batch("next", 1, 1));

        endAll();
        manual.pass(5_000);
        endAll();

        assertEquals(List.of("flaky.g[0]", "flaky.g[0]", "next.g[0]"), ran);
    }

    @Test
    void noJobInheritsTheRoomOfARetryFromAJobThatHasPassedIt() {
        startWorker(1);
        manual.submit(batch("flaky", 1, 1), batch("next", 1, 1));
        endAll();

        manual.submit(batch("urgent", 1, 1).withPriority(90));
        endAll();
        manual.pass(5_000);
        endAll();

        assertEquals(List.of("flaky.g[0]", "urgent.g[0]", "flaky.g[0]", "next.g[0]"), ran);
    }

    @Test
    void tasksGetTheDefaultTimeLimit() {
        manual.must(manual.engine.setTimeLimits(TimeLimitPolicy.ofMillis(60_000, 0)));
        now(tasks().submit(ECHO, "alone"));
        submit(ECHO, words(0, 3));
        startWorker(1);
        endAll();

        assertEquals(
                List.of(60_000L, 60_000L, 60_000L, 60_000L),
                manual.engine.view().jobs().stream()
                        .map(job -> job.spec().groups().getFirst().policies().maxRunDurationMs())
                        .toList());
    }

    /** The allocations of the purged job have had all names, so apply hands nothing over to the new array. */
    @Test
    void noLowerPriorityInheritsBeforeAnArrayWhoseNamesWereUsedBefore() {
        manual.must(manual.engine.setReservation(ReservationConfig.OFF));
        startWorker(3);
        Job array = batch("array", 2, 1).withPriority(60);
        manual.submit(array);
        endAll();
        manual.must(manual.engine.stop(array.key(), true));
        Task twice = Task.of("run", Resources.cores(2).memoryMib(128));
        manual.submit(Job.batch("wide", TaskGroup.of("g", 1, twice).withDiskMb(600)));
        manual.submit(array, batch("low", 1, 1));

        endOne();

        Allocation second = state().allocationsOfJob(array.key()).getLast();
        Allocation low = state().allocationsOfJob(JobKey.of("low")).getFirst();
        assertEquals(1, second.slot().ordinal());
        assertTrue(second.id().compareTo(low.id()) < 0, "the array is placed first");
    }

    @Test
    void theNamesOfAnArrayAndSingleJobsInheritRoomInOneEntry() {
        manual.must(manual.engine.setQueuePolicy(QueuePolicy.NONE));
        startWorker(1);
        manual.submit(batch("array", 4, 1), batch("a", 1, 1), batch("b", 1, 1));

        assertEquals(1, endOne());
        assertEquals(2, manual.engine.queue().jobs().get(0).allocationCount());
        assertEquals(1, endOne());
        endOne();
        endOne();
        assertEquals(1, endOne());
        endAll();

        assertEquals(List.of("array.g[0]", "array.g[1]", "array.g[2]", "array.g[3]", "a.g[0]", "b.g[0]"), ran);
        assertEquals(List.of(), manual.engine.queue().jobs());
    }
}
