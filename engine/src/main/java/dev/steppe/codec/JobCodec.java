package dev.steppe.codec;

import dev.steppe.base.Invariant;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.SpecSettings;
import java.nio.ByteBuffer;
import java.security.DigestException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/** The binary form of a job. Owned by one thread; jobs are equal if and only if their bytes are. */
public final class JobCodec {
    private final ExpandableArrayBuffer hashed = new ExpandableArrayBuffer();
    private final WireWriter writer = new WireWriter(hashed);
    private final WireWriter output = new WireWriter(hashed);
    private final WireReader reader = new WireReader(hashed);
    private final JobTemplates templates = new JobTemplates(64 << 10); // There is a codec for each connection.
    private final JobEncoder encoder = new JobEncoder();
    private final MessageDigest digest = newDigest();
    private final ByteBuffer sum = ByteBuffer.allocate(digest.getDigestLength());

    /** The namespace whose {@link #namespaceBytes} bytes begin {@link #hashed}, or null. */
    private @Nullable String hashedNamespace;

    private int namespaceBytes;

    /**
     * Writes {@code job} at {@code offset}; returns the number of bytes. {@code buffer} must be large enough or expand.
     */
    public int encode(Job job, MutableDirectBuffer buffer, int offset) {
        return encode(job, ValueWriter.UNTAGGED_LEVEL, buffer, offset);
    }

    /** Writes {@code job} for a reader of {@code level}; returns the number of bytes. */
    public int encode(Job job, int level, MutableDirectBuffer buffer, int offset) {
        JobCodecs.JOB.put(job, output.forLevel(level).begin(buffer, offset));
        return output.offset() - offset;
    }

    /** Reads the job that fills exactly {@code length} bytes; keeps no reference to {@code buffer}. */
    public Job decode(DirectBuffer buffer, int offset, int length) throws MalformedBytes {
        Job job = templates.take(reader.begin(buffer, offset, length));
        reader.end();
        return job;
    }

    /**
     * Hash of the whole spec, equal on every replica: the first 64 bits of the SHA-256 of its binary form, which makes
     * accidental collisions negligible. The hashed form is that of level 4, so that a job has one hash at all levels,
     * and an upgrade makes no new version of it. Encodes the groups of a template once.
     */
    public long specHash(Job job) {
        hashedNamespace = null;
        encoder.put(job, writer.begin(hashed, 0));
        return hashOf(writer.offset());
    }

    /** The hash of a job that was read from these bytes. */
    public long specHash(Job job, DirectBuffer buffer, int offset, int lengthBytes) {
        if (SpecSettings.areUsedBy(job)) { // Only these jobs have another form at level 5.
            return specHash(job);
        }
        hashedNamespace = null;
        hashed.putBytes(0, buffer, offset, lengthBytes);
        return hashOf(lengthBytes);
    }

    /** The hash of a job whose bytes after key and name are in {@code rest}. */
    @SuppressWarnings("ReferenceEquality") // An equal text only costs its encoding.
    long specHash(Job job, byte[] rest, int restBytes) {
        if (SpecSettings.areUsedBy(job)) {
            return specHash(job);
        }
        if (job.key().namespace() != hashedNamespace) {
            hashedNamespace = job.key().namespace();
            namespaceBytes = writer.begin(hashed, 0).text(hashedNamespace).offset();
        }
        int keyBytes = writer.begin(hashed, namespaceBytes).text(job.key().id()).offset();
        boolean isNamedById = job.name() == job.key().id();
        int headBytes = isNamedById
                ? 2 * keyBytes - namespaceBytes
                : writer.text(job.name()).offset();
        hashed.checkLimit(headBytes + restBytes);
        byte[] bytes = hashed.byteArray();
        if (isNamedById) {
            System.arraycopy(bytes, namespaceBytes, bytes, keyBytes, keyBytes - namespaceBytes);
        }
        System.arraycopy(rest, 0, bytes, headBytes, restBytes);
        return hashOf(headBytes + restBytes);
    }

    private long hashOf(int lengthBytes) {
        digest.update(hashed.byteArray(), 0, lengthBytes);
        try {
            digest.digest(sum.array(), 0, sum.capacity());
        } catch (DigestException e) {
            throw Invariant.broken("a SHA-256 digest does not fit its buffer", e.toString());
        }
        return sum.getLong(0);
    }

    private static MessageDigest newDigest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            // Every Java platform must provide it.
            throw Invariant.broken("this JVM lacks SHA-256", e.toString());
        }
    }
}
