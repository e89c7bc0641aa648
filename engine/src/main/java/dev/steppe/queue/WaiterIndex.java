package dev.steppe.queue;

import dev.steppe.feasible.FeasibilityMemo;
import dev.steppe.feasible.GroupFeasibility;
import dev.steppe.model.job.Resources;
import dev.steppe.planner.QueuePosition;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The demands that still need grants, arranged so that finding the first one for a node does not depend on their
 * number. Owned by {@link JobQueue}.
 *
 * <p>Demands that the same nodes are feasible for form a <em>lane</em>. Demands of a lane that are also of the same
 * size form a <em>shape</em>: if its first demand cannot use a node, none can. A {@link SizeTree} holds the shapes of
 * each lane, and another one the lanes of each <em>partition</em>, which is a namespace that has a share or a quota, or
 * else all other namespaces.
 */
final class WaiterIndex {
    private final TreeMap<String, SizeTree<Lane>> partitions = new TreeMap<>();
    private final Map<LaneKey, Lane> lanes = new HashMap<>(); // look-up only, never iterated
    private long visitedCount;

    /** {@code requirements}: null for demands that any node may help. */
    record LaneKey(
            String partition,
            FeasibilityMemo.@Nullable Requirements requirements,
            int coreCount,
            ReclaimRule reclaim) {}

    /** {@code distinction}: a value that differs between demands whose placement depends on more than their size. */
    record ShapeKey(Size amounts, @Nullable Object distinction) {}

    private static final class Lane {
        private final LaneKey key;
        private final Demand.@Nullable Needs sample;
        private final SizeTree<Shape> tree = new SizeTree<>();
        private final Map<ShapeKey, Shape> shapes = new HashMap<>(); // look-up only, never iterated
        private SizeTree.@Nullable Entry<Lane> entry;

        Lane(Demand first) {
            key = first.lane;
            sample = first.needs;
        }
    }

    private static final class Shape {
        private final TreeSet<Demand> demands = new TreeSet<>(Demand.ORDER);
        private SizeTree.@Nullable Entry<Shape> entry;
    }

    /** Adds the demand; returns whether it is the first of its shape. */
    boolean add(Demand demand) {
        Lane lane = lanes.computeIfAbsent(demand.lane, unused -> new Lane(demand));
        Shape shape = lane.shapes.computeIfAbsent(demand.shape, unused -> new Shape());
        shape.demands.add(demand);
        boolean isFirst = shape.demands.lower(demand) == null;
        if (isFirst) {
            update(lane, shape, demand.shape);
        }
        return isFirst;
    }

    void remove(Demand demand) {
        Lane lane = Objects.requireNonNull(lanes.get(demand.lane));
        Shape shape = Objects.requireNonNull(lane.shapes.get(demand.shape));
        shape.demands.remove(demand);
        update(lane, shape, demand.shape);
    }

    /** The first demand that has the shape of {@code sample}; null if there is none. */
    @Nullable
    Demand firstLike(Demand sample) {
        Lane lane = lanes.get(sample.lane);
        Shape shape = lane == null ? null : lane.shapes.get(sample.shape);
        return shape == null ? null : shape.demands.first();
    }

    /** The partitions that have demands, by name. */
    Set<String> partitions() {
        return partitions.keySet();
    }

    /** The first demand of the partition that the offer can take; null if there is none. */
    @Nullable
    Demand first(String partition, NodeOffering offering) {
        Search search = new Search(partition, offering);
        Objects.requireNonNull(partitions.get(partition))
                .search(offering.room(ReclaimRule.NONE).size(), offering.nodeClass(), search);
        return search.best;
    }

    /** Whether its quota has room for a demand of the partition that is ahead of {@code limit}, nodes aside. */
    boolean hasAdmitted(String partition, QueuePosition limit, QuotaHeadroom quotas) {
        Predicate<SizeTree.Entry<?>> isAhead = entry -> entry.first().isBefore(limit);
        Predicate<Lane> test = lane -> SizeTree.hasAny(
                lane.tree.root(),
                isAhead.and(all -> quotas.isUnclaimed(partition, lane.key.reclaim(), all.first(), all.least())),
                shape -> quotas.admits(shape.demands.first(), null));
        return SizeTree.hasAny(Objects.requireNonNull(partitions.get(partition)).root(), isAhead, test);
    }

