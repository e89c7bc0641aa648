package dev.steppe.client.process;

import dev.steppe.client.driver.LogLimits;
import dev.steppe.client.driver.TaskLaunch.Directories;
import dev.steppe.client.files.LogRotator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Copies one output of a task from its named pipe into its log files. What cannot be written, as on a full disk, is
 * dropped: the task neither waits nor fails for that. Guarded by the lock of the {@link Supervisor}.
 */
final class OutputPipe implements PipePoller.Reader {
    /** A task of any user can open {@code /dev/stdout} again. Nobody else finds the pipe: its directory is closed. */
    private static final int MODE = 0666;
    /** Empties a pipe of the largest size that needs no privilege, and ends even if a stray process keeps writing. */
    private static final int DRAIN_MAX_READS = 16;

    private static final int TAIL_BYTES = 1_024;

    private final PipePoller poller;
    private final int descriptor;
    private final Path log;
    private final @Nullable LogRotator rotator;
    private final Consumer<String> warnings;
    private final byte[] tail = new byte[TAIL_BYTES];
    private int tailCount;
    private boolean isDropping;

    /** Reads an existing pipe from now on. */
    OutputPipe(Path pipe, Path log, LogLimits limits, PipePoller poller, Consumer<String> warnings) throws IOException {
        this.poller = poller;
        this.log = log;
        this.warnings = warnings;
        rotator =
                log.equals(Directories.NOWHERE) ? null : new LogRotator(log, limits.maxFiles(), limits.maxFileBytes());
        descriptor = Libc.checked(Libc.open(pipe.toString(), Libc.O_RDWR | Libc.O_NONBLOCK | Libc.O_CLOEXEC), pipe);
        Libc.fchmod(descriptor, MODE); // The umask has acted on the mode of mkfifo.
        poller.add(descriptor, this);
        accept(ByteBuffer.allocate(0));
    }

    /** Creates a named pipe, in place of one that stray processes may still have. */
    static void create(Path pipe) throws IOException {
        if (Libc.mkfifo(pipe.toString(), MODE) < 0) {
            Files.deleteIfExists(pipe);
            Libc.checked(Libc.mkfifo(pipe.toString(), MODE), pipe);
        }
    }

    @Override
    public void accept(ByteBuffer bytes) {
        keepTail(bytes);
        try {
            if (rotator != null) {
                rotator.write(bytes);
            }
            isDropping = false;
        } catch (IOException | RuntimeException e) {
            if (!isDropping) {
                warnings.accept("output for " + log + " is dropped: " + e.getMessage());
            }
            isDropping = true;
        }
    }

    private void keepTail(ByteBuffer bytes) {
        int newCount = Math.min(bytes.remaining(), TAIL_BYTES);
        int oldCount = Math.min(tailCount, TAIL_BYTES - newCount);
        System.arraycopy(tail, tailCount - oldCount, tail, 0, oldCount);
        bytes.get(bytes.limit() - newCount, tail, oldCount, newCount);
        tailCount = oldCount + newCount;
    }

    String lastLine() {
        String text = new String(tail, 0, tailCount, StandardCharsets.UTF_8).strip();
        return text.substring(text.lastIndexOf('\n') + 1);
    }

    /** Copies what is still in the pipe, and closes it. */
    void close() {
        for (int i = 0; i < DRAIN_MAX_READS && poller.read(descriptor); i++) {
            // Each read is delivered to accept.
        }
        poller.close(descriptor);
        try {
            if (rotator != null) {
                rotator.close();
            }
        } catch (IOException e) {
            warnings.accept(log + " could not be closed: " + e.getMessage());
        }
    }
}
