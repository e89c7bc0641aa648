package dev.steppe.forecast;

import dev.steppe.command.Command;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.ExpectedStart;
import dev.steppe.model.placement.ExpectedStart.Reason;
import dev.steppe.pipeline.JobGate;
import dev.steppe.planner.GatedJob;
import dev.steppe.planner.Planner;
import dev.steppe.queue.NoStartReasons;
import dev.steppe.queue.QueueView;
import dev.steppe.state.StateView;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * When the waiting jobs of one view start if every allocation runs to its time limit, and nothing is submitted
 * ({@code engine/docs/jobs/queue.md#expected-start}). Immutable.
 *
 * <p>It copies the work that is under way, lets a {@link PlayedLeader} go on from the leader's schedule, and notes the
 * first placement of each job that is not evicted in the same moment. A job for which no time limit leaves room gets
 * its reason without a play, so a queue behind services needs no copy.
 *
 * <p>Example: two nodes are busy until 10:00 and 12:00. A gang that needs both waits, and behind it a job of one hour.
 * The play moves the time to 10:00 and reports the first end. The queue backfills the short job, since the gang has
 * reserved that node only for 12:00. After the ends of 11:00 and 12:00 the gang is placed, and the play is over.
 *
 * <p>The work is bounded by counts. At most {@link #JOBS_MAX} waiting jobs play, and as many evaluations that are not
 * in the queue yet. The play ends after at most {@link #STEPS_MAX} steps.
 */
public final class StartForecast {
    /** As many as the HTTP API lists by default. */
    static final int JOBS_MAX = 1_000;

    /** Jobs that can never fit do not play. So many jobs are read to find those that do. */
    private static final int READ_MAX = 10 * JOBS_MAX;

    /** Enough for the whole queue of 250 jobs with shares on 16 nodes, which takes up to a second. */
    static final long STEPS_MAX = 3_000_000;

    /** A larger fleet gets a third of the steps: each costs more there, and its state changes with every request. */
    static final int SMALL_FLEET_NODES = 256;

    private final Map<JobKey, ExpectedStart> starts; // look-up only
    private final boolean isComplete;
    private final long validUntilMs;
    private final long stepCount;

    /**
     * What a forecast begins with.
     *
     * @param leaders what the leader shows its planners; null on other servers
     * @param planner has the checks and scorers of the server's planners, and has seen no view
     * @param reports adds the leader's decisions to the reports of the play
     * @param nowMs the present log time; the time of a view does not advance while nothing is written
     */
    public record Basis(
            StateView view, @Nullable QueueView leaders, Planner planner, ReportDecider reports, long nowMs) {}

    /** Decides like a leader which reports evaluate their job. Apply would otherwise follow the rules of level 4. */
    @FunctionalInterface
    public interface ReportDecider {
        /** The report with the decision on {@code view}, which has all entries up to {@code viewIndex}. */
        Command decide(Command.Report report, StateView view, long viewIndex, long nowMs);
    }

    private StartForecast(Play play, boolean isComplete) {
        this.isComplete = isComplete;
        starts = play.starts;
        validUntilMs = play.firstEventMs;
        stepCount = play.stepCount;
    }

    /**
     * Makes a forecast on the calling thread.
     *
     * @param jobs the jobs that compete for capacity, with the first of each node pool first
     * @param wanted the play ends as soon as this job has its answer; null = as soon as all have
     */
    public static StartForecast of(Basis basis, List<JobKey> jobs, @Nullable JobKey wanted) {
        Play play = new Play(basis);
        play.admit(jobs);
        play.run(wanted);
        return new StartForecast(play, wanted == null || play.unanswered.isEmpty());
    }

    /** The answer for a job that the forecast {@link #covers}. */
    public ExpectedStart startOf(JobKey job) {
        return starts.getOrDefault(job, NoStartReasons.TOO_FAR_BACK);
    }

    /**
     * Whether the forecast has the answer for the job; null stands for all jobs. False if the play has ended early,
     * with the answer for another job.
     */
    public boolean covers(@Nullable JobKey job) {
        return isComplete || starts.containsKey(job);
    }

    /** Until this log time, a later forecast of the same view would be equal. */
    public long validUntilMs() {
        return validUntilMs;
    }

    long stepCount() {
        return stepCount;
    }

    private static final class Play implements PlayedLeader.Listener {
        private final Basis basis;
        private final StateView view;
        private final Map<JobKey, ExpectedStart> starts = new HashMap<>(); // look-up only
        private final Set<JobKey> playing = new HashSet<>(); // look-up only
        private final Set<JobKey> unanswered = new LinkedHashSet<>();
        /** The log times at which unanswered jobs were placed since the leader was last idle. */
        private final Map<JobKey, Long> placedMs = new LinkedHashMap<>();

        private int arrivalCount;
        private long firstEventMs = Long.MAX_VALUE;
        private long stepCount;

        Play(Basis basis) {
            this.basis = basis;
            view = basis.view();
        }

        void admit(List<JobKey> jobs) {
            NoStartReasons reasons = new NoStartReasons(view, basis.planner().checks());
            QueueView leaders = basis.leaders();
            Set<JobKey> holders =
                    leaders == null ? Set.of() : leaders.schedule().holders();
            for (int i = 0; i < Math.min(jobs.size(), READ_MAX) && playing.size() < JOBS_MAX; i++) {
                JobKey job = jobs.get(i);
                ExpectedStart reason = reasons.despiteTimeLimits(job);
                if (reason == null) {
                    unanswered.add(job);
                } else {
                    starts.put(job, reason);
                }
                // A job without a start may still reserve, or take room for a part of its allocations.
                if (reason == null || !fitsNever(reason.reason().orElseThrow()) || mayKeepRoom(job, holders)) {
                    playing.add(job);
                }
            }
        }

        /** A job that has lost a node may fit no longer, and still keep its reservation or the room of a retry. */
        private boolean mayKeepRoom(JobKey job, Set<JobKey> holders) {
            return view.allocationCountOf(job) > 0 || holders.contains(job);
        }

        private static boolean fitsNever(Reason reason) {
            return reason == Reason.NO_NODE_FITS || reason == Reason.EXCEEDS_LIMIT;
        }

        void run(@Nullable JobKey wanted) {
            if (!isOpen(wanted)) {
                return;
            }
            PlayedState state = new PlayedState(view, this::plays, basis.reports());
            PlayedLeader leader = new PlayedLeader(state, basis.leaders(), basis.planner(), this, basis.nowMs());
            long stepsMax = view.nodeCount() <= SMALL_FLEET_NODES ? STEPS_MAX : STEPS_MAX / 3;
            while (isOpen(wanted) && stepCount < stepsMax) {
                if (!leader.advance()) {
                    NoStartReasons reasons =
                            new NoStartReasons(leader.view(), basis.planner().checks());
                    List.copyOf(unanswered).forEach(job -> answer(job, reasons.atRest(job, leader.claims())));
                }
                stepCount = leader.stepCount();
            }
            firstEventMs = leader.firstEventMs();
            if (stepCount >= stepsMax) {
                onIdle(leader.view());
                unanswered.clear();
            }
        }

        private boolean isOpen(@Nullable JobKey wanted) {
            return wanted == null ? !unanswered.isEmpty() : unanswered.contains(wanted);
        }

        /** Jobs that are being planned, or that await a retry or another job, will compete too. */
        private boolean plays(Evaluation row) {
            if (playing.contains(row.job())) {
                return true;
            }
            boolean arrives = row.status() == Evaluation.Status.PENDING
                    || (GatedJob.isWaitOf(row) && !JobGate.of(view, row.job()).isHeld());
            return arrives && arrivalCount++ < JOBS_MAX;
        }

        @Override
        public void onPlacement(JobKey job, long timeMs) {
            if (unanswered.contains(job)) {
                placedMs.put(job, timeMs);
            }
        }

        @Override
        public void onIdle(StateView idle) {
            placedMs.forEach((job, timeMs) -> {
                if (idle.cursorOfJob(job).hasLive(row -> row.createIndex() > view.index())) {
                    answer(job, ExpectedStart.at(view.timeline().wallMs(timeMs, view.index())));
                }
            });
            placedMs.clear();
        }

        @Override
        public void onFault(JobKey job) {
            answer(job, NoStartReasons.PLANNING_FAILS);
        }

        private void answer(JobKey job, ExpectedStart start) {
            if (unanswered.remove(job)) {
                starts.put(job, start);
            }
        }
    }
}
