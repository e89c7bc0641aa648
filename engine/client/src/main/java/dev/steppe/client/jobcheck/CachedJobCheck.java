package dev.steppe.client.jobcheck;

import dev.steppe.client.DriverPolicies;
import dev.steppe.jobspec.JobFinding;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Gives the findings of {@link JobCheck}, but checks a template ({@link Job#hasTemplateOf}) only once if they cannot
 * depend on the id, name or meta of a job. Thread-safe.
 */
public final class CachedJobCheck {
    /** A power of two; a template displaces the one at its place. */
    private static final int TEMPLATES_MAX = 256;

    /** By these a task uses the id or name of its job: variables, and the paths that templates may read. */
    private static final List<String> USES_OF_IDENTITY = List.of("NOMAD_JOB_", "NOMAD_ALLOC_NAME", "nomadVar");

    private final JobCheck check = new JobCheck();
    private final AtomicReferenceArray<@Nullable Checked> checked = new AtomicReferenceArray<>(TEMPLATES_MAX);

    /** Does not keep the job, which may be large: whoever makes jobs of a template keeps the first one. */
    private record Checked(WeakReference<Job> job, DriverPolicies nodes, List<JobFinding> findings) {
        boolean holdsFor(Job other) {
            Job first = job.get();
            return first != null
                    && first.hasTemplateOf(other)
                    && first.key().namespace().equals(other.key().namespace())
                    && first.opaque().equals(other.opaque())
                    && first.lineage().equals(other.lineage());
        }
    }

    /** A check that knows no template. */
    public CachedJobCheck() {}

    /** See {@link JobCheck#findings(Job)}; not to be changed. */
    public List<JobFinding> findings(Job job) {
        return findings(job, DriverPolicies.UNKNOWN);
    }

    /** See {@link JobCheck#findings(Job, DriverPolicies)}. Another instance of the policies costs another check. */
    public List<JobFinding> findings(Job job, DriverPolicies nodes) {
        if (!TaskCheck.isPlain(job.meta())) {
            return check.findings(job, nodes);
        }
        int place = System.identityHashCode(job.groups()) & (TEMPLATES_MAX - 1);
        Checked known = checked.get(place);
        if (known != null && known.nodes().equals(nodes) && known.holdsFor(job)) {
            return known.findings();
        }
        List<JobFinding> findings = List.copyOf(check.findings(job, nodes));
        if (!usesIdentity(job)) {
            checked.set(place, new Checked(new WeakReference<>(job), nodes, findings));
        }
        return findings;
    }

    /** False if no template of the job names a variable. Allocates nothing if {@link #findings} has kept the job's. */
    public boolean mayNameVariables(Job job) {
        Checked known = checked.get(System.identityHashCode(job.groups()) & (TEMPLATES_MAX - 1));
        return (known == null || !known.holdsFor(job)) && usesIdentity(job);
    }

    private static boolean usesIdentity(Job job) {
        StringBuilder texts = new StringBuilder(job.opaque().text());
        for (TaskGroup group : job.groups()) {
            texts.append(group.opaque().text()).append(group.loose().text()).append(group.meta());
            for (Task task : group.tasks()) {
                texts.append(task.opaque().text()).append(task.loose().text());
                texts.append(task.env()).append(task.meta());
            }
        }
        return USES_OF_IDENTITY.stream().anyMatch(texts.toString()::contains);
    }
}
