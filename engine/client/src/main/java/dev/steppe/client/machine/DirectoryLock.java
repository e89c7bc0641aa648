package dev.steppe.client.machine;

import dev.steppe.base.OperatingFault;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Keeps a second client from the same directory. Ends with the process, however that ends. */
public final class DirectoryLock implements AutoCloseable {
    private final FileChannel channel;

    private DirectoryLock(FileChannel channel) {
        this.channel = channel;
    }

    /** Takes the directory, or says that another client has it. */
    public static DirectoryLock take(Path directory) throws IOException, OperatingFault {
        FileChannel channel =
                FileChannel.open(directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            if (channel.tryLock() != null) {
                return new DirectoryLock(channel);
            }
        } catch (OverlappingFileLockException sameProcess) {
            channel.close();
            throw taken(directory);
        }
        channel.close();
        throw taken(directory);
    }

    private static OperatingFault taken(Path directory) {
        return new OperatingFault(
                "another client uses the directory " + directory + "; stop it, or choose another directory");
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
