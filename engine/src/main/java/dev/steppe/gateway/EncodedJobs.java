package dev.steppe.gateway;

import dev.steppe.codec.JobCodec;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.SpecSettings;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/** The bytes of the small jobs that were sent last, since a new job goes to all of its nodes. Owned by one thread. */
final class EncodedJobs {
    private static final int SLOT_COUNT = 64;
    private static final int JOB_MAX_BYTES = 8 << 10;

    private final JobCodec codec;
    private final @Nullable Entry[] slots = new Entry[SLOT_COUNT];

    private static final class Entry {
        private final Job job;
        private final int level;
        private final byte[] bytes;

        private Entry(Job job, int level, byte[] bytes) {
            this.job = job;
            this.level = level;
            this.bytes = bytes;
        }
    }

    EncodedJobs(JobCodec codec) {
        this.codec = codec;
    }

    /** Encodes as much of the job as a client of {@code level} can decode; {@code specHash} only chooses the slot. */
    @SuppressWarnings("ReferenceEquality") // An equal job only costs its encoding.
    int put(Job job, long specHash, int level, MutableDirectBuffer buffer, int offset) {
        int slot = (int) specHash & (SLOT_COUNT - 1);
        Entry known = slots[slot];
        if (known != null && known.job == job && known.level == level) {
            buffer.putBytes(offset, known.bytes);
            return known.bytes.length;
        }
        int lengthBytes = codec.encode(SpecSettings.readableAt(job, level), level, buffer, offset);
        if (lengthBytes <= JOB_MAX_BYTES) {
            byte[] bytes = new byte[lengthBytes];
            buffer.getBytes(offset, bytes);
            slots[slot] = new Entry(job, level, bytes);
        }
        return lengthBytes;
    }
}
