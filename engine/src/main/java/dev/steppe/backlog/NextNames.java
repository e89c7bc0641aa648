package dev.steppe.backlog;

import dev.steppe.apply.ApplyTx;
import dev.steppe.keyvalue.JsonFields;
import dev.steppe.keyvalue.KeyCodec;
import dev.steppe.keyvalue.KeyValueTable;
import dev.steppe.keyvalue.RowCodec;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.PlaceColumns;
import dev.steppe.model.placement.Plan;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateReads;
import org.jspecify.annotations.Nullable;

/**
 * The next unused name of an array that gets capacity through hand-overs.
 *
 * <p>A hand-over must not invalidate the plans in flight, or a busy array would never get a new node. But these plans
 * may use the names that the hand-over has taken. So apply {@linkplain #renumber renumbers} them. For example, a
 * planner sees the names up to 9 taken, and places 10 and 11. Meanwhile a hand-over takes 10. The plan then places 11
 * and 12. A name beyond the count is refused, like that of any plan.
 *
 * <p>A backlog needs no row: its waiting tasks are the last names of its group.
 *
 * @param jobModifyIndex the job modify index of the version for which the row holds
 * @param firstHanded the lowest name that a hand-over may have taken since the last plan
 * @param next this name and all above it have never had an allocation
 * @param handedIndex the entry of the last hand-over
 */
public record NextNames(long jobModifyIndex, int firstHanded, int next, long handedIndex) {
    /** The next names, keyed by the job, which owns the row. */
    public static final KeyValueTable<JobKey, NextNames> TABLE = new KeyValueTable<>(
            "next-names/",
            KeyCodec.JOB,
            RowCodec.json(
                    1,
                    names -> new JsonFields()
                            .put("JobModifyIndex", names.jobModifyIndex)
                            .put("FirstHanded", names.firstHanded)
                            .put("Next", names.next)
                            .put("HandedIndex", names.handedIndex),
                    fields -> new NextNames(
                            fields.number("JobModifyIndex"),
                            (int) fields.number("FirstHanded"),
                            (int) fields.number("Next"),
                            fields.number("HandedIndex"))),
            (state, job, row) -> !KeyValueTable.isOfJob(state, job, row));

    /** The next names of the job; null unless it holds tasks, or its version has been named as an heir. */
    public static @Nullable NextNames of(StateReads state, @Nullable JobVersion job) {
        if (job == null || !hasSeveralNames(job.spec())) {
            return null;
        }
        long jobModifyIndex = job.indexes().jobModifyIndex();
        if (job.spec().holdsTasks()) {
            int next = Backlog.TASKS_MAX - Backlog.waitingCountOf(state, job.key());
            return new NextNames(jobModifyIndex, 0, next, Long.MAX_VALUE);
        }
        KeyValue row = TABLE.stored(state, job.key());
        NextNames names = row == null ? null : TABLE.decode(row);
        return names != null && names.jobModifyIndex == jobModifyIndex ? names : null;
    }

    private static boolean hasSeveralNames(Job job) {
        return job.type() == JobType.BATCH
                && job.groups().size() == 1
                && job.groups().get(0).count() > 1;
    }

    /** Computes the next names of an array that has no row. Reads all its allocations. */
    public static NextNames read(ApplyTx entry, JobVersion job) {
        entry.spend(entry.state().allocationCountOf(job.key()) / ApplyTx.READS_PER_STEP);
        return read(entry.state(), job);
    }

    /** Like {@link #read(ApplyTx, JobVersion)}, outside apply. The allocations of earlier runs count too. */
    public static NextNames read(StateReads state, JobVersion job) {
        int next = 0;
        for (AllocationCursor row = state.cursorOfJob(job.key()); row.next(); ) {
            next = Math.max(next, row.ordinal() + 1);
        }
        return new NextNames(job.indexes().jobModifyIndex(), next, next, 0);
    }

    /**
     * How many of the allocations that {@code failure} reports as unplaced still wait. Hand-overs do not update the row
     * of {@code evaluation}.
     */
    public static int waitingCount(StateReads state, Evaluation evaluation, GroupFailure failure) {
        JobVersion job = state.job(evaluation.job());
        NextNames names = of(state, job);
        return job != null && names != null && names.handedIndex > evaluation.snapshotIndex()
                ? names.leftCountOf(job)
                : failure.unplacedCount();
    }

    /** How many names of the job have never had an allocation. */
    public int leftCountOf(JobVersion job) {
        return Math.max(0, job.spec().groups().get(0).count() - next);
    }

    /** The plan with the next names in place of those that hand-overs may have taken. */
    public Plan renumber(Plan plan) {
        if (firstHanded == next || plan.places().isEmpty()) {
            return plan;
        }
        PlaceColumns.Builder places = new PlaceColumns.Builder(
                plan.basis().jobVersion(), plan.places().size());
        int ordinal = next;
        for (Plan.Place place : plan.places()) {
            boolean isUnused = place.previous() == null && place.ordinal() >= firstHanded;
            places.add(isUnused ? place.toBuilder().ordinal(ordinal++).build() : place);
        }
        return new Plan(
                plan.evalId(),
                plan.job(),
                plan.basis(),
                plan.allAtOnce(),
                places.build(),
                plan.stops(),
                plan.updates(),
                plan.deployment(),
                plan.marks(),
                plan.evictions(),
                plan.followUps(),
                plan.concludesAt());
    }

    /** Stores that a hand-over has taken the next {@code count} names of the array. */
    public void storeHandOver(ApplyTx entry, JobVersion job, int count) {
        NextNames after = new NextNames(jobModifyIndex, firstHanded, next + count, count > 0 ? entry.index() : 0);
        if (count > 0 && after.leftCountOf(job) == 0) {
            // With renumbering, every plan would now be refused, even a plan that fills a name which has become free.
            entry.state().putPlacementIndex(job.key(), entry.index());
            after.storePlan(entry, job, 0);
        } else {
            after.store(entry, job);
        }
    }

    /** Stores that this entry has set the placement index of the array, and has used the names below {@code end}. */
    public void storePlan(ApplyTx entry, JobVersion job, int end) {
        NextNames after = new NextNames(jobModifyIndex, Math.max(next, end), Math.max(next, end), handedIndex);
        after.store(entry, job);
        if (firstHanded < next && after.leftCountOf(job) == 0) {
            // No planner has seen that the last name is taken, so the job would keep waiting.
            entry.createEvaluation(job, Evaluation.Trigger.QUEUED_ALLOCS, 0, 0);
        }
    }

    private void store(ApplyTx entry, JobVersion job) {
        entry.state().putKeyValue(TABLE.storedKey(job.key()), TABLE.values().encode(this), entry.index());
    }
}
