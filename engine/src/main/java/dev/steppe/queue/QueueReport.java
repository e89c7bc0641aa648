package dev.steppe.queue;

import dev.steppe.capacity.GroupResources;
import dev.steppe.keyvalue.QueueSettings;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.placement.Blockage;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.QueueStatus;
import dev.steppe.model.placement.QueueStatus.Place;
import dev.steppe.model.placement.QueueStatus.Reserved;
import dev.steppe.model.placement.QueueStatus.Shape;
import dev.steppe.model.placement.QueueStatus.WaitingJob;
import dev.steppe.planner.Claims;
import dev.steppe.planner.NodeClaim;
import dev.steppe.planner.QueuePosition;
import dev.steppe.state.StateView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/** Describes the queue for people, from a view. The cost grows with the number of open evaluations. Any thread. */
public final class QueueReport {
    private static final long WHOLE_DEVICE = 1_000;
    private static final Comparator<Shape> LARGEST_FIRST = Comparator.comparingInt(
                    (Shape shape) -> shape.resources().cpuMhz())
            .thenComparingInt(shape -> shape.resources().memoryMb())
            .thenComparingInt(shape -> shape.resources().diskMb())
            .thenComparingInt(Shape::coreCount)
            .thenComparing(shape -> shape.deviceThousandths().toString())
            .reversed();

    private final StateView view;
    private final SortedMap<String, List<Entry>> byPool = new TreeMap<>();

    /** {@code counts}: how many allocations of each group wait, in the order of the job. */
    private record Entry(Evaluation row, Job job, QueuePosition position, List<Integer> counts) {
        /** More nodes would not help such a group. */
        boolean waitsForQuota(TaskGroup group) {
            return row.failures().stream()
                    .anyMatch(failure -> failure.quotaShortage() != null
                            && (job.allAtOnce() || failure.group().equals(group.name())));
        }

        void forEachWaiting(ObjIntConsumer<TaskGroup> action) {
            for (int i = 0; i < counts.size(); i++) {
                if (counts.get(i) > 0) {
                    action.accept(job.groups().get(i), counts.get(i));
                }
            }
        }
    }

    private QueueReport(StateView view) {
        this.view = view;
        Map<JobKey, Evaluation> newest = new LinkedHashMap<>(); // an older one is about to be canceled
        view.forEachOpenEvaluation(row -> {
            if (row.status() == Evaluation.Status.BLOCKED) {
                newest.put(row.job(), row);
            }
        });
        for (Evaluation row : newest.values()) {
            JobVersion job = view.job(row.job());
            if (job != null && !job.stopped()) {
                List<Integer> counts = job.spec().groups().stream()
                        .map(group -> DemandReader.waitingCount(row, job, group, view))
                        .toList();
                byPool.computeIfAbsent(poolOf(job.spec()), unused -> new ArrayList<>())
                        .add(new Entry(row, job.spec(), QueuePosition.of(row), counts));
            }
        }
        SortedMap<String, Integer> weights = QueueSettings.of(view).weights();
        byPool.values().forEach(entries -> entries.sort(Comparator.comparing(Entry::position)));
        if (!weights.isEmpty()) {
            byPool.replaceAll((pool, entries) -> inTurns(entries, new Shares(weights, view)));
        }
    }

    /** The queue in {@code view}; {@code leaders} is what the leader shows its planners, null on other servers. */
    public static QueueStatus of(StateView view, @Nullable QueueView leaders) {
        QueueReport report = new QueueReport(view);
        Map<JobKey, Reserved> reserved = leaders == null ? Map.of() : reservedIn(leaders);
        List<WaitingJob> jobs = new ArrayList<>();
        List<QueueStatus.Demand> demand = new ArrayList<>();
        report.byPool.forEach((pool, entries) -> {
            for (int i = 0; i < entries.size(); i++) {
                Entry entry = entries.get(i);
                Reserved held = reserved.getOrDefault(entry.job().key(), Reserved.NONE);
                jobs.add(report.describe(entry, new Place(pool, i + 1, entries.size()), held));
            }
            demand.addAll(demandOf(pool, entries));
        });
        return new QueueStatus(view.index(), jobs, demand);
    }

    /** The place that {@code job} has in the queue, or would get if it began to wait now. */
    public static Place placeOf(Job job, StateView view) {
        String pool = poolOf(job);
        List<Entry> entries = new QueueReport(view).byPool.getOrDefault(pool, List.of());
        int aheadCount = 0;
        int otherCount = 0;
        boolean isPassed = false;
        for (Entry entry : entries) {
            if (entry.job().key().equals(job.key())) {
                isPassed = entry.position().priority() == job.priority();
            } else {
                otherCount++;
                aheadCount += (!isPassed && entry.position().priority() >= job.priority()) ? 1 : 0;
            }
        }
        return new Place(pool, aheadCount + 1, otherCount + 1);
    }

