package dev.steppe.backlog;

import dev.steppe.keyvalue.KeyCodec;
import dev.steppe.keyvalue.KeyValueTable;
import dev.steppe.keyvalue.RowCodec;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.state.StateReads;
import dev.steppe.state.StateTx;
import dev.steppe.state.table.CanonicalHash;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Finds the chunk of a waiting task by the key that its job will have. It is a hash table whose buckets are rows, so
 * views share it and snapshots have it. An entry has 32 further bits of the hash, the number of the backlog and that of
 * the chunk. The bucket ignores the last character of a key. A submitter counts its ids up, so 26 tasks in a row mostly
 * share a bucket, which is then read and written once for all of them.
 *
 * <p>An instance writes within one entry, and keeps the changes of its current bucket until {@link #flush}.
 */
public final class TaskIndex {
    /** The buckets, by their numbers in hexadecimal. Deleted by apply. */
    public static final KeyValueTable<String, Opaque> TABLE =
            new KeyValueTable<>("backlog-index/", KeyCodec.NAME, RowCodec.BYTES, KeyValueTable.Owner.none());

    static final int ENTRY_BYTES = Integer.BYTES + Long.BYTES + Short.BYTES;

    private static final int BUCKET_BITS = 14;
    private static final int NO_BUCKET = -1;

    /** A task that waits: the one at {@code position} of its chunk. */
    record Found(TaskChunk.Place place, TaskChunk chunk, int position) {}

    private final StateTx state;
    private final long index;
    /** The current bucket, whose content is the first {@link #lengthBytes} bytes of {@link #entries}. */
    private int bucket = NO_BUCKET;

    private byte[] entries = new byte[0];
    private int lengthBytes;

    TaskIndex(StateTx state, long index) {
        this.state = state;
        this.index = index;
    }

    static @Nullable Found find(StateReads state, JobKey task) {
        long hash = hashOf(task, state);
        ByteBuffer entries = ByteBuffer.wrap(entriesOf(state, bucketOf(hash)));
        for (int offset = 0; offset < entries.limit(); offset += ENTRY_BYTES) {
            if (entries.getInt(offset) == (int) hash) {
                TaskChunk.Place place = placeAt(entries, offset);
                TaskChunk chunk = TaskChunk.at(state, place);
                int position = chunk == null ? -1 : chunk.positionOf(task);
                if (chunk != null && position >= 0) {
                    return new Found(place, chunk, position);
                }
            }
        }
        return null;
    }

    void add(JobKey task, TaskChunk.Place place) {
        int hash = select(task);
        if (lengthBytes == entries.length) {
            entries = Arrays.copyOf(entries, 2 * lengthBytes + ENTRY_BYTES);
        }
        ByteBuffer.wrap(entries, lengthBytes, ENTRY_BYTES)
                .putInt(hash)
                .putLong(place.backlogNumber())
                .putShort((short) place.chunk());
        lengthBytes += ENTRY_BYTES;
    }

    void remove(JobKey task, TaskChunk.Place place) {
        int hash = select(task);
        ByteBuffer reader = ByteBuffer.wrap(entries);
        for (int offset = 0; offset < lengthBytes; offset += ENTRY_BYTES) {
            if (reader.getInt(offset) == hash && placeAt(reader, offset).equals(place)) {
                lengthBytes -= ENTRY_BYTES;
                System.arraycopy(entries, lengthBytes, entries, offset, ENTRY_BYTES);
                return;
            }
        }
    }

    /** Makes the bucket of the task the current one; returns the bits of the hash that its entry has. */
    private int select(JobKey task) {
        long hash = hashOf(task, state);
        if (bucketOf(hash) != bucket) {
            flush();
            bucket = bucketOf(hash);
            entries = entriesOf(state, bucket);
            lengthBytes = entries.length;
        }
        return (int) hash;
    }

    void flush() {
        if (bucket != NO_BUCKET && lengthBytes == 0) {
            state.dropKeyValue(keyOf(bucket), index);
        } else if (bucket != NO_BUCKET) {
            state.putKeyValue(keyOf(bucket), Opaque.of(Arrays.copyOf(entries, lengthBytes)), index);
        }
        bucket = NO_BUCKET;
    }

    private static TaskChunk.Place placeAt(ByteBuffer bucket, int offset) {
        return new TaskChunk.Place(
                bucket.getLong(offset + Integer.BYTES), bucket.getShort(offset + Integer.BYTES + Long.BYTES));
    }

    /** A copy of the bucket's entries. */
    private static byte[] entriesOf(StateReads state, int bucket) {
        KeyValue row = state.keyValue(keyOf(bucket));
        return (row == null ? Opaque.NONE : row.value()).bytes();
    }

    private static String keyOf(int bucket) {
        return TABLE.storedKey(Integer.toHexString(bucket));
    }

    private static int bucketOf(long hash) {
        return (int) (hash >>> (Long.SIZE - BUCKET_BITS));
    }

    private static long hashOf(JobKey task, StateReads state) {
        if (!(state instanceof StateTx writer)) {
            return new KeyHasher().hashOf(task);
        }
        KeyHasher cached = writer.cached(KeyHasher.class);
        return (cached == null ? writer.cache(new KeyHasher()) : cached).hashOf(task);
    }

    /** Computes one digest for the keys in a row that differ only in their last character. */
    private static final class KeyHasher {
        private final CanonicalHash digest = new CanonicalHash();
        private @Nullable JobKey previous;
        private long stemHash;

        long hashOf(JobKey task) {
            String id = task.id();
            int last = id.length() - 1;
            if (previous == null
                    || previous.id().length() != id.length()
                    || !previous.id().regionMatches(0, id, 0, last)
                    || !previous.namespace().equals(task.namespace())) {
                stemHash = digest.text(task.namespace())
                        .text(id.substring(0, last))
                        .value();
                previous = task;
            }
            return stemHash ^ id.charAt(last);
        }
    }
}
