package dev.steppe.queue;

import dev.steppe.capacity.GroupAmounts;
import dev.steppe.capacity.GroupResources;
import dev.steppe.claim.Claims;
import dev.steppe.claim.NodeAmounts;
import dev.steppe.claim.NodeClaim;
import dev.steppe.claim.QueueOrder;
import dev.steppe.claim.QueuePosition;
import dev.steppe.claim.QueueSettings;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Blockage;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.ExpectedStart;
import dev.steppe.model.placement.QueueStatus;
import dev.steppe.model.placement.QueueStatus.Place;
import dev.steppe.model.placement.QueueStatus.Reserved;
import dev.steppe.model.placement.QueueStatus.Shape;
import dev.steppe.model.placement.QueueStatus.WaitingJob;
import dev.steppe.model.placement.Usage;
import dev.steppe.pipeline.JobGate;
import dev.steppe.planner.KeptTimeLimits;
import dev.steppe.queue.QueueEntry.WaitingGroup;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Describes the queue for people, from a view. The cost grows with the number of open evaluations. Any thread. */
public final class QueueReport {
    private static final Comparator<Shape> LARGEST_FIRST = Comparator.comparingInt(
                    (Shape shape) -> shape.resources().cpuMhz())
            .thenComparingInt(shape -> shape.resources().memoryMb())
            .thenComparingInt(shape -> shape.resources().diskMb())
            .thenComparingInt(Shape::coreCount)
            .thenComparing(shape -> shape.deviceThousandths().toString())
            .thenComparing(shape -> shape.amounts().toString())
            .reversed();

    private final StateView view;
    private final long nowMs;
    private final QueueSettings settings;
    private final QueueOrder order;
    private final AccountReport accounts;
    private final @Nullable ClaimedRoomReport rooms; // null unless this server leads

    /** Finds the expected starts of a report. */
    public interface Forecaster {
        /** The present log time; the time of a view does not advance while nothing is written. */
        long nowMs();

        /** The checks of the planners, with those of an embedder. */
        PluginChecks checks();

        /**
         * Returns the expected start of each job.
         *
         * @param jobs the jobs that compete for capacity, with the first of each node pool first
         * @param wanted the only job whose start will be read; null = all
         */
        Function<JobKey, ExpectedStart> startsOf(List<JobKey> jobs, @Nullable JobKey wanted);
    }

    private record Placed(QueueEntry entry, Place place) {}

    private QueueReport(StateView view, @Nullable QueueView leaders, @Nullable Forecaster forecaster) {
        this.view = view;
        nowMs = forecaster == null ? view.logTimeMs() : forecaster.nowMs();
        settings = QueueSettings.of(view);
        order = QueueOrder.of(settings.policy(), view);
        accounts = new AccountReport(view, leaders == null ? null : leaders.claims(), nowMs);
        PluginChecks checks = forecaster == null ? PluginChecks.installed() : forecaster.checks();
        rooms = leaders == null ? null : new ClaimedRoomReport(leaders, checks, nowMs);
    }

    /** The queue in {@code view}; {@code leaders} is what the leader shows its planners, null on other servers. */
    public static QueueStatus of(StateView view, @Nullable QueueView leaders) {
        return of(view, leaders, null);
    }

    /** The queue in {@code view} with expected starts, unless {@code forecaster} is null. */
    public static QueueStatus of(StateView view, @Nullable QueueView leaders, @Nullable Forecaster forecaster) {
        QueueReport report = new QueueReport(view, leaders, forecaster);
        SortedMap<String, List<Placed>> byPool = report.byPool(report.entries());
        Function<JobKey, ExpectedStart> forecast = report.forecast(byPool, forecaster, null);
        Map<JobKey, Reserved> reserved = reservedIn(leaders);
        List<WaitingJob> jobs = new ArrayList<>();
        List<QueueStatus.Demand> demand = new ArrayList<>();
        byPool.forEach((pool, inPool) -> {
            inPool.forEach(placed -> jobs.add(report.describe(placed, reserved, forecast)));
            demand.addAll(report.demandOf(pool, inPool));
        });
        return new QueueStatus(view.index(), jobs, demand);
    }

    /** One job of {@link #of}; empty if it does not wait. The other jobs are not described. */
    public static Optional<WaitingJob> ofJob(JobKey job, StateView view, @Nullable QueueView leaders) {
        return ofJob(job, view, leaders, null);
    }

    /** One waiting job with its expected start, unless {@code forecaster} is null. */
    public static Optional<WaitingJob> ofJob(
            JobKey job, StateView view, @Nullable QueueView leaders, @Nullable Forecaster forecaster) {
        if (QueueEntry.blockedOf(job, view) == null) {
            return Optional.empty();
        }
        QueueReport report = new QueueReport(view, leaders, forecaster);
        SortedMap<String, List<Placed>> byPool = report.byPool(report.entries());
        return find(job, byPool)
                .map(placed -> report.describe(placed, reservedIn(leaders), report.forecast(byPool, forecaster, job)));
    }

