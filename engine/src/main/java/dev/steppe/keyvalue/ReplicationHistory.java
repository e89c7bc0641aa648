package dev.steppe.keyvalue;

import java.util.ArrayList;
import java.util.List;

/**
 * The versions of the replicated objects that an authoritative region has published. A restore rolls this row back
 * together with the objects, and the next version begins a new epoch. So a version that the restore has undone is never
 * part of the history again, whatever indexes the log reaches.
 *
 * <p>An epoch is a run of versions by one leader, with a random ID. A follower whose version is not in the history has
 * diverged. So has a follower that was away for more than 128 epochs. A follower that has a history was authoritative:
 * it marks all its objects as copies, deletes the history, and has diverged too.
 *
 * @param epochs the last version of each epoch, oldest first; at least one
 * @param hash the hash of the objects in the newest version
 */
public record ReplicationHistory(List<Version> epochs, long hash) {
    /** One row, whose key is the empty text. */
    public static final KeyValueTable<String, ReplicationHistory> TABLE = new KeyValueTable<>(
            "replication/history",
            KeyCodec.SINGLE,
            RowCodec.json(1, ReplicationHistory::fields, ReplicationHistory::of),
            KeyValueTable.Owner.none());

    private static final int EPOCHS_MAX = 128;

    /**
     * A version of the replicated objects.
     *
     * @param epoch a random number, shared by consecutive versions of one leader
     * @param index an index of the authoritative region's log
     */
    public record Version(long epoch, long index) {
        /** Before the first version; part of every history. */
        public static final Version NONE = new Version(0, 0);

        /** A version that no history contains; {@code index} is positive. */
        public static Version outsideHistories(long index) {
            return new Version(0, index);
        }

        JsonFields fields() {
            return new JsonFields().put("Epoch", epoch).put("Index", index);
        }

        static Version of(JsonFields fields) {
            return new Version(fields.number("Epoch"), fields.number("Index"));
        }
    }

    /** Takes an ordered copy. */
    public ReplicationHistory {
        epochs = List.copyOf(epochs);
        if (epochs.isEmpty()) {
            throw new IllegalArgumentException("a history needs a version");
        }
    }

    /** The newest version. */
    public Version head() {
        return epochs.get(epochs.size() - 1);
    }

    /** Whether the newest version is {@code version}, or follows from it. */
    public boolean contains(Version version) {
        return version.equals(Version.NONE)
                || epochs.stream().anyMatch(last -> last.epoch == version.epoch && last.index >= version.index);
    }

    /** This history with one more version; forgets the oldest epoch if there are too many. */
    public ReplicationHistory followedBy(Version version, long newHash) {
        List<Version> newEpochs = new ArrayList<>(epochs);
        newEpochs.removeIf(last -> last.epoch == version.epoch);
        newEpochs.add(version);
        return new ReplicationHistory(
                newEpochs.subList(Math.max(0, newEpochs.size() - EPOCHS_MAX), newEpochs.size()), newHash);
    }

    private JsonFields fields() {
        return new JsonFields()
                .putObjects("Epochs", epochs.stream().map(Version::fields).toList())
                .put("Hash", hash);
    }

    private static ReplicationHistory of(JsonFields fields) {
        return new ReplicationHistory(
                fields.objects("Epochs").stream().map(Version::of).toList(), fields.number("Hash"));
    }
}
