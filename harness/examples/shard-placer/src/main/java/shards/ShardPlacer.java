package shards;

import dev.steppe.api.Planning;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.config.SchedulerConfig.Algorithm;
import dev.steppe.model.job.*;
import dev.steppe.model.node.*;
import dev.steppe.model.placement.*;
import java.io.IOException;
import java.nio.file.*;
import java.util.*;
import java.util.function.ToLongFunction;
import java.util.stream.*;

/** Places the replicas of a database, whose own store says where they are: here, a file with a line for each. */
public final class ShardPlacer {
    private static final int SHARDS = 90;
    private static final int REPLICAS = 3;
    private static final int RACKS = 3;

    private final Path store;

    private record Replica(int shard, int number, String node) {
        static Replica of(Allocation.Slot slot, String node) {
            return new Replica(Integer.parseInt(slot.job().id().substring("shard-".length())), slot.ordinal(), node);
        }
    }

    private ShardPlacer(Path store) {
        this.store = store;
    }

    public static void main(String[] arguments) throws IOException {
        Path directory = Files.createDirectories(Path.of(arguments[0]));
        ShardPlacer byCount = new ShardPlacer(directory.resolve("by-count"));
        byCount.create(nodes(9));
        ShardPlacer byDisk = new ShardPlacer(Files.copy(byCount.store, directory.resolve("by-disk")));

        int moveCount = byCount.rebalance(nodes(12), RebalanceGoal.even());
        LongSummaryStatistics counts = byCount.load(nodes(12), replica -> 1);
        System.out.println(moveCount + " moves: " + counts.getMin() + " to " + counts.getMax() + " replicas on a node");

        moveCount = byDisk.rebalance(nodes(12), RebalanceGoal.even("disk"));
        LongSummaryStatistics disk = byDisk.load(nodes(12), replica -> sizeMb(replica.shard()));
        double deviation = Math.max(disk.getMax() / disk.getAverage() - 1, 1 - disk.getMin() / disk.getAverage());
        System.out.println(moveCount + " moves: disk within " + (int) Math.ceil(100 * deviation) + " % of the mean");
    }

    private static List<Node> nodes(int count) {
        Resources machine = Resources.cores(32).memoryGib(256).diskGib(4_000);
        return IntStream.range(0, count)
                .mapToObj(number -> Node.of("db" + number, "dc1", machine).withMeta("rack", rackOf("db" + number)))
                .toList();
    }

    private static String rackOf(String node) {
        return "r" + Integer.parseInt(node.substring("db".length())) % RACKS;
    }

    /** Most shards are small, and a few have 200 GB. */
    private static int sizeMb(int shard) {
        return 5_000 + (int) (195_000 * Math.pow(new SplittableRandom(shard).nextDouble(), 3));
    }

    private static Job job(int shard) {
        Task replica = Task.of("store", Resources.cores(0.5).memoryGib(4));
        return Job.of("shard-" + shard, TaskGroup.of("replica", REPLICAS, replica)
                .withScoredDisk(sizeMb(shard))
                .withConstraints(List.of(new Constraint("${meta.rack}", "distinct_property", "1"))));
    }

    private void create(List<Node> nodes) throws IOException {
        List<Job> jobs = IntStream.range(0, SHARDS).mapToObj(ShardPlacer::job).toList();
        PlannedWork work = Planning.builder(nodes).algorithm(Algorithm.SPREAD).build().place(jobs);
        if (!work.isComplete()) {
            throw new IllegalStateException("no room: " + work.failures());
        }
        write(work.assignments().stream().map(each -> Replica.of(each.slot(), each.nodeId())).toList());
    }

    /** Stores each move when it is made, so a placer that was interrupted only has to plan again. */
    private int rebalance(List<Node> nodes, RebalanceGoal goal) throws IOException {
        List<Replica> replicas = read();
        List<Assignment> running = replicas.stream()
                .map(replica -> Assignment.of(job(replica.shard()), "replica", replica.number(), replica.node()))
                .toList();
        MovePlan plan = Planning.of(nodes, running).rebalance(goal, 70);
        for (Move move : plan.moves()) {
            int position = replicas.indexOf(Replica.of(move.slot(), move.fromNodeId()));
            replicas.set(position, Replica.of(move.slot(), move.toNodeId())); // A database copies the data first.
            write(replicas);
        }
        return plan.moves().size();
    }

    private LongSummaryStatistics load(List<Node> nodes, ToLongFunction<Replica> size) throws IOException {
        var byNode = read().stream().collect(Collectors.groupingBy(Replica::node, Collectors.summingLong(size)));
        return nodes.stream().mapToLong(node -> byNode.getOrDefault(node.id(), 0L)).summaryStatistics();
    }

    private List<Replica> read() throws IOException {
        return Files.readAllLines(store).stream()
                .map(line -> line.split(" "))
                .map(words -> new Replica(Integer.parseInt(words[0]), Integer.parseInt(words[1]), words[2]))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    /** Refuses a state in which a replica is missing, or two of a shard share a rack. */
    private void write(List<Replica> replicas) throws IOException {
        if (replicas.stream().map(each -> each.shard() + rackOf(each.node())).distinct().count() != SHARDS * REPLICAS) {
            throw new IllegalStateException("a shard is not in " + REPLICAS + " racks");
        }
        List<String> lines = replicas.stream().map(each -> each.shard() + " " + each.number() + " " + each.node()).toList();
        Files.move(Files.write(Path.of(store + ".new"), lines), store, StandardCopyOption.ATOMIC_MOVE);
    }
}
