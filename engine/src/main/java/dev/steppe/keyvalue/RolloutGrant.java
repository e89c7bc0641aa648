package dev.steppe.keyvalue;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.state.StateReads;
import org.jspecify.annotations.Nullable;

/**
 * The record that a token has staged a version here. It outlives the token, so that the rollout does too.
 *
 * @param coordinator the region that received the submission, which need not be a region of the job
 * @param tokenHash the hash of the secret of that token; sent along when a former region is to drop the job
 */
public record RolloutGrant(String coordinator, String tokenHash) {
    /** The grants, keyed by the staged version, whose deployment owns the row. */
    public static final KeyValueTable<JobSource.Key, RolloutGrant> TABLE = new KeyValueTable<>(
            "rollout-grant/",
            JobSource.TABLE.keys(),
            RowCodec.json(
                    1,
                    grant -> new JsonFields()
                            .put("Coordinator", grant.coordinator)
                            .put("TokenHash", grant.tokenHash),
                    fields -> new RolloutGrant(fields.text("Coordinator"), fields.text("TokenHash"))),
            (state, key, row) -> state.deploymentsOfJob(key.job()).stream()
                    .noneMatch(deployment -> deployment.createIndex() == row.modifyIndex()));

    /** The grant of a rollout; null if it was staged without a token, or the row cannot be read. */
    public static @Nullable RolloutGrant of(StateReads state, JobKey job, String rolloutId) {
        for (Deployment deployment : state.deploymentsOfJob(job)) {
            RolloutMembership membership = deployment.membership();
            if (membership != null && membership.rolloutId().equals(rolloutId)) {
                return of(state, deployment);
            }
        }
        return null;
    }

    /** The row that was written with the deployment, whose version may have had a lower number then. */
    private static @Nullable RolloutGrant of(StateReads state, Deployment deployment) {
        try {
            String prefix = TABLE.prefix() + KeyCodec.ofJob(deployment.job());
            return state.keyValues(prefix, "", Integer.MAX_VALUE).stream()
                    .filter(row -> row.modifyIndex() == deployment.createIndex())
                    .findFirst()
                    .map(TABLE::decode)
                    .orElse(null);
        } catch (UnreadableRow unreadable) {
            return null;
        }
    }
}
