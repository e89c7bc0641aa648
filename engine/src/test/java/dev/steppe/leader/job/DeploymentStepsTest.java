package dev.steppe.leader.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.RolloutStrategy;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.DesiredStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.Deployment.GroupState;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.RolloutVerb;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.state.StateSamples;
import dev.steppe.state.StateStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When the watcher promotes, completes and evaluates deployment 1. Its leadership begins at time 0. */
final class DeploymentStepsTest {
    private static final Job JOB = StateSamples.job("app", 3, 10);
    private static final Command EVALUATE = new Command.CreateEvaluations(
            List.of(new Command.CreateEvaluations.Asked(JOB.key(), Trigger.DEPLOYMENT_WATCHER, 0, 1)));
    private static final Command PROMOTE = new Command.PromoteDeployment(1, List.of());

    private final StateStore store = new StateStore();
    private final DeploymentWatcher watcher = new DeploymentWatcher(true);
    private final List<Command> proposals = new ArrayList<>();
    private long index = 1;

    @BeforeEach
    void lead() {
        store.tx().putNode(StateSamples.node("n1", 1_000), NodeStatus.READY, 1);
        watcher.start(store.commit(index, 0), 0, proposals::add);
    }

    @Test
    void promotesHealthyCanariesEveryFiveSecondsUntilAViewShowsIt() {
        allocation(1, Health.HEALTHY);
        assertEquals(List.of(EVALUATE, PROMOTE), publish(running(canaries(1, 1, false, true)), 10));
        assertEquals(List.of(), publish(running(canaries(1, 1, false, true)), 5_009));
        assertEquals(5_010, watcher.nextDeadlineMs());
        assertEquals(List.of(PROMOTE), at(5_010));

        publish(running(canaries(1, 1, true, true)), 6_000);
        assertEquals(List.of(), at(20_000));
    }

    @Test
    void countsOnlyHealthyCanariesTowardsAPromotion() {
        allocation(1, Health.UNKNOWN);
        allocation(2, Health.HEALTHY);

        assertEquals(List.of(EVALUATE), publish(running(canaries(1, 1, false, true)), 10));
    }

    @Test
    void promotesOnlyARunningDeploymentWhoseGroupsAreAllReady() {
        GroupState ready = canaries(1, 1, false, true);

        assertTrue(DeploymentRules.isPromotable(running(ready, group(0, 0), canaries(1, 0, true, false))));
        assertFalse(DeploymentRules.isPromotable(running(ready, canaries(1, 1, false, false))));
        assertFalse(DeploymentRules.isPromotable(running(ready, canaries(1, 0, false, true))));
        assertFalse(DeploymentRules.isPromotable(running(ready, canaries(2, 2, false, true))));
        assertFalse(DeploymentRules.isPromotable(running(group(3, 0))));
        assertFalse(DeploymentRules.isPromotable(with(DeploymentStatus.PAUSED, running(ready))));
    }

    @Test
    void noticesEachChangeOfReportedOrDesiredHealth() {
        GroupState plain = group(1, 0);
        Deployment before = running(plain, plain);

        assertFalse(DeploymentRules.isHealthChanged(before, before));
        List.of(group(2, 0), group(1, 1), plain.toBuilder().desiredTotal(4).build(), canaries(1, 1, false, true))
                .forEach(group -> assertTrue(DeploymentRules.isHealthChanged(before, running(plain, group))));
        assertTrue(DeploymentRules.hasHealth(running(group(1, 1))));
        assertFalse(DeploymentRules.hasHealth(running(group(0, 0))));
    }

    @Test
    void evaluatesADeploymentThatIsResumed() {
        Deployment deployment = running(group(1, 0));
        assertEquals(List.of(), publish(with(DeploymentStatus.PAUSED, deployment), 10));
        assertEquals(List.of(), publish(with(DeploymentStatus.PAUSED, deployment), 20));

        assertEquals(List.of(EVALUATE), publish(deployment, 30));
    }

