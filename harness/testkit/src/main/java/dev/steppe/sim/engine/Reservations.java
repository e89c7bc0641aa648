package dev.steppe.sim.engine;

import dev.steppe.claim.QueueSettings;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.pipeline.JobGate;
import dev.steppe.sim.engine.Outlook.Hold;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/**
 * What the waiting jobs of one view may reserve of nodes, quotas and limits, and against whom
 * ({@code engine/docs/jobs/queue.md#reservations}), without the queue's code. The queue chooses among nodes in its own
 * way, so each answer is a bound: what is possible, or what is certain.
 */
final class Reservations {
    /** So many jobs with the same requirements hold nodes. As many jobs of all kinds do so even under pressure. */
    static final int HOLDERS = 4;

    private static final int HOLDERS_WHEN_DUE = 16;
    private static final int HOLDERS_FOR_SHARE = 64;

    /** Work that would end less than this before an expected start need not backfill: its plan takes time. */
    private static final long BACKFILL_MARGIN_MS = 1_000;

    private static final long SERVICE_WAIT_MIN_MS = 10_000;
    private static final long SERVICE_WAIT_MAX_MS = 3_600_000;

    private final Census census;
    private final StateView view;
    private final QueueHistory history;
    private final ReservationConfig config;
    private final JobOrder order;
    private final MoveClaims moves;
    private final RetryClaims retries;

    /** By the id of the blocked evaluation, and whether it may wait for services. Look-up only. */
    private final Map<List<Object>, List<Hold>> known = new HashMap<>();

    Reservations(Census census, QueueHistory history) {
        this.census = census;
        this.history = history;
        view = census.view();
        config = configOf(view);
        order = new JobOrder(census, history);
        moves = new MoveClaims(view);
        retries = new RetryClaims(view);
    }

    static ReservationConfig configOf(StateView view) {
        return QueueSettings.OF_REGION.valueOr(view, "", ReservationConfig.OFF);
    }

    Census census() {
        return census;
    }

    /** The outlook of a waiting job beside what moves and retries may hold at log time {@code nowMs}. */
    Outlook besideHolds(Outlook outlook, JobKey job, long nowMs) {
        return retries.restrict(moves.restrict(outlook, job), job, nowMs);
    }

    JobOrder order() {
        return order;
    }

    /** The most that other jobs may hold against this one at log time {@code nowMs}. */
    List<Hold> against(JobVersion job, long nowMs) {
        List<Hold> holds = possible(job, nowMs, holder -> holdsAtOnce(holder, job));
        List<Long> limitsMs = job.spec().groups().stream()
                .map(group -> group.policies().maxRunDurationMs())
                .toList();
        if (!limitsMs.contains(0L)) {
            holds.removeIf(hold -> startsAfter(hold, nowMs + Collections.max(limitsMs) + BACKFILL_MARGIN_MS));
        }
        return holds;
    }

    /** What the jobs that may be served before this one may hold against any job, so that it cannot reserve that. */
    List<Hold> ahead(JobVersion job, long nowMs) {
        return possible(job, nowMs, holder -> config.byPriority());
    }

    private List<Hold> possible(JobVersion job, long nowMs, Predicate<JobVersion> holdsUntimed) {
        List<Hold> holds = new ArrayList<>();
        view.forEachOpenEvaluation(row -> {
            JobVersion holder = view.job(row.job());
            if (row.status() == Evaluation.Status.BLOCKED
                    && holder != null
                    && !row.job().equals(job.key())
                    && !JobGate.of(view, row.job()).isClosed()
                    && (isTimed(row, nowMs) || holdsUntimed.test(holder))
                    && !order.passes(job, holder, nowMs)) {
                boolean awaitsServices = mayAwaitServices(row, nowMs);
                holds.addAll(known.computeIfAbsent(
                        List.of(row.id(), awaitsServices), _ -> holdsOf(row, holder, awaitsServices)));
            }
        });
        return holds;
    }

    /**
     * Whether the job of {@code blocked} had to reserve against {@code job} at log time {@code atMs}, which was after
     * the entry {@code sinceIndex}.
     */
    boolean isCertain(Evaluation blocked, JobVersion holder, JobVersion job, long atMs, long sinceIndex) {
        boolean isDue = isTimed(RetryClaims.resumes(blocked, view), blocked, atMs);
        return (isDue || holdsAtOnce(holder, job)) && order.wasBefore(holder, job, atMs, sinceIndex);
    }

    private boolean isTimed(Evaluation blocked, long nowMs) {
        return isTimed(RetryClaims.mayResume(blocked, view), blocked, nowMs);
    }

    private boolean isTimed(boolean resumes, Evaluation blocked, long nowMs) {
        return config.afterMs() != ReservationConfig.NEVER
                && (resumes || JobOrder.waitedMs(blocked, nowMs) >= config.afterMs());
    }

