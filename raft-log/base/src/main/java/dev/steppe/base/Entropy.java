package dev.steppe.base;

/**
 * Source of randomness. {@code runtime} provides one seeded by the platform; simulations provide their own, from a
 * fixed seed.
 */
@FunctionalInterface
@Api
public interface Entropy {
    /** The next 64 uniformly distributed bits. Owned by one thread. */
    long nextLong();

    /** A number from {@code [0, bound)}; {@code bound} is positive. The bias is below 2^-32 for bounds up to 2^31. */
    default long nextBelow(long bound) {
        if (bound <= 0) {
            throw Invariant.broken("bound must be positive: bound", bound);
        }
        return Long.remainderUnsigned(nextLong(), bound);
    }
}
