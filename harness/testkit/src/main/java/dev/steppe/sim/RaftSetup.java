package dev.steppe.sim;

import dev.steppe.fault.SeededRandom;
import dev.steppe.fault.Swarm;
import dev.steppe.transport.memory.PacketModel.Nature;
import java.util.List;

/**
 * What stays the same during a run of one group. Most runs lack each of the last five properties.
 *
 * @param seed orders the events that are possible at once, and draws what the rates of the swarm leave open
 * @param changesLimits see {@link RandomLimits}
 * @param changesTimeouts see {@link RandomTimeouts}
 * @param changesAddresses see {@link RandomAddresses}
 * @param hasSmallDisks see {@link RandomDiskSpace}
 * @param isSpeculative whether leaders apply their commands before the commit
 */
record RaftSetup(
        long seed,
        Swarm swarm,
        boolean changesLimits,
        boolean changesTimeouts,
        boolean changesAddresses,
        boolean hasSmallDisks,
        boolean isSpeculative) {
    /** Three healthy voters under a light load. */
    static final RaftSetup CALM = new RaftSetup(
            1,
            new Swarm(
                    3,
                    List.of(),
                    0,
                    Nature.healthy(200_000),
                    new Swarm.Pace(50, 2_000, 20_000, 0),
                    new Swarm.Load(4, 20_000_000, 100, 200, 500, 100),
                    new Swarm.Compaction(0, 0, 0),
                    Swarm.Operation.NONE),
            false,
            false,
            false,
            false,
            false);

    static RaftSetup draw(long seed, SeededRandom random) {
        return new RaftSetup(
                seed,
                Swarm.draw(random),
                random.hits(250),
                random.hits(250),
                random.hits(250),
                random.hits(160),
                random.hits(333));
    }

    RandomSettings settings() {
        return new RandomSettings(
                RandomLimits.of(seed, changesLimits),
                RandomTimeouts.of(seed, changesTimeouts),
                RandomAddresses.of(seed, changesAddresses),
                RandomDiskSpace.of(seed, hasSmallDisks),
                isSpeculative);
    }
}
