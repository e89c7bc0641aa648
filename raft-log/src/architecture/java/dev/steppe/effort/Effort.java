package dev.steppe.effort;

/**
 * The factor {@code -Dsteppe.effort}, which is 1 in {@code mvn verify}. A test that uses it has the tag {@code effort},
 * so that {@code .ci/long} repeats it with a large factor. For a jqwik property see {@link ScaledTries}.
 */
public final class Effort {
    private Effort() {}

    /** The number of seeds or rounds in this run, if a quick run has {@code quickCount}. */
    public static int times(int quickCount) {
        return Math.multiplyExact(quickCount, Integer.getInteger("steppe.effort", 1));
    }
}
