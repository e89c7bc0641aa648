package dev.steppe.server;

import static dev.steppe.api.PayloadCodec.BYTES;
import static dev.steppe.api.PayloadCodec.NONE;
import static dev.steppe.api.PayloadCodec.TEXT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.Engine;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.EngineThreads;
import dev.steppe.api.NotAcceptedException;
import dev.steppe.api.PayloadCodec;
import dev.steppe.api.PermanentFailure;
import dev.steppe.api.RetryPolicy;
import dev.steppe.api.TaskFailedException;
import dev.steppe.api.TaskHandler;
import dev.steppe.api.TaskId;
import dev.steppe.api.TaskQueue;
import dev.steppe.api.TaskRequest;
import dev.steppe.api.TaskStatus;
import dev.steppe.api.TaskStatus.State;
import dev.steppe.api.TaskType;
import dev.steppe.api.Worker;
import dev.steppe.base.OperatingFault;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.retention.Retention;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The layer of tasks on the test's thread and clock; {@code TaskThreadsTest} has what needs threads. */
final class TasksTest {
    private static final TaskType<String, String> SHOUT = TaskType.of("shout", TEXT, TEXT);
    private static final TaskType<Void, String> JOIN = TaskType.of("join", NONE, TEXT);
    private static final long HOUR_MS = 3_600_000;

    private final List<String> ran = new ArrayList<>();
    /** An executor whose tasks run when the test says so. */
    private final Queue<Runnable> queued = new ArrayDeque<>();

    private ManualEngine manual = new ManualEngine();

    @TempDir
    private Path directory;

    @AfterEach
    void close() {
        manual.close();
    }

    private void reopen(EngineConfig.Builder config) {
        manual.close();
        manual = new ManualEngine(config);
    }

    private TaskQueue tasks() {
        return manual.engine.tasks();
    }

    private static Node node(String id, int cores) {
        return Node.of(id, "dc1", Resources.cores(cores).memoryGib(64).diskGib(1));
    }

    private Worker.Builder worker(String id) {
        return Worker.builder(node(id, 4), manual.engine);
    }

    private String shout(String word) {
        ran.add(word);
        return word + "!";
    }

    private Worker start(TaskHandler<String, String> handler) {
        return start(worker("n1").handle(SHOUT, handler));
    }

    private Worker start(Worker.Builder builder) {
        Worker worker = builder.start();
        manual.engine.runUntilIdle();
        return worker;
    }

    private void startUsual() {
        start(worker("n1")
                .handle(SHOUT, (word, task) -> shout(word))
                .handle(JOIN, (nothing, task) -> String.join(" ", task.resultsOf(SHOUT))));
    }

    /** No time passes. */
    private <T> T now(CompletableFuture<T> future) {
        manual.engine.runUntilIdle();
        assertTrue(future.isDone(), "the future is still open");
        return future.join();
    }

    private <O> TaskId<O> submit(TaskRequest<O> request) {
        return now(tasks().submit(request));
    }

    private <O> TaskStatus<O> status(TaskId<O> id) {
        return now(tasks().status(id)).orElseThrow();
    }

    private Throwable failureOf(CompletableFuture<?> future) {
        return assertThrows(CompletionException.class, () -> now(future)).getCause();
    }

    private void collect() {
        assertTrue(manual.engine.collect());
        for (int i = 0; i < 100; i++) {
            manual.pass(1);
        }
    }

    @Test
    void aNewEngineRunsATaskWithinOneRunUntilIdle() throws OperatingFault {
        EngineConfig config = EngineConfig.builder()
                .inMemory()
                .clock(() -> Instant.parse("2030-01-01T00:00:00Z"))
                .threads(EngineThreads.INVOKED)
                .build();
        try (Engine engine = Engine.open(config)) {
            Worker.builder(node("n1", 1), engine)
                    .handle(SHOUT, (word, task) -> word + Thread.currentThread().getName())
                    .start();
            CompletableFuture<String> result =
                    engine.tasks().submit(SHOUT, "on ").thenCompose(engine.tasks()::await);

            engine.runUntilIdle();

            assertEquals("on " + Thread.currentThread().getName(), result.getNow(null));
        }
    }

