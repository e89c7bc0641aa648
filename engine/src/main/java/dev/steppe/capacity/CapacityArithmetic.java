package dev.steppe.capacity;

import dev.steppe.base.Invariant;

/**
 * Arithmetic of the free amount of one dimension of one node: {@code free = capacity - reserved}, in exact integers.
 * Every operation checks that no more is reserved than was free, and no more released than was reserved. Stateless, any
 * thread.
 */
public final class CapacityArithmetic {
    private CapacityArithmetic() {}

    /** The free amount after {@code amount} is reserved, which must be free. */
    public static int take(int free, int amount) {
        if (amount < 0 || amount > free) {
            throw Invariant.broken(
                    "a reserved amount is negative or exceeds the free capacity: amount, free", amount, free);
        }
        return free - amount;
    }

    /**
     * The free amount after an earlier reservation is counted again; negative if the node's capacity was reduced below
     * its reservations. Never overflows: reservations are at most some earlier capacity.
     */
    public static int takeAgain(int free, int amount) {
        if (amount < 0) {
            throw Invariant.broken("a negative amount is held: amount", amount);
        }
        return Math.subtractExact(free, amount);
    }

    /** The free amount after {@code amount} is released; must not exceed the capacity. */
    public static int giveBack(int free, int amount, int capacity) {
        long after = (long) free + amount;
        if (amount < 0 || after > capacity) {
            throw Invariant.broken(
                    "a released amount is negative or exceeds the used capacity: amount, free, capacity",
                    amount,
                    free,
                    capacity);
        }
        return (int) after;
    }

    /**
     * The free amount after the capacity changes; negative if it drops below the reservations. Never overflows:
     * reservations are at most some earlier capacity.
     */
    public static int resize(int free, int oldCapacity, int newCapacity) {
        return Math.toIntExact((long) free + newCapacity - oldCapacity);
    }
}
