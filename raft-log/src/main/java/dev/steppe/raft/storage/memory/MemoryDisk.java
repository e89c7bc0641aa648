package dev.steppe.raft.storage.memory;

import dev.steppe.base.Invariant;
import dev.steppe.base.OperatingFault;
import dev.steppe.raft.storage.FileVerdict;
import dev.steppe.raft.storage.PrepareVerdict;
import dev.steppe.raft.storage.SequentialFile;
import dev.steppe.raft.storage.StorageDirectory;
import dev.steppe.raft.storage.StorageFile;
import dev.steppe.raft.storage.WriteStrategy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.TreeMap;

/**
 * The disk of one simulated server. Programs access it through {@link #hold()}; the simulation through everything else.
 * Owned by one thread.
 *
 * <p>The model: a write dirties 4 KiB pages; {@link #writeBack} lets any of them, or sectors of them, reach the disk at
 * any moment; a force writes all dirty pages of its file; a power loss keeps those sectors of each dirty page that a
 * {@link PowerLossModel} selects. Creating, changing and deleting a name take two steps each: the name changes for
 * programs, then on the disk, and the {@link PowerLossModel} decides whether a power loss in between keeps or undoes
 * it. A file without a name disappears with its program. A failed force marks pages clean without writing them, as
 * Linux does; a lying force does the same and reports success. A write can reach the wrong place on the disk
 * ({@link #misdirect}), and stored data can rot ({@link #flipBit}). The simulated latency of the device is added up and
 * can be queried; nothing waits.
 */
public final class MemoryDisk {
    /** What programs see of dirty pages after a failed force. */
    public enum AfterFailedForce {
        /** The written data, although the disk does not contain it (ext4, XFS). */
        KEPT,
        /** The data on the disk (btrfs). */
        REVERTED
    }

    /** Suffix of files received from elsewhere, which may be continued after a restart. */
    static final String ARRIVING = ".arriving";

    private static final long NEVER = -1;

    private record Page(String name, int page) implements Comparable<Page> {
        @Override
        public int compareTo(Page other) {
            int byName = name.compareTo(other.name);
            return byName != 0 ? byName : Integer.compare(page, other.page);
        }
    }

    private final MemoryNames names = new MemoryNames();
    /** Files that are being written and have no name yet. */
    private final List<MemoryFile> unnamedFiles = new ArrayList<>();
    /** Pages whose next write will be misdirected, and the pages that it will hit. */
    private final TreeMap<Page, Page> misdirected = new TreeMap<>();

    private long capacityBytes = Long.MAX_VALUE;
    private int epoch;
    private boolean isHeld;
    private long stepCount;
    private long failAtStep = NEVER;
    private long lieAtStep = NEVER;
    private long crashAtStep = NEVER;
    private AfterFailedForce afterFailedForce = AfterFailedForce.KEPT;
    private long stepLatencyNs;
    private long forceLatencyNs;
    private long delayNs;

    /** An empty disk of unlimited size. */
    public MemoryDisk() {}

    /**
     * Locks the disk's one directory for a program; a second program is refused until the first has closed it. Makes
     * every name durable, as the real directory does.
     */
    public StorageDirectory hold() throws OperatingFault {
        if (isHeld) {
            throw new OperatingFault("this memory disk is held by another server");
        }
        isHeld = true;
        names.unsynced().forEach(names::sync);
        return new Directory();
    }

    /** Limits the sum of all file lengths, in bytes; existing files remain. */
    public void limitTo(long newCapacityBytes) {
        capacityBytes = newCapacityBytes;
    }

    /** Number of steps so far: writes, forces, preparations, changes of a name, syncs of a folder. */
    public long stepCount() {
        return stepCount;
    }

    /** The step number {@code step} (the next is {@link #stepCount()}) will fail. */
    public void failAt(long step, AfterFailedForce how) {
        failAtStep = step;
        afterFailedForce = how;
    }

