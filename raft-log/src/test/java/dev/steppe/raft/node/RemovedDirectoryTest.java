package dev.steppe.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.raft.api.Member;
import dev.steppe.raft.api.ProposeVerdict;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.node.ProposalRecord.Outcome;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.IdleChoice;
import dev.steppe.runtime.ManualClock;
import dev.steppe.runtime.SeededEntropy;
import dev.steppe.runtime.ThreadLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Another program removes files of a running server, which could continue to use them while they are open. */
class RemovedDirectoryTest {
    private static final long STEP_NS = 1_000_000;
    private static final int NOTICED_MS = 3_000;

    private final HaltSwitch.Recorder halts = new HaltSwitch.Recorder();
    private final ManualClock clock = new ManualClock(0);
    private final ProposalRecord proposalRecord = new ProposalRecord();
    private RaftNode<Long> node;

    @TempDir
    private Path parent;

    @BeforeEach
    void start() throws OperatingFault {
        RaftConfig config = new RaftConfig(
                77,
                "north",
                1,
                List.of(new Member(1, "server-1", 0)),
                RaftConfig.Timing.DEFAULT,
                RaftConfig.Limits.TINY);
        CountingMachine machine = new CountingMachine();
        NodeWorld world = NodeWorld.alone(clock, new SeededEntropy(5), halts);
        node = RaftNode.open(config, data(), world, machine, machine).start(ThreadLayout.INVOKED, IdleChoice.YIELD);
        while (proposalRecord.count(Outcome.APPLIED) < 10) {
            proposalRecord.propose(node, 100);
            pass(1);
        }
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private Path data() {
        return parent.resolve("data");
    }

    private void pass(int ms) {
        for (int i = 0; i < ms; i++) {
            node.doWork();
            clock.advanceNs(STEP_NS);
        }
    }

    private static void remove(Path top) throws IOException {
        try (Stream<Path> files = Files.walk(top)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    private void assertNoticed() {
        pass(NOTICED_MS);
        assertEquals(1, halts.halts().size());
        String message = halts.halts().get(0).sentence();
        assertTrue(message.contains("the data directory " + data() + " was removed or emptied"), message);
        assertEquals(ProposeVerdict.CLOSED, proposalRecord.propose(node, 100));
    }

    @Test
    void endsTheServerThoughItNeedsNoFile() throws IOException {
        pass(NOTICED_MS);
        assertEquals(List.of(), halts.halts());
        remove(data());
        assertNoticed();
    }

    @Test
    void endsTheServerWhoseDirectoryWasEmptied() throws IOException {
        remove(data());
        Files.createDirectory(data());
        assertNoticed();
    }

    @Test
    void endsTheServerWhoseSegmentsAreGone() throws IOException {
        remove(data().resolve("segments"));
        assertNoticed();
    }
}
