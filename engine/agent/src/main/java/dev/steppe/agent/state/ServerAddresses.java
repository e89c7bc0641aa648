package dev.steppe.agent.state;

import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.keyvalue.Tables;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Where each server of a region has this API. Every server writes its own address into the state of the region, so that
 * the others can pass requests on.
 */
public final class ServerAddresses {
    public static final long PERIOD_SECONDS = 2;

    private final Region region;
    private final AtomicBoolean isWriting = new AtomicBoolean();
    private boolean isFollowing;
    private boolean hasSeenLeader;

    public ServerAddresses(Region region) {
        this.region = region;
    }

    /** {@code HOST:PORT}; empty if the server has not written it yet. */
    public static String of(Region region, int memberId) {
        return Tables.SERVER_ADDRESSES.valueOr(region.access().view(), memberId, "");
    }

    /**
     * Writes the address of this server if it is not known. Called on the feed's executor every
     * {@link #PERIOD_SECONDS}; returns at once.
     */
    public void publish() {
        if (!isFollowing) {
            isFollowing = true;
            // Other regions need the address as soon as there is a leader, not a period later.
            region.feed().follow(view -> {
                if (!hasSeenLeader) {
                    publish();
                }
            });
        }
        String own = region.access().places().own();
        int memberId = region.access().status().memberId();
        boolean isDue = !own.isEmpty()
                && region.access().status().leaderId() >= 0
                && !of(region, memberId).equals(own);
        hasSeenLeader |= region.access().status().leaderId() >= 0;
        if (isDue && isWriting.compareAndSet(false, true)) {
            Write write = Tables.SERVER_ADDRESSES.put(memberId, own, Command.ANY_INDEX);
            // The view of a server that replays its log may only lack the row so far.
            CompletionStage<Region.Attempt> _ = region.barrier()
                    .pass()
                    .thenCompose(isCurrent -> isCurrent && !of(region, memberId).equals(own)
                            ? region.write(write)
                            : CompletableFuture.completedFuture(null))
                    .whenComplete((written, fault) -> isWriting.set(false));
        }
    }
}