    /** The place that {@code job} has in the queue, or would get if it began to wait now. */
    public static Place placeOf(Job job, StateView view) {
        QueueReport report = new QueueReport(view, null, null);
        QueueEntry planned = new QueueEntry(job, QueueEntry.blockedOf(job.key(), view), true, report.order, view);
        List<QueueEntry> entries = report.entries();
        entries.removeIf(entry -> entry.key().equals(job.key()));
        entries.add(planned);
        return find(job.key(), report.byPool(entries)).orElseThrow().place();
    }

    /** The position from which {@code job} competes for these claims if it is submitted now. */
    public static QueuePosition positionOf(Job job, StateView view, Claims claims) {
        return positionOf(job, job.priority(), QueueEntry.blockedOf(job.key(), view), view, claims);
    }

    /**
     * The position from which a stored job competes for these claims. A waiting job has the priority of its evaluation.
     */
    public static QueuePosition positionOfStored(JobVersion job, StateView view, Claims claims) {
        Evaluation row = QueueEntry.blockedOf(job.key(), view);
        int priority = row == null ? job.spec().priority() : QueuePosition.priorityOf(row, job);
        return positionOf(job.spec(), priority, row, view, claims);
    }

    private static QueuePosition positionOf(
            Job job, int priority, @Nullable Evaluation row, StateView view, Claims claims) {
        Blockage.Since since =
                row == null ? Blockage.Since.UNKNOWN : row.blockage().since();
        long firstEvalId =
                row == null ? Long.MAX_VALUE : QueuePosition.of(row, view).firstEvalId();
        long sinceMs = since.evalId() == 0 ? Long.MAX_VALUE : since.logTimeMs();
        return claims.positionOf(new QueuePosition(priority, firstEvalId), job, sinceMs);
    }

    /** A job that awaits its start time is not in the queue yet, like one that awaits the delay of a retry. */
    private List<QueueEntry> entries() {
        List<QueueEntry> entries = new ArrayList<>();
        view.forEachOpenEvaluation(row -> {
            Evaluation newest =
                    row.status() == Evaluation.Status.BLOCKED ? QueueEntry.blockedOf(row.job(), view) : null;
            JobVersion job = newest != null && newest.id() == row.id() ? view.job(row.job()) : null;
            if (job != null && !job.stopped() && !KeptTimeLimits.isOnlyWaitOf(row)) {
                entries.add(new QueueEntry(job.spec(), row, false, order, view));
            }
        });
        entries.removeIf(
                entry -> entry.isGated() && JobGate.of(view, entry.key()).awaitsTime());
        return entries;
    }

    /**
     * The jobs of each pool, in the order in which they would start if each started whole in its turn, and nothing
     * ended meanwhile.
     */
    private SortedMap<String, List<Placed>> byPool(List<QueueEntry> entries) {
        SortedMap<String, List<Placed>> byPool = new TreeMap<>();
        if (entries.isEmpty()) {
            return byPool;
        }
        Map<String, Integer> counts = new TreeMap<>();
        entries.forEach(entry -> counts.merge(entry.pool(), 1, Integer::sum));
        QueueTurns turns = new QueueTurns(settings, view, nowMs);
        turns.serve(entries, entry -> {
            String pool = entry.pool();
            List<Placed> inPool = byPool.computeIfAbsent(pool, _ -> new ArrayList<>());
            inPool.add(new Placed(entry, new Place(pool, inPool.size() + 1, counts.getOrDefault(pool, 0))));
            if (turns.hasShares()) {
                entry.groups().forEach(waiting -> turns.assume(entry.key().namespace(), pool, amountsOf(waiting)));
            }
        });
        return byPool;
    }

    private NodeAmounts amountsOf(WaitingGroup waiting) {
        NodeAmounts limits = NodeAmounts.ofLimits(GroupAmounts.ofLimits(waiting.group(), view.level()));
        return NodeAmounts.of(waiting.group()).withoutPorts().plus(limits).times(waiting.count());
    }

    private static Optional<Placed> find(JobKey job, SortedMap<String, List<Placed>> byPool) {
        return byPool.values().stream()
                .flatMap(List::stream)
                .filter(placed -> placed.entry.key().equals(job))
                .findFirst();
    }

