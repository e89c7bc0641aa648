package dev.steppe.server;

import static dev.steppe.api.PayloadCodec.TEXT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.Engine;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.NotAcceptedException;
import dev.steppe.api.PayloadCodec;
import dev.steppe.api.SessionRequest;
import dev.steppe.api.TaskHandler;
import dev.steppe.api.TaskId;
import dev.steppe.api.TaskQueue;
import dev.steppe.api.TaskStatus;
import dev.steppe.api.TaskType;
import dev.steppe.api.WorkReport;
import dev.steppe.api.Worker;
import dev.steppe.base.OperatingFault;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.waiting.Eventually;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tasks on the executors of a host; {@code TasksTest} has the rules of the layer. */
@Tag("portable")
final class TaskThreadsTest {
    private static final TaskType<String, String> ECHO = TaskType.of("echo", TEXT, TEXT);

    private final BlockingQueue<String> started = new LinkedBlockingQueue<>();
    private final CountDownLatch release = new CountDownLatch(1);
    private final List<Worker> workers = new ArrayList<>();
    private final List<ExecutorService> executors = new ArrayList<>();
    private Engine engine;
    private TaskQueue tasks;

    @BeforeEach
    void open() throws OperatingFault {
        engine = Engine.open(EngineConfig.builder().inMemory().build());
        tasks = engine.tasks();
    }

    @AfterEach
    void close() {
        workers.forEach(Worker::close);
        executors.forEach(ExecutorService::shutdownNow);
        engine.close();
    }

    private Node nextNode() {
        return Node.of("n" + workers.size(), "dc1", Resources.cores(8).memoryGib(8));
    }

    private Worker start(ExecutorService executor, TaskHandler<String, String> handler) {
        executors.add(executor);
        workers.add(Worker.builder(nextNode(), engine)
                .executor(executor)
                .handle(ECHO, handler)
                .start());
        return workers.get(workers.size() - 1);
    }

    private TaskStatus<String> status(TaskId<String> id) {
        return tasks.status(id).join().orElseThrow();
    }

    private String awaitRelease(String word) throws InterruptedException {
        started.add(word);
        release.await();
        return word;
    }

    @Test
    void aCancelInterruptsOnlyItsOwnThread() throws Exception {
        start(
                Executors.newVirtualThreadPerTaskExecutor(),
                (word, task) -> awaitRelease(word) + " " + Thread.currentThread());
        TaskId<String> canceled = tasks.submit(ECHO, "a").join();
        TaskId<String> spared = tasks.submit(ECHO, "b").join();
        started.take();
        started.take();

        assertTrue(tasks.cancel(canceled).join());
        Eventually.equal(TaskStatus.State.CANCELED, () -> status(canceled).state());
        release.countDown();

        assertTrue(tasks.await(spared).join().startsWith("b VirtualThread"));
    }

    /** Unlike the pools of the JDK, this executor leaves the flag of its thread as a task has left it. */
    @Test
    void theNextTaskOfAThreadSeesNoInterruptOfItsPredecessor() throws InterruptedException {
        BlockingQueue<Runnable> runs = new LinkedBlockingQueue<>();
        workers.add(Worker.builder(nextNode(), engine)
                .executor(runs::add)
                .handle(ECHO, (word, task) -> {
                    var unused = tasks.cancel(task.id());
                    while (!Thread.currentThread().isInterrupted()) {
                        LockSupport.park();
                    }
                    return word;
                })
                .start());
        TaskId<String> id = tasks.submit(ECHO, "a").join();

        runs.take().run();

        assertFalse(Thread.interrupted());
        Eventually.equal(TaskStatus.State.CANCELED, () -> status(id).state());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anExecutorWithTooFewThreadsFailsNoTask(boolean runsOnCaller) {
        ThreadPoolExecutor single = new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new SynchronousQueue<>());
        if (runsOnCaller) {
            single.setRejectedExecutionHandler(new ThreadPoolExecutor.CallerRunsPolicy());
        }
        List<TaskId<String>> ids = tasks.submitAll(
                        IntStream.range(0, 8).mapToObj(i -> ECHO.request("")).toList())
                .join();
        start(single, (word, task) -> awaitRelease(Thread.currentThread().getName()));
        Eventually.equal(TaskStatus.State.RUNNING, () -> status(ids.get(7)).state());

        release.countDown();

        ids.forEach(id -> assertTrue(tasks.await(id).join().startsWith("pool-")));
    }

