package dev.steppe.rank.preempt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.effort.Effort;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.config.SchedulerConfig.Algorithm;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment;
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
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import dev.steppe.state.proposal.PlanPlacements;
import dev.steppe.state.proposal.ProposedState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares the loss of the chosen victims with that of all possible victims on every node of random full fleets. */
final class PreemptionPropertyTest {
    private static final int FLEETS = Effort.times(100);
    private static final int CORES = 4;
    private static final int CORE_MHZ = 100;
    private static final JobKey REQUESTER = JobKey.of("asker");

    /** The highest priority of some victims, their number, and the resources that they hold. */
    private record Loss(int priority, int count, long amount) {
        static final Comparator<Loss> ORDER = Comparator.comparingInt(Loss::priority)
                .thenComparingInt(Loss::count)
                .thenComparingLong(Loss::amount);
    }

    @ParameterizedTest
    @EnumSource(Algorithm.class)
    @Tag("effort")
    void causesTheLeastLossOfTheFleet(Algorithm algorithm) {
        int evictingCount = 0;
        for (int seed = 0; seed < FLEETS; seed++) {
            evictingCount += new Fleet(seed, algorithm).placeSome();
        }
        assertTrue(evictingCount > FLEETS, "too few preemptions: " + evictingCount);
    }

    @Test
    @Tag("effort")
    void causesTheLeastLossWithWhatAnEarlierPlanHasLearnedOfTheNodes() {
        int evictingCount = 0;
        for (int seed = 0; seed < FLEETS; seed++) {
            Fleet fleet = new Fleet(seed, Algorithm.BINPACK);
            fleet.placeSome();
            fleet.discardPlan();
            evictingCount += fleet.placeSome();
        }
        assertTrue(evictingCount > FLEETS, "too few preemptions: " + evictingCount);
    }

    @Test
    void doesNotPreemptImportantAllocationsForAMegabyte() {
        Fleet fleet = new Fleet(Algorithm.BINPACK);
        fleet.node("a", new Resources(1_000, 1_000, 1_000), 0, 0, 0);
        fleet.node("b", new Resources(1_000, 1_000, 1_000), 0, 0, 0);
        fleet.live("a", new Resources(1_000, 501, 0), 89, Held.NONE);
        Allocation cheap = fleet.live("b", new Resources(1_000, 500, 0), 1, Held.NONE);
        PlacementChoice placementChoice =
                fleet.choose(Neighbourhood.group(new Resources(1_000, 100, 0), 0, List.of(), List.of()), 100);
        assertNotNull(placementChoice);
        assertEquals(List.of(cheap), placementChoice.victims());
    }

    /** A few nodes and their allocations. */
    private static final class Fleet {
        private final Random random;
        private final String name;
        private final SchedulerConfig config;
        private final StateStore store = new StateStore();
        private final Map<JobKey, Integer> priorities = new HashMap<>();
        private final PlacementSearch search = new PlacementSearch(
                Shard.WHOLE, Neighbourhood.READING, new PreemptionSearch(Neighbourhood.READING), List.of());
        private @Nullable ProposedState proposal;
        private int sequence;

        Fleet(Algorithm algorithm) {
            this(0, algorithm, 0);
        }

        Fleet(int seed, Algorithm algorithm) {
            this(seed, algorithm, 2 + new Random(seed).nextInt(6));
        }

        private Fleet(int seed, Algorithm algorithm, int nodeCount) {
            random = new Random(seed);
            name = algorithm + " seed " + seed;
            config = new SchedulerConfig(algorithm, SchedulerConfig.DEFAULT.preemption(), false, false, false);
            for (int i = 0; i < nodeCount; i++) {
                int allocationsMax = random.nextInt(5) == 0 ? 1 + random.nextInt(4) : 0;
                node(
                        "n" + i,
                        new Resources(600 + random.nextInt(5) * 100, 1_000, 1_000),
                        random.nextInt(4),
                        random.nextInt(3),
                        allocationsMax);
                fill("n" + i, allocationsMax == 0 ? 6 : allocationsMax);
            }
        }

        void node(String id, Resources capacity, int gpuCount, int fpgaCount, int allocationsMax) {
            Equipment equipment =
                    Neighbourhood.node(capacity, CORES, gpuCount, fpgaCount).equipment();
            equipment = new Equipment(
                    equipment.drivers(),
                    new Equipment.Cores(equipment.cores().ids(), CORE_MHZ),
                    equipment.devices(),
                    equipment.networks(),
                    equipment.ports(),
                    equipment.volumes(),
                    equipment.plugins(),
                    allocationsMax);
            Node node = new Node(id, id, "dc1", "", new TreeMap<>(), new TreeMap<>(), capacity, "default", equipment);
            store.tx().putNode(node, NodeStatus.READY, 1);
        }

