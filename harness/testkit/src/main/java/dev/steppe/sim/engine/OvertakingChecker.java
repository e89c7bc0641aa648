package dev.steppe.sim.engine;

import dev.steppe.command.Command;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.pipeline.JobGate;
import dev.steppe.sim.engine.Outlook.Hold;
import dev.steppe.sim.engine.Outlook.Load;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that reservations bound the wait (PL21). A <em>round</em> begins when a waiting job would fit once the present
 * batch allocations have ended. The job is <em>overtaken</em> when that is no longer so, on any node or in any of its
 * accounts, because of allocations that later jobs have placed since. That may happen when a reservation moves to other
 * nodes, but not again and again. Nor may a later job delay its start by raising a time limit.
 */
final class OvertakingChecker {
    private static final int OVERTAKEN_MAX = 2;
    /** Plans that were made before a reservation are committed within this time, and may overtake one by one. */
    private static final long IN_FLIGHT_MS = 1_000;

    private static final long CHECK_EVERY_MS = 250;

    private final Findings findings;
    private final QueueHistory history;
    private SortedMap<JobKey, Round> rounds = new TreeMap<>();
    private long checkedMs;

    /** A change of any of these starts the count again. The job's row changes when the job places something. */
    private record Terms(long leaderTerm, ReservationConfig config, QueuePolicy policy, JobVersion job) {
        static Terms of(long leaderTerm, StateView view, JobVersion job) {
            return new Terms(leaderTerm, Reservations.configOf(view), JobOrder.policyOf(view), job);
        }
    }

    /**
     * @param index the last entry before the round
     * @param backfillEndMs when the last {@code max_run_duration} of its first allocations ends
     */
    private record Round(Terms terms, long index, long backfillEndMs, int overtakenCount, long overtakenSinceMs) {
        /** One of its first allocations may have got a longer time limit. */
        Round lastingUntil(long endMs) {
            return new Round(terms, index, Math.max(backfillEndMs, endMs), overtakenCount, overtakenSinceMs);
        }
    }

    OvertakingChecker(Findings findings, QueueHistory history) {
        this.findings = findings;
        this.history = history;
    }

    void check(AppliedEntry entry) {
        StateView view = entry.after();
        // A held job does not wait for room. Its hold may begin and end between two checks.
        rounds.keySet().removeIf(job -> JobGate.of(view, job).isClosed());
        for (Allocation row :
                rounds.isEmpty() ? List.<Allocation>of() : view.journal().allocationRows()) {
            Allocation old = entry.before().allocation(row.id());
            if (old != null && old.origin().jobVersion() != row.origin().jobVersion()) {
                checkUpdate(entry, old, row);
            }
        }
        if (!(entry.command() instanceof Command.CommitPlans) || view.logTimeMs() < checkedMs + CHECK_EVERY_MS) {
            return;
        }
        checkedMs = view.logTimeMs();
        ReservationConfig config = Reservations.configOf(view);
        Reservations reservations = new Reservations(new Census(view), history);
        SortedMap<JobKey, Round> next = new TreeMap<>();
        view.forEachOpenEvaluation(row -> {
            JobVersion job = view.job(row.job());
            if (row.status() == Evaluation.Status.BLOCKED && job != null && !config.equals(ReservationConfig.OFF)) {
                Round round = new Waiter(reservations, row, job).next(Terms.of(entry.term(), view, job));
                if (round != null) {
                    next.put(row.job(), round);
                }
            }
        });
        rounds = next;
    }

    private void checkUpdate(AppliedEntry entry, Allocation old, Allocation row) {
        StateView before = entry.before();
        JobVersion updated = JobDemand.versionOf(row, entry.after());
        long oldEndMs = JobDemand.endMs(old, before);
        long endMs = JobDemand.endMs(row, entry.after());
        if (updated == null || updated.spec().type() != JobType.BATCH || oldEndMs == 0) {
            return;
        }
        Reservations reservations = new Reservations(new Census(before), history);
        rounds.forEach((key, round) -> {
            JobVersion job = before.job(key);
            if (job != null
                    && round.terms().equals(Terms.of(entry.term(), before, job))
                    && round.index() < updated.indexes().jobModifyIndex()) {
                for (Evaluation blocked : new JobDemand(before, key).blocked()) {
                    Waiter waiter = new Waiter(reservations, blocked, job);
                    boolean isDelayed = waiter.holdsAgainst(updated, round) && waiter.isDelayedBy(old, endMs);
                    findings.check(!isDelayed, "PL21", "a higher time limit delays " + key, row);
                }
            }
        });
    }

