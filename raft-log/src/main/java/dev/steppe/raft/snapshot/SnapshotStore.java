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
    private final List<Item> items = new ArrayList<>();

    private int keptCount = KEPT_COUNT;
    private @Nullable Item itemInVerification;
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
                store.items.add(new Item(name));
            }
        }
        return store;
    }

    /**
     * A writer or receiver has published a file in this directory. The file must be verified, even if it replaced a
     * verified one.
     */
    public void added(SnapshotPosition position) {
        Item item = new Item(SnapshotLayout.nameOf(position.index(), position.term()));
        int place = 0;
        while (place < items.size() && items.get(place).name.compareTo(item.name) < 0) {
            place++;
        }
        if (place < items.size() && items.get(place).name.equals(item.name)) {
            if (items.get(place) == itemInVerification) {
                endVerification();
            }
            item.pinCount = items.remove(place).pinCount;
        }
        items.add(place, item);
    }

    /**
     * Reads the next chunk of the newest unverified file.
     *
     * @return false if there is none
     */
    public boolean verifyNext() throws OperatingFault {
        if (verifier == null) {
            Item item = newestUnknown();
            if (item == null) {
                return false;
            }
            itemInVerification = item;
            verifier = new SnapshotVerifier(directory.openSequential(item.name), clusterId);
        }
        if (itemInVerification != null && !verifier.step()) {
            itemInVerification.lengthBytes = verifier.lengthBytes();
            itemInVerification.refusal = verifier.refusal();
            itemInVerification.header = itemInVerification.refusal == null ? verifier.header() : null;
            endVerification();
        }
        return true;
    }

    /** Header of the newest valid snapshot; null if there is none. */
    public @Nullable SnapshotHeader newest() {
        Item item = verified(0);
        return item == null ? null : item.header;
    }

    /** Length of the file of {@link #newest()}; 0 if there is none. */
    public long newestBytes() {
        Item item = verified(0);
        return item == null ? 0 : item.lengthBytes;
    }

    /** Whether the whole file of this snapshot was read back and is valid. */
    public boolean isVerified(SnapshotPosition position) {
        String name = SnapshotLayout.nameOf(position.index(), position.term());
        return items.stream().anyMatch(item -> item.name.equals(name) && item.header != null);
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
        Item item = verified(keptCount - 1);
        return item == null || item.header == null ? 0 : item.header.position().index();
    }

    /** One message for each invalid file, oldest first. */
    public List<String> refusals() {
        List<String> refusals = new ArrayList<>();
        for (Item item : items) {
            if (item.refusal != null) {
                refusals.add(item.refusal);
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
        Item oldestKept = verified(keptCount - 1);
        if (oldestKept == null) {
            return false;
        }
        int place = 0;
        while (items.get(place) != oldestKept && items.get(place).pinCount > 0) {
            place++;
        }
        Item item = items.get(place);
        if (item == oldestKept) {
            return false;
        }
        if (item == itemInVerification) {
            endVerification();
        }
        directory.delete(item.name);
        items.remove(place);
        return true;
    }

    /** Opens the newest valid snapshot for a restore; null if there is none. */
    public @Nullable SnapshotReader read() throws OperatingFault {
        Item item = verified(0);
        return item == null ? null : SnapshotReader.open(directory.openSequential(item.name), clusterId);
    }

    /**
     * Opens the newest valid snapshot for one transfer, which keeps the file until it is closed; null if there is none.
     */
    public @Nullable OutgoingSnapshot send() throws OperatingFault {
        Item item = verified(0);
        if (item == null || item.header == null) {
            return null;
        }
        OutgoingSnapshot snapshot =
                new OutgoingSnapshot(directory.openSequential(item.name), item.header.position(), this::unpin);
        item.pinCount++;
        return snapshot;
    }

    private void unpin(String name) {
        for (Item item : items) {
            if (item.name.equals(name)) {
                item.pinCount--;
                return;
            }
        }
        throw Invariant.broken("a snapshot was removed under a transfer", name);
    }

    private @Nullable Item newestUnknown() {
        for (int i = items.size() - 1; i >= 0; i--) {
            if (items.get(i).header == null && items.get(i).refusal == null) {
                return items.get(i);
            }
        }
        return null;
    }

    /** The valid item that has {@code newerCount} newer valid ones. */
    private @Nullable Item verified(int newerCount) {
        int seenCount = 0;
        for (int i = items.size() - 1; i >= 0; i--) {
            if (items.get(i).header != null && seenCount++ == newerCount) {
                return items.get(i);
            }
        }
        return null;
    }

    private void endVerification() {
        if (verifier != null) {
            verifier.close();
        }
        verifier = null;
        itemInVerification = null;
    }

    /** One file; unverified while it has neither header nor refusal. */
    private static final class Item {
        private final String name;
        private @Nullable SnapshotHeader header;
        private @Nullable String refusal;
        private int pinCount;
        private long lengthBytes;

        Item(String name) {
            this.name = name;
        }
    }
}
