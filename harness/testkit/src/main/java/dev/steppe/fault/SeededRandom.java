package dev.steppe.fault;

import dev.steppe.runtime.SeededEntropy;
import java.util.List;

/** Deterministic random draws from a seed, in whole numbers. Owned by one thread. */
public final class SeededRandom {
    private static final int PERMILLE = 1_000;

    private final SeededEntropy entropy;

    /** Draws that depend only on {@code seed}. */
    public SeededRandom(long seed) {
        this(new SeededEntropy(seed));
    }

    private SeededRandom(SeededEntropy entropy) {
        this.entropy = entropy;
    }

    /** An independent stream for another owner. */
    public SeededRandom split() {
        return new SeededRandom(entropy.split());
    }

    /** This stream as an {@code Entropy}. */
    public SeededEntropy entropy() {
        return entropy;
    }

    public long nextLong() {
        return entropy.nextLong();
    }

    /** From 0 to {@code bound}, exclusive; {@code bound} is positive. */
    public int below(int bound) {
        return (int) entropy.nextBelow(bound);
    }

    /** From {@code low} to {@code high}, inclusive. */
    public long between(long low, long high) {
        return low + entropy.nextBelow(high - low + 1);
    }

    /** True with a probability of {@code permille} in a thousand. */
    public boolean hits(int permille) {
        return below(PERMILLE) < permille;
    }

    /** From 0 to {@code bound}, with small numbers more likely: {@code below} applied twice. */
    public long skewed(long bound) {
        return entropy.nextBelow(1 + entropy.nextBelow(bound));
    }

    /** One of {@code choices}. */
    public <T> T of(List<T> choices) {
        return choices.get(below(choices.size()));
    }
}
