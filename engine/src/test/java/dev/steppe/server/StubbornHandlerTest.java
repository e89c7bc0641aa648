package dev.steppe.server;

import static dev.steppe.api.PayloadCodec.TEXT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.EngineConfig;
import dev.steppe.api.RetryPolicy;
import dev.steppe.api.TaskId;
import dev.steppe.api.TaskStatus.State;
import dev.steppe.api.TaskType;
import dev.steppe.api.Worker;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A handler that ignores its interrupt. It has a thread of its own; all else runs on the test's thread and clock. */
final class StubbornHandlerTest {
    private static final TaskType<String, String> ECHO = TaskType.of("echo", TEXT, TEXT);
    private static final String STUBBORN = "stubborn";

    private final Queue<Runnable> started = new ArrayDeque<>();
    private final List<Thread> threads = new ArrayList<>();
    private final Semaphore begun = new Semaphore(0);
    private final Semaphore released = new Semaphore(0);
    private ManualEngine manual;

    /** Why a task has to leave its node. */
    enum Stop {
        PREEMPTION,
        DRAIN
    }

    @BeforeEach
    void open(@TempDir Path directory) {
        manual = new ManualEngine(EngineConfig.builder().directory(directory)).withPast();
    }

    @AfterEach
    void close() throws InterruptedException {
        release();
        manual.close();
    }

    private static Node node(String id, int cores) {
        return Node.of(id, "dc1", Resources.cores(cores).memoryGib(64).diskGib(4));
    }

    private void startWorker(String id, int cores) {
        startWorker(node(id, cores));
    }

    private void startWorker(Node node) {
        Worker.builder(node, manual.engine)
                .executor(started::add)
                .handle(ECHO, (word, task) -> {
                    if (word.equals(STUBBORN)) {
                        begun.release();
                        released.acquireUninterruptibly();
                    }
                    return word;
                })
                .start();
        manual.engine.runUntilIdle();
    }

    private TaskId<String> submit(TaskType<String, String> type, String word) {
        return manual.done(manual.engine.tasks().submit(type, word));
    }

    private TaskId<String> runStubborn(TaskType<String, String> type) {
        TaskId<String> id = submit(type, STUBBORN);
        threads.add(Thread.ofPlatform().start(started.remove()));
        begun.acquireUninterruptibly();
        return id;
    }

    private void cancel(TaskId<String> id) {
        assertTrue(manual.done(manual.engine.tasks().cancel(id)));
    }

    /** Runs a stubborn task on the only core of n1, and stops it. Nothing is left to wait for that core. */
    private TaskId<String> runAndStop(TaskType<String, String> type, Stop stop) {
        manual.allowPreemption();
        startWorker("n1", 1);
        TaskId<String> id = runStubborn(type);
        if (stop == Stop.PREEMPTION) {
            cancel(submit(ECHO.withPriority(90), "urgent"));
        } else {
            manual.must(manual.engine.drain("n1", DrainSpec.atOnce()));
        }
        manual.pass(2_000);
        return id;
    }

    private void release() throws InterruptedException {
        released.release(threads.size());
        for (Thread thread : threads) {
            thread.join();
        }
        manual.engine.runUntilIdle();
    }

    private State stateOf(TaskId<String> id) {
        return manual.done(manual.engine.tasks().status(id)).orElseThrow().state();
    }

    private List<String> nodesOf(TaskId<String> id) {
        return manual.nodesOf(TaskJobs.keyOf("default", id).id());
    }

    private int allocationCountOf(TaskId<String> id) {
        return manual.engine.view().allocations(TaskJobs.keyOf("default", id)).size();
    }

