package dev.steppe.raft.storage.file;

import dev.steppe.base.OperatingFault;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;

/**
 * One open file that an interrupt does not close. The threads of Steppe cannot be interrupted, but an embedder's thread
 * may drive or close a server, and an interrupt closes a {@link FileChannel} that the thread is using. An
 * {@link AsynchronousFileChannel} stays open, and works synchronously if its executor runs tasks on the calling thread;
 * but it allocates with each read and write. So a file channel is used for reads and writes until it is closed, and the
 * asynchronous one from then on. Forces always use the asynchronous one: an interrupt during a force of the other would
 * hide a disk fault.
 *
 * <p>One thread writes; any may read or force.
 */
final class UninterruptibleChannel implements AutoCloseable {
    private static final ExecutorService CALLER = new CallersThread();

    private final FileChannel plain;
    private final AsynchronousFileChannel steady;

    UninterruptibleChannel(FileChannel plain, AsynchronousFileChannel steady) {
        this.plain = plain;
        this.steady = steady;
    }

    /** Opens {@code path} with {@code options}; a new file gets {@code attributes}. */
    static UninterruptibleChannel open(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
            throws IOException {
        FileChannel plain = FileChannel.open(path, options, attributes);
        try {
            Set<OpenOption> again = new HashSet<>(options);
            again.remove(StandardOpenOption.CREATE_NEW);
            return new UninterruptibleChannel(plain, AsynchronousFileChannel.open(path, again, CALLER));
        } catch (IOException fault) {
            plain.close();
            throw fault;
        } catch (UnsupportedOperationException lacking) {
            plain.close();
            throw new IOException("its file system has no asynchronous channels", lacking);
        }
    }

    /**
     * Repeats {@code opening} until no interrupt disturbs it; for operations that may be repeated and leave nothing
     * open.
     */
    static <T> T uninterrupted(Opening<T> opening) throws IOException, OperatingFault {
        boolean isInterrupted = Thread.interrupted();
        try {
            while (true) {
                try {
                    return opening.run();
                } catch (ClosedByInterruptException again) {
                    isInterrupted |= Thread.interrupted();
                }
            }
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** An operation that opens something. */
    @FunctionalInterface
    interface Opening<T> {
        T run() throws IOException, OperatingFault;
    }

    /** Returns when the folder {@code path} is on the disk. */
    static void forceFolder(Path path) throws IOException {
        try (AsynchronousFileChannel folder =
                AsynchronousFileChannel.open(path, Set.of(StandardOpenOption.READ), CALLER)) {
            folder.force(true);
        }
    }

    /** Writes {@code source} from its position to its limit at {@code fileOffset}. */
    void write(ByteBuffer source, long fileOffset) throws IOException {
        long endOffset = fileOffset + source.remaining();
        while (source.hasRemaining()) {
            long offset = endOffset - source.remaining();
            try {
                if (plain.isOpen()) {
                    plain.write(source, offset);
                } else {
                    result(steady.write(source, offset));
                }
            } catch (ClosedChannelException interrupted) {
                check();
            }
        }
    }

    /** Reads into {@code target} once; returns the number of bytes, -1 at the end of the file. */
    int read(ByteBuffer target, long fileOffset) throws IOException {
        int start = target.position();
        while (true) {
            try {
                return plain.isOpen() ? plain.read(target, fileOffset) : result(steady.read(target, fileOffset));
            } catch (ClosedChannelException interrupted) {
                check();
                // The interrupt may have come after the bytes were transferred.
                target.position(start);
            }
        }
    }

    /** Returns when everything written is on the disk, and the length of the file too if {@code isWhole}. */
    void force(boolean isWhole) throws IOException {
        steady.force(isWhole);
    }

    void truncate(long lengthBytes) throws IOException {
        steady.truncate(lengthBytes);
    }

    long size() throws IOException {
        return steady.size();
    }

    /** Maps the whole file, of {@code lengthBytes}; before anything else is done with it. */
    MappedByteBuffer map(FileChannel.MapMode mode, long lengthBytes) throws IOException {
        return plain.map(mode, 0, lengthBytes);
    }

    /** Closes. Idempotent. */
    @Override
    public void close() {
        // Everything that had to be durable was forced; a failing close changes nothing about that.
        CloseHelper.quietClose(plain);
        CloseHelper.quietClose(steady);
    }

    private void check() throws IOException {
        if (!steady.isOpen()) {
            throw new ClosedChannelException();
        }
    }

    /** Returns the result of a read or write, which is complete before its future is returned. */
    private static int result(Future<Integer> done) throws IOException {
        boolean isInterrupted = Thread.interrupted();
        try {
            return done.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException fault ? fault : new IOException(e.getCause());
        } catch (InterruptedException e) {
            throw new IOException("a read or write was interrupted before it completed", e);
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Runs each task at once, on the calling thread. */
    private static final class CallersThread extends AbstractExecutorService {
        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public void shutdown() {}

        @Override
        public List<Runnable> shutdownNow() {
            return List.of();
        }

        @Override
        public boolean isShutdown() {
            return false;
        }

        @Override
        public boolean isTerminated() {
            return false;
        }

        @Override
        public boolean awaitTermination(long timeoutCount, TimeUnit unit) {
            return false;
        }
    }
}
