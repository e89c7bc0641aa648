package dev.steppe.replication;

import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.keyvalue.FollowerProgress;
import dev.steppe.keyvalue.FollowerProgress.State;
import dev.steppe.keyvalue.ReplicationHistory;
import dev.steppe.keyvalue.ReplicationHistory.Version;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.region.RegionMessage.Progress;
import dev.steppe.region.RegionMessage.Pull;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;

/**
 * Keeps the {@link FollowerProgress} of each region, from level 3 on. A row is written only if it has news about a
 * withdrawal or the region's state. Owned by {@link Publisher}.
 */
final class FollowerRows {
    /** After this long without a pull, a region is unreachable. */
    private static final long SILENCE_MAX_MS = 10_000;

    /** When each region last pulled, or was first missed in this term. */
    private final TreeMap<String, Long> heardMs = new TreeMap<>();

    private long checkMs;

    void onPull(String region, long nowMs) {
        heardMs.put(region, nowMs);
    }

    /** The writes for what a pull reports; {@code history} shows the {@code catalog}. */
    static List<Write> after(String region, Pull pull, Catalog catalog, ReplicationHistory history, StateView view) {
        Progress report = pull.progress();
        if (!view.follows(ApplyRule.RECORDS_WITHDRAWALS) || (report == null && pull.hash() != catalog.hash())) {
            return List.of();
        }
        FollowerProgress stored = FollowerProgress.of(view, region);
        FollowerProgress next;
        if (report == null) {
            next = new FollowerProgress(State.UNKNOWN, history.head().index(), List.of());
        } else if (report.index() > 0 && history.contains(new Version(report.epoch(), report.index()))) {
            next = new FollowerProgress(
                    report.isDiverged() ? State.DIVERGED : State.FOLLOWING, report.index(), report.withheld());
        } else {
            // The region has yet to work through a version of this history, but a deletion must wait for it.
            next = FollowerProgress.TABLE.stored(view, region) == null
                    ? new FollowerProgress(State.FOLLOWING, 0, List.of())
                    : stored;
        }
        long newest = catalog.withdrawalIndex();
        boolean isKnown = FollowerProgress.TABLE.stored(view, region) != null
                && next.state() == stored.state()
                && next.withheld().equals(stored.withheld())
                && Math.min(next.index(), newest) == Math.min(stored.index(), newest);
        return isKnown ? List.of() : List.of(FollowerProgress.TABLE.put(region, next, Command.ANY_INDEX));
    }

    /** The writes for regions that have stopped pulling. */
    List<Write> ofSilent(StateView view, long nowMs) {
        if (nowMs < checkMs) {
            return List.of();
        }
        checkMs = nowMs + Publisher.HOLD_MS;
        List<Write> writes = new ArrayList<>();
        for (String region : FollowerProgress.TABLE.keys(view)) {
            FollowerProgress stored = FollowerProgress.of(view, region);
            if (nowMs - heardMs.computeIfAbsent(region, _ -> nowMs) > SILENCE_MAX_MS
                    && stored.state() != State.UNREACHABLE) {
                FollowerProgress silent = new FollowerProgress(State.UNREACHABLE, stored.index(), stored.withheld());
                writes.add(FollowerProgress.TABLE.put(region, silent, Command.ANY_INDEX));
            }
        }
        return Collections.unmodifiableList(writes);
    }
}
