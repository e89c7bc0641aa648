package dev.steppe.planner;

import static dev.steppe.reconcile.JobFixture.group;
import static dev.steppe.reconcile.JobFixture.job;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.feasible.FeasibleWorld;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.Equipment.HostVolume;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.retention.Cutoffs;
import dev.steppe.model.volume.Volume;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Nodes a and b have a directory {@code data} each, and jobs want theirs back; see
 * {@code engine/docs/reference/feasibility.md}, Host volumes.
 */
final class StickyVolumeTest {
    private static final long DELAY_MAX_MS = 3_600_000;

    private final EngineWorld world = new EngineWorld();
    private final Planner planner = new Planner(PlannerConfig.DEFAULT);

    @BeforeEach
    void registerTwoDirectories() {
        register("a");
        register("b");
    }

    @Test
    void placesReplacementsOnTheNodeWithTheData() {
        Job job = sticky(1, JobType.SERVICE);
        plan(world.submit(job));
        Allocation first = only(job);
        for (int i = 0; i < 3; i++) {
            replace(job, only(job));
            assertEquals(first.nodeId(), only(job).nodeId());
        }
        assertEquals(
                List.of(only(job).id()),
                claimants(first.nodeId()),
                "the data are claimed by who has them now, and once");
    }

    @Test
    void waitsForTheNodeThatHasTheData() {
        Job job = sticky(1, JobType.SERVICE);
        plan(world.submit(job));
        String nodeId = only(job).nodeId();
        world.status(NodeStatus.DOWN, nodeId);
        plan(world.requestEvaluation(job.key()));
        assertEquals(List.of(), world.live(job.key()));
        world.status(NodeStatus.READY, nodeId);
        plan(world.requestEvaluation(job.key()));
        assertEquals(nodeId, only(job).nodeId());
    }

    @Test
    void goesAnywhereOnceTheVolumeIsDropped() {
        Job job = sticky(1, JobType.SERVICE);
        plan(world.submit(job));
        String nodeId = only(job).nodeId();
        Command drop = new Command.DropVolume("default", "v" + nodeId);
        assertInstanceOf(CommandOutcome.Refused.class, world.apply(drop), "it is in use");
        world.status(NodeStatus.DOWN, nodeId);
        plan(world.requestEvaluation(job.key()));
        assertInstanceOf(CommandOutcome.Done.class, world.apply(drop));
        plan(world.requestEvaluation(job.key()));
        assertEquals(nodeId.equals("a") ? "b" : "a", only(job).nodeId());
    }

    @Test
    void keepsClaimantsWhileTheJobRuns() {
        Job job = sticky(2, JobType.SERVICE);
        plan(world.submit(job));
        Allocation other = world.live(job.key()).get(1);
        String nodeId = other.nodeId();
        world.report(other, ClientStatus.FAILED, Health.UNKNOWN);
        collect(other);
        assertEquals(List.of(other.id()), claimants(nodeId));
        world.apply(new Command.StopJob(job.key()));
        plan(world.requestEvaluation(job.key()));
        collect(other);
        assertEquals(List.of(), claimants(nodeId));
    }

    @Test
    void claimsNothingForSystemJobs() {
        Job job = sticky(1, JobType.SYSTEM);
        plan(world.submit(job));
        assertEquals(2, world.live(job.key()).size());
        world.status(NodeStatus.DOWN, "a");
        plan(world.requestEvaluation(job.key()));
        register("c");
        plan(world.requestEvaluation(job.key()));
        assertEquals(
                List.of("b", "c"),
                world.live(job.key()).stream().map(Allocation::nodeId).toList());
    }

    private void register(String nodeId) {
        world.nodes(FeasibleWorld.node(
                nodeId,
                Map.of(),
                FeasibleWorld.storage(Map.of("data", new HostVolume(false, "v" + nodeId)), Map.of())));
        world.apply(new Command.PutVolume(new Volume(
                "default",
                "v" + nodeId,
                Volume.Kind.HOST,
                "data",
                nodeId,
                true,
                true,
                true,
                List.of(new Volume.Mode("single-node-writer", "file-system")),
                List.of(),
                List.of())));
    }

    private static Job sticky(int count, JobType type) {
        TaskGroup plain = group("web", count, Update.NONE, "a");
        VolumeAsk data = new VolumeAsk("v", VolumeAsk.Kind.HOST, "data", false, "", "", false, true);
        GroupNeeds needs = new GroupNeeds(NetworkAsk.NONE, List.of(data), false, false);
        return job("web", plain.with(plain.preferences(), plain.policies(), needs))
                .withType(type);
    }

    /** Reports the allocation as failed, and replaces it as soon as its delay is over. */
    private void replace(Job job, Allocation row) {
        world.report(row, ClientStatus.FAILED, Health.UNKNOWN);
        world.pass(DELAY_MAX_MS);
        plan(world.requestEvaluation(job.key()));
    }

    private void plan(Evaluation evaluation) {
        Plan plan = planner.attempt(evaluation, world.view()).plan();
        if (plan != null) {
            assertEquals("", world.commit(plan).refusal());
        }
    }

    private void collect(Allocation row) {
        long index = world.view().index();
        Cutoffs all = new Cutoffs(index, index, index, index, index);
        world.apply(new Command.Collect(all, List.of(), List.of(row.id()), List.of(), List.of(), List.of()));
    }

    private Allocation only(Job job) {
        List<Allocation> live = world.live(job.key());
        assertEquals(1, live.size());
        return live.get(0);
    }

    private List<AllocationId> claimants(String nodeId) {
        return world.view().volume("default", "v" + nodeId).claims().stream()
                .map(Volume.Claim::allocation)
                .toList();
    }
}
