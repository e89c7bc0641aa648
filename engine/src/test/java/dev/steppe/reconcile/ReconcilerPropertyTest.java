package dev.steppe.reconcile;

import static net.jqwik.api.Arbitraries.frequencyOf;
import static net.jqwik.api.Arbitraries.integers;
import static net.jqwik.api.Arbitraries.just;
import static net.jqwik.api.Arbitraries.of;
import static net.jqwik.api.Combinators.combine;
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
import dev.steppe.reconcile.ReconcileResult.Placement;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.PropertyDefaults;
import net.jqwik.api.Provide;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tuple;
import net.jqwik.api.state.Action;
import net.jqwik.api.state.ActionChain;
import net.jqwik.api.state.ActionChainArbitrary;
import net.jqwik.api.state.Transformer;

/**
 * Case G103, on random job histories: new versions, canaries, nodes that go down, disconnect or drain, failures,
 * completions, health reports, failed deployments, and placements without a node.
 */
@PropertyDefaults(shrinking = ShrinkingMode.FULL)
final class ReconcilerPropertyTest {
    /** What happens before a reconciliation. */
    private enum Event {
        HEALTHY,
        SUBMIT,
        FAIL_DEPLOYMENTS,
        PAUSE_DEPLOYMENTS,
        PROMOTE,
        NODE_DOWN,
        NODE_DISCONNECTS,
        NODE_RETURNS,
        MIGRATE,
        FAILED,
        COMPLETE
    }

    /** A version of the job; it has no group {@code api} if that count is negative. */
    private record Release(
            String name, int webCount, int maxParallel, int canaryCount, Disconnect disconnect, int apiCount) {
        Job job(JobType type) {
            TaskGroup web = JobFixture.group("web", webCount, JobFixture.rolling(maxParallel), name);
            web = web.withUpdate(web.update().withCanary(canaryCount, false));
            web = web.with(web.preferences(), GroupPolicies.OF_SERVICE.withDisconnect(disconnect), web.needs());
            Job job = apiCount < 0
                    ? JobFixture.job("j", web)
                    : JobFixture.job("j", web, JobFixture.group("api", apiCount, JobFixture.rolling(2), name));
            return job.withType(type);
        }
    }

    /**
     * An event and the reconciliation after it.
     *
     * @param target the number of a live allocation, counted round
     * @param release is submitted by {@link Event#SUBMIT}, and in the first round
     * @param unplaced the numbers of the placements that find no node
     */
    private record Round(int afterSeconds, Event event, int target, Release release, Set<Integer> unplaced) {}

    @Provide
    static Arbitrary<Release> releases() {
        Arbitrary<Disconnect> disconnects = combine(of(0L, 600_000L), of(true, true, false), of(Disconnect.Keep.class))
                .as((lostAfterMs, replaces, keep) -> new Disconnect(lostAfterMs, 0, replaces, keep));
        Arbitrary<Integer> few = integers().between(0, 3);
        return combine(of("r0", "r1", "r2"), integers().between(0, 8), few, few, disconnects, of(-1, -1, 0, 1, 2, 3, 4))
                .as(Release::new);
    }

    /** Histories of a job of this type, in which {@code check} sees each result before it is applied. */
    private static ActionChainArbitrary<JobWorld> histories(
            JobType type, int length, BiConsumer<JobWorld, ReconcileResult> check) {
        Arbitrary<Event> events = frequencyOf(Tuple.of(5, of(Event.class)), Tuple.of(1, just(Event.HEALTHY)));
        Arbitrary<Set<Integer>> unplaced = frequencyOf(
                Tuple.of(1, just(Set.of())),
                Tuple.of(1, integers().between(0, 11).set().ofMaxSize(9)));
        Arbitrary<Transformer<JobWorld>> rounds = combine(
                        of(0, 1, 20, 60, 130, 200, 300, 400), events, integers().between(0, 15), releases(), unplaced)
                .as(Round::new)
                .map(round -> Transformer.mutate(round.toString(), world -> play(world, round, type, check)));
        return ActionChain.startWith(JobWorld::new)
                .withAction((Action.Independent<JobWorld>) () -> rounds)
                .withMaxTransformations(length);
    }

    @Provide
    static Arbitrary<ActionChain<JobWorld>> checkedHistories() {
        return histories(JobType.SERVICE, 40, (world, result) -> {
            assertEquals(result, world.reconcile(), "a pure function");
            checkAnswer(world, result);
        });
    }

