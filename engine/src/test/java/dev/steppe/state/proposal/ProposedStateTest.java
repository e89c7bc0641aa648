package dev.steppe.state.proposal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.feasible.FeasibleWorld;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.Plan;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

final class ProposedStateTest {
    private static final int NODES = 4;
    private static final List<Job> JOBS = List.of(
            FeasibleWorld.job("a", List.of(), FeasibleWorld.group("web")),
            FeasibleWorld.job("b", List.of(), FeasibleWorld.group("web")));

    /** A proposal, and lists of records that are changed in the same way. */
    private static final class Model {
        private final SplittableRandom random;
        private final StateView view;
        private final ProposedState proposal;
        private final List<Allocation> stored = new ArrayList<>();
        private final List<Allocation> stopped = new ArrayList<>();
        private final List<Allocation> placed = new ArrayList<>();
        private final List<PlanPlacements> plans = new ArrayList<>();
        private final int[] trackedCounts = new int[NODES];
        private ProposedState.Tracker tracker;
        private long sequence;

        Model(long seed) {
            random = new SplittableRandom(seed);
            FeasibleWorld world = new FeasibleWorld();
            for (int node = 0; node < NODES; node++) {
                world.with(FeasibleWorld.node("n" + node, Map.of()));
            }
            JOBS.forEach(world::with);
            List<AllocationId> ids = new ArrayList<>();
            for (int i = 0; i < 6; i++) {
                ids.add(world.run(JOBS.get(i % 2), "web", i, "n" + random.nextInt(NODES)));
            }
            view = world.view();
            ids.forEach(id -> stored.add(view.allocation(id)));
            proposal = new ProposedState(view);
            JOBS.forEach(job -> plans.add(new PlanPlacements(view, 0, 1)));
            tracker = trackAnew();
        }

        void change() {
            int kind = random.nextInt(10);
            if (kind < 6) {
                place(random.nextInt(JOBS.size()), random.nextInt(NODES), kind == 0);
            } else if (kind == 6 && !placed.isEmpty()) {
                proposal.withdraw(placed.remove(random.nextInt(placed.size())).id());
            } else {
                Allocation allocation = stored.get(random.nextInt(stored.size()));
                if (stopped.remove(allocation)) {
                    proposal.keep(allocation);
                } else {
                    stopped.add(allocation);
                    proposal.stop(allocation.id());
                }
            }
        }

        private void place(int job, int node, boolean holdsCore) {
            PlanPlacements plan = plans.get(job);
            PlanPlacements.Kind kind = kindOf(JOBS.get(job));
            int ordinal = (int) ++sequence;
            Held.Port port = new Held.Port("http", ordinal, 0, "", false);
            Held held = holdsCore ? new Held(List.of(port), List.of(ordinal), List.of(), 0) : Held.NONE;
            Plan.Place place = new Plan.Place("web", ordinal, "n" + node, 1, 0, false, null, 7, held, false, false);
            int row = plan.count();
            plan.add(kind, node, ordinal, place.nodeId(), 1, 7).held(held);
            assertEquals(place, plan.places().get(row));
            proposal.place(plan, row);
            placed.add(new Allocation(
                    new AllocationId(Long.MAX_VALUE, sequence),
                    new Allocation.Slot(kind.job(), "web", ordinal),
                    place.nodeId(),
                    kind.origin(),
                    kind.resources(),
                    null,
                    7,
                    Allocation.Status.PENDING,
                    0,
                    0,
                    held,
                    History.NONE));
        }

        void checkNode(int node) {
            Predicate<Allocation> isThere = allocation -> allocation.nodeId().equals("n" + node);
            List<Allocation> live = live(isThere);
            assertEquals(live, proposal.liveOn(node));
            assertEquals(live.size(), proposal.liveCountOn(node));
            assertEquals(
                    placed.stream().anyMatch(isThere) || stopped.stream().anyMatch(isThere),
                    proposal.isChangedOn(node));
            assertEquals(
                    live.stream().flatMap(each -> each.held().cores().stream()).toList(),
                    proposal.heldOn(node).stream()
                            .map(held -> held.cores().get(0))
                            .toList());
            assertEquals(
                    live.stream().map(Allocation::resources).reduce(Resources.NONE, Resources::plus),
                    proposal.usedOn(node));
            int first = random.nextInt((int) sequence + 1);
            for (int port : List.of(first, first + 1, first + 2)) {
                assertEquals(
                        live.stream().anyMatch(each -> each.held().hasPort(port)), proposal.mayHoldPort(node, port));
            }
        }

