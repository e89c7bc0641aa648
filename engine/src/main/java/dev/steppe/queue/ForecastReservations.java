package dev.steppe.queue;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.claim.Precedence;
import dev.steppe.claim.Promise;
import dev.steppe.claim.QueueSettings;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.placement.Usage;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.queue.ForecastFleet.Run;
import dev.steppe.queue.ForecastJob.Part;
import dev.steppe.queue.ForecastReservation.Slot;
import dev.steppe.queue.ForecastReservation.Terms;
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
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * Which jobs reserve while a {@link StartForecast} plays the queue, and what they leave to others, by the rules of
 * {@code engine/docs/jobs/queue.md#reservations}. A holder plans again when its start has come, when a job has passed
 * it, or when a plan ahead of it has changed.
 *
 * <p>On the leader it matters when a job has reserved: its promise stays, and with shares so does its turn. So for the
 * first {@link #EAGER_STEPS} the holders plan in every pass. After that they plan only once a job could start.
 */
final class ForecastReservations {
    /** Enough for a short queue on a small fleet. A large fleet needs its steps to look further ahead. */
    private static final long EAGER_STEPS = StartForecast.STEPS_PER_HALVING / 4;

    private final QueueSettings settings;
    private final ForecastFleet fleet;
    private final QueueTurns turns;
    private final ForecastRivals rivals;
    private final Map<ForecastJob, Holder> holders = new LinkedHashMap<>();
    /** Jobs for which nothing can come free. Services never end here, so that lasts. */
    private final Set<ForecastJob> unplaceable = new HashSet<>(); // look-up only
    /** The jobs whose reservations no other job has needed in this pass, in the order of their turns. */
    private final Queue<ForecastJob> unexamined = new ArrayDeque<>();

    private final Map<BitSet, Integer> holderCounts = new HashMap<>(); // of this pass, by feasible nodes; look-up only
    /** The jobs of this pass; none once they are lined up. */
    private List<ForecastJob> waiting = List.of();

    private int lowestPriority = Integer.MAX_VALUE;
    private long eagerStepsLeft = EAGER_STEPS;
    private long lastTurn;
    private long nowMs;

    /** A job that reserves. */
    static final class Holder {
        private final ForecastJob job;
        private Precedence precedence;
        private ForecastReservation plan;
        /** The plans ahead when it made its own. */
        private List<ForecastReservation> ahead = List.of();
        /** From when it has to plan again. */
        private long outdatedMs;
        /** Until when later jobs may backfill; see {@link JobReservation#promised}. */
        private long promisedMs = Promise.UNKNOWN;

        private Holder(ForecastJob job, Precedence precedence, ForecastReservation plan) {
            this.job = job;
            this.precedence = precedence;
            this.plan = plan;
        }

        ForecastReservation plan() {
            return plan;
        }

        /** When its promise passes without a start; Long.MAX_VALUE if it does not. */
        long overtakenMs(long nowMs) {
            return JobReservation.overtaken(promisedMs, plan.startMs, nowMs);
        }
    }

    ForecastReservations(QueueSettings settings, ForecastFleet fleet, QueueTurns turns) {
        this.settings = settings;
        this.fleet = fleet;
        this.turns = turns;
        rivals = new ForecastRivals(turns, fleet);
    }

    /** Whether the holders still plan in every pass. */
    boolean isEager() {
        return eagerStepsLeft > 0;
    }

    /** Allocations have ended, which changes the shares and so the nodes that raise them. */
    void onEnds() {
        if (turns.hasShares() && isEager()) {
            holders.values().forEach(holder -> holder.outdatedMs = nowMs);
        }
    }

    /** {@code jobs} wait, and may be sorted by position until the first start. */
    void beginPass(List<ForecastJob> jobs, long newNowMs) {
        nowMs = newNowMs;
        waiting = jobs;
        if (isEager()) {
            long stepMax = fleet.stepCount() + eagerStepsLeft;
            beginChoice(stepMax);
            while (!unexamined.isEmpty() && fleet.stepCount() < stepMax) {
                examine(unexamined.remove());
            }
            eagerStepsLeft = stepMax - fleet.stepCount();
        }
    }

    /** Lines up the jobs that may reserve, once in a pass. */
    private void beginChoice(long stepMax) {
        List<ForecastJob> jobs = waiting;
        if (jobs.isEmpty()) {
            return;
        }
        waiting = List.of();
        fleet.countSteps(jobs.size());
        jobs.sort(Comparator.comparing(job -> job.entry.positionAt(nowMs)));
        lowestPriority = Math.min(lowestPriority, fleet.lowestPriority());
        lowestPriority =
                Math.min(lowestPriority, jobs.get(jobs.size() - 1).entry.priority());
        for (int i = 0; i < jobs.size(); i++) {
            jobs.get(i).moveTo(i);
        }
        rivals.read(jobs);
        holders.values().removeIf(holder -> !mayReserve(holder.job));
        for (Holder holder : holders.values()) {
            holder.precedence = precedenceOf(holder.job, holder.plan.isEmpty() ? null : holder.precedence);
        }
        holderCounts.clear();
        unexamined.clear();
        if (turns.hasShares()) {
            examineByShare(jobs, stepMax);
        } else {
            unexamined.addAll(jobs);
        }
    }

    /** As in {@link HolderChoice}, what a namespace has reserved counts as used, and a holder has a head start. */
    private void examineByShare(List<ForecastJob> jobs, long stepMax) {
        Map<String, NodeAmounts> held = new HashMap<>(); // by namespace; look-up only
        turns.serve(
                jobs,
                job -> job.entry,
                job -> held.getOrDefault(job.entry.key().namespace(), NodeAmounts.NONE)
                        .minus(holdsAnything(job) ? job.turnAmounts() : NodeAmounts.NONE),
                job -> {
                    if (fleet.stepCount() > stepMax) {
                        unexamined.add(job);
                        return false;
                    }
                    examine(job);
                    Holder holder = holders.get(job);
                    if (holder != null && holder.plan.awaited.isEmpty()) {
                        NodeAmounts more = job.shareAmounts().times(holder.plan.allocationCount);
                        held.merge(job.entry.key().namespace(), more, NodeAmounts::plus);
                    }
                    return false;
                });
    }

    private boolean holdsAnything(ForecastJob job) {
        Holder holder = holders.get(job);
        return holder != null && !holder.plan.isEmpty();
    }

    /** The job no longer plays. */
    void remove(ForecastJob job) {
        holders.remove(job);
        unplaceable.add(job);
    }

    /** Whether the job has reserved nodes that these runs do not use. */
    boolean leavesNodes(ForecastJob job, List<Run> runs) {
        Holder holder = holders.get(job);
        BitSet left = holder == null ? new BitSet() : (BitSet) holder.plan.nodes.clone();
        runs.forEach(run -> left.clear(run.ordinal()));
        return !left.isEmpty();
    }

    /** The job has started these runs beside the holders that are {@code binding} for it. */
    void onStart(ForecastJob job, List<Run> runs, List<Holder> binding) {
        holders.remove(job);
        fleet.countSteps((long) holders.size() * (1 + runs.size() / 8));
        for (Holder holder : holders.values()) {
            ForecastReservation plan = holder.plan;
            boolean overlaps = runs.stream().anyMatch(run -> plan.nodes.get(run.ordinal()))
                    || job.parts.stream().anyMatch(plan::sharesAccountWith);
            if (overlaps && !binding.contains(holder)) {
                holder.outdatedMs = nowMs;
            } else if (runs.stream().anyMatch(run -> run.endMs() <= plan.startMs && !plan.nodes.get(run.ordinal()))) {
                holder.outdatedMs = Math.min(holder.outdatedMs, plan.idleMs); // It may hold that busy node instead.
            }
        }
    }

    /** The holders that hold against the job, in their order; null if planning for them exceeds {@code stepMax}. */
    @Nullable
    List<Holder> against(ForecastJob job, long stepMax) {
        beginChoice(stepMax);
        // With shares, a job whose turn comes later may have reserved earlier.
        while (!unexamined.isEmpty()
                && (turns.hasShares() || unexamined.element().position().isBefore(job.position()))) {
            if (fleet.stepCount() > stepMax) {
                return null;
            }
            examine(unexamined.remove());
        }
        Holder own = holders.get(job);
        fleet.countSteps(holders.size());
        return holders.values().stream()
                .filter(holder -> !holder.plan.isEmpty()
                        && holder.precedence.binds(job.entry.key(), job.position())
                        && (own == null || own.plan.isEmpty() || !holder.precedence.givesWayTo(own.precedence)))
                .sorted(Comparator.comparing(holder -> holder.precedence, Precedence.ORDER))
                .toList();
    }

    private boolean isDue(ForecastJob job) {
        long afterMs = settings.reservationOf(job.entry.key(), job.entry.pool()).afterMs();
        return afterMs != ReservationConfig.NEVER && nowMs - job.entry.sinceMs >= afterMs;
    }

    private boolean outranks(ForecastJob job) {
        return isDue(job) || job.entry.priority() > lowestPriority;
    }

    private boolean mayReserve(ForecastJob job) {
        return (isDue(job)
                        || settings.reservationOf(job.entry.key(), job.entry.pool())
                                .byPriority())
                && (outranks(job) || rivals.hasTurn(job, holdsAnything(job)));
    }

    /** {@code before} is null for a job that holds nothing, and so gets the next turn. */
    private Precedence precedenceOf(ForecastJob job, @Nullable Precedence before) {
        SortedSet<String> yieldsTo = rivals.yieldsOf(job, before == null ? null : before.yieldsTo());
        long turn = before != null ? before.turn() : turns.hasShares() ? ++lastTurn : Precedence.NO_TURN;
        return new Precedence(job.entry.key(), job.position(), isDue(job), yieldsTo, turn);
    }

    private void examine(ForecastJob job) {
        BitSet feasible = job.parts.get(0).shape.need.feasible();
        int countMax = isDue(job) ? HolderChoice.HOLDERS_WHEN_DUE : HolderChoice.HOLDERS;
        Holder holder = holders.get(job);
        fleet.countSteps(2);
        if (unplaceable.contains(job)
                || holderCounts.getOrDefault(feasible, 0) >= countMax
                || (holder == null && !mayReserve(job))) {
            holders.remove(job);
            return;
        }
        if (holder == null) {
            holder = new Holder(job, precedenceOf(job, null), new ForecastReservation(job, fleet));
        } else if (holder.plan.isEmpty()) {
            holder.precedence = precedenceOf(job, null);
        }
        List<ForecastReservation> ahead = plansAheadOf(holder.precedence);
        if (ahead.stream().anyMatch(plan -> needsAny(job, plan.awaited))) {
            holders.remove(job);
            return;
        }
        if (nowMs >= holder.outdatedMs || !ahead.equals(holder.ahead)) {
            holder.ahead = ahead;
            holder.plan = plan(holder);
            holder.outdatedMs = holder.plan.startMs;
        }
        if (holder.plan.isEmpty() && ahead.isEmpty()) {
            remove(job);
            return;
        }
        holder.promisedMs = JobReservation.promised(holder.promisedMs, holder.plan.startMs, nowMs);
        holders.put(job, holder);
        holderCounts.merge(feasible, holder.plan.awaited.isEmpty() ? 1 : 0, Integer::sum);
    }

    private List<ForecastReservation> plansAheadOf(Precedence precedence) {
        fleet.countSteps(holders.size());
        return holders.values().stream()
                .filter(other -> !other.plan.isEmpty() && other.precedence.isAheadOf(precedence))
                .map(Holder::plan)
                .toList();
    }

    private static boolean needsAny(ForecastJob job, List<ForecastAccount> accounts) {
        return !accounts.isEmpty()
                && job.parts.stream().anyMatch(part -> !Collections.disjoint(part.charges.keySet(), accounts));
    }

    /**
     * As {@link ReservationPlanner#plan} does: a job below its share first counts only on what other namespaces free.
     */
    private ForecastReservation plan(Holder holder) {
        ForecastJob job = holder.job;
        ForecastReservation before = holder.plan;
        int countMax = job.isGang() ? ForecastFleet.MANY : PlannerConfig.DEFAULT.rowsMax();
        if (rivals.isBelow(job, 0)) {
            countMax = job.isGang() ? countMax : rivals.turnCount(job, countMax);
            ForecastReservation gain =
                    ForecastReservation.plan(new Terms(holder.ahead, before, countMax, outranks(job), true), nowMs);
            boolean keepsNodes = outranks(job) && !before.nodes.isEmpty();
            if (!gain.isEmpty() && (!keepsNodes || gain.nodes.intersects(before.nodes))) {
                return gain;
            }
        } else if (!job.isGang() && rivals.areSeveral() && job.entry.priority() <= lowestPriority) {
            countMax = 1;
        }
        return ForecastReservation.plan(new Terms(holder.ahead, before, countMax, outranks(job), false), nowMs);
    }

    /** How many allocations of the part can start on a node of its shape without delaying a {@code binding} job. */
    int fittingCount(Part part, int ordinal, List<Holder> binding) {
        int count = part.shape.countOn(ordinal);
        List<Run> delayed = new ArrayList<>(0);
        long untilMs = Promise.UNKNOWN;
        fleet.countSteps(1 + binding.size() / 4);
        for (int i = 0; count > 0 && i < binding.size(); i++) {
            Holder holder = binding.get(i);
            for (Slot slot : holder.plan.slots.getOrDefault(ordinal, List.of())) {
                if (slot.startMs() < Ending.SOME_TIME) {
                    untilMs = holder.job.isGang() ? holder.promisedMs : slot.startMs();
                } else if (!slot.follows()) { // Else it starts no sooner than the holder that it follows.
                    untilMs = Promise.UNKNOWN;
                }
                if (part.endMs(nowMs) > untilMs) {
                    NodeAmounts held = slot.run().amounts();
                    for (Run other : delayed) {
                        held = slot.follows() && other.endMs() <= slot.startMs() ? held : held.plus(other.amounts());
                    }
                    delayed.add(slot.run());
                    fleet.countSteps(delayed.size());
                    NodeAmounts spare = fleet.freeAt(ordinal, slot.startMs(), held, rivals.of(holder.job))
                            .minus(held);
                    count = spare.fittingCount(fleet.amountsOn(part.shape.need, ordinal), count);
                }
            }
        }
        return count;
    }

    /** The same for its accounts, up to {@code countMax}. */
    int admittedCount(Part part, int countMax, List<Holder> binding) {
        int count = countMax;
        for (Map.Entry<ForecastAccount, Usage> charge : part.charges.entrySet()) {
            ForecastAccount account = charge.getKey();
            Usage taken = account.used();
            for (Holder holder : binding) {
                if (part.endMs(nowMs) > holder.promisedMs) {
                    taken = taken.plus(holder.plan.claimOn(account, holder.promisedMs, rivals.of(holder.job)));
                }
            }
            count = account.fittingCount(charge.getValue(), taken, count);
        }
        return count;
    }
}
