package dev.steppe.region;

import dev.steppe.command.Command;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.rollout.VerbOutcome;
import dev.steppe.region.spi.RegionView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A message between regions. The sender is known from the link, never from the message. */
public sealed interface RegionMessage {
    /**
     * The message as a server that supports {@code level} can read it. Older builds have no ACLs, and need no token.
     */
    default RegionMessage readableAt(int level) {
        if (this instanceof Pull pull && !ApplyRule.RECORDS_WITHDRAWALS.holdsAt(level)) {
            return new Pull(pull.id(), pull.afterIndex(), pull.afterKey(), pull.hash(), pull.revocations());
        }
        if (this instanceof ViewResponse response && !ApplyRule.DEFERRED_REGIONS_STOP_BY_TIME.holdsAt(level)) {
            return new ViewResponse(response.id(), RegionViews.withDeferredRegions(response.view()));
        }
        if (ApplyRule.KEEPS_ACLS.holdsAt(level)) {
            return this;
        }
        if (this instanceof ViewRequest look) {
            return new ViewRequest(look.id(), look.job(), look.rolloutId());
        }
        if (this instanceof CommandRequest request) {
            return new CommandRequest(request.id(), request.command());
        }
        return this instanceof Denied denied
                ? new CommandResponse(denied.id(), VerbOutcome.REFUSED, null, denied.message())
                : this;
    }

    /**
     * The id of a request: unique within the requesting region, because a term has one leader.
     *
     * @param term the term of the requesting leader
     * @param sequence 1 and up within the term, above {@link #READS_LEVELS}; builds of release 0.1.0 begin at 1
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
        /** The id, which the response repeats. */
        RequestId id();
    }

    /** A response. */
    sealed interface Response extends RegionMessage {
        /** The id of the request. */
        RequestId id();
    }

    /** A request about a job, which a region with ACLs checks by {@link RegionRights}. */
    sealed interface JobRequest extends Request {
        /** In place of the hash: the sender had checked the token, which has been deleted there since. */
        String DELETED_TOKEN = "deleted";

        /** The hash of the secret of the global token that has caused the request; empty if there is none. */
        String tokenHash();
    }

    /** Requests a linearizable view of a job; see {@link dev.steppe.region.spi.RolloutIntent.Look}. */
    record ViewRequest(RequestId id, JobKey job, String rolloutId, String tokenHash) implements JobRequest {
        /** A request without a token. */
        public ViewRequest(RequestId id, JobKey job, String rolloutId) {
            this(id, job, rolloutId, "");
        }
    }

    /** Requests that a command is written, which {@link IntentRules} must allow. */
    record CommandRequest(RequestId id, Command command, String tokenHash) implements JobRequest {
        /** A request without a token. */
        public CommandRequest(RequestId id, Command command) {
            this(id, command, "");
        }
    }

    /** The response to a {@link JobRequest} that the ACLs of the region do not allow. */
    record Denied(RequestId id, String reason) implements Response {
        /** The reason as a message for people. */
        public String message() {
            return "Permission denied: " + reason;
        }
    }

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

    /** How a leader pulls from the authoritative region ({@code engine/docs/internals/replication.md}). */
    sealed interface PullMessage extends RegionMessage {
        /** The response has the id of its request. A server that does not lead responds with {@link NotLeader}. */
        RequestId id();
    }

    /**
     * Requests the changes after the last one received, in the order of index and key.
     *
     * @param hash the hash of the objects that the sender has received; while it is current, the response is held back
     * @param revocations tokens that the authoritative region still has, and that the sender has deleted
     * @param progress null if the sender or the receiver is below level 3
     */
    record Pull(
            RequestId id,
            long afterIndex,
            String afterKey,
            long hash,
            List<Revocation> revocations,
            @Nullable Progress progress)
            implements PullMessage {
        /** Takes an ordered copy. */
        public Pull {
            revocations = List.copyOf(revocations);
        }

        /** A pull without progress. */
        public Pull(RequestId id, long afterIndex, String afterKey, long hash, List<Revocation> revocations) {
            this(id, afterIndex, afterKey, hash, revocations, null);
        }
    }

    /**
     * The newest version whose withdrawals the sender has committed; its index is 0 if there is none in this term.
     *
     * @param withheld the keys of the objects whose withdrawal it could not carry out
     */
    record Progress(long epoch, long index, boolean isDiverged, List<String> withheld) {
        /** Takes an ordered copy. */
        public Progress {
            withheld = List.copyOf(withheld);
        }
    }

    /**
     * One page of changes.
     *
     * @param refusal why there is no page; empty if there is one
     * @param history the text of the region's {@code ReplicationHistory}, with the hash of all its objects
     */
    record Pulled(RequestId id, String refusal, String history, boolean hasMore, List<Change> changes)
            implements PullMessage {
        /** Takes an ordered copy. */
        public Pulled {
            changes = List.copyOf(changes);
        }
    }

    /** The value of an object since {@code index}; an empty value is a deletion. */
    record Change(long index, String key, String value) {}

    /** A deleted token, and the token that deleted it; {@code revokerId} is empty if a server did. */
    record Revocation(String accessorId, String revokerId) {}
}
