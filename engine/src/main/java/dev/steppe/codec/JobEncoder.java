package dev.steppe.codec;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.TemplateCache;

/** Writes jobs as {@link JobCodecs#JOB} does, but encodes the groups of a template once. Owned by one thread. */
final class JobEncoder {
    private final TemplateCache<byte[]> encodedGroups = new TemplateCache<>();

    /** Writes the whole job. */
    void put(Job job, WireWriter out) {
        BasicCodecs.JOB_KEY.put(job.key(), out);
        putRest(job, out.text(job.name()));
    }

    /** Writes what follows key and name. */
    void putRest(Job job, WireWriter out) {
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
}
