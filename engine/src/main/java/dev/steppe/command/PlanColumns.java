package dev.steppe.command;

import dev.steppe.base.Internal;
import dev.steppe.command.Command.CommitPlans.Numbered;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.PlaceColumns;
import dev.steppe.model.placement.Plan;
import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;

/**
 * The plans of a decoded entry. A <em>single</em> plan has one {@linkplain PlaceColumns#arePlain plain} placement and
 * nothing else, is not all-at-once, and has no deployment in its basis. Such plans are columns, which apply reads; as a
 * list, it creates their records on demand. Immutable, any thread.
 */
@Internal
public final class PlanColumns extends AbstractList<Numbered> implements RandomAccess {
    private static final int SEQUENCE = 0;
    private static final int EVAL_ID = 1;
    private static final int CONCLUDES_AT = 2;
    private static final int JOB_CREATE_INDEX = 3;
    private static final int JOB_VERSION = 4;
    private static final int PLACEMENT_INDEX = 5;
    private static final int PLACE_ROW = 6;
    private static final int WIDTH = 7;

    /** For each plan, its {@link JobKey} if it is single, and otherwise its record. */
    private final Object[] objects;

    private final long[] numbers;
    private final PlaceColumns places;

    private PlanColumns(Builder from) {
        objects = from.objects;
        numbers = from.numbers;
        places = from.places.build();
    }

    @Override
    public int size() {
        return objects.length;
    }

    @Override
    public Numbered get(int position) {
        if (objects[position] instanceof Numbered numbered) {
            return numbered;
        }
        Plan.Place place = places.get(placeRow(position)).toBuilder()
                .jobVersion(jobVersion(position))
                .build();
        Plan plan = new Plan(
                evalId(position),
                job(position),
                new Plan.Basis(jobCreateIndex(position), jobVersion(position), placementIndex(position), 0, 0),
                false,
                List.of(place),
                List.of(),
                List.of(),
                Plan.DeploymentChange.NONE);
        return new Numbered(sequence(position), plan.concludingAt(concludesAt(position)));
    }

    /** Whether the plan is single. Only then may its columns be read. */
    public boolean isSingle(int position) {
        return objects[position] instanceof JobKey;
    }

    public long sequence(int position) {
        return numbers[WIDTH * position + SEQUENCE];
    }

    public long evalId(int position) {
        return numbers[WIDTH * position + EVAL_ID];
    }

    public long concludesAt(int position) {
        return numbers[WIDTH * position + CONCLUDES_AT];
    }

    public JobKey job(int position) {
        return (JobKey) objects[position];
    }

    public long jobCreateIndex(int position) {
        return numbers[WIDTH * position + JOB_CREATE_INDEX];
    }

    public long jobVersion(int position) {
        return numbers[WIDTH * position + JOB_VERSION];
    }

    public long placementIndex(int position) {
        return numbers[WIDTH * position + PLACEMENT_INDEX];
    }

    /** The row of its placement in {@link #places}. */
    public int placeRow(int position) {
        return (int) numbers[WIDTH * position + PLACE_ROW];
    }

    /** The placements of all single plans, without their job versions. */
    public PlaceColumns places() {
        return places;
    }

    /** Collects a known number of plans; each position is set once. Used by one thread, until it has built. */
    public static final class Builder {
        private final Object[] objects;
        private final long[] numbers;
        private final PlaceColumns.Builder places;
        private int singleCount;

        public Builder(int planCount) {
            objects = new Object[planCount];
            numbers = new long[WIDTH * planCount];
            places = new PlaceColumns.Builder(0, planCount);
        }

        /** Sets a plan that is not single. */
        public void set(int position, Numbered plan) {
            objects[position] = plan;
        }

        /** Begins a single plan, which {@link #basis} completes. */
        public Builder single(int position, long sequence, long evalId, JobKey job, long concludesAt) {
            objects[position] = job;
            numbers[WIDTH * position + SEQUENCE] = sequence;
            numbers[WIDTH * position + EVAL_ID] = evalId;
            numbers[WIDTH * position + CONCLUDES_AT] = concludesAt;
            return this;
        }

        /** Sets the basis of a single plan; the caller adds its placement to the result. */
        public PlaceColumns.Builder basis(int position, long jobCreateIndex, long jobVersion, long placementIndex) {
            numbers[WIDTH * position + JOB_CREATE_INDEX] = jobCreateIndex;
            numbers[WIDTH * position + JOB_VERSION] = jobVersion;
            numbers[WIDTH * position + PLACEMENT_INDEX] = placementIndex;
            numbers[WIDTH * position + PLACE_ROW] = singleCount++;
            return places;
        }

        public PlanColumns build() {
            return new PlanColumns(this);
        }
    }
}
