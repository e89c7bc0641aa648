package dev.steppe.pipeline;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.pipeline.DependencyRows.Link;
import dev.steppe.pipeline.DependencyRows.Role;
import dev.steppe.state.StateReads;
import dev.steppe.state.StateTx;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Finds out whether the dependencies that an edit adds to a job close a cycle. Used by one thread.
 *
 * <p>They do if the job comes before one of the added jobs. Two searches take turns, and the first to end decides: one
 * collects the jobs before the added ones, the other the jobs behind the edited one. So an edit reads at most twice the
 * smaller side.
 *
 * <p>Apply keeps what both have collected for the next edit. A set that has all jobs before its members still proves
 * that a job outside it comes before none of them. For example, let each job of a chain {@code a1 ... aN} get a
 * dependency on its counterpart in a chain {@code b1 ... bN}. The edit of {@code a7} finds {@code b1 ... b6} collected,
 * and reads only {@code b7}. So edits in the order of a pipeline, or against it, cost a few rows each. The sets only
 * save work: a search that meets its goal with the jobs of an earlier edit begins again without them.
 */
public final class CycleSearch {
    /** The rows that a search reads in one turn. */
    private static final int PAGE_COUNT = 64;

    private final Side before = new Side(Role.AWAITS, Role.FOLLOWS);
    private final Side behind = new Side(Role.AWAITED_BY, Role.FOLLOWED_BY);
    private long readCount;

    private record Unread(JobKey job, Role role, String afterId) {}

    private CycleSearch() {}

    /** The search of this state. A view gets a new one, since other threads share it. */
    public static CycleSearch of(StateReads state) {
        return state instanceof StateTx tx ? tx.cache(CycleSearch.class, CycleSearch::new) : new CycleSearch();
    }

    /** How many jobs and rows it has read so far; a measure of its work. */
    public long readCount() {
        return readCount;
    }

    /** Whether {@code next} would close a cycle in place of the current version of its job. */
    public boolean isClosedBy(StateReads state, Job next) {
        JobKey job = next.key();
        if (DependencyRows.of(state, job, Role.AWAITED_BY, 1).isEmpty()
                && DependencyRows.of(state, job, Role.FOLLOWED_BY, 1).isEmpty()) {
            return false;
        }
        JobVersion current = state.job(job);
        Set<JobKey> added = new LinkedHashSet<>(Binding.kindsOf(next).keySet());
        if (current != null) {
            Binding.kindsOf(current.spec()).keySet().forEach(added::remove);
        }
        if (added.isEmpty()) {
            return false;
        }
        before.begin(added, Set.of(job));
        behind.begin(Set.of(job), added);
        Side side = before;
        while (!side.hasEndedAfterTurn(state)) {
            side = side == before ? behind : before;
        }
        return side.hasMetGoal;
    }

    /** Apply stores a dependency, which a set may lack. */
    void onLink(JobKey dependent, JobKey awaited) {
        before.clearIfItHas(dependent);
        behind.clearIfItHas(awaited);
    }

    /** Apply removes a job. Its pipeline may go too, and the sets must not outlive it on the heap. */
    void onRemoval(JobKey job) {
        onLink(job, job);
    }

    /** A breadth-first search in one direction. What is not {@link #unread} of a member leads to other members. */
    private final class Side {
        private final List<Role> roles;
        private Set<JobKey> members = new HashSet<>(); // look-up only
        private ArrayDeque<Unread> unread = new ArrayDeque<>();
        private Set<JobKey> starts = Set.of();
        private Set<JobKey> goals = Set.of();
        private boolean hasEarlierMembers;
        private boolean hasMetGoal;

        Side(Role open, Role met) {
            roles = List.of(open, met);
        }

        void begin(Set<JobKey> newStarts, Set<JobKey> newGoals) {
            starts = newStarts;
            goals = newGoals;
            goals.forEach(this::clearIfItHas);
            hasEarlierMembers = !members.isEmpty();
            hasMetGoal = false;
            starts.forEach(this::add);
        }

        boolean hasEndedAfterTurn(StateReads state) {
            if (!unread.isEmpty()) {
                read(state, unread.removeFirst());
            }
            if (hasMetGoal && hasEarlierMembers) {
                clear();
                begin(starts, goals);
            }
            return hasMetGoal || unread.isEmpty();
        }

        private void read(StateReads state, Unread next) {
            List<Link> links = DependencyRows.after(state, next.job, next.role, next.afterId, PAGE_COUNT);
            readCount += 1 + links.size();
            for (Link link : links) {
                JobVersion dependent = state.job(next.role.isOfDependent() ? next.job : link.other());
                if (dependent != null && DependencyRows.isCurrent(link, dependent)) {
                    add(link.other());
                }
            }
            if (links.size() == PAGE_COUNT) {
                unread.add(new Unread(
                        next.job, next.role, links.get(PAGE_COUNT - 1).other().id()));
            }
        }

        private void add(JobKey job) {
            hasMetGoal |= goals.contains(job);
            if (members.add(job)) {
                roles.forEach(role -> unread.add(new Unread(job, role, "")));
            }
        }

        void clearIfItHas(JobKey job) {
            if (members.contains(job)) {
                clear();
            }
        }

        /** Emptied collections would keep their arrays, and each further clearing would walk them. */
        private void clear() {
            members = new HashSet<>();
            unread = new ArrayDeque<>();
        }
    }
}
