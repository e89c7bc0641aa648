package dev.steppe.raft.storage;

import dev.steppe.base.OperatingFault;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A directory that becomes read-only after its first fault: once a write or force of any of its files has failed, every
 * later write, force, preparation, publication, renaming and deletion fails with that fault. Reads continue. The same
 * applies from the moment its server has stopped after a fault of any other kind.
 *
 * <p>After a failed force the kernel marks pages clean that never reached the disk, and the next force succeeds; so a
 * retry would acknowledge data that is not durable. Sources: 1. Rebello et al., Can Applications Recover from fsync
 * Failures, ATC 2020. 2. PostgreSQL's fsyncgate, 2018.
 */
public final class LatchedDirectory implements StorageDirectory {
    private final StorageDirectory directory;
    private final BooleanSupplier isServerStopped;
    private volatile @Nullable OperatingFault firstFault;

    /** Guards {@code directory}, which must not be used directly from now on. */
    public LatchedDirectory(StorageDirectory directory) {
        this(directory, () -> false);
    }

    /**
     * Guards {@code directory} for a server that may stop for other reasons; {@code isServerStopped} is checked before
     * each write.
     */
    public LatchedDirectory(StorageDirectory directory, BooleanSupplier isServerStopped) {
        this.directory = directory;
        this.isServerStopped = isServerStopped;
    }

    /** Wraps {@code directory} in a guard; returns {@code directory} itself if it is guarded already. */
    public static LatchedDirectory of(StorageDirectory directory) {
        return directory instanceof LatchedDirectory guarded ? guarded : new LatchedDirectory(directory);
    }

    /** True once a write, a force or a preparation has failed, or the server has stopped. Any thread. */
    public boolean isLatched() {
        return firstFault != null || isServerStopped.getAsBoolean();
    }

    @Override
    public List<String> names() throws OperatingFault {
        return directory.names();
    }

    @Override
    public StorageFile open(String name, WriteStrategy strategy) throws OperatingFault {
        return new LatchedFile(this, directory.open(name, strategy));
    }

    @Override
    public PrepareVerdict prepare(String name, int lengthBytes, ByteBuffer head) throws OperatingFault {
        check();
        try {
            return directory.prepare(name, lengthBytes, head);
        } catch (OperatingFault fault) {
            throw latch(fault);
        }
    }

    @Override
    public SequentialFile create(String name) throws OperatingFault {
        return new LatchedSequentialFile(this, directory.create(name));
    }

    @Override
    public SequentialFile resume(String name) throws OperatingFault {
        return new LatchedSequentialFile(this, directory.resume(name));
    }

    @Override
    public List<String> unpublished() throws OperatingFault {
        return directory.unpublished();
    }

    @Override
    public void abandon(String name) throws OperatingFault {
        check();
        try {
            directory.abandon(name);
        } catch (OperatingFault fault) {
            throw latch(fault);
        }
    }

    @Override
    public SequentialFile openSequential(String name) throws OperatingFault {
        return new LatchedSequentialFile(this, directory.openSequential(name));
    }

    @Override
    public void delete(String name) throws OperatingFault {
        check();
        try {
            directory.delete(name);
        } catch (OperatingFault fault) {
            throw latch(fault);
        }
    }

    @Override
    public void rename(String from, String to) throws OperatingFault {
        check();
        try {
            directory.rename(from, to);
        } catch (OperatingFault fault) {
            throw latch(fault);
        }
    }

    @Override
    public void checkPresence() throws OperatingFault {
        try {
            directory.checkPresence();
        } catch (OperatingFault fault) {
            throw latch(fault);
        }
    }

    @Override
    public long freeBytes() {
        return directory.freeBytes();
    }

    @Override
    public String place() {
        return directory.place();
    }

    @Override
    public boolean isDurable() {
        return directory.isDurable();
    }

    @Override
    public boolean isMediumKnown() {
        return directory.isMediumKnown();
    }

    @Override
    public void close() {
        directory.close();
    }

    /** Throws the first fault, if there was one. */
    void check() throws OperatingFault {
        OperatingFault fault = firstFault;
        if (fault != null) {
            throw new OperatingFault("this directory was given up after a fault: " + fault.getMessage(), fault);
        }
        if (isServerStopped.getAsBoolean()) {
            throw new OperatingFault("this server has stopped after a fault and writes nothing more");
        }
    }

    /** Stores {@code fault} if it is the first, and returns it. */
    OperatingFault latch(OperatingFault fault) {
        if (firstFault == null) {
            firstFault = fault;
        }
        return fault;
    }
}
