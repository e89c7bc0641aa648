package dev.steppe.agent.process;

import dev.steppe.base.OperatingFault;
import dev.steppe.raft.log.IdentityFile;
import dev.steppe.raft.log.LogIdentity;
import dev.steppe.raft.log.LogInspection;
import dev.steppe.raft.storage.file.ReadOnlyDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/** The directory with the log of an agent's server, which need not exist yet. */
record ServerDirectory(Path path) {
    /** Its name in the data directory. */
    static final String NAME = "server";
    /** Where a restore writes the log before that replaces {@link #NAME}. */
    static final String UNFINISHED_NAME = "server.restoring";

    /** Names the region of a log whose cluster id does not. */
    private static final String REGION_FILE = "region";

    /** The log in the data directory of an agent, or {@code dataDirectory} itself if that is a log. */
    static ServerDirectory in(Path dataDirectory) {
        Path nested = dataDirectory.resolve(NAME);
        boolean isLog = !Files.exists(nested) && Files.exists(dataDirectory.resolve(IdentityFile.FILE_NAME));
        return new ServerDirectory(isLog ? dataDirectory : nested);
    }

    /** Null if there is no log, or its identity is damaged. */
    @Nullable
    LogIdentity identity() throws OperatingFault {
        if (!Files.isDirectory(path)) {
            return null;
        }
        try (ReadOnlyDirectory directory = ReadOnlyDirectory.openRunning(path)) {
            return LogInspection.identityOf(directory);
        }
    }

    /** Refuses the remains of an interrupted restore: an empty region in its place would stop every task. */
    void checkWhole() throws OperatingFault {
        Path unfinished = path.resolveSibling(UNFINISHED_NAME);
        if (!Files.exists(path) && Files.exists(unfinished)) {
            throw new OperatingFault(
                    "a restore into " + path + " was interrupted: run it again, or remove " + unfinished);
        }
    }

    /** Whether the log, whose id is {@code clusterId}, may be that of the region. */
    boolean isOf(RegionClusterIds ids, long clusterId) throws OperatingFault {
        Path file = path.resolve(REGION_FILE);
        try {
            return ids.admits(clusterId)
                    && (!Files.exists(file) || Files.readString(file).strip().equals(ids.region()));
        } catch (IOException fault) {
            throw new OperatingFault("cannot read " + file + ": " + fault, fault);
        }
    }

    /** Binds the log of an embedded engine to the first region that opens it. */
    void bindTo(String region) throws OperatingFault {
        Path file = path.resolve(REGION_FILE);
        Path unfinished = path.resolve(REGION_FILE + ".preparing");
        try {
            if (!Files.exists(file)) {
                byte[] line = (region + "\n").getBytes(StandardCharsets.UTF_8);
                Files.write(
                        unfinished,
                        line,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING,
                        StandardOpenOption.SYNC);
                Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
            }
        } catch (IOException fault) {
            throw new OperatingFault("cannot write " + file + ": " + fault, fault);
        }
    }
}
