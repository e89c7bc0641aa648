package dev.steppe.queue;

import dev.steppe.claim.NodeAmounts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The namespaces that have waiters, and how the share of a candidate compares with theirs. Without weights there are no
 * rivals. Owned by {@link ReservationTracker}.
 */
final class Rivals {
    private final QueueParts parts;
    private final Map<String, Integer> waiterCounts = new TreeMap<>(); // by namespace
    /** By priority, how many waiters each namespace has. Look-up only. */
    private final Map<Integer, Map<String, Integer>> countsByPriority = new HashMap<>();

    private final Set<String> changed = new TreeSet<>();
    private final Set<String> arrived = new TreeSet<>();
    private final Map<Shares.Arena, Extremes> extremes = new HashMap<>(); // look-up only

    private Set<String> extending = Set.of();

    /** The two rivals with the smallest shares, and the two with the largest: one of each may be the candidate's. */
    private static final class Extremes {
        private final List<String> smallest = new ArrayList<>(3);
        private final List<String> largest = new ArrayList<>(3);
    }

    Rivals(QueueParts parts) {
        this.parts = parts;
    }

    boolean hasShares() {
        return parts.shares() != null;
    }

    /** Read-only. */
    Set<String> namespaces() {
        return waiterCounts.keySet();
    }

    /** Returns whether the candidate's namespace had no waiter before. */
    boolean add(Candidate candidate) {
        if (!hasShares()) {
            return false;
        }
        String namespace = candidate.namespace();
        countsByPriority
                .computeIfAbsent(candidate.waiter.position.priority(), _ -> new HashMap<>())
                .merge(namespace, 1, Integer::sum);
        boolean isNew = waiterCounts.merge(namespace, 1, Integer::sum) == 1;
        if (isNew) {
            arrived.add(namespace);
            onUse(namespace);
        }
        return isNew;
    }

    /** Returns whether the candidate's namespace has no waiter left. */
    boolean remove(Candidate candidate) {
        if (!hasShares()) {
            return false;
        }
        String namespace = candidate.namespace();
        decrement(Objects.requireNonNull(countsByPriority.get(candidate.waiter.position.priority())), namespace);
        boolean isGone = decrement(waiterCounts, namespace);
        if (isGone) {
            onUse(namespace);
        }
        return isGone;
    }

    /** Returns whether the count has reached 0. */
    private static boolean decrement(Map<String, Integer> counts, String namespace) {
        return counts.computeIfPresent(namespace, (_, count) -> count == 1 ? null : count - 1) == null;
    }

    /** Whether several namespaces have waiters of this priority. Shares decide only among equal priorities. */
    boolean competeAt(int priority) {
        return countsByPriority.getOrDefault(priority, Map.of()).size() > 1;
    }

    /**
     * The namespaces whose jobs may ask for a higher time limit. They need have no waiters, but a smaller share
     * reserves against them too. Returns whether the set has changed.
     */
    @SuppressWarnings("ReferenceEquality") // Each change makes a new set.
    boolean setExtending(Set<String> namespaces) {
        if (!hasShares() || namespaces == extending) {
            return false;
        }
        extending = namespaces;
        forgetExtremes();
        return true;
    }

    /** What the namespace uses has changed. */
    void onUse(String namespace) {
        if (hasShares()) {
            changed.add(namespace);
            forgetExtremes();
        }
    }

    /** Shares may have changed in other ways: by nodes, limits or time. */
    void forgetExtremes() {
        if (!extremes.isEmpty()) {
            extremes.clear();
        }
    }

    boolean hasChanges() {
        return !changed.isEmpty();
    }

    void clearChanges() {
        changed.clear();
        arrived.clear();
    }

    /** The arena in which the candidate competes. Requires weights. */
    Shares.Arena arenaOf(Candidate candidate) {
        return Objects.requireNonNull(parts.shares()).arenaOf(candidate.waiter.demands.get(0), parts.reader());
    }

    /** Whether a rival would still have the larger share if it lost {@code gain} to the candidate's namespace. */
    boolean isBelow(Candidate candidate, NodeAmounts gain) {
        return exceeds(candidate, true, gain.times(-1), gain);
    }

    /** Whether every rival would still have the larger share if it lost {@code gain} to the candidate's namespace. */
    boolean isSmallest(Candidate candidate, NodeAmounts gain) {
        return exceeds(candidate, false, gain.times(-1), gain);
    }