    @Test
    void manyTasksTakeTurnsAndAJoinGetsTheirResultsInItsOrder() {
        startUsual();
        List<TaskRequest<String>> requests = new ArrayList<>(IntStream.range(0, 300)
                .mapToObj(i -> SHOUT.request("w" + i).withKey("k" + i))
                .toList());
        TaskRequest<String> join = JOIN.request(null)
                .after(requests.get(299).id(), requests.get(7).id())
                .after(List.of(requests.get(100).id()));
        requests.add(0, join);

        List<TaskId<String>> ids = now(tasks().submitAll(requests));

        assertEquals(requests.stream().map(TaskRequest::id).toList(), ids);
        assertEquals("w299! w7! w100!", now(tasks().await(join.id())));
        assertEquals(300, ran.size());
    }

    @Test
    void aTaskGoesOnlyToAWorkerWithItsHandler() {
        start(worker("other").handle(JOIN, (nothing, task) -> ""));
        worker("jobs").start(context -> ran.add("as a job"));
        TaskId<String> id = submit(SHOUT.request("a"));
        assertEquals(State.WAITING, status(id).state());
        assertEquals(0, status(id).attempt());
        assertThrows(IllegalStateException.class, status(id)::result);

        startUsual();

        assertEquals("a!", status(id).result());
        assertEquals(List.of("a"), ran);
    }

    @Test
    void aTaskThatWasPlacedForAnEarlierWorkerOfTheNodeGoesElsewhere() {
        Node attracting = node("n2", 4).toBuilder()
                .attributes(new TreeMap<>(Map.of("handler.shout", "1")))
                .build();
        manual.register(attracting);
        TaskId<String> id = submit(SHOUT.request("a"));
        start(worker("n2").handle(JOIN, (nothing, task) -> ""));
        assertEquals(State.WAITING, status(id).state());

        startUsual();

        assertEquals(State.SUCCEEDED, status(id).state());
        assertEquals(1, status(id).attempt());
    }

