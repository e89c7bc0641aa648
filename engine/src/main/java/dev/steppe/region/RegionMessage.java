package dev.steppe.region;

import dev.steppe.command.Command;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.rollout.VerbOutcome;
import dev.steppe.region.spi.RegionView;
import org.jspecify.annotations.Nullable;

/** A message between regions. The sender is known from the link, never from the message. */
public sealed interface RegionMessage {
    /**
     * The id of a request: unique within the requesting region, because a term has one leader.
     *
     * @param term the requesting leader's
     * @param sequence 1 and up within the term, above {@link #READS_LEVELS}; builds of release e3bee49 begin at 1
     */
    record RequestId(long term, long sequence) {
        /** Requests above this number are answered with views that contain the level of the region. */
        static final long READS_LEVELS = 1L << 62;

        /** Whether the requester can read views that contain the level of the region. */
        boolean readsLevels() {
            return sequence > READS_LEVELS;
        }
    }

    /** A request; the same id may arrive more than once. */
    sealed interface Request extends RegionMessage {
        /** Returned in the response. */
        RequestId id();
    }

    /** A response. */
    sealed interface Response extends RegionMessage {
        /** The request's. */
        RequestId id();
    }

    /** Requests a linearizable view of a job; see {@link dev.steppe.region.spi.RolloutIntent.Look}. */
    record ViewRequest(RequestId id, JobKey job, String rolloutId) implements Request {}

    /** Requests that a command is written: a {@link Command.StageJob} or a {@link Command.MoveRollout}. */
    record CommandRequest(RequestId id, Command command) implements Request {}

    /** The response to a {@link ViewRequest}. */
    record ViewResponse(RequestId id, RegionView view) implements Response {}

    /**
     * The response to a {@link CommandRequest}.
     *
     * @param view the state of the region afterwards; null if nothing was proposed
     * @param detail why it was refused, else empty
     */
    record CommandResponse(
            RequestId id, VerbOutcome outcome, @Nullable RegionView view, String detail) implements Response {}

    /** This server does not lead its region; {@code leaderId} is the leader, -1 if unknown. */
    record NotLeader(RequestId id, int leaderId) implements Response {}

    /** A rollout of this job changed in the sender's region. Not answered; may be lost. */
    record Hint(JobKey job) implements RegionMessage {}
}
