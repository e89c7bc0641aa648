package dev.steppe.queue;

import dev.steppe.keyvalue.QueueSettings;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.planner.NodeClaim;
import dev.steppe.planner.QueuePosition;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides which waiters hold nodes, and when their choice is reviewed ({@code engine/docs/jobs/queue.md#reservations}).
 * Owned by {@link JobQueue}.
 *
 * <p>Waiters with the same requirements form a line, of which only the first few hold nodes. The work therefore does
 * not grow with the queue, and jobs that wait for one kind of node do not keep the others from reserving.
 */
final class ReservationTracker {
    static final int HOLDERS_PER_LINE = 4;
    static final long REVIEW_MS = 5_000;

    /** Each choice reads the columns of the whole fleet. */
    private static final int CHOICES_PER_CYCLE = 16;

    private final QueueSettings settings;
    private final ClaimTable claims;
    private final DemandReader reader;
    private final QuotaHeadroom quotas;
    private final Map<WaiterIndex.LaneKey, Line> lines = new LinkedHashMap<>();
    private final Map<Waiter, Member> members = new HashMap<>(); // look-up only, never iterated
    private final TreeSet<Member> notYetDue = new TreeSet<>(
            Comparator.comparingLong((Member member) -> member.dueMs).thenComparing(Member.ORDER));
    private final Set<Line> unsettled = new LinkedHashSet<>();
    private int lowestPriority = Integer.MAX_VALUE;
    private long reviewMs = Long.MAX_VALUE;
    private long reviewedNodeHash;

    private static final class Line {
        private final WaiterIndex.LaneKey key;
        private final TreeSet<Member> candidates = new TreeSet<>(Member.ORDER);
        /** Candidates that no node could take, even if it were empty, or that wait for their quota. */
        private final TreeSet<Member> unplaceable = new TreeSet<>(Member.ORDER);

        private List<Member> holders = new ArrayList<>();
        private int memberCount;

        Line(WaiterIndex.LaneKey key) {
            this.key = key;
        }
    }

    private static final class Member {
        private static final Comparator<Member> ORDER = Comparator.comparing(member -> member.waiter, Waiter.ORDER);

        private final Waiter waiter;
        private final Line line;
        private final long dueMs;
        private boolean isDue;
        private boolean hasChosen;

        Member(Waiter waiter, Line line, long dueMs) {
            this.waiter = waiter;
            this.line = line;
            this.dueMs = dueMs;
        }
    }

    ReservationTracker(QueueSettings settings, ClaimTable claims, DemandReader reader, QuotaHeadroom quotas) {
        this.quotas = quotas;
        this.settings = settings;
        this.claims = claims;
        this.reader = reader;
    }

    /** The waiter is new, or has new demands. It keeps its nodes while it still needs that many. */
    void update(Waiter waiter) {
        Demand first = waiter.demands.get(0);
        Demand.Needs needs = first.needs;
        boolean mayReserve =
                needs != null && !needs.job().type().isOnEveryNode() && !DemandReader.isUnexplained(waiter.row);
        Member member = members.get(waiter);
        if (member != null && mayReserve && member.line.key.equals(first.lane)) {
            if (waiter.demands.stream().mapToInt(demand -> demand.count).sum() < waiter.reserved.size()) {
                reconsider(member);
            }
            return;
        }
        remove(waiter);
        if (needs != null && mayReserve) {
            add(waiter, first.lane, settings.reservationIn(needs.job().nodePool()));
        }
    }

    void remove(Waiter waiter) {
        Member member = members.remove(waiter);
        if (member == null) {
            return;
        }
        claims.releaseAll(waiter);
        Line line = member.line;
        notYetDue.remove(member);
        line.candidates.remove(member);
        line.unplaceable.remove(member);
        line.holders.remove(member);
        if (--line.memberCount == 0) {
            lines.remove(line.key);
        }
        unsettled.add(line);
    }

    /** A job of this priority wants capacity. Nodes are reserved by priority only once there is a job to keep off. */
    void notePriority(int priority) {
        if (priority < lowestPriority) {
            lowestPriority = priority;
            unsettled.addAll(lines.values());
        }
    }

    /** The usage of a quota has changed: no job holds more nodes than its quota lets it use. */
    void onQuotaUsage() {
        for (Line line : lines.values()) {
            for (Member holder : line.holders) {
                if (quotas.limits(holder.waiter)
                        && quotas.admittedCount(holder.waiter) < holder.waiter.reserved.size()) {
                    reconsider(holder);
                }
            }
        }
    }

    /** Log time at which {@link #settle} has work to do. */
    long nextDeadlineMs() {
        long dueMs = notYetDue.isEmpty() ? Long.MAX_VALUE : notYetDue.first().dueMs;
        return unsettled.isEmpty() ? Math.min(dueMs, reviewMs) : 0;
    }

    /** Brings the reservations up to date, as far as one duty cycle allows. */
    void settle(StateView view, long nowMs) {
        while (!notYetDue.isEmpty() && notYetDue.first().dueMs <= nowMs) {
            Member member = notYetDue.pollFirst();
            member.isDue = true;
            member.line.unplaceable.remove(member);
            member.line.candidates.add(member);
            reconsider(member);
        }
        if (nowMs >= reviewMs && unsettled.isEmpty()) {
            review(view, nowMs);
        }
        int choicesLeft = CHOICES_PER_CYCLE;
        while (!unsettled.isEmpty() && choicesLeft > 0) {
            Line line = unsettled.iterator().next();
            Member next = nextToChoose(line);
            if (next == null) {
                unsettled.remove(line);
            } else {
                choose(next, view, nowMs);
                choicesLeft--;
            }
        }
    }

    private void add(Waiter waiter, WaiterIndex.LaneKey key, ReservationConfig config) {
        if (config.equals(ReservationConfig.OFF)) {
            return;
        }
        boolean hasWait = config.afterMs() != ReservationConfig.NEVER;
        Line line = lines.computeIfAbsent(key, Line::new);
        Member member = new Member(waiter, line, hasWait ? waiter.sinceMs + config.afterMs() : Long.MAX_VALUE);
        members.put(waiter, member);
        line.memberCount++;
        if (hasWait) {
            notYetDue.add(member);
        }
        if (config.byPriority()) {
            line.candidates.add(member);
            unsettled.add(line);
        }
    }

    /** Allocations have ended and begun, so other nodes may be better by now. */
    private void review(StateView view, long nowMs) {
        boolean haveNodesChanged = view.nodeHash() != reviewedNodeHash;
        reviewedNodeHash = view.nodeHash();
        reviewMs = Long.MAX_VALUE;
        for (Line line : lines.values()) {
            line.holders.forEach(this::reconsider);
            boolean hasQuota = !line.unplaceable.isEmpty() && quotas.limits(line.unplaceable.first().waiter);
            for (Member member : hasQuota || haveNodesChanged ? List.copyOf(line.unplaceable) : List.<Member>of()) {
                if (quotas.admittedCount(member.waiter) > 0) {
                    line.unplaceable.remove(member);
                    line.candidates.add(member);
                    reconsider(member);
                }
            }
            if (!line.unplaceable.isEmpty()) {
                reviewMs = nowMs + REVIEW_MS;
            }
        }
    }

    private void reconsider(Member member) {
        member.hasChosen = false;
        unsettled.add(member.line);
    }

    /** Makes the first candidates of the line its holders; returns the first of them that has to choose nodes. */
    private @Nullable Member nextToChoose(Line line) {
        List<Member> holders = new ArrayList<>(HOLDERS_PER_LINE);
        for (Member member : line.candidates) {
            if (holders.size() == HOLDERS_PER_LINE
                    || !(member.isDue || member.waiter.position.priority() > lowestPriority)) {
                break;
            }
            holders.add(member);
        }
        for (Member former : line.holders) {
            if (!holders.contains(former)) {
                claims.releaseAll(former.waiter);
                former.hasChosen = false;
            }
        }
        line.holders = holders;
        return holders.stream().filter(member -> !member.hasChosen).findFirst().orElse(null);
    }

    private void choose(Member member, StateView view, long nowMs) {
        Waiter waiter = member.waiter;
        member.hasChosen = true;
        reviewMs = Math.min(reviewMs, nowMs + REVIEW_MS);
        NodeChoice choice = new NodeChoice(waiter, view, claims, reader, quotas, nowMs);
        SortedMap<Integer, Long> startsMs = choice.choose(member.isDue);
        if (choice.isUnplaceable()) {
            member.line.candidates.remove(member);
            member.line.unplaceable.add(member);
        }
        for (int ordinal : List.copyOf(waiter.reserved)) {
            if (!startsMs.containsKey(ordinal)) {
                claims.release(ordinal);
            }
        }
        QueuePosition lastAdmitted = lastAdmitted(member);
        startsMs.forEach((ordinal, startMs) -> {
            ClaimTable.Hold before = claims.holdOn(ordinal);
            if (before != null && !before.holder().equals(waiter)) {
                reconsider(Objects.requireNonNull(members.get(before.holder())));
            }
            claims.hold(
                    ordinal, new ClaimTable.Hold(waiter, new NodeClaim.Reservation(waiter.job, lastAdmitted, startMs)));
        });
    }

    /** With shares, age says nothing about whose turn it is: the queue admits jobs of equal priority one by one. */
    private QueuePosition lastAdmitted(Member member) {
        QueuePosition position = member.waiter.position;
        if (!member.isDue) {
            return QueuePosition.lastOf(position.priority());
        }
        return settings.weights().isEmpty() ? position : new QueuePosition(position.priority(), 0);
    }
}