        /** Adds up to {@code most} allocations that do not conflict with each other. */
        private void fill(String nodeId, int most) {
            Node node = store.tx().node(nodeId).node();
            int cpuMhz = node.capacity().cpuMhz();
            int memoryMb = node.capacity().memoryMb();
            int core = 0;
            List<Held.Device> devices = new ArrayList<>();
            for (DeviceGroup group : node.equipment().devices()) {
                for (DeviceGroup.Instance instance : group.instances()) {
                    boolean isShared = random.nextInt(4) == 0;
                    for (int i = 0; i < (isShared ? 2 : 1); i++) {
                        devices.add(new Held.Device("t", group.id(), List.of(instance.id()), isShared ? 500 : 0));
                    }
                }
            }
            for (int i = 0; i < most; i++) {
                List<Integer> cores = random.nextInt(3) == 0 && core < CORES ? List.of(core++) : List.of();
                int wantedMhz = cores.size() * CORE_MHZ + random.nextInt(4) * 100;
                Resources amount = new Resources(
                        Math.min(cpuMhz, wantedMhz), Math.min(memoryMb, random.nextInt(4) * 100), random.nextInt(150));
                cpuMhz -= amount.cpuMhz();
                memoryMb -= amount.memoryMb();
                List<Held.Device> own = new ArrayList<>();
                while (!devices.isEmpty() && random.nextInt(2) == 0) {
                    own.add(devices.remove(random.nextInt(devices.size())));
                }
                List<Held.Port> ports =
                        random.nextInt(4) == 0 ? List.of(new Held.Port("p", 80 + i % 3, 0, "", true)) : List.of();
                live(nodeId, amount, 1 + random.nextInt(99), new Held(ports, cores, own, 0));
            }
        }

        Allocation live(String nodeId, Resources amount, int priority, Held held) {
            sequence++;
            JobKey job = random.nextInt(12) == 0 ? REQUESTER : JobKey.of("job" + sequence);
            priorities.put(job, priority);
            store.tx().putJob(version(job, priority, Neighbourhood.group(amount, 0, List.of(), List.of())));
            Allocation allocation = allocation(AllocationId.of(1, sequence, 0), job, nodeId, amount, held);
            store.tx().putAllocation(allocation);
            return allocation;
        }

        private static JobVersion version(JobKey key, int priority, TaskGroup group) {
            Job job = Job.of(key.id(), group).withKey(key).withPriority(priority);
            return new JobVersion(job, 0, 0, 1, false, false, 0, new JobVersion.Indexes(1, 1, 1, 0));
        }

        private Allocation allocation(AllocationId id, JobKey job, String nodeId, Resources amount, Held held) {
            return new Allocation(
                    id,
                    new Allocation.Slot(job, "g", sequence),
                    nodeId,
                    new Allocation.Origin(1, 0, 0),
                    amount,
                    null,
                    0,
                    Allocation.Status.PENDING,
                    1,
                    1,
                    held,
                    History.NONE);
        }

        void discardPlan() {
            proposal = new ProposedState(store.view());
            search.show(proposal);
        }

        private ProposedState proposal() {
            ProposedState now = proposal;
            if (now == null) {
                now = new ProposedState(store.commit(1, 1));
                search.show(now);
                proposal = now;
            }
            return now;
        }

        @Nullable
        PlacementChoice choose(TaskGroup group, int priority) {
            proposal();
            return search.choose(request(group, priority), (ordinal, nodeClass) -> true);
        }

        private Wish request(TaskGroup group, int priority) {
            JobVersion requester = version(REQUESTER, priority, group);
            return new Wish(requester, group, 0, config, Wish.Where.ANYWHERE, true);
        }

        /** Places a few allocations of one group; returns how many of them required preemption. */
        int placeSome() {
            int priority = 40 + random.nextInt(60);
            TaskGroup group = randomGroup();
            int evictingCount = 0;
            for (int i = 0; i < 3; i++) {
                List<List<Allocation>> least = leastLosses(group, priority);
                PlacementChoice placementChoice = choose(group, priority);
                if (placementChoice == null) {
                    assertEquals(List.of(), least, name + ": preemption would have helped " + group);
                    return evictingCount;
                }
                if (!placementChoice.victims().isEmpty()) {
                    evictingCount++;
                    check(placementChoice, least, group, priority);
                }
                placementChoice.victims().forEach(search::stop);
                sequence++;
                Allocation placed = allocation(
                        proposal().nextId(),
                        REQUESTER,
                        placementChoice.node().node().id(),
                        placementChoice.resources(),
                        placementChoice.held());
                search.place(
                        PlanPlacements.of(
                                placed,
                                placementChoice.nodeOrdinal(),
                                proposal().view()),
                        0);
            }
            return evictingCount;
        }