    /** Whether its share lets it reserve. A holder goes on until every rival is below it by one allocation. */
    boolean hasTurn(Candidate candidate, Booking booking) {
        NodeAmounts margin =
                booking.holdsAnything() ? candidate.waiter.demands.get(0).shareAmounts() : NodeAmounts.NONE;
        return exceeds(candidate, true, margin, NodeAmounts.NONE);
    }

    private boolean exceeds(Candidate candidate, boolean isLargest, NodeAmounts ofRival, NodeAmounts ofOwn) {
        if (!hasShares()) {
            return false;
        }
        Shares.Arena arena = arenaOf(candidate);
        Extremes known = extremes.computeIfAbsent(arena, this::extremesOf);
        for (String rival : isLargest ? known.largest : known.smallest) {
            if (!rival.equals(candidate.namespace())) {
                return arena.share(rival, ofRival) > arena.share(candidate.namespace(), ofOwn);
            }
        }
        return false;
    }

    private Extremes extremesOf(Shares.Arena arena) {
        Extremes found = new Extremes();
        for (String namespace : waiterCounts.keySet()) {
            keepIfExtreme(namespace, found.smallest, arena, 1);
            keepIfExtreme(namespace, found.largest, arena, -1);
        }
        for (String namespace : extending) {
            if (!waiterCounts.containsKey(namespace)) {
                keepIfExtreme(namespace, found.largest, arena, -1);
            }
        }
        return found;
    }

    private static void keepIfExtreme(String namespace, List<String> two, Shares.Arena arena, int sign) {
        long share = sign * arena.share(namespace);
        int place = two.size();
        while (place > 0 && share < sign * arena.share(two.get(place - 1))) {
            place--;
        }
        if (place < 2) {
            two.add(place, namespace);
            if (two.size() > 2) {
                two.remove(2);
            }
        }
    }

    /** The rivals whose turn comes no later than that of the candidate. Only with weights. */
    SortedSet<String> yieldsOf(Candidate candidate) {
        Shares.Arena arena = arenaOf(candidate);
        long own = arena.share(candidate.namespace());
        SortedSet<String> yields = new TreeSet<>();
        for (String rival : waiterCounts.keySet()) {
            if (arena.share(rival) <= own && !rival.equals(candidate.namespace())) {
                yields.add(rival);
            }
        }
        return yields;
    }

    /**
     * The rivals to which a holder yields after the latest changes; {@code before} itself if nothing differs. A rival
     * that it has held against gets its turn back only when it is below by a whole allocation, so that claims do not
     * flap. A holder without slots has no such margin, which it would lend to the other holders of its namespace.
     */
    SortedSet<String> yieldsAfterChanges(Candidate holder, SortedSet<String> before) {
        Shares.Arena arena = arenaOf(holder);
        String namespace = holder.namespace();
        long own = arena.share(namespace);
        boolean hasMargin = holder.booking.holdsAnything();
        TreeSet<String> after = null;
        for (Set<String> compared : changed.contains(namespace) ? List.of(changed, namespaces()) : List.of(changed)) {
            for (String rival : compared) {
                boolean hasYielded = before.contains(rival);
                boolean yields = !rival.equals(namespace)
                        && waiterCounts.containsKey(rival)
                        && arena.share(rival) <= own
                        && (hasYielded || !hasMargin || arrived.contains(rival) || regainsTurn(rival, holder, arena));
                if (yields != hasYielded) {
                    after = after == null ? new TreeSet<>(before) : after;
                    if (yields) {
                        after.add(rival);
                    } else {
                        after.remove(rival);
                    }
                }
            }
        }
        return after == null ? before : after;
    }

    /**
     * Between two namespaces that use nothing, past use alone decides: where one job fits at once, no margin is ever
     * reached.
     */
    private static boolean regainsTurn(String rival, Candidate holder, Shares.Arena arena) {
        long own = arena.share(holder.namespace());
        return (arena.isIdle(rival, NodeAmounts.NONE) && arena.isIdle(holder.namespace(), NodeAmounts.NONE))
                ? arena.share(rival) < own
                : arena.share(rival, holder.waiter.demands.get(0).shareAmounts()) <= own;
    }
}
