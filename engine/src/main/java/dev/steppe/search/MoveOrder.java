package dev.steppe.search;

import static dev.steppe.search.Problem.NO_NODE;

/**
 * Gives each moved item a turn, so that every arrangement that the search visits can be reached by valid moves. Owned
 * by one search.
 *
 * <p>An item moves once: at its turn it leaves its home and arrives at its node. A node or a value of a
 * {@link SiblingSet} is checked backwards from its final state, by taking back its arrivals and departures; each
 * arrival must leave it within its limits. A step changes only the turns of its own items, so only their nodes are
 * checked.
 *
 * <p>Example: nodes A and B hold 10, and have a = 6 and b = 5. Swapping them fits in the end, but whichever arrives
 * first finds the other still there, so the step is refused. With a third node, "b to C, then a to B" is found.
 */
final class MoveOrder {
    /** The distance between successive turns, which leaves room for others between them. */
    private static final int SPACING = 1 << 16;

    private static final long LATE = 1L << 61;
    /**
     * The largest set of siblings whose members are scanned; for a larger set, reading the items of the node is
     * cheaper.
     */
    private static final int SCANNED_MEMBERS_MAX = 16;
    /** The steps that a {@link Problem.NodeCheck} is charged for each item. */
    private static final int CHECK_STEPS = 30;

    final long[] turns;

    private final Layout layout;
    private final Problem problem;
    private final SearchRandom random;
    private final int[] events;
    private final long[] free;
    private int eventCount;
    private long clock;

    MoveOrder(Layout layout, SearchRandom random) {
        this.layout = layout;
        this.random = random;
        problem = layout.problem;
        events = new int[problem.itemCount];
        free = new long[layout.dimensionCount];
        turns = new long[problem.itemCount];
        for (int item = 0; item < turns.length; item++) {
            turns[item] = problem.lateTurns[item] == Problem.ANY_TURN ? 0 : LATE + problem.lateTurns[item];
        }
    }

    void makeLast(int item) {
        clock += SPACING;
        setTurn(item, clock);
    }

    void makeFirst(int item) {
        clock += SPACING;
        setTurn(item, -clock);
    }

    /** Gives the item a turn just before or after a random moved item. */
    void makeAny(int item) {
        long other = layout.moved.isEmpty() ? 0 : turns[layout.moved.draw(random)];
        setTurn(item, other + random.below(SPACING) - SPACING / 2);
    }

    private void setTurn(int item, long turn) {
        if (problem.lateTurns[item] == Problem.ANY_TURN) {
            turns[item] = turn;
        }
    }

    /** Whether all arrivals are valid that the item's node and turn bear on. */
    boolean isValidAround(int item) {
        int node = layout.nodeOf[item];
        int home = problem.homes[item];
        return node == NO_NODE
                || (isValidOn(node, item)
                        && (!problem.isOrdered || home == NO_NODE || home == node || isValidOn(home, item)));
    }

    private boolean isValidOn(int node, int item) {
        for (SiblingSet set : problem.setsOf[item]) {
            if (set.isLimited() && !isValidIn(set, node)) {
                return false;
            }
        }
        return isValidOn(node);
    }

    /** Whether each visitor of the node is valid at its turn. */
    boolean isValidOn(int node) {
        boolean isPlain = !layout.isOverfull(node) && (!problem.isOrdered || layout.absentCounts[node] == 0);
        if (isPlain && problem.nodeCheck == null) {
            return true;
        }
        collectOn(node);
        return (isPlain || hasRoomInAnyOrder(node) || hasRoomInOrder(node)) && passesCheck(node);
    }

    private void collectOn(int node) {
        eventCount = 0;
        for (int i = 0; i < layout.counts[node]; i++) {
            int item = layout.contents[node][i];
            if (problem.homes[item] != node) {
                events[eventCount++] = item;
            }
        }
        for (int item : layout.residents[node]) {
            if (layout.nodeOf[item] != node) {
                events[eventCount++] = item;
            }
        }
        layout.stepCount += 1 + layout.counts[node] / 4 + eventCount;
    }

