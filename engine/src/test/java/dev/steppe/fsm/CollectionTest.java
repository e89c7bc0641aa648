package dev.steppe.fsm;

import static dev.steppe.fsm.FsmSamples.volume;
import static dev.steppe.state.StateSamples.job;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.command.CommandOutcome;
import dev.steppe.leader.retention.CollectionPolicy;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.field.Fields;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.TaskStateKeys;
import dev.steppe.model.placement.TaskStatesRow;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.retention.Cutoffs;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.model.volume.Volume;
import dev.steppe.raft.api.machine.SnapshotImage;
import dev.steppe.raft.api.machine.SnapshotSource;
import dev.steppe.state.StateSamples;
import dev.steppe.state.StateStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a collection keeps, and what it passes to the archive. */
final class CollectionTest {
    private static final Job WEB = job("web", 1, 100);
    private static final Cutoffs ALL = new Cutoffs(100, 100, 100, 100, 100);

    private final Archive archive = new Archive();
    private final FsmWorld world = new FsmWorld(new StateStore(), ReplayAudit.silent(), archive);

    private static final class Archive implements HistorySink {
        private final List<CollectedAllocation> rows = new ArrayList<>();
        private boolean keepsDetails;

        @Override
        public void collected(List<CollectedAllocation> collected, long logTimeMs, int level) {
            assertEquals(ApplyRule.NEWEST_LEVEL, level, "the archive writes for the level of the state");
            rows.addAll(collected);
        }

        @Override
        public boolean keepsDetails() {
            return keepsDetails;
        }

        @Override
        public SnapshotImage capture() {
            return null;
        }

        @Override
        public void restore(SnapshotSource section) {
            rows.clear();
        }
    }

    @BeforeEach
    void registerANode() {
        world.nodes(StateSamples.node("n1", 1_000));
    }

