package dev.steppe.rank;

import java.util.Arrays;

/**
 * Ordered sets of nodes; each node is in one set at most, ordered by class, then by ordinal. The sets are treaps whose
 * priorities are hashes of the ordinals, so the shape of a set depends only on its members. Members are also linked
 * with their parents and neighbours. Adding costs O(log n), removing and stepping to the next member O(1), and nothing
 * allocates. The links of a node are adjacent in memory. Source: Seidel and Aragon, Randomized search trees, 1996.
 *
 * <p>A node may first wait in an unordered queue of its set, which it enters and leaves in O(1).
 */
final class NodeTreaps {
    /** No node: the root of an empty set. */
    static final int NONE = -1;

    /** Stored in place of the parent of a node that is still in the queue. */
    private static final int QUEUED = -2;

    private static final int LEFT = 0;
    private static final int RIGHT = 1;
    private static final int PARENT = 2;
    private static final int PREVIOUS = 3;
    private static final int NEXT = 4;
    private static final int CLASS = 5;
    private static final int PRIORITY = 6;
    private static final int SET = 7;
    private static final int SHIFT = 3;

    private int[] links = {};

    /** Makes space for nodes below {@code nodeCount}, which must not shrink. */
    void grow(int nodeCount) {
        int before = links.length >>> SHIFT;
        links = Arrays.copyOf(links, nodeCount << SHIFT);
        for (int node = before; node < nodeCount; node++) {
            set(node, PRIORITY, priority(node));
            set(node, SET, NONE);
        }
    }

    /** The sort key of a node. */
    static long key(int nodeClass, int node) {
        return ((long) nodeClass << Integer.SIZE) | node;
    }

    /**
     * Adds a node that is in no set to the queue that begins with {@code head}; the node is the new head.
     *
     * @param setNumber what {@link #setOf} returns from now on; not negative
     */
    void enqueue(int head, int setNumber, int node, int nodeClass) {
        set(node, CLASS, nodeClass);
        set(node, SET, setNumber);
        set(node, PARENT, QUEUED);
        set(node, PREVIOUS, NONE);
        link(node, head);
    }

    /** Whether the member is in the queue of its set. */
    boolean isQueued(int node) {
        return get(node, PARENT) == QUEUED;
    }

    /** Removes a node from the queue with this {@code head}, which must contain it; returns the new head. */
    int dequeue(int head, int node) {
        set(node, SET, NONE);
        link(get(node, PREVIOUS), get(node, NEXT));
        return node == head ? get(node, NEXT) : head;
    }

    /** Moves all nodes of a queue into the set with this {@code root}; returns the new root. */
    int addQueue(int root, int head) {
        int top = root;
        for (int node = head; node != NONE; ) {
            int next = get(node, NEXT);
            top = add(top, node);
            node = next;
        }
        return top;
    }

    private int add(int root, int node) {
        long key = keyOf(node);
        int priority = get(node, PRIORITY);
        int parent = NONE;
        int side = LEFT;
        int before = NONE;
        int after = NONE;
        int at = root;
        while (at != NONE && get(at, PRIORITY) > priority) {
            parent = at;
            side = key < keyOf(at) ? LEFT : RIGHT;
            after = side == LEFT ? at : after;
            before = side == LEFT ? before : at;
            at = get(at, side);
        }
        split(at, node, before, after);
        hang(parent, side, node);
        return parent == NONE ? node : root;
    }

    /** Removes a node from the set with this {@code root}, which must contain it; returns the new root. */
    int remove(int root, int node) {
        set(node, SET, NONE);
        link(get(node, PREVIOUS), get(node, NEXT));
        int parent = get(node, PARENT);
        int side = parent != NONE && get(parent, LEFT) == node ? LEFT : RIGHT;
        int rest = join(get(node, LEFT), get(node, RIGHT), parent, side);
        return parent == NONE ? rest : root;
    }

    /** The first node of the set whose {@link #key} is at least {@code key}, or {@link #NONE}. */
    int from(int root, long key) {
        int found = NONE;
        int at = root;
        while (at != NONE) {
            boolean isCandidate = keyOf(at) >= key;
            found = isCandidate ? at : found;
            at = get(at, isCandidate ? LEFT : RIGHT);
        }
        return found;
    }

    /** The member after {@code node} in its set, or {@link #NONE}. */
    int next(int node) {
        return get(node, NEXT);
    }

    /** The class with which the member was added. */
    int classOf(int node) {
        return get(node, CLASS);
    }

    /** The number of the node's set, or {@link #NONE}. */
    int setOf(int node) {
        return get(node, SET);
    }

    private int get(int node, int field) {
        return links[(node << SHIFT) + field];
    }

    private void set(int node, int field, int value) {
        links[(node << SHIFT) + field] = value;
    }

    /** The {@link #key} of a member. */
    long keyOf(int node) {
        return key(get(node, CLASS), node);
    }

    /** The node's priority in its treap. The hash is a bijection, so no two nodes have the same priority. */
    private static int priority(int node) {
        int mixed = (node ^ (node >>> 16)) * 0x7feb352d;
        mixed = (mixed ^ (mixed >>> 15)) * 0x846ca68b;
        return mixed ^ (mixed >>> 16);
    }

    /** Makes {@code child} the child of {@code parent} on this side; both may be {@link #NONE}. */
    private void hang(int parent, int side, int child) {
        if (parent != NONE) {
            set(parent, side, child);
        }
        if (child != NONE) {
            set(child, PARENT, parent);
        }
    }

    private void link(int first, int second) {
        if (first != NONE) {
            set(first, NEXT, second);
        }
        if (second != NONE) {
            set(second, PREVIOUS, first);
        }
    }

    /**
     * Splits the subtree {@code top} into the two children of {@code node}, and links the node with its neighbours,
     * which outside the subtree are {@code before} and {@code after}.
     */
    private void split(int top, int node, int before, int after) {
        long key = keyOf(node);
        int lastBefore = node;
        int lastAfter = node;
        int at = top;
        while (at != NONE) {
            if (keyOf(at) < key) {
                hang(lastBefore, lastBefore == node ? LEFT : RIGHT, at);
                lastBefore = at;
                at = get(at, RIGHT);
            } else {
                hang(lastAfter, lastAfter == node ? RIGHT : LEFT, at);
                lastAfter = at;
                at = get(at, LEFT);
            }
        }
        set(lastBefore, lastBefore == node ? LEFT : RIGHT, NONE);
        set(lastAfter, lastAfter == node ? RIGHT : LEFT, NONE);
        link(lastBefore == node ? before : lastBefore, node);
        link(node, lastAfter == node ? after : lastAfter);
    }

    /**
     * Joins two subtrees below {@code parent} and returns the top of the result; all members of the first must precede
     * those of the second.
     */
    private int join(int first, int second, int parent, int side) {
        int top = NONE;
        int before = first;
        int after = second;
        int last = parent;
        int lastSide = side;
        while (before != NONE && after != NONE) {
            boolean isFirst = get(before, PRIORITY) > get(after, PRIORITY);
            int higher = isFirst ? before : after;
            top = top == NONE ? higher : top;
            hang(last, lastSide, higher);
            last = higher;
            lastSide = isFirst ? RIGHT : LEFT;
            before = isFirst ? get(higher, RIGHT) : before;
            after = isFirst ? after : get(higher, LEFT);
        }
        int rest = before == NONE ? after : before;
        hang(last, lastSide, rest);
        return top == NONE ? rest : top;
    }
}