    /** The position from which {@code job} competes for claimed nodes if it is submitted now. */
    public static QueuePosition positionOf(Job job, StateView view) {
        for (Evaluation row : view.evaluationsOfJob(job.key())) {
            if (row.status() == Evaluation.Status.BLOCKED) {
                return new QueuePosition(job.priority(), QueuePosition.of(row).firstEvalId());
            }
        }
        return QueuePosition.lastOf(job.priority());
    }

    /** The order if each job started whole when its turn came, and nothing ended meanwhile. */
    private static List<Entry> inTurns(List<Entry> byPosition, Shares shares) {
        SortedMap<String, ArrayDeque<Entry>> byNamespace = new TreeMap<>();
        byPosition.forEach(entry -> byNamespace
                .computeIfAbsent(entry.job().key().namespace(), unused -> new ArrayDeque<>())
                .add(entry));
        PriorityQueue<ArrayDeque<Entry>> turns = new PriorityQueue<>((left, right) -> shares.compare(
                left.getFirst().job().key(), left.getFirst().position(),
                right.getFirst().job().key(), right.getFirst().position()));
        turns.addAll(byNamespace.values());
        List<Entry> ordered = new ArrayList<>(byPosition.size());
        while (!turns.isEmpty()) {
            ArrayDeque<Entry> next = turns.poll();
            Entry entry = next.removeFirst();
            ordered.add(entry);
            entry.forEachWaiting((group, count) -> shares.add(entry.job().key(), group, count));
            if (!next.isEmpty()) {
                turns.add(next);
            }
        }
        return ordered;
    }

    private WaitingJob describe(Entry entry, Place place, Reserved reserved) {
        Evaluation row = entry.row();
        Blockage.Since since = row.blockage().since();
        return new WaitingJob(
                row.job(),
                row.priority(),
                place,
                since.equals(Blockage.Since.UNKNOWN)
                        ? view.timeline().writtenMs(row.createIndex())
                        : view.timeline().wallMs(since.logTimeMs()),
                entry.counts().stream().mapToInt(count -> count).sum(),
                waitsFor(row),
                reserved);
    }

    private static List<String> waitsFor(Evaluation row) {
        Set<String> reasons = new LinkedHashSet<>(row.blockage().missing());
        for (GroupFailure failure : row.failures()) {
            if (failure.nodesEvaluated() == 0) {
                reasons.add("a ready node in its datacenters");
            } else if (failure.exhaustedBy().isEmpty()) {
                reasons.add("a feasible node ("
                        + String.join("; ", failure.filteredBy().keySet()) + ")");
            }
            failure.exhaustedBy()
                    .keySet()
                    .forEach(reason -> reasons.add(Claims.isReason(reason) ? "its turn" : reason));
        }
        return reasons.isEmpty() ? List.of("another attempt") : List.copyOf(reasons);
    }

    private static Collection<QueueStatus.Demand> demandOf(String pool, List<Entry> entries) {
        SortedMap<Shape, QueueStatus.Demand> byShape = new TreeMap<>(LARGEST_FIRST);
        for (Entry entry : entries) {
            Map<Shape, Integer> ofJob = new LinkedHashMap<>();
            entry.forEachWaiting((group, count) -> {
                if (!entry.waitsForQuota(group)) {
                    ofJob.merge(shapeOf(group), count, Integer::sum);
                }
            });
            ofJob.forEach((shape, count) -> byShape.merge(
                    shape,
                    new QueueStatus.Demand(pool, shape, count, 1),
                    (sum, more) ->
                            new QueueStatus.Demand(pool, shape, sum.allocationCount() + count, sum.jobCount() + 1)));
        }
        return byShape.values();
    }

    private static Shape shapeOf(TaskGroup group) {
        SortedMap<String, Long> devices = new TreeMap<>();
        for (Task task : group.tasks()) {
            for (DeviceAsk device : task.needs().devices()) {
                devices.merge(device.name(), WHOLE_DEVICE * device.count() + device.thousandths(), Long::sum);
            }
        }
        GroupResources resources = GroupResources.of(group);
        return new Shape(resources.shares(), resources.coreCount(), devices);
    }

    private static Map<JobKey, Reserved> reservedIn(QueueView leaders) {
        StateView view = leaders.view();
        SortedMap<JobKey, SortedMap<String, Long>> startsMs = new TreeMap<>();
        for (int ordinal = 0; ordinal < view.nodeCount(); ordinal++) {
            NodeClaim claim = leaders.claims().on(ordinal);
            NodeClaim.Reservation reservation = claim == null ? null : claim.reservation();
            if (reservation != null) {
                startsMs.computeIfAbsent(reservation.job(), unused -> new TreeMap<>())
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

    private static String poolOf(Job job) {
        return job.nodePool().isEmpty() ? Job.DEFAULT_POOL : job.nodePool();
    }
}
