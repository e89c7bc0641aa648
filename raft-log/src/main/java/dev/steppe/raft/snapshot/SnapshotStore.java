package dev.steppe.raft.snapshot;

import dev.steppe.base.Invariant;
import dev.steppe.base.OperatingFault;
import dev.steppe.raft.storage.StorageDirectory;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots of one server: which exist, which are valid, which can be removed. Owned by the snapshot agent.
 *
 * <p>Keeps the two newest valid snapshots, or only the newest if disk space is short. A snapshot that was written or
 * received counts as valid only after the whole file was read back; until then neither older snapshots nor the log
 * before it are removed. So after a crash at any point, and after damage to any one file, there is a snapshot with the
 * whole log after it. An invalid file stays until there are two newer valid ones, for diagnosis; nothing depends on it.
 *
 * <p>Older files, valid or not, are deleted oldest first, with a sync of the folder after each. A leader also keeps a
 * snapshot that it is sending, in ranges that are independent of its chunks.
 */
public final class SnapshotStore {
    private static final int KEPT_COUNT = 2;

    private final StorageDirectory directory;
    private final long clusterId;
    /** The snapshot files, ascending by index and term. */
    private final List<SnapshotFile> files = new ArrayList<>();

    private int keptCount = KEPT_COUNT;
    private @Nullable SnapshotFile fileInVerification;
    private @Nullable SnapshotVerifier verifier;

    private SnapshotStore(StorageDirectory directory, long clusterId) {
        this.directory = directory;
        this.clusterId = clusterId;
    }

    /** Lists the files in {@code directory} without reading them. Files with other names are ignored. */
    public static SnapshotStore open(StorageDirectory directory, long clusterId) throws OperatingFault {
        SnapshotStore store = new SnapshotStore(directory, clusterId);
        for (String name : directory.names()) {
            if (SnapshotLayout.isName(name)) {
                store.files.add(new SnapshotFile(name));
            }
        }
        return store;
    }

    /**
     * A writer or receiver has published a file in this directory. The file must be verified, even if it replaced a
     * verified one.
     */
    public void added(SnapshotPosition position) {
        SnapshotFile file = new SnapshotFile(SnapshotLayout.nameOf(position.index(), position.term()));
        int place = 0;
        while (place < files.size() && files.get(place).name.compareTo(file.name) < 0) {
            place++;
        }
        if (place < files.size() && files.get(place).name.equals(file.name)) {
            if (files.get(place) == fileInVerification) {
                endVerification();
            }
            file.pinCount = files.remove(place).pinCount;
        }
        files.add(place, file);
    }

    /**
     * Reads the next chunk of the newest unverified file.
     *
     * @return false if there is none
     */
    public boolean verifyNext() throws OperatingFault {
        if (verifier == null) {
            SnapshotFile file = newestUnknown();
            if (file == null) {
                return false;
            }
            fileInVerification = file;
            verifier = new SnapshotVerifier(directory.openSequential(file.name), clusterId);
        }
        if (fileInVerification != null && !verifier.step()) {
            fileInVerification.lengthBytes = verifier.lengthBytes();
            fileInVerification.refusal = verifier.refusal();
            fileInVerification.header = fileInVerification.refusal == null ? verifier.header() : null;
            endVerification();
        }
        return true;
    }

    /** Header of the newest valid snapshot; null if there is none. */
    public @Nullable SnapshotHeader newest() {
        SnapshotFile file = verified(0);
        return file == null ? null : file.header;
    }

    /** Length of the file of {@link #newest()}; 0 if there is none. */
    public long newestBytes() {
        SnapshotFile file = verified(0);
        return file == null ? 0 : file.lengthBytes;
    }

    /** Whether the whole file of this snapshot was read back and is valid. */
    public boolean isVerified(SnapshotPosition position) {
        String name = SnapshotLayout.nameOf(position.index(), position.term());
        return files.stream().anyMatch(file -> file.name.equals(name) && file.header != null);
    }

    /**
     * Sets whether only the newest valid snapshot is kept, because disk space is short. Until there is a second one
     * again, a member whose only file is damaged must be restored by the others.
     */
    public void keepNewestOnly(boolean isAlone) {
        keptCount = isAlone ? 1 : KEPT_COUNT;
    }

    /**
     * The log may be truncated up to this index: that of the older of two valid snapshots, so that after the loss of
     * either file the other still has the whole log after it. 0 with fewer than two. If only the newest is kept, its
     * index.
     */
    public long prefixEndIndex() {
        SnapshotFile file = verified(keptCount - 1);
        return file == null || file.header == null ? 0 : file.header.position().index();
    }

    /** One message for each invalid file, oldest first. */
    public List<String> refusals() {
        List<String> refusals = new ArrayList<>();
        for (SnapshotFile file : files) {
            if (file.refusal != null) {
                refusals.add(file.refusal);
            }
        }
        return refusals;
    }

    /**
     * Removes the oldest file that is no longer needed and syncs the folder. A file is needed until there are two newer
     * valid ones, and while a transfer reads it. One file a call.
     *
     * @return false if there was none
     */
    public boolean removeNext() throws OperatingFault {
        SnapshotFile oldestKept = verified(keptCount - 1);
        if (oldestKept == null) {
            return false;
        }
        int place = 0;
        while (files.get(place) != oldestKept && files.get(place).pinCount > 0) {
            place++;
        }
        SnapshotFile file = files.get(place);
        if (file == oldestKept) {
            return false;
        }
        if (file == fileInVerification) {
            endVerification();
        }
        directory.delete(file.name);
        files.remove(place);
        return true;
    }

    /** Opens the newest valid snapshot for a restore; null if there is none. */
    public @Nullable SnapshotReader read() throws OperatingFault {
        SnapshotFile file = verified(0);
        return file == null ? null : SnapshotReader.open(directory.openSequential(file.name), clusterId);
    }

    /**
     * Opens the newest valid snapshot for one transfer, which keeps the file until it is closed; null if there is none.
     */
    public @Nullable OutgoingSnapshot send() throws OperatingFault {
        SnapshotFile file = verified(0);
        if (file == null || file.header == null) {
            return null;
        }
        OutgoingSnapshot snapshot =
                new OutgoingSnapshot(directory.openSequential(file.name), file.header.position(), this::unpin);
        file.pinCount++;
        return snapshot;
    }

    private void unpin(String name) {
        for (SnapshotFile file : files) {
            if (file.name.equals(name)) {
                file.pinCount--;
                return;
            }
        }
        throw Invariant.broken("a snapshot was removed while a transfer was reading it", name);
    }

    private @Nullable SnapshotFile newestUnknown() {
        for (int i = files.size() - 1; i >= 0; i--) {
            if (files.get(i).header == null && files.get(i).refusal == null) {
                return files.get(i);
            }
        }
        return null;
    }

    /** The valid file that has {@code newerCount} newer valid ones. */
    private @Nullable SnapshotFile verified(int newerCount) {
        int seenCount = 0;
        for (int i = files.size() - 1; i >= 0; i--) {
            if (files.get(i).header != null && seenCount++ == newerCount) {
                return files.get(i);
            }
        }
        return null;
    }

    private void endVerification() {
        if (verifier != null) {
            verifier.close();
        }
        verifier = null;
        fileInVerification = null;
    }

    /** One file; unverified while it has neither header nor refusal. */
    private static final class SnapshotFile {
        private final String name;
        private @Nullable SnapshotHeader header;
        private @Nullable String refusal;
        private int pinCount;
        private long lengthBytes;

        SnapshotFile(String name) {
            this.name = name;
        }
    }
}