    @Test
    void aJobGoesOnlyToAWorkerThatAlsoRunsJobs() {
        startUsual();
        Job job = Job.batch(
                "plain", TaskGroup.of("g", 1, Task.of("t", Resources.cores(1).memoryMib(64))));
        manual.submit(job);
        assertEquals(List.of(), manual.engine.view().allocations(job.key()));

        worker("both").handle(SHOUT, (word, task) -> word).start(context -> ran.add("job"));
        manual.engine.runUntilIdle();

        assertEquals(List.of("job"), ran);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void retriesFollowTheClock(boolean hasHeartbeats) {
        reopen(EngineConfig.builder().inMemory().heartbeats(Duration.ofSeconds(hasHeartbeats ? 10 : 0)));
        List<Long> fences = new ArrayList<>();
        start((word, task) -> {
            fences.add(task.fence());
            throw new IOException("attempt " + task.attempt(), new IllegalStateException("no disk"));
        });
        RetryPolicy retries = RetryPolicy.exponential(3, Duration.ofMillis(200), Duration.ofMillis(600));
        TaskId<String> id = submit(SHOUT.withRetries(retries).request("a"));
        CompletableFuture<String> result = tasks().await(id);

        for (long delayMs : List.of(200L, 400L, 600L)) {
            int before = fences.size();
            manual.pass(delayMs - 1);
            assertEquals(State.WAITING, status(id).state());
            assertEquals(before, status(id).attempt());
            assertTrue(status(id).failure().contains("attempt " + before), status(id)::failure);
            manual.pass(1);
            assertEquals(before + 1, fences.size());
        }

        TaskStatus<?> end =
                assertInstanceOf(TaskFailedException.class, failureOf(result)).status();
        assertEquals(State.FAILED, end.state());
        assertEquals(4, end.attempt());
        assertEquals(
                "java.io.IOException: attempt 4; caused by java.lang.IllegalStateException: no disk", end.failure());
        assertEquals(fences.stream().sorted().distinct().toList(), fences);
    }

    @Test
    void aLostRunUsesUpNoRetryAndRenewsNone() {
        TaskHandler<String, String> failing = (word, task) -> {
            ran.add("attempt " + task.attempt());
            throw new IOException("no disk");
        };
        Worker first = start(worker("n1").executor(queued::add).handle(SHOUT, failing));
        TaskId<String> id =
                submit(SHOUT.withRetries(RetryPolicy.fixed(1, Duration.ZERO)).request("a"));
        queued.remove().run();
        manual.engine.runUntilIdle();
        assertEquals(State.RUNNING, status(id).state());

        first.close();
        start(worker("n2").handle(SHOUT, failing));

        assertEquals(List.of("attempt 1", "attempt 2"), ran);
        assertEquals(State.FAILED, status(id).state());
    }

    /** The next run is placed at once on a spare worker, or else after the end of the preempted run is stored. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPreemptedRunUsesUpNoRetryAndRenewsNone(boolean hasSpareWorker) {
        TaskHandler<String, String> failing = (word, task) -> {
            if (word.equals("urgent")) {
                return word;
            }
            ran.add("attempt " + task.attempt());
            throw new IOException("no disk");
        };
        manual.allowPreemption();
        start(worker("n1").executor(queued::add).handle(SHOUT, failing));
        TaskId<String> id =
                submit(SHOUT.withRetries(RetryPolicy.fixed(1, Duration.ZERO)).request("a"));
        queued.remove().run();
        manual.engine.runUntilIdle();
        if (hasSpareWorker) {
            start(Worker.builder(Node.of("small", "dc1", Resources.cores(1).memoryGib(1)), manual.engine)
                    .handle(SHOUT, failing));
        }

        submit(SHOUT.withPriority(90).withResources(Resources.cores(4)).request("urgent"));
        while (!queued.isEmpty()) {
            queued.remove().run();
            manual.engine.runUntilIdle();
        }

        assertEquals(List.of("attempt 1", "attempt 2"), ran);
        assertEquals(State.FAILED, status(id).state());
        assertEquals(2, status(id).attempt());
    }

    @Test
    void aPermanentFailureIsNotRetriedAndCancelsWhatAwaitsIt() {
        start((word, task) -> {
            throw new PermanentFailure("no such " + shout(word));
        });
        TaskRequest<String> doomed =
                SHOUT.withRetries(RetryPolicy.fixed(5, Duration.ofSeconds(1))).request("a");
        TaskRequest<String> behind = SHOUT.request("b").after(doomed.id());
        now(tasks().submitAll(List.of(doomed, behind)));
        assertEquals(State.FAILED, status(doomed.id()).state());
        manual.pass(HOUR_MS);

        assertEquals(List.of("a"), ran);
        assertEquals(
                "dev.steppe.api.PermanentFailure: no such a!",
                status(doomed.id()).failure());
        assertEquals(
                "task " + behind.id() + " is canceled: task " + doomed.id() + ", which it awaited, did not succeed",
                failureOf(tasks().await(behind.id())).getMessage());
    }

    @Test
    void anInputThatDoesNotDecodeFailsForGood() {
        startUsual();
        TaskType<byte[], String> raw =
                TaskType.of("shout", BYTES, TEXT).withRetries(RetryPolicy.fixed(5, Duration.ZERO));

        TaskStatus<String> end = status(submit(raw.request(new byte[] {-1})));

        assertEquals(State.FAILED, end.state());
        assertEquals(1, end.attempt());
        assertTrue(end.failure().contains("the input of a task of type shout cannot be decoded"), end::failure);
    }

    @Test
    void inputAndResultHaveABound() {
        start((word, task) -> word.startsWith("a") ? word : word + "!");
        TaskType<String, String> retried = SHOUT.withRetries(RetryPolicy.fixed(5, Duration.ZERO));
        String longest = "a".repeat(PayloadCodec.MAX_BYTES);

        assertEquals(longest, status(submit(retried.request(longest))).result());
        assertThrows(IllegalArgumentException.class, () -> retried.request(longest + "a"));
        TaskStatus<String> end = status(submit(retried.request("b".repeat(PayloadCodec.MAX_BYTES))));
        assertEquals(1, end.attempt());
        assertTrue(end.failure().contains("has 49153 bytes, and may have 49152"), end::failure);
    }

    @Test
    void aTaskWhoseAwaitedResultsAreTooLargeFailsForGood() {
        start(worker("n1")
                .handle(SHOUT, (word, task) -> "a".repeat(PayloadCodec.MAX_BYTES))
                .handle(JOIN, (nothing, task) -> shout("join")));
        List<TaskId<String>> parts = now(tasks().submitAll(
                        IntStream.range(0, 171).mapToObj(i -> SHOUT.request("")).toList()));

        assertEquals(
                "join!",
                status(submit(JOIN.request(null).after(parts.subList(0, 170)))).result());
        TaskStatus<String> end = status(submit(JOIN.request(null).after(parts)));

        assertEquals(State.FAILED, end.state());
        assertTrue(end.failure().endsWith("join them in several steps"), end::failure);
        assertEquals(List.of("join"), ran);
    }

    @Test
    void aTaskStartsAtItsTimeAndAfterWhatItAwaits() {
        startUsual();
        Instant noon = manual.now().plusMillis(12 * HOUR_MS);
        TaskId<String> first = submit(SHOUT.request("first").at(noon));
        submit(SHOUT.request("behind").at(noon.minusSeconds(60)).after(first));
        submit(SHOUT.request("later").after(first).at(noon.plusSeconds(60)));
        submit(SHOUT.request("overdue").at(Instant.parse("2000-01-01T00:00:00Z")));

        manual.pass(12 * HOUR_MS - 1);
        assertEquals(List.of("overdue"), ran);
        manual.pass(1);
        assertEquals(List.of("overdue", "first", "behind"), ran);
        manual.pass(60_000);
        assertEquals(List.of("overdue", "first", "behind", "later"), ran);
    }

    @Test
    void aStartTimePassesWhileNoServerRuns() {
        reopen(EngineConfig.builder().directory(directory));
        List<TaskRequest<String>> requests = IntStream.range(0, 300)
                .mapToObj(i -> SHOUT.request("a").at(manual.now().plusMillis(HOUR_MS)))
                .toList();
        now(tasks().submitAll(requests));
        manual.restartFromSnapshot();
        startUsual();
        assertEquals(List.of(), ran);

        manual.restartAfter(Duration.ofHours(1));
        startUsual();

        assertEquals(300, ran.size());
    }

    @Test
    void aKeyOrARepeatedRequestRunsNothingTwiceForAsLongAsTheOutcomeIsKept() {
        startUsual();
        TaskRequest<String> unkeyed = SHOUT.request("a");
        assertEquals(submit(unkeyed), submit(unkeyed));
        assertNotEquals(unkeyed.id(), unkeyed.at(manual.now()).id());
        TaskId<String> keyed = submit(SHOUT.request("b").withKey("k").at(manual.now()));
        assertEquals(keyed, submit(SHOUT.request("other input").withKey("k")));

        collect();
        assertEquals(List.of(), manual.engine.view().jobs());
        now(tasks().submitAll(List.of(unkeyed, SHOUT.request("c").withKey("k"))));
        assertEquals(List.of("a", "b"), ran);
        assertEquals("b!", now(tasks().await(SHOUT.idOfKey("k"))));

        manual.pass(100 * HOUR_MS);
        collect();
        assertEquals(Optional.empty(), now(tasks().status(keyed)));
        assertInstanceOf(NoSuchElementException.class, failureOf(tasks().await(keyed)));
        assertEquals("d!", status(submit(SHOUT.request("d").withKey("k"))).result());
    }

    @Test
    void anAwaitedResultStaysUntilItsReaderHasEnded() {
        reopen(EngineConfig.builder().inMemory().retention(Retention.DEFAULT.withOutcomeMs(HOUR_MS)));
        startUsual();
        TaskId<String> read = submit(SHOUT.request("a"));
        TaskId<String> unread = submit(SHOUT.request("b"));
        TaskId<String> join =
                submit(JOIN.request(null).after(read).at(manual.now().plusMillis(10 * HOUR_MS)));
        collect();
        manual.pass(5 * HOUR_MS);
        collect();
        assertEquals(Optional.empty(), now(tasks().status(unread)));

        manual.pass(5 * HOUR_MS);
        assertEquals("a!", status(join).result());
        collect();
        assertEquals(Optional.empty(), now(tasks().status(read)));
        Throwable refusal = failureOf(tasks().submit(JOIN.request(null).after(join, read)));
        assertTrue(
                refusal.getMessage().endsWith("it awaits task " + read + ", which was not submitted or is forgotten"));
    }

    @Test
    void resultsAndWaitingTasksSurviveASnapshot() {
        reopen(EngineConfig.builder().directory(directory));
        start((word, task) -> shout(word));
        TaskId<String> done = submit(SHOUT.request("a"));
        String waiting = submit(JOIN.request(null).after(done)).toString();

        manual.restartFromSnapshot();
        startUsual();

        assertEquals("a!", now(tasks().await(SHOUT.id(done.toString()))));
        assertEquals("a!", now(tasks().await(JOIN.id(waiting))));
        assertEquals(List.of("a"), ran);
    }

    @Test
    void cancelEndsATaskAndThoseBehindItButNoneThatHasEnded() {
        start(worker("n1").executor(queued::add).handle(SHOUT, (word, task) -> shout(word)));
        TaskId<String> done = submit(SHOUT.request("done"));
        queued.remove().run();
        TaskId<String> timed = submit(SHOUT.request("timed").at(manual.now().plusSeconds(60)));
        TaskId<String> taken = submit(SHOUT.request("taken"));
        TaskId<String> behind = submit(SHOUT.request("behind").after(taken));

        assertTrue(now(tasks().cancel(timed)));
        assertTrue(now(tasks().cancel(taken)));
        assertFalse(now(tasks().cancel(taken)));
        assertFalse(now(tasks().cancel(done)));
        assertFalse(now(tasks().cancel(SHOUT.idOfKey("unknown"))));
        manual.pass(HOUR_MS);
        queued.forEach(Runnable::run);

        List.of(timed, taken, behind)
                .forEach(id -> assertEquals(State.CANCELED, status(id).state()));
        assertEquals("done!", status(done).result());
        assertEquals(List.of("done"), ran);
    }

    /** A stop that was sent while the task ran may be applied after its end. */
    @Test
    void aLateStopChangesNoOutcome() {
        start((word, task) -> {
            if (word.isEmpty()) {
                throw new PermanentFailure("no word");
            }
            return shout(word);
        });
        TaskId<String> done = submit(SHOUT.request("done"));
        TaskId<String> failed = submit(SHOUT.request(""));

        for (TaskId<String> id : List.of(done, failed)) {
            EngineAnswer answer = manual.done(manual.engine.stop(TaskJobs.keyOf("default", id)));
            assertEquals(
                    RefusalCode.TASK_FINISHED,
                    assertInstanceOf(EngineAnswer.Refused.class, answer).code());
        }

        assertEquals("done!", status(done).result());
        assertEquals(State.FAILED, status(failed).state());
    }

    /** The handler returns after ever more steps of the cancellation. */
    @Test
    void aTaskThatReturnsWhileItIsCanceledEndsAsTheAnswerSays() {
        start(worker("n1").executor(queued::add).handle(SHOUT, (word, task) -> shout(word)));
        Set<Boolean> answers = new TreeSet<>();
        for (int stepCount = -4; stepCount < 12; stepCount++) {
            TaskId<String> task = submit(SHOUT.request("raced"));
            TaskId<String> behind = submit(JOIN.request(null).after(task));

            CompletableFuture<Boolean> answer;
            if (stepCount < 0) {
                queued.remove().run();
                IntStream.range(stepCount, -1).forEach(_ -> manual.engine.doWork());
                answer = tasks().cancel(task);
            } else {
                answer = tasks().cancel(task);
                IntStream.range(0, stepCount).forEach(_ -> manual.engine.doWork());
                queued.remove().run();
            }

            boolean isCanceled = now(answer);
            answers.add(isCanceled);
            assertEquals(
                    isCanceled ? State.CANCELED : State.SUCCEEDED, status(task).state(), "step " + stepCount);
            assertEquals(
                    isCanceled ? State.CANCELED : State.WAITING, status(behind).state(), "step " + stepCount);
        }
        assertEquals(Set.of(false, true), answers);
    }

    /** The stop races with the task's end, and the task is forgotten while the response waits for its thread. */
    @Test
    void cancelAnswersWhatWasStoredAlthoughTheTaskIsForgotten() {
        Set<State> ends = new TreeSet<>();
        for (int stepCount = 0; stepCount < 4; stepCount++) {
            List<Runnable> delayed = new ArrayList<>();
            AtomicReference<Executor> callbacks = new AtomicReference<>(Runnable::run);
            reopen(EngineConfig.builder()
                    .inMemory()
                    .callbacks(step -> callbacks.get().execute(step)));
            start(worker("n1").executor(queued::add).handle(SHOUT, (word, task) -> word));
            TaskId<String> id = submit(SHOUT.request("raced"));
            queued.remove().run();
            IntStream.range(0, stepCount).forEach(_ -> manual.engine.doWork());

            CompletableFuture<Boolean> answer = tasks().cancel(id);
            callbacks.set(delayed::add);
            manual.engine.runUntilIdle();
            callbacks.set(Runnable::run);
            manual.pass(HOUR_MS);
            State end = status(id).state();
            collect();
            manual.pass(100 * HOUR_MS);
            collect();
            assertEquals(Optional.empty(), now(tasks().status(id)));
            if (!answer.isDone()) {
                ends.add(end);
            }
            delayed.forEach(Runnable::run);

            assertEquals(end == State.CANCELED, now(answer), "step " + stepCount);
        }
        assertEquals(Set.of(State.SUCCEEDED, State.CANCELED), ends);
    }

    @Test
    void priorityLimitsAndGpusDecideWhatRuns() {
        manual.must(manual.engine.putLimit("licences", 1));
        TaskType<String, String> licensed = SHOUT.withLimit("licences", 1);
        List<DeviceGroup.Instance> instances = List.of(new DeviceGroup.Instance("gpu-0", true));
        Equipment gpu = Equipment.PLAIN.toBuilder()
                .devices(List.of(new DeviceGroup("nvidia", "gpu", "a100", instances, new TreeMap<>())))
                .build();
        submit(licensed.request("low"));
        submit(licensed.withPriority(90).request("high"));
        TaskId<String> trained = submit(SHOUT.withGpus(1).request("gpu"));
        TaskId<String> large = submit(SHOUT.withResources(Resources.cores(5)).request("large"));
        start(worker("n1").executor(queued::add).handle(SHOUT, (word, task) -> shout(word)));

        assertEquals(1, queued.size());
        queued.remove().run();
        manual.engine.runUntilIdle();
        queued.remove().run();
        start(Worker.builder(node("n2", 1).toBuilder().equipment(gpu).build(), manual.engine)
                .handle(SHOUT, (word, task) -> task.gpus().toString()));

        assertEquals(List.of("high", "low"), ran);
        assertEquals("[gpu-0]", status(trained).result());
        assertEquals(State.WAITING, status(large).state());
    }

    @Test
    void anAttemptFailsAtItsTimeLimit() {
        start(worker("n1").executor(queued::add).handle(SHOUT, (word, task) -> word));
        TaskId<String> id = submit(SHOUT.withTimeLimit(Duration.ofMinutes(1)).request("a"));

        for (int i = 0; i < 120; i++) {
            manual.pass(1_000);
        }

        assertEquals(
                "task " + id + " has failed in attempt 1: it has reached its time limit",
                status(id).toString());
    }

    @Test
    void theDeadlineOfADrainMovesATask() {
        start(worker("n2").executor(queued::add).handle(SHOUT, (word, task) -> word));
        TaskId<String> id = submit(SHOUT.request("a"));
        startUsual();

        manual.must(manual.engine.drain("n2", Duration.ofSeconds(1)));
        manual.pass(1_000);
        manual.pass(1_000);

        assertEquals("a!", status(id).result());
    }

    @Test
    void aTaskThatTheExecutorRejectsRunsLaterAsItsFirstAttempt() {
        start(worker("n1").handle(SHOUT, (word, task) -> word + task.attempt()).executor(run -> {
            if (!queued.isEmpty()) {
                throw new RejectedExecutionException("full");
            }
            queued.add(run);
        }));
        List<TaskId<String>> ids = now(tasks().submitAll(List.of(SHOUT.request("a"), SHOUT.request("b"))));
        manual.pass(5_000);

        for (int i = 0; i < 2; i++) {
            queued.remove().run();
            manual.engine.runUntilIdle();
        }

        assertEquals(
                List.of("a1", "b1"), ids.stream().map(id -> status(id).result()).toList());
    }

    @Test
    void aHandlerInsideTheEngineCannotWaitForIt() {
        start((word, task) -> tasks().submit(JOIN, null).join().toString());

        String failure = status(submit(SHOUT.request("a"))).failure();

        assertTrue(failure.startsWith("java.lang.IllegalStateException"), failure);
    }

    @Test
    void aTaskWithoutInputOrResultSucceeds() {
        TaskType<Void, Void> tick = TaskType.of("tick", NONE, NONE);
        start(worker("n1").handle(tick, (nothing, task) -> null));

        assertNull(now(tasks().submit(tick, null).thenCompose(tasks()::await)));
    }

    @Test
    void refusalsNameTheTaskAndTheRemedy() {
        TaskRequest<String> licensed = SHOUT.withLimit("licences", 1).request("a");
        Throwable refusal =
                failureOf(tasks().submitAll(List.of(SHOUT.request("b").after(licensed.id()), licensed)));
        assertEquals(
                "the request was refused (LIMIT_UNKNOWN): task " + licensed.id()
                        + " was not submitted: not all of its limits [licences] exist; set them with Engine.putLimit",
                assertInstanceOf(NotAcceptedException.class, refusal).getMessage());

        List<TaskRequest<String>> cycle = List.of(
                SHOUT.request("a").withKey("a").after(SHOUT.idOfKey("b")),
                SHOUT.request("b").withKey("b").after(SHOUT.idOfKey("a")));
        assertTrue(failureOf(tasks().submitAll(cycle)).getMessage().endsWith("a cycle of tasks"));

        reopen(EngineConfig.builder().inMemory().maxLevel(4));
        String message = failureOf(tasks().submit(SHOUT, "a")).getMessage();
        assertTrue(message.contains("this region cannot run tasks with a handler yet"), message);
    }

    @Test
    void misuseIsRefusedAtOnce() {
        assertThrows(IllegalArgumentException.class, () -> TaskType.of("two words", TEXT, TEXT));
        assertThrows(
                IllegalArgumentException.class, () -> JOIN.id(SHOUT.idOfKey("k").toString()));
        assertThrows(IllegalArgumentException.class, () -> SHOUT.id("shout/a,b"));
        assertThrows(IllegalArgumentException.class, () -> SHOUT.request(null));
        assertThrows(IllegalArgumentException.class, () -> SHOUT.request("a\ud800"));
        assertThrows(IllegalArgumentException.class, () -> SHOUT.idOfKey("a\ud800"));
        assertThrows(IllegalArgumentException.class, () -> SHOUT.request("a").withKey(""));
        assertThrows(IllegalArgumentException.class, () -> SHOUT.withPriority(0));
        assertThrows(IllegalArgumentException.class, () -> SHOUT.withTimeLimit(Duration.ofNanos(999_999)));
        assertThrows(IllegalArgumentException.class, () -> SHOUT.withTimeLimit(Duration.ofDays(1_001)));
        assertThrows(IllegalArgumentException.class, () -> SHOUT.withTimeLimit(Duration.ofSeconds(Long.MAX_VALUE)));
        assertThrows(IllegalArgumentException.class, () -> SHOUT.withLimit("licences", -1));
        assertThrows(IllegalArgumentException.class, () -> RetryPolicy.fixed(101, Duration.ZERO));
        assertThrows(IllegalStateException.class, () -> worker("n1").start());
        Worker.Builder once = worker("n1").handle(SHOUT, (word, task) -> word);
        assertThrows(IllegalArgumentException.class, () -> once.handle(SHOUT.withPriority(1), (word, task) -> word));
    }
}
