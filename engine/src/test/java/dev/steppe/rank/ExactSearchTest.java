package dev.steppe.rank;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.effort.ScaledTries;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.config.SchedulerConfig.Algorithm;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.TaskLife;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.History;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import dev.steppe.state.proposal.PlanPlacements;
import dev.steppe.state.proposal.ProposedState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/**
 * Groups with devices, cores, named amounts or a scored disk get through the index exactly what a scan gives them, view
 * after view.
 */
final class ExactSearchTest {
    private static final List<String> POOLS = List.of("default", "default", "default", "other");
    private static final List<Integer> CAPACITIES = List.of(4_097, 4_352, 4_352, 8_000, 30_000);

    private static final List<Long> IOPS = List.of(0L, 700L, 900L, 999_999_999_000L, 1_000_000_000_000L);

    @Property(tries = 40, seed = "20270101")
    @ScaledTries
    void choosesWhatAScanChooses(@ForAll long seed) {
        new RandomPlans(seed).play();
    }

    private static final class RandomPlans {
        private final SplittableRandom random;
        private final StateStore store = new StateStore();
        private final List<Allocation> live = new ArrayList<>();
        private final Shard shard;
        private final SchedulerConfig config;
        private PlacementSearch indexed;
        private long index = 1;
        private long sequence;

        RandomPlans(long seed) {
            random = new SplittableRandom(seed);
            shard = random.nextBoolean() ? Shard.WHOLE : new Shard(random.nextInt(3), 3);
            Algorithm algorithm = random.nextInt(3) == 0 ? Algorithm.SPREAD : Algorithm.BINPACK;
            config = new SchedulerConfig(algorithm, SchedulerConfig.DEFAULT.preemption(), false, false, false);
            indexed = searchFrom(random.nextBoolean() ? 0 : 16); // With 16, the nodes of a rack may be few.
        }

        private PlacementSearch searchFrom(int indexedFrom) {
            return new PlacementSearch(new NodeSearch(shard, indexedFrom), new PlainReading(), null, List.of());
        }

        void play() {
            int nodeCount = 5 + random.nextInt(40);
            IntStream.range(0, nodeCount).forEach(this::putNode);
            for (int round = 0; round < 15; round++) {
                StateView view = store.commit(index, index++);
                if (random.nextInt(5) == 0) {
                    indexed = indexed.successor(new PlainReading(), null, view);
                }
                List<Allocation> placed = plan(view);
                if (random.nextInt(4) > 0) {
                    placed.forEach(this::store);
                }
                if (!live.isEmpty()) {
                    end(live.remove(random.nextInt(live.size())));
                }
                putNode(random.nextInt(nodeCount + 3));
                NodeRow node = store.tx().nodeAt(random.nextInt(store.tx().nodeCount()));
                if (random.nextInt(5) == 0 && store.tx().liveCountOn(node.ordinal()) == 0 && view.nodeCount() > 2) {
                    store.tx().removeNode(node);
                }
            }
        }

        private List<Allocation> plan(StateView view) {
            PlacementSearch scan = searchFrom(Integer.MAX_VALUE);
            ProposedState proposal = new ProposedState(view);
            scan.show(new ProposedState(view));
            indexed.show(proposal);
            String pool = random.nextInt(4) == 0 ? Job.ALL_POOL : any(POOLS);
            Job job = Job.of("job" + random.nextInt(4), group()).withNodePool(pool);
            JobVersion version = RankWorld.versionOf(job);
            int refused = random.nextInt(7);
            NodeFilter filter = new NodeFilter() {
                @Override
                public boolean admits(int ordinal, int nodeClass) {
                    return ordinal % 7 != refused
                            && nextClass(nodeClass) == nodeClass
                            && List.of(Job.ALL_POOL, view.nodeAt(ordinal).node().nodePool())
                                    .contains(pool);
                }

                @Override
                public int nextClass(int nodeClass) {
                    return nodeClass % 7 == refused ? nodeClass + 1 : nodeClass;
                }
            };
            List<Allocation> placed = new ArrayList<>();
            List<Allocation> running = new ArrayList<>(live);
            for (int number = 0; number < 6; number++) {
                Set<String> penalised = random.nextInt(4) == 0 ? Set.of("n" + random.nextInt(10)) : Set.of();
                Wish request = new Wish(
                        version, job.groups().get(0), number, config, new Wish.Where("", "", penalised), false);
                PlacementChoice choice = scan.choose(request, filter);
                assertEquals(choice, indexed.choose(request, filter));
                if (choice != null) {
                    Allocation allocation = allocationOf(request, choice);
                    scan.place(PlanPlacements.of(allocation, choice.nodeOrdinal(), view), 0);
                    indexed.place(PlanPlacements.of(allocation, choice.nodeOrdinal(), view), 0);
                    placed.add(allocation);
                }
                if (number == 3 && !running.isEmpty() && random.nextInt(3) == 0) {
                    Allocation stopped = any(running);
                    scan.stop(stopped);
                    indexed.stop(stopped);
                    running.clear();
                }
            }
            return running.size() == live.size() ? placed : List.of(); // A plan with a stop is never committed.
        }

