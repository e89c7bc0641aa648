package dev.steppe.offline;

import dev.steppe.capacity.Occupancy;
import dev.steppe.command.Command.AdoptJobs.Running;
import dev.steppe.command.Command.AdoptWork.Succeeded;
import dev.steppe.command.Command.AdoptWork.Work;
import dev.steppe.feasible.ConditionParser;
import dev.steppe.feasible.SubmissionRules;
import dev.steppe.fsm.Adoption;
import dev.steppe.fsm.JobPolicy;
import dev.steppe.model.job.Dependency;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.ValidJobs;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Assignment;
import dev.steppe.model.placement.Held;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.refusal.RefusedArgument;
import dev.steppe.planner.FeasibleNodeReader;
import dev.steppe.rank.score.GroupRequest;
import dev.steppe.rank.score.GroupRequestCache;
import dev.steppe.rank.score.NodeOffer;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;

/** Turns the {@link Assignment}s of a program into jobs with allocations that fit a view. Used once. */
public final class RunningWork {
    private final StateView view;
    private final GroupRequestCache requests;
    private final Map<Integer, Occupancy> occupancies = new HashMap<>(); // look-up only

    private RunningWork(StateView view) {
        this.view = view;
        requests = new GroupRequestCache(new FeasibleNodeReader(ConditionParser.in(view::follows)));
    }

    /**
     * The jobs in the order of their first assignments, but each after those that it awaits.
     *
     * @throws IllegalArgumentException with the first reason why the view cannot take all of them
     */
    public static List<Work> of(List<Assignment> assignments, StateView view) {
        return of(assignments, view, /* mayOverfill= */ false);
    }

    static List<Work> of(List<Assignment> assignments, StateView view, boolean mayOverfill) {
        RunningWork work = new RunningWork(view);
        for (Assignment given : assignments) { // Stated ports, cores and devices go to no other work.
            NodeRow node = given.held().hasParts() ? view.node(given.nodeId()) : null;
            if (node != null) {
                work.occupancyOf(node).take(given.held());
            }
        }
        ValidJobs valid = new ValidJobs();
        Map<JobKey, Work> jobs = new LinkedHashMap<>();
        for (Assignment each : assignments) {
            Work adopted = jobs.computeIfAbsent(
                    each.job().key(), _ -> new Work(checked(each.job(), valid), new ArrayList<>(), new ArrayList<>()));
            if (!Objects.equals(adopted.job(), each.job())) {
                throw RefusedArgument.of(
                        RefusalCode.NOT_ADOPTABLE,
                        "job " + each.job().key() + " runs with two specifications; give all its assignments the same");
            }
            Allocation.Slot slot = each.slot();
            if (each.hasSucceeded()) {
                adopted.succeeded().add(new Succeeded(slot.group(), slot.ordinal(), each.nodeId()));
            } else {
                adopted.running().add(new Running(slot.group(), slot.ordinal(), each.nodeId(), work.heldBy(each)));
            }
        }
        List<Work> all = inDependencyOrder(List.copyOf(jobs.values()));
        Refusal refusal = new JobPolicy().checkAdoption(view, all, mayOverfill);
        if (refusal != null) {
            throw new RefusedArgument(refusal);
        }
        return all;
    }

    /**
     * The jobs that an engine has yet to adopt; it commits them in groups. Assignments that the view has already are
     * left out, so that a request may be repeated. A job that lacks allocations comes last, or its new allocations
     * could take the room of work that is still to be adopted.
     */
    public static List<Work> leftOf(List<Assignment> assignments, StateView view) {
        Map<JobKey, Set<Succeeded>> done = new HashMap<>(); // look-up only
        List<Assignment> left = assignments.stream()
                .filter(each -> !(each.hasSucceeded() ? isDone(each, view, done) : isStored(each, view)))
                .toList();
        return inDependencyOrder(of(left, view).stream()
                .sorted(Comparator.comparing(work -> work.job().type().isOnEveryNode()
                        || work.running().size() + work.succeeded().size()
                                < work.job().totalCount()))
                .toList());
    }