    /** For ten times {@code After}, from the end of {@code After} or from the last stop of a service. */
    private boolean mayAwaitServices(Evaluation blocked, long nowMs) {
        long dueMs =
                blocked.blockage().since().logTimeMs() + (RetryClaims.resumes(blocked, view) ? 0 : config.afterMs());
        long waitMaxMs = Math.min(SERVICE_WAIT_MAX_MS, Math.max(SERVICE_WAIT_MIN_MS, 10 * config.afterMs()));
        return isTimed(blocked, nowMs) && nowMs <= Math.max(dueMs, history.serviceStopMs()) + waitMaxMs;
    }

    private boolean holdsAtOnce(JobVersion holder, JobVersion job) {
        return config.byPriority()
                && (holder.spec().priority() > job.spec().priority() || order.goByShare(holder, job));
    }

    /** Empty if the job would not fit even once everything has ended that can. */
    private List<Hold> holdsOf(Evaluation blocked, JobVersion holder, boolean awaitsServices) {
        JobDemand demand = new JobDemand(view, holder.key());
        Outlook future = confined(Outlook.with(census, row -> !mayEnd(row, holder, awaitsServices)), holder, demand);
        boolean isAllAtOnce = holder.spec().allAtOnce();
        List<Hold> holds = new ArrayList<>();
        // A deployment may have the allocations of an older version replaced.
        for (JobVersion version :
                JobDemand.hasUnfinishedDeployment(view, holder) ? view.jobVersions(holder.key()) : List.of(holder)) {
            for (TaskGroup group : version.spec().groups()) {
                int unplacedCount = blocked.failures().stream()
                        .filter(failure -> failure.group().equals(group.name()))
                        .mapToInt(GroupFailure::unplacedCount)
                        .sum();
                int missingCount = demand.missingCount(group);
                int count = isAllAtOnce ? group.count() : Math.max(unplacedCount, missingCount);
                if (fits(new Hold(version.spec(), group, count, count, future), isAllAtOnce ? missingCount : 1)) {
                    int onNodesCount = (int) Math.min(count, admittedCount(holder, group));
                    holds.add(new Hold(version.spec(), group, count, onNodesCount, future));
                } else if (isAllAtOnce
                        && version.equals(holder)
                        && demand.live().isEmpty()
                        && unplacedCount > 0) {
                    return List.of();
                }
            }
        }
        return Collections.unmodifiableList(holds);
    }

    /** For a gang that requires a topology, only the domains that have room for each of its groups. */
    private Outlook confined(Outlook outlook, JobVersion holder, JobDemand demand) {
        if (!GangDomains.isRequired(holder.spec())) {
            return outlook;
        }
        BitSet roomy = new BitSet();
        for (BitSet domain : demand.domains()) {
            if (JobDemand.hasUnfinishedDeployment(view, holder)
                    || holder.spec().groups().stream().allMatch(group -> {
                        int count = demand.missingCount(group);
                        return fits(new Hold(holder.spec(), group, count, count, outlook.within(domain)), count);
                    })) {
                roomy.or(domain);
            }
        }
        return outlook.within(roomy);
    }

    /**
     * One list for each way in which the gangs among the holders may have chosen their required domains. Only the first
     * two such gangs are kept in one domain, since the ways multiply.
     */
    List<List<Hold>> choicesOf(List<Hold> holds) {
        List<Job> gangs = holds.stream()
                .map(hold -> hold.job().key())
                .distinct()
                .map(key -> Objects.requireNonNull(view.job(key)).spec())
                .filter(GangDomains::isRequired)
                .limit(2)
                .toList();
        List<List<Hold>> choices = List.of(holds);
        for (Job gang : gangs) {
            List<List<Hold>> narrower = new ArrayList<>();
            for (BitSet domain : GangDomains.of(gang, view).values()) {
                for (List<Hold> choice : choices) {
                    narrower.add(choice.stream()
                            .map(hold -> hold.job().key().equals(gang.key()) ? hold.within(domain) : hold)
                            .toList());
                }
            }
            choices = narrower.isEmpty() ? choices : narrower;
        }
        return choices;
    }

    /**
     * The most nodes that the holds take together, if each takes {@code nodeCount}. Only so many jobs with the same
     * requirements hold nodes, and these may be the largest.
     */
    long heldNodeCount(List<Hold> holds, ToLongFunction<Hold> nodeCount, long nowMs) {
        long sum = 0;
        Map<Object, List<Hold>> competitors = new HashMap<>(); // only summed
        holds.forEach(hold -> competitors
                .computeIfAbsent(requirementsOf(hold), _ -> new ArrayList<>())
                .add(hold));
        for (List<Hold> equals : competitors.values()) {
            sum += equals.stream()
                    .map(nodeCount::applyAsLong)
                    .sorted(Comparator.reverseOrder())
                    .limit(equals.size() <= HOLDERS ? HOLDERS : holdersMax(equals, nowMs))
                    .reduce(0L, Long::sum);
        }
        return sum;
    }

