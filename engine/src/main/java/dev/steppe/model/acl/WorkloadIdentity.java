package dev.steppe.model.acl;

import dev.steppe.base.Api;
import java.util.List;

/**
 * The task that a verified token stands for.
 *
 * @param jobId the id of the job; for a dispatched or periodic job, the id of its parent
 * @param allocationId the id of the allocation, in the form that users see
 * @param expirationTimeMs wall clock; 0 = the token is valid as long as its allocation
 */
@Api
public record WorkloadIdentity(
        String namespace, String jobId, String group, String task, String allocationId, long expirationTimeMs) {
    private static final String VARIABLES_OF_JOBS = "nomad/jobs";

    /** Whether the token has expired at {@code wallTimeMs}. */
    public boolean isExpiredAt(long wallTimeMs) {
        return expirationTimeMs != 0 && expirationTimeMs <= wallTimeMs;
    }

    /** The paths of the variables in its namespace that the task may read without a policy. */
    List<String> variablePaths() {
        String ofJob = VARIABLES_OF_JOBS + "/" + jobId;
        return List.of(VARIABLES_OF_JOBS, ofJob, ofJob + "/" + group, ofJob + "/" + group + "/" + task);
    }
}
