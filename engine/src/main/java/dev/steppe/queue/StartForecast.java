package dev.steppe.queue;

import dev.steppe.base.InvariantBroken;
import dev.steppe.claim.NodeAmounts;
import dev.steppe.claim.QueueSettings;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.ExpectedStart;
import dev.steppe.model.placement.Usage;
import dev.steppe.queue.ForecastFleet.Opening;
import dev.steppe.queue.ForecastFleet.Run;
import dev.steppe.queue.ForecastFleet.Shape;
import dev.steppe.queue.ForecastJob.Part;
import dev.steppe.queue.ForecastReservations.Holder;
import dev.steppe.rank.preempt.EvictionIndex;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds when waiting jobs start if every allocation runs to its time limit, and nothing else happens
 * ({@code engine/docs/jobs/queue.md#expected-start}). Needs only a view. Used once, by one thread.
 *
 * <p>It plays the queue in rounds, one for each time at which an allocation ends or a promise passes. In a pass of a
 * round every job has its turn, and starts what fits beside the reservations that hold against it. A start may move
 * reservations, so another pass follows it if these have held a job back, or if the holders are still eager. When no
 * time limit is left, the jobs that still wait get a reason.
 *
 * <p>Example: two nodes are busy until 10:00 and 12:00. A gang that needs both waits, and behind it a job of three
 * hours and a job of one hour. In the round of 10:00 the gang reserves both nodes for 12:00. The long job would delay
 * it, and the short one starts. The gang starts at 12:00, and the long job when the gang ends. Without reservations the
 * long job starts at 10:00, the short one at 12:00, and the gang at 13:00.
 *
 * <p>The work is bounded. At most {@link #JOBS_MAX} jobs play, and after each {@link #STEPS_PER_HALVING} steps the
 * later half of them leaves. Rounds thus get cheaper, and the first jobs are followed furthest. After eleven halvings
 * none is left, so a forecast takes about three million steps at most, besides reading the live allocations once.
 */
final class StartForecast {
    /** As many as the HTTP API lists by default. */
    static final int JOBS_MAX = 1_000;

    /** Enough to look at 5,000 nodes for 50 different needs. */
    static final long STEPS_PER_HALVING = 250_000;

    /** The most steps for choosing the jobs that play. */
    private static final long ADMISSION_STEPS_MAX = 2 * STEPS_PER_HALVING;

    private final StateView view;
    private final PluginChecks checks;
    private final QueueTurns turns;
    private final ForecastFleet fleet;
    private final ForecastReservations reservations;
    private final NoStartReasons reasons;
    private final Map<JobKey, ExpectedStart> answers = new HashMap<>(); // look-up only
    /** The jobs that play, the first of the queue first. */
    private final Set<ForecastJob> playing = new LinkedHashSet<>();

    private final Map<Shape, RoomBound> roomBounds = new HashMap<>(); // of this pass; look-up only
    /** The jobs of this pass that had room and still wait, with the reservations that held against them. */
    private final Map<ForecastJob, List<Holder>> heldBack = new HashMap<>(); // look-up only
    /** Of the jobs that play. */
    private int unansweredCount;
    /** The step after which the later half of the jobs leaves. */
    private long halvingStep;

    private long nowMs;
    /** When a job that is held back may next start without any end. */
    private long retryMs = Ending.NEVER;

    private boolean hasStarted; // in this pass
    /** Whether eager holders follow the starts of this pass before the next job has its turn. */
    private boolean isPassOver;

    /** Beside these reservations, at most {@code count} allocations fit that end at {@code endMs} or later. */
    private record RoomBound(List<Holder> binding, long endMs, long count) {}

    /** {@code nowMs} is the present log time. */
    StartForecast(StateView view, PluginChecks checks, long nowMs) {
        this.view = view;
        this.checks = checks;
        this.nowMs = nowMs;
        QueueSettings settings = QueueSettings.of(view);
        turns = new QueueTurns(settings, view, nowMs);
        fleet = new ForecastFleet(view, turns);
        reservations = new ForecastReservations(settings, fleet, turns);
        reasons = new NoStartReasons(view, fleet);
    }

    /**
     * Plays the jobs, of which the first of each node pool must come first.
     *
     * @param wanted the only job whose start will be read; null = all
     */
    void play(List<QueueEntry> entries, @Nullable JobKey wanted) {
        admit(entries);
        if (playing.stream().noneMatch(job -> wanted == null || job.entry.key().equals(wanted))) {
            return;
        }
        fleet.read(new Calendar(view, new EvictionIndex()));
        halvingStep = fleet.stepCount() + STEPS_PER_HALVING;
        List<ForecastJob> byPosition = new ArrayList<>(playing);
        while (unansweredCount > 0 && (wanted == null || !answers.containsKey(wanted))) {
            playRound(byPosition);
            long nextMs = Math.min(fleet.nextEndMs(), retryMs);
            if (nextMs == Ending.NEVER) {
                playing.forEach(this::giveReason);
                return;
            }
            nowMs = nextMs;
        }
    }

    /** After {@link #play}. */
    ExpectedStart startOf(QueueEntry entry) {
        ExpectedStart ofGate = NoStartReasons.ofGate(entry, view);
        if (ofGate != null) {
            return ofGate;
        } else if (view.config().pausesPlanning()) {
            return NoStartReasons.dependsOn("planning, which is paused");
        } else if (view.timeline().markCount() == 0) {
            return NoStartReasons.dependsOn("times that the region does not keep at its apply level");
        }
        return answers.getOrDefault(entry.key(), NoStartReasons.TOO_FAR_BACK);
    }

    long stepCount() {
        return fleet.stepCount();
    }

    private void admit(List<QueueEntry> entries) {
        ForecastJob.Reader reader = new ForecastJob.Reader(view, checks, fleet);
        for (QueueEntry entry : entries) {
            if (playing.size() == JOBS_MAX || fleet.stepCount() > ADMISSION_STEPS_MAX) {
                return;
            }
            ExpectedStart reason = entry.isGated() ? null : admit(entry, reader);
            if (reason != null) {
                answers.put(entry.key(), reason);
            }
        }
    }

    /** Null if the job plays. */
    private @Nullable ExpectedStart admit(QueueEntry entry, ForecastJob.Reader reader) {
        ExpectedStart reason = reasons.ofUnplayable(entry);
        if (reason != null) {
            return reason;
        }
        ForecastJob job;
        try {
            job = reader.read(entry);
        } catch (InvariantBroken broken) {
            throw broken;
        } catch (RuntimeException unreadable) {
            // Rows outlive the rules that accepted them, and checks of embedders may throw. A planner reports that.
            return NoStartReasons.dependsOn("a constraint or a check that fails");
        }
        reason = reasons.inEmptyRegion(job);
        if (reason == null) {
            playing.add(job);
            // Such a job plays, since it takes room from the others. Its own time would be a guess.
            reason = job.omission == null ? null : NoStartReasons.dependsOn(job.omission);
            unansweredCount += reason == null ? 1 : 0;
        }
        return reason;
    }

    private void playRound(List<ForecastJob> byPosition) {
        turns.at(nowMs);
        // The leader acts on the time before it hears of the ends of that time. These get the next round.
        if (retryMs != nowMs && fleet.nextEndMs() <= nowMs) {
            fleet.endUntil(nowMs);
            reservations.onEnds();
        }
        do {
            reservations.beginPass(byPosition, nowMs);
            hasStarted = false;
            isPassOver = false;
            roomBounds.clear();
            heldBack.clear();
            retryMs = Ending.NEVER;
            turns.serve(byPosition, job -> job.entry, this::takeTurn);
            byPosition.removeIf(job -> !playing.contains(job));
        } while (hasStarted && (!heldBack.isEmpty() || reservations.isEager()));
    }

    /** Returns whether the job wants another turn in this pass. */
    private boolean takeTurn(ForecastJob job) {
        // The leader grants nodes to many jobs at once. Before it grants an account again, the holders plan.
        isPassOver |= hasStarted && reservations.isEager() && job.hasAccounts() && hasRoom(job);
        if (isPassOver) {
            return false;
        }
        fleet.countSteps(turns.hasShares() ? 4 : 1);
        while (fleet.stepCount() > halvingStep) {
            halvingStep += STEPS_PER_HALVING;
            List.copyOf(playing).subList(playing.size() / 2, playing.size()).forEach(this::dismiss);
        }
        if (!playing.contains(job)) {
            return false;
        }
        // With shares, each allocation may pass the turn on.
        boolean isSingle = turns.hasShares() && !job.isGang();
        boolean hasRoom = hasRoom(job);
        List<Holder> binding = hasRoom ? reservations.against(job, halvingStep + STEPS_PER_HALVING) : List.of();
        if (binding == null) {
            return true; // After the next halving, if it still plays.
        }
        if (hasRoom && start(job, isSingle, binding)) {
            answer(job, ExpectedStart.at(view.timeline().wallMs(nowMs, view.index())));
            if (job.isPlaced()) {
                playing.remove(job);
                reservations.remove(job);
                return false;
            } else if (isSingle) {
                return true;
            }
        }
        if (!binding.isEmpty()) {
            heldBack.put(job, binding);
            // It may come before the holders when its size no longer counts.
            retryMs = job.entry.byAgeFromMs() > nowMs ? Math.min(retryMs, job.entry.byAgeFromMs()) : retryMs;
            binding.forEach(holder -> retryMs = Math.min(retryMs, holder.overtakenMs(nowMs)));
        }
        return false;
    }

    /** False only if nothing of the job could start even without reservations. Looks at no unchanged node. */
    private boolean hasRoom(ForecastJob job) {
        for (Part part : job.parts) {
            boolean fits = part.leftCount > 0 && part.shape.total() >= part.neededCount() && isAdmitted(part);
            if (fits != job.isGang()) {
                return fits;
            }
        }
        return job.isGang();
    }

    private boolean isAdmitted(Part part) {
        for (Map.Entry<ForecastAccount, Usage> charge : part.charges.entrySet()) {
            fleet.countSteps(4);
            if (!charge.getKey()
                    .admits(
                            charge.getValue().times(part.neededCount()),
                            charge.getKey().used())) {
                return false;
            }
        }
        return true;
    }

    private boolean start(ForecastJob job, boolean isSingle, List<Holder> binding) {
        List<Run> runs = new ArrayList<>();
        for (Part part : job.parts) {
            int count =
                    reservations.admittedCount(part, isSingle ? Math.min(1, part.leftCount) : part.leftCount, binding);
            List<Opening> chosen =
                    count < Math.max(1, part.neededCount()) ? List.of() : choose(job, part, count, binding);
            if (job.isGang() && chosen.isEmpty()) {
                runs.forEach(fleet::revoke);
                runs.clear();
                roomBounds.keySet().removeIf(shape -> job.parts.size() > 1); // They may have counted its other groups.
                break;
            }
            for (Opening opening : chosen) {
                Run run = part.runIn(opening);
                fleet.start(run);
                runs.add(run);
                part.leftCount -= job.isGang() ? 0 : opening.count();
            }
            if (isSingle && !runs.isEmpty()) {
                break;
            }
        }
        if (runs.isEmpty()) {
            return false;
        }
        if (job.isGang()) {
            job.parts.forEach(part -> part.leftCount = 0);
        }
        isPassOver |= reservations.isEager() && reservations.leavesNodes(job, runs);
        reservations.onStart(job, runs, binding);
        hasStarted = true;
        return true;
    }

    /** The room for up to {@code count} allocations of the part; empty if it is less than they need to start. */
    private List<Opening> choose(ForecastJob job, Part part, int count, List<Holder> binding) {
        long endMs = part.endMs(nowMs);
        RoomBound known = roomBounds.get(part.shape);
        if (known != null
                && known.count < part.neededCount()
                && known.endMs <= endMs
                && known.binding.equals(binding)) {
            return List.of();
        }
        List<Opening> open = new ArrayList<>();
        BitSet roomy = part.shape.roomy();
        for (int ordinal = roomy.nextSetBit(0); ordinal >= 0; ordinal = roomy.nextSetBit(ordinal + 1)) {
            int fittingCount = reservations.fittingCount(part, ordinal, binding);
            if (fittingCount > 0) {
                open.add(new Opening(ordinal, fittingCount, nowMs));
            }
        }
        long total = ForecastJob.countOf(open);
        if (total < part.neededCount()) {
            roomBounds.put(part.shape, new RoomBound(binding, endMs, total));
            return List.of();
        }
        open.sort(bestFirst(job));
        fleet.countSteps(2L * open.size());
        List<List<Opening>> choices = new ArrayList<>(job.byDomain(open));
        choices.sort(Comparator.comparingLong(ForecastJob::countOf)); // The tightest domain.
        choices.addAll(job.choices(open));
        return choices.stream()
                .filter(choice -> ForecastJob.countOf(choice) >= part.neededCount())
                .findFirst()
                .map(choice -> ForecastJob.first(count, choice))
                .orElse(List.of());
    }

    /** The fuller node, or with {@code spread} the emptier one. Affinities and other scores are left out. */
    private Comparator<Opening> bestFirst(ForecastJob job) {
        Comparator<Opening> fullest = Comparator.comparing(
                opening -> fleet.free(opening.ordinal()),
                Comparator.comparingLong(NodeAmounts::cpuMhz).thenComparingLong(NodeAmounts::memoryMb));
        SchedulerConfig config = view.config().in(view.pool(job.entry.job.nodePool()));
        return config.algorithm() == SchedulerConfig.Algorithm.SPREAD ? fullest.reversed() : fullest;
    }

    private void giveReason(ForecastJob job) {
        if (!answers.containsKey(job.entry.key())) {
            answer(job, reasons.afterLastEnd(job, heldBack.getOrDefault(job, List.of()), nowMs));
        }
    }

    private void dismiss(ForecastJob job) {
        playing.remove(job);
        reservations.remove(job);
        answer(job, NoStartReasons.TOO_FAR_BACK);
    }

    /** The first answer counts. */
    private void answer(ForecastJob job, ExpectedStart start) {
        unansweredCount -= answers.putIfAbsent(job.entry.key(), start) == null ? 1 : 0;
    }
}
