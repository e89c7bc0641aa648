package dev.steppe.client;

import static dev.steppe.client.ClientFixture.job;
import static dev.steppe.client.ClientFixture.script;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.steppe.client.disk.DiskUsage;
import dev.steppe.model.job.Job;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.processes.StartsProcesses;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** When a client deletes ended allocations, and that slow downloads hold up nothing. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
final class DiskCollectionTest {
    private static final String LARGE = "head -c 2000000 /dev/zero > local/data";
    private static final long INTERVAL_MS = 60_000;

    @TempDir
    private Path directory;

    private ClientFixture open(double bytesMaxPercent, double inodesMaxPercent, int endedMax) throws Exception {
        DiskConfig disk = new DiskConfig(INTERVAL_MS, bytesMaxPercent, inodesMaxPercent, endedMax, 2, 0);
        return new ClientFixture(directory, ClientSettings.builder().disk(disk).build());
    }

    /** Runs a script to its end, which the servers then know. */
    private static AllocationId ended(ClientFixture fixture, String script) throws InterruptedException {
        AllocationId id = fixture.run(job("batch", script("main", script, "")), "web", Held.NONE);
        fixture.await(id, ClientStatus.COMPLETE);
        fixture.client().disk().release(id);
        return id;
    }

    private static void advanceUntilDeleted(ClientFixture fixture, long stepMs, AllocationId id) {
        fixture.advanceUntil(stepMs, () -> Files.exists(fixture.directory(id)), exists -> !exists);
    }

    @Test
    void keepsTheNewestAllocationsUpToTheirNumber() throws Exception {
        try (ClientFixture fixture = open(100, 100, 1)) {
            AllocationId older = ended(fixture, "true");
            AllocationId newer = ended(fixture, "true");
            advanceUntilDeleted(fixture, 1_000, older);
            assertEquals(
                    Set.of(newer),
                    fixture.client().allocations().toCompletableFuture().get());
        }
    }

    @Test
    void aFullDiskLosesLargeAllocationsAtOnceAndSmallOnesAfterAnInterval() throws Exception {
        try (ClientFixture fixture = open(0, 100, 50)) {
            AllocationId small = ended(fixture, "echo done");
            AllocationId large = ended(fixture, LARGE);
            fixture.advanceMs(1_000);
            advanceUntilDeleted(fixture, 1, large);
            assertEquals("done\n", fixture.output(small, "main"));
            advanceUntilDeleted(fixture, INTERVAL_MS, small);
        }
    }

    @Test
    void inodesCountAsWell() throws Exception {
        assumeTrue(DiskUsage.of(directory).inodesPercent() > 0, "inodes are counted");
        try (ClientFixture fixture = open(100, 0, 50)) {
            fixture.awaitDeletion(ended(fixture, "cd local; touch $(seq 200)"));
        }
    }

    @Test
    void makesRoomBeforeAnAllocationBegins() throws Exception {
        try (ClientFixture fixture = open(100, 100, 50)) {
            AllocationId old = ended(fixture, LARGE);
            ended(fixture, "test -e " + fixture.directory(old));
            Job job = job("batch", script("main", "test ! -e " + fixture.directory(old), ""));
            Job vast = job.withGroups(List.of(job.groups().get(0).withDiskMb(Integer.MAX_VALUE)));
            fixture.await(fixture.run(vast, "web", Held.NONE), ClientStatus.COMPLETE);
        }
    }

    @Test
    void aFullDiskIsNamedAndDoesNotShrinkTheNode() throws Exception {
        assumeTrue(succeeds("mount", "-t", "tmpfs", "-o", "size=16m", "small", directory.toString()), "root mounts");
        try (ClientFixture fixture = open(100, 100, 50)) {
            String once = ", 'RestartPolicy': {'Attempts': 0, 'Mode': 'fail'}";
            AllocationId id = fixture.run(job("batch", script("main", "cat /dev/zero > a", once)), "web", Held.NONE);
            String events = fixture.await(id, ClientStatus.FAILED).tasks().toString();
            assertTrue(events.contains("Exit Code: 1, the disk of the node is full"), events);
            assertEquals(16, fixture.client().fingerprint().capacity().diskMb());
        } finally {
            assertTrue(succeeds("umount", "-l", directory.toString()));
        }
    }

    private static boolean succeeds(String... command) throws IOException, InterruptedException {
        return new ProcessBuilder(command).start().waitFor() == 0;
    }

    @Test
    void deletesNothingWhoseEndTheServersDoNotKnow() throws Exception {
        try (ClientFixture fixture = open(100, 100, 50)) {
            AllocationId known = ended(fixture, "true");
            AllocationId unreported = fixture.run(job("batch", script("main", "true", "")), "web", Held.NONE);
            fixture.await(unreported, ClientStatus.COMPLETE);
            fixture.client().disk().collectAll().toCompletableFuture().get();
            assertFalse(Files.exists(fixture.directory(known)));
            assertTrue(Files.exists(fixture.directory(unreported)));
        }
    }

    @Test
    void slowDownloadsHoldUpNeitherOthersNorTheirOwnStop() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                ClientFixture fixture = open(100, 100, 50)) {
            String artifact = ", 'Artifacts': [{'GetterSource': 'http://127.0.0.1:" + silent.getLocalPort() + "/a'}]";
            List<AllocationId> slow = new ArrayList<>();
            List<Socket> downloads = new ArrayList<>();
            for (int i = 0; i < 12; i++) {
                slow.add(fixture.run(job("batch", script("main", "true", artifact)), "web", Held.NONE));
                downloads.add(silent.accept());
            }
            ended(fixture, "true");
            for (AllocationId id : slow) {
                fixture.client().stop(id, "it is not wanted");
                fixture.await(id, ClientStatus.COMPLETE);
            }
            for (Socket download : downloads) {
                try (download) {
                    download.getInputStream().readAllBytes(); // until the client has hung up
                }
            }
        }
    }
}
