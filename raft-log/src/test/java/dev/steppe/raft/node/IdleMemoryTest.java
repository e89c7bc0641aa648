package dev.steppe.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.processes.JavaCommand;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.raft.api.RaftConfig.Limits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Many groups in one process: each uses memory for what it does, not for the most that its limits allow. */
@StartsProcesses
class IdleMemoryTest {
    private static final int MIB = 1 << 20;

    @TempDir
    private Path directory;

    private long idleBytes(Limits limits) throws IOException, InterruptedException {
        Process process = JavaCommand.of(IdleServers.class)
                .arguments(directory, limits.segmentBytes(), limits.maxEntryBytes())
                .arguments(limits.inFlightBytes(), limits.proposalQueueBytes())
                .builder()
                .redirectErrorStream(true)
                .start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), said);
        String line = said.lines()
                .filter(text -> text.startsWith("bytes "))
                .findFirst()
                .orElseThrow();
        return Long.parseLong(line.substring("bytes ".length()));
    }

    @Test
    void usesLittleMemoryWithSmallLimits() throws IOException, InterruptedException {
        long idleBytes = idleBytes(Limits.SMALL);
        assertTrue(idleBytes <= 8 * MIB, idleBytes + " bytes");
    }

    @Test
    void usesNoMoreMemoryForALongerEntryLimit() throws IOException, InterruptedException {
        long idleBytes = idleBytes(new Limits(64 * MIB, 7 * MIB, 7 * MIB, 14 * MIB));
        assertTrue(idleBytes <= 8 * MIB, idleBytes + " bytes");
    }
}