        private Allocation allocationOf(Wish request, PlacementChoice choice) {
            return new Allocation(
                    AllocationId.of(1, ++sequence, 0),
                    new Allocation.Slot(request.version().key(), "g", request.ordinal()),
                    choice.node().node().id(),
                    new Allocation.Origin(1, 0, 0),
                    choice.resources(),
                    null,
                    0,
                    Allocation.Status.PENDING,
                    index,
                    index,
                    choice.held(),
                    History.NONE);
        }

        private void store(Allocation allocation) {
            store.tx().putAllocation(allocation);
            live.add(allocation);
        }

        private void end(Allocation allocation) {
            Allocation.Status complete = new Allocation.Status(
                    Allocation.DesiredStatus.RUN, Allocation.ClientStatus.COMPLETE, Allocation.Health.UNKNOWN, "");
            store.tx().putAllocation(allocation.withStatus(complete, index));
        }

        private void putNode(int number) {
            List<DeviceGroup.Instance> instances = IntStream.range(0, random.nextInt(4))
                    .mapToObj(device -> new DeviceGroup.Instance("d" + device, random.nextInt(8) > 0))
                    .toList();
            DeviceGroup devices =
                    new DeviceGroup("acme", "gpu", any(List.of("old", "new")), instances, new TreeMap<>());
            int amount = any(CAPACITIES);
            Node node = Node.of(
                            "n" + number,
                            "dc" + random.nextInt(2),
                            new Resources(amount, amount, any(List.of(700, 9_000))))
                    .toBuilder()
                    .nodePool(any(POOLS))
                    .attributes(new TreeMap<>(Map.of("rack", "r" + random.nextInt(4))))
                    .equipment(Equipment.PLAIN.toBuilder()
                            .devices(instances.isEmpty() ? List.of() : List.of(devices))
                            .cores(new Equipment.Cores(List.of(0, 1, 2), any(List.of(300, 1_000))))
                            .build())
                    .build()
                    .withAmount("mbit", any(List.of(0, 100, 100, 1_000)))
                    .withAmount("iops", any(IOPS));
            store.tx().putNode(node, random.nextInt(8) == 0 ? NodeStatus.DOWN : NodeStatus.READY, index);
        }

        private TaskGroup group() {
            int kinds = 1 + random.nextInt(31); // bits: devices, cores, mbit, iops, scored disk
            int thousandths = any(List.of(0, 0, 300, 500));
            DeviceAsk gpus = new DeviceAsk(
                    "gpu",
                    thousandths == 0 ? 1 + random.nextInt(2) : 0,
                    thousandths,
                    List.of(),
                    random.nextInt(4) == 0
                            ? List.of(RankWorld.affinity("${device.model}", "new", any(List.of(40, -40))))
                            : List.of());
            int most = any(List.of(3, 100, 1_500));
            Task task = Task.of("t", "exec", 1 + random.nextInt(most), 1 + random.nextInt(most))
                    .with(
                            new TaskNeeds(kinds >> 1 & 1, 0, 0, (kinds & 1) == 0 ? List.of() : List.of(gpus)),
                            TaskLife.MAIN);
            task = (kinds & 4) == 0 ? task : task.withAmount("mbit", 10 + random.nextInt(60));
            task = (kinds & 8) == 0 ? task : task.withAmount("iops", 1 + random.nextInt(400));
            TaskGroup group = TaskGroup.of("g", any(List.of(1, 6, 6, 100)), task);
            group = kinds < 16 ? group : group.withScoredDisk(any(List.of(0, 100, 350)));
            group = random.nextInt(4) == 0 ? group.withSpread("${attr.rack}") : group;
            return random.nextInt(4) == 0
                    ? group.withAffinity(
                            RankWorld.affinity("${node.datacenter}", "dc1", 1).condition(), any(List.of(30, -70)))
                    : group;
        }

        private <T> T any(List<T> values) {
            return values.get(random.nextInt(values.size()));
        }
    }
}
