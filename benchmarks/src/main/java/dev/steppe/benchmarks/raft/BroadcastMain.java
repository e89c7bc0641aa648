package dev.steppe.benchmarks.raft;

import dev.steppe.base.OperatingFault;
import dev.steppe.bench.raft.ClosedLoop;
import dev.steppe.bench.raft.SteppeGroup;
import dev.steppe.bench.raft.WindowFigures;
import dev.steppe.benchmarks.fixture.BenchmarkProgram;
import dev.steppe.benchmarks.fixture.Positional;
import dev.steppe.console.Range;
import dev.steppe.console.TemporaryDirectories;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.snapshot.SnapshotHeader;
import dev.steppe.raft.snapshot.SnapshotPosition;
import dev.steppe.raft.snapshot.SnapshotProgress;
import dev.steppe.raft.snapshot.SnapshotWriter;
import dev.steppe.raft.storage.file.DirectoryVerdict;
import dev.steppe.raft.storage.file.FileDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Checks that the broadcast time stays far below the election time-out under load: three voters with forced logs
 * receive half of their peak load at a constant rate, first alone and then while a large snapshot is written to the
 * same disk. Prints the latency from the intended time of a command until it is applied, which is more than a
 * broadcast, and a tenth of the election time-out.
 */
@Command(
        description = "The latency of three voters with forced logs at half of their peak load: first alone, then"
                + " while snapshots are written to the same disk. Expected: far below the election time-out.",
        footer = "Generated: commands of 256 bytes, and snapshots of zeros. The files are in java.io.tmpdir.")
@Positional({"--seconds", "--snapshot-mib"})
public final class BroadcastMain extends BenchmarkProgram {
    private static final int COMMAND_BYTES = 256;
    private static final int PEAK_IN_FLIGHT = 1024;
    private static final long STALL_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long FORCE_EVERY_BYTES = 1 << 20;
    private static final int PIECE_BYTES = 64 << 10;

    @Option(names = "--seconds", paramLabel = "S", description = "The time of each of the two phases.")
    @Range(from = 0, isAbove = true, to = SIZE_MAX)
    private double phaseSeconds = 15;

    @Option(
            names = "--snapshot-mib",
            paramLabel = "MIB",
            description = "The size of a snapshot, which is written repeatedly until its phase ends.")
    @Range
    private int snapshotMib = 1_024;

    BroadcastMain() {}

    /** See {@code --help}. */
    public static void main(String[] arguments) {
        new BroadcastMain().launch(arguments);
    }

    @Override
    protected void measure() throws IOException, OperatingFault {
        long phaseNs = (long) (phaseSeconds * 1e9);
        Path parent = Files.createTempDirectory("steppe-broadcast-");
        TemporaryDirectories.add(parent);
        ClosedLoop client = new ClosedLoop(COMMAND_BYTES);
        try (SteppeGroup group = new SteppeGroup(new SteppeGroup.Setup(parent, 3, false, false), client)) {
            client.run(group, PEAK_IN_FLIGHT, phaseNs / 2, STALL_NS);
            double peak =
                    client.run(group, PEAK_IN_FLIGHT, phaseNs / 4, STALL_NS).commitsPerSecond();
            if (peak == 0) {
                throw measuredNothing("no command was committed at the peak load; raise --seconds");
            }
            print("half of " + Math.round(peak) + "/s", client.runEvenly(group, peak / 2, phaseNs, STALL_NS));
            long endNs = System.nanoTime() + phaseNs;
            CompletableFuture<Integer> writing = CompletableFuture.supplyAsync(
                    () -> writeSnapshots(parent.resolve("elsewhere"), snapshotMib, endNs));
            WindowFigures beside = client.runEvenly(group, peak / 2, phaseNs, STALL_NS);
            print("the same, and " + writing.join() + " snapshots of " + snapshotMib + " MiB", beside);
            printf(
                    "broadcast as the leader saw it of late: p99.9 %.0f us; a tenth of the election time-out: %d us%n",
                    group.broadcastP999Us(), RaftConfig.Timing.DEFAULT.electionMinMs() * 100);
        } finally {
            TemporaryDirectories.delete(parent);
        }
    }

    private void print(String what, WindowFigures figures) {
        if (figures.commitsPerSecond() == 0) {
            throw measuredNothing("no command was committed in a phase; raise --seconds");
        }
        printf(
                "%s: %.0f/s, p50 %.0f us, p99 %.0f us, p99.9 %.0f us, foreign %.2f%n",
                what,
                figures.commitsPerSecond(),
                figures.p50Us(),
                figures.p99Us(),
                figures.p999Us(),
                figures.foreignShare());
    }

    /** Writes snapshots until {@code endNs}; returns how many were started. */
    private static int writeSnapshots(Path path, int snapshotMib, long endNs) {
        UnsafeBuffer piece = new UnsafeBuffer(ByteBuffer.allocateDirect(PIECE_BYTES));
        int begunCount = 0;
        try {
            if (!(FileDirectory.hold(path) instanceof DirectoryVerdict.Held held)) {
                throw new IllegalStateException("the directory is in use: " + path);
            }
            try (FileDirectory directory = held.directory()) {
                while (System.nanoTime() < endNs) {
                    begunCount++;
                    writeSnapshot(directory, begunCount, snapshotMib, piece, endNs);
                }
            }
            return begunCount;
        } catch (OperatingFault fault) {
            throw new CompletionException(fault);
        }
    }

    private static void writeSnapshot(
            FileDirectory directory, long index, int snapshotMib, UnsafeBuffer piece, long endNs)
            throws OperatingFault {
        long[] leftBytes = {(long) snapshotMib << 20};
        SnapshotHeader header =
                new SnapshotHeader(7, new SnapshotPosition(index, 1, 0, 0), 0, new byte[0], new byte[0]);
        try (SnapshotWriter writer = new SnapshotWriter(
                directory,
                header,
                sink -> {
                    sink.put(piece, 0, PIECE_BYTES);
                    leftBytes[0] -= PIECE_BYTES;
                    return leftBytes[0] <= 0;
                },
                FORCE_EVERY_BYTES)) {
            SnapshotProgress progress = SnapshotProgress.IN_PROGRESS;
            while (progress == SnapshotProgress.IN_PROGRESS && System.nanoTime() < endNs) {
                progress = writer.step();
            }
        }
    }
}
