package dev.steppe.raft.node;

import dev.steppe.raft.api.ChangeListener;
import dev.steppe.raft.api.MembershipChange;
import dev.steppe.raft.core.RaftCore;
import dev.steppe.raft.core.RaftCore.Role;
import dev.steppe.raft.core.RaftInput;
import dev.steppe.raft.core.RaftOutput;
import dev.steppe.raft.core.RaftOutput.MembershipVerdict;
import dev.steppe.raft.core.RaftOutput.TransferEnd;
import dev.steppe.raft.core.RaftOutput.TransferVerdict;
import dev.steppe.raft.core.RoundTrips;
import dev.steppe.raft.quorum.Membership;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Requests of operators that are not completed yet: at most one change of membership and one transfer of the
 * leadership. Owned by the consensus agent.
 */
final class PendingChanges {
    private final RoundTrips roundTrips;
    private final long voterRoundTripMaxMs;
    private final SuccessorSelector successorSelector;
    private @Nullable Pending pending;
    private @Nullable ChangeListener transfer;
    private @Nullable OperatorRequest requested;

    /** A membership that is in the log and not committed. */
    private record Pending(long index, long term, ChangeListener listener) {}

    PendingChanges(RoundTrips roundTrips, long voterRoundTripMaxMs, SuccessorSelector succession) {
        this.roundTrips = roundTrips;
        this.successorSelector = succession;
        this.voterRoundTripMaxMs = voterRoundTripMaxMs;
    }

    /** The input for the core; null if the request was refused here. */
    @Nullable
    RaftInput inputOf(OperatorRequest request, RaftCore core) {
        if (request instanceof OperatorRequest.ToTransfer toTransfer) {
            return transferTo(toTransfer, core);
        }
        MembershipChange change = ((OperatorRequest.ToMembership) request).change();
        if (change instanceof MembershipChange.Promote promote && isFar(promote.memberId())) {
            request.listener()
                    .onRefused(String.format(
                            Locale.ROOT,
                            "member %d is %.1f ms away, and a voter may be %d ms away at most, for every commit might"
                                    + " wait for it; put it nearer, or raise voterRoundTripMaxMs in the options",
                            promote.memberId(),
                            // Rounded up, so that it is never shown as equal to the limit that it exceeds.
                            Math.ceil(roundTrips.medianNs(promote.memberId()) / 1e5) / 10,
                            voterRoundTripMaxMs));
            return null;
        }
        try {
            RaftInput input = new RaftInput.MembershipRequested(next(core.membership(), change));
            requested = request;
            return input;
        } catch (IllegalArgumentException | IndexOutOfBoundsException refusal) {
            request.listener()
                    .onRefused("this change cannot be made to the membership " + core.membership() + ": "
                            + refusal.getMessage());
            return null;
        }
    }

    private @Nullable RaftInput transferTo(OperatorRequest.ToTransfer request, RaftCore core) {
        int targetId = request.targetId();
        if (targetId == SuccessorSelector.NOBODY && core.role() == Role.LEADER) {
            targetId = successorSelector.successor(core);
            if (targetId == SuccessorSelector.NOBODY) {
                request.listener().onRefused("no other voter can take the leadership over now");
                return null;
            }
        }
        if (core.role() == Role.LEADER && successorSelector.isBehind(targetId, core)) {
            request.listener()
                    .onRefused("the state machine of member " + targetId
                            + " is far behind; try again once it has caught up, or name another member");
            return null;
        }
        requested = request;
        return new RaftInput.TransferRequested(targetId);
    }

