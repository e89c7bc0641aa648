package dev.steppe.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeRow.Eligibility;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.DesiredStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.reconcile.NodeCheck.Verdict;
import dev.steppe.reconcile.ReconcileResult.Placement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** A fleet between two versions must converge to the new version everywhere. */
final class SystemConvergenceTest {
    private static final int SEEDS = 500;
    private static final int ROUNDS_MAX = 60;

    @TestFactory
    List<DynamicTest> everyFleetConverges() {
        List<DynamicTest> tests = new ArrayList<>();
        for (int first = 0; first < SEEDS; first += 100) {
            int from = first;
            tests.add(DynamicTest.dynamicTest("seeds " + from + " and up", () -> {
                for (int seed = from; seed < from + 100; seed++) {
                    new Rollout(seed).run();
                }
            }));
        }
        return tests;
    }

    /** One random fleet and job. */
    private static final class Rollout {
        private final int seed;
        private final Random random;
        private final SystemWorld world = new SystemWorld();
        private final Update update;
        private long sequence;

        Rollout(int seed) {
            this.seed = seed;
            random = new Random(seed);
            int[] canaries = {0, 0, 30, 100};
            update = JobFixture.rolling(random.nextInt(4)).withCanary(canaries[random.nextInt(4)], false);
            Job old = JobFixture.job("sys", JobFixture.group("web", 1 + random.nextInt(2), update, "old"));
            Job next = JobFixture.job("sys", JobFixture.group("web", 1 + random.nextInt(2), update, "new"));
            world.versions.put(0L, JobFixture.row(old.withType(JobType.SYSTEM), 0));
            world.versions.put(1L, JobFixture.row(next.withType(JobType.SYSTEM), 1));
            int nodeCount = 1 + random.nextInt(12);
            for (int number = 0; number < nodeCount; number++) {
                Node node = Node.of("n" + number, "dc1", Resources.NONE);
                Eligibility eligibility = random.nextInt(6) == 0 ? Eligibility.INELIGIBLE : Eligibility.ELIGIBLE;
                world.nodes.put(number, new NodeRow(node, NodeStatus.READY, number, 1, 1, 1, eligibility));
                if (random.nextInt(6) == 0) {
                    world.verdicts.put(node.id(), random.nextBoolean() ? Verdict.FILTERED : Verdict.EXHAUSTED);
                }
                for (int ordinal = 0; ordinal < old.groups().get(0).count(); ordinal++) {
                    if (random.nextInt(4) != 0) {
                        put(node.id(), ordinal, 0, 0, false);
                    }
                }
            }
        }

        void run() {
            for (int round = 0; round < ROUNDS_MAX; round++) {
                ReconcileResult result = world.reconcile().reconcileResult();
                check(result);
                boolean hasChanged = apply(result);
                assertFalse(apply(world.reconcile().reconcileResult()), "seed " + seed + ": a second pass has work");
                if (!hasChanged && !reportHealth()) {
                    checkEnd();
                    return;
                }
            }
            throw new AssertionError("seed " + seed + " does not settle");
        }

        private void check(ReconcileResult result) {
            Set<String> names = new HashSet<>();
            int movedCount = 0;
            for (Placement placement : result.placements()) {
                assertTrue(
                        names.add(placement.onlyNodeId() + "/" + placement.ordinal()),
                        () -> "seed " + seed + ": twice " + placement);
                assertTrue(world.node(placement.onlyNodeId()).isReady(), () -> "seed " + seed + ": " + placement);
                assertFalse(
                        verdict(placement.onlyNodeId()) == Verdict.FILTERED, () -> "seed " + seed + ": " + placement);
                for (Allocation there : world.allocations.values()) {
                    boolean isInTheWay = !there.isTerminal()
                            && there.nodeId().equals(placement.onlyNodeId())
                            && there.slot().ordinal() == placement.ordinal();
                    assertEquals(isInTheWay, isInTheWay && placement.stop().id().equals(there.id()), "seed " + seed);
                }
                movedCount += placement.stop() == null ? 0 : 1;
            }
            assertTrue(update.isNone() || movedCount <= update.maxParallel(), "seed " + seed + ": " + movedCount);
        }

        /** Simulates apply; returns whether anything changed. */
        private boolean apply(ReconcileResult result) {
            boolean hasChanged =
                    !result.stops().isEmpty() || !result.deployment().isNone();
            result.stops().forEach(this::stop);
            if (!result.deployment().create().isEmpty()) {
                move(DeploymentStatus.RUNNING, result.deployment().create().get(0), false);
            }
            if (!result.deployment().adjust().isEmpty()) {
                boolean isPromoted = web().canaries().promoted();
                move(DeploymentStatus.RUNNING, result.deployment().adjust().get(0), isPromoted);
            }
            for (Placement placement : result.placements()) {
                if (verdict(placement.onlyNodeId()) == Verdict.FITS) {
                    hasChanged = true;
                    if (placement.stop() != null) {
                        stop(placement.stop());
                    }
                    put(
                            placement.onlyNodeId(),
                            placement.ordinal(),
                            1,
                            placement.inDeployment() ? 7 : 0,
                            placement.canary());
                }
            }
            if (result.deployment().complete()) {
                Plan.GroupGoal goal = new Plan.GroupGoal("web", web().desiredTotal(), 0);
                move(DeploymentStatus.SUCCESSFUL, goal, true);
            }
            return hasChanged;
        }

