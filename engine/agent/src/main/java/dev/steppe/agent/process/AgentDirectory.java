package dev.steppe.agent.process;

import dev.steppe.base.OperatingFault;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The modes of an agent's {@code data_dir}. Tasks of other users must pass through it to reach their own directories,
 * so it cannot protect what it holds: the server's directory and the keys have private modes of their own.
 */
public final class AgentDirectory {
    private static final String MODE = "unix:mode";
    private static final int MODE_BITS = 07777;
    private static final int OWNER_BITS = 0700;
    private static final int GROUP_AND_OTHERS_BITS = 0077;
    private static final int PASS_BITS = 0011;

    private AgentDirectory() {}

    /**
     * Creates {@code directory} if it is absent, and closes {@code serverDirectory} in it to other users. Parents that
     * it creates let everybody pass, since the directory of another agent may follow in them.
     */
    static void prepare(Path directory, Path serverDirectory) throws OperatingFault {
        try {
            create(directory.toAbsolutePath(), OWNER_BITS);
            if (Files.isDirectory(serverDirectory)) {
                // An operator may have made or copied it, and relied on the mode of its parent.
                trySetMode(serverDirectory, mode(serverDirectory) & ~GROUP_AND_OTHERS_BITS);
            }
        } catch (IOException fault) {
            throw unusable(directory, fault);
        }
    }

    /** Lets every user pass through {@code clientDirectory} and its parent, but not list them. */
    public static void admitTasks(Path clientDirectory) throws OperatingFault {
        Path directory = clientDirectory.toAbsolutePath();
        try {
            create(directory, OWNER_BITS | PASS_BITS);
            trySetMode(directory, mode(directory) | PASS_BITS);
            Path parent = directory.getParent();
            if (parent != null) {
                trySetMode(parent, mode(parent) | PASS_BITS);
            }
        } catch (IOException fault) {
            throw unusable(directory, fault);
        }
    }

    private static void create(Path directory, int mode) throws IOException {
        Path parent = directory.getParent();
        if (parent != null && !Files.isDirectory(directory)) {
            create(parent, OWNER_BITS | PASS_BITS);
            // Unlike createDirectory, it tolerates another agent that creates a shared parent at the same moment.
            Files.createDirectories(directory);
            trySetMode(directory, mode);
        }
    }

    private static int mode(Path directory) throws IOException {
        return (Integer) Files.getAttribute(directory, MODE) & MODE_BITS;
    }

    /** An agent that is neither root nor the owner is refused, but still works: its tasks run as its own user. */
    private static void trySetMode(Path directory, int mode) throws IOException {
        try {
            if (mode(directory) != mode) {
                Files.setAttribute(directory, MODE, mode);
            }
        } catch (FileSystemException refused) {
            System.getLogger("dev.steppe")
                    .log(
                            System.Logger.Level.WARNING,
                            "the mode of " + directory + " cannot be set to " + Integer.toOctalString(mode) + ": "
                                    + refused.getReason());
        }
    }

    private static OperatingFault unusable(Path directory, IOException fault) {
        return new OperatingFault(
                "the directory " + directory + " cannot be used (" + fault + "): check data_dir and its permissions",
                fault);
    }
}
