package dev.steppe.codec;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobTemplateCache;
import dev.steppe.model.job.TaskGroup;
import java.util.IdentityHashMap;

/**
 * Writes jobs as {@link JobCodecs#JOB} does, but encodes the groups of a template once, and no job whose bytes were
 * {@linkplain #keep kept}. Owned by one thread.
 */
final class JobEncoder {
    /** Bounds the memory that is held for jobs that never reach the log. */
    private static final int KEPT_MAX_BYTES = 1 << 20;

    private final JobTemplateCache<byte[]> encodedGroups = new JobTemplateCache<>();
    private final IdentityHashMap<Job, byte[]> kept = new IdentityHashMap<>(); // look-up only
    private int keptBytes;
    /** The level for which all remembered bytes were written. */
    private int level = ValueWriter.UNTAGGED_LEVEL;

    /**
     * Caches {@code rest}: the next {@link #putRest} of this same object copies it, if it writes for {@code restLevel}
     * too.
     */
    void keep(Job job, byte[] rest, int restLevel) {
        useLevel(restLevel);
        if (keptBytes > KEPT_MAX_BYTES) {
            kept.clear();
            keptBytes = 0;
        }
        keptBytes += kept.put(job, rest) == null ? rest.length : 0;
    }

    /** Writes the whole job. */
    void put(Job job, WireWriter out) {
        BasicCodecs.JOB_KEY.put(job.key(), out);
        putRest(job, out.text(job.name()));
    }

    /** Writes the fields that follow key and name. */
    void putRest(Job job, WireWriter out) {
        useLevel(out.level());
        byte[] rest = kept.isEmpty() ? null : kept.remove(job);
        if (rest != null) {
            keptBytes -= rest.length;
            out.append(rest);
            return;
        }
        JobCodecs.putBeforeGroups(job, out);
        TaskGroup first = job.groups().isEmpty() ? null : job.groups().get(0);
        byte[] known = first == null ? null : encodedGroups.get(job, first);
        if (known != null) {
            out.append(known);
        } else {
            int fromOffset = out.offset();
            JobCodecs.GROUPS.put(job.groups(), out);
            if (first != null && out.offset() - fromOffset <= JobTemplates.BYTES_MAX) {
                encodedGroups.put(job, first, out.writtenSince(fromOffset));
            }
        }
        JobCodecs.putAfterGroups(job, out);
    }

    private void useLevel(int nextLevel) {
        if (nextLevel != level) {
            level = nextLevel;
            encodedGroups.clear();
            kept.clear();
            keptBytes = 0;
        }
    }
}
