package dev.steppe.replication;

import dev.steppe.base.Entropy;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.keyvalue.ReplicationHistory;
import dev.steppe.keyvalue.ReplicationHistory.Version;
import dev.steppe.keyvalue.UnreadableRow;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.region.RegionMessage;
import dev.steppe.region.RegionMessage.Change;
import dev.steppe.region.RegionMessage.Pull;
import dev.steppe.region.RegionMessage.Pulled;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The leader of the authoritative region: responds to pulls, at most one for each region at a time. It shows no version
 * before the {@link ReplicationHistory} has committed it.
 */
public final class Publisher implements Replicator {
    /** How long a pull waits for a change. */
    static final long HOLD_MS = 1_000;

    /** The least time between two versions. */
    private static final long VERSION_GAP_MS = 100;

    /** The least time between two searches for changes that find none. */
    private static final long REFRESH_GAP_MS = 20;

    /** A page ends with the change that exceeds this size. */
    private static final int PAGE_CHARS = 128 << 10;

    private final Effects effects;
    private final Entropy entropy;
    private final Catalog catalog;
    private final TreeMap<String, OpenPull> pulls = new TreeMap<>();
    private final FollowerRows followers = new FollowerRows();
    private Version lastProposed = Version.NONE;
    private @Nullable KeyValue historyRow;
    private @Nullable ReplicationHistory history;
    private boolean isWriting;
    private boolean isVersionNew;
    private long refreshMs;
    private long writeMs;

    private static final class OpenPull {
        private final int memberId;
        private final Pull pull;
        private final long dueMs;
        /**
         * Whether a linearizable read has confirmed the leadership. A deposed leader must not respond: its history
         * would look like that of a restored region.
         */
        private boolean isReadable;

        private boolean hasRevocations;
        private boolean isRecorded;

        private OpenPull(int memberId, Pull pull, long dueMs) {
            this.memberId = memberId;
            this.pull = pull;
            this.dueMs = dueMs;
            hasRevocations = !pull.revocations().isEmpty();
        }
    }

    /** {@code entropy} chooses the epochs, and must not repeat itself after a restore. */
    public Publisher(String region, Effects effects, Entropy entropy) {
        this.effects = effects;
        this.entropy = entropy;
        catalog = new Catalog(region);
    }

    @Override
    public void onMessage(String region, int memberId, RegionMessage message, long nowMs) {
        OpenPull former = pulls.get(region);
        if (message instanceof Pull pull && (former == null || former.isReadable || nowMs >= former.dueMs)) {
            OpenPull open = new OpenPull(memberId, pull, nowMs + HOLD_MS);
            pulls.put(region, open);
            followers.onPull(region, nowMs);
            effects.read(() -> open.isReadable = true);
        }
    }

    @Override
    public int doWork(StateView view, long nowMs) {
        if (isWriting || nowMs < writeMs) {
            return 0;
        }
        propose(followers.ofSilent(view, nowMs), nowMs);
        if (pulls.isEmpty() || isWriting) {
            return 0;
        }
        // A version is served before the next is made, or a steady stream of writes would keep every version from being
        // served.
        if (!isVersionNew && catalog.index() != view.index() && nowMs >= refreshMs) {
            refreshMs = nowMs + (catalog.refresh(view) ? VERSION_GAP_MS : REFRESH_GAP_MS);
        }
        ReplicationHistory current = historyIn(view);
        isVersionNew = current == null || current.hash() != catalog.hash();
        if (current == null || isVersionNew) {
            publish(current, nowMs);
            return 1;
        }
        int workCount = 0;
        for (String region = pulls.firstKey(); region != null && !isWriting; region = pulls.higherKey(region)) {
            OpenPull open = pulls.get(region);
            if (open == null || !open.isReadable) {
                continue;
            }
            List<Write> progress =
                    open.isRecorded ? List.of() : FollowerRows.after(region, open.pull, catalog, current, view);
            open.isRecorded = true;
            if (!progress.isEmpty()) {
                propose(progress, nowMs);
                workCount++;
            } else if (open.hasRevocations) {
                open.hasRevocations = false;
                propose(Revocations.accept(view, open.pull.revocations()), nowMs);
                workCount++;
            } else if (open.pull.hash() != catalog.hash() || nowMs >= open.dueMs) {
                pulls.remove(region);
                effects.send(region, open.memberId, page(open.pull, current));
                workCount++;
            }
        }
        return workCount;
    }

    /** The stored history; null if there is none, or if it is unreadable. A new history then begins. */
    private @Nullable ReplicationHistory historyIn(StateView view) {
        KeyValue row = ReplicationHistory.TABLE.stored(view, "");
        if (row == null || !row.equals(historyRow)) {
            historyRow = row;
            try {
                history = row == null ? null : ReplicationHistory.TABLE.decode(row);
            } catch (UnreadableRow unreadable) {
                history = null;
            }
        }
        return history;
    }

    private void publish(@Nullable ReplicationHistory current, long nowMs) {
        boolean continuesEpoch = current != null && current.head().equals(lastProposed);
        lastProposed = new Version(continuesEpoch ? lastProposed.epoch() : entropy.nextLong(), catalog.index());
        ReplicationHistory next = current == null
                ? new ReplicationHistory(List.of(lastProposed), catalog.hash())
                : current.followedBy(lastProposed, catalog.hash());
        long ifIndex = historyRow == null ? 0 : historyRow.modifyIndex();
        propose(List.of(ReplicationHistory.TABLE.put("", next, ifIndex)), nowMs);
    }

    private void propose(List<Write> writes, long nowMs) {
        if (!writes.isEmpty()) {
            isWriting = true;
            effects.propose(new Command.WriteKeyValues(writes), outcome -> {
                isWriting = false;
                writeMs = outcome.isApplied() ? 0 : nowMs + VERSION_GAP_MS;
            });
        }
    }

    private Pulled page(Pull pull, ReplicationHistory current) {
        String text = ReplicationHistory.TABLE.values().encode(current).text();
        List<Change> changes = new ArrayList<>();
        if (pull.hash() != catalog.hash()) {
            int chars = 0;
            for (Change change : catalog.after(pull.afterIndex(), pull.afterKey())) {
                if (chars > PAGE_CHARS) {
                    return new Pulled(pull.id(), "", text, true, changes);
                }
                changes.add(change);
                chars += change.key().length() + change.value().length();
            }
        }
        return new Pulled(pull.id(), "", text, false, changes);
    }
}
