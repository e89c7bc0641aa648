package dev.steppe.sim.engine;

import dev.steppe.command.Command;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.sim.engine.Outlook.Load;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that reservations bound the wait (PL21). A <em>round</em> begins when a waiting job would fit once the present
 * batch allocations have ended. The job is <em>overtaken</em> when that is no longer so, on any node or in its quota,
 * because of allocations that later jobs have placed since. That may happen when a reservation moves to other nodes,
 * but not again and again.
 */
final class OvertakingChecker {
    private static final int OVERTAKEN_MAX = 2;
    /** Longer than a job takes to plan its reservation again. */
    private static final long REVIEW_MS = 6_000;

    private static final long CHECK_EVERY_MS = 250;

    private final Findings findings;
    private SortedMap<JobKey, Round> rounds = new TreeMap<>();
    private long checkedMs;

    /** A change of any of these starts the count again. The job's row changes when the job places something. */
    private record Terms(long leaderTerm, ReservationConfig config, JobVersion job) {}

    /**
     * @param index the last entry before the round
     * @param backfillEndMs when the last {@code max_run_duration} of its first allocations ends
     */
    private record Round(Terms terms, long index, long backfillEndMs, int overtakenCount, long overtakenSinceMs) {}

    OvertakingChecker(Findings findings) {
        this.findings = findings;
    }

    void check(AppliedEntry entry) {
        StateView view = entry.after();
        if (!(entry.command() instanceof Command.CommitPlans) || view.logTimeMs() < checkedMs + CHECK_EVERY_MS) {
            return;
        }
        checkedMs = view.logTimeMs();
        ReservationConfig config = Reservations.configOf(view);
        SortedMap<JobKey, Round> next = new TreeMap<>();
        view.forEachOpenEvaluation(row -> {
            JobVersion job = view.job(row.job());
            if (row.status() == Evaluation.Status.BLOCKED && job != null && !config.equals(ReservationConfig.OFF)) {
                Round round = new Waiter(view, row, job).next(new Terms(entry.term(), config, job));
                if (round != null) {
                    next.put(row.job(), round);
                }
            }
        });
        rounds = next;
    }

    private final class Waiter {
        private final StateView view;
        private final Evaluation blocked;
        private final JobVersion job;
        private final JobDemand demand;

        Waiter(StateView view, Evaluation blocked, JobVersion job) {
            this.view = view;
            this.blocked = blocked;
            this.job = job;
            demand = new JobDemand(view, job.key());
        }

        /** Null if the end of batch work would not let the job start. */
        @Nullable
        Round next(Terms terms) {
            Round round = rounds.get(job.key());
            int count = 0;
            long sinceMs = view.logTimeMs();
            if (round != null && round.terms().equals(terms)) {
                Predicate<Allocation> stay =
                        row -> !isBatch(row) || (row.createIndex() > round.index() && !isBackfill(row, round));
                if (fitsBeside(stay) || demand.hasArrangement(outlookBeside(stay))) {
                    return round;
                }
                Reservations reservations = new Reservations(view);
                boolean isOvertaken = fitsBeside(row ->
                        row.createIndex() > round.index() ? !overtakes(row, round, reservations) : !isBatch(row));
                count = isOvertaken && isFirst(reservations) ? round.overtakenCount() + 1 : 0;
                sinceMs = count > 1 ? round.overtakenSinceMs() : sinceMs;
                boolean isBounded =
                        count <= OVERTAKEN_MAX || lastOvertakenMs(round, reservations) <= sinceMs + REVIEW_MS;
                findings.check(isBounded, "PL21", "later jobs overtake again and again", blocked);
            }
            if (!fitsBeside(row -> !isBatch(row))) {
                return null;
            }
            findings.met(EngineMark.WAITED_FOR_BATCH_WORK);
            return new Round(terms, view.index(), backfillEndMs(), count, sinceMs);
        }

