package dev.steppe.fsm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome.Done;
import dev.steppe.model.job.Job;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.volume.Volume;
import dev.steppe.state.StateSamples;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An operator removes a node. */
final class NodePurgeTest {
    private static final Job WEB = StateSamples.job("web", 2, 100);

    private final FsmWorld world = new FsmWorld();

    @Test
    void removesOnlyANodeWithoutLiveAllocations() {
        world.nodes(StateSamples.node("idle", 1_000), StateSamples.node("busy", 1_000));
        world.runAll(WEB, "busy");
        world.refuses(new Command.PurgeNode("busy"), RefusalCode.NODE_HAS_ALLOCATIONS);
        world.apply(new Command.PurgeNode("idle"), Done.class);
        assertNull(world.state().node("idle"));
        assertEquals(2, world.state().liveCountOn(world.state().node("busy").ordinal()));
        world.refuses(new Command.PurgeNode("idle"), RefusalCode.NODE_NOT_FOUND);
    }

    @Test
    void keepsANodeUntilItsVolumeIsDeleted() {
        world.nodes(StateSamples.node("n", 1_000));
        Volume data = new Volume(
                "default", "data", Volume.Kind.HOST, "data", "n", true, true, false, List.of(), List.of(), List.of());
        world.apply(new Command.PutVolume(data), Done.class);
        world.refuses(new Command.PurgeNode("n"), RefusalCode.NODE_HAS_VOLUME);
        world.apply(new Command.DropVolume("default", "data"), Done.class);
        world.apply(new Command.PurgeNode("n"), Done.class);
    }

    @ParameterizedTest
    @CsvSource({"2, RUNNING", "3, PENDING"})
    void ignoresFromLevel3TheStartOfAnAllocationOfARemovedNode(int level, ClientStatus expected) {
        FsmWorld region = FsmWorld.atLevel0();
        region.apply(new Command.RaiseLevel(level), Done.class);
        region.nodes(StateSamples.node("n", 1_000));
        Job job = StateSamples.job("web", 1, 100);
        region.runAll(job, "n");
        Allocation row = region.state().allocationsOfJob(job.key()).get(0);
        long evalId = region.submit(StateSamples.job("web", 0, 100));
        Plan.Stop stop = new Plan.Stop(row.id(), false, Plan.StopReason.NOT_NEEDED);
        region.commitFully(region.plan(evalId, job.key(), List.of(), List.of(stop), Plan.DeploymentChange.NONE));
        region.apply(new Command.PurgeNode("n"), Done.class);
        region.nodes(StateSamples.node("n", 1_000));

        region.report(row, ClientStatus.RUNNING, Health.UNKNOWN);

        assertEquals(expected, region.state().allocation(row.id()).status().client());
    }
}
