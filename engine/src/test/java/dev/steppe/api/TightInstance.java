package dev.steppe.api;

import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Assignment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** A few nodes and jobs with mixed rules that nearly fill them, and exhaustive searches by rules of its own. */
final class TightInstance {
    static final int NO_NODE = -1;

    private static final int ITEMS_MAX = 12;
    private static final GroupNeeds PORT = new GroupNeeds(
            new NetworkAsk("", List.of(new NetworkAsk.Port("p", 80, 0, "", false))), List.of(), false, false);

    final List<Node> nodes = new ArrayList<>();
    final List<Job> jobs = new ArrayList<>();
    /** By item. */
    final int[] nodeOf;

    private final SplittableRandom random;
    private final List<int[]> capacities = new ArrayList<>();
    private final List<Item> items = new ArrayList<>();

    private enum Rule {
        NONE,
        EVEN_NODES,
        OWN_HOST,
        OWN_ZONE,
        TWO_IN_A_ZONE,
        PORT
    }

    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Item(int job, int ordinal, int[] needs, Rule rule) {}

    /** {@code spareCount}: the jobs are to fit without so many of the nodes. */
    TightInstance(long seed, boolean hasSpreads, int spareCount) {
        random = new SplittableRandom(seed);
        int supply = 0;
        for (int number = 0, count = random.nextInt(3, 6); number < count; number++) {
            int[] capacity = random.ints(3, 8, 13).map(tenths -> 100 * tenths).toArray();
            capacities.add(capacity);
            supply += number < spareCount ? 0 : capacity[0];
            nodes.add(Node.of("n" + number, "dc1", new Resources(capacity[0], capacity[1], 100_000))
                    .withAmount("mbit", capacity[2])
                    .withMeta("zone", "z" + number % 3)
                    .withMeta("even", Boolean.toString(number % 2 == 0)));
        }
        int left = supply * random.nextInt(80, 99) / 100;
        while (left >= 100 && items.size() < ITEMS_MAX) {
            left -= addJob(left, hasSpreads && random.nextBoolean());
        }
        nodeOf = new int[items.size()];
        Arrays.fill(nodeOf, NO_NODE);
    }

    private int addJob(int cpuMax, boolean hasSpread) {
        int[] needs = {
            Math.min(cpuMax, random.nextInt(150, 650)),
            random.nextInt(100, 600),
            random.nextInt(2) * random.nextInt(600)
        };
        int count = Math.min(random.nextInt(1, 4), Math.min(cpuMax / needs[0], ITEMS_MAX - items.size()));
        Rule rule = Rule.values()[Math.max(0, random.nextInt(-1, Rule.values().length))];
        TaskGroup group = TaskGroup.of(
                "g", count, Task.of("run", "exec", needs[0], needs[1]).withAmount("mbit", needs[2]));
        group = switch (rule) {
            case NONE -> group;
            case EVEN_NODES -> group.withConstraints(List.of(new Constraint("${meta.even}", "=", "true")));
            case OWN_HOST -> group.withConstraints(List.of(new Constraint("", "distinct_hosts", "true")));
            case OWN_ZONE -> group.withConstraints(List.of(new Constraint("${meta.zone}", "distinct_property", "1")));
            case TWO_IN_A_ZONE ->
                group.withConstraints(List.of(new Constraint("${meta.zone}", "distinct_property", "2")));
            case PORT -> group.withNeeds(PORT);
        };
        IntStream.range(0, count).forEach(ordinal -> items.add(new Item(jobs.size(), ordinal, needs, rule)));
        jobs.add(Job.of("j" + jobs.size(), hasSpread ? group.withSpread("${meta.zone}") : group));
        return count * needs[0];
    }

    /** Whether the item may go to the node, given where the others are. */
    boolean admits(int number, int node) {
        Item item = items.get(number);
        int[] load = item.needs.clone();
        int inZone = 0;
        for (int i = 0; i < nodeOf.length; i++) {
            Item other = items.get(i);
            if (i == number || nodeOf[i] == NO_NODE) {
                continue;
            }
            inZone += other.job == item.job && nodeOf[i] % 3 == node % 3 ? 1 : 0;
            if (nodeOf[i] == node) {
                Arrays.setAll(load, k -> load[k] + other.needs[k]);
                if (item.rule == other.rule
                        && (item.rule == Rule.PORT || (item.rule == Rule.OWN_HOST && other.job == item.job))) {
                    return false;
                }
            }
        }
        int[] capacity = capacities.get(node);
        return load[0] <= capacity[0]
                && load[1] <= capacity[1]
                && load[2] <= capacity[2]
                && (item.rule != Rule.EVEN_NODES || node % 2 == 0)
                && (item.rule != Rule.OWN_ZONE || inZone < 1)
                && (item.rule != Rule.TWO_IN_A_ZONE || inZone < 2);
    }

    /** Tries all arrangements, beginning at random, and keeps the first valid one. */
    boolean placesAll() {
        return placesFrom(0);
    }

    private boolean placesFrom(int item) {
        for (int i = 0, first = random.nextInt(nodes.size()); item < nodeOf.length && i < nodes.size(); i++) {
            int node = (first + i) % nodes.size();
            if (admits(item, node)) {
                nodeOf[item] = node;
                if (placesFrom(item + 1)) {
                    return true;
                }
                nodeOf[item] = NO_NODE;
            }
        }
        return item == nodeOf.length;
    }

    /** Tries all sequences of valid moves in which no item moves twice. Changes nothing. */
    boolean canEmptyFirstNode() {
        return empties(nodeOf.clone(), new HashSet<>());
    }

    private boolean empties(int[] homes, Set<String> seen) {
        if (Arrays.stream(nodeOf).noneMatch(node -> node == 0)) {
            return true;
        } else if (!seen.add(Arrays.toString(nodeOf))) {
            return false;
        }
        for (int item = 0; item < homes.length; item++) {
            for (int node = 1; nodeOf[item] == homes[item] && node < nodes.size(); node++) {
                if (node != homes[item] && admits(item, node)) {
                    nodeOf[item] = node;
                    boolean isEmptied = empties(homes, seen);
                    nodeOf[item] = homes[item];
                    if (isEmptied) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    List<Assignment> running() {
        return IntStream.range(0, nodeOf.length)
                .mapToObj(i -> Assignment.of(jobs.get(items.get(i).job), "g", items.get(i).ordinal, "n" + nodeOf[i]))
                .toList();
    }

    int itemOf(Allocation.Slot slot) {
        return IntStream.range(0, nodeOf.length)
                .filter(i -> slot.job().id().equals("j" + items.get(i).job) && slot.ordinal() == items.get(i).ordinal)
                .findFirst()
                .orElseThrow();
    }
}
