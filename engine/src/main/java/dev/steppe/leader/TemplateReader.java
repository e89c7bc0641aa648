package dev.steppe.leader;

import dev.steppe.keyvalue.AclTables;
import dev.steppe.keyvalue.Tables;
import dev.steppe.model.acl.AclPolicy;
import dev.steppe.model.acl.TemplateRights;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The job and group whose rights apply when the templates of an allocation read.
 *
 * @param job the job of the allocation, or its parent
 */
record TemplateReader(JobKey job, TaskGroup group) {
    /** The reader for an allocation; null if the allocation is missing or has ended. */
    static @Nullable TemplateReader of(@Nullable Allocation row, StateView view) {
        if (row == null || row.status().client().isTerminal()) {
            return null;
        }
        JobVersion version = view.jobVersion(
                row.slot().job(), row.origin().jobCreateIndex(), row.origin().jobVersion());
        if (version == null) {
            return null;
        }
        Job job = version.spec();
        String parent = job.lineage().parentId();
        JobKey key = parent.isEmpty() ? job.key() : new JobKey(job.key().namespace(), parent);
        return job.group(row.slot().group())
                .map(group -> new TemplateReader(key, group))
                .orElse(null);
    }

    boolean hasTask(String name) {
        return group.tasks().stream().anyMatch(task -> task.name().equals(name));
    }

    TemplateRights.OfTask rights(String task, TemplateRights all) {
        return all.of(job.namespace(), job.id(), group.name(), task);
    }

    /** The keys of the rows that the rights of the tasks depend on; none without ACLs. */
    List<String> keysOfRights(TemplateRights all) {
        List<String> keys = new ArrayList<>();
        if (all.isEnforced()) {
            keys.add(Tables.STRICT_TEMPLATES.storedKey(""));
            if (all.attached() == null) {
                keys.add(AclTables.ENABLED.storedKey(""));
            }
            for (AclPolicy policy : Objects.requireNonNullElse(all.attached(), List.<AclPolicy>of())) {
                String jobId = policy.jobAcl().jobId();
                if (policy.jobAcl().namespace().equals(job.namespace())
                        && (jobId.isEmpty() || jobId.equals(job.id()))) {
                    keys.add(AclTables.POLICIES.storedKey(policy.name()));
                }
            }
        }
        return keys;
    }
}
