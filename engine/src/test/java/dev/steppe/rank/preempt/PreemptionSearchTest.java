package dev.steppe.rank.preempt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.condition.Preferences;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.History;
import dev.steppe.rank.PlacementChoice;
import dev.steppe.rank.PlacementSearch;
import dev.steppe.rank.Shard;
import dev.steppe.rank.Wish;
import dev.steppe.rank.score.GroupRequest;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import dev.steppe.state.proposal.ProposedState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Preemption through {@link dev.steppe.rank.PlacementSearch}, on real views. */
final class PreemptionSearchTest {
    private final StateStore store = new StateStore();
    private final PreemptionSearch victims = new PreemptionSearch(Neighbourhood.READING);
    private final PlacementSearch search = new PlacementSearch(Shard.WHOLE, Neighbourhood.READING, victims, List.of());
    private long sequence;

    private static JobVersion job(String id, int priority, Task task, NetworkAsk network) {
        TaskGroup group = TaskGroup.of("web", 1, task)
                .withUpdate(Update.DEFAULT)
                .withDiskMb(10)
                .with(Preferences.NONE, GroupPolicies.OF_SERVICE, new GroupNeeds(network, List.of(), false, false));
        Job spec = Job.of(id, group).withPriority(priority);
        return new JobVersion(spec, 0, 0, 1, false, false, 0, new JobVersion.Indexes(1, 1, 1, 0));
    }

    private static Task task(int cpuMhz) {
        return Task.of("t", "exec", cpuMhz, 64);
    }

    private void node(String id) {
        Node plain = Neighbourhood.node(new Resources(1_000, 1_000, 1_000), 0, 2, 0);
        Node node = new Node(
                id,
                id,
                "dc1",
                "",
                plain.attributes(),
                plain.meta(),
                plain.capacity(),
                plain.nodePool(),
                plain.equipment());
        store.tx().putNode(node, NodeStatus.READY, 1);
    }

    private Allocation lives(String job, String nodeId, int cpuMhz, Held held) {
        Allocation allocation = new Allocation(
                AllocationId.of(1, ++sequence, 0),
                new Allocation.Slot(JobKey.of(job), "web", (int) sequence),
                nodeId,
                new Allocation.Origin(1, 0, 0),
                new Resources(cpuMhz, 64, 10),
                null,
                0,
                Allocation.Status.PENDING,
                1,
                1,
                held,
                History.NONE);
        store.tx().putAllocation(allocation);
        return allocation;
    }

    private @Nullable PlacementChoice choose(JobVersion job, boolean mayPreempt) {
        Wish request =
                new Wish(job, job.spec().groups().get(0), 0, SchedulerConfig.DEFAULT, Wish.Where.ANYWHERE, mayPreempt);
        return search.choose(request, (ordinal, nodeClass) -> true);
    }

    @Test
    void preemptsLessImportantAllocationsIfAllowed() {
        node("n0");
        node("n1");
        store.tx().putJob(job("low", 50, task(500), NetworkAsk.NONE));
        store.tx().putJob(job("high", 95, task(500), NetworkAsk.NONE));
        lives("high", "n0", 900, Held.NONE);
        Allocation first = lives("low", "n1", 500, Held.NONE);
        Allocation second = lives("low", "n1", 500, Held.NONE);
        search.show(new ProposedState(store.commit(2, 2)));
        JobVersion requester = job("asker", 100, task(500), NetworkAsk.NONE);
        assertNull(choose(requester, false));
        PlacementChoice placementChoice = choose(requester, true);
        assertNotNull(placementChoice);
        assertEquals("n1", placementChoice.node().node().id());
        assertEquals(List.of(first), placementChoice.victims());

        search.stop(first);
        assertEquals(List.of(), choose(requester, false).victims(), "it fits after the preemption");
        assertEquals(
                List.of(second),
                choose(job("other", 100, task(600), NetworkAsk.NONE), true).victims());
    }