    /** How many tree entries all searches have considered: their cost, independent of the machine. */
    long visitedCount() {
        return visitedCount;
    }

    private void update(Lane lane, Shape shape, ShapeKey key) {
        if (shape.demands.isEmpty()) {
            lane.tree.remove(Objects.requireNonNull(shape.entry));
            lane.shapes.remove(key);
        } else if (shape.entry == null) {
            shape.entry = lane.tree.add(shape, key.amounts(), shape.demands.first().waiter.position);
        } else {
            lane.tree.move(shape.entry, shape.demands.first().waiter.position);
        }
        update(lane);
    }

    private void update(Lane lane) {
        SizeTree<Lane> partition = partitions.computeIfAbsent(lane.key.partition(), unused -> new SizeTree<>());
        SizeTree.Entry<Shape> all = lane.tree.root();
        SizeTree.Entry<Lane> entry = lane.entry;
        if (all == null) {
            partition.remove(Objects.requireNonNull(entry));
            lanes.remove(lane.key);
            if (partition.root() == null) {
                partitions.remove(lane.key.partition());
            }
            return;
        }
        // A lane that reclaims may fit on a node that has nothing free.
        Size least = lane.key.reclaim().isNone()
                ? all.least()
                : Size.of(Resources.NONE, all.least().runMs());
        if (entry != null && entry.least().equals(least)) {
            partition.move(entry, all.first());
            return;
        }
        if (entry != null) {
            partition.remove(entry);
        }
        lane.entry = partition.add(lane, least, all.first());
    }

    /** One search over lanes and their shapes. */
    private final class Search implements SizeTree.Visitor<Lane> {
        private final String partition;
        private final NodeOffering offering;
        private @Nullable Demand best;

        Search(String partition, NodeOffering offering) {
            this.partition = partition;
            this.offering = offering;
        }

        @Override
        public boolean wants(QueuePosition position, Size amounts) {
            return wants(ReclaimRule.NONE, position, amounts);
        }

        private boolean wants(ReclaimRule reclaim, QueuePosition position, Size amounts) {
            visitedCount++;
            return (best == null || position.isBefore(best.waiter.position))
                    && offering.isUnreserved(partition, reclaim, position, amounts);
        }

        @Override
        public boolean visit(Lane lane) {
            ReclaimRule reclaim = lane.key.reclaim();
            Demand.Needs sample = lane.sample;
            if (sample != null) {
                GroupFeasibility feasibility = offering.feasibility(sample);
                if (!feasibility.meetsRequirements(offering.ordinal())) {
                    return feasibility.nextClass(offering.nodeClass()) == offering.nodeClass();
                }
                SizeTree.Entry<Shape> all = Objects.requireNonNull(lane.tree.root());
                long runMs = all.least().runMs();
                if (!offering.room(reclaim).hasParts(sample)
                        || !offering.spare(partition, reclaim, all.first(), runMs)
                                .coversPartsOf(sample.amounts())) {
                    return true;
                }
            }
            lane.tree.search(offering.room(reclaim).size(), offering.nodeClass(), new ShapeSearch(reclaim));
            return true;
        }

        private final class ShapeSearch implements SizeTree.Visitor<Shape> {
            private final ReclaimRule reclaim;

            ShapeSearch(ReclaimRule reclaim) {
                this.reclaim = reclaim;
            }

            @Override
            public boolean wants(QueuePosition position, Size amounts) {
                return Search.this.wants(reclaim, position, amounts);
            }

            @Override
            public boolean visit(Shape shape) {
                Demand first = shape.demands.first();
                if (offering.accepts(first)) {
                    best = first;
                }
                return true;
            }
        }
    }
}
