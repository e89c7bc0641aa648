package dev.steppe.planner;

import static dev.steppe.planner.PlannerFixture.node;
import static dev.steppe.planner.PlannerFixture.planOf;
import static dev.steppe.planner.SteppedFleet.batch;
import static dev.steppe.planner.SteppedFleet.gang;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.steppe.base.OperatingFault;
import dev.steppe.codec.CommandCodec;
import dev.steppe.command.Command;
import dev.steppe.fsm.EngineFsm;
import dev.steppe.model.job.Job;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.state.ImageBytes;
import dev.steppe.state.StateImage;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;

/** A gang costs what it has members, up to 10,000. Each fills a node, whose id is a UUID. */
final class GangCostTest {
    private static final int ENTRY_MAX_BYTES = 1 << 20;

    private record Cost(long visits, long bytes) {}

    @Test
    void tenTimesTheMembersCostTenTimesAsMuch() throws OperatingFault {
        Cost small = costOfALife(1_000);
        Cost large = costOfALife(10_000);
        assertTrue(
                large.visits < 13 * small.visits && large.bytes < 13 * small.bytes, () -> large + " against " + small);
    }

    /** The gang is placed, replaced, restored from a snapshot, evicted, placed again and stopped. */
    private static Cost costOfALife(int count) throws OperatingFault {
        PlannerFixture region = new PlannerFixture();
        Planner planner = new Planner(PlannerConfig.DEFAULT.withEntryBytes(ENTRY_MAX_BYTES));
        region.allowPreemption();
        region.world.nodes(IntStream.range(0, count)
                .mapToObj(number -> Node.of(
                        new UUID(0, number).toString(), "dc1", node("n", 2).capacity()))
                .toArray(Node[]::new));
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long startBytes = threads.getCurrentThreadAllocatedBytes();
        Job job = gang(batch("gang", 50, count, 2));
        assertEquals(
                count,
                commit(region.world.submit(job), planner, region).places().size());
        Job changed = SteppedFleet.each(job, group -> group.withDiskMb(500));
        assertEquals(
                count,
                commit(region.world.submit(changed), planner, region).stops().size());

        EngineFsm restored = new EngineFsm(view -> {});
        restored.restore(ImageBytes.source(ImageBytes.of(new StateImage(region.view())), 1 << 16));
        assertEquals(region.view().stateHash(), restored.stateHash());

        Job urgent = batch("urgent", 90, 1, 2);
        assertEquals(
                count,
                commit(region.world.submit(urgent), planner, region).evictions().size());
        region.write(new Command.StopJob(urgent.key()));
        commit(region.world.requestEvaluation(urgent.key()), planner, region);
        commit(region.world.requestEvaluation(job.key()), planner, region);
        assertEquals(count, region.live(job).size());
        region.write(new Command.StopJob(job.key()));
        while (!region.live(job).isEmpty()) {
            commit(region.world.requestEvaluation(job.key()), planner, region);
        }
        return new Cost(planner.visitedNodeCount(), threads.getCurrentThreadAllocatedBytes() - startBytes);
    }

    private static Plan commit(Evaluation evaluation, Planner planner, PlannerFixture region) {
        PlanAttempt attempt = planner.attempt(evaluation, region.view());
        Command entry = new Command.CommitPlans(1, List.of(new Command.CommitPlans.Numbered(1, planOf(attempt))));
        assertTrue(new CommandCodec().encode(entry, new ExpandableArrayBuffer(), 0) <= ENTRY_MAX_BYTES);
        region.commit(attempt);
        return planOf(attempt);
    }
}