    private final class Waiter {
        private final Reservations reservations;
        private final Census census;
        private final StateView view;
        private final Evaluation blocked;
        private final JobVersion job;
        private final JobDemand demand;

        Waiter(Reservations reservations, Evaluation blocked, JobVersion job) {
            this.reservations = reservations;
            census = reservations.census();
            view = census.view();
            this.blocked = blocked;
            this.job = job;
            demand = new JobDemand(view, job.key());
        }

        /** Null if the end of batch work would not let the job start. */
        @Nullable
        Round next(Terms terms) {
            Round known = rounds.get(job.key());
            int count = 0;
            long sinceMs = view.logTimeMs();
            if (known != null && known.terms().equals(terms)) {
                Round round = known.lastingUntil(backfillEndMs(known.index()));
                Predicate<Allocation> stay =
                        row -> !isBatch(row) || (row.createIndex() > round.index() && !isBackfill(row, round));
                if (fitsBeside(stay) || demand.hasArrangement(outlookBeside(stay))) {
                    return round;
                }
                Predicate<Allocation> stayRightly =
                        row -> row.createIndex() > round.index() ? !overtakes(row, round) : !isBatch(row);
                boolean isOvertaken = fitsBeside(stayRightly) && (isFirst() || fitsBesideJobsAhead(stayRightly));
                count = isOvertaken ? round.overtakenCount() + 1 : 0;
                sinceMs = count > 1 ? round.overtakenSinceMs() : sinceMs;
                boolean isBounded = count <= OVERTAKEN_MAX || lastOvertakenMs(round) <= sinceMs + IN_FLIGHT_MS;
                findings.check(isBounded, "PL21", "later jobs overtake again and again", blocked);
            }
            if (!fitsBeside(row -> !isBatch(row))) {
                return null;
            }
            findings.met(EngineMark.WAITED_FOR_BATCH_WORK);
            if (GangDomains.isRequired(job.spec())) {
                findings.met(EngineMark.GANG_AWAITED_DOMAIN);
                Task task = job.spec().groups().get(0).tasks().get(0);
                findings.metIf(!task.needs().devices().isEmpty(), EngineMark.GANG_AWAITED_DEVICES);
            }
            findings.metIf(awaitsNamedAmount(), EngineMark.WAITED_FOR_AMOUNT);
            findings.metIf(terms.policy().smallFirstMs() > 0 && isPassedBySize(), EngineMark.SMALL_WENT_FIRST);
            return new Round(terms, view.index(), backfillEndMs(view.index()), count, sinceMs);
        }

        /**
         * Not the time of this check, which may be seconds later. Counts the nodes that the job could use, and its
         * accounts.
         */
        private long lastOvertakenMs(Round round) {
            Outlook future = Outlook.with(census, row -> !isBatch(row));
            return IntStream.range(0, view.nodeCount())
                    .boxed()
                    .flatMap(ordinal -> census.liveOn(ordinal).stream()
                            .filter(row -> row.createIndex() > round.index() && overtakes(row, round))
                            .filter(row -> NodeUsage.fitsAnyGroup(future, ordinal, job.spec())
                                    || !isBatch(row)
                                    || census.accounts().compete(job.spec(), row)))
                    .mapToLong(row -> row.history().createTimeMs())
                    .max()
                    .orElse(view.logTimeMs());
        }

        boolean holdsAgainst(JobVersion other, Round round) {
            long plannedMs = view.logTimeMs() - IN_FLIGHT_MS;
            return !other.key().equals(job.key())
                    && reservations.isCertain(blocked, /* holder= */ job, /* job= */ other, plannedMs, round.index())
                    && isFirst();
        }

        /**
         * Whether time limits give the job a start, which it misses if the allocation ends at {@code endMs}. A job that
         * can start now by evictions awaits no time limit.
         */
        boolean isDelayedBy(Allocation raised, long endMs) {
            if (canStartBeside(row -> !row.isTerminal() && !reservations.givesWay(row, job))) {
                return false;
            }
            return census.all().stream()
                    .mapToLong(row -> JobDemand.endMs(row, view))
                    .filter(startMs -> startMs > view.logTimeMs())
                    .sorted()
                    .filter(startMs -> canStartBeside(row -> outlasts(row, startMs)))
                    .limit(1)
                    .map(startMs -> startMs + IN_FLIGHT_MS)
                    .anyMatch(lateMs -> (endMs == 0 || endMs > lateMs)
                            && !fitsBeside(row -> row.id().equals(raised.id()) || outlasts(row, lateMs)));
        }

