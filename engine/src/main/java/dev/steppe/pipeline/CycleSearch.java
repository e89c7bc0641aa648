package dev.steppe.pipeline;

import dev.steppe.model.job.Dependency;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.state.StateReads;
import dev.steppe.state.StateTx;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Shows that an edit of dependencies closes no cycle, without reading the pipeline again. Owned by the apply agent.
 *
 * <p>It keeps the edited jobs and all jobs before them in a topological order: a job has a higher rank than each job
 * that it awaits. A new dependency on a job of lower rank closes no cycle, and costs nothing more. Otherwise two
 * searches take turns among the ranks between both jobs, one backwards from the awaited job, one forwards from the
 * edited job. The first that ends without meeting the other job moves what it has found past that job. This is the
 * two-way search of incremental topological ordering, with gaps between the ranks in place of an ordered list.
 *
 * <p>For example, the chains {@code a1 a2 a3} and {@code b1 b2 b3} each have the ranks 10, 20 and 30. If {@code a3} is
 * to await {@code a1} or {@code b2}, the ranks agree. If {@code a2} is to await {@code b3}, the backward search finds
 * {@code b3} and {@code b2} but not {@code a2}. Both get ranks between that of {@code b1} and 20.
 *
 * <p>The order is no part of the state, and only saves work. Whenever it cannot rule out a cycle, the caller reads the
 * jobs themselves.
 */
public final class CycleSearch {
    /** The distance between new ranks. It can be halved thirty times before all jobs have to be ranked anew. */
    private static final long GAP = 1L << 30;
    /** The highest rank; it leaves room for the gaps of more jobs than a heap holds. */
    private static final long RANK_MAX = 1L << 61;

    private final StateReads state;
    private Map<JobKey, Step> steps = new LinkedHashMap<>();
    private long workCount;

    /** A job in the order, which need not exist. All jobs that it awaits are in the order too. */
    private static final class Step {
        final JobKey key;
        final List<Step> dependents = new ArrayList<>(1);
        List<Step> awaited = new ArrayList<>(1);
        long rank;
        boolean isLoaded;

        Step(JobKey key) {
            this.key = key;
        }
    }

    private record Loading(Step step, Iterator<String> awaitedIds) {}

    private CycleSearch(StateReads state) {
        this.state = state;
    }

    /** The search that apply keeps with this state. */
    public static CycleSearch of(StateTx state) {
        CycleSearch known = state.cached(CycleSearch.class);
        return known == null ? state.cache(new CycleSearch(state)) : known;
    }

    /** How many jobs and dependencies the search has visited so far. */
    public long workCount() {
        return workCount;
    }

    /** False if {@code next} is certainly not on a cycle once it replaces the current version of its job. */
    public boolean mayBeOnCycle(Job next) {
        return placeBefore(next) == null;
    }

    /** Updates the order when apply is about to store {@code next} as the current version of its job. */
    void onVersion(Job next) {
        Step step = steps.get(next.key());
        List<Step> awaited = step == null ? null : placeBefore(next);
        if (step != null && awaited != null) {
            link(step, awaited);
        } else if (step != null) {
            steps = new LinkedHashMap<>();
        }
    }

    /** Updates the order when apply removes the job. */
    void onRemoval(JobKey job) {
        Step step = steps.isEmpty() ? null : steps.get(job);
        if (step != null) {
            link(step, List.of());
        }
    }

    /** Ranks the jobs that {@code next} awaits below its job, and returns them; null if it meets a cycle. */
    private @Nullable List<Step> placeBefore(Job next) {
        Step step = load(next.key());
        List<Step> all = new ArrayList<>();
        for (String id : Dependency.allOf(next)) {
            Step awaited = step == null ? null : load(new JobKey(next.key().namespace(), id));
            if (step == null || awaited == null || !placeBefore(awaited, step)) {
                return null;
            }
            all.add(awaited);
        }
        return step == null ? null : all;
    }

    /**
     * Adds the job and the jobs upstream of it to the order, unless they are there. Returns null if they have a cycle.
     */
    private @Nullable Step load(JobKey job) {
        ArrayDeque<Loading> path = new ArrayDeque<>();
        Step first = stepOf(job, path);
        while (!path.isEmpty()) {
            Step step = path.getFirst().step;
            Iterator<String> ids = path.getFirst().awaitedIds;
            if (ids.hasNext()) {
                int depth = path.size();
                Step awaited = stepOf(new JobKey(job.namespace(), ids.next()), path);
                if (!awaited.isLoaded && path.size() == depth) {
                    steps = new LinkedHashMap<>(); // Only a level without the check can have stored the cycle.
                    return null;
                }
                step.awaited.add(awaited);
                awaited.dependents.add(step);
            } else {
                step.awaited.forEach(awaited -> step.rank = Math.max(step.rank, awaited.rank + GAP));
                step.isLoaded = true;
                path.removeFirst();
            }
        }
        return first;
    }

