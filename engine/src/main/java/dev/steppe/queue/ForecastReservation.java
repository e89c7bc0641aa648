package dev.steppe.queue;

import dev.steppe.claim.QuotaClaim;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Usage;
import dev.steppe.queue.ForecastFleet.Opening;
import dev.steppe.queue.ForecastFleet.Run;
import dev.steppe.queue.ForecastJob.Part;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The nodes and accounts that one job holds while a {@link StartForecast} plays the queue. It chooses them by the rules
 * of {@link SlotSearch} and {@link Horizon}. A new plan is a new object. Owned by {@link ForecastReservations}.
 */
final class ForecastReservation {
    /** By ordinal, then by start. The order of the nodes does not matter. */
    final Map<Integer, List<Slot>> slots = new HashMap<>();

    final BitSet nodes = new BitSet();
    final Map<ForecastAccount, Usage> charges = new LinkedHashMap<>();
    /** The accounts that lack room, if it holds no node for that reason. */
    final List<ForecastAccount> awaited = new ArrayList<>(0);

    int allocationCount;
    /** Of a gang, or of the first allocation of another job. */
    long startMs = Ending.NEVER;
    /** When the first of its nodes is free. */
    long idleMs = Ending.NEVER;

    private final ForecastJob owner;
    private final ForecastFleet fleet;
    /** What the holders ahead need of its accounts. */
    private final Map<ForecastAccount, Usage> chargesAhead = new HashMap<>(); // look-up only
    /** See {@link Account.Reserved#rise}. */
    private final Map<ForecastAccount, Usage> rises = new HashMap<>(); // look-up only
    /** When its nodes were to have room, as planned when it began to await an account. */
    private long nodesMs;

    private @Nullable JobKey obstacle;

    /** Planned allocations on one node; {@code follows}: they count on the end of a holder ahead. */
    record Slot(Run run, long startMs, boolean follows) {}

    /**
     * What a plan is for, and what it counts on.
     *
     * @param ahead the reservations beside or after which it plans
     * @param before the last plan of the job
     * @param mayFollow whether it counts on the planned ends of those ahead
     * @param gainsShare whether it does not count on the ends of its own namespace
     */
    record Terms(
            List<ForecastReservation> ahead,
            ForecastReservation before,
            int countMax,
            boolean mayFollow,
            boolean gainsShare) {}

    /** Holds nothing. */
    ForecastReservation(ForecastJob owner, ForecastFleet fleet) {
        this.owner = owner;
        this.fleet = fleet;
    }

    /** The job's next plan, which may be empty. */
    static ForecastReservation plan(Terms terms, long nowMs) {
        ForecastJob job = terms.before.owner;
        ForecastReservation plan = new ForecastReservation(job, terms.before.fleet);
        for (Part part : job.parts) {
            if (!plan.reserve(part, terms, nowMs) && job.isGang()) {
                return new ForecastReservation(job, plan.fleet);
            }
        }
        if (job.isGang()) {
            plan.slots.values().forEach(onNode -> onNode.replaceAll(plan::withOthers));
        }
        plan.awaitAccounts(terms, nowMs);
        return plan;
    }

    boolean isEmpty() {
        return slots.isEmpty() && charges.isEmpty();
    }

    /** The job without a time limit that its owner waits for, if it holds anything that {@code part} could use. */
    @Nullable
    JobKey obstacleTo(Part part) {
        return startMs == Ending.SOME_TIME && (nodes.intersects(part.shape.roomy()) || sharesAccountWith(part))
                ? obstacle
                : null;
    }

    boolean sharesAccountWith(Part part) {
        return !Collections.disjoint(charges.keySet(), part.charges.keySet());
    }

    /** What it keeps from later jobs. Only the first holder of an account counts on its ends until {@code untilMs}. */
    Usage claimOn(ForecastAccount account, long untilMs, Predicate<String> isRival) {
        Usage need = charges.getOrDefault(account, Usage.NONE);
        if (need.equals(Usage.NONE) || !aheadOn(account).equals(Usage.NONE)) {
            return rises.getOrDefault(account, need);
        }
        fleet.countSteps(4L + account.endCount());
        return need.beyond(account.freedBy(untilMs, isRival));
    }