    /** Completes requests after a step of the core. */
    void stepped(RaftOutput output, RaftCore core) {
        OperatorRequest request = requested;
        requested = null;
        if (request != null && output.membershipVerdict() != MembershipVerdict.NONE) {
            began(output, core, request.listener());
        } else if (request != null && output.transferVerdict() == TransferVerdict.ACCEPTED) {
            transfer = request.listener();
        } else if (request != null) {
            refuse(request.listener(), output.transferVerdict());
        }
        if (transfer != null && output.transferEnd() != TransferEnd.NONE) {
            ChangeListener listener = transfer;
            transfer = null;
            if (output.transferEnd() == TransferEnd.HANDED_OVER) {
                listener.onDone();
            } else {
                listener.onRefused("the target did not take over in time, which is "
                        + TimeUnit.NANOSECONDS.toMillis(core.electionMinNs()) + " ms");
            }
        }
        if (pending != null) {
            end(pending, core);
        }
    }

    /** Completes all requests: nothing more will happen. */
    void abandon(String reason) {
        if (pending != null) {
            pending.listener().onUnknown(reason);
        }
        if (transfer != null) {
            transfer.onUnknown(reason);
        }
        pending = null;
        transfer = null;
    }

    private void began(RaftOutput output, RaftCore core, ChangeListener listener) {
        if (output.membershipVerdict() == MembershipVerdict.ACCEPTED) {
            pending = new Pending(output.appendLastIndex(), core.term(), listener);
        } else {
            refuse(listener, output.membershipVerdict());
        }
    }

    private static void refuse(ChangeListener listener, TransferVerdict verdict) {
        switch (verdict) {
            case NOT_LEADER, IN_PROGRESS ->
                listener.onRefusedForNow("another change has not ended, or this member does not lead: " + verdict);
            default -> listener.onRefused("the leadership goes to a voter that is up and does not lead: " + verdict);
        }
    }

    private static void refuse(ChangeListener listener, MembershipVerdict verdict) {
        switch (verdict) {
            case NOT_LEADER -> listener.onRefusedForNow("this member does not lead: " + verdict);
            case NOT_SETTLED -> listener.onRefusedForNow("the leader is new, try again: " + verdict);
            case IN_PROGRESS -> listener.onRefusedForNow("another change has not ended, try again: " + verdict);
            case NOT_CAUGHT_UP ->
                listener.onRefusedForNow("the learner does not have the whole log yet, try again: " + verdict);
            case TOO_MANY ->
                listener.onRefused("a group has at most " + Membership.VOTERS_MAX + " voters and "
                        + Membership.LEARNERS_MAX + " learners, remove one first: " + verdict);
            case UNREACHABLE ->
                listener.onRefusedForNow(
                        "no majority of the voters that the group would have is connected, start them first: "
                                + verdict);
            default -> listener.onRefused("only one server can be changed at a time: " + verdict);
        }
    }

    private void end(Pending change, RaftCore core) {
        boolean isOfThisTerm = core.logTerms().has(change.index(), change.term())
                || core.logTerms().baseIndex() >= change.index();
        if (core.commitIndex() >= change.index() && isOfThisTerm) {
            pending = null;
            change.listener().onDone();
        } else if (core.role() != Role.LEADER || core.term() != change.term()) {
            pending = null;
            change.listener().onUnknown("this member lost the leadership before a majority had answered");
        }
    }

    private boolean isFar(int memberId) {
        boolean isLimited =
                voterRoundTripMaxMs < Duration.ofNanos(Long.MAX_VALUE).toMillis();
        return isLimited
                && memberId > 0
                && memberId <= Membership.MEMBER_ID_MAX
                && roundTrips.verdict(memberId, TimeUnit.MILLISECONDS.toNanos(voterRoundTripMaxMs))
                        == RoundTrips.Verdict.FAR;
    }

    private static Membership next(Membership now, MembershipChange change) {
        return switch (change) {
            case MembershipChange.AddLearner add -> now.withLearner(add.server());
            case MembershipChange.Promote promote -> now.promoted(promote.memberId());
            case MembershipChange.Demote demote -> now.demoted(demote.memberId());
            case MembershipChange.Remove remove -> now.without(remove.memberId());
        };
    }
}
