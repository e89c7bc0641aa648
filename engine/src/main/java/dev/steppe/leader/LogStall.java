package dev.steppe.leader;

import dev.steppe.access.Principal;
import dev.steppe.command.Command;
import dev.steppe.command.Role;
import dev.steppe.fsm.CommandTable;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.raft.api.RaftServer;
import dev.steppe.raft.api.RaftStatus;
import org.jspecify.annotations.Nullable;

/**
 * Detects that this server's log makes no progress, so that no request waits for it without end
 * ({@code engine/docs/operate/waits.md}). A leader does not learn that the disks of its followers are full; it only
 * sees that its entries are not committed. Owned by the leader agent of every server.
 *
 * <p>Durations are sums of the intervals between checks, of which a long one counts only in part. A paused process, or
 * an engine that its embedder did not drive, therefore finds no stall before the log has had its turn.
 */
final class LogStall {
    /** Time for a snapshot to free the log, or for another server to take over the leadership. */
    static final long DISK_FULL_MS = 3_000;
    /** How long entries may stay uncommitted: as long as a request waits for a leader. */
    static final long UNCOMMITTED_MS = 10_000;

    private static final long PERIOD_MS = 100;
    private static final long INTERVAL_MAX_MS = 500;

    private final RaftServer<?> raft;
    private long checkedMs = Long.MIN_VALUE / 2; // A monotonic clock may be negative.
    private long commitIndex = -1;
    private long diskFullMs;
    private long uncommittedMs;

    LogStall(RaftServer<?> raft) {
        this.raft = raft;
    }

    /** Checks the log if that is due, and returns the milliseconds that this check counts; 0 if it was not due. */
    long check(long clockMs) {
        if (clockMs - checkedMs < PERIOD_MS) {
            return 0;
        }
        long passedMs = Math.min(clockMs - checkedMs, INTERVAL_MAX_MS);
        checkedMs = clockMs;
        RaftStatus status = raft.status();
        diskFullMs = status.disk().isFull() ? diskFullMs + passedMs : 0;
        uncommittedMs = awaitsSameCommit(status) ? uncommittedMs + passedMs : 0;
        commitIndex = status.indexes().commitIndex();
        return passedMs;
    }

    private boolean awaitsSameCommit(RaftStatus status) {
        return status.indexes().commitIndex() == commitIndex && status.indexes().lastIndex() > commitIndex;
    }

    /** Whether the disk has been full for {@link #DISK_FULL_MS}, and still is. */
    private boolean isDiskFull() {
        return diskFullMs >= DISK_FULL_MS && raft.status().disk().isFull();
    }

    /** Whether entries have awaited their commit for {@link #UNCOMMITTED_MS}, and still do. */
    boolean isCommitOverdue() {
        return uncommittedMs >= UNCOMMITTED_MS && awaitsSameCommit(raft.status());
    }

    /** Why the log accepts no more commands; null if it accepts them. */
    @Nullable
    Refusal reason() {
        if (isDiskFull()) {
            return Refusal.of(RefusalCode.DISK_FULL, raft.status().memberId());
        }
        return isCommitOverdue()
                ? Refusal.of(RefusalCode.LOG_STALLED, raft.status().memberId())
                : null;
    }

    /** The {@link #reason} for people; empty if there is none. */
    String message() {
        Refusal reason = reason();
        return reason == null ? "" : reason.message();
    }

    /**
     * Whether this is the region's only server, and its disk is full. Requests would wait for its election without a
     * timeout, and it cannot win on a full disk.
     */
    boolean cannotBeElected() {
        return isDiskFull() && raft.status().group().membership().serverCount() == 1;
    }

    /**
     * Replaces the {@code Busy} of a request that found no leader with a refusal that names this server's full disk,
     * which may be why no leader is elected.
     */
    Answer explained(Ask request, Answer response) {
        if (!(response instanceof GatewayMessage.Busy) || !isDiskFull()) {
            return response;
        }
        RaftStatus status = raft.status();
        boolean isLeaderless = status.leaderId() <= 0 || status.leaderId() == status.memberId();
        Answer declined = isLeaderless ? decline(request, Principal.SERVER) : null;
        return declined == null ? response : declined;
    }

    /**
     * The response to a request that needs an entry while the log is stalled; otherwise null. The client of a node is
     * answered {@code Busy}: after a refusal it would drop its task states, or mistake the server for an older build.
     */
    @Nullable
    Answer decline(Ask request, Principal sender) {
        Refusal reason = reason();
        if (reason == null || !needsEntry(request)) {
            return null;
        }
        return request instanceof GatewayMessage.Propose propose && isOfNode(propose.command(), sender)
                ? new GatewayMessage.Busy(request.requestId())
                : new GatewayMessage.Refused(request.requestId(), reason);
    }

    private static boolean isOfNode(Command command, Principal sender) {
        return command instanceof Command.WriteKeyValues write
                ? !write.writes().isEmpty() && TaskStateQueue.accepts(write)
                : sender.kind() != Principal.Kind.SERVER
                        && CommandTable.of(command).role() == Role.NODE;
    }

    private static boolean needsEntry(Ask request) {
        if (request instanceof GatewayMessage.WithEffect write) {
            return needsEntry(write.request());
        } else if (request instanceof GatewayMessage.WithToken withToken) {
            return needsEntry(withToken.request());
        }
        // A command to a rollout may only read it, and has a time-out of its own.
        return request instanceof GatewayMessage.Propose
                || request instanceof GatewayMessage.Steer
                || request instanceof GatewayMessage.DeleteEvaluations
                || (request instanceof GatewayMessage.Federated && !(request instanceof GatewayMessage.CommandRollout));
    }
}