    @Test
    void aWorkerWhoseExecutorIsShutDownLeavesAndItsTasksRunElsewhere() throws InterruptedException {
        List<TaskId<String>> ids =
                tasks.submitAll(List.of(ECHO.request("a"), ECHO.request("b"))).join();
        Worker first = start(Executors.newSingleThreadExecutor(), (word, task) -> awaitRelease(word));
        started.take();

        executors.get(0).shutdownNow();
        first.ended().join();
        start(Executors.newSingleThreadExecutor(), (word, task) -> word + task.attempt());

        assertEquals(
                List.of("a1", "b1"),
                ids.stream().map(id -> tasks.await(id).join()).toList());
    }

    @Test
    void progressIsCoalescedAndCut() {
        String last = "x".repeat(255) + "\uD83D\uDE00";
        start(Executors.newCachedThreadPool(), (word, task) -> {
            IntStream.range(0, 100_000).forEach(i -> task.progress(i + " frames"));
            task.progress(last);
            return awaitRelease(word);
        });
        TaskId<String> id = tasks.submit(ECHO, "a").join();

        Eventually.equal("x".repeat(255), () -> status(id).progress());
        release.countDown();

        assertEquals("a", tasks.await(id).join());
        assertEquals("", status(id).progress());
        assertTrue(
                engine.view().index() < 100, () -> "entries: " + engine.view().index());
    }

    @Test
    void theEngineFailsATaskWhoseWorkerSendsTooLongAResult() {
        Opaque tooLong = Opaque.of(new byte[PayloadCodec.MAX_BYTES + 1]);
        Worker.Transport inflating = request -> {
            List<WorkReport> reports = request.reports().stream()
                    .map(end -> end.hasEnded() ? end.toBuilder().result(tooLong).build() : end)
                    .toList();
            SessionRequest changed = request.toBuilder().reports(reports).build();
            return engine.exchange(changed);
        };
        workers.add(Worker.builder(nextNode(), inflating)
                .handle(ECHO, (word, task) -> word)
                .start());
        TaskId<String> id = tasks.submit(ECHO, "a").join();

        Eventually.equal(
                "its result has 49153 bytes, and may have 49152",
                () -> status(id).failure());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRequestWhoseAnswerIsUnknownIsRepeatedWhileTheEngineRuns(boolean isRunning) {
        List<EngineAnswer> answers = List.of(
                new EngineAnswer.Unknown("the leader has changed"),
                new EngineAnswer.Busy(),
                new EngineAnswer.Accepted(9, 0));
        Iterator<EngineAnswer> next = answers.iterator();

        EngineAnswer last = EmbeddedTasks.repeating(
                        () -> CompletableFuture.completedFuture(next.next()), () -> isRunning)
                .join();

        assertEquals(answers.get(isRunning ? 2 : 0), last);
    }

    @Test
    void cancelFailsIfItsTaskIsCollectedAfterAnAttemptWithAnUnknownOutcome() {
        EngineAnswer collected = new EngineAnswer.Refused("no such job", RefusalCode.JOB_NOT_FOUND);
        assertFalse(cancelWith(collected).join());

        CompletableFuture<Boolean> inDoubt = cancelWith(new EngineAnswer.Unknown("the leader has changed"), collected);

        assertInstanceOf(
                NotAcceptedException.class,
                assertThrows(CompletionException.class, inDoubt::join).getCause());
    }

    @Test
    void cancelIsFalseOnlyIfItsStopIsRefused() {
        EngineAnswer finished = new EngineAnswer.Refused("it has finished", RefusalCode.TASK_FINISHED);

        assertTrue(cancelWith(new EngineAnswer.Accepted(7, -1)).join());
        assertFalse(cancelWith(finished).join());
        assertFalse(cancelWith(new EngineAnswer.Unknown("the leader has changed"), finished)
                .join());
    }

    private static CompletableFuture<Boolean> cancelWith(EngineAnswer... responses) {
        Iterator<EngineAnswer> next = List.of(responses).iterator();
        return EmbeddedTasks.cancel(() -> CompletableFuture.completedFuture(next.next()), () -> true);
    }
}
