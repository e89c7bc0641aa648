package dev.steppe.model.acl;

import dev.steppe.base.Api;
import dev.steppe.base.Required;

/**
 * The tasks to which a policy is attached. Names match exactly; trailing names may be empty, and then match everything.
 */
@Api
public record JobAcl(String namespace, String jobId, String group, String task) {
    /** The value for a policy that is attached to no task. */
    public static final JobAcl NONE = new JobAcl("", "", "", "");

    /** Refuses null. */
    public JobAcl {
        Required.value("JobAcl.namespace", namespace);
        Required.value("JobAcl.jobId", jobId);
        Required.value("JobAcl.group", group);
        Required.value("JobAcl.task", task);
    }

    /** Whether the policy applies to the task of {@code identity}. */
    public boolean matches(WorkloadIdentity identity) {
        return namespace.equals(identity.namespace())
                && (jobId.isEmpty() || jobId.equals(identity.jobId()))
                && (group.isEmpty() || group.equals(identity.group()))
                && (task.isEmpty() || task.equals(identity.task()));
    }

    /** A message if a name is set while the name before it is empty; otherwise empty. */
    public String violation() {
        if (namespace.isEmpty() && !jobId.isEmpty()) {
            return "namespace must be set to set job ID";
        } else if (jobId.isEmpty() && !group.isEmpty()) {
            return "job ID must be set to set group";
        }
        return group.isEmpty() && !task.isEmpty() ? "group must be set to set task" : "";
    }
}