    private Usage aheadOn(ForecastAccount account) {
        return chargesAhead.getOrDefault(account, Usage.NONE);
    }

    /** Adds what the accounts admit of the part, or else what it waits for; false if that can never fit. */
    private boolean reserve(Part part, Terms terms, long nowMs) {
        int wantedCount = admittedCount(part, terms);
        if (wantedCount == 0 || wantedCount < part.neededCount()) {
            return false;
        }
        Map<Integer, List<Run>> planned = new HashMap<>(); // look-up only
        terms.ahead.forEach(ahead -> ahead.addRunsTo(planned, terms.mayFollow));
        addRunsTo(planned, false);
        String staying = terms.gainsShare ? owner.entry.key().namespace() : null;
        List<Opening> all = fleet.openings(part.shape.need, planned, staying, wantedCount, nowMs);
        all.sort(Comparator.comparingLong(Opening::timeMs)
                .thenComparing(opening -> opening.followedCount() > 0)
                .thenComparing(opening -> !terms.before.nodes.get(opening.ordinal()))
                .thenComparingInt(Opening::followedCount));
        List<Opening> chosen = owner.isGang() ? ofGang(wantedCount, all) : ForecastJob.first(wantedCount, all);
        long chosenCount = ForecastJob.countOf(chosen);
        for (Opening opening : chosen) {
            Run run = part.runIn(opening);
            // The job's further allocations would take the slot over.
            run = chosenCount < part.leftCount ? run.endingAt(Math.max(run.endMs(), Ending.SOME_TIME)) : run;
            slots.computeIfAbsent(opening.ordinal(), _ -> new ArrayList<>(1))
                    .add(new Slot(run, opening.timeMs(), opening.followedCount() > 0));
            nodes.set(opening.ordinal());
            allocationCount += opening.count();
            idleMs = Math.min(idleMs, opening.timeMs());
            if (startMs == Ending.NEVER || (owner.isGang() ? opening.timeMs() > startMs : opening.timeMs() < startMs)) {
                startMs = opening.timeMs();
                obstacle = opening.ended();
            }
        }
        if (chosenCount > 0) {
            part.charges.forEach((account, each) -> charges.merge(account, each.times(chosenCount), Usage::plus));
        }
        return chosenCount > 0;
    }

    private int admittedCount(Part part, Terms terms) {
        int count = Math.min(part.leftCount, terms.countMax);
        for (Map.Entry<ForecastAccount, Usage> charge : part.charges.entrySet()) {
            ForecastAccount account = charge.getKey();
            Usage ahead = terms.ahead.stream()
                    .map(other -> other.charges.getOrDefault(account, Usage.NONE))
                    .reduce(Usage.NONE, Usage::plus);
            chargesAhead.put(account, ahead);
            Usage taken = ahead.plus(charges.getOrDefault(account, Usage.NONE));
            Usage followed =
                    terms.mayFollow ? sumOf(endsOn(account, terms.ahead).values()) : Usage.NONE;
            count = account.fittingCount(
                    charge.getValue(), account.lasting().plus(taken).minus(followed), count);
            int nowCount =
                    account.fittingCount(charge.getValue(), account.used().plus(taken), count);
            count = Math.min(count, Math.max(part.neededCount(), nowCount));
        }
        return count;
    }

    /** What the holders give back to the account, by their planned ends. */
    private static NavigableMap<Long, Usage> endsOn(ForecastAccount account, List<ForecastReservation> holders) {
        NavigableMap<Long, Usage> ends = new TreeMap<>();
        for (ForecastReservation holder : holders) {
            Usage charge = holder.charges.get(account);
            if (charge != null && holder.owner.entry.job.type().runsToCompletion()) {
                ends.merge(holder.endMs(), charge, Usage::plus);
            }
        }
        return ends;
    }

    private long endMs() {
        int leftCount = owner.parts.stream().mapToInt(part -> part.leftCount).sum();
        return allocationCount < leftCount
                ? Ending.SOME_TIME
                : Ending.after(Math.min(startMs, Ending.SOME_TIME), QuotaClaim.runMsOf(owner.entry.job));
    }

