package dev.steppe.sim;

import dev.steppe.fault.SeededRandom;

/**
 * Addresses of the servers. In a quarter of the runs, a server may restart at another address; its configuration then
 * has the current addresses of all, and the others learn them when they restart. Uses its own random stream, so that
 * all other runs are unaffected.
 */
final class RandomAddresses {
    private static final long SALT = 0xADD_7355L;
    private static final int MOVE_PERMILLE = 400;

    private final SeededRandom random;
    private final boolean areMoving;
    private int moveCount;

    private RandomAddresses(SeededRandom random, boolean areMoving) {
        this.random = random;
        this.areMoving = areMoving;
    }

    /** The addresses for the run with that seed. */
    static RandomAddresses of(long seed, boolean areMoving) {
        return new RandomAddresses(new SeededRandom(seed ^ SALT), areMoving);
    }

    /** Addresses never change. */
    static RandomAddresses unchanging() {
        return new RandomAddresses(new SeededRandom(SALT), false);
    }

    /** The initial address of a server. */
    static String first(int memberId) {
        return "server-" + memberId;
    }

    /** The address of a server after its next restart, given the current one. */
    String next(int memberId, String host) {
        return areMoving && random.hits(MOVE_PERMILLE) ? "server-" + memberId + "-" + ++moveCount : host;
    }
}
