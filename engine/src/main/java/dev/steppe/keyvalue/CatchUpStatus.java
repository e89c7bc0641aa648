package dev.steppe.keyvalue;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.state.StateReads;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a region that a successful rollout has deferred, as the leader of this region last read it. The
 * leader writes the row, so that every server can show it; apply does not read it.
 *
 * @param deploymentId this region's deployment of the rollout
 */
public record CatchUpStatus(long deploymentId, Phase phase) {
    /** The job, whose deployments own the row, and the deferred region. */
    public record Key(JobKey job, String region) {
        private String text() {
            return KeyCodec.ofJob(job) + region;
        }

        private static @Nullable Key parse(String text) {
            JobKey job = KeyCodec.jobOf(text);
            return job == null ? null : new Key(job, text.substring(text.lastIndexOf('/') + 1));
        }
    }

    /** The phase of a catch-up; stored by name. */
    public enum Phase {
        /** Nothing is known to hinder the catch-up. A region without a row is in this phase. */
        LAGGING,
        /** The region has not responded, and is not known to have the version. */
        UNREACHABLE,
        /**
         * The region keeps another version: it has a version of its own, or cannot accept the version of the rollout.
         */
        DIVERGED,
        /** The deployment of the catch-up has failed there, or was cancelled. */
        FAILED,
        CAUGHT_UP
    }

    public static final KeyValueTable<Key, CatchUpStatus> TABLE = new KeyValueTable<>(
            "catch-up/",
            new KeyCodec<>(Key::text, Key::parse),
            RowCodec.json(
                    1,
                    status -> new JsonFields()
                            .put("DeploymentID", status.deploymentId)
                            .put("Phase", status.phase.name()),
                    fields -> new CatchUpStatus(fields.number("DeploymentID"), Phase.valueOf(fields.text("Phase")))),
            (state, key, row) -> RolloutObstacle.hasOutlivedDeployments(state, key.job, row));

    /** The phase of a region that {@code served} has deferred; an unreadable row counts as absent. */
    public static Phase phaseOf(StateReads state, Deployment served, String region) {
        KeyValue row = TABLE.stored(state, new Key(served.job(), region));
        try {
            CatchUpStatus status = row == null ? null : TABLE.decode(row);
            return status != null && status.deploymentId == served.id() ? status.phase : Phase.LAGGING;
        } catch (UnreadableRow unreadable) {
            return Phase.LAGGING;
        }
    }
}