    /** Equal only if the requirements certainly are. A job with live allocations may be an update, which is alone. */
    private Object requirementsOf(Hold hold) {
        Job job = hold.job();
        if (job.groups().size() > 1
                || job.type().isOnEveryNode()
                || view.allocationsOfJob(job.key()).stream().anyMatch(row -> !row.isTerminal())) {
            return new Object();
        }
        TaskGroup group = hold.group();
        List<?> ofTasks = group.tasks().stream()
                .map(task -> List.of(task.driver(), task.constraints(), task.needs(), task.amounts(), task.limits()))
                .toList();
        return List.of(
                job.key().namespace(),
                job.datacenters(),
                job.nodePool(),
                job.constraints(),
                group.constraints(),
                group.needs(),
                ofTasks);
    }

    private int holdersMax(List<Hold> competitors, long nowMs) {
        String namespace = competitors.get(0).job().key().namespace();
        List<Evaluation> blocked = new ArrayList<>();
        view.forEachOpenEvaluation(blocked::add);
        if (!QueueSettings.WEIGHTS.keys(view).isEmpty()
                && blocked.stream().anyMatch(row -> !row.job().namespace().equals(namespace))) {
            return HOLDERS_FOR_SHARE;
        }
        long dueCount = competitors.stream()
                .filter(hold ->
                        new JobDemand(view, hold.job().key()).blocked().stream().anyMatch(row -> isTimed(row, nowMs)))
                .count();
        return (int) Math.min(HOLDERS_WHEN_DUE, HOLDERS + dueCount);
    }

    /**
     * A job holds no node while an account will have room later than the nodes. It has room in time only through
     * allocations that the job evicts or replaces, or that have time limits.
     */
    private long admittedCount(JobVersion holder, TaskGroup group) {
        Outlook inTime = Outlook.with(
                census, row -> !givesWay(row, holder) && (row.isTerminal() || JobDemand.endMs(row, view) == 0));
        return census.accounts().roomCount(inTime, holder.key().namespace(), List.of(group));
    }

    private boolean fits(Hold hold, int count) {
        return IntStream.range(0, view.nodeCount()).mapToLong(hold::countOn).sum() >= count
                && hold.future().admits(hold.job(), Collections.nCopies(Math.max(0, count), hold.group()));
    }

    /** Whether everything in the way of the hold has a time limit, and not enough of it ends by {@code timeMs}. */
    private boolean startsAfter(Hold hold, long timeMs) {
        Predicate<Allocation> stay = hold.future().nodes().stay();
        boolean isKnown = census.all().stream()
                .filter(row -> !stay.test(row) && !row.isTerminal() && JobDemand.endMs(row, view) == 0)
                .noneMatch(row -> census.accounts().compete(hold.job(), row) || mayHoldNodeOf(hold, row));
        if (!isKnown) {
            return false;
        }
        Outlook then = Outlook.with(census, stay.or(row -> !row.isTerminal() && JobDemand.endMs(row, view) > timeMs));
        JobVersion holder = Objects.requireNonNull(view.job(hold.job().key()));
        JobDemand demand = new JobDemand(view, holder.key());
        int count = hold.job().allAtOnce() ? demand.missingCount(hold.group()) : 1;
        return !fits(new Hold(hold.job(), hold.group(), count, count, confined(then, holder, demand)), count);
    }

    private boolean mayHoldNodeOf(Hold hold, Allocation row) {
        int ordinal = Objects.requireNonNull(view.node(row.nodeId())).ordinal();
        return NodeUsage.fitsAnyGroup(hold.future(), ordinal, hold.job());
    }

    /** Batch work ends, and whatever the holder evicts or replaces. */
    private boolean mayEnd(Allocation row, JobVersion holder, boolean awaitsServices) {
        JobVersion version = JobDemand.versionOf(row, view);
        return version == null
                || row.isTerminal()
                || version.spec().type().runsToCompletion()
                || givesWay(row, holder)
                || (awaitsServices
                        && version.spec().type() == JobType.SERVICE
                        && !row.slot().job().equals(holder.key()));
    }

    /** Whether the holder may replace the allocation, or evict it and so need not await its end. */
    boolean givesWay(Allocation row, JobVersion holder) {
        JobVersion version = JobDemand.versionOf(row, view);
        Job job = holder.spec();
        if (row.slot().job().equals(job.key())) {
            return !holder.equals(version) || row.history().transition().migrate();
        }
        return view.config().preemption().isAllowedFor(job.type())
                && (row.isTerminal() || EvictionChecker.mayEvict(job.priority(), row, view));
    }
}