    /** Keeps the order, as far as each job comes after those of the list that it awaits. */
    private static List<Work> inDependencyOrder(List<Work> jobs) {
        Set<JobKey> listed = new HashSet<>(); // look-up only
        jobs.forEach(work -> listed.add(work.job().key()));
        Map<JobKey, List<Integer>> dependents = new HashMap<>(); // look-up only
        int[] openCounts = new int[jobs.size()];
        PriorityQueue<Integer> ready = new PriorityQueue<>();
        for (int position = 0; position < jobs.size(); position++) {
            Job job = jobs.get(position).job();
            for (String id : Dependency.allOf(job)) {
                JobKey awaited = new JobKey(job.key().namespace(), id);
                if (listed.contains(awaited)) {
                    dependents.computeIfAbsent(awaited, _ -> new ArrayList<>()).add(position);
                    openCounts[position]++;
                }
            }
            if (openCounts[position] == 0) {
                ready.add(position);
            }
        }
        List<Work> ordered = new ArrayList<>();
        while (!ready.isEmpty()) {
            Work next = jobs.get(ready.remove());
            ordered.add(next);
            for (int dependent : dependents.getOrDefault(next.job().key(), List.of())) {
                if (--openCounts[dependent] == 0) {
                    ready.add(dependent);
                }
            }
        }
        for (int position = 0; position < jobs.size(); position++) {
            if (openCounts[position] > 0) {
                throw RefusedArgument.of(
                        RefusalCode.NOT_ADOPTABLE,
                        "job " + jobs.get(position).job().key() + " is in or behind a cycle; remove a dependency");
            }
        }
        return ordered;
    }

    /** Whether the view has this work as succeeded; {@code done} caches the succeeded work of each job. */
    private static boolean isDone(Assignment work, StateView view, Map<JobKey, Set<Succeeded>> done) {
        JobVersion job = view.job(work.job().key());
        return job != null
                && job.spec().equals(work.job())
                && done.computeIfAbsent(job.key(), _ -> succeededOf(job, view))
                        .contains(new Succeeded(work.group().name(), work.slot().ordinal(), work.nodeId()));
    }

    private static Set<Succeeded> succeededOf(JobVersion job, StateView view) {
        Set<Succeeded> rows = new HashSet<>(); // look-up only
        for (AllocationCursor row = view.cursorOfJob(job.key()); row.next(); ) {
            if (row.origin().isOf(job) && row.status().endedAs(Allocation.Outcome.SUCCEEDED)) {
                rows.add(new Succeeded(row.group(), row.ordinal(), row.nodeId()));
            }
        }
        return rows;
    }

    private static boolean isStored(Assignment running, StateView view) {
        JobVersion job = view.job(running.job().key());
        NodeRow node = job == null ? null : view.node(running.nodeId());
        Allocation.Slot slot = running.slot();
        return job != null
                && node != null
                && job.spec().equals(running.job())
                && view.liveCursorOn(node.ordinal())
                        .hasLive(row -> row.ordinal() == slot.ordinal()
                                && row.job().equals(slot.job())
                                && row.group().equals(slot.group()));
    }

    /** Returns {@code job}, or throws IllegalArgumentException. */
    static Job checked(Job job, ValidJobs valid) {
        String violation = SubmissionRules.refusal(job, null, valid);
        if (!violation.isEmpty()) {
            throw RefusedArgument.of(RefusalCode.JOB_INVALID, "job " + job.key() + ": " + violation);
        }
        return job;
    }

    private Held heldBy(Assignment running) {
        boolean isOversubscribed =
                view.config().in(view.pool(running.job().nodePool())).memoryOversubscription();
        GroupRequest request = requests.of(running.group(), GroupRequest.Rules.in(view, isOversubscribed));
        NodeRow node = request.isEverywhere() ? null : view.node(running.nodeId());
        Held given = running.held();
        if (given.hasParts()) {
            return request.everywhere().held().withParts(given.ports(), given.cores(), given.devices());
        } else if (node == null) {
            return request.everywhere().held();
        }
        NodeOffer offer =
                request.on(node.node(), occupancyOf(node), running.slot().name().hashCode());
        if (offer instanceof NodeOffer.Missing missing) {
            throw RefusedArgument.of(
                    RefusalCode.NOT_ADOPTABLE,
                    running.slot().name() + " "
                            + Adoption.misfit(running.nodeId(), missing.what().text()));
        }
        Held held = ((NodeOffer.Given) offer).held();
        occupancyOf(node).take(held);
        return held;
    }

    private Occupancy occupancyOf(NodeRow node) {
        return occupancies.computeIfAbsent(
                node.ordinal(),
                ordinal -> Occupancy.of(node.node(), view.liveAllocationsOn(ordinal), view.shuttingDownOn(ordinal)));
    }
}
