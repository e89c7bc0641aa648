package dev.steppe.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.steppe.codec.CommandCodec;
import dev.steppe.command.Command;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.processes.JavaCommand;
import dev.steppe.processes.StartsProcesses;
import java.io.File;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.agrona.ExpandableArrayBuffer;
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

            verify(servers, load);
        }
    }

    /**
     * The {@link LastingJobs} keep their versions and allocations under leaders of both builds, also when they are
     * submitted again, and go on afterwards.
     */
    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void startsAndStopsNothingOfTheLastRelease() throws Exception {
        String old = classPathOf("3a3724e04");
        String present = JavaCommand.ownClassPath();
        try (ServerChildren servers = new ServerChildren(directory, old, SchedulingProcess.class)) {
            servers.await(() -> servers.request(1, "level").equals("level 4"), "the level of the release");
            String putLimit = "propose " + hexOf(LastingJobs.PUT_LIMIT, 4);
            servers.await(() -> servers.request(1, putLimit).equals("proposed Accepted"), "the limit");
            try (UpgradeLoad load = new UpgradeLoad(servers.ports())) {
                servers.await(load.submitLastingJobs(), "the first submissions");
                servers.await(() -> areUnderWay(lastingRows(servers, 1)), "the lasting jobs to be under way");
                Lasting before = new Lasting(lastingRows(servers, 1), List.copyOf(load.lastingStarts));

                servers.replace(1, present);
                assertUnchangedUnder(1, before, servers, load, "with a new leader at the old level");
                servers.replace(2, present);
                assertUnchangedUnder(3, before, servers, load, "with an old leader and two new servers");
                assertEquals("level 4", servers.request(1, "level"));
                servers.replace(3, present);
                String newest = "level " + ApplyRule.NEWEST_LEVEL;
                servers.await(() -> servers.request(2, "level").equals(newest), "the newest level");
                assertUnchangedUnder(2, before, servers, load, "at the newest level");
                servers.replace(1, present);
                assertUnchangedUnder(1, before, servers, load, "after a restart at the newest level");

                load.finishFrames();
                servers.await(() -> rows(servers, 1, LastingJobs.ENCODE).contains(",RUNNING,"), "the last step");
                assertEquals(3, count(",COMPLETE,", rows(servers, 1, LastingJobs.RENDER)));
                verify(servers, load);
            }
        }
    }

    /** What a server stores of each lasting job, and what the nodes have started. */
    private record Lasting(List<String> rows, List<String> starts) {}

    /** Lets {@code leader} lead under load, and submits the lasting jobs to it again. */
    private static void assertUnchangedUnder(
            int leader, Lasting before, ServerChildren servers, UpgradeLoad load, String when) throws Exception {
        takeOver(servers, leader);
        servers.await(load.submitLastingJobs(), "the submissions " + when);
        servers.awaitCommonMark(when);
        Lasting[] now = new Lasting[1];
        servers.await(
                () -> {
                    now[0] = new Lasting(lastingRows(servers, leader), List.copyOf(load.lastingStarts));
                    return now[0].rows().stream().allMatch(rows -> rows.contains(" pending=0"));
                },
                "the evaluations " + when);
        assertEquals(before, now[0], when);
    }

    private static boolean areUnderWay(List<String> rows) {
        List<Integer> counts = rows.stream()
                .map(job -> count(",RUNNING,", job) + count(",COMPLETE,", job))
                .toList();
        return counts.equals(LastingJobs.ALLOCATION_COUNTS)
                && rows.stream().allMatch(job -> job.startsWith("rows version=0 pending=0"));
    }

    private static int count(String word, String text) {
        return text.split(word, -1).length - 1;
    }

    private static List<String> lastingRows(ServerChildren servers, int member) throws Exception {
        List<String> rows = new ArrayList<>();
        for (Job job : LastingJobs.ALL) {
            rows.add(rows(servers, member, job));
        }
        return rows;
    }

    private static String rows(ServerChildren servers, int member, Job job) throws Exception {
        return servers.request(member, "rows " + job.key().id());
    }

    private static String hexOf(Command command, int level) {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        int length = new CommandCodec().encode(command, level, buffer, 0);
        return HexFormat.of().formatHex(buffer.byteArray(), 0, length);
    }

    /** Stops the load. Every acknowledged job must be done, and every started allocation stored. */
    private static void verify(ServerChildren servers, UpgradeLoad load) throws Exception {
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

    /** Makes a server the leader, and lets the load run until all have passed another hash mark. */
    private static void lead(ServerChildren servers, int member, String when) throws Exception {
        takeOver(servers, member);
        servers.awaitCommonMark(when);
    }

    private static void takeOver(ServerChildren servers, int member) throws Exception {
        servers.await(
                () -> {
                    servers.request(member, "lead " + member);
                    return leads(servers, member);
                },
                "server " + member + " to lead");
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