    @Test
    void anAllocationThatIsNamedTwiceIsCollectedOnce() {
        world.runAll(WEB, "n1");
        world.report(allocation(), ClientStatus.COMPLETE, Health.UNKNOWN);
        world.apply(new Command.StopJob(WEB.key()));
        var twice = Collections.nCopies(2, allocation().id());

        world.apply(new Command.Collect(ALL, List.of(), twice, List.of(), List.of(), List.of()));

        assertEquals(1, archive.rows.size());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anArchiveGetsTheDetailsThatItKeeps(boolean keepsDetails) {
        archive.keepsDetails = keepsDetails;
        world.runAll(WEB, "n1");
        long evalId = world.state().evaluationsOfJob(WEB.key()).get(0).id();
        String key = TaskStateKeys.of(allocation().id());
        world.write(Write.put(key, Opaque.of("states"), 0));
        TaskStatesRow states = world.state().taskStates(allocation().id());
        assertEquals("states", states.states().text());
        world.report(allocation(), ClientStatus.COMPLETE, Health.UNKNOWN);
        world.apply(new Command.StopJob(WEB.key()));
        Allocation row = allocation();

        collect(row);

        assertEquals(
                List.of(
                        keepsDetails
                                ? new CollectedAllocation(row, "name-n1", evalId, states, Fields.NONE)
                                : CollectedAllocation.of(row)),
                archive.rows);
    }

    @Test
    void aCsiClaimEndsWithItsAllocationAndAHostClaimWithItsRow() {
        world.state()
                .putJob(StateSamples.version(
                        FsmSamples.mounting(
                                WEB, new VolumeAsk("v", VolumeAsk.Kind.CSI, "data", false, "", "", false, false)),
                        0,
                        1));
        world.state().putAllocation(StateSamples.allocation(AllocationId.of(1, 1, 0), WEB, 0, "n1", 1));
        Volume.Claim own = new Volume.Claim(allocation().id(), WEB.key(), "g", true);
        Volume.Claim other = new Volume.Claim(AllocationId.of(1, 2, 0), JobKey.of("other"), "g", true);
        world.state().putVolume(volume("csi", Volume.Kind.CSI, own, other));
        world.state().putVolume(volume("host", Volume.Kind.HOST, own, other));
        world.refuses(new Command.DropVolume("host", "data"), RefusalCode.VOLUME_IN_USE);

        world.report(allocation(), ClientStatus.COMPLETE, Health.UNKNOWN);
        assertEquals(List.of(other), world.state().volume("csi", "data").claims());
        assertEquals(List.of(own, other), world.state().volume("host", "data").claims());

        world.apply(new Command.StopJob(WEB.key()));
        collect(allocation());
        assertEquals(List.of(other), world.state().volume("host", "data").claims());
        world.refuses(new Command.DropVolume("csi", "data"), RefusalCode.VOLUME_IN_USE);
        world.apply(new Command.DropVolume("host", "data"), CommandOutcome.Done.class);
    }

    @Test
    void keepsTheLatestDeploymentOfTheJobAndOfEachKeptVersion() {
        world.state().putJob(StateSamples.version(WEB, 1, 1));
        world.state().putJob(StateSamples.version(WEB, 2, 2));
        Deployment ofDroppedVersion = deployment(1, 0, DeploymentStatus.FAILED, null);
        assertFalse(rules().isCollectable(ofDroppedVersion));
        deployment(2, 1, DeploymentStatus.PENDING, null);
        assertFalse(rules().isCollectable(ofDroppedVersion), "a pending deployment has not replaced it");

        Deployment first = deployment(2, 1, DeploymentStatus.FAILED, null);
        Deployment second = deployment(3, 1, DeploymentStatus.FAILED, null);
        deployment(4, 2, DeploymentStatus.RUNNING, null);

        assertTrue(rules().isCollectable(ofDroppedVersion));
        assertTrue(rules().isCollectable(first));
        assertFalse(rules().isCollectable(second));
    }

    @Test
    void keepsThePartOfARolloutUntilALaterRolloutSucceeds() {
        RolloutMembership rollout = new RolloutMembership("r", "east", List.of("east"), 1, OnFailure.DEFAULT, 1, 1, 0);
        Deployment part = deployment(1, 0, DeploymentStatus.SUCCESSFUL, rollout);
        deployment(2, 1, DeploymentStatus.SUCCESSFUL, null);
        deployment(3, 2, DeploymentStatus.FAILED, rollout);
        assertFalse(rules().isCollectable(part));

        deployment(4, 3, DeploymentStatus.SUCCESSFUL, rollout);

        assertTrue(rules().isCollectable(part));
    }

    @Test
    void aRowAtItsCutoffIsDue() {
        world.apply(new Command.SetNodeStatus(List.of("n1"), NodeStatus.DOWN));
        NodeRow node = world.state().node("n1");
        Deployment deployment = deployment(2, 0, DeploymentStatus.FAILED, null);
        Evaluation evaluation =
                StateSamples.evaluation(1, 0, WEB.key()).withStatus(Evaluation.Status.COMPLETE, 0, List.of(), 2);
        Allocation row = StateSamples.stopped(StateSamples.allocation(AllocationId.of(1, 1, 0), WEB, 0, "n0", 1), 2);

        for (long cutoff : List.of(1L, 2L)) {
            CollectionPolicy rules = new CollectionPolicy(world.state(), new Cutoffs(cutoff, 0, 0, cutoff, cutoff), 0);
            assertEquals(
                    Collections.nCopies(4, cutoff == 2),
                    List.of(
                            rules.isCollectable(node),
                            rules.isCollectable(deployment),
                            rules.isCollectable(evaluation),
                            rules.isCollectable(row)));
        }
    }

    @Test
    void keepsAnEndedAllocationOfARemovedGroupUntilItIsStopped() {
        world.runAll(WEB, "n1");
        world.report(allocation(), ClientStatus.FAILED, Health.UNKNOWN);
        world.submit(FsmSamples.withGroup(WEB, group -> group.withName("h")));

        assertFalse(rules().isCollectable(allocation()));
        assertTrue(rules().isCollectable(StateSamples.stopped(allocation(), 9)));
    }

    private Deployment deployment(long id, long version, DeploymentStatus status, RolloutMembership rollout) {
        Deployment row = new Deployment(
                id,
                WEB.key(),
                new Deployment.Version(1, version),
                status,
                StatusReason.NONE,
                "",
                List.of(),
                rollout,
                id,
                id);
        world.state().putDeployment(row);
        return row;
    }

    private CollectionPolicy rules() {
        return new CollectionPolicy(world.state(), ALL, world.logTimeMs());
    }

    private void collect(Allocation row) {
        world.apply(new Command.Collect(ALL, List.of(), List.of(row.id()), List.of(), List.of(), List.of()));
    }

    private Allocation allocation() {
        return world.state().allocationsOfJob(WEB.key()).get(0);
    }
}
