package dev.steppe.cluster;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.processes.JavaCommand;
import dev.steppe.processes.StartsProcesses;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Upgrades a region of three servers from each release to this build, one by one and under load. The releases are taken
 * from {@code -Dsteppe.releases}, else from {@code shared/compat} beside the repository.
 */
@StartsProcesses
final class RollingUpgradeTest {
    private static final Path RELEASES = Path.of(System.getProperty("steppe.releases", "../../shared/compat"));

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"e3bee49, 0", "45d43702, 1"})
    @Tag("campaign")
    void movesToTheNewestLevelOnceEveryServerIsNew(String release, int level) throws Exception {
        Path jar = RELEASES.resolve(release).resolve("steppe.jar");
        assumeTrue(Files.exists(jar), "no jar of the release at " + jar);
        Path tests = Path.of(ServerProcess.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        String old = jar.toAbsolutePath() + File.pathSeparator + tests;
        String present = JavaCommand.ownClassPath();
        try (ServerChildren servers = new ServerChildren(directory, old)) {
            servers.awaitAcknowledged(21, "of three old servers");
            servers.replace(1, present);
            servers.awaitAcknowledged(21, "of one new and two old servers");
            servers.replace(2, present);
            servers.awaitAcknowledged(21, "of two new servers and an old one");
            servers.await(
                    () -> servers.request(1, "level").equals("level " + level), "server 1 to be at the old level");
            servers.replace(3, present);
            servers.await(
                    () -> servers.request(3, "level").equals("level " + ApplyRule.NEWEST_LEVEL),
                    "server 3 to be at the newest level");
            servers.awaitAcknowledged(21, "of three new servers");
            servers.verify();
        }
    }
}
