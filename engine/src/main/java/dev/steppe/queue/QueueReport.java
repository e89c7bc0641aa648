package dev.steppe.queue;

import dev.steppe.capacity.GroupAmounts;
import dev.steppe.capacity.GroupResources;
import dev.steppe.feasible.Domains;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.keyvalue.JobGate;
import dev.steppe.keyvalue.QueueSettings;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.Topology;
import dev.steppe.model.placement.Blockage;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.QueueStatus;
import dev.steppe.model.placement.QueueStatus.Place;
import dev.steppe.model.placement.QueueStatus.Reserved;
import dev.steppe.model.placement.QueueStatus.Shape;
import dev.steppe.model.placement.QueueStatus.WaitingJob;
import dev.steppe.model.placement.QuotaShortage;
import dev.steppe.model.placement.Restriction;
import dev.steppe.model.placement.Usage;
import dev.steppe.planner.Claims;
import dev.steppe.planner.GatedJob;
import dev.steppe.planner.NodeAmounts;
import dev.steppe.planner.NodeClaim;
import dev.steppe.planner.QueuePosition;
import dev.steppe.planner.Shortfall;
import dev.steppe.queue.QuotaForecast.WaitingGroup;
import dev.steppe.state.StateView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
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
    private final SortedMap<String, Integer> weights;
    private final QuotaForecast quotas;
    private NamedAmounts demandedOfLimits = NamedAmounts.NONE;
    private @Nullable Shares shares; // null until it is needed

    /** A job that waits with the blocked evaluation {@code row}; null for a job that is only planned. */
    private record Entry(@Nullable Evaluation row, Job job, QueuePosition position) {
        JobKey key() {
            return job.key();
        }

        String pool() {
            return job.nodePool().isEmpty() ? Job.DEFAULT_POOL : job.nodePool();
        }
    }

    private QueueReport(StateView view) {
        this.view = view;
        weights = QueueSettings.of(view).weights();
        quotas = new QuotaForecast(view);
    }

    /** The queue in {@code view}; {@code leaders} is what the leader shows its planners, null on other servers. */
    public static QueueStatus of(StateView view, @Nullable QueueView leaders) {
        QueueReport report = new QueueReport(view);
        SortedMap<String, List<Entry>> byPool = new TreeMap<>();
        report.forEachEntry(entry -> byPool.computeIfAbsent(entry.pool(), unused -> new ArrayList<>())
                .add(entry));
        Map<JobKey, Reserved> reserved = reservedIn(leaders);
        List<WaitingJob> jobs = new ArrayList<>();
        List<QueueStatus.Demand> demand = new ArrayList<>();
        byPool.forEach((pool, unordered) -> {
            List<Entry> entries = report.inOrder(unordered);
            for (int i = 0; i < entries.size(); i++) {
                jobs.add(report.describe(entries.get(i), new Place(pool, i + 1, entries.size()), reserved));
            }
            demand.addAll(report.demandOf(pool, entries));
        });
        return new QueueStatus(view.index(), jobs, demand);
    }

    /** One job of {@link #of}; empty if it does not wait. The other jobs are only counted. */
    public static Optional<WaitingJob> ofJob(JobKey job, StateView view, @Nullable QueueView leaders) {
        QueueReport report = new QueueReport(view);
        return Optional.ofNullable(blockedOf(job, view))
                .map(report::entryOf)
                .map(entry -> report.describe(entry, report.placeOf(entry), reservedIn(leaders)));
    }

    /** The place that {@code job} has in the queue, or would get if it began to wait now. */
    public static Place placeOf(Job job, StateView view) {
        return new QueueReport(view).placeOf(new Entry(null, job, positionOf(job, view)));
    }

    /** The position from which {@code job} competes for these claims if it is submitted now. */
    public static QueuePosition positionOf(Job job, StateView view, Claims claims) {
        Evaluation row = blockedOf(job.key(), view);
        Blockage.Since since =
                row == null ? Blockage.Since.UNKNOWN : row.blockage().since();
        long sinceMs = since.evalId() == 0 ? Long.MAX_VALUE : since.logTimeMs();
        QueuePosition byAge = row == null ? new QueuePosition(job.priority(), Long.MAX_VALUE) : positionOf(job, view);
        return claims.positionOf(byAge, job, sinceMs);
    }

    /** The same by age alone. */
    private static QueuePosition positionOf(Job job, StateView view) {
        Evaluation row = blockedOf(job.key(), view);
        return row == null
                ? QueuePosition.lastOf(job.priority())
                : new QueuePosition(job.priority(), QueuePosition.of(row, view).firstEvalId());
    }

    /** The newest blocked evaluation of the job; an older one is about to be canceled. */
    private static @Nullable Evaluation blockedOf(JobKey job, StateView view) {
        return view.evaluationsOfJob(job).stream()
                .filter(row -> row.status() == Evaluation.Status.BLOCKED)
                .max(Comparator.comparingLong(Evaluation::id))
                .orElse(null);
    }

    private @Nullable Entry entryOf(Evaluation blocked) {
        JobVersion job = view.job(blocked.job());
        return job == null || job.stopped() ? null : new Entry(blocked, job.spec(), QueuePosition.of(blocked, view));
    }

    private void forEachEntry(Consumer<Entry> action) {
        view.forEachOpenEvaluation(row -> {
            Evaluation newest = row.status() == Evaluation.Status.BLOCKED ? blockedOf(row.job(), view) : null;
            Entry entry = newest != null && newest.id() == row.id() ? entryOf(row) : null;
            if (entry != null) {
                action.accept(entry);
            }
        });
    }

    private Place placeOf(Entry wanted) {
        List<Entry> entries = new ArrayList<>();
        forEachEntry(entry -> {
            if (entry.pool().equals(wanted.pool()) && !entry.key().equals(wanted.key())) {
                entries.add(entry);
            }
        });
        entries.add(wanted);
        long aheadCount = weights.isEmpty()
                ? entries.stream()
                        .filter(entry -> entry.position().isBefore(wanted.position()))
                        .count()
                : inOrder(entries).indexOf(wanted);
        return new Place(wanted.pool(), (int) aheadCount + 1, entries.size());
    }

    private List<WaitingGroup> groupsOf(Entry entry) {
        Evaluation row = entry.row();
        Map<String, Integer> counts = new TreeMap<>();
        if (row == null) {
            entry.job().groups().forEach(group -> counts.put(group.name(), group.count()));
        } else {
            row.failures().forEach(each -> counts.merge(each.group(), Math.max(1, each.unplacedCount()), Integer::sum));
        }
        if (row != null && !counts.isEmpty() && entry.job().isGang()) {
            // The row does not count the allocations that found a node, and were dropped with the others.
            JobVersion version = Objects.requireNonNull(view.job(entry.key()));
            Shortfall all = Shortfall.recover(row, version, view, PluginChecks.installed());
            all.groups().forEach(each -> counts.merge(each.group().name(), each.count(), Math::max));
        }
        return entry.job().groups().stream()
                .map(group -> new WaitingGroup(group, counts.getOrDefault(group.name(), 0)))
                .filter(waiting -> waiting.count() > 0)
                .toList();
    }

    private List<Entry> inOrder(List<Entry> entries) {
        entries.sort(Comparator.comparing(Entry::position));
        if (weights.isEmpty()) {
            return entries;
        }
        shares = shares == null ? new Shares(weights, PastUse.storedIn(view, QueueSettings.of(view)), view) : shares;
        String pool = entries.get(0).pool();
        IntPredicate isInPool = node -> pool.equals(view.nodeAt(node).node().nodePool()) || pool.equals(Job.ALL_POOL);
        return inTurns(entries, shares.arenaOf(() -> isInPool));
    }

    /** The order if each job started whole when its turn came, and nothing ended meanwhile. */
    private List<Entry> inTurns(List<Entry> byPosition, Shares.Arena arena) {
        SortedMap<String, ArrayDeque<Entry>> byNamespace = new TreeMap<>();
        byPosition.forEach(entry -> byNamespace
                .computeIfAbsent(entry.key().namespace(), unused -> new ArrayDeque<>())
                .add(entry));
        PriorityQueue<ArrayDeque<Entry>> turns = new PriorityQueue<>(Comparator.comparing(
                ArrayDeque::getFirst,
                Comparator.comparingInt((Entry entry) -> -entry.position().priority())
                        .thenComparing(entry -> entry.key().namespace(), arena::compare)
                        .thenComparing(Entry::position)));
        turns.addAll(byNamespace.values());
        List<Entry> ordered = new ArrayList<>(byPosition.size());
        while (!turns.isEmpty()) {
            ArrayDeque<Entry> next = turns.poll();
            Entry entry = next.removeFirst();
            ordered.add(entry);
            groupsOf(entry)
                    .forEach(waiting -> arena.assume(
                            entry.key().namespace(),
                            NodeAmounts.of(waiting.group())
                                    .plus(NodeAmounts.ofLimits(waiting.group().limits()))
                                    .times(waiting.count())));
            if (!next.isEmpty()) {
                turns.add(next);
            }
        }
        return ordered;
    }

    private WaitingJob describe(Entry entry, Place place, Map<JobKey, Reserved> reserved) {
        Evaluation row = Objects.requireNonNull(entry.row());
        List<WaitingGroup> groups = groupsOf(entry);
        Blockage.Since since = row.blockage().since();
        return new WaitingJob(
                row.job(),
                row.priority(),
                place,
                since.equals(Blockage.Since.UNKNOWN)
                        ? view.timeline().writtenMs(row.createIndex())
                        : view.timeline().wallMs(since.logTimeMs()),
                groups.stream().mapToInt(WaitingGroup::count).sum(),
                GatedJob.isWaitOf(row)
                        ? reasonsOfGate(row.job())
                        : waitsFor(
                                row, quotas.shortage(entry.job(), groups, row), exhaustedLimits(entry.job(), groups)),
                reserved.getOrDefault(row.job(), Reserved.NONE));
    }

    private List<String> reasonsOfGate(JobKey job) {
        JobGate gate = JobGate.of(view, job);
        return gate.isClosed() ? gate.reasons(view, job) : List.of("another attempt");
    }

    /** As they are now: a blocked evaluation keeps the reasons of its first attempt. */
    private List<String> exhaustedLimits(Job job, List<WaitingGroup> groups) {
        return groups.stream()
                .map(waiting -> RegionLimits.shortage(
                        GroupAmounts.ofLimits(waiting.group(), view.level()).times(job.isGang() ? waiting.count() : 1),
                        view))
                .filter(Objects::nonNull)
                .toList();
    }

    private List<String> waitsFor(Evaluation row, @Nullable QuotaShortage shortage, List<String> limits) {
        Set<String> reasons = new LinkedHashSet<>(row.blockage().missing());
        boolean lackedLimit = false;
        for (GroupFailure failure : row.failures()) {
            if (failure.quotaShortage() != null) {
                reasons.add(shortage == null ? "a node with room" : shortage.reason());
                continue;
            }
            if (failure.nodesEvaluated() == 0) {
                reasons.add("a ready node in its datacenters");
            } else if (failure.exhaustedBy().isEmpty()) {
                reasons.add("a feasible node ("
                        + String.join("; ", failure.filteredBy().keySet()) + ")");
            }
            reasons.addAll(failure.lackedResources());
            for (Restriction restriction : failure.restrictions()) {
                lackedLimit |= restriction instanceof Restriction.Limit;
                if (restriction instanceof Restriction.Claim) {
                    reasons.add("its turn");
                }
            }
        }
        Topology topology =
                Domains.topologyOf(Objects.requireNonNull(view.job(row.job())).spec(), view);
        if (topology.isRequired() && row.failures().stream().anyMatch(failure -> failure.nodesExhausted() > 0)) {
            reasons.add("room on one value of " + topology.attribute());
        }
        if (shortage != null) {
            reasons.add(shortage.reason());
        }
        if (lackedLimit && limits.isEmpty() && reasons.isEmpty()) {
            reasons.add("a node with room");
        }
        reasons.addAll(limits);
        return reasons.isEmpty() ? List.of("another attempt") : List.copyOf(reasons);
    }

    private Collection<QueueStatus.Demand> demandOf(String pool, List<Entry> entries) {
        SortedMap<Shape, QueueStatus.Demand> byShape = new TreeMap<>(LARGEST_FIRST);
        for (Entry entry : entries) {
            Evaluation row = Objects.requireNonNull(entry.row());
            if (GatedJob.isWaitOf(row)) {
                continue; // More nodes would not help.
            }
            Map<Shape, Integer> ofJob = new LinkedHashMap<>();
            quotas.admit(entry.job(), withinLimits(groupsOf(entry)), row)
                    .forEach(admitted -> ofJob.merge(shapeOf(admitted.group()), admitted.count(), Integer::sum));
            ofJob.forEach((shape, count) -> byShape.merge(
                    shape,
                    new QueueStatus.Demand(pool, shape, count, 1),
                    (sum, more) ->
                            new QueueStatus.Demand(pool, shape, sum.allocationCount() + count, sum.jobCount() + 1)));
        }
        return byShape.values();
    }

    /** The allocations that the region's limits would allow after those of the jobs before. */
    private List<WaitingGroup> withinLimits(List<WaitingGroup> groups) {
        List<WaitingGroup> allowed = new ArrayList<>();
        for (WaitingGroup waiting : groups) {
            NamedAmounts need = GroupAmounts.ofLimits(waiting.group(), view.level());
            int count = RegionLimits.fittingCount(need, waiting.count(), demandedOfLimits, view);
            demandedOfLimits = demandedOfLimits.plus(need.times(count));
            if (count > 0) {
                allowed.add(new WaitingGroup(waiting.group(), count));
            }
        }
        return allowed;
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
                startsMs.computeIfAbsent(reservation.precedence().job(), unused -> new TreeMap<>())
                        .put(view.nodeAt(ordinal).node().id(), reservation.startMs());
            }
        }
        Map<JobKey, Reserved> reserved = new TreeMap<>();
        startsMs.forEach((job, byNode) -> {
            long startMs = byNode.values().stream()
                    .filter(logTimeMs -> logTimeMs != NodeClaim.Reservation.UNKNOWN)
                    .mapToLong(logTimeMs -> view.timeline().wallMs(logTimeMs, view.index()))
                    .min()
                    .orElse(0);
            reserved.put(job, new Reserved(List.copyOf(byNode.keySet()), startMs));
        });
        return reserved;
    }
}
