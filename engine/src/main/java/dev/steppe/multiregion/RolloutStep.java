package dev.steppe.multiregion;

import dev.steppe.model.rollout.StatusReason;
import java.util.List;

/** The next step after a look; see {@link RolloutRules}. */
sealed interface RolloutStep {
    /** Wait for a change, or for the stall time. */
    record Await() implements RolloutStep {}

    /** Nothing is left to do. */
    record Done() implements RolloutStep {}

    /** The rollout has ended elsewhere: cancel here. */
    record Cancel(StatusReason reason) implements RolloutStep {}

    /** A newer version has superseded the rollout, and awaits its turn here: keep the deployment until then. */
    record Keep() implements RolloutStep {}

    /** The rollout is superseded, and no version is staged here: unless one is to come, fail and so roll back. */
    record Abandon() implements RolloutStep {}

    /** The policy fails this region together with a failed region. */
    record FailSelf() implements RolloutStep {}

    /** This region failed: fail the regions that the policy fails with it. */
    record FailOthers(List<String> regions) implements RolloutStep {}

    /** Start these regions, one after the other. */
    record Start(List<String> regions) implements RolloutStep {}

    /** The registration was never completed: withdraw it from these regions. */
    record Withdraw(List<String> regions) implements RolloutStep {}

    /** Every region is successful: stop the job in these, which are no longer listed. */
    record Drop(List<String> regions) implements RolloutStep {}

    /** Every region is complete: enter UNBLOCKING here. */
    record Prepare() implements RolloutStep {}

    /** Release these regions; the barrier was passed. */
    record Release(List<String> regions) implements RolloutStep {}

    /** All others are released: this region completes as the last one. */
    record Finish() implements RolloutStep {}
}