    /** The force or sync number {@code step} will return normally without writing anything to the disk. */
    public void lieAt(long step) {
        lieAtStep = step;
    }

    /** From step number {@code step} on the program is dead: that step and all later ones throw and change nothing. */
    public void crashAt(long step) {
        crashAtStep = step;
    }

    /** From now on each force takes {@code newForceLatencyNs}, every other step {@code newStepLatencyNs}. */
    void slowDown(long newStepLatencyNs, long newForceLatencyNs) {
        stepLatencyNs = newStepLatencyNs;
        forceLatencyNs = newForceLatencyNs;
    }

    /** The latency of all steps since the last call, in nanoseconds. */
    long takeDelayNs() {
        long taken = delayNs;
        delayNs = 0;
        return taken;
    }

    /**
     * Lets page {@code page} of file {@code name} reach the disk now, forced or not; the file may not be published yet.
     */
    public void writeBack(String name, int page) {
        writeBack(name, page, MemoryFile.ALL_SECTORS);
    }

    /** As {@link #writeBack(String, int)}, only for those sectors whose bit is set. */
    public void writeBack(String name, int page, int sectors) {
        written(name).writeBack(page, sectors);
    }

    /**
     * The next write of page {@code page} of file {@code name} to the disk hits page {@code otherPage} of file
     * {@code otherName} instead; its own place keeps its contents. Programs see that after the next power loss.
     */
    public void misdirect(String name, int page, String otherName, int otherPage) {
        misdirected.put(new Page(name, page), new Page(otherName, otherPage));
    }

    /** Pages of file {@code name}, published or not, that were written since its last force; a copy. */
    public BitSet dirtyPages(String name) {
        return written(name).dirtyPages();
    }

    /**
     * Kills the program while the machine continues: everything written remains, forced or not. The program's handles
     * become invalid.
     */
    public void killProgram() {
        epoch++;
        isHeld = false;
        failAtStep = NEVER;
        lieAtStep = NEVER;
        crashAtStep = NEVER;
        unnamedFiles.clear();
    }

    /**
     * The machine loses power: {@link #killProgram}, and {@code model} decides about each dirty page and unsynced name.
     */
    public void losePower(PowerLossModel model) {
        killProgram();
        names.files().forEach(file -> file.losePower(model));
        names.losePower(model);
    }

    /** Names created or deleted since their folder was synced, ascending. */
    List<String> unsyncedNames() {
        return names.unsynced();
    }

    /** Names of all files, ascending. */
    public List<String> names() {
        return List.copyOf(names.names());
    }

    /** Length of file {@code name} in bytes. */
    public int lengthBytes(String name) {
        return file(name).lengthBytes();
    }

    /** Flips bit {@code bit} (0..7) of the byte at {@code offset} of file {@code name}. */
    public void flipBit(String name, int offset, int bit) {
        file(name).flipBit(offset, bit);
    }

    /** Deletes file {@code name}. */
    public void dropFile(String name) {
        names.drop(name);
    }

    /** A copy of what programs see in file {@code name}. */
    public byte[] content(String name) {
        byte[] content = new byte[file(name).lengthBytes()];
        file(name).image().get(0, content);
        return content;
    }

    /** Stores a durable file with {@code content}, replacing any file of that name. */
    public void putFile(String name, byte[] content) {
        MemoryFile file = new MemoryFile(this, name, content.length);
        file.write(0, ByteBuffer.wrap(content));
        file.settle();
        names.putDurable(file);
    }

    /** An independent disk with the same files, both images, and no faults. */
    public MemoryDisk copy() {
        MemoryDisk copy = new MemoryDisk();
        copy.become(this);
        return copy;
    }

    /** Copies the files of {@code other}, both images; the program that held this disk is killed and all faults end. */
    public void become(MemoryDisk other) {
        killProgram();
        misdirected.clear();
        names.become(other.names, this);
    }

