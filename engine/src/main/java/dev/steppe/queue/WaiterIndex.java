package dev.steppe.queue;

import dev.steppe.claim.QueuePosition;
import dev.steppe.model.job.NamedAmounts;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The demands that still need grants, arranged so that finding the first one for a {@link Supply} does not depend on
 * their number. Owned by {@link JobQueue}.
 *
 * <p>Demands that have the same feasible nodes and the same accounts form a <em>lane</em>. Demands of a lane that are
 * also of the same size form a <em>shape</em>: if its first demand cannot use a node, none can, except for the holders
 * right behind it that have {@linkplain Waiter#hasTurn a turn}. A {@link SizeTree} holds the shapes of each lane.
 * Further trees hold the lanes, by the priority with which they may evict, since that decides how much room a node has:
 * once all lanes, and once those of each account.
 *
 * <p>A lane of which an account admits nothing is <em>parked</em>: searches skip it until that account grows. Otherwise
 * every node would visit each tenant that is at its quota.
 */
final class WaiterIndex {
    private final Forest all = new Forest();
    private final Map<Account, Forest> byAccount = new HashMap<>(); // look-up only, never iterated
    private final Map<LaneKey, Lane> lanes = new HashMap<>(); // look-up only, never iterated
    private final QueueParts parts;
    private long visitedCount;

    /**
     * What the demands of a lane have in common.
     *
     * @param partition the namespace if it has a share or a quota; else empty
     * @param amountNames the named amounts of a node that the demands need. A full fleet leaves small jobs waiting that
     *     need such an amount, and large jobs that need none; together they would seem to fit everywhere
     * @param isGang gangs of small members would make a lane of large jobs seem to fit everywhere
     * @param domainAttribute the attribute of the topology which the gangs require; else empty
     */
    record LaneKey(
            String partition,
            RequirementKey requirements,
            int coreCount,
            Set<String> amountNames,
            boolean isGang,
            String domainAttribute,
            ReclaimRule reclaim,
            List<Account> accounts) {}

    /** {@code distinction}: a value that differs between demands whose placement depends on more than their size. */
    record ShapeKey(Size need, @Nullable Object distinction) {}

    private static final class Lane {
        private final LaneKey key;
        private final Demand sample;
        private final SizeTree<Shape> tree = new SizeTree<>();
        private final Map<ShapeKey, Shape> shapes = new HashMap<>(); // iterated only if it has one
        private final List<Forest> forests = new ArrayList<>();
        private final List<SizeTree.Entry<Lane>> entries = new ArrayList<>(); // one for each forest
        private @Nullable Account parkedBy;
        /** The sum of its accounts' versions when they last admitted one of its demands. */
        private long admittedVersion = -1;

        Lane(Demand first) {
            key = first.lane;
            sample = first;
        }
    }

    private static final class Shape {
        private final TreeSet<Demand> demands = new TreeSet<>(Demand.ORDER);
        private SizeTree.@Nullable Entry<Shape> entry;
    }

    /** Trees of lanes, the highest priority first; none is empty. */
    private static final class Forest {
        private final NavigableMap<Integer, SizeTree<Lane>> trees = new TreeMap<>(Comparator.reverseOrder());
        private final Set<Lane> lanes = new LinkedHashSet<>();
        private final Set<Lane> parked = new LinkedHashSet<>();
    }

    WaiterIndex(QueueParts parts) {
        this.parts = parts;
    }

    /** Adds the demand; returns whether it is the first of its shape. */
    boolean add(Demand demand) {
        Lane lane = lanes.computeIfAbsent(demand.lane, _ -> laneOf(demand));
        Shape shape = lane.shapes.computeIfAbsent(demand.shape, _ -> new Shape());
        shape.demands.add(demand);
        boolean isFirst = shape.demands.lower(demand) == null;
        if (isFirst) {
            unpark(lane);
            update(lane, shape, demand.shape);
        }
        return isFirst;
    }

    private Lane laneOf(Demand first) {
        Lane lane = new Lane(first);
        lane.forests.add(all);
        for (Account account : first.lane.accounts()) {
            lane.forests.add(byAccount.computeIfAbsent(account, _ -> new Forest()));
        }
        lane.forests.forEach(forest -> forest.lanes.add(lane));
        return lane;
    }

    void remove(Demand demand) {
        Lane lane = Objects.requireNonNull(lanes.get(demand.lane));
        Shape shape = Objects.requireNonNull(lane.shapes.get(demand.shape));
        shape.demands.remove(demand);
        lane.admittedVersion = -1;
        update(lane, shape, demand.shape);
    }

    /** The account has grown. */
    void unpark(Account account) {
        Forest forest = byAccount.get(account);
        if (forest != null && !forest.parked.isEmpty()) {
            forest.parked.forEach(lane -> setParkedBy(lane, null));
            forest.parked.clear();
        }
    }

    private void unpark(Lane lane) {
        if (lane.parkedBy != null) {
            Objects.requireNonNull(byAccount.get(lane.parkedBy)).parked.remove(lane);
            setParkedBy(lane, null);
        }
    }

    private static void setParkedBy(Lane lane, @Nullable Account account) {
        lane.parkedBy = account;
        for (int i = 0; i < lane.entries.size(); i++) {
            treeOf(lane, i).setParked(lane.entries.get(i), account != null);
        }
    }

    private static SizeTree<Lane> treeOf(Lane lane, int forestNumber) {
        return Objects.requireNonNull(
                lane.forests.get(forestNumber).trees.get(lane.key.reclaim().priority()));
    }

    /** The account has refused some demands of the lane. */
    private void parkIfRefused(Lane lane, Account account, long nowMs) {
        Forest forest = Objects.requireNonNull(byAccount.get(account));
        long version = 0;
        for (Account each : lane.key.accounts()) {
            version += each.version();
        }
        if (lane.admittedVersion == version || lane.parkedBy != null) {
            return;
        }
        AdmissionSearch search = new AdmissionSearch(lane.key, account, nowMs);
        lane.tree.search(SizeTree.ANY_CLASS, search);
        if (search.hasFound) {
            lane.admittedVersion = version;
        } else {
            setParkedBy(lane, account);
            forest.parked.add(lane);
        }
    }

    /** Whether one account admits any demand of a lane, nodes aside. */
    private static final class AdmissionSearch implements SizeTree.Visitor<Shape> {
        private final LaneKey lane;
        private final Account account;
        private final long nowMs;
        private boolean hasFound;

        AdmissionSearch(LaneKey lane, Account account, long nowMs) {
            this.lane = lane;
            this.account = account;
            this.nowMs = nowMs;
        }

        @Override
        public boolean wants(QueuePosition position, Size least) {
            return !hasFound
                    && account.mayAdmit(lane.partition(), lane.reclaim().priority(), position, least, nowMs);
        }

        @Override
        public boolean visit(Shape shape) {
            Demand demand = shape.demands.first();
            do {
                hasFound = account.admits(demand, null, nowMs);
                demand = shape.demands.higher(demand);
            } while (!hasFound && demand != null && demand.waiter.hasTurn);
            return true;
        }
    }

    /** The first demand that has the shape of {@code sample}; null if there is none. */
    @Nullable
    Demand firstLike(Demand sample) {
        Lane lane = lanes.get(sample.lane);
        Shape shape = lane == null ? null : lane.shapes.get(sample.shape);
        return shape == null ? null : shape.demands.first();
    }

    /** Whether any demand needs the account. */
    boolean hasDemandOf(Account account) {
        Forest forest = byAccount.get(account);
        return forest != null && !forest.lanes.isEmpty();
    }

    /** The first demand that needs the account, parked or not, if all that do have one shape; otherwise null. */
    @Nullable
    Demand firstIfAlike(Account account) {
        Forest forest = byAccount.get(account);
        Lane lane = forest == null || forest.lanes.size() != 1
                ? null
                : forest.lanes.iterator().next();
        return lane == null || lane.shapes.size() != 1
                ? null
                : lane.shapes.values().iterator().next().demands.first();
    }

    /** False only if the node is not ready, or has too little room for every demand. */
    boolean mayUse(int ordinal) {
        for (Map.Entry<Integer, SizeTree<Lane>> tree : all.trees.entrySet()) {
            Size least = Objects.requireNonNull(tree.getValue().root()).least();
            if (parts.calendar().hasRoom(ordinal, tree.getKey(), least.amounts())) {
                return true;
            }
        }
        return false;
    }

    /** The first demand that the supply takes, by priority, then by share, then by position; null if there is none. */
    @Nullable
    Demand first(Supply supply, long nowMs) {
        return new Search(supply, null, null, nowMs).in(all);
    }

    /**
     * The first demand that the supply takes, among the demands of the account that are ahead of {@code rival}. A
     * {@code rival} of null means all demands of the account.
     */
    @Nullable
    Demand firstOf(Account account, @Nullable Demand rival, Supply supply, long nowMs) {
        Forest forest = byAccount.get(account);
        Demand first = forest == null ? rival : new Search(supply, account, rival, nowMs).in(forest);
        return Objects.equals(first, rival) ? null : first;
    }

    /** How many tree entries that fit all searches have considered: their cost, independent of the machine. */
    long visitedCount() {
        return visitedCount;
    }

    private void update(Lane lane, Shape shape, ShapeKey key) {
        if (shape.demands.isEmpty()) {
            lane.tree.remove(Objects.requireNonNull(shape.entry));
            lane.shapes.remove(key);
        } else if (shape.entry == null) {
            shape.entry = lane.tree.add(shape, key.need(), shape.demands.first().waiter.position);
        } else {
            lane.tree.move(shape.entry, shape.demands.first().waiter.position);
        }
        update(lane);
    }

    private void update(Lane lane) {
        SizeTree.Entry<Shape> root = lane.tree.root();
        if (root == null) {
            takeOut(lane);
            unpark(lane);
            lanes.remove(lane.key);
            lane.forests.forEach(forest -> forest.lanes.remove(lane));
            return;
        }
        // A lane that replaces allocations may fit where nothing is free.
        Size least = lane.key.reclaim().replaced() == null ? root.least() : Size.NONE;
        int priority = lane.key.reclaim().priority();
        if (lane.entries.isEmpty() || !lane.entries.get(0).least().equals(least)) {
            takeOut(lane);
            for (Forest forest : lane.forests) {
                SizeTree<Lane> tree = forest.trees.computeIfAbsent(priority, _ -> new SizeTree<>());
                lane.entries.add(tree.add(lane, least, root.first()));
            }
            setParkedBy(lane, lane.parkedBy);
        } else if (!lane.entries.get(0).first().equals(root.first())) {
            for (int i = 0; i < lane.entries.size(); i++) {
                treeOf(lane, i).move(lane.entries.get(i), root.first());
            }
        }
    }

    private static void takeOut(Lane lane) {
        int priority = lane.key.reclaim().priority();
        for (int i = 0; i < lane.entries.size(); i++) {
            SizeTree<Lane> tree = treeOf(lane, i);
            tree.remove(lane.entries.get(i));
            if (tree.root() == null) {
                lane.forests.get(i).trees.remove(priority);
            }
        }
        lane.entries.clear();
    }

    /** One search over lanes and their shapes. */
    private final class Search implements SizeTree.Visitor<Lane> {
        private final Supply supply;
        private final @Nullable Account account;
        private final long nowMs;
        private final @Nullable Shares shares = parts.shares();
        private ReclaimRule reclaim = ReclaimRule.NONE; // of the tree
        private NamedAmounts admittedLimits = NamedAmounts.NONE; // in the tree
        private final Map<Lane, Account> refused = new LinkedHashMap<>();
        private @Nullable Demand best;

        Search(Supply supply, @Nullable Account account, @Nullable Demand best, long nowMs) {
            this.supply = supply;
            this.account = account;
            this.best = best;
            this.nowMs = nowMs;
        }

        @Nullable
        Demand in(Forest forest) {
            for (Map.Entry<Integer, SizeTree<Lane>> tree : forest.trees.entrySet()) {
                reclaim = new ReclaimRule(tree.getKey(), null);
                admittedLimits = NamedAmounts.NONE;
                supply.narrow(
                        tree.getKey(),
                        Objects.requireNonNull(tree.getValue().root()).least());
                tree.getValue().search(supply.nodeClass(), this);
            }
            refused.forEach((lane, refuser) -> parkIfRefused(lane, refuser, nowMs));
            return best;
        }

        /** {@code byShare}: negative if the namespace has its turn before that of the best demand. */
        private boolean beatsBest(QueuePosition position, int byShare) {
            if (best == null) {
                return true;
            }
            QueuePosition other = best.waiter.position;
            return (byShare == 0 || position.priority() != other.priority()) ? position.isBefore(other) : byShare < 0;
        }

        @Override
        public boolean wants(QueuePosition position, Size least) {
            boolean isWanted = beatsBest(position, shares == null ? 0 : -1)
                    && (account == null || account.mayAdmit(null, reclaim.priority(), position, least, nowMs))
                    && supply.mayTake(reclaim, null, position, least)
                    && mayLimitsAdmit(position, least);
            visitedCount += isWanted ? 1 : 0;
            return isWanted;
        }

        /**
         * Whether the limits that all lanes of a subtree need may have room. Once these limits have admitted one
         * subtree, the lanes decide.
         */
        private boolean mayLimitsAdmit(QueuePosition position, Size least) {
            if (least.limits().isEmpty() || least.limits().equals(admittedLimits)) {
                return true;
            }
            for (int i = 0; account == null && i < least.limits().size(); i++) {
                Account limit = parts.accounts().limit(least.limits().nameAt(i));
                if (!limit.mayAdmit(null, reclaim.priority(), position, least, nowMs)) {
                    return false;
                }
            }
            admittedLimits = least.limits();
            return true;
        }

        @Override
        public boolean visit(Lane lane) {
            SizeTree.Entry<Shape> root = Objects.requireNonNull(lane.tree.root());
            int byShare = compareShareWithBest(lane);
            if (!beatsBest(root.first(), byShare)) {
                return true;
            }
            Supply.Suitability suitability = supply.suitabilityFor(lane.sample, root.first(), root.least());
            if (suitability == Supply.Suitability.MAYBE) {
                ShapeSearch shapes = new ShapeSearch(lane.key, byShare);
                lane.tree.search(SizeTree.ANY_CLASS, shapes);
                if (shapes.refuser != null) {
                    refused.put(lane, shapes.refuser);
                }
            }
            return suitability != Supply.Suitability.NEVER;
        }

        /** Compares the shares of the lane and of the best demand, on the nodes that both can use. */
        private int compareShareWithBest(Lane lane) {
            if (shares == null || best == null) {
                return 0;
            }
            return shares.common(shares.arenaOf(lane.sample, parts.reader()), shares.arenaOf(best, parts.reader()))
                    .compare(lane.key.partition(), best.lane.partition());
        }

        private final class ShapeSearch implements SizeTree.Visitor<Shape> {
            private final LaneKey lane;
            private int byShare;
            private @Nullable Account refuser;

            ShapeSearch(LaneKey lane, int byShare) {
                this.lane = lane;
                this.byShare = byShare;
            }

            @Override
            public boolean wants(QueuePosition position, Size least) {
                // One node is asked before the accounts, and many nodes after them: the cheaper question first.
                boolean isWanted = beatsBest(position, byShare)
                        && (account == null || mayAccountsAdmit(position, least))
                        && supply.mayTake(lane.reclaim(), lane.partition(), position, least)
                        && (account != null || mayAccountsAdmit(position, least));
                visitedCount += isWanted ? 1 : 0;
                return isWanted;
            }

            private boolean mayAccountsAdmit(QueuePosition position, Size least) {
                List<Account> accounts = lane.accounts();
                for (int i = 0; lane.reclaim().replaced() == null && i < accounts.size(); i++) {
                    if (!accounts.get(i).mayAdmit(lane.partition(), reclaim.priority(), position, least, nowMs)) {
                        refuser = (refuser == null || i == 0) ? accounts.get(i) : refuser;
                        return false;
                    }
                }
                return true;
            }

            @Override
            public boolean visit(Shape shape) {
                Demand demand = shape.demands.first();
                while (!supply.takes(demand)) {
                    demand = shares == null ? null : shape.demands.higher(demand);
                    if (demand == null || !demand.waiter.hasTurn || !beatsBest(demand.waiter.position, byShare)) {
                        return true;
                    }
                }
                best = demand;
                byShare = 0;
                return true;
            }
        }
    }
}
