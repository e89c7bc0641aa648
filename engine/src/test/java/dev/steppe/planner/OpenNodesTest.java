package dev.steppe.planner;

import static dev.steppe.planner.PlannerFixture.node;
import static dev.steppe.planner.PlannerFixture.service;
import static dev.steppe.planner.SteppedFleet.group;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.steppe.command.Command;
import dev.steppe.feasible.FeasibilityMemo;
import dev.steppe.feasible.GroupFeasibility;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.placement.History;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The nodes on which a waiting job may still have something to do. */
final class OpenNodesTest {
    private static final Job AGENT = service("agent", 2, 1).withType(JobType.SYSTEM);

    private final PlannerFixture region = new PlannerFixture();
    private final UnsettledNodes.Cache cache = new UnsettledNodes.Cache();

    private String open(Job job) {
        JobVersion version = region.version(job);
        TaskGroup group = version.spec().groups().get(0);
        GroupFeasibility feasibility =
                new FeasibilityMemo(1, region.planner.checks()).of(version, group, region.view());
        return Shortfall.openNodes(version, group, feasibility, cache, region.view())
                .toString();
    }

    private @Nullable List<String> toReconcile(Job job) {
        JobVersion version = region.version(job);
        ChangedNodes followed = cache.of(job.key()).toReconcile(version, region.view());
        assertEquals(new UnsettledNodes.Cache().of(job.key()).toReconcile(version, region.view()), followed);
        return followed == null
                ? null
                : followed.nodes().stream().map(row -> row.node().id()).toList();
    }

