package dev.steppe.agent.state;

import dev.steppe.gateway.GatewayMessage;
import dev.steppe.raft.api.RaftStatus;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Holds reads until this server has applied all that its region had committed when they arrived, so that a read shows a
 * write that another server has answered. A follower requests the read index from the leader; a leader needs it once in
 * each term. Reads that arrive while a request is in flight share the next one. Any thread.
 */
public final class ReadBarrier {
    private static final long TIMEOUT_SECONDS = 10;

    private final RegionAccess access;
    private final RegionFeed feed;

    /** The term in which this server, as leader, has caught up with its predecessors. */
    private volatile long confirmedTerm = -1;

    /** When the last read index that this server has reached was requested; null before the first. */
    private volatile @Nullable Long currentAtNs;

    private boolean isInFlight;
    /** What the reads wait for that arrived after the request in flight was sent. */
    private @Nullable CompletableFuture<Boolean> next;

    public ReadBarrier(RegionAccess access, RegionFeed feed) {
        this.access = access;
        this.feed = feed;
    }

    /** Whether a read may be answered from the local state at once. */
    public boolean isOpen() {
        RaftStatus status = access.status();
        return status.role() == RaftStatus.Role.LEADER && status.term() == confirmedTerm;
    }

    /** Whether the local state is known to have everything that was committed {@code ageNs} ago. */
    public boolean wasCurrentWithin(long ageNs) {
        Long atNs = currentAtNs;
        return isOpen() || (atNs != null && System.nanoTime() - atNs <= ageNs);
    }

    /** Completes with true once the local state is recent enough, and with false if it does not get there in time. */
    public CompletionStage<Boolean> pass() {
        CompletableFuture<Boolean> passed;
        synchronized (this) {
            if (next == null || next.isDone()) {
                next = new CompletableFuture<Boolean>().completeOnTimeout(false, TIMEOUT_SECONDS, TimeUnit.SECONDS);
            }
            passed = next;
            if (isInFlight) {
                return passed;
            }
            isInFlight = true;
            next = null;
        }
        request(passed, true);
        return passed;
    }

    private void request(CompletableFuture<Boolean> passed, boolean mayRetry) {
        RaftStatus status = access.status();
        long leaderTerm = status.role() == RaftStatus.Role.LEADER ? status.term() : -1;
        long requestedNs = System.nanoTime();
        access.request(GatewayMessage.Read::new, response -> {
            if (response instanceof GatewayMessage.Accepted accepted) {
                CompletableFuture<Void> unused = feed.reached(accepted.index()).thenRun(() -> {
                    confirmedTerm = leaderTerm;
                    currentAtNs = requestedNs;
                    finish(passed, true);
                });
            } else if (response instanceof GatewayMessage.Unknown && mayRetry) {
                request(passed, false); // The link to the leader has ended; its successor can answer.
            } else {
                finish(passed, false);
            }
        });
    }

    private void finish(CompletableFuture<Boolean> passed, boolean isCurrent) {
        passed.complete(isCurrent);
        CompletableFuture<Boolean> waiting;
        synchronized (this) {
            waiting = next;
            next = null;
            isInFlight = waiting != null;
        }
        if (waiting != null) {
            request(waiting, true);
        }
    }
}