    /** Whether the write of a page was misdirected just now. */
    boolean isMisdirected(MemoryFile file, int page) {
        Page target = misdirected.isEmpty() ? null : misdirected.remove(new Page(file.name(), page));
        if (target == null) {
            return false;
        }
        MemoryFile hit = names.find(target.name);
        if (hit != null) {
            hit.receive(target.page, file.seenPage(page));
        }
        return true;
    }

    int epoch() {
        return epoch;
    }

    void checkAlive(int handleEpoch) throws OperatingFault {
        if (handleEpoch != epoch) {
            throw new OperatingFault("the program that held this disk is dead");
        }
    }

    void beforeWrite(MemoryFile file) throws OperatingFault {
        if (beginStep()) {
            throw new OperatingFault("write of " + file.name() + " failed on demand");
        }
    }

    void force(MemoryFile file) throws OperatingFault {
        boolean isLie = stepCount == lieAtStep;
        delayNs += forceLatencyNs - stepLatencyNs;
        if (beginStep()) {
            if (afterFailedForce == AfterFailedForce.REVERTED) {
                file.revert();
            } else {
                file.forgetDirty();
            }
            throw new OperatingFault("force of " + file.name() + " failed on demand");
        }
        if (isLie) {
            file.forgetDirty();
        } else {
            file.settle();
        }
    }

    /** Counts a step; true if it must fail. */
    private boolean beginStep() throws OperatingFault {
        long step = stepCount++;
        delayNs += stepLatencyNs;
        if (crashAtStep != NEVER && step >= crashAtStep) {
            throw new OperatingFault("the program crashed on demand at step " + step);
        }
        return step == failAtStep;
    }

    private MemoryFile written(String name) {
        for (int i = unnamedFiles.size() - 1; i >= 0; i--) {
            if (unnamedFiles.get(i).name().equals(name)) {
                return unnamedFiles.get(i);
            }
        }
        return file(name);
    }

    private MemoryFile file(String name) {
        MemoryFile file = names.find(name);
        if (file == null) {
            throw Invariant.broken("no such file", name);
        }
        return file;
    }

    private PrepareVerdict prepareFile(String name, int lengthBytes, ByteBuffer head) throws OperatingFault {
        if (names.find(name) != null) {
            throw Invariant.broken("a file was prepared twice", name);
        }
        MemoryFile file = MemoryFile.empty(this, name, lengthBytes);
        beforeWrite(file);
        if (!hasSpaceFor(lengthBytes)) {
            return PrepareVerdict.NO_SPACE;
        }
        begin(file);
        file.append(head.duplicate());
        file.append(ByteBuffer.allocate(lengthBytes - head.remaining()));
        force(file);
        publish(file);
        return PrepareVerdict.PREPARED;
    }

    private boolean hasSpaceFor(int newBytes) {
        return newBytes <= freeBytes();
    }

    private long freeBytes() {
        if (capacityBytes == Long.MAX_VALUE) {
            return Long.MAX_VALUE;
        }
        long usedBytes = 0;
        for (String name : names.names()) {
            usedBytes += lengthBytes(name);
        }
        for (MemoryFile file : unnamedFiles) {
            usedBytes += file.lengthBytes();
        }
        return capacityBytes - usedBytes;
    }

    /** Adds a file without a name, which uses space from now on. */
    void begin(MemoryFile file) {
        unnamedFiles.add(file);
    }

    /** Frees the space of a file. */
    void abandon(MemoryFile file) {
        unnamedFiles.remove(file);
    }

    FileVerdict append(MemoryFile file, ByteBuffer source) throws OperatingFault {
        beforeWrite(file);
        if (!hasSpaceFor(source.remaining())) {
            return FileVerdict.NO_SPACE;
        }
        file.append(source);
        return FileVerdict.DONE;
    }

    void publish(MemoryFile file) throws OperatingFault {
        String name = file.name();
        if (beginStep()) {
            throw new OperatingFault("naming of " + name + " failed on demand");
        }
        abandon(file);
        names.put(file);
        syncName(name);
    }

