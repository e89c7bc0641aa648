package dev.steppe.search;

/**
 * A linear congruential generator, of which only the high bits are used; the same on every JVM. Owned by one search.
 */
final class SearchRandom {
    private long state;

    SearchRandom(long seed) {
        state = seed;
    }

    /** A random number from 0 and below {@code bound}; 0 if the bound is 0. */
    int below(int bound) {
        state = state * 6364136223846793005L + 1442695040888963407L;
        return (int) (((state >>> Integer.SIZE) * bound) >>> Integer.SIZE);
    }

    /**
     * A random number below {@code bound} that is mostly low: half of the results are in the first fifth, and a tenth
     * in the first fiftieth.
     */
    int lowBelow(int bound) {
        return below(below(bound) + 1);
    }
}
