package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.applier.PlanAnswer;
import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Plan;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SteppedRegionTest {
    private static final Command NODES =
            new Command.RegisterNodes(List.of(ServerFixture.node("n1"), ServerFixture.node("n2")));
    private static final Job JOB = job("web");

    private static Job job(String id) {
        return Job.of(id, TaskGroup.of("web", 3, Task.of("server", "docker", 10, 10)));
    }

    @Test
    void worksOnlyWhenItIsStepped() throws OperatingFault {
        try (SteppedRegion region = SteppedRegion.builder().open()) {
            long startMs = region.nowMs();
            region.write(NODES);
            CompletableFuture<GatewayMessage.Answer> response = region.submit(JOB);
            assertFalse(response.isDone());

            assertEquals(3, region.settle().allocationsOfJob(JOB.key()).size());
            assertInstanceOf(GatewayMessage.Accepted.class, response.getNow(null));
            assertEquals(startMs, region.nowMs());
            region.advance(86_400_000);
            assertEquals(startMs + 86_400_000, region.nowMs());
            assertInstanceOf(CommandOutcome.Done.class, region.write(NODES));
        }
    }

    @Test
    void stateFollowsFromTheSeedWhereverTheLogIs(@TempDir Path directory) throws OperatingFault {
        long hash = hashAfterWork(SteppedRegion.builder().seed(1));
        assertEquals(hash, hashAfterWork(SteppedRegion.builder().seed(1).directory(directory)));
        assertNotEquals(hash, hashAfterWork(SteppedRegion.builder().seed(2)));
        try (SteppedRegion again = SteppedRegion.builder().directory(directory).open()) {
            assertEquals(60, again.view().content().allocationCount());
        }
    }

    private static long hashAfterWork(SteppedRegion.Builder builder) throws OperatingFault {
        try (SteppedRegion region = builder.planners(3).open()) {
            region.write(NODES);
            IntStream.range(0, 20).forEach(number -> region.submit(job("web-" + number)));
            return region.settle().stateHash();
        }
    }

    @Test
    void silentNodesGoDownWhileTheClockAdvances() throws OperatingFault {
        try (SteppedRegion region = SteppedRegion.builder().heartbeatMs(10_000).open()) {
            region.write(NODES);
            region.advance(9_000);
            assertEquals(NodeStatus.READY, region.view().node("n1").status());
            region.advance(3_600_000);
            assertEquals(NodeStatus.DOWN, region.view().node("n1").status());
        }
    }

    @Test
    void commitsThePlansOfItsOwnerIfItHasNoPlanner() throws OperatingFault {
        try (SteppedRegion region = SteppedRegion.builder().planners(0).open()) {
            region.write(List.of(NODES, new Command.Submit(JOB, Command.ANY_INDEX, 0)));
            assertEquals(List.of(), region.settle().allocationsOfJob(JOB.key()));

            Plan plan = new Planner(PlannerConfig.DEFAULT)
                    .attempt(region.view().evaluationsOfJob(JOB.key()).get(0), region.view())
                    .plan();
            assertInstanceOf(
                    PlanAnswer.Committed.class, region.commit(List.of(plan)).get(0));
            assertEquals(3, region.view().allocationsOfJob(JOB.key()).size());
        }
    }

    @Test
    void throwsTheFaultOfItsServer() throws OperatingFault {
        try (SteppedRegion region = SteppedRegion.builder().open()) {
            region.server().halt(new OperatingFault("the disk is gone"));
            String message =
                    assertThrows(IllegalStateException.class, region::settle).getMessage();
            assertTrue(message.contains("the disk is gone"), message);
        }
    }
}