    @Provide
    static Arbitrary<ActionChain<JobWorld>> shortHistories() {
        return histories(JobType.SERVICE, 12, (world, result) -> {});
    }

    @Provide
    static Arbitrary<ActionChain<JobWorld>> comparedHistories() {
        BiConsumer<JobWorld, ReconcileResult> check =
                (world, result) -> assertEquals(world.reconcile(ReconcilerPropertyTest::withHistory), result);
        return Arbitraries.oneOf(histories(JobType.SERVICE, 30, check), histories(JobType.BATCH, 30, check));
    }

    @Property(tries = 300, seed = "20261218")
    void keepsItsInvariants(@ForAll("checkedHistories") ActionChain<JobWorld> history) {
        JobWorld world = history.run();
        world.stopJob();
        ReconcileResult result = world.reconcile();
        assertTrue(result.placements().isEmpty() && result.deployment().create().isEmpty());
        world.apply(result, wanted -> true);
        assertEquals(List.of(), world.live());
    }

    @Property(tries = 200, seed = "20261218")
    void convergesToTheCurrentVersion(
            @ForAll("shortHistories") ActionChain<JobWorld> history, @ForAll("releases") Release release) {
        JobWorld world = history.run().submit(release.job(JobType.SERVICE));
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
    void decidesTheSameFromColumnsAsFromRecords(@ForAll("comparedHistories") ActionChain<JobWorld> history) {
        JobWorld world = history.run();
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

    private static void play(JobWorld world, Round round, JobType type, BiConsumer<JobWorld, ReconcileResult> check) {
        world.nowMs += 1_000L * round.afterSeconds();
        switch (world.versions.isEmpty() ? Event.SUBMIT : round.event()) {
            case SUBMIT -> world.submit(round.release().job(type));
            case FAIL_DEPLOYMENTS -> setOpenDeployments(world, DeploymentStatus.FAILED);
            case PAUSE_DEPLOYMENTS -> setOpenDeployments(world, DeploymentStatus.PAUSED);
            case PROMOTE -> world.promote();
            default -> {
                List<Allocation> live = world.live();
                if (!live.isEmpty()) {
                    disturb(world, live.get(round.target() % live.size()), round.event());
                }
            }
        }
        ReconcileResult result = world.reconcile();
        check.accept(world, result);
        world.apply(
                result, wanted -> !round.unplaced().contains(result.placements().indexOf(wanted)));
    }

    private static void setOpenDeployments(JobWorld world, DeploymentStatus status) {
        world.deployments.values().stream()
                .filter(row -> !row.status().isTerminal())
                .map(Deployment::id)
                .toList()
                .forEach(id -> world.setStatus(id, status));
    }

    private static void disturb(JobWorld world, Allocation allocation, Event event) {
        Health health = allocation.status().health();
        switch (event) {
            case NODE_DOWN -> world.nodes.put(allocation.nodeId(), NodeStatus.DOWN);
            case NODE_DISCONNECTS -> world.nodes.put(allocation.nodeId(), NodeStatus.DISCONNECTED);
            case NODE_RETURNS -> {
                world.nodes.put(allocation.nodeId(), NodeStatus.READY);
                world.report(allocation, ClientStatus.RUNNING, health);
            }
            case MIGRATE -> world.migrate(allocation);
            case FAILED -> world.report(allocation, ClientStatus.FAILED, Health.UNHEALTHY);
            case COMPLETE -> world.report(allocation, ClientStatus.COMPLETE, health);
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
                DeploymentContext.of(world.current(), null, List.copyOf(world.deployments.values()), rule -> true);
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
            long movedCount = placedCount
                    - tally.getOrDefault(Change.PLACE, 0)
                    - tally.getOrDefault(Change.CANARY, 0)
                    - tally.getOrDefault(Change.DESTRUCTIVE_UPDATE, 0);
            assertTrue(
                    movedCount >= 0 && movedCount <= tally.getOrDefault(Change.MIGRATE, 0),
                    "the tally differs from the placements");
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

    private static void checkTally(Map<Change, Integer> tally, int count, int canaryCount) {
        assertTrue(tally.getOrDefault(Change.PLACE, 0) <= count + canaryCount, "places more than are wanted");
        assertTrue(tally.getOrDefault(Change.CANARY, 0) <= canaryCount, "more canaries than are wanted");
        assertTrue(tally.getOrDefault(Change.DESTRUCTIVE_UPDATE, 0) <= count, "updates more than are wanted");
    }
}
