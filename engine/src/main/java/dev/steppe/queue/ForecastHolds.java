package dev.steppe.queue;

import dev.steppe.keyvalue.QueueSettings;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Usage;
import dev.steppe.planner.NodeAmounts;
import dev.steppe.planner.Promise;
import dev.steppe.queue.ForecastFleet.Need;
import dev.steppe.queue.ForecastFleet.Opening;
import dev.steppe.queue.ForecastJob.Part;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The reservations while a {@link StartForecast} plays the queue, by the rules of
 * {@code engine/docs/jobs/queue.md#reservations}. A job reserves only once a later job could start. A reservation lasts
 * until a job starts that it does not hold against, or until a reservation ahead of it changes.
 */
final class ForecastHolds {
    private final QueueSettings settings;
    private final ForecastFleet fleet;
    private final QueueTurns turns;
    private final Map<ForecastJob, Reservation> planned = new LinkedHashMap<>();
    /** Jobs for which nothing can come free. Services never end here, so that lasts. */
    private final Set<ForecastJob> unplaceable = new HashSet<>(); // look-up only
    /** Until when later jobs may backfill; see {@link Hold#promised}. */
    private final Map<ForecastJob, Long> promisedMs = new HashMap<>(); // look-up only
    /** The refused jobs of this pass whose reservations no later job has needed yet, in the order of their turns. */
    private final Queue<ForecastJob> unexamined = new ArrayDeque<>();
    /** The reservations of the refused jobs before those. */
    private final List<Reservation> standing = new ArrayList<>();

    private final Map<BitSet, Integer> holderCounts = new HashMap<>(); // by feasible nodes; look-up only
    private final Set<ForecastAccount> awaited = new HashSet<>(); // by the standing reservations; look-up only
    /** Of the refused jobs of this pass that may reserve. */
    private int firstPriority;

    private boolean isAnyDue;
    private long planCount;
    private long nowMs;

    /** What a job holds of a node, and when it starts there. */
    private record Slot(NodeAmounts amounts, long startMs) {}

    /** What one job holds. */
    static final class Reservation {
        private final ForecastJob owner;
        private final long number;
        /** The number of the last reservation beside which it was planned. */
        private final long aheadNumber;

        private final Map<Integer, Slot> slots = new HashMap<>(); // by ordinal; the order does not matter
        private final Map<ForecastAccount, Usage> charges = new LinkedHashMap<>();
        /** The accounts that lack room, if it holds no node for that reason. */
        private final List<ForecastAccount> awaited = new ArrayList<>(0);

        private long startMs = Ending.NEVER;
        private long promisedMs = Promise.UNKNOWN;
        private @Nullable JobKey obstacle;

        private Reservation(ForecastJob owner, long number, long aheadNumber) {
            this.owner = owner;
            this.number = number;
            this.aheadNumber = aheadNumber;
        }

        /** The job without a time limit that its owner waits for, if it holds anything that {@code part} could use. */
        @Nullable
        JobKey obstacleTo(Part part) {
            boolean overlaps = slots.keySet().stream().anyMatch(part.shape.roomy()::get)
                    || !Collections.disjoint(charges.keySet(), part.charges.keySet());
            return overlaps && startMs == Ending.SOME_TIME ? obstacle : null;
        }

        private boolean isEmpty() {
            return slots.isEmpty() && charges.isEmpty();
        }

        /** A gang starts with its last allocation, any other job with its first. */
        private void startsAt(long timeMs, @Nullable JobKey ended) {
            if (startMs == Ending.NEVER || (owner.isGang() ? timeMs > startMs : timeMs < startMs)) {
                startMs = timeMs;
                obstacle = ended;
            }
        }
    }

    ForecastHolds(QueueSettings settings, ForecastFleet fleet, QueueTurns turns) {
        this.settings = settings;
        this.fleet = fleet;
        this.turns = turns;
    }

    void beginPass(long newNowMs) {
        nowMs = newNowMs;
        if (planned.values().stream().anyMatch(reservation -> reservation.startMs <= nowMs)) {
            planned.clear();
        }
        unexamined.clear();
        standing.clear();
        holderCounts.clear();
        awaited.clear();
        isAnyDue = false;
        firstPriority = Integer.MIN_VALUE;
    }

    /** The job has had its turn in this pass, and still waits. */
    void onRefused(ForecastJob job) {
        boolean isDue = isDue(job);
        if (isDue || settings.reservationIn(job.entry.pool()).byPriority()) {
            firstPriority = Math.max(firstPriority, job.entry.priority());
            unexamined.add(job);
            isAnyDue |= isDue;
        }
    }

    /** The job has got a grant beside the reservations that are {@code binding} for it. */
    void onGrant(ForecastJob job, List<Reservation> binding) {
        promisedMs.remove(job);
        fleet.countSteps(planned.size());
        planned.values().removeIf(reservation -> !reservation.isEmpty() && !binding.contains(reservation));
    }

    /** The reservations that hold against the job whose turn it is; null if planning them exceeds {@code stepMax}. */
    @Nullable
    List<Reservation> against(ForecastJob job, long stepMax) {
        if (!isAnyDue && !turns.hasShares() && firstPriority <= job.entry.priority()) {
            return List.of();
        }
        while (!unexamined.isEmpty()) {
            if (fleet.stepCount() > stepMax) {
                return null;
            }
            examine(unexamined.remove());
        }
        fleet.countSteps(standing.size());
        return standing.stream()
                .filter(reservation -> !reservation.isEmpty() && binds(reservation.owner, job))
                .toList();
    }

    private boolean binds(ForecastJob holder, ForecastJob job) {
        if (holder.entry.priority() != job.entry.priority()) {
            return true;
        }
        String namespace = job.entry.key().namespace();
        boolean isRival = turns.hasShares() && !holder.entry.key().namespace().equals(namespace);
        return isRival ? turns.shareOf(holder.entry) < turns.shareOf(job.entry) : isDue(holder);
    }

    private boolean isDue(ForecastJob job) {
        long afterMs = settings.reservationIn(job.entry.pool()).afterMs();
        return afterMs != ReservationConfig.NEVER && nowMs - job.entry.sinceMs >= afterMs;
    }

    private void examine(ForecastJob job) {
        BitSet feasible = job.parts.get(0).shape.need.feasible();
        int countMax = isDue(job) ? HolderChoice.HOLDERS_WHEN_DUE : HolderChoice.HOLDERS;
        fleet.countSteps(2);
        if (unplaceable.contains(job) || holderCounts.getOrDefault(feasible, 0) >= countMax || needsAny(job, awaited)) {
            return;
        }
        Reservation reservation = planned.get(job);
        if (reservation == null || reservation.aheadNumber != lastNumber()) {
            reservation = plan(job);
            if (!fleet.hasGrants()) { // A later pass can count on their ends.
                planned.put(job, reservation);
            }
        }
        reservation.promisedMs =
                Hold.promised(promisedMs.getOrDefault(job, Promise.UNKNOWN), reservation.startMs, nowMs);
        promisedMs.put(job, reservation.promisedMs);
        if (reservation.isEmpty() && standing.isEmpty() && !fleet.hasGrants()) {
            unplaceable.add(job);
        } else {
            standing.add(reservation);
            awaited.addAll(reservation.awaited);
            holderCounts.merge(feasible, reservation.awaited.isEmpty() ? 1 : 0, Integer::sum);
        }
    }

    private long lastNumber() {
        return standing.isEmpty() ? 0 : standing.get(standing.size() - 1).number;
    }

    private static boolean needsAny(ForecastJob job, Set<ForecastAccount> accounts) {
        return !accounts.isEmpty()
                && job.parts.stream().anyMatch(part -> !Collections.disjoint(part.charges.keySet(), accounts));
    }

    /** Beside the standing reservations. A job holds no node while an account has room later than the nodes. */
    private Reservation plan(ForecastJob job) {
        Reservation reservation = new Reservation(job, ++planCount, lastNumber());
        for (Part part : job.parts) {
            if (!hold(part, reservation) && job.isGang()) {
                return new Reservation(job, reservation.number, reservation.aheadNumber);
            }
        }
        if (job.isGang()) {
            reservation.slots.replaceAll((ordinal, slot) -> new Slot(slot.amounts, reservation.startMs));
        }
        long latestMs = reservation.startMs < Ending.SOME_TIME ? reservation.startMs : nowMs;
        for (Map.Entry<ForecastAccount, Usage> charge : reservation.charges.entrySet()) {
            ForecastAccount account = charge.getKey();
            long freeMs = account.startMs(charge.getValue(), heldOf(account), nowMs);
            fleet.countSteps(4L * account.endCount());
            if (freeMs > nowMs) {
                reservation.awaited.add(account);
            }
            if (freeMs > latestMs) {
                latestMs = freeMs;
                reservation.slots.clear();
                reservation.startMs = freeMs;
                reservation.obstacle = account.untimed();
            }
        }
        if (!reservation.slots.isEmpty()) {
            reservation.awaited.clear();
        }
        return reservation;
    }

    private Usage heldOf(ForecastAccount account) {
        return standing.stream()
                .map(ahead -> ahead.charges.getOrDefault(account, Usage.NONE))
                .reduce(Usage.NONE, Usage::plus);
    }

    /** Adds what the accounts admit of the part, or else what it waits for; false if that can never fit. */
    private boolean hold(Part part, Reservation reservation) {
        int count = part.leftCount;
        for (Map.Entry<ForecastAccount, Usage> charge : part.charges.entrySet()) {
            ForecastAccount account = charge.getKey();
            Usage taken = heldOf(account).plus(reservation.charges.getOrDefault(account, Usage.NONE));
            count = account.fittingCount(charge.getValue(), account.lasting().plus(taken), count);
            int nowCount =
                    account.fittingCount(charge.getValue(), account.used().plus(taken), count);
            count = Math.min(count, Math.max(part.neededCount(), nowCount));
        }
        if (count == 0 || count < part.neededCount()) {
            return false;
        }
        Map<Integer, NodeAmounts> held = new HashMap<>(); // look-up only
        for (int i = 0; i <= standing.size(); i++) {
            Map<Integer, Slot> slots = i < standing.size() ? standing.get(i).slots : reservation.slots;
            slots.forEach((ordinal, slot) -> held.merge(ordinal, slot.amounts, NodeAmounts::plus));
            fleet.countSteps(slots.size());
        }
        Need need = part.shape.need;
        List<Opening> all = fleet.openings(need, ordinal -> held.getOrDefault(ordinal, NodeAmounts.NONE), count, nowMs);
        List<Opening> chosen =
                reservation.owner.isGang() ? ofGang(reservation.owner, count, all) : ForecastJob.first(count, all);
        for (Opening opening : chosen) {
            Slot slot = new Slot(fleet.amountsOn(need, opening.ordinal()).times(opening.count()), opening.timeMs());
            reservation.slots.merge(
                    opening.ordinal(),
                    slot,
                    (first, more) -> new Slot(first.amounts.plus(more.amounts), first.startMs));
            reservation.startsAt(opening.timeMs(), opening.ended());
        }
        long chosenCount = ForecastJob.countOf(chosen);
        if (chosenCount > 0) {
            part.charges.forEach(
                    (account, each) -> reservation.charges.merge(account, each.times(chosenCount), Usage::plus));
        }
        return !chosen.isEmpty();
    }

    /** For the earliest start; if that is known, the openings that come last before it. Empty if there are too few. */
    private static List<Opening> ofGang(ForecastJob gang, int count, List<Opening> all) {
        List<Opening> best = List.of();
        long bestMs = Ending.NEVER;
        for (List<Opening> choice : gang.choices(all)) {
            List<Opening> first = ForecastJob.first(count, choice);
            long startMs =
                    first.isEmpty() ? Ending.NEVER : first.get(first.size() - 1).timeMs();
            if (ForecastJob.countOf(first) == count && startMs < bestMs) {
                bestMs = startMs;
                List<Opening> inTime = ForecastJob.first(2 * count, choice);
                inTime.removeIf(opening -> opening.timeMs() > startMs);
                inTime.sort(Comparator.comparingLong(opening -> -opening.timeMs()));
                best = startMs == Ending.SOME_TIME ? first : ForecastJob.first(count, inTime);
            }
        }
        return best;
    }

    /** How many allocations of the part can start on a node of its shape without delaying a {@code binding} job. */
    int fittingCount(Part part, int ordinal, List<Reservation> binding) {
        int count = part.shape.countOn(ordinal);
        NodeAmounts held = NodeAmounts.NONE;
        fleet.countSteps(1 + binding.size() / 4);
        for (int i = 0; count > 0 && i < binding.size(); i++) {
            Reservation ahead = binding.get(i);
            Slot slot = ahead.slots.get(ordinal);
            if (slot != null && mayDelay(part, ahead.owner.isGang() ? ahead.promisedMs : slot.startMs)) {
                held = held.plus(slot.amounts);
                NodeAmounts spare = fleet.freeAt(ordinal, slot.startMs, held).minus(held);
                count = spare.fittingCount(fleet.amountsOn(part.shape.need, ordinal), count);
            }
        }
        return count;
    }

    /** The same for its accounts, up to {@code countMax}. */
    int admittedCount(Part part, int countMax, List<Reservation> binding) {
        int count = countMax;
        for (Map.Entry<ForecastAccount, Usage> charge : part.charges.entrySet()) {
            ForecastAccount account = charge.getKey();
            count = account.fittingCount(charge.getValue(), account.used(), count);
            Usage held = Usage.NONE;
            for (int i = 0; count > 0 && i < binding.size(); i++) {
                Reservation ahead = binding.get(i);
                Usage claimed = ahead.charges.get(account);
                if (claimed != null && mayDelay(part, ahead.promisedMs)) {
                    held = held.plus(claimed);
                    Usage inUse = account.usedAt(ahead.startMs, held).plus(held);
                    count = account.fittingCount(charge.getValue(), inUse, count);
                    fleet.countSteps(4L + account.endCount());
                }
            }
        }
        return count;
    }

    /** {@code startMs} may also be {@link Promise#UNKNOWN}, before which nothing ends. */
    private boolean mayDelay(Part part, long startMs) {
        return startMs >= Ending.SOME_TIME || part.endMs(nowMs) > startMs;
    }
}
