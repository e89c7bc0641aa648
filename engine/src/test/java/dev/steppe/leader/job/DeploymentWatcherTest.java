package dev.steppe.leader.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.RolloutStrategy;
import dev.steppe.model.job.RolloutStrategy.Approval;
import dev.steppe.model.job.RolloutStrategy.Commit;
import dev.steppe.model.job.RolloutStrategy.Waiting;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.Deployment.GroupState;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.reconcile.JobFixture;
import dev.steppe.state.StateSamples;
import dev.steppe.state.StateStore;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DeploymentWatcherTest {
    private static final JobKey APP = JobKey.of("app");
    private static final Allocation.Status UNHEALTHY = Allocation.Status.of(
            Allocation.DesiredStatus.RUN, Allocation.ClientStatus.RUNNING, Allocation.Health.UNHEALTHY, "");

    private static final Allocation.Status HEALTHY = Allocation.Status.of(
            Allocation.DesiredStatus.RUN, Allocation.ClientStatus.RUNNING, Allocation.Health.HEALTHY, "");

    private final StateStore store = new StateStore();
    private final List<Command> proposals = new ArrayList<>();
    private final DeploymentWatcher watcher = new DeploymentWatcher(false);
    private long index;

    @Test
    void failsAtTheFirstUnhealthyAllocationWithoutAProgressDeadline() {
        watcher.start(store.view(), 0, proposals::add);
        publish(running(1, group(0, 0, 3, 1)), 10);
        assertEquals(List.of(failure(1, StatusReason.UNHEALTHY, "group web")), failures());
    }

    /** The pause has overtaken the failure, or the leader was lost before it had marked the allocation. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void marksAnAllocationThatWasUnhealthyBeforeThePauseOrTheElection(boolean isElected) {
        AllocationId id = new AllocationId(1, 1);
        store.tx().putNode(StateSamples.node("n1", "dc1", new Resources(6_000, 6_000, 180_000)), NodeStatus.READY, 1);
        store.tx()
                .putAllocation(StateSamples.allocation(id, StateSamples.job("app", 1, 10), 0, "n1", 1)
                        .withOrigin(new Allocation.Origin(1, 0, 1), UNHEALTHY, 1));
        Deployment running = running(1, new GroupState("g", false, 0, 0, 1, 1, 0, 1));
        commit(running);
        watcher.start(store.view(), 0, proposals::add);
        taken();

        commit(running.withStatus(DeploymentStatus.PAUSED, StatusReason.NONE, "", 2));
        if (isElected) {
            watcher.start(store.view(), 10, proposals::add);
        } else {
            watcher.published(store.view(), 10, proposals::add);
        }

        assertEquals(
                List.of(id),
                assertInstanceOf(Command.MarkAllocations.class, taken().getFirst())
                        .ids());
    }

    /** Allocations updated in place keep their health, so their clients have nothing to report. */
    @Test
    void createsAnEvaluationForADeploymentThatBeginsWithHealthyAllocations() {
        watcher.start(store.view(), 0, proposals::add);
        publish(running(1, group(600_000, 600_010, 3, 0)), 10);
        assertEquals(
                1,
                taken().stream()
                        .filter(Command.CreateEvaluations.class::isInstance)
                        .count());
    }

    @Test
    void letsAGroupWithAProgressDeadlineGoOnDespiteAnUnhealthyAllocation() {
        watcher.start(store.view(), 0, proposals::add);
        publish(running(1, group(600_000, 600_010, 1, 1)), 10);
        assertEquals(List.of(), failures());
        assertEquals(600_010, watcher.nextDeadlineMs());
    }

    @Test
    void failsAtTheProgressDeadlineAndNotBefore() {
        watcher.start(store.view(), 0, proposals::add);
        publish(running(1, group(600_000, 600_010, 1, 0)), 10);
        watcher.onTime(600_009, proposals::add);
        assertEquals(List.of(), failures());
        watcher.onTime(600_010, proposals::add);
        assertEquals(List.of(failure(1, StatusReason.PROGRESS_DEADLINE, "group web")), taken());
    }

    @Test
    void forgetsTheDeadlineOfAGroupThatIsComplete() {
        watcher.start(store.view(), 0, proposals::add);
        publish(running(1, group(600_000, 600_010, 3, 0)), 10);
        assertEquals(Long.MAX_VALUE, watcher.nextDeadlineMs());
    }

    @Test
    void forgetsTheDeadlineOfAGroupWhoseHealthyCanariesWaitToBePromoted() {
        watcher.start(store.view(), 0, proposals::add);
        Job job = StateSamples.job("app", 1, 10);
        AllocationId canary = new AllocationId(1, 1);
        store.tx().putNode(StateSamples.node("n1", "dc1", new Resources(6_000, 6_000, 180_000)), NodeStatus.READY, 1);
        store.tx()
                .putAllocation(StateSamples.allocation(canary, job, 0, "n1", 1)
                        .withOrigin(new Allocation.Origin(1, 0, 1, true), HEALTHY, 1));
        Deployment.Canaries canaries = new Deployment.Canaries(1, List.of(canary), false, false);
        publish(running(1, new GroupState("web", false, 600_000, 600_010, 3, 1, 1, 0, canaries)), 10);
        assertEquals(Long.MAX_VALUE, watcher.nextDeadlineMs());
        publish(running(1, new GroupState("web", false, 600_000, 600_010, 3, 1, 0, 0, canaries)), 20);
        assertEquals(600_010, watcher.nextDeadlineMs());
    }

    @Test
    void proposesAgainWhatIsNotSeen() {
        watcher.start(store.view(), 0, proposals::add);
        publish(running(1, group(0, 0, 0, 1)), 10);
        taken();
        watcher.onTime(5_009, proposals::add);
        assertEquals(List.of(), taken());
        assertEquals(5_010, watcher.nextDeadlineMs());
        watcher.onTime(5_010, proposals::add);
        assertEquals(1, taken().size());
        publish(
                running(1, group(0, 0, 0, 1)).withStatus(DeploymentStatus.FAILED, StatusReason.UNHEALTHY, "", 9),
                5_020);
        watcher.onTime(60_000, proposals::add);
        assertEquals(List.of(), taken());
        assertEquals(Long.MAX_VALUE, watcher.nextDeadlineMs());
    }

    @Test
    void createsOneEvaluationHoweverManyAllocationsOfAJobChanged() {
        watcher.start(store.view(), 0, proposals::add);
        publish(running(1, group(600_000, 600_000, 0, 0)), 10);
        assertEquals(List.of(), taken());
        publish(running(1, group(600_000, 600_000, 2, 0)), 20);
        Command.CreateEvaluations requested = new Command.CreateEvaluations(
                List.of(new Command.CreateEvaluations.Asked(APP, Trigger.DEPLOYMENT_WATCHER, 0, 1)));
        assertEquals(List.of(requested), taken());
        publish(running(1, group(600_000, 700_000, 2, 0)), 30);
        assertEquals(List.of(), taken());
    }

    @Test
    void evaluatesAgainWhatChangedAfterTheLastEvaluationWasPlanned() {
        watcher.start(store.view(), 0, proposals::add);
        publish(running(1, group(600_000, 600_000, 0, 0)), 10);
        publish(running(1, group(600_000, 600_000, 1, 0)), 20);
        assertEquals(1, taken().size());
        store.tx().putEvaluation(evaluation(Evaluation.Status.PENDING, 0));
        publish(running(1, group(600_000, 600_000, 2, 0)), 30);
        assertEquals(List.of(), taken(), "the pending evaluation may still see it");
        store.tx().putEvaluation(evaluation(Evaluation.Status.COMPLETE, index - 1));
        store.commit(++index, index);
        store.commit(++index, index); // the watcher misses the view before
        watcher.published(store.view(), 40, proposals::add);
        assertEquals(1, taken().size());
    }

    @Test
    void evaluatesAChangeAfterTheLastEvaluationWasCollected() {
        watcher.start(store.view(), 0, proposals::add);
        publish(running(1, group(600_000, 600_000, 0, 0)), 10);
        publish(running(1, group(600_000, 600_000, 1, 0)), 20);
        assertEquals(1, taken().size());
        Evaluation planned = evaluation(Evaluation.Status.COMPLETE, index);
        store.tx().putEvaluation(planned);
        publish(running(1, group(600_000, 600_000, 1, 0)), 30);
        store.tx().removeEvaluations(List.of(planned));
        publish(running(1, group(600_000, 600_000, 2, 0)), 40);
        assertEquals(1, taken().size());
    }

    private static Evaluation evaluation(Evaluation.Status status, long snapshotIndex) {
        return new Evaluation(9, APP, 50, Trigger.DEPLOYMENT_WATCHER, status, 0, 1, snapshotIndex, List.of(), 3, 3);
    }

    @Test
    void createsEvaluationsAfterMissedViews() {
        watcher.start(store.view(), 0, proposals::add);
        publish(running(1, group(600_000, 600_000, 0, 0)), 10);
        commit(running(1, group(600_000, 600_000, 1, 0)));
        commit(running(2, group(600_000, 600_000, 0, 0)));
        watcher.published(store.view(), 20, proposals::add);
        assertEquals(1, taken().size());
    }

    @Test
    void hasRunningDeploymentsLookedAtByANewLeaderWhichWaitsBeforeItActsOnDeadlines() {
        commit(running(1, group(600_000, 5, 0, 0)));
        watcher.start(store.view(), 1_000_000, proposals::add);
        assertEquals(1, taken().size(), "the question, and no failure");
        assertEquals(1_001_000, watcher.nextDeadlineMs());
        watcher.onTime(1_001_000, proposals::add);
        assertEquals(List.of(failure(1, StatusReason.PROGRESS_DEADLINE, "group web")), taken());
    }

    @Test
    void waitsForReportsBeforeItActsOnADeadlineThatPassedDuringAPause() {
        watcher.start(store.view(), 0, proposals::add);
        publish(running(1, group(600_000, 600_000, 0, 0)), 10);
        watcher.onCycle(700_000);
        watcher.onTime(700_000, proposals::add);
        assertEquals(List.of(), failures());
        watcher.onCycle(710_000);
        watcher.onTime(710_000, proposals::add);
        assertEquals(List.of(failure(1, StatusReason.PROGRESS_DEADLINE, "group web")), failures());
    }

    /** A single command would exceed the size of a log entry. */
    @Test
    void createsEvaluationsInBatchesWhenVeryManyDeploymentsRun() {
        GroupState group = new GroupState("g", false, 600_000, 600_000, 1, 1, 0, 1);
        store.tx().putNode(StateSamples.node("n1", "dc1", new Resources(6_000, 6_000, 180_000)), NodeStatus.READY, 1);
        for (int i = 1; i <= 600; i++) {
            Job job = StateSamples.job("app" + i, 1, 10);
            Allocation placed = StateSamples.allocation(new AllocationId(1, i), job, 0, "n1", 1);
            store.tx().putDeployment(running(i, job.key(), group));
            store.tx().putAllocation(placed.withOrigin(new Allocation.Origin(1, 0, i), UNHEALTHY, 1));
        }
        store.commit(++index, index);
        watcher.start(store.view(), 0, proposals::add);
        List<Integer> markedCounts = new ArrayList<>();
        List<Integer> requestedCounts = new ArrayList<>();
        for (Command command : taken()) {
            if (command instanceof Command.MarkAllocations marks) {
                markedCounts.add(marks.ids().size());
            } else {
                requestedCounts.add(
                        ((Command.CreateEvaluations) command).asked().size());
            }
        }
        assertEquals(List.of(256, 256, 88), markedCounts);
        assertEquals(List.of(256, 256, 88), requestedCounts);
    }

    /** Regions at level 0 have such deployments, and counted every ended allocation as unhealthy. */
    @Test
    void doesNotRepeatACompletedRun() {
        store.tx().putNode(StateSamples.node("n1", "dc1", new Resources(6_000, 6_000, 180_000)), NodeStatus.READY, 1);
        Job job = StateSamples.job("run", 2, 10).withType(JobType.BATCH);
        store.tx().putJob(JobFixture.row(job, 0));
        List<ClientStatus> clients = List.of(ClientStatus.COMPLETE, ClientStatus.FAILED);
        for (int i = 0; i < clients.size(); i++) {
            Allocation placed = StateSamples.allocation(new AllocationId(1, i + 1), job, i, "n1", 1);
            Allocation.Status status = new Allocation.Status(
                    Allocation.DesiredStatus.RUN, clients.get(i), Allocation.Health.UNHEALTHY, "");
            store.tx().putAllocation(placed.withOrigin(new Allocation.Origin(1, 0, 1), status, 1));
        }
        commit(running(1, job.key(), new GroupState("g", false, 600_000, 600_000, 2, 2, 0, 2)));
        watcher.start(store.view(), 0, proposals::add);
        Command.MarkAllocations marks = (Command.MarkAllocations) taken().get(0);
        assertEquals(List.of(new AllocationId(1, 2)), marks.ids());
    }

    @Test
    void leavesTheStallTimeToTheWatcherWhereThereIsOne() {
        watcher.start(store.view(), 0, proposals::add);
        publish(blocked(1, 600_000), 10);
        assertEquals(Long.MAX_VALUE, watcher.nextDeadlineMs());
        DeploymentWatcher alone = new DeploymentWatcher(true);
        alone.start(store.view(), 0, proposals::add);
        assertEquals(600_000, alone.nextDeadlineMs());
        alone.onTime(600_000, proposals::add);
        assertEquals(List.of(failure(1, StatusReason.STALL, "")), taken());
    }

    @Test
    void failsNoRegionThatItFindsStalledWhereThereIsAWatcher() {
        watcher.start(store.view(), 0, proposals::add);
        publish(blocked(1, 600_000), 700_000);
        watcher.onTime(800_000, proposals::add);
        assertFalse(taken().contains(failure(1, StatusReason.STALL, "")));
    }

    @Test
    void failsARegionThatLosesItsHealthWhileItWaitsForOthers() {
        watcher.start(store.view(), 0, proposals::add);
        publish(withGroup(blocked(1, 900_000), group(600_000, 700_000, 2, 0)), 100_000);
        taken();
        assertEquals(700_000, watcher.nextDeadlineMs());
        watcher.onTime(700_000, proposals::add);
        assertEquals(List.of(failure(1, StatusReason.PROGRESS_DEADLINE, "group web")), taken());
        publish(withGroup(blocked(2, 900_000), group(0, 0, 2, 1)), 700_001);
        assertTrue(taken().contains(failure(2, StatusReason.UNHEALTHY, "group web")), "it has no time to recover");
    }

    /** Otherwise the others would wait for ever: it can neither fail nor recover. */
    @Test
    void replacesWhatFailsInARegionThatHasPromisedNotToFail() {
        Job job = StateSamples.job("app", 3, 10);
        AllocationId failed = new AllocationId(1, 1);
        store.tx().putNode(StateSamples.node("n1", "dc1", new Resources(6_000, 6_000, 180_000)), NodeStatus.READY, 1);
        store.tx().putJob(JobFixture.row(job, 0));
        Allocation placed = StateSamples.allocation(failed, job, 0, "n1", 1);
        store.tx().putAllocation(placed.withOrigin(new Allocation.Origin(1, 0, 1), UNHEALTHY, 1));
        String name = placed.slot().group();
        Deployment complete = withGroup(unblocking(1), new GroupState(name, false, 0, 0, 3, 3, 3, 0));
        watcher.start(store.view(), 0, proposals::add);
        publish(complete, 10);
        taken();
        publish(withGroup(complete, new GroupState(name, false, 0, 0, 3, 3, 2, 1)), 20);
        assertEquals(List.of(failed), marked());
        watcher.stop();
        watcher.start(store.view(), 30, proposals::add);
        assertEquals(List.of(failed), marked(), "a new leader does not know whether it was marked");
    }

    /** The allocations that may be replaced; nothing has failed. */
    private List<AllocationId> marked() {
        List<AllocationId> marked = new ArrayList<>();
        for (Command command : taken()) {
            assertFalse(command instanceof Command.FailDeployment, command.toString());
            if (command instanceof Command.MarkAllocations marks) {
                marked.addAll(marks.ids());
            }
        }
        return marked;
    }

    private static Deployment withGroup(Deployment deployment, GroupState group) {
        return deployment.withGroups(List.of(group), 1);
    }

    @Test
    void doesNothingWhileItDoesNotLead() {
        publish(running(1, group(0, 0, 0, 1)), 10);
        watcher.start(store.view(), 20, proposals::add);
        taken();
        watcher.stop();
        watcher.onTime(60_000, proposals::add);
        publish(running(1, group(0, 0, 0, 2)), 60_001);
        assertEquals(List.of(), taken());
    }

    @Test
    void visitsOnlyTheDeploymentOfAHealthReportHoweverManyAreOpen() {
        watcher.start(store.view(), 0, proposals::add);
        for (int healthyCount = 0; healthyCount < 3; healthyCount++) {
            // The second change leaves each deployment waiting for the evaluation of the first.
            for (long id = 1; id <= 1_500; id++) {
                store.tx()
                        .putDeployment(
                                running(id, JobKey.of("app-" + id), group(600_000, 600_000 + id, healthyCount, 0)));
            }
            store.commit(++index, index);
            watcher.published(store.view(), 2_000, proposals::add);
        }
        taken();
        long visitedCount = watcher.visitedCount();
        publish(running(1, JobKey.of("app-1"), group(600_000, 700_000, 1, 0)), 3_000);
        assertEquals(2, watcher.visitedCount() - visitedCount);

        assertEquals(600_002, watcher.nextDeadlineMs());
        watcher.onTime(600_002, proposals::add);
        assertEquals(List.of(failure(2, StatusReason.PROGRESS_DEADLINE, "group web")), failures());
        assertEquals(3, watcher.visitedCount() - visitedCount);
    }

    private void publish(Deployment deployment, long nowMs) {
        commit(deployment);
        watcher.published(store.view(), nowMs, proposals::add);
    }

    private void commit(Deployment deployment) {
        store.tx().putDeployment(deployment);
        store.commit(++index, index);
    }

    /** The proposed commands, without new evaluations. */
    private List<Command> failures() {
        return taken().stream().filter(Command.FailDeployment.class::isInstance).toList();
    }

    private List<Command> taken() {
        List<Command> taken = List.copyOf(proposals);
        proposals.clear();
        return taken;
    }

    private static Command failure(long id, StatusReason reason, String detail) {
        return new Command.FailDeployment(id, reason, detail);
    }

    private static GroupState group(long deadlineMs, long requireByMs, int healthyCount, int unhealthyCount) {
        return new GroupState("web", false, deadlineMs, requireByMs, 3, 3, healthyCount, unhealthyCount);
    }

    private static Deployment running(long id, GroupState group) {
        return running(id, APP, group);
    }

    private static Deployment running(long id, JobKey job, GroupState group) {
        return new Deployment(
                id,
                job,
                new Deployment.Version(1, id),
                DeploymentStatus.RUNNING,
                StatusReason.NONE,
                "",
                List.of(group),
                null,
                1,
                1);
    }

    private static Deployment blocked(long id, long stallByMs) {
        return waiting(id, DeploymentStatus.BLOCKED, Commit.FAST, stallByMs);
    }

    private static Deployment unblocking(long id) {
        return waiting(id, DeploymentStatus.UNBLOCKING, Commit.STRICT, 0);
    }

    private static Deployment waiting(long id, DeploymentStatus status, Commit commit, long stallByMs) {
        RolloutStrategy strategy =
                new RolloutStrategy(1, OnFailure.FAIL_ALL, Waiting.FAIL, Waiting.DEFAULT, 0, Approval.NONE, commit);
        RolloutMembership membership = new RolloutMembership(
                "tokyo-1-1", "tokyo", List.of("tokyo"), strategy, 1, 600_000, stallByMs, List.of(), 0);
        return running(id, group(0, 0, 3, 0))
                .withStatus(status, StatusReason.NONE, "", 1)
                .withMembership(membership, 1);
    }
}
