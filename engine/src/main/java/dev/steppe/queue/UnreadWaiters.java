package dev.steppe.queue;

import dev.steppe.claim.QueuePosition;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.job.JobTemplateCache;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Resources;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.state.StateView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongArrayQueue;

/**
 * The blocked evaluations that a new leader has not read into its {@link JobQueue} yet
 * ({@code engine/docs/internals/queue.md#after-an-election}). Owned by the broker.
 *
 * <p><b>Goal.</b> A new leader schedules before it has read a long queue, and grants and reserves what it would if it
 * had read all of it.
 *
 * <p><b>Method.</b> Jobs that have nothing placed, and equal demands, priority and namespace, form a <em>cohort</em>.
 * If the first job of a cohort cannot use a node, none can, and only the first few reserve. So the queue needs only the
 * <em>heads</em> of each cohort: its {@link #HEAD_COUNT} first jobs that have not been woken. When a head is woken or
 * leaves, the next job takes its place, before anything further is granted. The others are read a few at a time.
 *
 * <p><b>Example.</b> 50,000 jobs wait for one core and 50,000 for eight. The leader reads 128 of each. If 1,000 cores
 * are free, each grant has it read one more job, so the oldest jobs that fit get the cores, whatever their cohort.
 */
public final class UnreadWaiters {
    /** Twice the most jobs of a cohort that may hold nodes. */
    static final int HEAD_COUNT = 2 * HolderChoice.HOLDERS_FOR_SHARE;

    private static final Comparator<Member> ORDER =
            Comparator.comparingLong(Member::firstEvalId).thenComparingLong(member -> member.row.id());

    private final PluginChecks checks;
    private final LongPredicate reader;
    /** The cohorts with unread jobs, in the order in which they are read; a cohort may have run empty. */
    private final ArrayDeque<Cohort> cohorts = new ArrayDeque<>();
    /** A cohort for each head that has left and is not replaced yet. */
    private final ArrayDeque<Cohort> vacancies = new ArrayDeque<>();

    private Long2ObjectHashMap<Cohort> byHead = new Long2ObjectHashMap<>(); // look-up only

    private boolean isOutdated;

    private static final class Cohort {
        /** The ids of its unread evaluations, in the order of the queue. */
        private final LongArrayQueue unread = new LongArrayQueue();
    }

    /** What the rows of a cohort have in common. Few rows with such a key are read without a look at their jobs. */
    private record RowKey(String namespace, int priority, Resources least, boolean lacksQuota) {}

    private record Member(Evaluation row, long firstEvalId) {}

    /**
     * {@code reader} reads the evaluation with an id into the queue. It returns false if that is not blocked any more,
     * or was read already.
     */
    public UnreadWaiters(PluginChecks checks, LongPredicate reader) {
        this.checks = checks;
        this.reader = reader;
    }

    /** Forgets everything, and returns the open evaluations of the view that have to be read at once, by id. */
    public List<Evaluation> start(StateView view) {
        clear();
        List<Evaluation> urgent = new ArrayList<>();
        Map<RowKey, List<Evaluation>> similar = new LinkedHashMap<>();
        view.forEachOpenEvaluation(row -> (waitsOnlyForCapacity(row)
                        ? similar.computeIfAbsent(keyOf(row), _ -> new ArrayList<>())
                        : urgent)
                .add(row));
        DemandKeys keys = null;
        for (List<Evaluation> rows : similar.values()) {
            if (rows.size() <= HEAD_COUNT) {
                urgent.addAll(rows);
            } else {
                keys = keys == null ? new DemandKeys(view, checks) : keys;
                divide(rows, keys, view, urgent);
            }
        }
        urgent.sort(Comparator.comparingLong(Evaluation::id));
        return urgent;
    }

    private static boolean waitsOnlyForCapacity(Evaluation row) {
        return row.status() == Evaluation.Status.BLOCKED
                && row.trigger() == Evaluation.Trigger.QUEUED_ALLOCS
                && row.blockage().missing().isEmpty()
                && row.blockage().since().evalId() != 0
                && !row.failures().isEmpty()
                && !DemandReader.isUnexplained(row);
    }