    @ParameterizedTest
    @CsvSource({"RUNNING, 3, true", "PAUSED, 2, false", "BLOCKED, 2, true", "BLOCKED, 3, false"})
    void hasANewLeaderEvaluateWhatIsUnderWay(DeploymentStatus status, int healthyCount, boolean isEvaluated) {
        publish(with(status, running(group(healthyCount, 0))), 10);
        proposals.clear();

        watcher.start(store.view(), 20, proposals::add);

        assertEquals(isEvaluated ? List.of(EVALUATE) : List.of(), proposals);
    }

    @ParameterizedTest
    @CsvSource({"SYSTEM, false, true", "SYSTEM, true, true", "SERVICE, false, false"})
    void evaluatesTheDeploymentOfASystemJobWhenANodeChanges(JobType type, boolean isMissed, boolean isEvaluated) {
        store.tx().putJob(StateSamples.version(JOB.withType(type), 0, 1));
        store.tx().putNode(StateSamples.node("n2", 1_000), NodeStatus.READY, index);
        assertEquals(List.of(), publish(running(group(0, 0)), 10));
        store.tx().putNode(StateSamples.node("n1", 1_000), NodeStatus.DOWN, index + 1);
        if (isMissed) {
            store.commit(++index, 0);
        }

        assertEquals(isEvaluated ? List.of(EVALUATE) : List.of(), publish(20));
    }

    @Test
    void forgetsADeploymentThatEndedInAMissedView() {
        publish(running(group(0, 0)), 10);
        store.tx().putDeployment(with(DeploymentStatus.CANCELLED, running(group(0, 0))));
        store.commit(++index, 0);

        publish(20);

        assertEquals(Long.MAX_VALUE, watcher.nextDeadlineMs());
    }

    @ParameterizedTest
    @CsvSource({"4, 0", "3, 1"})
    void needsAnotherEvaluationOnlyIfTheLastWasPlannedBeforeTheChange(long snapshotIndex, int evaluationCount) {
        publish(running(group(0, 0)), 10);
        publish(running(group(1, 0)), 20);
        assertEquals(List.of(), publish(running(group(2, 0)), 30), "the first one is in no view yet");

        store.tx()
                .putEvaluation(new Evaluation(
                        9,
                        JOB.key(),
                        50,
                        Trigger.DEPLOYMENT_WATCHER,
                        Evaluation.Status.COMPLETE,
                        0,
                        1,
                        snapshotIndex,
                        List.of(),
                        5,
                        5));

        assertEquals(Collections.nCopies(evaluationCount, EVALUATE), publish(40));
    }

    @Test
    void awaitsNoEvaluationThatAnEarlierLeadershipProposed() {
        publish(running(group(1, 0)), 10);
        publish(running(group(2, 0)), 20);
        watcher.start(store.view(), 30, proposals::add);

        assertEquals(List.of(), publish(40));
        assertEquals(List.of(EVALUATE), publish(running(group(3, 0)), 50));
    }

    @Test
    void completesARegionThatHasBakedEveryFiveSecondsUntilAViewShowsIt() {
        RolloutStrategy strategy = new RolloutStrategy(
                1,
                OnFailure.DEFAULT,
                RolloutStrategy.Waiting.DEFAULT,
                RolloutStrategy.Waiting.DEFAULT,
                7_000,
                RolloutStrategy.Approval.NONE,
                RolloutStrategy.Commit.FAST);
        var membership =
                new RolloutMembership("r1", "east", List.of("east"), strategy, 1, 600_000, 7_000, List.of(), 0);
        Deployment baking = running(group(3, 0)).withMembership(membership, 1);
        List<Command> complete =
                List.of(new Command.MoveRollout(RolloutVerb.COMPLETE, "r1", JOB.key(), 0, StatusReason.NONE, "east"));

        publish(baking.withMembership(membership.withStallByMs(RolloutMembership.UNAPPROVED_MS), 1), 10);
        assertEquals(Long.MAX_VALUE, watcher.nextDeadlineMs());
        assertEquals(List.of(), publish(baking, 6_999));
        assertEquals(complete, at(7_000));
        assertEquals(12_000, watcher.nextDeadlineMs());
        assertEquals(complete, at(12_000));
    }

    @Test
    void namesTheUnhealthyAllocationThatFailsADeployment() {
        allocation(1, Health.HEALTHY);
        allocation(2, Health.UNHEALTHY);

        List<Command> commands =
                publish(running(group(1, 1).toBuilder().progressDeadlineMs(0).build()), 10);

        String detail = "allocation " + new AllocationId(1, 2) + " of group g";
        assertEquals(List.of(EVALUATE, new Command.FailDeployment(1, StatusReason.UNHEALTHY, detail)), commands);
    }

