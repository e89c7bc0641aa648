package dev.steppe.reconcile;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.History.ServerState;
import dev.steppe.state.AllocationCursor;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * How long an allocation on a disconnected node may still reconnect; see {@code engine/docs/jobs/rescheduling.md},
 * Silence. Computed from the changes of the client status that the servers recorded, oldest first.
 */
public final class DisconnectTimeouts {
    /** The minimum time that a client gets to end its tasks. */
    private static final long END_MIN_MS = 5_000;

    private DisconnectTimeouts() {}

    /**
     * Whether the latest recorded change is to unknown, so that the allocation has to reconnect before its client's
     * reports count.
     */
    public static boolean hasToReconnect(Allocation allocation) {
        List<ServerState> states = allocation.history().states();
        return !states.isEmpty() && states.get(states.size() - 1).client() == ClientStatus.UNKNOWN;
    }

    /** Whether the allocation was unknown, and has been accepted again. */
    static boolean hasReconnected(Allocation allocation) {
        List<ServerState> states = allocation.history().states();
        return !states.isEmpty() && states.get(states.size() - 1).client() == ClientStatus.RUNNING;
    }

    /**
     * Whether {@code holder} has reconnected, and has taken its name back from {@code later}, a newer allocation of
     * that name. False if there is no holder.
     */
    public static boolean hasOutlasted(@Nullable Allocation holder, AllocationCursor later) {
        if (holder == null || !later.isServerTerminal() || later.previous() == null) {
            return false;
        }
        long createTimeMs = later.history().createTimeMs();
        return holder.history().states().stream()
                .anyMatch(state -> state.client() == ClientStatus.RUNNING && state.atMs() >= createTimeMs);
    }

    /**
     * When the allocation last became unknown; the last change of the row if that was not recorded. It becomes unknown
     * again only after its client has reported it, so each time starts a new timeout, also if no planner accepted it in
     * between.
     */
    static long sinceMs(Allocation allocation) {
        List<ServerState> states = allocation.history().states();
        for (int i = states.size() - 1; i >= 0; i--) {
            if (states.get(i).client() == ClientStatus.UNKNOWN) {
                return states.get(i).atMs();
            }
        }
        return allocation.history().modifyTimeMs();
    }

    /** Whether the disconnect timeout is over. */
    public static boolean isOver(Allocation allocation, Disconnect policy, long nowMs) {
        return allocation.status().client() == ClientStatus.UNKNOWN
                && policy.lostAfterMs() > 0
                && sinceMs(allocation) + policy.lostAfterMs() <= nowMs;
    }

    /**
     * When a disconnected client has certainly ended the allocation by itself; {@code nowMs} or earlier if there is
     * nothing to wait for.
     */
    public static long endedByMs(Allocation allocation, TaskGroup group, long nowMs) {
        long stopAfterMs = group.policies().disconnect().stopOnClientAfterMs();
        if (stopAfterMs <= 0) {
            return nowMs;
        }
        long lostAtMs = allocation.history().states().stream()
                .filter(state -> state.client() == ClientStatus.LOST)
                .mapToLong(ServerState::atMs)
                .findFirst()
                .orElse(nowMs);
        return lostAtMs + selfStopMs(group);
    }

    /**
     * How long after the loss of its node a stopped allocation is still awaited, as its client may never have heard of
     * the stop; 0 if it is not. The time counts from the last change of the row, which apply renews at that loss.
     *
     * @param version the version that it runs; null if that is gone
     */
    public static long silentShutdownMs(Allocation row, @Nullable JobVersion version, Predicate<ApplyRule> rules) {
        TaskGroup group = version == null || !row.isReported() || !rules.test(ApplyRule.SILENT_SHUTDOWNS_ARE_AWAITED)
                ? null
                : version.spec().group(row.slot().group()).orElse(null);
        return group == null || group.policies().disconnect().stopOnClientAfterMs() <= 0 ? 0 : selfStopMs(group);
    }

    private static long selfStopMs(TaskGroup group) {
        long endMs = group.tasks().stream()
                .mapToLong(task -> task.life().killTimeoutMs())
                .reduce(END_MIN_MS, Math::max);
        return group.policies().disconnect().stopOnClientAfterMs() + endMs;
    }
}