        /** Room in an account gives the job no start while its nodes are still full. */
        private boolean canStartBeside(Predicate<Allocation> stay) {
            Outlook then = Outlook.with(census, stay);
            return demand.unusedNode(reservations.besideHolds(then, job.key(), view.logTimeMs()), view.logTimeMs())
                    != null;
        }

        private boolean outlasts(Allocation row, long timeMs) {
            long endMs = JobDemand.endMs(row, view);
            return !row.isTerminal() && (endMs == 0 || endMs > timeMs);
        }

        private boolean awaitsNamedAmount() {
            TaskGroup group = job.spec().groups().get(0);
            if (group.tasks().get(0).amounts().isEmpty()) {
                return false;
            }
            Outlook future = Outlook.with(census, row -> !isBatch(row));
            return IntStream.range(0, view.nodeCount()).anyMatch(ordinal -> {
                NodeUsage usage = new NodeUsage(view.nodeAt(ordinal).node());
                census.liveOn(ordinal).forEach(usage::addAmounts);
                return usage.lacksNamedAmountFor(group) && NodeUsage.fitsAnyGroup(future, ordinal, job.spec());
            });
        }

        private boolean isPassedBySize() {
            return census.all().stream()
                    .map(row -> view.job(row.slot().job()))
                    .anyMatch(
                            other -> other != null && reservations.order().passesBySize(other, job, view.logTimeMs()));
        }

        private boolean fitsBeside(Predicate<Allocation> stay) {
            return demand.unusedNode(outlookBeside(stay), view.logTimeMs()) != null;
        }

        /** A job that lacks an account reserves that first, and nodes only afterwards. */
        private Outlook outlookBeside(Predicate<Allocation> stay) {
            Load load = new Load(stay, List.of());
            boolean hasAccounts = Outlook.present(census).admits(job.spec(), demand.due(view.logTimeMs()));
            Outlook outlook =
                    new Outlook(census, hasAccounts ? load : new Load(row -> !isBatch(row), List.of()), load, 0);
            return reservations.besideHolds(outlook, job.key(), view.logTimeMs());
        }

        /** Whether a reservation counts on its end. */
        private boolean isBatch(Allocation row) {
            JobVersion version = JobDemand.versionOf(row, view);
            return version != null && version.spec().type().runsToCompletion() && !RetryClaims.mayBeStalled(row, view);
        }

        /** Claims restrict neither jobs that run on every node, nor a replacement that stays on its node. */
        private boolean overtakes(Allocation row, Round round) {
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
            long endMs = JobDemand.endMs(row, view);
            return endMs != 0 && endMs <= round.backfillEndMs();
        }

        /** Whether no job ahead can hold one of its accounts, or a node that it could use. */
        private boolean isFirst() {
            Outlook future = Outlook.with(census, row -> !isBatch(row));
            return reservations.ahead(job, view.logTimeMs()).stream()
                    .noneMatch(hold -> census.accounts().compete(job.spec(), hold.job())
                            || IntStream.range(0, view.nodeCount())
                                    .anyMatch(ordinal -> hold.countOn(ordinal) > 0
                                            && NodeUsage.fitsAnyGroup(future, ordinal, job.spec())));
        }

        /** Whether it is among the first few jobs, and has its accounts and its nodes whatever the others hold. */
        private boolean fitsBesideJobsAhead(Predicate<Allocation> stay) {
            List<Hold> ahead = reservations.ahead(job, view.logTimeMs());
            if (ahead.stream().map(hold -> hold.job().key()).distinct().count() >= Reservations.HOLDERS
                    || ahead.stream().anyMatch(hold -> census.accounts().compete(job.spec(), hold.job()))) {
                return false;
            }
            Outlook alone = outlookBeside(stay);
            Outlook shared = new Outlook(census, new Load(alone.nodes().stay(), ahead), alone.accounts(), 0);
            return demand.unusedNode(reservations.besideHolds(shared, job.key(), view.logTimeMs()), view.logTimeMs())
                    != null;
        }

        /** Of the allocations that were placed up to the entry {@code lastIndex}. */
        private long backfillEndMs(long lastIndex) {
            return census.all().stream()
                    .filter(row -> !row.isTerminal() && row.createIndex() <= lastIndex)
                    .mapToLong(row -> JobDemand.endMs(row, view))
                    .reduce(0, Math::max);
        }
    }
}
