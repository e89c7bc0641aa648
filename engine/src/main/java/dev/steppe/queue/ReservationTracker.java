package dev.steppe.queue;

import static dev.steppe.model.config.ReservationConfig.OFF;

import dev.steppe.keyvalue.QueueSettings;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Usage;
import dev.steppe.planner.NodeClaim;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.planner.Precedence;
import dev.steppe.queue.NodeOutlook.Horizon;
import dev.steppe.queue.NodeOutlook.Reach;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which waiters reserve, against whom, and when they plan again
 * ({@code engine/docs/jobs/queue.md#reservations}). Owned by {@link JobQueue}.
 *
 * <p>Waiters with the same requirements form a line, of which only the first few reserve. The work therefore does not
 * grow with the queue, and jobs that wait for one kind of node do not keep the others from reserving.
 *
 * <p>A waiter counts on the end of other jobs' services last: from when it has waited for {@code After}, for ten times
 * as long but at least ten seconds, and again whenever a service is stopped. System jobs count only as victims. Cores
 * and devices are counted without regard to their model. A holder that outranks others, or has waited for
 * {@code After}, keeps its nodes until it gets one, even if others would raise its share more.
 */
final class ReservationTracker {
    static final int HOLDERS_PER_LINE = 4;

    /** Once they have waited for {@code After}. With fewer, small jobs pass the large ones behind them too often. */
    static final int HOLDERS_WHEN_DUE = 16;
    /** Of a namespace that is below its share, as long as it would still be with all that they hold. */
    static final int HOLDERS_FOR_SHARE = 64;

    static final long REVIEW_MS = 5_000;

    /** Only a review finds out that a reserved part of a quota can no longer come free. */
    static final long QUOTA_REVIEW_MS = 2_000;
    /** Services are waited for only this many times as long as {@code After}, unless one is stopped meanwhile. */
    static final int SERVICE_WAIT_FACTOR = 10;

    /** Each plan reads the columns of the whole fleet. */
    private static final int PLANS_PER_CYCLE = 16;

    /** While all reservations may be missing: in a new queue, and when a job of a new lowest priority arrives. */
    private static final int PLANS_AT_FIRST = 256;

    private final QueueSettings settings;
    private final FuturePlan.Sources sources;
    private final Map<WaiterIndex.LaneKey, Line> lines = new LinkedHashMap<>();
    private final Map<JobKey, Member> members = new HashMap<>(); // look-up only, never iterated
    private final TreeSet<Member> notYetDue = new TreeSet<>(
            Comparator.comparingLong((Member member) -> member.dueMs).thenComparing(Member.ORDER));
    private final Map<Integer, NodeOutlook.Contents> contents = new HashMap<>(); // look-up only
    private final Map<String, Integer> waiterCounts = new TreeMap<>(); // by namespace
    private final Set<Line> unsettled = new LinkedHashSet<>();
    /** Nodes whose claims have to be written again. */
    private final BitSet outdated = new BitSet();

    private StateView view;
    private int lowestPriority = Integer.MAX_VALUE;
    private long reviewMs = Long.MAX_VALUE;
    private long reviewedIndex;
    private long serviceStopMs;
    /** Whether the turns of the holders, or the room in their quotas, may have changed. */
    private boolean needsCheck;

    private int plansLeft = PLANS_AT_FIRST;

    private static final class Line {
        private final WaiterIndex.LaneKey key;
        private final TreeSet<Member> candidates = new TreeSet<>(Member.ORDER);
        /** Candidates for which nothing can come free, in the order in which they try again. */
        private final Set<Member> unplaceable = new LinkedHashSet<>();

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
        private final Hold hold;
        private final long dueMs;
        private Reach reach = Reach.BATCH; // of its plan
        private boolean isDue;
        private boolean hasPlanned;
        private int plannedFor; // how many allocations the waiter lacked then; -1 if it outranked nobody

        Member(Waiter waiter, Line line, Hold hold, long dueMs) {
            this.waiter = waiter;
            this.line = line;
            this.hold = hold;
            this.dueMs = dueMs;
        }

        boolean outranks(int lowestPriority) {
            return isDue || waiter.position.priority() > lowestPriority;
        }
    }

    ReservationTracker(QueueSettings settings, FuturePlan.Sources sources, StateView view) {
        this.settings = settings;
        this.sources = sources;
        this.view = view;
    }

    /** The waiter is new, or has new demands. It keeps its hold while it still needs that much. */
    void update(Waiter waiter) {
        Demand first = waiter.demands.get(0);
        Member member = members.get(waiter.job);
        if (member != null && member.line.key.equals(first.lane)) {
            if (waiter.allocationCount() < member.hold.count() || member.hold.isSpent()) {
                reconsider(member);
            }
            return;
        }
        remove(waiter);
        Job job = first.needs == null ? null : first.needs.job();
        add(waiter, first.lane, job == null ? OFF : settings.reservationIn(job.nodePool()));
    }

    void remove(Waiter waiter) {
        Member member = members.remove(waiter.job);
        if (member == null) {
            return;
        }
        if (member.hold.count() > 0 || member.hold.isSpent()) { // Those that it left nothing are next.
            lines.values()
                    .forEach(other -> other.holders.stream()
                            .filter(holder -> !holder.equals(member) && holder.hold.count() == 0)
                            .findFirst()
                            .ifPresent(this::reconsider));
        }
        release(member);
        Line line = member.line;
        notYetDue.remove(member);
        line.candidates.remove(member);
        line.unplaceable.remove(member);
        line.holders.remove(member);
        waiterCounts.computeIfPresent(waiter.job.namespace(), (namespace, count) -> count == 1 ? null : count - 1);
        if (--line.memberCount == 0) {
            lines.remove(line.key);
        }
        unsettled.add(line);
    }

    /** A job of this priority wants capacity. Nodes are reserved by priority only once there is a job to keep off. */
    void notePriority(int priority) {
        if (priority < lowestPriority) {
            lowestPriority = priority;
            plansLeft = PLANS_AT_FIRST;
            unsettled.addAll(lines.values());
        }
    }

    void onView(StateView after, boolean haveNodesChanged) {
        view = after;
        needsCheck = true;
        if (haveNodesChanged) {
            contents.clear();
        }
    }

    /** An allocation of the node is new, or has freed something. */
    void onChange(AllocationCursor now, int ordinal, boolean isNew) {
        contents.remove(ordinal);
        outdated.set(ordinal);
        Member member = isNew ? members.get(now.job()) : null;
        if (member != null) {
            member.hold.onPlaced(ordinal, now.group());
        }
        JobVersion job = now.isServerTerminal() ? view.job(now.job()) : null;
        if (now.isServerTerminal()
                && (job == null || (job.stopped() && job.spec().type() == JobType.SERVICE))) {
            serviceStopMs = view.logTimeMs();
        }
    }

    /** Brings the claims up to date with the view, and lets as many waiters plan as one duty cycle allows. */
    void settle(long nowMs) {
        if (nowMs >= reviewMs && unsettled.isEmpty()) {
            review(nowMs);
        }
        while (!notYetDue.isEmpty() && notYetDue.first().dueMs <= nowMs) {
            Member member = notYetDue.pollFirst();
            member.isDue = true;
            readmit(member);
        }
        if (needsCheck && reviewMs != Long.MAX_VALUE && (sources.shares() != null || view.hasQuotas())) {
            holders().forEach(holder -> holder.hold.setPrecedence(precedenceOf(holder)));
            holders().filter(holder -> holder.hold.differsFromQuota()).forEach(this::reconsider);
        }
        needsCheck = false;
        rewrite(null, nowMs);
        while (!unsettled.isEmpty() && plansLeft > 0) {
            Line line = unsettled.iterator().next();
            Member next = nextToPlan(line);
            if (next == null) {
                unsettled.remove(line);
            } else {
                plan(next, nowMs);
                plansLeft--;
            }
            rewrite(next, nowMs);
        }
        plansLeft = PLANS_PER_CYCLE;
    }

    private void add(Waiter waiter, WaiterIndex.LaneKey key, ReservationConfig config) {
        if (config.equals(OFF) && sources.shares() == null) {
            return; // With shares, a waiter that reserves nothing is still a rival.
        }
        boolean hasWait = config.afterMs() != ReservationConfig.NEVER;
        Line line = lines.computeIfAbsent(key, Line::new);
        long dueMs = hasWait ? waiter.sinceMs + config.afterMs() : Long.MAX_VALUE;
        Member member = new Member(waiter, line, new Hold(waiter, sources, outdated::set), dueMs);
        members.put(waiter.job, member);
        line.memberCount++;
        needsCheck |= waiterCounts.merge(waiter.job.namespace(), 1, Integer::sum) == 1;
        if (hasWait) {
            notYetDue.add(member);
        }
        if (config.byPriority()) {
            line.candidates.add(member);
            unsettled.add(line);
        }
    }

    /** Allocations have ended and begun, so other nodes may be better by now. */
    private void review(long nowMs) {
        boolean hasChanged = view.index() != reviewedIndex;
        reviewedIndex = view.index();
        reviewMs = lines.isEmpty() ? Long.MAX_VALUE : nowMs + (view.hasQuotas() ? QUOTA_REVIEW_MS : REVIEW_MS);
        for (Line line : lines.values()) {
            line.holders.forEach(this::reconsider);
            line.unplaceable.stream()
                    .limit(hasChanged ? PLANS_PER_CYCLE : 0)
                    .toList()
                    .forEach(this::readmit);
        }
    }

    private void readmit(Member member) {
        member.line.unplaceable.remove(member);
        member.line.candidates.add(member);
        reconsider(member);
    }

    private void reconsider(Member member) {
        member.hasPlanned = false;
        unsettled.add(member.line);
    }

    private void release(Member member) {
        if (member.hold.count() > 0 || member.hold.isSpent()) {
            member.hold.take(List.of(), horizonOf(member, false, view.logTimeMs()));
        }
        member.hasPlanned = false;
    }

    private Stream<Member> holders() {
        return lines.values().stream().flatMap(line -> line.holders.stream());
    }

    /**
     * Writes the claims on outdated nodes. A holder that has lost too much plans again, unless it is ahead of the
     * {@code cause}: namespaces may each be ahead on their own nodes, and would displace each other for ever.
     */
    private void rewrite(@Nullable Member cause, long nowMs) {
        for (int ordinal = outdated.nextSetBit(0); ordinal >= 0; ordinal = outdated.nextSetBit(ordinal + 1)) {
            for (NodeClaim.Reservation reservation : sources.claims().reservationsOn(ordinal)) {
                Member holder = Objects.requireNonNull(
                        members.get(reservation.precedence().job()));
                if (!holder.equals(cause)) {
                    holder.hold.claim(ordinal, horizonOf(holder, false, nowMs));
                }
                if (holder.hold.isSpent() && (cause == null || Member.ORDER.compare(cause, holder) < 0)) {
                    reconsider(holder);
                }
            }
        }
        outdated.clear();
    }

    /** Makes the first candidates of the line its holders; returns the first of them that has to plan. */
    private @Nullable Member nextToPlan(Line line) {
        List<Member> holders = new ArrayList<>();
        Usage held = Usage.NONE;
        Member next = null;
        for (Member member : line.candidates) {
            if ((sources.shares() == null && !member.outranks(lowestPriority))
                    || (holders.size() >= (member.isDue ? HOLDERS_WHEN_DUE : HOLDERS_PER_LINE)
                            && (holders.size() == HOLDERS_FOR_SHARE || !isBelowShare(member, held)))) {
                break;
            }
            holders.add(member);
            if (next == null && !member.hasPlanned) {
                next = member;
            }
            held = sources.shares() == null ? held : held.plus(member.waiter.usage());
        }
        line.holders.removeAll(holders);
        for (Member former : line.holders) {
            if (next != null && former.hold.count() > 0) {
                holders.add(former); // The candidates that displace it may turn out to be unplaceable.
            } else {
                release(former);
            }
        }
        line.holders = holders;
        return next;
    }

    private void plan(Member member, long nowMs) {
        member.hasPlanned = true;
        reviewMs = Math.min(reviewMs, nowMs + (view.hasQuotas() ? QUOTA_REVIEW_MS : REVIEW_MS));
        boolean gainsShare = isBelowShare(member, Usage.NONE);
        int count = turnCount(member, gainsShare);
        // A waiter that gets nothing does not leave its nodes for a better share: it would start over again and again.
        Set<Integer> kept = member.plannedFor == member.waiter.allocationCount() ? member.hold.nodes() : Set.of();
        List<FuturePlan.Slot> slots = List.of();
        boolean isBehindOthers = false;
        for (Reach reach : Reach.values()) {
            if (slots.isEmpty() && mayCountOn(reach, member, nowMs)) {
                member.reach = reach;
                FuturePlan gain = new FuturePlan(horizonOf(member, true, nowMs), sources);
                FuturePlan any = new FuturePlan(horizonOf(member, false, nowMs), sources);
                slots = gainsShare ? gain.slots(count) : slots;
                boolean isBetter = slots.stream().anyMatch(slot -> kept.isEmpty() || kept.contains(slot.ordinal()));
                slots = isBetter ? slots : any.slots(count);
                isBehindOthers = any.isBehindOthers();
            }
        }
        member.plannedFor = member.outranks(lowestPriority) ? member.waiter.allocationCount() : -1;
        member.hold.setPrecedence(precedenceOf(member));
        member.hold.take(slots, horizonOf(member, false, nowMs));
        if (slots.isEmpty() && !isBehindOthers) {
            member.line.candidates.remove(member);
            member.line.unplaceable.add(member);
        }
    }

    private boolean mayCountOn(Reach reach, Member member, long nowMs) {
        long afterMs = Math.max(1_000, member.dueMs - member.waiter.sinceMs);
        return reach == Reach.SERVICES
                ? member.isDue && nowMs - Math.max(member.dueMs, serviceStopMs) <= SERVICE_WAIT_FACTOR * afterMs
                : reach == Reach.BATCH || member.line.key.reclaim().priority() != 0;
    }

    private Horizon horizonOf(Member member, boolean gainsShare, long nowMs) {
        Set<String> rivals = sources.shares() == null ? Set.of() : waiterCounts.keySet();
        return new Horizon(member.waiter, member.reach, gainsShare, rivals, view, nowMs, contents);
    }

    /** Shares are compared without grants, which come and go while nothing is placed. */
    private Precedence precedenceOf(Member member) {
        Waiter waiter = member.waiter;
        Shares shares = sources.shares();
        SortedSet<String> yieldsTo = null;
        if (shares != null) {
            Shares.Arena arena = shares.arenaOf(waiter.demands.get(0), sources.reader());
            long own = arena.share(waiter.job.namespace(), Usage.NONE);
            yieldsTo = rivalsOf(member)
                    .filter(rival -> arena.share(rival, Usage.NONE) <= own)
                    .collect(Collectors.toCollection(TreeSet::new));
        }
        return new Precedence(waiter.job, waiter.position, member.isDue, yieldsTo);
    }

    /** For how many allocations the member reserves: with shares, those that it gets before it is another's turn. */
    private int turnCount(Member member, boolean isBelowShare) {
        Demand first = member.waiter.demands.get(0);
        int wantedCount = member.waiter.allocationCount();
        if (first.isAllAtOnce()) {
            return wantedCount;
        }
        int countMax = Math.min(wantedCount, PlannerConfig.DEFAULT.rowsMax());
        Usage each = first.leastUsage();
        return IntStream.range(1, isBelowShare ? countMax : 1)
                .filter(count -> !isBelowShare(member, each.times(count)))
                .findFirst()
                .orElse(countMax);
    }

    /** The other namespaces that have waiters. */
    private Stream<String> rivalsOf(Member member) {
        return waiterCounts.keySet().stream().filter(namespace -> !namespace.equals(member.waiter.job.namespace()));
    }

    /** Whether a rival would still have the larger share if it lost {@code gain} to the member's namespace. */
    private boolean isBelowShare(Member member, Usage gain) {
        Shares shares = sources.shares();
        if (shares == null) {
            return false;
        }
        Shares.Arena arena = shares.arenaOf(member.waiter.demands.get(0), sources.reader());
        long own = arena.share(member.waiter.job.namespace(), gain);
        return rivalsOf(member).anyMatch(rival -> arena.share(rival, gain.times(-1)) > own);
    }
}