        void checkFirstJob() {
            Job job = JOBS.get(0);
            Predicate<Allocation> isOfJob =
                    allocation -> allocation.slot().job().equals(job.key());
            assertEquals(live(isOfJob), proposal.liveOf(job.key()));
            assertEquals(stopped.stream().filter(isOfJob).count(), proposal.stoppedCount(job.key(), "web"));
            if (tracker.follows(proposal)) {
                tracker.visitChanges((group, origin, node, change) -> trackedCounts[node.ordinal()] += change);
            } else {
                tracker = trackAnew();
            }
            int[] counts = new int[NODES];
            live(isOfJob)
                    .forEach(allocation -> counts[view.node(allocation.nodeId()).ordinal()]++);
            assertEquals(Arrays.toString(counts), Arrays.toString(trackedCounts));
        }

        private ProposedState.Tracker trackAnew() {
            Arrays.fill(trackedCounts, 0);
            proposal.visitLive(
                    JOBS.get(0).key(), (group, origin, node, change) -> trackedCounts[node.ordinal()] += change);
            return proposal.track(JOBS.get(0).key());
        }

        private List<Allocation> live(Predicate<Allocation> isWanted) {
            List<Allocation> live = new ArrayList<>(stored);
            live.removeAll(stopped);
            live.addAll(placed);
            live.removeIf(isWanted.negate());
            return live;
        }
    }

    private static PlanPlacements.Kind kindOf(Job job) {
        return new PlanPlacements.Kind(job.key(), "web", new Allocation.Origin(1, 0, 0), new Resources(1, 2, 3));
    }

    @Property(tries = 100)
    void readsLikeListsOfRecordsWheneverItIsRead(@ForAll long seed) {
        Model model = new Model(seed);
        for (int step = 0; step < 60; step++) {
            model.change();
            if (model.random.nextInt(4) == 0) {
                model.checkNode(model.random.nextInt(NODES));
            }
            if (model.random.nextInt(4) == 0) {
                model.checkFirstJob();
            }
        }
    }

    @Test
    void keepsNoMoreRecordsThanItsLimit() {
        FeasibleWorld world = new FeasibleWorld();
        world.with(JOBS.get(0));
        for (int node = 0; node < 2; node++) {
            world.with(FeasibleWorld.node("n" + node, Map.of()));
            world.run(JOBS.get(0), "web", node, "n" + node);
        }
        StateView view = world.view();
        ProposedState proposal = new ProposedState(view, new RecordCache(1));

        assertSame(proposal.liveOn(0).get(0), proposal.liveOn(0).get(0));
        assertNotSame(proposal.liveOn(1).get(0), proposal.liveOn(1).get(0));
        assertEquals(view.liveAllocationsOn(1), proposal.liveOn(1));
    }

    @Test
    void placementsFollowTheirNodesWhenANodeIsRemoved() {
        StateStore store = new StateStore();
        for (int node = 0; node < NODES; node++) {
            store.tx().putNode(FeasibleWorld.node("n" + node, Map.of()), NodeStatus.READY, 1);
        }
        StateView before = store.commit(1, 1);
        PlanPlacements plan = new PlanPlacements(before, 0, 2);
        plan.add(kindOf(JOBS.get(0)), 0, 0, "n0", 1, 0);
        plan.add(kindOf(JOBS.get(0)), 3, 1, "n3", 1, 0);
        store.tx().removeNode(before.nodeAt(0));
        StateView after = store.commit(2, 2);

        plan.moveTo(after);

        assertEquals(PlanPlacements.NO_NODE, plan.nodeOrdinal(0));
        assertEquals("n3", after.nodeAt(plan.nodeOrdinal(1)).node().id());
    }

    @Test
    void findsAStoredPortBehindAFreeOne() {
        FeasibleWorld world = new FeasibleWorld();
        world.with(FeasibleWorld.node("n0", Map.of()));
        world.with(FeasibleWorld.node("n1", Map.of()));
        world.with(JOBS.get(0));
        AllocationId id = world.run(JOBS.get(0), "web", 0, "n0");
        Held held = new Held(List.of(new Held.Port("http", 81, 0, "", false)), List.of(), List.of(), 0);
        StateView before = world.view();
        StateStore store = StateStore.continuing(before);
        Allocation other = before.allocation(id).toBuilder().held(held).build();
        store.tx().putAllocation(other.under(new AllocationId(id.term(), id.sequence() + 1)));
        ProposedState proposal = new ProposedState(store.commit(before.index() + 1, before.logTimeMs()));

        assertFalse(proposal.mayHoldPort(0, 80));
        assertTrue(proposal.mayHoldPort(0, 81));
        assertFalse(proposal.mayHoldPort(1, 80));
        assertTrue(proposal.mayHoldPort(0, 81), "another node was asked");
    }
}
