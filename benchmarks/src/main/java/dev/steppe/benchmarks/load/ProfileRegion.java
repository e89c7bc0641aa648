package dev.steppe.benchmarks.load;

import dev.steppe.base.OperatingFault;
import dev.steppe.load.LoadOptions;
import dev.steppe.load.LoadOptions.Pace;
import dev.steppe.load.LoadProfile;
import dev.steppe.load.LoadRounds;
import dev.steppe.load.Operations;
import dev.steppe.runtime.ThreadLayout;
import dev.steppe.server.ServerWorld;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/**
 * One server in the state of a profile, in a temporary directory. The calling thread runs its agents, so that the
 * leader's figures hold no polling. Owned by one thread.
 */
final class ProfileRegion implements AutoCloseable {
    private static final long SEED = 1;

    private final Path directory;
    private final LoadRounds rounds;
    private final int roundCount;

    /** {@code roundCount}: operations of a round. See {@link LoadOptions} for the other parameters. */
    ProfileRegion(LoadProfile profile, int roundCount, int standingCount, LoadOptions.Via via)
            throws IOException, OperatingFault {
        this.roundCount = roundCount;
        directory = Files.createTempDirectory("steppe-benchmark-");
        LoadOptions options = new LoadOptions(
                profile.text(),
                profile.nodes(),
                roundCount,
                profile.count(),
                profile == LoadProfile.SINGLE ? new Pace.Closed(1) : new Pace.AsAccepted(),
                new LoadOptions.Servers(1, 1, ThreadLayout.INVOKED),
                0,
                0,
                LoadOptions.Clients.NONE,
                directory,
                SEED,
                standingCount,
                via);
        rounds = LoadRounds.open(options, ServerWorld.real().seeded(SEED));
    }

    void refill() throws OperatingFault {
        rounds.refill(roundCount);
    }

    Operations run() throws OperatingFault {
        return rounds.run(roundCount);
    }

    @Override
    public void close() throws IOException {
        rounds.close();
        try (Stream<Path> tree = Files.walk(directory)) {
            for (Path path : tree.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }
}
