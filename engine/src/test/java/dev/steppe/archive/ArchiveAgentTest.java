package dev.steppe.archive;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import dev.steppe.fsm.CollectedAllocation;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.retention.HistoryLimits;
import dev.steppe.state.ImageBytes;
import dev.steppe.state.StateSamples;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.agrona.concurrent.Agent;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An archive whose agent runs on another thread than its callers. */
final class ArchiveAgentTest {
    private static final Job JOB = StateSamples.job("j", 1, 10);
    /** More than fit into the mailbox. */
    private static final int ROWS = 500;

    /** One in some ten thousand rows is written while it is looked up. */
    private static final int LOOKS = 10_000;

    private static final HistoryLimits LIMITS = new HistoryLimits(1_000, 0);

    @TempDir
    private Path directory;

    private static Allocation row(int number) {
        return StateSamples.allocation(AllocationId.of(1, number + 1, 0), JOB, number, "node", number + 1);
    }

    private static void tellAll(Archive archive) {
        for (int i = 0; i < ROWS; i++) {
            archive.recorder().collected(List.of(CollectedAllocation.of(row(i))), i, ApplyRule.NEWEST_LEVEL);
        }
    }

    @Test
    @Tag("system")
    @Tag("extended")
    void findsARowAsSoonAsItWasSubmitted() throws Exception {
        try (Archive archive = new Archive(directory, 1, LIMITS)) {
            archive.open();
            Agent agent = archive.agent();
            CompletableFuture<Void> told = CompletableFuture.runAsync(() -> {
                for (int i = 0; i < LOOKS; i++) {
                    Allocation row = row(i);
                    archive.recorder().collected(List.of(CollectedAllocation.of(row)), i, ApplyRule.NEWEST_LEVEL);
                    assertEquals(Optional.of(row), archive.find(row.id(), 0));
                }
            });
            while (!told.isDone()) {
                agent.doWork();
            }
            told.join();
            assertEquals(LIMITS.rowCountMax(), archive.rowCount());
            agent.onClose();
        }
    }

    @Test
    void losesNothingThatFoundNoSpaceWhenTheServerEnds() throws Exception {
        try (Archive archive = new Archive(directory, 1, LIMITS)) {
            archive.open();
            Agent agent = archive.agent();
            CompletableFuture<Void> told = CompletableFuture.runAsync(() -> tellAll(archive));
            agent.onClose(); // Otherwise the other thread would wait for ever.
            told.join();
            assertEquals(0, archive.rowCount());
        }
        try (Archive archive = new Archive(directory, 1, LIMITS)) {
            archive.open();
            assertEquals(ROWS, archive.rowCount());
            assertEquals(Optional.of(row(ROWS - 1)), archive.find(row(ROWS - 1).id(), 0));
        }
    }

    /** All rows of the other server were too old; lookups must not wait for them here. */
    @Test
    void waitsForNothingAfterASnapshotWithoutRows() throws Exception {
        HistoryLimits young = new HistoryLimits(1_000, 1);
        byte[] snapshot;
        try (Archive other = new Archive(directory.resolve("other"), 1, young)) {
            other.open();
            tellAll(other);
            other.recorder().collected(List.of(), 2 * ROWS, ApplyRule.NEWEST_LEVEL);
            assertEquals(0, other.rowCount());
            snapshot = ImageBytes.of(other.recorder().capture());
        }
        try (Archive archive = new Archive(directory.resolve("own"), 1, young)) {
            archive.open();
            Agent agent = archive.agent();
            archive.recorder().restore(ImageBytes.source(snapshot, 777));
            while (agent.doWork() > 0) {}
            assertTimeoutPreemptively(Duration.ofSeconds(20), () -> {
                assertEquals(Optional.empty(), archive.find(row(0).id(), 0));
                assertArrayEquals(snapshot, ImageBytes.of(archive.recorder().capture()));
            });
            agent.onClose();
        }
    }
}
