package dev.steppe.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.reconcile.ReconcileResult.DesiredUpdates;
import dev.steppe.reconcile.ReconcileResult.Placement;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/**
 * Case G103, on random job histories: new versions, canaries, nodes that go down, disconnect or drain, failures,
 * completions, health reports, failed deployments, and placements without a node.
 */
final class ReconcilerPropertyTest {
    @Property(tries = 300, seed = "20261218")
    void keepsItsInvariants(@ForAll long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        JobWorld world = new JobWorld().submit(randomJob(random));
        for (int step = 0; step < 40; step++) {
            disturb(world, random);
            ReconcileResult result = world.reconcile();
            assertEquals(result, world.reconcile(), "a pure function");
            checkAnswer(world, result);
            boolean isFull = random.nextInt(3) != 0;
            world.apply(result, wanted -> isFull || random.nextBoolean());
        }
        world.stopJob();
        ReconcileResult result = world.reconcile();
        assertTrue(result.placements().isEmpty() && result.deployment().create().isEmpty());
        world.apply(result, wanted -> true);
        assertEquals(List.of(), world.live());
    }

    @Property(tries = 200, seed = "20261218")
    void convergesToTheCurrentVersion(@ForAll long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        JobWorld world = new JobWorld().submit(randomJob(random));
        for (int step = 0; step < 12; step++) {
            disturb(world, random);
            world.apply(world.reconcile(), wanted -> random.nextBoolean());
        }
        world.submit(randomJob(random));
        world.nodes.clear(); // all nodes reconnect
        for (int round = 0; round < 60; round++) {
            world.nowMs += 7_200_000;
            world.live().stream()
                    .filter(allocation -> allocation.status().health() != Health.HEALTHY
                            || allocation.status().client() != ClientStatus.RUNNING)
                    .forEach(allocation -> world.report(allocation, ClientStatus.RUNNING, Health.HEALTHY));
            world.promote();
            world.apply(world.reconcile(), wanted -> true);
        }
        ReconcileResult last = world.reconcile();
        assertTrue(
                Stream.of(last.placements(), last.stops(), last.updates(), last.marks(), last.followUps())
                        .allMatch(List::isEmpty),
                last::toString);
        assertTrue(last.deployment().isNone(), last::toString);
        for (TaskGroup group : world.current().spec().groups()) {
            assertEquals(group.count(), world.workingCount(group.name()));
        }
        for (Allocation allocation : world.live()) {
            assertEquals(world.current().version(), allocation.origin().jobVersion());
        }
    }

    @Property(tries = 200, seed = "20261226")
    void decidesTheSameFromColumnsAsFromRecords(@ForAll long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        JobType type = random.nextBoolean() ? JobType.BATCH : JobType.SERVICE;
        JobWorld world = new JobWorld().submit(randomJob(random).withType(type));
        for (int step = 0; step < 30; step++) {
            disturb(world, random);
            if (world.current().spec().type() != type) {
                world.submit(world.current().spec().withType(type));
            }
            ReconcileResult result = world.reconcile();
            assertEquals(world.reconcile(ReconcilerPropertyTest::withHistory), result);
            world.apply(result, wanted -> random.nextInt(4) != 0);
        }
        world.stopJob();
        assertEquals(world.reconcile(ReconcilerPropertyTest::withHistory), world.reconcile());
    }

    /** With a field that the reconciler never reads, but that makes it read the record. */
    private static Allocation withHistory(Allocation allocation) {
        return allocation.toBuilder()
                .history(allocation.history().toBuilder()
                        .preemptedBy(allocation.id())
                        .build())
                .build();
    }

    private static Job randomJob(SplittableRandom random) {
        String release = "r" + random.nextInt(3);
        TaskGroup web = JobFixture.group("web", random.nextInt(9), JobFixture.rolling(random.nextInt(4)), release);
        web = web.withUpdate(web.update().withCanary(random.nextInt(4), false));
        Disconnect disconnect = new Disconnect(
                random.nextBoolean() ? 600_000 : 0,
                0,
                random.nextInt(3) != 0,
                List.of(Disconnect.Keep.values()).get(random.nextInt(4)));
        web = web.with(web.preferences(), GroupPolicies.OF_SERVICE.withDisconnect(disconnect), web.needs());
        TaskGroup api = JobFixture.group("api", random.nextInt(5), JobFixture.rolling(2), release);
        return random.nextInt(4) == 0 ? JobFixture.job("j", web) : JobFixture.job("j", web, api);
    }

