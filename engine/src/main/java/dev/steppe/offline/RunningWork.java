package dev.steppe.offline;

import dev.steppe.capacity.Occupancy;
import dev.steppe.command.Command.AdoptJobs.Adopted;
import dev.steppe.command.Command.AdoptJobs.Running;
import dev.steppe.feasible.ConditionParser;
import dev.steppe.feasible.SubmissionRules;
import dev.steppe.fsm.Adoption;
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
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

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
     * The jobs in the order of their first assignments.
     *
     * @throws IllegalArgumentException with the first reason why the view cannot take all of them
     */
    public static List<Adopted> of(List<Assignment> assignments, StateView view) {
        RunningWork work = new RunningWork(view);
        for (Assignment given : assignments) { // No part that is stated is given to other work.
            NodeRow node = given.held().hasParts() ? view.node(given.nodeId()) : null;
            if (node != null) {
                work.occupancyOf(node).take(given.held());
            }
        }
        ValidJobs valid = new ValidJobs();
        Map<JobKey, Adopted> jobs = new LinkedHashMap<>();
        for (Assignment each : assignments) {
            Adopted adopted = jobs.computeIfAbsent(
                    each.job().key(), unused -> new Adopted(checked(each.job(), valid), new ArrayList<>()));
            if (!Objects.equals(adopted.job(), each.job())) {
                throw RefusedArgument.of(
                        RefusalCode.NOT_ADOPTABLE,
                        "job " + each.job().key() + " runs with two specifications; give all its assignments the same");
            }
            adopted.allocations()
                    .add(new Running(each.group().name(), each.slot().ordinal(), each.nodeId(), work.heldBy(each)));
        }
        List<Adopted> all = List.copyOf(jobs.values());
        Refusal refusal = Adoption.check(view, all);
        if (refusal != null) {
            throw new RefusedArgument(refusal);
        }
        return all;
    }

    /** The assignments that the view does not have yet, so that a request may be repeated. */
    public static List<Assignment> without(StateView view, List<Assignment> assignments) {
        return assignments.stream().filter(each -> !isStored(each, view)).toList();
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
                    running.slot().name() + " " + Adoption.misfit(running.nodeId(), missing.what()));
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
