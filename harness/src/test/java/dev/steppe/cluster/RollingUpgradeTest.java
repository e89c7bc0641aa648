package dev.steppe.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.processes.JavaCommand;
import dev.steppe.processes.StartsProcesses;
import java.io.File;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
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

    /** A load without pauses takes the processors from the servers that start, and gives them ever more to replay. */
    private static final String PACE = "-DpauseMs=100";

    @TempDir
    private Path directory;

    @Test
    void movesToTheNewestLevelOnceEveryServerIsNew() throws Exception {
        upgrade("3a3724e04", 4);
    }

    @ParameterizedTest
    @CsvSource({"e3bee49, 0", "45d43702, 1", "715f465b, 2", "8c8eb837, 3"})
    @Tag("extended")
    void skipsReleases(String release, int level) throws Exception {
        upgrade(release, level);
    }

    private void upgrade(String release, int level) throws Exception {
        String old = classPathOf(release);
        String present = JavaCommand.ownClassPath();
        try (ServerChildren servers = new ServerChildren(directory, old, PACE)) {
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

    @Test
    @Tag("extended")
    void returnsToTheReleaseWhileTheLevelIsHeld() throws Exception {
        String old = classPathOf("3a3724e04");
        try (ServerChildren servers = new ServerChildren(directory, old, PACE)) {
            for (int member = 1; member <= 3; member++) {
                servers.replace(member, JavaCommand.ownClassPath(), "-DmaxLevel=4");
            }
            for (int member = 1; member <= 3; member++) {
                servers.awaitAcknowledged(100, "before server " + member + " goes back");
                servers.replace(member, old);
            }
            servers.awaitAcknowledged(21, "of three old servers");
            servers.verify();
        }
    }

    /** Each build leads the other, hands the leadership to it, and has entries replaced by it. */
    @ParameterizedTest
    @CsvSource({"45d43702, 1", "715f465b, 2", "8c8eb837, 3", "3a3724e04, 4"})
    @Tag("extended")
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void losesNothingWhileJobsArePlacedAndUpdated(String release, int level) throws Exception {
        String old = classPathOf(release);
        String present = JavaCommand.ownClassPath();
        try (ServerChildren servers = new ServerChildren(directory, old, SchedulingProcess.class);
                UpgradeLoad load = new UpgradeLoad(servers.ports())) {
            lead(servers, 1, "of three old servers");
            servers.replace(1, present);
            lead(servers, 2, "with an old leader and one new server");
            lead(servers, 1, "with a new leader and two old servers");
            truncate(servers, 1, Map.of(2, old, 3, old));
            servers.awaitCommonMark("after an old leader has replaced entries of the new server");
            lead(servers, 2, "before the old leader is killed");
            servers.replace(2, present);
            lead(servers, 1, "with a new leader and one old server");
            lead(servers, 3, "with an old leader and two new servers");
            assertEquals("level " + level, servers.request(1, "level"));
            truncate(servers, 3, Map.of(1, present, 2, present));
            servers.awaitCommonMark("after a new leader has replaced entries of the old server");
            servers.replace(3, present);
            servers.await(
                    () -> servers.request(3, "level").equals("level " + ApplyRule.NEWEST_LEVEL), "the newest level");
            lead(servers, 3, "of three new servers");

            servers.await(load::stop, "the last responses");
            Set<String> stored = new TreeSet<>();
            for (Map.Entry<String, Long> job : load.acknowledged.entrySet()) {
                servers.await(() -> isDone(servers, job.getKey(), job.getValue(), stored), "job " + job);
            }
            servers.verify();
            assertEquals(List.of(), load.problems);
            assertEquals(
                    List.of(),
                    load.started.stream().filter(id -> !stored.contains(id)).toList(),
                    "started, but not stored");
            System.out.println("RollingUpgradeTest: " + load.acknowledged.size() + " jobs, " + stored.size()
                    + " allocations, " + servers.request(1, "status"));
        }
    }

    /** Makes a server the leader, and lets the load run until all have passed another hash mark. */
    private static void lead(ServerChildren servers, int member, String when) throws Exception {
        servers.await(
                () -> {
                    servers.request(member, "lead " + member);
                    return leads(servers, member);
                },
                "server " + member + " to lead");
        servers.awaitCommonMark(when);
    }

    private static boolean leads(ServerChildren servers, int member) throws Exception {
        return servers.request(member, "status").startsWith("status LEADER ");
    }

    /** The followers die with entries on their way, and elect a successor while the leader is suspended. */
    private static void truncate(ServerChildren servers, int leader, Map<Integer, String> followers) throws Exception {
        for (int follower : followers.keySet()) {
            servers.signal(follower, "STOP");
        }
        servers.await(() -> !leads(servers, leader), "the leader to step down");
        String[] status = servers.request(leader, "status").split(" ", -1);
        assertTrue(Long.parseLong(status[2]) < Long.parseLong(status[3]), "no entry is uncommitted");
        servers.signal(leader, "STOP");
        for (Map.Entry<Integer, String> follower : followers.entrySet()) {
            servers.replace(follower.getKey(), follower.getValue());
        }
        List<Integer> others = List.copyOf(followers.keySet());
        servers.await(() -> leads(servers, others.get(0)) || leads(servers, others.get(1)), "a successor");
        servers.signal(leader, "CONT");
    }

    /**
     * Whether the job has at least the acknowledged version, of which it runs, or has completed, exactly its count.
     * Adds the ids of its allocations to {@code stored}.
     */
    private static boolean isDone(ServerChildren servers, String name, long acknowledgedVersion, Set<String> stored)
            throws Exception {
        List<String> words = List.of(servers.request(1, "job " + name).split(" ", -1));
        String version = words.get(1);
        List<String> rows = words.subList(2, words.size());
        rows.forEach(row -> stored.add(row.substring(0, row.indexOf(','))));
        boolean isService = UpgradeLoad.isService(name);
        List<String> counted = rows.stream()
                .map(row -> row.substring(row.indexOf(',') + 1))
                .filter(row -> !isService || !row.endsWith(",COMPLETE"))
                .toList();
        List<String> wanted = isService
                ? Collections.nCopies(UpgradeLoad.SERVICE_COUNT, version + ",RUNNING")
                : Collections.nCopies(UpgradeLoad.BATCH_COUNT, version + ",COMPLETE");
        return Long.parseLong(version) >= acknowledgedVersion && counted.equals(wanted);
    }

    /** The jar of a release, and the classes of the tests. */
    private static String classPathOf(String release) throws URISyntaxException {
        Path jar = RELEASES.resolve(release).resolve("steppe.jar");
        assumeTrue(Files.exists(jar), "no jar of the release at " + jar);
        Path tests = Path.of(ServerProcess.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        return jar.toAbsolutePath() + File.pathSeparator + tests;
    }
}