    @ParameterizedTest
    @CsvSource({"5000, 600000", "5001, 609001"})
    void takesAGapOfMoreThanFiveSecondsForAPause(long gapMs, long dueMs) {
        watcher.start(store.view(), 594_000, proposals::add);
        watcher.onCycle(594_000 + gapMs);

        publish(running(group(0, 0)), 599_500);

        assertEquals(dueMs, watcher.nextDeadlineMs());
    }

    @Test
    void findsADeploymentThatBeganInAMissedView() {
        store.tx().putDeployment(running(group(0, 0)));
        store.commit(++index, 0);

        publish(20);

        assertEquals(600_000, watcher.nextDeadlineMs());
    }

    @Test
    void judgesNoDeploymentAgainForAViewThatDoesNotNameIt() {
        publish(running(group(0, 0)), 10);
        long visitedCount = watcher.visitedCount();

        publish(20);

        assertEquals(visitedCount, watcher.visitedCount());
    }

    @Test
    void forgetsTheDeploymentsOfAnEarlierLeadership() {
        store.tx().putJob(StateSamples.version(JOB.withType(JobType.SYSTEM), 0, 1));
        publish(running(group(0, 0)), 10);
        watcher.stop();
        assertEquals(Long.MAX_VALUE, watcher.nextDeadlineMs());
        store.tx().putDeployment(with(DeploymentStatus.CANCELLED, running(group(0, 0))));
        watcher.start(store.commit(++index, 0), 20, proposals::add);

        store.tx().putNode(StateSamples.node("n1", 1_000), NodeStatus.DOWN, index + 1);

        assertEquals(List.of(), publish(30));
    }

    @Test
    void evaluatesNoPendingDeploymentOfASystemJobWhenANodeChanges() {
        store.tx().putJob(StateSamples.version(JOB.withType(JobType.SYSTEM), 0, 1));
        publish(with(DeploymentStatus.PENDING, running(group(0, 0))), 10);

        store.tx().putNode(StateSamples.node("n1", 1_000), NodeStatus.DOWN, index + 1);

        assertEquals(List.of(), publish(20));
    }

    private void allocation(int sequence, Health health) {
        var status = new Allocation.Status(DesiredStatus.RUN, ClientStatus.RUNNING, health, "");
        store.tx()
                .putAllocation(StateSamples.allocation(new AllocationId(1, sequence), JOB, sequence, "n1", 1)
                        .withOrigin(new Allocation.Origin(1, 0, 1), status, 1));
    }

    private List<Command> publish(Deployment deployment, long nowMs) {
        store.tx().putDeployment(deployment);
        return publish(nowMs);
    }

    private List<Command> publish(long nowMs) {
        proposals.clear();
        watcher.published(store.commit(++index, 0), nowMs, proposals::add);
        return List.copyOf(proposals);
    }

    private List<Command> at(long nowMs) {
        proposals.clear();
        watcher.onTime(nowMs, proposals::add);
        return List.copyOf(proposals);
    }

    private static GroupState group(int healthyCount, int unhealthyCount) {
        return new GroupState("g", false, 600_000, 600_000, 3, 3, healthyCount, unhealthyCount);
    }

    /** Allocation 1 is the only canary. */
    private static GroupState canaries(int desiredCount, int healthyCount, boolean isPromoted, boolean isAutomatic) {
        var canaries = new Deployment.Canaries(desiredCount, List.of(new AllocationId(1, 1)), isPromoted, isAutomatic);
        return group(healthyCount, 0).toBuilder().canaries(canaries).build();
    }

    private static Deployment with(DeploymentStatus status, Deployment deployment) {
        return deployment.withStatus(status, StatusReason.NONE, "", 1);
    }

    private static Deployment running(GroupState... groups) {
        var version = new Deployment.Version(1, 0);
        return new Deployment(
                1, JOB.key(), version, DeploymentStatus.RUNNING, StatusReason.NONE, "", List.of(groups), null, 1, 1);
    }
}