    @Test
    void preemptsTheHolderOfThePort() {
        node("n0");
        NetworkAsk http = new NetworkAsk("", List.of(new NetworkAsk.Port("http", 80, 0, "", false)));
        store.tx().putJob(job("low", 50, task(100), http));
        lives("low", "n0", 100, Held.NONE);
        Held port = new Held(List.of(new Held.Port("http", 80, 0, "", false)), List.of(), List.of(), 0);
        Allocation holder = lives("low", "n0", 100, port);
        search.show(new ProposedState(store.commit(2, 2)));
        PlacementChoice placementChoice = choose(job("asker", 60, task(100), http), true);
        assertNotNull(placementChoice);
        assertEquals(List.of(holder), placementChoice.victims());
        assertEquals(80, placementChoice.held().ports().get(0).number());
        assertNull(choose(job("asker", 59, task(100), http), true), "nine are not enough");
    }

    @Test
    void readsNoNodeWhosePrioritiesCannotWin() {
        assertEquals(new PreemptionSearchTest().readsOfAnEviction(10), readsOfAnEviction(1_000));
    }

    /** All nodes have victims, and one node gets a less important victim after the first search. */
    private long readsOfAnEviction(int nodeCount) {
        store.tx().putJob(job("low", 20, task(500), NetworkAsk.NONE));
        store.tx().putJob(job("middle", 50, task(500), NetworkAsk.NONE));
        for (int i = 0; i < nodeCount; i++) {
            node("n" + i);
            lives("middle", "n" + i, i == 7 ? 400 : 900, Held.NONE);
        }
        search.show(new ProposedState(store.commit(2, 2)));
        assertNotNull(choose(job("first", 100, task(800), NetworkAsk.NONE), true));
        Allocation cheapest = lives("low", "n7", 500, Held.NONE);
        search.show(new ProposedState(store.commit(3, 3)));
        long readBefore = victims.readCount();

        assertNull(choose(job("modest", 29, task(500), NetworkAsk.NONE), true));
        assertEquals(
                List.of(cheapest),
                choose(job("urgent", 100, task(500), NetworkAsk.NONE), true).victims());
        return victims.readCount() - readBefore;
    }

    @Test
    void readsFewOfTheNodesWhoseVictimsHaveOnePriority() {
        long reads = new PreemptionSearchTest().readsAmongEquals(100);
        assertEquals(reads, readsAmongEquals(1_000));
    }

    /** Node 7 has the smallest victim, and all others lose more. */
    private long readsAmongEquals(int nodeCount) {
        store.tx().putJob(job("low", 20, task(500), NetworkAsk.NONE));
        for (int i = 0; i < nodeCount; i++) {
            node("n" + i);
            lives("low", "n" + i, i == 7 ? 600 : 700 + i % 300, Held.NONE);
        }
        StateView view = store.commit(2, 2);
        search.show(new ProposedState(view));
        assertNotNull(choose(job("first", 100, task(800), NetworkAsk.NONE), true));

        PreemptionSearch nextVictims = victims.successor(Neighbourhood.READING, view);
        PlacementSearch next = search.successor(Neighbourhood.READING, nextVictims, view);
        next.show(new ProposedState(view));
        long readBefore = victims.readCount();
        JobVersion job = job("second", 90, task(500), NetworkAsk.NONE);
        Wish request = new Wish(job, job.spec().groups().get(0), 0, SchedulerConfig.DEFAULT, Wish.Where.ANYWHERE, true);
        assertEquals(7, next.choose(request, (ordinal, nodeClass) -> true).nodeOrdinal());
        return nextVictims.readCount() - readBefore;
    }

    @Test
    void boundsFewLossesAtTenTimesTheFleet() {
        long small = new PreemptionSearchTest().boundsAmongEquals(300);
        long large = boundsAmongEquals(3_000);
        assertTrue(small < 100 && large < 2.5 * small, small + ", then " + large);
    }