    /** The expected start of each job; null without a forecaster. */
    private @Nullable Function<JobKey, ExpectedStart> forecast(
            SortedMap<String, List<Placed>> byPool, @Nullable Forecaster forecaster, @Nullable JobKey wanted) {
        if (forecaster == null) {
            return null;
        }
        List<JobKey> headsFirst = byPool.values().stream()
                .flatMap(List::stream)
                .filter(placed -> NoStartReasons.withoutForecast(placed.entry, view) == null)
                .sorted(Comparator.comparingInt(placed -> placed.place.number()))
                .map(placed -> placed.entry.key())
                .toList();
        return headsFirst.isEmpty() ? _ -> ExpectedStart.NOT_COMPUTED : forecaster.startsOf(headsFirst, wanted);
    }

    private WaitingJob describe(
            Placed placed, Map<JobKey, Reserved> allReserved, @Nullable Function<JobKey, ExpectedStart> forecast) {
        QueueEntry entry = placed.entry;
        Evaluation row = Objects.requireNonNull(entry.blocked);
        Blockage.Since since = row.blockage().since();
        Reserved reserved = allReserved.getOrDefault(row.job(), Reserved.NONE);
        ExpectedStart start = forecast == null
                ? ExpectedStart.NOT_COMPUTED
                : Objects.requireNonNullElseGet(
                        NoStartReasons.withoutForecast(entry, view), () -> forecast.apply(entry.key()));
        // A reservation is a planner's own plan, so it also covers what the forecast leaves out.
        boolean isOnlyReserved = forecast != null && start.time().isEmpty() && reserved.startMs() != 0;
        return new WaitingJob(
                row.job(),
                row.priority(),
                placed.place,
                since.equals(Blockage.Since.UNKNOWN)
                        ? view.timeline().writtenMs(row.createIndex())
                        : view.timeline().wallMs(since.logTimeMs()),
                entry.groups().stream().mapToInt(WaitingGroup::count).sum(),
                new WaitReport(entry, accounts, view).texts(rooms),
                reserved,
                isOnlyReserved && !view.config().pausesPlanning() ? ExpectedStart.at(reserved.startMs()) : start);
    }

    private Collection<QueueStatus.Demand> demandOf(String pool, List<Placed> inPool) {
        SortedMap<Shape, QueueStatus.Demand> byShape = new TreeMap<>(LARGEST_FIRST);
        for (Placed placed : inPool) {
            if (placed.entry.isGated()) {
                continue; // More nodes would not help.
            }
            Map<Shape, Integer> ofJob = new LinkedHashMap<>();
            accounts.admit(placed.entry, Objects.requireNonNull(placed.entry.blocked))
                    .forEach(admitted -> ofJob.merge(shapeOf(admitted.group()), admitted.count(), Integer::sum));
            ofJob.forEach((shape, count) -> byShape.merge(
                    shape,
                    new QueueStatus.Demand(pool, shape, count, 1),
                    (sum, more) ->
                            new QueueStatus.Demand(pool, shape, sum.allocationCount() + count, sum.jobCount() + 1)));
        }
        return byShape.values();
    }

    private Shape shapeOf(TaskGroup group) {
        GroupResources resources = GroupResources.of(group);
        return new Shape(
                resources.shares(),
                resources.coreCount(),
                Usage.of(group).devices(),
                GroupAmounts.ofNode(group, view.level()));
    }

    private static Map<JobKey, Reserved> reservedIn(@Nullable QueueView leaders) {
        if (leaders == null) {
            return Map.of();
        }
        StateView view = leaders.view();
        SortedMap<JobKey, SortedMap<String, Long>> startsMs = new TreeMap<>();
        for (int ordinal = 0; ordinal < view.nodeCount(); ordinal++) {
            NodeClaim claim = leaders.claims().on(ordinal);
            if (claim == null) {
                continue;
            }
            for (NodeClaim.Reservation reservation : claim.reservations()) {
                startsMs.computeIfAbsent(reservation.precedence().job(), _ -> new TreeMap<>())
                        .put(
                                view.nodeAt(ordinal).node().id(),
                                reservation.span().startMs());
            }
        }
        Map<JobKey, Reserved> reserved = new TreeMap<>();
        startsMs.forEach((job, byNode) -> {
            // A node that is away looks empty, but nobody knows when it returns.
            boolean areReady = byNode.keySet().stream()
                    .allMatch(id -> Objects.requireNonNull(view.node(id)).status() == NodeStatus.READY);
            long startMs = byNode.values().stream()
                    .filter(logTimeMs -> areReady && logTimeMs != NodeClaim.Reservation.UNKNOWN)
                    .mapToLong(logTimeMs -> view.timeline().wallMs(logTimeMs, view.index()))
                    .min()
                    .orElse(0);
            reserved.put(job, new Reserved(List.copyOf(byNode.keySet()), startMs));
        });
        return Collections.unmodifiableMap(reserved);
    }
}