        /**
         * Not the time of this check, which may be seconds later. Counts the nodes that the job could use, and its
         * quota.
         */
        private long lastOvertakenMs(Round round, Reservations reservations) {
            Outlook future = Outlook.with(view, row -> !isBatch(row));
            String quota = QuotaUsage.quotaOf(view, job.key().namespace());
            return IntStream.range(0, view.nodeCount())
                    .boxed()
                    .flatMap(ordinal -> view.liveAllocationsOn(ordinal).stream()
                            .filter(row -> row.createIndex() > round.index() && overtakes(row, round, reservations))
                            .filter(row -> couldUse(future, ordinal)
                                    || !isBatch(row)
                                    || (!quota.isEmpty()
                                            && quota.equals(QuotaUsage.quotaOf(
                                                    view, row.slot().job().namespace())))))
                    .mapToLong(row -> row.history().createTimeMs())
                    .max()
                    .orElse(view.logTimeMs());
        }

        private boolean fitsBeside(Predicate<Allocation> stay) {
            return demand.unusedNode(outlookBeside(stay), view.logTimeMs()) != null;
        }

        /** A job that lacks quota reserves that first, and nodes only afterwards. */
        private Outlook outlookBeside(Predicate<Allocation> stay) {
            Load load = new Load(stay, List.of());
            Load nodes = demand.hasQuota(view.logTimeMs()) ? load : new Load(row -> !isBatch(row), List.of());
            return new Outlook(view, nodes, load, Set.of());
        }

        private boolean isBatch(Allocation row) {
            JobVersion version = JobDemand.versionOf(row, view);
            return version != null && version.spec().type().runsToCompletion();
        }

        /** Claims restrict neither jobs that run on every node, nor a replacement that stays on its node. */
        private boolean overtakes(Allocation row, Round round, Reservations reservations) {
            JobVersion other = JobDemand.versionOf(row, view);
            Allocation previous = row.previous() == null ? null : view.allocation(row.previous());
            boolean staysOnItsNode = previous != null && previous.nodeId().equals(row.nodeId());
            return other != null
                    && !other.spec().type().isOnEveryNode()
                    && !staysOnItsNode
                    && !isBackfill(row, round)
                    && reservations.isCertain(
                            blocked,
                            /* holder= */ job,
                            /* job= */ other,
                            row.history().createTimeMs(),
                            round.index());
        }

        /** Whether it ends no later than the allocations that the round waits for. */
        private boolean isBackfill(Allocation row, Round round) {
            return endMs(row) != 0 && endMs(row) <= round.backfillEndMs();
        }

        /** Whether no job ahead can hold its quota, or a node that it could use. */
        private boolean isFirst(Reservations reservations) {
            Outlook future = Outlook.with(view, row -> !isBatch(row));
            String quota = QuotaUsage.quotaOf(view, job.key().namespace());
            return reservations.possibleAhead(job, view.logTimeMs()).stream()
                    .noneMatch(hold -> (!quota.isEmpty()
                                    && quota.equals(QuotaUsage.quotaOf(
                                            view, hold.job().key().namespace())))
                            || IntStream.range(0, view.nodeCount())
                                    .anyMatch(ordinal -> hold.countOn(ordinal) > 0 && couldUse(future, ordinal)));
        }

        private boolean couldUse(Outlook future, int ordinal) {
            return job.spec().groups().stream()
                    .anyMatch(group -> NodeUsage.fittingCount(future, ordinal, job.spec(), group) > 0);
        }

        private long backfillEndMs() {
            return IntStream.range(0, view.nodeCount())
                    .mapToObj(view::liveAllocationsOn)
                    .flatMap(List::stream)
                    .mapToLong(this::endMs)
                    .reduce(0, Math::max);
        }

        /** By its {@code max_run_duration}; 0 if it has none. */
        private long endMs(Allocation row) {
            JobVersion version = JobDemand.versionOf(row, view);
            long runMs = version == null
                    ? 0
                    : version.spec()
                            .group(row.slot().group())
                            .orElseThrow()
                            .policies()
                            .maxRunDurationMs();
            return runMs == 0 ? 0 : row.history().createTimeMs() + runMs;
        }
    }
}