    /** The file of that name; creates an empty one if there is none. */
    MemoryFile resume(String name, int capacityBytes) throws OperatingFault {
        MemoryFile found = names.find(name);
        if (found != null) {
            return found;
        }
        MemoryFile file = MemoryFile.empty(this, name, capacityBytes);
        names.put(file);
        syncName(name);
        return file;
    }

    /** Gives a file another name, replacing any file of that name. */
    void publish(String from, String to) throws OperatingFault {
        if (beginStep()) {
            throw new OperatingFault("naming of " + to + " failed on demand");
        }
        names.remove(to);
        names.rename(from, to);
        syncName(to);
    }

    private void deleteFile(String name) throws OperatingFault {
        if (beginStep()) {
            throw new OperatingFault("deletion of " + name + " failed on demand");
        }
        names.remove(name);
        syncName(name);
    }

    private void renameFile(String from, String to) throws OperatingFault {
        if (beginStep()) {
            throw new OperatingFault("renaming of " + from + " failed on demand");
        }
        names.rename(from, to);
        syncName(to);
        if (!MemoryNames.folderOf(from).equals(MemoryNames.folderOf(to))) {
            syncName(from);
        }
    }

    /** Makes the names in the folder of {@code changedName} durable. */
    private void syncName(String changedName) throws OperatingFault {
        boolean isLie = stepCount == lieAtStep;
        if (beginStep()) {
            throw new OperatingFault("sync of the folder of " + changedName + " failed on demand");
        }
        if (!isLie) {
            names.sync(changedName);
        }
    }

    /** The directory as one program holds it. */
    private final class Directory implements StorageDirectory {
        private final int heldEpoch = epoch;

        @Override
        public List<String> names() {
            return MemoryDisk.this.names().stream()
                    .filter(name -> !name.endsWith(ARRIVING))
                    .toList();
        }

        @Override
        public StorageFile open(String name, WriteStrategy strategy) throws OperatingFault {
            checkAlive(heldEpoch);
            return file(name).handle();
        }

        @Override
        public PrepareVerdict prepare(String name, int lengthBytes, ByteBuffer head) throws OperatingFault {
            checkAlive(heldEpoch);
            return prepareFile(name, lengthBytes, head);
        }

        @Override
        public SequentialFile create(String name) throws OperatingFault {
            checkAlive(heldEpoch);
            return MemorySequence.create(MemoryDisk.this, name);
        }

        @Override
        public SequentialFile resume(String name) throws OperatingFault {
            checkAlive(heldEpoch);
            return MemorySequence.resume(MemoryDisk.this, name);
        }

        @Override
        public List<String> unpublished() {
            return MemoryDisk.this.names().stream()
                    .filter(name -> name.endsWith(ARRIVING))
                    .map(name -> name.substring(0, name.length() - ARRIVING.length()))
                    .toList();
        }

        @Override
        public void abandon(String name) throws OperatingFault {
            checkAlive(heldEpoch);
            if (names.find(name + ARRIVING) != null) {
                deleteFile(name + ARRIVING);
            }
        }

        @Override
        public SequentialFile openSequential(String name) throws OperatingFault {
            checkAlive(heldEpoch);
            MemoryFile file = names.find(name);
            if (file == null) {
                throw new OperatingFault("cannot open " + name + ": no such file");
            }
            return MemorySequence.open(MemoryDisk.this, file);
        }

        @Override
        public void delete(String name) throws OperatingFault {
            checkAlive(heldEpoch);
            deleteFile(name);
        }

        @Override
        public void rename(String from, String to) throws OperatingFault {
            checkAlive(heldEpoch);
            renameFile(from, to);
        }

        @Override
        public long freeBytes() {
            return Math.max(0, MemoryDisk.this.freeBytes());
        }

        @Override
        public boolean isDurable() {
            return true;
        }

        @Override
        public void close() {
            if (heldEpoch == epoch) {
                isHeld = false;
            }
        }
    }
}