    /** Adds a job that is not in the order yet to the path. */
    private Step stepOf(JobKey job, ArrayDeque<Loading> path) {
        workCount++;
        Step step = steps.get(job);
        if (step == null) {
            step = new Step(job);
            steps.put(job, step);
            JobVersion stored = state.job(job);
            List<String> ids = stored == null ? List.of() : Dependency.allOf(stored.spec());
            path.addFirst(new Loading(step, ids.iterator()));
        }
        return step;
    }

    /**
     * Changes ranks until {@code awaited} has the lower rank; returns false if it depends on {@code dependent}, which
     * would be a cycle.
     */
    private boolean placeBefore(Step awaited, Step dependent) {
        while (awaited.rank >= dependent.rank) {
            Search backwards = new Search(awaited, dependent, -1);
            Search forwards = new Search(dependent, awaited, 1);
            while (!backwards.hasEnded() && !forwards.hasEnded()) {
                (backwards.nextCost() <= forwards.nextCost() ? backwards : forwards).visitNext();
            }
            Search ended = backwards.hasEnded() ? backwards : forwards;
            if (ended.found.contains(ended.goal)) {
                return false;
            } else if (!ended.movePastGoal()) {
                rankAnew();
            }
        }
        return true;
    }

    private void rankAnew() {
        List<Step> ordered = new ArrayList<>(steps.values());
        ordered.sort(Comparator.comparingLong(step -> step.rank));
        for (int i = 0; i < ordered.size(); i++) {
            ordered.get(i).rank = i * GAP;
        }
        workCount += ordered.size();
    }

    /**
     * Replaces the dependencies of a job. Forgets the jobs that are left without any dependency or dependent, so that
     * the order does not outlive its pipelines.
     */
    private void link(Step step, List<Step> awaited) {
        Set<Step> dropped = new LinkedHashSet<>(step.awaited);
        for (Step other : awaited) {
            if (!dropped.remove(other)) {
                other.dependents.add(step);
            }
        }
        step.awaited = awaited;
        for (Step other : dropped) {
            other.dependents.remove(step);
            forgetIfAlone(other);
        }
        forgetIfAlone(step);
    }

    private void forgetIfAlone(Step step) {
        if (step.awaited.isEmpty() && step.dependents.isEmpty()) {
            steps.remove(step.key);
        }
    }

    /** Finds the jobs in one direction that are not past the goal yet. Ranks are multiplied by the direction. */
    private final class Search {
        final Step goal;
        final Set<Step> found = new LinkedHashSet<>();
        private final int direction;
        private final ArrayDeque<Step> open = new ArrayDeque<>();
        /** The nearest rank past the goal to which a found job leads. */
        private long limit = Long.MAX_VALUE;

        private long cost;

        /** @param direction 1 towards dependents, -1 towards awaited jobs */
        Search(Step start, Step goal, int direction) {
            this.goal = goal;
            this.direction = direction;
            found.add(start);
            open.add(start);
        }

        boolean hasEnded() {
            return open.isEmpty() || found.contains(goal);
        }

        long nextCost() {
            return cost + 1 + neighboursOf(open.getFirst()).size();
        }

        void visitNext() {
            workCount += nextCost() - cost;
            cost = nextCost();
            for (Step next : neighboursOf(open.removeFirst())) {
                if (direction * next.rank > direction * goal.rank) {
                    limit = Math.min(limit, direction * next.rank);
                } else if (found.add(next)) {
                    open.add(next);
                }
            }
        }

        private List<Step> neighboursOf(Step step) {
            return direction > 0 ? step.dependents : step.awaited;
        }

        /** Spreads the found jobs, in their order, between the goal and the limit; false if there is no room. */
        boolean movePastGoal() {
            long rank = direction * goal.rank;
            long gap = (Math.min(limit, rank + (found.size() + 1) * GAP) - rank) / (found.size() + 1);
            if (gap == 0 || Math.abs(rank) > RANK_MAX) {
                return false;
            }
            List<Step> ordered = new ArrayList<>(found);
            ordered.sort(Comparator.comparingLong(step -> direction * step.rank));
            for (Step step : ordered) {
                rank += gap;
                step.rank = direction * rank;
            }
            return true;
        }
    }
}
