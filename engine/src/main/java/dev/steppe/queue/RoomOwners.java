package dev.steppe.queue;

import dev.steppe.model.job.JobKey;
import dev.steppe.planner.MoveHold;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Wakes the waiting jobs for which moves make room. {@link Offers} grants nothing of that room, as it is the job's
 * already, so such a job is planned whenever something that it needs has changed. Owned by {@link CapacityMatcher}.
 */
final class RoomOwners {
    private final QueueParts parts;
    private final Map<JobKey, Waiter> waiters;
    private final Consumer<Waiter> wake;
    private final Map<Integer, JobKey> byOrdinal = new TreeMap<>();
    private List<JobKey> owners = List.of();

    RoomOwners(QueueParts parts, Map<JobKey, Waiter> waiters, Consumer<Waiter> wake) {
        this.parts = parts;
        this.waiters = waiters;
        this.wake = wake;
    }

    /** See {@link CapacityMatcher#onHolds}. */
    void onHolds(@Nullable MoveHold[] holds, BitSet changed) {
        boolean haveOwnersChanged = false;
        for (int ordinal = changed.nextSetBit(0); ordinal >= 0; ordinal = changed.nextSetBit(ordinal + 1)) {
            MoveHold hold = ordinal < holds.length ? holds[ordinal] : null;
            JobKey owner = hold == null ? null : hold.roomFor();
            JobKey before = owner == null ? byOrdinal.remove(ordinal) : byOrdinal.put(ordinal, owner);
            haveOwnersChanged |= !Objects.equals(before, owner);
            Waiter waiter = owner == null ? null : waiters.get(owner);
            if (waiter != null) {
                wake.accept(waiter);
            }
        }
        if (haveOwnersChanged) {
            owners = byOrdinal.values().stream().distinct().toList();
        }
    }

    /** The node is offered to the queue. A gang may need any node besides its room. */
    void onOffer(int ordinal) {
        for (int i = 0; i < owners.size(); i++) {
            Waiter waiter = waiters.get(owners.get(i));
            if (waiter != null
                    && (waiter.isAllAtOnce() || waiter.job.equals(byOrdinal.get(ordinal)))
                    && (waiter.failedUnder == null
                            ? parts.claims().freedIndex(ordinal) > waiter.failedIndex
                            : parts.claims().isNewTo(waiter, ordinal, true))) {
                wake.accept(waiter);
            }
        }
    }

    /** Wakes those whose accounts have room for them by now. */
    void followAccounts(long nowMs) {
        Accounts accounts = parts.accounts();
        for (int i = 0; i < owners.size(); i++) {
            Waiter waiter = waiters.get(owners.get(i));
            if (waiter != null
                    && !waiter.isWoken
                    && hasNewAccount(waiter, nowMs)
                    && waiter.demands.stream().anyMatch(demand -> accounts.admit(demand, null, nowMs))) {
                wake.accept(waiter);
            }
        }
    }

    private boolean hasNewAccount(Waiter waiter, long nowMs) {
        return waiter.failedUnder == null
                ? waiter.accounts.stream().anyMatch(account -> account.hasFreedSince(waiter.failedIndex))
                : parts.accounts().areNewTo(waiter, parts.accounts().hasChanged(), nowMs);
    }
}