    private boolean hasRoomInAnyOrder(int node) {
        System.arraycopy(layout.free[node], 0, free, 0, free.length);
        for (int i = 0; i < eventCount; i++) {
            if (problem.homes[events[i]] == node) {
                Layout.add(free, problem.needsAtHome[events[i]], -1);
            }
        }
        for (long amount : free) {
            if (amount < 0) {
                return false;
            }
        }
        return true;
    }

    private boolean hasRoomInOrder(int node) {
        sort(node);
        System.arraycopy(layout.free[node], 0, free, 0, free.length);
        for (int i = eventCount - 1; i >= 0; i--) {
            int item = events[i];
            boolean isArrival = problem.homes[item] != node;
            Layout.add(free, problem.needsOn(item, node), isArrival ? 1 : -1);
            if (isArrival && !Layout.covers(free, problem.needs[item])) {
                return false;
            }
        }
        return true;
    }

    private boolean passesCheck(int node) {
        Problem.NodeCheck check = problem.nodeCheck;
        for (int i = 0; check != null && i < eventCount; i++) {
            if (problem.isChecked[events[i]] && problem.homes[events[i]] != node) {
                sort(node);
                layout.stepCount += (long) CHECK_STEPS * (eventCount + layout.counts[node]);
                return check.admits(node, events, eventCount);
            }
        }
        return true;
    }

    private boolean isValidIn(SiblingSet set, int node) {
        int value = set.valueOf(node);
        int count = set.count(value);
        if (!problem.isOrdered && count <= set.limit) {
            return true;
        }
        collectIn(set, node);
        sort(NO_NODE);
        for (int i = eventCount - 1; i >= 0; i--) {
            int item = events[i];
            if (set.valueOf(layout.nodeOf[item]) == value && count-- > set.limit) {
                return false;
            }
            count += problem.isOrdered && set.valueOf(problem.homes[item]) == value ? 1 : 0;
        }
        return true;
    }

    private void collectIn(SiblingSet set, int node) {
        boolean readsNode = set.isByNode && set.members.length > SCANNED_MEMBERS_MAX;
        if (readsNode) {
            collectOn(node);
        }
        int[] candidates = readsNode ? events : set.members;
        int candidateCount = readsNode ? eventCount : candidates.length;
        int value = set.valueOf(node);
        eventCount = 0;
        for (int i = 0; i < candidateCount; i++) {
            int item = candidates[i];
            int target = layout.nodeOf[item];
            int home = problem.homes[item];
            if (target != home
                    && (set.valueOf(target) == value || set.valueOf(home) == value)
                    && (!readsNode || layout.isMember(item, set))) {
                events[eventCount++] = item;
            }
        }
        layout.stepCount += 1 + candidateCount / 4;
    }

    /** Sorts the events by turn, with an insertion sort, since a node has few events. */
    private void sort(int node) {
        for (int i = 1; i < eventCount; i++) {
            int item = events[i];
            long turn = turnOn(node, item);
            int place = i;
            for (; place > 0 && isAfter(events[place - 1], node, turn, item); place--) {
                events[place] = events[place - 1];
            }
            events[place] = item;
            layout.stepCount += 1 + (i - place) / 4;
        }
    }

    private boolean isAfter(int other, int node, long turn, int item) {
        long otherTurn = turnOn(node, other);
        return otherTurn > turn || (otherTurn == turn && other > item);
    }

    /**
     * The item's turn on this node. An item that waits for a node gets its turn later, and until then hinders no
     * arrival at its home.
     */
    private long turnOn(int node, int item) {
        boolean hasLeftAtOnce = problem.roles[item] == Problem.Role.MOVABLE
                && (layout.nodeOf[item] == NO_NODE || (!problem.isOrdered && problem.homes[item] == node));
        return hasLeftAtOnce ? Long.MIN_VALUE : turns[item];
    }
}
