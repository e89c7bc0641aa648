package dev.steppe.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.effort.Effort;
import dev.steppe.processes.JavaCommand;
import dev.steppe.processes.StartsProcesses;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three server processes under load; again and again one of them is killed with SIGKILL at a random time and restarted.
 * At the end every acknowledged command is there, and all states have the same hash.
 */
@StartsProcesses
final class KillNineTest {
    /** The load never pauses, so the state would outgrow the servers' heaps in a longer run. */
    private static final int KILLS_MAX = 10;

    @TempDir
    private Path directory;

    @Test
    @Tag("effort")
    void losesNoAcknowledgedCommand() throws Exception {
        int killCount = Math.min(Effort.times(2), KILLS_MAX);
        long seed = Long.getLong("steppe.seed", System.nanoTime());
        System.out.println("KillNineTest seed " + seed);
        SplittableRandom random = new SplittableRandom(seed);
        String classPath = JavaCommand.ownClassPath();
        try (ServerChildren servers = new ServerChildren(directory, classPath)) {
            for (int kill = 0; kill < killCount; kill++) {
                servers.awaitAcknowledged(21, "before kill " + kill);
                LockSupport.parkNanos(random.nextLong(1, 200_000_000)); // The random time; nothing waits for it.
                servers.replace(1 + random.nextInt(3), classPath);
            }
            servers.awaitAcknowledged(21, "after the last kill");
            servers.verify();
            assertTrue(servers.acknowledgedCount() > killCount * 20, "acknowledged " + servers.acknowledgedCount());
            System.out.println("KillNineTest: " + servers.acknowledgedCount() + " acknowledged commands, " + killCount
                    + " kills, none lost");
        }
    }
}
