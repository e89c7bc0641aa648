package dev.steppe.multiregion;

import dev.steppe.model.job.OnFailure;

/**
 * Which regions fail together with a failed one; see {@code engine/docs/jobs/rollouts.md}, Failure policies. Positions
 * count from 0 in list order.
 */
final class FailurePolicy {
    private FailurePolicy() {}

    /** Whether the region at {@code position} fails with the one at {@code failed}, if its rollout is still open. */
    static boolean reaches(OnFailure policy, int failed, int position) {
        return switch (policy) {
            case FAIL_ALL -> position != failed;
            case DEFAULT -> position > failed;
            case FAIL_LOCAL -> false;
        };
    }

    /** Whether no further region is started after a failure. */
    static boolean freezes(OnFailure policy) {
        return policy != OnFailure.FAIL_LOCAL;
    }
}