        /** Reports everything as healthy and promotes complete canaries; returns whether anything changed. */
        private boolean reportHealth() {
            Deployment deployment = world.deployments.get(7L);
            if (deployment == null || deployment.status().isTerminal()) {
                return false;
            }
            boolean hasChanged = false;
            int canaryCount = 0;
            for (Allocation allocation : List.copyOf(world.allocations.values())) {
                canaryCount += !allocation.isTerminal() && allocation.origin().canary() ? 1 : 0;
                if (!allocation.isTerminal() && allocation.status().health() == Health.UNKNOWN) {
                    Allocation.Status healthy =
                            new Allocation.Status(DesiredStatus.RUN, ClientStatus.RUNNING, Health.HEALTHY, "");
                    world.allocations.put(allocation.id(), allocation.withStatus(healthy, 1));
                    hasChanged = true;
                }
            }
            Deployment.GroupState web = web();
            boolean isPromoted =
                    web.canaries().isWaiting() && canaryCount >= web.canaries().desiredCount();
            if (isPromoted || hasChanged) {
                Plan.GroupGoal goal = new Plan.GroupGoal(
                        "web", web.desiredTotal(), web.canaries().desiredCount());
                move(
                        DeploymentStatus.RUNNING,
                        goal,
                        isPromoted || web.canaries().promoted());
            }
            return hasChanged || isPromoted;
        }

        private void checkEnd() {
            int wanted = world.versions.get(1L).spec().groups().get(0).count();
            boolean isFull = world.nodes().stream()
                    .anyMatch(node -> node.isReady() && verdict(node.node().id()) == Verdict.EXHAUSTED);
            for (NodeRow node : world.nodes()) {
                String id = node.node().id();
                long newCount = count(id, 1);
                if (!node.isReady() || verdict(id) == Verdict.FILTERED) {
                    // Canaries without capacity cannot be promoted, so the old version stays.
                    boolean mayStay = node.isReady() && isFull && update.canary() > 0;
                    assertTrue(mayStay || newCount + count(id, 0) == 0, "seed " + seed + ": left on " + id);
                } else if (verdict(id) == Verdict.FITS) {
                    assertEquals(wanted, newCount, "seed " + seed + ": on " + id);
                    assertEquals(0, count(id, 0), "seed " + seed + ": old on " + id);
                }
            }
            Deployment deployment = world.deployments.get(7L);
            assertTrue(
                    isFull || deployment == null || deployment.status() == DeploymentStatus.SUCCESSFUL,
                    () -> "seed " + seed + ": " + deployment);
        }

        private long count(String nodeId, long version) {
            return world.allocations.values().stream()
                    .filter(allocation -> !allocation.isTerminal()
                            && allocation.nodeId().equals(nodeId)
                            && allocation.origin().jobVersion() == version)
                    .count();
        }

        private Verdict verdict(String nodeId) {
            return world.verdicts.getOrDefault(nodeId, Verdict.FITS);
        }

        private Deployment.GroupState web() {
            return world.deployments.get(7L).groups().get(0);
        }

        private void move(DeploymentStatus status, Plan.GroupGoal goal, boolean isPromoted) {
            int healthyCount = (int) world.allocations.values().stream()
                    .filter(allocation -> !allocation.isTerminal()
                            && allocation.origin().deploymentId() == 7
                            && allocation.status().health() == Health.HEALTHY)
                    .count();
            Deployment.Canaries canaries =
                    new Deployment.Canaries(goal.desiredCanaries(), List.of(), isPromoted, false);
            Deployment.GroupState state = new Deployment.GroupState(
                    "web", false, 0, 0, goal.desiredTotal(), healthyCount, healthyCount, 0, canaries);
            Deployment.Version version = new Deployment.Version(10, 1);
            world.deployments.put(
                    7L,
                    new Deployment(
                            7,
                            world.reconcileInput().key(),
                            version,
                            status,
                            StatusReason.NONE,
                            "",
                            List.of(state),
                            null,
                            1,
                            1));
        }

        private void stop(Plan.Stop stop) {
            Allocation allocation = world.allocations.get(stop.id());
            Allocation.Status stopped = new Allocation.Status(
                    DesiredStatus.STOP,
                    ClientStatus.COMPLETE,
                    allocation.status().health(),
                    "");
            world.allocations.put(allocation.id(), allocation.withStatus(stopped, 1));
        }

        private void put(String nodeId, int ordinal, long version, long deploymentId, boolean canary) {
            AllocationId id = AllocationId.of(1, ++sequence, 0);
            world.allocations.put(
                    id,
                    new Allocation(
                            id,
                            new Allocation.Slot(world.reconcileInput().key(), "web", ordinal),
                            nodeId,
                            new Allocation.Origin(10, version, deploymentId, canary),
                            Resources.NONE,
                            null,
                            0,
                            Allocation.Status.PENDING,
                            sequence,
                            sequence));
        }
    }
}
