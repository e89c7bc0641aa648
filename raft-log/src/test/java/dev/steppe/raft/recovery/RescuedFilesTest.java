package dev.steppe.raft.recovery;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.storage.file.DirectoryVerdict;
import dev.steppe.raft.storage.file.FileDirectory;
import dev.steppe.raft.storage.file.ReadOnlyDirectory;
import dev.steppe.realdisk.AcknowledgedEntries;
import dev.steppe.realdisk.RecoveredDirectory;
import dev.steppe.realdisk.ServerChild;
import dev.steppe.realdisk.SystemTools;
import dev.steppe.realdisk.server.LoggedServer;
import dev.steppe.runtime.SeededEntropy;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** New groups from directories of killed processes, and from copies of them. */
@StartsProcesses
@Tag("extended")
final class RescuedFilesTest {
    private final AcknowledgedEntries acknowledged = new AcknowledgedEntries();

    @TempDir
    private Path folder;

    @Test
    void containEveryCommandAcknowledgedBeforeTheCopy() throws Exception {
        Path data = folder.resolve("data");
        run(data, 300);
        Path copy = folder.resolve("copy");
        SystemTools.run("cp", "-r", data.toString(), copy.toString());
        AcknowledgedEntries atCopy = acknowledged.copy();
        run(data, 100);
        verify(copy, 0x5E1, atCopy);
        verify(data, 0x5E2, acknowledged);
        assertTrue(acknowledged.count() >= atCopy.count() + 100);
        // The old directories are unchanged.
        RecoveredDirectory.verify(copy, atCopy);
        RecoveredDirectory.verify(data, acknowledged);
    }

    private void run(Path data, int ackCount) throws Exception {
        try (ServerChild child =
                ServerChild.start(List.of(), folder, acknowledged, data, "positional", "load", 1_000)) {
            child.awaitAcks(ackCount);
            child.kill();
            child.verifyWords();
        }
    }

    private void verify(Path from, long clusterId, AcknowledgedEntries acknowledged) throws Exception {
        Path to = folder.resolve("new-" + clusterId);
        NewGroup wanted = new NewGroup(clusterId, "127.0.0.1", 0, "operator", 0);
        try (var source = ReadOnlyDirectory.open(from);
                var target = hold(to)) {
            ForceNewClusterVerdict verdict = ForceNewCluster.rescue(source, target, wanted, SeededEntropy.fromSystem());
            assertInstanceOf(ForceNewClusterVerdict.Rescued.class, verdict, verdict::toString);
        }
        RaftConfig old = LoggedServer.config(1, List.of());
        RaftConfig config = new RaftConfig(
                clusterId, old.region(), old.memberId(), old.members(), old.timing(), old.limits(), old.options());
        RecoveredDirectory.verify(to, acknowledged, config);
    }

    private static FileDirectory hold(Path path) throws OperatingFault {
        return assertInstanceOf(DirectoryVerdict.Held.class, FileDirectory.hold(path))
                .directory();
    }
}
