package dev.steppe.command;

import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.VerbOutcome;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The result of applying a command, returned to its proposer. A refusal is a result, never an exception. */
public sealed interface CommandOutcome {
    /** Applied; there may have been nothing to do. */
    record Done(long index, EntryEffect effect) implements CommandOutcome {
        /** Without details. */
        public Done(long index) {
            this(index, EntryEffect.NONE);
        }
    }

    /**
     * A {@linkplain Command.Report#batch batch of reports} was applied.
     *
     * @param unknownNodeIds nodes that do not exist, and whose reports were skipped
     */
    record NodesReported(long index, Set<String> unknownNodeIds) implements CommandOutcome {
        /** Takes a copy. */
        public NodesReported {
            unknownNodeIds = Set.copyOf(unknownNodeIds);
        }
    }

    /**
     * The job is stored.
     *
     * @param version its current version
     * @param evalId the evaluation that was created
     * @param jobModifyIndex check index of the next submission
     */
    record JobRegistered(long index, long version, long evalId, long jobModifyIndex) implements CommandOutcome {}

    /**
     * The outcome of each job of a command with several, such as {@link Command.Submit}, in their order in the command.
     */
    record JobsRegistered(long index, List<CommandOutcome> jobs) implements CommandOutcome {
        /** Takes an ordered copy. */
        public JobsRegistered {
            jobs = List.copyOf(jobs);
        }
    }

    /** The version is staged; its deployment is pending. */
    record JobStaged(long index, long version, long deploymentId) implements CommandOutcome {}

    /**
     * The result of {@link Command.MoveRollout}.
     *
     * @param deployment the deployment afterwards; null if this region has no deployment of the rollout
     */
    record RolloutMoved(
            long index, VerbOutcome outcome, @Nullable Deployment deployment, EntryEffect effect)
            implements CommandOutcome {
        /** Without details. */
        public RolloutMoved(long index, VerbOutcome outcome, @Nullable Deployment deployment) {
            this(index, outcome, deployment, EntryEffect.NONE);
        }
    }

    /** The outcomes of plans, in their order in the command. */
    record PlansJudged(long index, List<PlanOutcome> plans) implements CommandOutcome {
        /** Takes an ordered copy. */
        public PlansJudged {
            plans = List.copyOf(plans);
        }
    }

    /**
     * The outcome of one plan.
     *
     * @param sequence the plan's
     * @param placedCount accepted rows of {@code places}
     * @param refusedCount refused rows of any kind; all of {@code places} if the whole plan was refused
     * @param refusal why the whole plan was refused, or its first refused row; empty if all of it was accepted
     * @param isPartial whether rows were refused, and the rest of the plan was accepted
     * @param refusedPlaces the rows of {@code places} that were refused for a reason of their own
     */
    record PlanOutcome(
            long sequence,
            int placedCount,
            int refusedCount,
            String refusal,
            boolean isPartial,
            List<Integer> refusedPlaces) {
        /** Takes an ordered copy. */
        public PlanOutcome {
            refusedPlaces = List.copyOf(refusedPlaces);
        }

        /** Whether the whole plan was accepted. */
        public boolean isFull() {
            return refusal.isEmpty();
        }
    }

    /**
     * Nothing changed, because the condition of a write did not hold.
     *
     * @param key the first key of {@link Command.WriteKeyValues} whose condition did not hold
     * @param modifyIndex the modify index of the key's current value; 0 if it does not exist
     */
    record ConditionFailed(long index, String key, long modifyIndex) implements CommandOutcome {}

    /**
     * Nothing changed.
     *
     * @param code the category of the refusal
     */
    record Refused(long index, Code code, Refusal refusal) implements CommandOutcome {
        /** A refusal in the category that its code belongs to. */
        public Refused(long index, Refusal refusal) {
            this(index, codeOf(refusal), refusal);
        }

        /** A refusal of which only the category and the message are known. */
        public Refused(long index, Code code, String message) {
            this(index, code, Refusal.ofMessage(message));
        }

        /** The message of the refusal. */
        public String sentence() {
            return refusal.message();
        }

        /** Compares messages, so that it does not matter which constructor was used. */
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Refused that
                    && index == that.index
                    && code == that.code
                    && sentence().equals(that.sentence());
        }

        @Override
        public int hashCode() {
            return 31 * Long.hashCode(index) + sentence().hashCode();
        }

        @Override
        public String toString() {
            return "Refused[index=" + index + ", code=" + code + ", sentence=" + sentence() + "]";
        }

        private static Code codeOf(Refusal refusal) {
            return switch (refusal.code().category()) {
                case INVALID_JOB -> Code.INVALID_JOB;
                case INVALID_NODE -> Code.INVALID_NODE;
                case INDEX_CONFLICT -> Code.INDEX_CONFLICT;
                case VERSION_TOO_LOW -> Code.VERSION_TOO_LOW;
                case NOT_FOUND -> Code.NOT_FOUND;
                case STALE_TERM -> Code.STALE_TERM;
                case WRONG_STATE, INVALID_REQUEST, FORBIDDEN -> Code.WRONG_STATE;
            };
        }

        /** Why a command changed nothing. */
        public enum Code {
            /** The job breaks a rule; the message names the field. */
            INVALID_JOB,
            /** A node breaks a rule; the message names the field. */
            INVALID_NODE,
            /** The check index does not match the current one. */
            INDEX_CONFLICT,
            /** This region has a version at or above the given one. */
            VERSION_TOO_LOW,
            /** No such job, deployment or node. */
            NOT_FOUND,
            /** Not possible in the current state. */
            WRONG_STATE,
            /** The proposer's term is over. */
            STALE_TERM
        }
    }
}
