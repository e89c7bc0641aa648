package dev.steppe.command;

import dev.steppe.base.Internal;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.rollout.Deployment;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The parts of the state directly after an entry that the response to its write shows. A view may already contain later
 * entries.
 *
 * @param firstEvalId the first evaluation that the command created, which the others follow without gaps; 0 = none
 * @param subject the job or deployment that the command names
 * @param rows the key-value rows that the response shows, as far as they exist
 * @param isConflict whether {@link Command.ChangeVariable} has changed nothing, because of {@code rows}
 */
@Internal
public record EntryEffect(
        long firstEvalId, int evaluationCount, Subject subject, List<KeyValue> rows, boolean isConflict) {
    /** The effect of an entry whose response needs only its index. */
    public static final EntryEffect NONE = new EntryEffect(0, 0, Subject.NONE, List.of(), false);

    /** Takes an ordered copy. */
    public EntryEffect {
        rows = List.copyOf(rows);
    }

    /**
     * The indexes of a job or deployment.
     *
     * @param createIndex the create index of a job that the command has left unchanged; otherwise 0
     * @param modifyIndex the modify index, which for a job is its check index; 0 if there is no subject
     * @param revertedVersion the version to which a failed deployment has returned its job; -1 = none
     */
    @Internal
    public record Subject(long createIndex, long modifyIndex, long revertedVersion) {
        /** The subject if the command names no job or deployment that exists. */
        public static final Subject NONE = new Subject(0, 0, -1);

        /** The subject for an unchanged job, which may be missing. */
        public static Subject ofJob(@Nullable JobVersion job) {
            return job == null
                    ? NONE
                    : new Subject(job.indexes().createIndex(), job.indexes().jobModifyIndex(), -1);
        }

        /** The subject for a deployment and its job, as entry {@code index} has left them. */
        public static Subject ofDeployment(Deployment deployment, @Nullable JobVersion job, long index) {
            long revertedVersion = job != null
                            && job.version() > deployment.version().jobVersion()
                            && job.indexes().jobModifyIndex() == index
                    ? job.specVersion()
                    : -1;
            return new Subject(0, deployment.modifyIndex(), revertedVersion);
        }
    }

    /** The effect of a command that was not refused. */
    public static EntryEffect of(CommandOutcome outcome) {
        if (outcome instanceof CommandOutcome.JobRegistered job) {
            Subject subject = new Subject(0, job.jobModifyIndex(), -1);
            return new EntryEffect(job.evalId(), job.evalId() == 0 ? 0 : 1, subject, List.of(), false);
        } else if (outcome instanceof CommandOutcome.RolloutMoved moved) {
            return moved.effect();
        }
        return outcome instanceof CommandOutcome.Done done ? done.effect() : NONE;
    }

    /** The row with this key; null if it does not exist. */
    public @Nullable KeyValue row(String key) {
        return rows.stream().filter(row -> row.key().equals(key)).findFirst().orElse(null);
    }
}