    /** The smallest victim is on the last node; one on the first node is almost as small. */
    private long boundsAmongEquals(int nodeCount) {
        store.tx().putJob(job("low", 20, task(500), NetworkAsk.NONE));
        for (int i = 0; i < nodeCount; i++) {
            node("n" + i);
            lives("low", "n" + i, i == nodeCount - 1 ? 600 : i == 0 ? 650 : 700 + i % 300, Held.NONE);
        }
        search.show(new ProposedState(store.commit(2, 2)));
        assertEquals(
                nodeCount - 1,
                choose(job("first", 100, task(500), NetworkAsk.NONE), true).nodeOrdinal());
        return victims.boundCount();
    }

    @Test
    void findsTheLeastLossInABlockWhoseBoundIsOutdated() {
        store.tx().putJob(job("low", 20, task(500), NetworkAsk.NONE));
        store.tx().putJob(job("top", 95, task(500), NetworkAsk.NONE));
        List<Allocation> top = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            node("n" + i);
            lives("low", "n" + i, i < 20 ? 800 : 300, Held.NONE);
            top.add(lives("top", "n" + i, i < 20 ? 200 : 700, Held.NONE));
        }
        JobVersion job = job("asker", 100, task(800), NetworkAsk.NONE);
        search.show(new ProposedState(store.commit(2, 2)));
        assertEquals(0, choose(job, true).nodeOrdinal());

        search.stop(top.get(290));
        assertEquals(290, choose(job, true).nodeOrdinal(), "changed by the plan");

        Allocation.Status complete = new Allocation.Status(
                Allocation.DesiredStatus.RUN, Allocation.ClientStatus.COMPLETE, Allocation.Health.UNKNOWN, "");
        store.tx().putAllocation(top.get(270).withStatus(complete, 3));
        search.show(new ProposedState(store.commit(3, 3)));
        assertEquals(270, choose(job, true).nodeOrdinal(), "changed in the view");
    }

    @Test
    void findsTheLeastLossOfTheFleetInViewAfterView() {
        SplittableRandom random = new SplittableRandom(72);
        List.of(20, 21, 50)
                .forEach(priority -> store.tx().putJob(job("p" + priority, priority, task(1), NetworkAsk.NONE)));
        IntStream.range(0, 36).forEach(number -> node("n" + number));
        List<Allocation> live = new ArrayList<>();
        for (int index = 2; index < 60; index++) {
            for (int node = 0; node < 36; node++) {
                while (store.tx().freeCpuMhz(node) >= 250) {
                    String owner = List.of("p20", "p20", "p21", "p50").get(random.nextInt(4));
                    live.add(lives(owner, "n" + node, 100 + random.nextInt(150), Held.NONE));
                }
            }
            ProposedState proposal = new ProposedState(store.commit(index, index));
            search.show(proposal);
            assertLeastLoss(job("asker", 60, task(250 + random.nextInt(600)), NetworkAsk.NONE), proposal);
            Allocation.Status complete = new Allocation.Status(
                    Allocation.DesiredStatus.RUN, Allocation.ClientStatus.COMPLETE, Allocation.Health.UNKNOWN, "");
            for (int i = 0; i < 15; i++) {
                store.tx()
                        .putAllocation(live.remove(random.nextInt(live.size())).withStatus(complete, index));
            }
        }
    }

    /** Searches the victims of every node, with a search that has seen no other view. */
    private void assertLeastLoss(JobVersion job, ProposedState proposal) {
        TaskGroup group = job.spec().groups().get(0);
        Wish request = new Wish(job, group, 0, SchedulerConfig.DEFAULT, Wish.Where.ANYWHERE, true);
        GroupRequest needs =
                new GroupRequest(group, GroupRequest.Rules.in(proposal.view(), false), Neighbourhood.READING);
        PreemptionSearch fresh = new PreemptionSearch(Neighbourhood.READING);
        long[] losses = IntStream.range(0, proposal.view().nodeCount())
                .mapToLong(node -> fresh.victims(request, needs, node, proposal).loss())
                .toArray();
        assertEquals(
                Arrays.stream(losses).min().orElseThrow(),
                losses[choose(job, true).nodeOrdinal()]);
        for (int node = 0; node < losses.length; node++) {
            assertTrue(victims.lossAtLeast(group.resources(), node, proposal) <= losses[node]);
        }
    }
}
