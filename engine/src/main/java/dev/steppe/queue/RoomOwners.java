package dev.steppe.queue;

import dev.steppe.claim.Claims;
import dev.steppe.claim.MoveHold;
import dev.steppe.claim.NodeAmounts;
import dev.steppe.model.job.JobKey;
import dev.steppe.planner.Shortfall;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Wakes the waiting jobs that may use the room of moves: those for which moves make room, and those that run on every
 * node. {@link Offers} grants nothing of that room, so such a job is planned whenever something that it needs has
 * changed. Owned by {@link CapacityMatcher}.
 */
final class RoomOwners {
    private final QueueParts parts;
    private final Map<JobKey, Waiter> waiters;
    private final Consumer<Waiter> wake;
    private final Map<Integer, JobKey> byOrdinal = new TreeMap<>();
    private final TreeSet<Waiter> onEveryNode = new TreeSet<>(Waiter.ORDER);
    /** The waiters that have new demands since {@link #followAccounts}; look-up only. */
    private final Set<Waiter> entered = new HashSet<>();

    private List<JobKey> owners = List.of();
    private boolean hasHolds;

    RoomOwners(QueueParts parts, Map<JobKey, Waiter> waiters, Consumer<Waiter> wake) {
        this.parts = parts;
        this.waiters = waiters;
        this.wake = wake;
    }

    /** See {@link CapacityMatcher#onHolds}. */
    void onHolds(@Nullable MoveHold[] holds, BitSet changed) {
        hasHolds = holds.length > 0;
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

    /** The waiter has new demands. Its planner may have worked on an older view, or under claims that have ended. */
    void add(Waiter waiter) {
        boolean isOwner = owners.contains(waiter.job);
        boolean isOnEveryNode = waiter.demands.get(0).isOnEveryNode();
        if (isOnEveryNode) {
            onEveryNode.add(waiter);
        }
        if (isOwner || isOnEveryNode) {
            entered.add(waiter);
        }
        if (isOwner
                && IntStream.range(0, parts.view().nodeCount()).anyMatch(ordinal -> mayHelpOwner(waiter, ordinal))) {
            wake.accept(waiter);
        }
    }

    void remove(Waiter waiter) {
        onEveryNode.remove(waiter);
    }

    /** The node is offered to the queue. */
    void onOffer(int ordinal) {
        for (int i = 0; i < owners.size(); i++) {
            Waiter waiter = waiters.get(owners.get(i));
            if (waiter != null && mayHelpOwner(waiter, ordinal)) {
                wake.accept(waiter);
            }
        }
        if (hasHolds) {
            for (Waiter waiter : onEveryNode) {
                if ((waiter.isAllAtOnce() || parts.calendar().isHeld(ordinal))
                        && isNewTo(waiter, ordinal)
                        && waiter.demands.stream().anyMatch(demand -> mayUse(demand, ordinal))) {
                    wake.accept(waiter);
                }
            }
        }
    }

    /** A gang may need any node besides its room. */
    private boolean mayHelpOwner(Waiter owner, int ordinal) {
        return (owner.isAllAtOnce() || owner.job.equals(byOrdinal.get(ordinal))) && isNewTo(owner, ordinal);
    }

    /** These jobs need no grant, so an attempt without a share counts too. */
    private boolean isNewTo(Waiter waiter, int ordinal) {
        Claims attempted = waiter.attemptedUnder;
        return attempted == null || parts.claims().isNewTo(waiter, attempted, ordinal, true, parts.view());
    }

    /** Whether a job that runs on every node is missing on this one, and its amounts fit if moves hold nothing. */
    private boolean mayUse(Demand demand, int ordinal) {
        Demand.Needs needs = Objects.requireNonNull(demand.needs);
        Calendar calendar = parts.calendar();
        ReclaimRule reclaim = demand.lane.reclaim();
        NodeAmounts room =
                new NodeRoom(calendar, ordinal, reclaim).left().plus(calendar.held(ordinal, null, reclaim.priority()));
        return parts.view().nodeAt(ordinal).isReady()
                && room.covers(demand.shape.need().amounts())
                && Shortfall.missingCountOn(ordinal, needs.version(), needs.group(), parts.view()) > 0
                && parts.reader().feasibility(needs, parts.view()).meetsRequirements(ordinal);
    }

    /** Wakes the jobs of this class whose accounts have room for them by now. */
    void followAccounts(long nowMs) {
        for (int i = 0; i < owners.size(); i++) {
            Waiter waiter = waiters.get(owners.get(i));
            if (waiter != null) {
                followAccounts(waiter, nowMs);
            }
        }
        if (hasHolds) {
            onEveryNode.forEach(waiter -> followAccounts(waiter, nowMs));
        }
        entered.clear();
    }

    private void followAccounts(Waiter waiter, long nowMs) {
        if (!waiter.isWoken
                && hasNewAccount(waiter, nowMs)
                && waiter.demands.stream().anyMatch(demand -> parts.accounts().admit(demand, null, nowMs))) {
            wake.accept(waiter);
        }
    }

    private boolean hasNewAccount(Waiter waiter, long nowMs) {
        Claims attempted = waiter.attemptedUnder;
        if (attempted == null) {
            return !waiter.accounts.isEmpty();
        }
        Accounts accounts = parts.accounts();
        boolean haveClaimsChanged =
                entered.contains(waiter) ? accounts.haveChangedSince(attempted) : accounts.hasChanged();
        return accounts.areNewTo(waiter, attempted, haveClaimsChanged && !accounts.isContended(waiter), nowMs);
    }
}
