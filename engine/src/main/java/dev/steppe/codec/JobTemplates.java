package dev.steppe.codec;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import java.util.Arrays;
import java.util.SortedMap;
import java.util.zip.CRC32C;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads jobs. A job that differs from an earlier job only in key, name and meta shares that job's objects for
 * everything else: most jobs of a region come from a few templates, and then cost neither the time to read their groups
 * nor the memory to keep them. Owned by one thread.
 */
final class JobTemplates {
    /** How many slots a template may be in: its first slot, and those whose numbers differ only in the last bits. */
    private static final int PLACES = 4;

    /** The longest job that can become a template. Longer jobs are rarely one of many. */
    static final int BYTES_MAX = 1 << 12;

    private static final int TEMPLATES_MAX = 1 << 10;

    /** The limit for the codecs of a log. A server has several, which also keep jobs that were purged. */
    static final int LOG_KEPT_BYTES = 1 << 20;

    private static final int HINTS_MAX = 4 * TEMPLATES_MAX;

    private final int keptBytesMax;
    private int keptBytes;
    private byte[] rest = {};
    private final CRC32C checksum = new CRC32C();
    private @Nullable Template[] templates = {};

    /** The {@link #hash} of each template, so that a job that matches no template loads none from memory. */
    private int[] hashes = {};

    /**
     * The likely slot of a job's template, by a hash of all the job's bytes. Most jobs then need no search for their
     * meta.
     */
    private int[] hints = {};

    /** The slot of the template that was found or kept last. */
    private int latestPlace;

    /** A job, and its bytes without key and name, of which the meta takes [{@code metaFrom}, {@code metaTo}). */
    private static final class Template {
        private final byte[] bytes;
        private final int metaFrom;
        private final int metaTo;
        private final Job job;

        private Template(byte[] bytes, int metaFrom, int metaTo, Job job) {
            this.bytes = bytes;
            this.metaFrom = metaFrom;
            this.metaTo = metaTo;
            this.job = job;
        }
    }

    /** Creates a reader that forgets all templates when their binary forms exceed {@code keptBytesMax}. */
    JobTemplates(int keptBytesMax) {
        this.keptBytesMax = keptBytesMax;
    }

    /** Reads the job that fills the rest of {@code in}. */
    Job take(WireReader in) throws MalformedBytes {
        JobKey key = BasicCodecs.JOB_KEY.take(in);
        String written = in.text();
        String name = written.equals(key.id()) ? key.id() : written;
        return takeRest(key, name, in);
    }

    /** Reads the job whose bytes after key and name are in {@code bytes}; {@code in} is a scratch reader. */
    Job take(JobKey key, String name, ExpandableArrayBuffer bytes, int lengthBytes, WireReader in)
            throws MalformedBytes {
        checksum.reset();
        checksum.update(bytes.byteArray(), 0, lengthBytes);
        int hint = (int) checksum.getValue() & (HINTS_MAX - 1);
        int tag = (int) checksum.getValue() & -TEMPLATES_MAX; // A hint is this tag plus a place.
        boolean isHinted = hints.length > 0 && (hints[hint] & -TEMPLATES_MAX) == tag;
        Template likely = isHinted ? templates[hints[hint] - tag] : null;
        if (likely != null && Arrays.equals(likely.bytes, 0, likely.bytes.length, bytes.byteArray(), 0, lengthBytes)) {
            return likely.job.instanceAsSpelled(key, name, likely.job.meta());
        }
        Job job = takeRest(key, name, in.begin(bytes, 0, lengthBytes));
        in.end();
        if (templates.length > 0) {
            hints = hints.length == 0 ? new int[HINTS_MAX] : hints;
            hints[hint] = tag + latestPlace;
        }
        return job;
    }

    private Job takeRest(JobKey key, String name, WireReader in) throws MalformedBytes {
        int lengthBytes = in.restBytes();
        if (lengthBytes > BYTES_MAX) {
            return JobCodecs.takeRest(key, name, in);
        }
        if (templates.length == 0) { // Most codecs never read a job.
            templates = new Template[TEMPLATES_MAX];
            hashes = new int[TEMPLATES_MAX];
            rest = new byte[BYTES_MAX];
        }
        in.copyRest(rest);
        int startOffset = in.offset();
        JobCodecs.skipToMeta(in);
        int metaFrom = in.offset() - startOffset;
        MetaCodec.skip(in);
        int metaTo = in.offset() - startOffset;

        int hash = hash(metaFrom, metaTo, lengthBytes);
        int place = hash & (TEMPLATES_MAX - 1);
        for (int i = 0; i < PLACES; i++) {
            Template template = templates[place ^ i];
            if (template == null) {
                place ^= i;
                break;
            }
            if (hashes[place ^ i] != hash) {
                continue;
            }
            boolean hasSameMeta = Arrays.equals(template.bytes, 0, template.bytes.length, rest, 0, lengthBytes);
            if (hasSameMeta
                    || (Arrays.equals(template.bytes, template.metaTo, template.bytes.length, rest, metaTo, lengthBytes)
                            && Arrays.equals(template.bytes, 0, template.metaFrom, rest, 0, metaFrom))) {
                SortedMap<String, String> meta =
                        hasSameMeta ? template.job.meta() : JobCodecs.JOB_META.take(in.moveTo(startOffset + metaFrom));
                in.moveTo(startOffset + lengthBytes);
                latestPlace = place ^ i;
                return template.job.instanceAsSpelled(key, name, meta);
            }
        }
        Job job = JobCodecs.takeRest(key, name, in.moveTo(startOffset));
        if (in.restBytes() == 0) {
            hashes[place] = hash;
            keep(place, new Template(Arrays.copyOf(rest, lengthBytes), metaFrom, metaTo, job));
        }
        return job;
    }

    private void keep(int place, Template template) {
        Template replaced = templates[place];
        keptBytes += template.bytes.length - (replaced == null ? 0 : replaced.bytes.length);
        templates[place] = template;
        latestPlace = place;
        if (keptBytes > keptBytesMax) {
            Arrays.fill(templates, null);
            keptBytes = 0;
        }
    }

    /**
     * The hash of {@link #rest} without the meta. It is a checksum, which the processor computes in hardware from the
     * first call on.
     */
    private int hash(int metaFrom, int metaTo, int lengthBytes) {
        checksum.reset();
        checksum.update(rest, 0, metaFrom);
        checksum.update(rest, metaTo, lengthBytes - metaTo);
        return (int) checksum.getValue();
    }
}
