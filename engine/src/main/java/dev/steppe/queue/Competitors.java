package dev.steppe.queue;

import dev.steppe.model.job.JobKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The waiters that have the same requirements, of which only the first few reserve. The work on reservations therefore
 * does not grow with the queue, and jobs that wait for one kind of node do not keep the others from reserving. Owned by
 * {@link Contenders}.
 */
final class Competitors {
    final Key key;
    /** The competitors that reserve, in the order in which they were last chosen. */
    List<Candidate> holders = new ArrayList<>();

    private final Map<List<Object>, Line> lines = new LinkedHashMap<>();

    /** An update has its own allocations to count on, so it competes alone. */
    record Key(
            RequirementKey requirements,
            int coreCount,
            @Nullable JobKey replaced) {
        static Key of(WaiterIndex.LaneKey lane) {
            return new Key(lane.requirements(), lane.coreCount(), lane.reclaim().replaced());
        }
    }

    /** The candidates of one partition that draw the same resources from the same accounts, by position. */
    static final class Line {
        final List<Account> accounts;
        final TreeSet<Candidate> all = new TreeSet<>(Candidate.BY_POSITION);
        final TreeSet<Candidate> due = new TreeSet<>(Candidate.BY_POSITION);
        final TreeSet<Candidate> longWaitingGangs = new TreeSet<>(Candidate.BY_POSITION);
        private final List<Object> key;
        private int waiterCount;

        private Line(List<Object> key, List<Account> accounts) {
            this.key = key;
            this.accounts = accounts;
        }

        /** Returns whether the candidate may get to reserve: if the one before it does not, it will not either. */
        boolean add(Candidate candidate) {
            all.add(candidate);
            longWaitingGangs.remove(candidate);
            TreeSet<Candidate> peers = candidate.isDue ? due : candidate.isLongWaitingGang ? longWaitingGangs : all;
            peers.add(candidate);
            Candidate before = peers.lower(candidate);
            return before == null || before.isHolder;
        }

        void remove(Candidate candidate) {
            all.remove(candidate);
            due.remove(candidate);
            longWaitingGangs.remove(candidate);
        }
    }

    Competitors(Key key) {
        this.key = key;
    }

    /** Counts a new waiter in its line, and returns that line. The waiter is no candidate yet. */
    Line join(Waiter waiter) {
        WaiterIndex.LaneKey lane = waiter.demands.get(0).lane;
        // A candidate that waits for an account holds up its line, and a quota may limit only some named amounts.
        Set<String> amountNames = waiter.accounts.isEmpty() ? Set.of() : lane.amountNames();
        List<Object> lineKey = List.of(lane.partition(), waiter.accounts, amountNames);
        Line line = lines.computeIfAbsent(lineKey, _ -> new Line(lineKey, waiter.accounts));
        line.waiterCount++;
        return line;
    }

    void leave(Candidate candidate) {
        candidate.line.remove(candidate);
        if (candidate.isHolder) {
            holders.remove(candidate);
        }
        if (--candidate.line.waiterCount == 0) {
            lines.remove(candidate.line.key);
        }
    }

    boolean hasNodeHolder() {
        return holders.stream().anyMatch(holder -> holder.booking.holdsNodes());
    }

    Collection<Line> lines() {
        return lines.values();
    }
}
