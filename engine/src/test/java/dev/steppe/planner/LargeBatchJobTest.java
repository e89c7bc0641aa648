package dev.steppe.planner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.command.ReportItem;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.History;
import dev.steppe.model.retention.Cutoffs;
import dev.steppe.pipeline.BatchRun;
import dev.steppe.reconcile.AllocationColumns;
import dev.steppe.reconcile.EndedAllocations;
import dev.steppe.server.SteppedRegion;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Proxy;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the end of one allocation costs in a batch job that is much larger than the fleet. */
final class LargeBatchJobTest {
    private static final JobKey KEY = JobKey.of("film");
    private static final int SLOT_COUNT = 200;
    private static final int END_COUNT = 20;

    private static SteppedRegion regionWith(int frameCount) throws OperatingFault {
        SteppedRegion region = SteppedRegion.builder().open();
        Resources capacity = new Resources(10 * SLOT_COUNT, 1_000_000, 1_000_000);
        region.write(new Command.RegisterNodes(List.of(EngineWorld.node("n", "dc1", capacity))));
        TaskGroup frames = TaskGroup.of("frame", frameCount, Task.of("render", "exec", 10, 10));
        region.write(
                new Command.Submit(Job.batch(KEY.id(), frames.withReschedule(Reschedule.NEVER)), Command.ANY_INDEX, 0));
        region.settle();
        return region;
    }

    private static List<AllocationId> liveIds(SteppedRegion region) {
        List<AllocationId> ids = region.view().cursorOfJob(KEY).liveRecords().stream()
                .map(Allocation::id)
                .toList();
        assertEquals(SLOT_COUNT, ids.size());
        return ids;
    }

    private static void end(SteppedRegion region, List<AllocationId> ids, ClientStatus client) {
        region.write(Command.Report.of(
                "n",
                ids.stream()
                        .map(id -> new ReportItem(id, client, Health.UNKNOWN))
                        .toList()));
        region.settle();
    }

    /** A tenth of them fails for good. */
    private static void endAll(SteppedRegion region) {
        List<AllocationId> ids = liveIds(region);
        end(region, ids.subList(0, SLOT_COUNT / 10), ClientStatus.FAILED);
        end(region, ids.subList(SLOT_COUNT / 10, SLOT_COUNT), ClientStatus.COMPLETE);
    }

    /** The least of several, since some ends also grow an array or begin a page. */
    private static long bytesOfAnEnd(SteppedRegion region, ClientStatus client) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long leastBytes = Long.MAX_VALUE;
        for (AllocationId id : liveIds(region).subList(0, END_COUNT)) {
            long before = threads.getCurrentThreadAllocatedBytes();
            end(region, List.of(id), client);
            leastBytes = Math.min(leastBytes, threads.getCurrentThreadAllocatedBytes() - before);
        }
        return leastBytes;
    }

    @Test
    void endAllocatesAboutTheSameHoweverManyAreMissingOrHaveEnded() throws OperatingFault {
        try (SteppedRegion small = regionWith(500);
                SteppedRegion large = regionWith(50_000)) {
            long completeBytes = bytesOfAnEnd(small, ClientStatus.COMPLETE);
            long failedBytes = bytesOfAnEnd(small, ClientStatus.FAILED);
            assertAbout(completeBytes, bytesOfAnEnd(large, ClientStatus.COMPLETE));
            for (int round = 0; round < 100; round++) {
                endAll(large);
            }
            assertAbout(completeBytes, bytesOfAnEnd(large, ClientStatus.COMPLETE));
            assertAbout(failedBytes, bytesOfAnEnd(large, ClientStatus.FAILED));
        }
    }

    /** The names of the large job take a bit each. */
    private static void assertAbout(long smallBytes, long largeBytes) {
        assertTrue(largeBytes < 2 * smallBytes, largeBytes + " bytes instead of " + smallBytes);
    }

    @Test
    void plannerReadsEndedAllocationsOnce() throws OperatingFault {
        try (SteppedRegion region = regionWith(5_000)) {
            EndedAllocationsCache cache = new EndedAllocationsCache();
            for (int round = 0; round < 10; round++) {
                endAll(region);
            }
            assertTrue(readCount(cache, region.view()) > 11 * SLOT_COUNT);
            end(region, liveIds(region).subList(0, 1), ClientStatus.COMPLETE);
            assertEquals(2 * SLOT_COUNT + 1, readCount(cache, region.view()), "the live ones twice, and the new end");
        }
    }

    private static int readCount(EndedAllocationsCache cache, StateView view) {
        AllocationCursor rows = view.cursorOfJob(KEY);
        int[] readCount = {0};
        AllocationCursor counting = (AllocationCursor) Proxy.newProxyInstance(
                AllocationCursor.class.getClassLoader(),
                new Class<?>[] {AllocationCursor.class},
                (proxy, method, arguments) -> {
                    readCount[0] += method.getName().equals("moveTo") ? 1 : 0;
                    return method.invoke(rows, arguments);
                });
        new AllocationColumns(counting, cache.of(view.job(KEY), BatchRun.NONE, view));
        return readCount[0];
    }

    @Test
    void plannerForgetsEndedAllocationsWhenOneChangesOrIsCollected() throws OperatingFault {
        try (SteppedRegion region = regionWith(5_000)) {
            EndedAllocationsCache cache = new EndedAllocationsCache();
            AllocationId failed = liveIds(region).get(0);
            endAll(region);
            endAll(region);
            EndedAllocations first = known(cache, region);
            endAll(region);
            assertSame(first, known(cache, region));

            History.Transition force = new History.Transition(false, false, true, false);
            region.write(new Command.MarkAllocations(List.of(failed), force, Evaluation.Trigger.ALLOC_STOP));
            endAll(region);
            assertTrue(region.view().allocation(failed).history().next() != null);
            assertNotSame(first, known(cache, region));

            region.write(new Command.ScaleGroup(KEY, "frame", 4_000, Command.ANY_INDEX, 0));
            region.settle();
            EndedAllocations scaled = known(cache, region);
            long now = region.view().index();
            region.write(new Command.Collect(
                    new Cutoffs(now, now, 0, 0, 0), List.of(), List.of(failed), List.of(), List.of(), List.of()));
            assertNotSame(scaled, known(cache, region));
        }
    }

    private static EndedAllocations known(EndedAllocationsCache cache, SteppedRegion region) {
        StateView view = region.view();
        EndedAllocations ended = cache.of(view.job(KEY), BatchRun.NONE, view);
        new AllocationColumns(view.cursorOfJob(KEY), ended);
        return ended;
    }
}