    private static Usage sumOf(Collection<Usage> all) {
        return all.stream().reduce(Usage.NONE, Usage::plus);
    }

    private void addRunsTo(Map<Integer, List<Run>> planned, boolean haveEnds) {
        fleet.countSteps(slots.size());
        slots.forEach((ordinal, onNode) -> {
            for (Slot slot : onNode) {
                // A job that follows an unknown start waits for the same obstacle.
                Run run = slot.startMs == Ending.SOME_TIME && obstacle != null ? slot.run.of(obstacle) : slot.run;
                planned.computeIfAbsent(ordinal, _ -> new ArrayList<>(1))
                        .add(haveEnds ? run : run.endingAt(Ending.NEVER));
            }
        });
    }

    /**
     * For the earliest start, in one domain if that is no later; if the start is known, the openings that come last
     * before it. Empty if there are too few.
     */
    private List<Opening> ofGang(int count, List<Opening> all) {
        List<Opening> best = List.of();
        long bestMs = Ending.NEVER;
        List<List<Opening>> choices = new ArrayList<>(owner.byDomain(all));
        choices.addAll(owner.choices(all));
        for (List<Opening> choice : choices) {
            List<Opening> first = ForecastJob.first(count, choice);
            long lastMs =
                    first.isEmpty() ? Ending.NEVER : first.get(first.size() - 1).timeMs();
            if (ForecastJob.countOf(first) == count && lastMs < bestMs) {
                bestMs = lastMs;
                List<Opening> inTime = ForecastJob.first(2 * count, choice);
                inTime.removeIf(opening -> opening.timeMs() > lastMs);
                inTime.sort(Comparator.comparingLong(opening -> -opening.timeMs()));
                best = lastMs == Ending.SOME_TIME ? first : ForecastJob.first(count, inTime);
            }
        }
        return best;
    }

    /** The slot of a gang begins and ends as much later as the gang starts after it is free. */
    private Slot withOthers(Slot slot) {
        long endMs = slot.run.endMs();
        endMs = endMs >= Ending.SOME_TIME ? endMs : Ending.after(startMs, endMs - slot.startMs);
        return new Slot(slot.run.endingAt(endMs), startMs, slot.follows);
    }

    /** Gives the nodes up if an account has room later than they. A job that awaits one does not compare them again. */
    private void awaitAccounts(Terms terms, long nowMs) {
        ForecastReservation before = terms.before;
        nodesMs = startMs < Ending.SOME_TIME ? startMs : nowMs;
        nodesMs = before.awaited.isEmpty() ? nodesMs : Math.min(nodesMs, before.nodesMs);
        long latestMs = Math.max(nodesMs, nowMs);
        for (Map.Entry<ForecastAccount, Usage> charge : charges.entrySet()) {
            ForecastAccount account = charge.getKey();
            NavigableMap<Long, Usage> ends = terms.mayFollow ? endsOn(account, terms.ahead) : new TreeMap<>();
            long freeMs = account.startMs(charge.getValue(), aheadOn(account), ends, nowMs);
            Usage peak = sumOf(terms.ahead.stream()
                    .map(other -> other.rises.getOrDefault(account, Usage.NONE))
                    .toList());
            Usage followed = freeMs > nowMs ? sumOf(ends.headMap(freeMs, true).values()) : Usage.NONE;
            rises.put(
                    account,
                    followed.equals(Usage.NONE)
                            ? charge.getValue()
                            : charge.getValue()
                                    .plus(aheadOn(account))
                                    .minus(followed)
                                    .beyond(peak));
            fleet.countSteps(4L * account.endCount());
            if (freeMs > nowMs) {
                awaited.add(account);
            }
            if (freeMs > latestMs) {
                latestMs = freeMs;
                slots.clear();
                nodes.clear();
                startMs = freeMs;
                idleMs = Ending.NEVER;
                obstacle = account.untimed();
            }
        }
        if (!slots.isEmpty()) {
            awaited.clear();
        }
    }
}
