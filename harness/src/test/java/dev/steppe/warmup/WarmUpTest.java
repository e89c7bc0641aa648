package dev.steppe.warmup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.agent.log.AgentLog;
import dev.steppe.agent.metrics.WarmUpMeter;
import dev.steppe.command.Command;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.server.SteppedRegion;
import dev.steppe.waiting.Eventually;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
final class WarmUpTest {
    private static final long LARGE_HEAP_BYTES = 1L << 30;

    private final WarmUpMeter meter = new WarmUpMeter();
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private SteppedRegion real;
    private Runnable endOfLog;

    @BeforeEach
    void open() throws Exception {
        real = SteppedRegion.builder().open();
        endOfLog = AgentLog.follow(System.Logger.Level.INFO, line -> {
            if (Thread.currentThread().getName().equals("steppe-warm-up")) {
                lines.add(line.message());
            }
        });
    }

    @AfterEach
    void close() {
        endOfLog.run();
        real.close();
    }

    private WarmUp start(int jobCount, long heapBytes) {
        WarmUp warmUp = new WarmUp(meter, new WarmUp.Limits(jobCount, Long.MAX_VALUE, heapBytes));
        warmUp.start(real.server());
        return warmUp;
    }

    private void awaitEnd() {
        Eventually.holds("the warm-up has ended", () -> !meter.isRunning());
    }

    @Test
    void runsItsJobsAndLeavesOnlyOneLineOfLog() throws Exception {
        long index = real.view().index();
        ThreadGroup group = new ThreadGroup("warm-up");

        run(new Thread(group, () -> start(32, LARGE_HEAP_BYTES)));
        awaitEnd();

        assertEquals(List.of("the server has warmed up with 32 jobs"), lines);
        assertEquals(index, real.settle().index());
        Eventually.holds(
                "the threads of its API have ended",
                () -> Thread.getAllStackTraces().keySet().stream()
                        .noneMatch(thread -> group.equals(thread.getThreadGroup())
                                && thread.getName().startsWith("steppe-api")));
    }

    @Test
    @Tag("extended")
    void theApiAcceptsEveryRequestOfAWholeWarmUp() throws Exception {
        try (WarmUpRegion region = new WarmUpRegion(WarmUp.JOB_COUNT, meter)) {
            while (!region.isDone()) {
                region.doWork();
            }
        }

        assertEquals(WarmUp.JOB_COUNT, meter.jobCount());
    }

    @Test
    void stopsAtTheFirstRealJob() {
        start(Integer.MAX_VALUE, LARGE_HEAP_BYTES);

        real.submit(Job.of("real", TaskGroup.of("work", 1, Task.of("run", "exec", 100, 100))));
        real.settle();
        awaitEnd();

        assertEquals(List.of("the warm-up has stopped for real work after " + meter.jobCount() + " jobs"), lines);
    }

    @Test
    void takesAnEvaluationThatChangesNothingForNoWork() {
        Job waiting = Job.of("waiting", TaskGroup.of("work", 1, Task.of("run", "exec", 100, 100)));
        real.submit(waiting);
        long workIndex = WarmUp.workIndexOf(real.server());
        real.settle();
        long settledIndex = WarmUp.workIndexOf(real.server());

        real.write(new Command.CreateEvaluations(
                List.of(new Command.CreateEvaluations.Asked(waiting.key(), Evaluation.Trigger.NODE_UPDATE, 0, 0))));
        real.settle();

        assertTrue(settledIndex > workIndex);
        assertEquals(settledIndex, WarmUp.workIndexOf(real.server()));
    }

    @Test
    void endsSilentlyWhenItIsCancelled() {
        start(Integer.MAX_VALUE, LARGE_HEAP_BYTES).cancel();
        awaitEnd();

        assertEquals(List.of(), lines);
    }

    @Test
    void endsWhenItsTimeIsOver() {
        new WarmUp(meter, new WarmUp.Limits(Integer.MAX_VALUE, 0, LARGE_HEAP_BYTES)).start(real.server());
        awaitEnd();

        assertEquals(List.of("the server has warmed up with 0 jobs"), lines);
    }

    @Test
    void isSkippedInASmallHeap() {
        start(32, 256L << 20);
        awaitEnd();

        assertEquals(List.of("the warm-up is skipped, as less than 384 MiB of the heap are spare"), lines);
        assertEquals(0, meter.jobCount());
    }

    @Test
    void aMutedFamilyOfThreadsLogsOnlyAfterItsEnd() throws Exception {
        Runnable logging = () -> System.getLogger("dev.steppe").log(System.Logger.Level.INFO, "a line");
        Thread[] descendants = new Thread[2];
        Runnable[] unmute = new Runnable[1];
        run(new Thread(() -> {
            unmute[0] = AgentLog.muteFamily();
            descendants[0] = new Thread(logging, "steppe-warm-up");
            descendants[1] = new Thread(logging, "steppe-warm-up");
        }));

        run(descendants[0]);
        assertEquals(List.of(), lines);
        unmute[0].run();
        run(descendants[1]);
        assertEquals(List.of("a line"), lines);
    }

    private static void run(Thread thread) throws InterruptedException {
        thread.start();
        thread.join();
    }
}
