package dev.steppe.agent.state;

import dev.steppe.agent.http.RequestRefused;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.raft.api.RaftStatus;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The rule for "this server is current": its state contains all that the region had committed at a given moment. A
 * leader knows that index from its lease; any other server requests it from the leader. A request needs the rule for
 * the moment of its arrival ({@link #pass}). The barrier also checks it periodically, for whatever lasts longer
 * ({@link #isCurrent}). Requests that arrive during one confirmation share the next one. Any thread.
 *
 * <p>Timeouts count ticks, so that a pause of the process fails nothing that can be confirmed right after it.
 */
public final class ReadBarrier {
    /** The interval of {@link #tick}. */
    public static final long TICK_MS = 250;

    /** How long requests wait for a confirmation. */
    static final int TIMEOUT_TICKS = 40;

    /** How long a server counts as current without a confirmation: an election takes less. */
    static final int LAPSE_TICKS = 20;

    private static final long NEVER = Long.MIN_VALUE;
    private static final CompletionStage<Boolean> PASSED = CompletableFuture.completedStage(true);

    private final RegionAccess access;
    private final RegionFeed feed;

    /** The latest moment for which the rule was confirmed. */
    private final AtomicLong currentAtNs = new AtomicLong(NEVER);

    private final AtomicLong tickCount = new AtomicLong();
    private volatile long confirmedTick;

    private @Nullable Confirmation inFlight;
    /** For the requests that arrived after {@link #inFlight} had begun. */
    private @Nullable Confirmation next;

    private static final class Confirmation {
        private final CompletableFuture<Boolean> passed = new CompletableFuture<>();
        private final long deadlineTick;
        /** The term of the attempt in progress; -1 if it has failed. */
        private volatile long term = -1;

        Confirmation(long deadlineTick) {
            this.deadlineTick = deadlineTick;
        }
    }

    public ReadBarrier(RegionAccess access, RegionFeed feed) {
        this.access = access;
        this.feed = feed;
    }

    /**
     * What the response to a request must contain.
     *
     * @param raftIndex see {@link RegionState#raftIndex}
     * @param isConfirmed whether no later entry was committed when the request arrived; otherwise the index is only
     *     what this server had then
     */
    public record ReadIndex(long raftIndex, boolean isConfirmed) {}

    /** The read index of a request that has arrived before this call, as far as it is known without a message. */
    public ReadIndex readIndex() {
        long leaseIndex = access.leaseIndex();
        return new ReadIndex(leaseIndex < 0 ? feed.state().raftIndex() : leaseIndex, leaseIndex >= 0);
    }

    /** Whether the request with this index may be answered from the local state at once. */
    public boolean isOpen(ReadIndex index) {
        return index.isConfirmed() && feed.state().raftIndex() >= index.raftIndex();
    }

    /** The same for a request that arrives now. */
    public boolean isOpen() {
        long leaseIndex = access.leaseIndex();
        return leaseIndex >= 0 && feed.state().raftIndex() >= leaseIndex;
    }

    /** Whether the state was current once since the start. Until then it may be any part of the past, or empty. */
    public boolean hasReplayed() {
        return currentAtNs.get() != NEVER || ageNs() == 0;
    }

    /** Whether the state keeps up with the region. False before the replay, and soon after a server is cut off. */
    public boolean isCurrent() {
        return hasReplayed() && tickCount.get() - confirmedTick <= LAPSE_TICKS;
    }

    /** How long ago the state is known to have been current; {@code Long.MAX_VALUE} before the replay. */
    public long ageNs() {
        long nowNs = access.nowNs();
        long atNs = currentAtNs.get();
        if (!isOpen()) {
            return atNs == NEVER ? Long.MAX_VALUE : Math.max(0, nowNs - atNs);
        }
        if (atNs == NEVER) {
            confirm(nowNs);
        }
        return 0;
    }

    /** Whether a leader is known. After a pause, the status of a deposed leader still names that server itself. */
    public boolean knowsLeader() {
        RaftStatus status = access.status();
        if (status.role() != RaftStatus.Role.LEADER) {
            return status.leaderId() >= 0;
        }
        return access.leaseIndex() >= 0
                || TimeUnit.NANOSECONDS.toMillis(ageNs()) < status.timing().electionTimeoutMs();
    }

    /** The refusal of a request that needs a current server. */
    public RequestRefused refusal() {
        return knowsLeader()
                ? Region.noLeader("none has confirmed that this server is current; try again, or use another server")
                : Region.noLeader();
    }

    /**
     * Completes with true once the state has all that was committed before this call, and with false if it does not get
     * there in time. What follows must be quick.
     */
    public CompletionStage<Boolean> pass() {
        return isOpen() ? PASSED : join();
    }

    private CompletionStage<Boolean> join() {
        Confirmation joined;
        synchronized (this) {
            joined = next == null ? new Confirmation(tickCount.get() + TIMEOUT_TICKS) : next;
            if (inFlight != null) {
                next = joined;
                return joined.passed;
            }
            inFlight = joined;
        }
        attempt(joined);
        return joined.passed;
    }

    /** Begins a confirmation, or repeats or ends the open one. Called only where a server runs. */
    public void tick() {
        long tick = tickCount.incrementAndGet();
        Confirmation open;
        synchronized (this) {
            open = inFlight;
        }
        if (open == null) {
            var _ = join();
        } else if (tick >= open.deadlineTick) {
            finish(open, false);
        } else if (open.term != access.status().term()) {
            attempt(open); // A former leader may never respond.
        } else {
            feed.catchUp(); // The awaited view may have been passed on before the feed subscribed, and published since.
        }
    }

    private void attempt(Confirmation confirmation) {
        confirmation.term = access.status().term();
        long beganNs = access.nowNs();
        Runnable onReached = () -> {
            confirm(beganNs);
            finish(confirmation, true);
        };
        long leaseIndex = access.leaseIndex();
        if (leaseIndex >= 0) {
            awaitEntry(leaseIndex, onReached);
            return;
        }
        access.request(GatewayMessage.Read::new, response -> {
            if (response instanceof GatewayMessage.Accepted accepted) {
                var _ = feed.reached(accepted.index()).thenRun(onReached);
            } else {
                confirmation.term = -1;
            }
        });
    }

    /** A restore on the way to the entry changes the shift, and so the index to wait for. */
    private void awaitEntry(long raftIndex, Runnable onReached) {
        feed.whenReached(raftIndex + feed.state().view().shift().index(), state -> {
            if (state.raftIndex() >= raftIndex) {
                onReached.run();
            } else {
                awaitEntry(raftIndex, onReached);
            }
        });
    }

    private void confirm(long atNs) {
        confirmedTick = tickCount.get();
        currentAtNs.accumulateAndGet(atNs, Math::max);
    }

    private void finish(Confirmation confirmation, boolean isCurrent) {
        Confirmation following;
        synchronized (this) {
            if (inFlight != confirmation) {
                return;
            }
            following = next;
            inFlight = following;
            next = null;
        }
        confirmation.passed.complete(isCurrent);
        if (following != null) {
            attempt(following);
        }
    }
}
