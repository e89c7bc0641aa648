package dev.steppe.model.acl;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the templates of a region's tasks may read: what {@link Rights} gives the identity of each task. Immutable, any
 * thread. A job is named by the id of its parent if it has one.
 *
 * @param isEnforced whether the region has ACLs; without them, templates read everything in their namespace
 * @param isStrict false if templates also read the variables of their namespace that no policy grants or denies
 * @param attached the policies that are attached to tasks; null if one is unreadable, and may have denied anything
 */
public record TemplateRights(
        boolean isEnforced, boolean isStrict, @Nullable List<AclPolicy> attached) {
    /** The rights of templates in a region without ACLs. */
    public static final TemplateRights OPEN = new TemplateRights(false, false, List.of());

    /** Whether a task may read a variable, and why. */
    public enum Verdict {
        GRANTED,
        /** Not granted, but readable while the region is not strict. */
        TOLERATED,
        NOT_GRANTED,
        DENIED;

        public boolean isReadable() {
            return this == GRANTED || this == TOLERATED;
        }
    }

    /** The rights of one task. */
    public record OfTask(String namespace, Rights rights, boolean isStrict) {
        /** The verdict on a variable of the task's namespace. */
        public Verdict variable(String path) {
            if (rights.allowsVariable(Capability.VARIABLE_READ, namespace, path)) {
                return Verdict.GRANTED;
            } else if (rights.status() != Rights.Status.VALID || rights.hasDenyFor(namespace, path)) {
                return Verdict.DENIED;
            }
            return isStrict ? Verdict.NOT_GRANTED : Verdict.TOLERATED;
        }

        /** Whether the task may read the services of its namespace. */
        public boolean allowsServices() {
            return rights.allowsServices(namespace);
        }
    }

    /** The rights of a task. */
    public OfTask of(String namespace, String jobId, String group, String task) {
        if (!isEnforced || attached == null) {
            return new OfTask(namespace, isEnforced ? Rights.UNKNOWN : Rights.DISABLED, isStrict);
        }
        WorkloadIdentity identity = new WorkloadIdentity(namespace, jobId, group, task, "", 0);
        List<AclPolicy> own = attached.stream()
                .filter(policy -> policy.jobAcl().matches(identity))
                .toList();
        return new OfTask(namespace, Rights.ofWorkload(identity, own), isStrict);
    }
}
