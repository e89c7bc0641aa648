package dev.steppe.raft.storage.file;

import dev.steppe.base.Invariant;
import dev.steppe.base.OperatingFault;
import dev.steppe.raft.storage.FileVerdict;
import dev.steppe.raft.storage.SequentialFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import org.agrona.CloseHelper;
import org.jspecify.annotations.Nullable;

/** One sequential file, written and read by position through its channel. Owned by one thread. */
final class ChannelFile implements SequentialFile {
    private final String name;
    private final Path target;
    private final Path unfinished;
    private final Fence fence;
    private @Nullable UninterruptibleChannel channel;
    /** Whether an unpublished file is kept for the next process. */
    private boolean isPersistent;

    private boolean isPublished;
    private Runnable onClose = () -> {};
    private long lengthBytes;
    private long forcedBytes;

    private ChannelFile(String name, Path target, Path unfinished, Fence fence) {
        this.name = name;
        this.target = target;
        this.unfinished = unfinished;
        this.fence = fence;
    }

    /**
     * Creates a file that will be {@code target}; {@code ordinal} distinguishes it from others with the same future
     * name.
     */
    static ChannelFile create(String name, Path target, int ordinal, Fence fence) {
        String unfinishedName = target.getFileName() + "." + ordinal + FileDirectory.UNFINISHED;
        return new ChannelFile(name, target, target.resolveSibling(unfinishedName), fence);
    }

    /** Opens a file that will be {@code target}, and continues what an earlier process has left of it. */
    static ChannelFile resume(String name, Path target, Fence fence) throws OperatingFault {
        Path unfinished = target.resolveSibling(target.getFileName() + FileDirectory.ARRIVING);
        ChannelFile file = new ChannelFile(name, target, unfinished, fence);
        file.isPersistent = true;
        try {
            if (Files.exists(unfinished, LinkOption.NOFOLLOW_LINKS)) {
                file.channel = file.begin(StandardOpenOption.CREATE);
                file.lengthBytes = file.channel.size();
            }
            return file;
        } catch (IOException fault) {
            throw new OperatingFault("cannot open " + unfinished + "; check the disk, then restart this server", fault);
        }
    }

    /** Opens a published file. */
    static ChannelFile open(String name, Path target, Fence fence) throws OperatingFault {
        ChannelFile file = new ChannelFile(name, target, target, fence);
        try {
            file.channel =
                    UninterruptibleChannel.open(target, Set.of(StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS));
            file.isPublished = true;
            file.lengthBytes = file.channel.size();
            file.forcedBytes = file.lengthBytes;
            return file;
        } catch (IOException fault) {
            file.close();
            throw new OperatingFault("cannot open " + target + "; check that this user may read it", fault);
        }
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public long lengthBytes() {
        return lengthBytes;
    }

    @Override
    public FileVerdict append(ByteBuffer source) throws OperatingFault {
        if (isPublished) {
            throw Invariant.broken("a published file was appended to", name);
        }
        int startPosition = source.position();
        long endOffset = lengthBytes + source.remaining();
        try {
            if (channel == null) {
                channel = begin(StandardOpenOption.CREATE_NEW);
            }
            channel.write(source, lengthBytes);
            lengthBytes = endOffset;
            return FileVerdict.DONE;
        } catch (IOException fault) {
            if (!DiskFull.isReasonOf(fault, unfinished, source.remaining())) {
                throw new OperatingFault("cannot write " + name + "; check the disk, then restart this server", fault);
            }
            source.position(startPosition);
            cutPartialWrite();
            return FileVerdict.NO_SPACE;
        }
    }

    @Override
    public void cut(long newLengthBytes) throws OperatingFault {
        lengthBytes = newLengthBytes;
        cutPartialWrite();
    }

    @Override
    public void force() throws OperatingFault {
        try {
            if (channel != null) {
                channel.force(false);
            }
            if (isPersistent && forcedBytes == 0) {
                FileDirectory.syncParent(unfinished);
            }
            forcedBytes = lengthBytes;
        } catch (IOException fault) {
            throw new OperatingFault("cannot force " + name + "; check the disk, then restart this server", fault);
        }
    }

    @Override
    public FileVerdict publish() throws OperatingFault {
        if (isPublished || channel == null || forcedBytes != lengthBytes) {
            throw Invariant.broken(
                    "a file was published twice, or before it was forced: " + name + ": length, forced",
                    lengthBytes,
                    forcedBytes);
        }
        fence.checkFile();
        try {
            Files.move(unfinished, target, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException fault) {
            if (DiskFull.isReasonOf(fault)) {
                return FileVerdict.NO_SPACE;
            }
            throw new OperatingFault("cannot rename " + unfinished + "; check the disk, then restart", fault);
        }
        isPublished = true;
        FileDirectory.syncParent(target);
        return FileVerdict.DONE;
    }

    @Override
    public void read(long fileOffset, ByteBuffer buffer) throws OperatingFault {
        long endOffset = fileOffset + buffer.remaining();
        if (fileOffset < 0 || fileOffset > lengthBytes || endOffset > lengthBytes || channel == null) {
            throw Invariant.broken("read beyond the file: offset, end, length", fileOffset, endOffset, lengthBytes);
        }
        try {
            while (buffer.hasRemaining()) {
                if (channel.read(buffer, endOffset - buffer.remaining()) < 0) {
                    throw new OperatingFault(target + " was truncated by another program");
                }
            }
        } catch (IOException fault) {
            throw new OperatingFault("cannot read " + target + "; check the disk", fault);
        }
    }

    /** Runs {@code action} when this open file is closed. */
    void onClose(Runnable action) {
        onClose = action;
    }

    @Override
    public void close() {
        if (channel == null) {
            return;
        }
        channel.close();
        channel = null;
        onClose.run();
        if (!isPublished && !isPersistent) {
            removeUnfinished();
        }
    }

    private UninterruptibleChannel begin(StandardOpenOption creation) throws IOException {
        return UninterruptibleChannel.open(
                unfinished,
                Set.of(creation, StandardOpenOption.READ, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS),
                PosixFiles.ownerOnlyFile(unfinished));
    }

    /** Removes the partial append after the disk ran full, so that it can be repeated. */
    private void cutPartialWrite() throws OperatingFault {
        try {
            if (channel != null) {
                channel.truncate(lengthBytes);
            }
        } catch (IOException fault) {
            throw new OperatingFault("cannot truncate " + name + "; check the disk, then restart this server", fault);
        }
    }

    /** Best effort: remaining files are removed when the directory is locked the next time. */
    private void removeUnfinished() {
        CloseHelper.quietClose(() -> Files.deleteIfExists(unfinished));
    }
}