    private static RowKey keyOf(Evaluation row) {
        boolean lacksQuota = false;
        for (int i = 0; i < row.failures().size(); i++) {
            lacksQuota |= row.failures().get(i).quotaShortage() != null;
        }
        return new RowKey(row.job().namespace(), row.priority(), row.blockage().least(), lacksQuota);
    }

    /** Divides rows with one {@link RowKey} into cohorts. */
    private void divide(List<Evaluation> rows, DemandKeys keys, StateView view, List<Evaluation> urgent) {
        Map<Integer, List<Member>> byDemands = new LinkedHashMap<>();
        JobTemplateCache<Integer> byTemplate = new JobTemplateCache<>();
        for (Evaluation row : rows) {
            JobVersion job = view.unplacedJobWithOneEvaluation(row.job());
            QueuePosition position = QueuePosition.of(row, job);
            Integer number =
                    job == null || position.priority() != row.priority() ? null : keys.numberOf(row, job, byTemplate);
            if (number == null) {
                urgent.add(row);
            } else {
                byDemands.computeIfAbsent(number, _ -> new ArrayList<>()).add(new Member(row, position.firstEvalId()));
            }
        }
        byDemands.values().forEach(members -> add(members, urgent));
    }

    private void add(List<Member> members, List<Evaluation> urgent) {
        members.sort(ORDER);
        Cohort cohort = new Cohort();
        long latestSinceMs = Long.MIN_VALUE;
        for (int i = 0; i < members.size(); i++) {
            Evaluation row = members.get(i).row;
            long sinceMs = row.blockage().since().logTimeMs();
            if (i < HEAD_COUNT) {
                byHead.put(row.id(), cohort);
                urgent.add(row);
            } else if (sinceMs < latestSinceMs) {
                urgent.add(row); // It has waited longer than a job ahead, and so may reserve before that one.
            } else {
                cohort.unread.addLong(row.id());
            }
            latestSinceMs = Math.max(latestSinceMs, sinceMs);
        }
        cohorts.add(cohort);
        dropReadCohorts();
    }

    /** Whether all blocked evaluations are known to be read. */
    public boolean isEmpty() {
        return cohorts.isEmpty();
    }

    /** The rules have changed, so the jobs of one cohort may differ now. */
    public void onRulesChanged() {
        isOutdated = !cohorts.isEmpty();
    }

    /** Whether the heads no longer stand for the unread jobs, so that nothing may be granted before all are read. */
    public boolean isOutdated() {
        return isOutdated;
    }

    /** The job of the evaluation is woken. If it was a head, reads the next job of its cohort. */
    public void onWoken(long evalId) {
        Cohort cohort = byHead.remove(evalId);
        if (cohort != null) {
            readNext(cohort);
        }
    }

    /** The evaluation waits no longer. If it was a head, the next {@link #read} replaces it. */
    public void onLeft(long evalId) {
        Cohort cohort = byHead.remove(evalId);
        if (cohort != null) {
            vacancies.add(cohort);
        }
    }

    /** Replaces the heads that have left, and reads up to {@code count} further jobs. Must precede each dispatch. */
    public void read(int count) {
        while (!vacancies.isEmpty()) {
            readNext(vacancies.remove());
        }
        dropReadCohorts();
        for (int i = 0; i < count && !cohorts.isEmpty(); i++) {
            readNext(cohorts.element());
            dropReadCohorts();
        }
        if (cohorts.isEmpty()) {
            clear();
        }
    }

    private void readNext(Cohort cohort) {
        while (!cohort.unread.isEmpty()) {
            long evalId = cohort.unread.pollLong();
            if (reader.test(evalId)) {
                byHead.put(evalId, cohort);
                return;
            }
        }
    }

    private void dropReadCohorts() {
        while (!cohorts.isEmpty() && cohorts.element().unread.isEmpty()) {
            cohorts.remove();
        }
    }

    /** Forgets everything. */
    public void clear() {
        isOutdated = false;
        cohorts.clear();
        vacancies.clear();
        byHead = byHead.isEmpty() ? byHead : new Long2ObjectHashMap<>();
    }
}