        private void check(
                PlacementChoice placementChoice, List<List<Allocation>> least, TaskGroup group, int priority) {
            int ordinal = placementChoice.node().ordinal();
            assertTrue(
                    new BruteForceFit(placementChoice.node().node(), without(ordinal, placementChoice.victims()))
                            .has(group),
                    name + ": not enough for " + group);
            assertTrue(!least.isEmpty(), name + ": preemption does not help");
            assertEquals(loss(least.get(0)), loss(placementChoice.victims()), name + ": " + group);
            int best = Integer.MIN_VALUE;
            StateView view = proposal().view();
            for (List<Allocation> victims : least) {
                int other = view.node(victims.get(0).nodeId()).ordinal();
                best = Math.max(
                        best, search.scores(request(group, priority), other).get("normalized-score"));
            }
            assertEquals(best, placementChoice.score(), name + ": an equal loss on a better node");
        }

        /** All sets of victims with the least loss of the fleet; empty if preemption does not help. */
        private List<List<Allocation>> leastLosses(TaskGroup group, int priority) {
            List<List<Allocation>> least = new ArrayList<>();
            for (int ordinal = 0; ordinal < proposal().view().nodes().nodeCount(); ordinal++) {
                List<Allocation> candidates = proposal().liveOn(ordinal).stream()
                        .filter(allocation ->
                                !allocation.slot().job().equals(REQUESTER) && priority - priorityOf(allocation) >= 10)
                        .toList();
                for (int set = 1; set < 1 << candidates.size(); set++) {
                    List<Allocation> gone = new ArrayList<>();
                    for (int i = 0; i < candidates.size(); i++) {
                        if ((set >> i & 1) == 1) {
                            gone.add(candidates.get(i));
                        }
                    }
                    int order = least.isEmpty() ? -1 : Loss.ORDER.compare(loss(gone), loss(least.get(0)));
                    Node node = proposal().view().nodeAt(ordinal).node();
                    if (order <= 0 && new BruteForceFit(node, without(ordinal, gone)).has(group)) {
                        if (order < 0) {
                            least.clear();
                        }
                        least.add(gone);
                    }
                }
            }
            return least;
        }

        private List<Allocation> without(int ordinal, List<Allocation> gone) {
            List<Allocation> staying = new ArrayList<>(proposal().liveOn(ordinal));
            staying.removeAll(gone);
            return staying;
        }

        private int priorityOf(Allocation allocation) {
            return priorities.get(allocation.slot().job());
        }

        private Loss loss(List<Allocation> victims) {
            int highest = 0;
            long amount = 0;
            for (Allocation allocation : victims) {
                highest = Math.max(highest, priorityOf(allocation));
                amount +=
                        allocation.resources().cpuMhz() + allocation.resources().memoryMb();
                for (Held.Device device : allocation.held().devices()) {
                    amount += device.thousandths() == 0 ? 256_000 : 256L * device.thousandths();
                }
            }
            return new Loss(highest, victims.size(), amount);
        }

        private TaskGroup randomGroup() {
            List<DeviceAsk> devices = new ArrayList<>();
            for (int i = random.nextInt(5) - 2; i > 0; i--) {
                boolean isShare = random.nextInt(4) == 0;
                String kind = List.of("v/t", "v/t/gpu", "v/t/fpga").get(random.nextInt(3));
                int count = isShare ? 0 : 1 + random.nextInt(2);
                devices.add(new DeviceAsk(kind, count, isShare ? 400 : 0, List.of(), List.of()));
            }
            List<NetworkAsk.Port> ports = random.nextInt(3) == 0
                    ? List.of(new NetworkAsk.Port("http", 80 + random.nextInt(3), 0, "", false))
                    : List.of();
            return Neighbourhood.group(
                    new Resources(100 + random.nextInt(6) * 100, 50 + random.nextInt(6) * 100, random.nextInt(300)),
                    random.nextInt(3) == 0 ? 1 + random.nextInt(2) : 0,
                    devices,
                    ports);
        }
    }
}
