package dev.steppe.leader.retention;

import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.keyvalue.Tables;
import dev.steppe.keyvalue.UnreadableRow;
import dev.steppe.metrics.StateUsage;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.raft.api.RaftServer;
import dev.steppe.raft.api.RaftStatus;
import dev.steppe.raft.quorum.Membership;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Finds the budget of the region's state: the smallest among its servers, since each holds the whole state. Every
 * server of a group writes its own budget into the state, where it still counts while the server is down. Owned by the
 * leader agent, except where a method says otherwise.
 */
public final class StateBudget {
    /** The budget of a server that was given none. */
    static final long UNLIMITED = Long.MAX_VALUE;

    private static final long PERIOD_MS = 250;
    /** Upkeep may enlarge a state that was found full by the budget divided by this number. */
    private static final int FOUND_ROOM_SHARE = 64;

    private static final long FOUND_ROOM_MIN_BYTES = 512 << 10;

    private final RaftServer<?> raft;
    private volatile long ownBytes = UNLIMITED;
    private long smallestOtherBytes = UNLIMITED;
    /** The smallest size of the state since it was taken over, restored, or given a lower budget. */
    private long foundBytes;

    private long foundBudgetBytes = UNLIMITED;
    private long foundShiftIndex;
    private boolean isRequesting;
    private long nextCheckMs = Long.MIN_VALUE;

    public StateBudget(RaftServer<?> raft) {
        this.raft = raft;
    }

    /** Sets the budget of this server. Any thread. */
    public void limit(long budgetBytes) {
        ownBytes = budgetBytes;
    }

    /** The budget of the region, as of the last check. */
    public long bytes() {
        return Math.min(ownBytes, smallestOtherBytes);
    }

    /** This server leads from now on, and takes over the state of {@code view}. */
    public void lead(StateView view) {
        foundBudgetBytes = UNLIMITED;
        follow(view);
    }

    /**
     * The size up to which commands of this limit pass. A state may be found far above its budget, after an upgrade, a
     * restore or with a smaller heap. It still gets a little room, so that its operator can revert and scale down.
     */
    public long markOf(Growth.Limit limit, StateView view) {
        follow(view);
        long markBytes = limit.markOf(foundBudgetBytes);
        long roomBytes = Math.max(foundBudgetBytes / FOUND_ROOM_SHARE, FOUND_ROOM_MIN_BYTES);
        return switch (limit) {
            case UPKEEP -> Math.max(markBytes, foundBytes + roomBytes);
            case LAST -> Math.max(markBytes, foundBytes + 2 * roomBytes);
            case NEW_WORK, CHANGE, NEVER_REFUSED -> markBytes;
        };
    }

    private void follow(StateView view) {
        long budgetBytes = bytes();
        boolean isFound = budgetBytes < foundBudgetBytes || view.shift().index() > foundShiftIndex;
        foundBytes = isFound ? view.sizeBytes() : Math.min(foundBytes, view.sizeBytes());
        foundBudgetBytes = budgetBytes;
        foundShiftIndex = Math.max(foundShiftIndex, view.shift().index());
    }

    /** The size of the state, with the smallest budget among the servers. Any thread. */
    public StateUsage usage(StateView view) {
        return usage(view, ownBytes);
    }

    private StateUsage usage(StateView view, long ownBudgetBytes) {
        RaftStatus status = raft.status();
        Membership members = status.group().membership();
        StateUsage smallest = new StateUsage(view.sizeBytes(), ownBudgetBytes, status.memberId());
        for (int i = 0; i < members.serverCount(); i++) {
            int memberId = members.memberId(i);
            long budgetBytes = memberId == status.memberId() ? ownBudgetBytes : storedBytes(view, memberId);
            if (budgetBytes < smallest.budgetBytes()) {
                smallest = new StateUsage(view.sizeBytes(), budgetBytes, memberId);
            }
        }
        return smallest;
    }

    /** The stored budget of a member; unlimited for a server of an earlier release, which has no row. */
    private static long storedBytes(StateView view, int memberId) {
        try {
            return Tables.STATE_BUDGETS.valueOr(view, memberId, UNLIMITED);
        } catch (UnreadableRow unreadable) {
            return UNLIMITED;
        }
    }

    /** Reads the rows of the other servers, and sends that of this server to the {@code leader} if it is outdated. */
    public int doWork(StateView view, long nowMs, BiConsumer<Ask, Consumer<Answer>> leader) {
        if (nowMs < nextCheckMs) {
            return 0;
        }
        nextCheckMs = nowMs + PERIOD_MS;
        smallestOtherBytes = usage(view, UNLIMITED).budgetBytes();
        RaftStatus status = raft.status();
        if (isRequesting
                || status.leaderId() < 0
                || status.group().membership().serverCount() < 2
                || status.group().isRemoved()
                || !view.follows(ApplyRule.KEEPS_KEY_VALUES)
                || storedBytes(view, status.memberId()) == ownBytes) {
            return 0;
        }
        isRequesting = true;
        // The write is conditional: if this server still replays its log, its view may merely not have the row yet.
        KeyValue seen = Tables.STATE_BUDGETS.stored(view, status.memberId());
        Command write = new Command.WriteKeyValues(
                List.of(Tables.STATE_BUDGETS.put(status.memberId(), ownBytes, seen == null ? 0 : seen.modifyIndex())));
        leader.accept(new GatewayMessage.Propose(0, write), response -> isRequesting = false);
        return 1;
    }
}