    private Allocation firstOn(String nodeId, Job job) {
        return region.live(job).stream()
                .filter(row -> row.nodeId().equals(nodeId))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void everyNodeIsOpenToAServiceUnlessItIsPinned() {
        region.nodes(8, 8, 8);
        Job job = service("web", 1, 1);
        region.run(job);
        assertEquals("{0, 1, 2}", open(job));

        region.world.submit(job.withConstraints(List.of(new Constraint("${node.unique.id}", "=", "n1"))));
        assertEquals("{1}", open(job));
    }

    @ParameterizedTest
    @CsvSource({"SYSTEM, '{1, 2, 3}'", "SYSBATCH, '{1, 3}'"})
    void aNodeIsOpenUntilItRunsOrHasRunAllOfTheGroup(JobType type, String open) {
        region.nodes(8, 1, 8, 8);
        Job job = AGENT.withType(type);
        region.run(job);
        region.report(firstOn("n2", job), ClientStatus.COMPLETE);
        region.report(firstOn("n3", job), ClientStatus.FAILED);
        assertEquals(open, open(job));

        region.world.submit(job.withPriority(60));
        assertEquals("{0, 1, 2, 3}", open(job));
    }

    @Test
    void otherJobsAndGroupsStandInForNothing() {
        region.nodes(5);
        region.run(service("other", 2, 1));
        Job job = Job.of("agent", group("first", 2, 1), group("g", 3, 1)).withType(JobType.SYSTEM);
        region.run(job);

        assertEquals(
                2, Shortfall.missingCountOn(0, region.version(job), job.groups().get(1), region.view()));
        assertEquals("{}", open(job));
    }

    @Test
    void aNodeIsUnsettledByEveryChangeOfItOrItsAllocations() {
        region.nodes(8, 8, 8, 8, 8, 8);
        region.run(service("other", 6, 1));
        region.run(AGENT);
        assertEquals(List.of("n0"), toReconcile(AGENT));

        region.migrate(firstOn("n0", AGENT));
        assertEquals(List.of("n0", "n1"), toReconcile(AGENT));

        region.world.nodes(node("n2", 9));
        assertEquals(List.of("n0", "n1", "n2"), toReconcile(AGENT));

        region.world.status(NodeStatus.DISCONNECTED, "n4");
        assertEquals(List.of("n0", "n1", "n2", "n4"), toReconcile(AGENT));

        region.report(firstOn("n5", AGENT), ClientStatus.FAILED);
        assertEquals(List.of("n0", "n1", "n2", "n4", "n5"), toReconcile(AGENT));

        region.world.status(NodeStatus.DOWN, "n1", "n3");
        assertNull(toReconcile(AGENT), "no node is settled");
    }

    @Test
    void theRowsToReconcileAreThoseOfUnsettledAndRemovedNodes() {
        region.nodes(8, 8, 8, 8);
        region.run(service("other", 1, 1));
        region.run(AGENT);
        assertEquals(List.of("n0"), toReconcile(AGENT));
        region.report(firstOn("n1", AGENT), ClientStatus.FAILED);
        region.report(firstOn("n2", AGENT), ClientStatus.FAILED);
        region.answer(region.world.submit(AGENT));
        region.world.heal(AGENT.key());
        region.report(firstOn("n1", AGENT), ClientStatus.FAILED);
        region.world.status(NodeStatus.DOWN, "n3");
        region.answer(region.world.requestEvaluation(AGENT.key()));
        region.write(new Command.PurgeNode("n3"));

        assertEquals(List.of("n0", "n1"), toReconcile(AGENT));
        assertEquals(
                region.view().allocationsOfJob(AGENT.key()).stream()
                        .filter(row -> !row.nodeId().equals("n2"))
                        .toList(),
                cache.of(AGENT.key())
                        .toReconcile(region.version(AGENT), region.view())
                        .allocations());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOutdatedAllocationNeedsTheWholeJobUntilItIsReplaced(boolean hasEnded) {
        region.nodes(8, 2);
        region.run(AGENT);
        Job next = service("agent", 2, 3).withType(JobType.SYSTEM);
        region.run(next);
        if (hasEnded) {
            region.report(firstOn("n1", AGENT), ClientStatus.FAILED);
            region.report(firstOn("n1", AGENT), ClientStatus.FAILED);
        }
        assertNull(toReconcile(next));

        region.world.nodes(node("n1", 8));
        region.run(next);
        assertEquals(List.of("n0"), toReconcile(next));
    }

    @Test
    void aNodeStaysUnsettledAfterItsAllocationHasReconnected() {
        region.nodes(8, 8, 8);
        region.run(AGENT);
        Allocation marked = firstOn("n1", AGENT);
        Allocation back = firstOn("n2", AGENT);
        History forced = History.NONE.withTransition(new History.Transition(false, false, true, false));
        History reconnected = History.NONE.withStates(List.of(new History.ServerState(ClientStatus.RUNNING, 1)), 0);
        StateView view = region.viewWith(tx -> {
            tx.putAllocation(marked.toBuilder().history(forced).build());
            tx.putAllocation(back.toBuilder().history(reconnected).build());
        });

        assertEquals(
                List.of(view.node("n0"), view.node("n2")),
                cache.of(AGENT.key()).toReconcile(region.version(AGENT), view).nodes());
    }

    /** Ten nodes allow nine changes. */
    @ParameterizedTest
    @CsvSource({"9, 9", "10, 20"})
    void readsTheWholeJobAgainOnlyAfterManyChanges(int changeCount, int readCount) {
        region.nodes(8, 8, 8, 8, 8, 8, 8, 8, 8, 8);
        List<Allocation> running = region.run(AGENT);
        toReconcile(AGENT);
        long before = cache.of(AGENT.key()).readCount();
        History.Transition force = new History.Transition(false, false, true, false);
        region.write(new Command.MarkAllocations(
                running.stream().limit(changeCount).map(Allocation::id).toList(), force, Trigger.ALLOC_STOP));
        toReconcile(AGENT);

        assertEquals(readCount, cache.of(AGENT.key()).readCount() - before);
    }

    @Test
    void theCacheForgetsAllJobsWhenItHasTooMany() {
        UnsettledNodes first = cache.of(JobKey.of("first"));
        IntStream.range(1, 256).forEach(number -> cache.of(JobKey.of("job" + number)));
        assertSame(first, cache.of(JobKey.of("first")));

        cache.of(JobKey.of("one-more"));
        assertNotSame(first, cache.of(JobKey.of("first")));
    }
}