    private void passMinutes(int count) {
        IntStream.range(0, 6 * count).forEach(_ -> manual.pass(10_000));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theWorkerRunsOnlyWhatFitsBesideItUntilItReturns(boolean timesOut) throws InterruptedException {
        startWorker("n1", 2);
        TaskId<String> stubborn = runStubborn(timesOut ? ECHO.withTimeLimit(Duration.ofMinutes(1)) : ECHO);
        IntStream.range(0, 6).forEach(i -> submit(ECHO, "next " + i));
        if (!timesOut) {
            cancel(stubborn);
        }
        passMinutes(15);

        assertEquals(timesOut ? State.FAILED : State.RUNNING, stateOf(stubborn));
        for (int i = 0; i < 3; i++) {
            assertEquals(1, started.size());
            started.remove().run();
            manual.engine.runUntilIdle();
        }
        release();

        assertEquals(2, started.size());
        assertEquals(timesOut ? State.FAILED : State.CANCELED, stateOf(stubborn));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noTaskIsPlacedInItsRoomSoAnotherWorkerRunsIt(boolean timesOut) {
        startWorker("n1", 1);
        TaskId<String> stubborn = runStubborn(timesOut ? ECHO.withTimeLimit(Duration.ofMinutes(1)) : ECHO);
        TaskId<String> next = submit(ECHO.withPriority(100), "next");
        if (!timesOut) {
            cancel(stubborn);
        }
        passMinutes(15);
        assertEquals(State.WAITING, stateOf(next));

        startWorker("n2", 1);

        assertEquals(State.RUNNING, stateOf(next));
    }

    @Test
    void anOverdueTaskWithARetryKeepsItsRoomOnlyOnce() {
        startWorker("n1", 2);
        runStubborn(ECHO.withTimeLimit(Duration.ofSeconds(30)).withRetries(RetryPolicy.fixed(1, Duration.ZERO)));
        passMinutes(1);

        assertEquals(State.RUNNING, stateOf(submit(ECHO, "next")));
    }

    @Test
    void aNewLeaderKeepsItsRoom() {
        startWorker("n1", 1);
        cancel(runStubborn(ECHO));
        manual.restart();

        TaskId<String> next = submit(ECHO, "next");

        assertEquals(List.of(), manual.engine.view().allocations(TaskJobs.keyOf("default", next)));
    }

    /** Each node has an idle core, and the small task gets the core that the wide task has not reserved. */
    @ParameterizedTest
    @CsvSource({"0, n2", "2, n1"})
    void aReservationCountsOnItsReturnOnlyForAMinute(int minuteCount, String nodeOfSmall) {
        TaskType<String, String> bulky =
                ECHO.withResources(Resources.cores(1).memoryMib(64).diskGib(3));
        startWorker("n1", 2);
        TaskId<String> stubborn = runStubborn(bulky);
        startWorker("n2", 2);
        submit(bulky.withTimeLimit(Duration.ofHours(1)), "long");
        cancel(stubborn);
        submit(ECHO.withPriority(90).withResources(Resources.cores(2).memoryMib(64)), "wide");
        passMinutes(minuteCount);

        TaskId<String> small = submit(ECHO, "small");

        assertEquals(List.of(nodeOfSmall), nodesOf(small));
    }

    /** Once the handler has returned, the wide task reserves the node again. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWideTaskKeepsNoCoreIdleBesideIt(boolean isLost) throws InterruptedException {
        startWorker("n1", 2);
        TaskId<String> stubborn = runStubborn(ECHO);
        if (isLost) {
            manual.must(manual.engine.down("n1"));
        }
        cancel(stubborn);
        submit(ECHO.withPriority(90).withResources(Resources.cores(2).memoryMib(64)), "wide");
        passMinutes(2);

        assertEquals(State.RUNNING, stateOf(submit(ECHO, "small")));

        TaskId<String> later = submit(ECHO, "later");
        release();
        passMinutes(1);
        assertEquals(State.WAITING, stateOf(later));
    }

    /** The small task that has preempted it is placed at once, and so is the next task in the rest of its room. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noTaskStartsInTheRoomOfAVictimUntilItReturns(boolean isDiskScarce) throws InterruptedException {
        manual.allowPreemption();
        startWorker("n1", 4);
        Resources whole = isDiskScarce ? Resources.cores(1).diskGib(4) : Resources.cores(4);
        Resources half = isDiskScarce ? Resources.cores(1).diskGib(2) : Resources.cores(2);
        runStubborn(ECHO.withPriority(10).withResources(whole.memoryMib(64)));
        TaskType<String, String> urgent = ECHO.withPriority(90).withResources(half.memoryMib(64));

        submit(urgent, "first");
        submit(urgent, "second");

        assertEquals(0, started.size());
        release();
        assertEquals(2, started.size());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void tasksThatWaitInTheRoomOfAVictimGoElsewhereAfterAMinute(boolean isLeaderNew) {
        manual.allowPreemption();
        startWorker("n1", 4);
        runStubborn(ECHO.withPriority(10).withResources(Resources.cores(4).memoryMib(64)));
        TaskId<String> first = submit(ECHO.withPriority(90), "first");
        TaskId<String> second = submit(ECHO.withPriority(90), "second");
        if (isLeaderNew) {
            manual.restart();
        }
        startWorker("n2", 2);
        manual.pass(50_000);
        assertEquals(List.of("n1"), nodesOf(first));

        passMinutes(1);

        assertEquals(State.RUNNING, stateOf(first));
        assertEquals(State.RUNNING, stateOf(second));
        assertEquals(List.of("n2"), nodesOf(first));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTaskThatHasLeftTheRoomOfAVictimWaitsInTheQueueForAnyRoom(boolean returns) throws InterruptedException {
        manual.allowPreemption();
        startWorker("n1", 2);
        runStubborn(ECHO.withPriority(10).withResources(Resources.cores(2).memoryMib(64)));
        TaskId<String> urgent = submit(ECHO.withPriority(90), "urgent");
        passMinutes(5);
        assertEquals(List.of(), nodesOf(urgent));
        assertEquals(1, allocationCountOf(urgent));

        if (returns) {
            release();
        } else {
            startWorker("n2", 1);
        }

        assertEquals(State.RUNNING, stateOf(urgent));
        assertEquals(
                1,
                manual.done(manual.engine.tasks().status(urgent)).orElseThrow().attempt());
    }

    @Test
    void itKeepsItsNamedAmountsFromOtherTasks() {
        TaskType<String, String> wired = ECHO.withAmount("links", 1);
        startWorker(node("n1", 4).withAmount("links", 1));
        cancel(runStubborn(wired));
        TaskId<String> next = submit(wired, "next");

        startWorker(node("n2", 4).withAmount("links", 1));

        assertEquals(State.RUNNING, stateOf(next));
    }

    @Test
    void itKeepsItsRoomAfterItsNodeWasDown() throws InterruptedException {
        startWorker("n1", 2);
        runStubborn(ECHO);

        manual.must(manual.engine.down("n1"));
        passMinutes(1);

        assertEquals(1, started.size()); // The next run of the same task fits beside it.
        started.remove();
        submit(ECHO.withPriority(90), "next");
        assertEquals(0, started.size());
        release();
        assertEquals(1, started.size());
    }

    @ParameterizedTest
    @CsvSource({"PREEMPTION, false", "PREEMPTION, true", "DRAIN, false", "DRAIN, true"})
    void itsNextRunLeavesTheRoomOfOtherNodesToOtherTasks(Stop stop, boolean isLeaderNew) {
        TaskId<String> stubborn = runAndStop(ECHO, stop);
        if (isLeaderNew) {
            manual.restart();
        }
        startWorker("n2", 1);
        passMinutes(2);

        assertEquals(List.of(), nodesOf(stubborn));
        assertEquals(State.RUNNING, stateOf(submit(ECHO, "next")));
    }

    @ParameterizedTest
    @EnumSource
    void itKeepsItsShareOfALimitOnlyOnce(Stop stop) {
        manual.must(manual.engine.putLimit("licences", 2));
        TaskType<String, String> licensed = ECHO.withLimit("licences", 1);
        runAndStop(licensed, stop);
        startWorker("n2", 8);
        passMinutes(2);

        assertEquals(State.RUNNING, stateOf(submit(licensed, "next")));
    }

    /** No time passes after the return, so the sweep has no part in this. */
    @ParameterizedTest
    @EnumSource
    void itsNextRunGetsItsShareOfALimitBeforeLaterTasks(Stop stop) throws InterruptedException {
        manual.must(manual.engine.putLimit("licences", 1));
        TaskType<String, String> licensed = ECHO.withLimit("licences", 1);
        TaskId<String> stubborn = runAndStop(licensed, stop);
        startWorker("n2", 8);
        TaskId<String> later = submit(licensed, "later");
        passMinutes(2);

        release();

        assertEquals(1, nodesOf(stubborn).size());
        assertEquals(State.WAITING, stateOf(later));
    }

    @ParameterizedTest
    @EnumSource
    void itsNextRunGetsItsRoomBeforeLaterTasks(Stop stop) throws InterruptedException {
        TaskId<String> stubborn = runAndStop(ECHO, stop);
        manual.must(manual.engine.cancelDrain("n1", true));
        TaskId<String> later = submit(ECHO, "later");
        passMinutes(2);

        release();

        assertEquals(List.of("n1"), nodesOf(stubborn));
        assertEquals(State.WAITING, stateOf(later));
    }
}
