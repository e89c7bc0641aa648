package dev.steppe.raft.storage.memory;

import dev.steppe.base.Invariant;
import dev.steppe.base.OperatingFault;
import dev.steppe.raft.storage.FileVerdict;
import dev.steppe.raft.storage.SequentialFile;
import java.nio.ByteBuffer;

/** One opening of a sequential file by one program; invalid after the program was killed or the power lost. */
final class MemorySequence implements SequentialFile {
    private static final int FIRST_BYTES = MemoryFile.PAGE_BYTES;

    private final MemoryDisk disk;
    private final MemoryFile file;
    private final int epoch;
    private final String name;
    private final boolean isPersistent;
    private boolean isPublished;
    private boolean isClosed;
    private int forcedBytes;

    private MemorySequence(MemoryDisk disk, MemoryFile file, String name, boolean isPersistent, boolean isPublished) {
        this.disk = disk;
        this.file = file;
        this.name = name;
        this.isPersistent = isPersistent;
        this.isPublished = isPublished;
        epoch = disk.epoch();
    }

    /** A file that will get {@code name}. */
    static MemorySequence create(MemoryDisk disk, String name) {
        MemoryFile file = MemoryFile.empty(disk, name, FIRST_BYTES);
        disk.begin(file);
        return new MemorySequence(disk, file, name, false, false);
    }

    /** A file that will get {@code name}, and continues what an earlier program has left of it. */
    static MemorySequence resume(MemoryDisk disk, String name) throws OperatingFault {
        MemoryFile file = disk.resume(name + MemoryDisk.ARRIVING, FIRST_BYTES);
        return new MemorySequence(disk, file, name, true, false);
    }

    /** A published file. */
    static MemorySequence open(MemoryDisk disk, MemoryFile file) {
        return new MemorySequence(disk, file, file.name(), false, true);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public long lengthBytes() {
        return file.lengthBytes();
    }

    @Override
    public FileVerdict append(ByteBuffer source) throws OperatingFault {
        disk.checkAlive(epoch);
        if (isPublished) {
            throw Invariant.broken("a published file was appended to", name());
        }
        return disk.append(file, source);
    }

    @Override
    public void cut(long newLengthBytes) throws OperatingFault {
        disk.checkAlive(epoch);
        file.cut((int) newLengthBytes);
    }

    @Override
    public void force() throws OperatingFault {
        disk.checkAlive(epoch);
        disk.force(file);
        forcedBytes = file.lengthBytes();
    }

    @Override
    public FileVerdict publish() throws OperatingFault {
        disk.checkAlive(epoch);
        if (isPublished || forcedBytes != file.lengthBytes()) {
            throw Invariant.broken(
                    "a file was published twice, or before it was forced: " + name() + ": length, forced",
                    file.lengthBytes(),
                    forcedBytes);
        }
        if (isPersistent) {
            disk.publish(file.name(), name);
        } else {
            disk.publish(file);
        }
        isPublished = true;
        return FileVerdict.DONE;
    }

    @Override
    public void read(long fileOffset, ByteBuffer target) throws OperatingFault {
        disk.checkAlive(epoch);
        long endOffset = fileOffset + target.remaining();
        if (fileOffset < 0 || fileOffset > file.lengthBytes() || endOffset > file.lengthBytes()) {
            throw Invariant.broken(
                    "read beyond the file: offset, end, length", fileOffset, endOffset, file.lengthBytes());
        }
        int readBytes = target.remaining();
        target.put(target.position(), file.image(), (int) fileOffset, readBytes);
        target.position(target.position() + readBytes);
    }

    @Override
    public void close() {
        if (!isClosed && !isPublished && !isPersistent) {
            disk.abandon(file);
        }
        isClosed = true;
    }
}
