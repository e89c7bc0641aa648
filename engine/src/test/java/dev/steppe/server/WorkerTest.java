package dev.steppe.server;

import static dev.steppe.server.ManualEngine.batch;
import static dev.steppe.server.ManualEngine.node;
import static dev.steppe.server.ManualEngine.task;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.AllocationReport;
import dev.steppe.api.Engine;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.Worker;
import dev.steppe.base.OperatingFault;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Allocation.Outcome;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Progress;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The threads of a {@link Worker}; {@code WorkerSessionTest} has its rules. */
final class WorkerTest {
    private static final JobKey BUILD = JobKey.of("build");

    private final BlockingQueue<AllocationId> started = new LinkedBlockingQueue<>();
    private final Worker.Runner untilInterrupted = start -> {
        started.add(start.id());
        new CountDownLatch(1).await();
    };
    private Engine engine;

    @BeforeEach
    void open() throws OperatingFault {
        engine = Engine.open(EngineConfig.builder().inMemory().build());
    }

    @AfterEach
    void close() {
        engine.close();
    }

    private void submit(int count) {
        engine.submit(batch(BUILD.id(), count, task())).join().orElseThrow();
    }

    @Test
    void runsEachAllocationOnceThoughCallsFailAndResponsesAreLost() {
        AtomicInteger callCount = new AtomicInteger();
        Worker.Connection flaky = request -> switch (callCount.incrementAndGet() % 3) {
            case 0 -> throw new IOException("refused");
            case 1 ->
                engine.sync(request).thenCompose(lost -> CompletableFuture.failedFuture(new IOException("reset")));
            default -> engine.sync(request);
        };
        Worker.Runner runner = start -> {
            started.add(start.id());
            if (start.slot().ordinal() == 0) {
                throw new IOException("no disk");
            }
        };
        submit(20);
        Worker worker = Worker.start(node("a"), runner, flaky);
        Progress end = engine.finished(BUILD).join();
        worker.close();

        assertEquals(19, end.succeededCount());
        assertEquals(20, started.size());
        assertEquals(
                Optional.of("java.io.IOException: no disk"),
                engine.view().message(end.failed().get(0)));
    }

    @Test
    void interruptsWhatIsStopped() throws InterruptedException {
        Worker worker = Worker.start(node("a"), untilInterrupted, engine::sync);
        submit(1);
        started.take();
        engine.stop(BUILD).join().orElseThrow();

        assertEquals(Progress.Outcome.STOPPED, engine.finished(BUILD).join().outcome());
        worker.close();
    }

    @Test
    void reportsItsTasksAsLostWhenItIsClosed() throws InterruptedException {
        Worker worker = Worker.start(node("a"), untilInterrupted, engine::sync);
        submit(1);
        AllocationId id = started.take();
        worker.close();

        assertEquals(
                Optional.of(Outcome.LOST),
                engine.view().allocation(id).orElseThrow().outcome());
        assertTrue(worker.ended().isDone());
    }

    @Test
    void endsWhenAnotherWorkerTakesItsNode() throws InterruptedException {
        Worker first = Worker.start(node("a"), untilInterrupted, engine::sync);
        submit(1);
        started.take();
        Worker second = Worker.start(node("a"), start -> {}, engine::sync);

        Throwable fault =
                assertThrows(CompletionException.class, first.ended()::join).getCause();
        assertTrue(fault.getMessage().contains("another worker has opened a session for node a"), fault::toString);
        assertEquals(Progress.Outcome.SUCCEEDED, engine.finished(BUILD).join().outcome());
        second.close();
    }

    @Test
    void aWorkerThatLeavesFinishesItsTaskAndAClosedOneGetsNoMore() throws InterruptedException {
        CountDownLatch mayEnd = new CountDownLatch(1);
        Worker worker = Worker.builder(node("a"), engine::exchange).start(context -> {
            started.add(context.work().id());
            mayEnd.await();
        });
        submit(1);
        AllocationId id = started.take();
        CompletableFuture<Void> left = worker.leave(Duration.ofHours(1));
        mayEnd.countDown();
        left.join();
        assertTrue(engine.view().allocation(id).orElseThrow().hasSucceeded());

        Worker released = Worker.start(node("a"), untilInterrupted, engine::sync);
        engine.submit(batch("second", 1, task())).join().orElseThrow();
        started.take();
        released.close();
        assertFalse(engine.view().node("a").orElseThrow().isReady());
    }

    private String messageOfFailure(Worker.Handler handler) {
        submit(1);
        Worker worker = Worker.builder(node("a"), engine).start(handler);
        String message = engine.finished(BUILD).join().message();
        worker.close();
        return message;
    }

    @SuppressWarnings("OverrideThrowableToString")
    private static final class Unreadable extends Error {
        private static final long serialVersionUID = 1L;

        @Override
        public String getMessage() {
            throw new Unreadable();
        }

        @Override
        public synchronized Throwable getCause() {
            return new Unreadable();
        }
    }

    @Test
    void reportsAnErrorWhoseMessageThrowsAndWhoseCausesNeverEnd() {
        String message = messageOfFailure(context -> {
            throw new Unreadable();
        });
        assertEquals(Unreadable.class.getName() + "; ...", message);
    }

    @Test
    void storesTheCausesOfAFailureOnceAlthoughTheyFormACycle() {
        IOException cause = new IOException("brick.png");
        IllegalStateException failure = new IllegalStateException("no texture", cause);
        cause.initCause(failure);
        String message = messageOfFailure(context -> {
            throw failure;
        });
        assertEquals("java.lang.IllegalStateException: no texture; caused by java.io.IOException: brick.png", message);
    }

    @Test
    void theNextTaskOfAThreadSeesNoInterrupt() throws InterruptedException {
        BlockingQueue<Boolean> interrupts = new LinkedBlockingQueue<>();
        Executor executor = run -> new Thread(() -> {
                    run.run();
                    interrupts.add(Thread.currentThread().isInterrupted());
                })
                .start();
        Worker worker = Worker.builder(node("a"), engine::exchange)
                .executor(executor)
                .start(context -> {
                    started.add(context.work().id());
                    while (!Thread.currentThread().isInterrupted()) {
                        LockSupport.park();
                    }
                });
        submit(1);
        started.take();
        worker.close();
        assertFalse(interrupts.take());
    }

    @Test
    void theEngineLearnsThatTheServiceOfAReleasedRunnerHasReturned() throws InterruptedException {
        BlockingQueue<AllocationId> failing = new LinkedBlockingQueue<>();
        Worker.Connection watched = request -> engine.sync(request.withWaitMs(Math.min(20, request.waitMs())))
                .whenComplete((response, fault) -> request.reports().stream()
                        .map(AllocationReport::id)
                        .filter(((EngineViewOf) engine.view()).state()::isFailing)
                        .forEach(failing::add));
        engine.submit(ManualEngine.service("web", 1, task())).join().orElseThrow();
        Worker worker = Worker.start(node("a"), start -> started.add(start.id()), watched);

        assertEquals(started.take(), failing.take());
        worker.close();
    }
}
