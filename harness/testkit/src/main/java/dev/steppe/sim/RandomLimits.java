package dev.steppe.sim;

import dev.steppe.fault.SeededRandom;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.api.RaftConfig.Limits;
import java.util.List;

/**
 * Limits with which servers start. In a quarter of the runs they are drawn anew for each start of each server, and some
 * commands exceed what most servers would propose. Uses its own random stream, so that all other runs are unaffected.
 */
final class RandomLimits {
    /** Length of a long command as a multiple of the others. */
    static final int LONG_FACTOR = 16;

    private static final long SALT = 0x11_3175L;
    private static final int LONG_COMMAND_SHARE = 16;
    private static final List<Limits> DRAWN = List.of(
            Limits.TINY,
            new Limits(64 << 10, 16 << 10, 16 << 10, 32 << 10),
            new Limits(256 << 10, 4 << 10, 8 << 10, 64 << 10),
            new Limits(512 << 10, 72 << 10, 128 << 10, 256 << 10));

    private final SeededRandom random;
    private final boolean areChanging;
    private final Limits fixed;

    private RandomLimits(SeededRandom random, boolean areChanging, Limits fixed) {
        this.random = random;
        this.areChanging = areChanging;
        this.fixed = fixed;
    }

    /** The limits for the run with that seed. */
    static RandomLimits of(long seed, boolean areChanging) {
        return new RandomLimits(new SeededRandom(seed ^ SALT), areChanging, Limits.TINY);
    }

    /** All servers use {@code limits}. */
    static RandomLimits unchanging(Limits limits) {
        return new RandomLimits(new SeededRandom(SALT), false, limits);
    }

    /** The limits for the next start of a server. */
    RaftConfig.Limits next() {
        return areChanging ? random.of(DRAWN) : fixed;
    }

    /** The highest limits that any server may have. */
    RaftConfig.Limits highest() {
        return areChanging ? DRAWN.get(DRAWN.size() - 1) : fixed;
    }

    /** Whether the command is a long one. */
    boolean isLong(long commandId) {
        return areChanging && commandId % LONG_COMMAND_SHARE == 0;
    }
}
