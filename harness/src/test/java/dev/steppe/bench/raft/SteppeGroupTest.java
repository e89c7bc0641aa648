package dev.steppe.bench.raft;

import dev.steppe.waiting.Eventually;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
final class SteppeGroupTest {
    private final Queue<Long> acknowledged = new ConcurrentLinkedQueue<>();
    private final CompletableFuture<Void> resumption = new CompletableFuture<>();

    @Test
    void acknowledgesTheCommandsThatADeposedLeaderHadAccepted(@TempDir Path directory) throws Exception {
        try (SteppeGroup group = new SteppeGroup(new SteppeGroup.Setup(directory, 3, false, false), this::freeze)) {
            try {
                offer(group, 0);
                awaitAcknowledged(group, List.of(0L));
                offer(group, 1);
                offer(group, 2);
                Eventually.equal(2L, group::leaderCount);
            } finally {
                resumption.complete(null);
            }
            awaitAcknowledged(group, List.of(0L, 1L, 2L));
        }
    }

    /** Blocks the event loop of the leader, so that the other members elect a successor. */
    private void freeze(long sequence) {
        acknowledged.add(sequence);
        resumption.join();
    }

    private static void offer(SteppeGroup group, long sequence) {
        UnsafeBuffer command = new UnsafeBuffer(new byte[Long.BYTES]);
        command.putLong(0, sequence, ByteOrder.LITTLE_ENDIAN);
        Eventually.equal(true, () -> group.offer(command, 0, command.capacity()));
    }

    private void awaitAcknowledged(SteppeGroup group, List<Long> sequences) {
        Eventually.equal(sequences, () -> {
            group.poll();
            return acknowledged.stream().sorted().toList();
        });
    }
}