    private static void disturb(JobWorld world, SplittableRandom random) {
        world.nowMs += random.nextInt(400_000);
        int kind = random.nextInt(12);
        List<Allocation> live = world.live();
        Allocation allocation = live.isEmpty() ? null : live.get(random.nextInt(live.size()));
        if (kind == 0) {
            world.submit(randomJob(random));
        } else if (kind == 1) {
            DeploymentStatus status = random.nextBoolean() ? DeploymentStatus.FAILED : DeploymentStatus.PAUSED;
            world.deployments.values().stream()
                    .filter(row -> !row.status().isTerminal())
                    .map(Deployment::id)
                    .toList()
                    .forEach(id -> world.setStatus(id, status));
        } else if (kind == 2) {
            world.promote();
        } else if (allocation != null) {
            disturb(world, allocation, kind);
        }
    }

    private static void disturb(JobWorld world, Allocation allocation, int kind) {
        switch (kind) {
            case 3 -> world.nodes.put(allocation.nodeId(), NodeStatus.DOWN);
            case 4 -> world.nodes.put(allocation.nodeId(), NodeStatus.DISCONNECTED);
            case 5 -> {
                world.nodes.put(allocation.nodeId(), NodeStatus.READY);
                world.report(
                        allocation, ClientStatus.RUNNING, allocation.status().health());
            }
            case 6 -> world.migrate(allocation);
            case 7 -> world.report(allocation, ClientStatus.FAILED, Health.UNHEALTHY);
            case 8 ->
                world.report(
                        allocation, ClientStatus.COMPLETE, allocation.status().health());
            default -> world.report(allocation, ClientStatus.RUNNING, Health.HEALTHY);
        }
    }

    private static void checkAnswer(JobWorld world, ReconcileResult result) {
        Set<AllocationId> stopped = new HashSet<>();
        for (Plan.Stop stop : result.stops()) {
            assertTrue(world.allocations.containsKey(stop.id()) && stopped.add(stop.id()), "stopped twice, or unknown");
        }
        for (Placement wanted : result.placements()) {
            assertTrue(wanted.version().spec().group(wanted.group()).isPresent());
            assertTrue(wanted.stop() == null || stopped.add(wanted.stop().id()), "stopped twice");
        }
        result.marks()
                .forEach(mark -> assertTrue(
                        result.stops().stream().noneMatch(stop -> stop.id().equals(mark.id()))));
        DeploymentContext deploymentContext =
                DeploymentContext.of(world.current(), List.copyOf(world.deployments.values()));
        if (deploymentContext.isFailed() || result.active() != null) {
            assertTrue(result.deployment().create().isEmpty(), "a deployment beside another");
        }
        result.desiredUpdates().forEach((name, tally) -> {
            TaskGroup group = world.current().spec().group(name).orElse(null);
            int canaryCount = group == null ? 0 : group.update().canary();
            checkTally(tally, countMax(world, name), canaryCount);
            long placedCount = result.placements().stream()
                    .filter(placement -> placement.group().equals(name))
                    .count();
            long movedCount = placedCount - tally.place() - tally.canary() - tally.destructive();
            assertTrue(movedCount >= 0 && movedCount <= tally.migrate(), "the tally differs from the placements");
        });
    }

    /** While canaries are being tried, the serving version, which may be any earlier one, keeps its count. */
    private static int countMax(JobWorld world, String name) {
        TaskGroup group = world.current().spec().group(name).orElse(null);
        if (group == null || group.count() == 0 || group.update().canary() == 0) {
            return group == null ? 0 : group.count();
        }
        return world.versions.values().stream()
                .mapToInt(version ->
                        version.spec().group(name).map(TaskGroup::count).orElse(0))
                .max()
                .orElse(0);
    }

    private static void checkTally(DesiredUpdates tally, int count, int canaryCount) {
        assertTrue(tally.place() <= count + canaryCount, "places more than are wanted");
        assertTrue(tally.canary() <= canaryCount, "more canaries than are wanted");
        assertTrue(tally.destructive() <= count, "updates more than are wanted");
    }
}
