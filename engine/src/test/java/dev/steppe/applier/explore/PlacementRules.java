package dev.steppe.applier.explore;

import dev.steppe.command.Command;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Held;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The invariants of placement (see {@code engine/docs/internals/invariants.md}), checked on committed state and
 * recomputed from its rows: PL1 to PL7, PL9, PL11 to PL13 and LD1. PL8 does not apply, as jobs have one group and no
 * constraints; LD2 and the leases of PL6 are checked in {@link Steps}.
 */
final class PlacementRules {
    private PlacementRules() {}

    static void check(boolean holds, String rule, @Nullable Object about) {
        if (!holds) {
            throw new AssertionError(rule + ": " + about);
        }
    }

    /** Checks that must hold after every entry. */
    static void checkEntry(StateView before, StateView after, long term, Command command) {
        for (int ordinal = 0; ordinal < after.nodes().nodeCount(); ordinal++) {
            checkNode(after, ordinal);
        }
        after.forEachJob(job -> checkJob(before, after, job));
        boolean isOld = (command instanceof Command.CommitPlans plans && plans.term() != term)
                || (command instanceof Command.ConcludeEvaluations ends && ends.term() != term);
        check(!isOld || before.stateHash() == after.stateHash(), "LD1 an old term did something", command);
    }

    /** PL1 to PL3. */
    private static void checkNode(StateView view, int ordinal) {
        NodeRow node = view.nodeAt(ordinal);
        Resources used = Resources.NONE;
        Set<Object> given = new HashSet<>();
        for (Allocation allocation : view.liveAllocationsOn(ordinal)) {
            used = used.plus(allocation.resources());
            for (Held.Port port : allocation.held().ports()) {
                check(given.add("port " + port.number()), "PL2 a port is given twice", port);
            }
            for (int core : allocation.held().cores()) {
                check(given.add(core), "PL3 a core is given twice", core);
            }
        }
        check(!exceeds(used, node.node().capacity()), "PL1 a node is overdrawn", used);
    }

    private static boolean exceeds(Resources demand, Resources free) {
        return demand.cpuMhz() > free.cpuMhz()
                || demand.memoryMb() > free.memoryMb()
                || demand.diskMb() > free.diskMb();
    }

    private static void checkJob(StateView before, StateView after, JobVersion job) {
        JobVersion old = before.job(job.key());
        check(old == null || job.version() >= old.version(), "PL6 a job went back", job);
        List<Allocation> live = live(after, job);
        Set<Object> names = new HashSet<>();
        Set<AllocationId> followed = new HashSet<>();
        for (Allocation allocation : after.allocationsOfJob(job.key())) {
            if (allocation.createIndex() == after.index() && allocation.createIndex() > before.index()) {
                checkNew(before, job, allocation);
            }
            AllocationId previous = allocation.previous();
            check(previous == null || followed.add(previous), "PL12 an allocation has two successors", allocation);
            check(
                    allocation.status().desired() != Allocation.DesiredStatus.EVICT,
                    "PL11 equals were pushed out",
                    allocation);
        }
        for (Allocation allocation : live) {
            check(names.add(allocation.slot()), "PL12 an allocation runs twice", allocation);
        }
        check(live.size() <= job.spec().totalCount() || isRequested(after, job), "PL5 more runs than is wanted", job);
        check(isSatisfied(after, job) || isRequested(after, job), "PL4 something is missing, and nobody asks", job);
        List<Deployment> active = new ArrayList<>(after.deploymentsOfJob(job.key()));
        active.removeIf(deployment -> deployment.status().isTerminal());
        check(active.size() <= 1, "PL9 two deployments of one job", active);
    }

    private static void checkNew(StateView before, JobVersion job, Allocation allocation) {
        check(isReady(before, allocation.nodeId()), "PL7 placed on a node that takes nothing", allocation);
        check(
                allocation.origin().jobVersion() == job.version(),
                "PL6 placed for a version that is not wanted",
                allocation);
    }

    /** PL5 and PL13, when no step is left: an allocation that does not run does not fit. */
    static void checkRest(StateView view) {
        view.forEachJob(job -> {
            if (isSatisfied(view, job)) {
                return;
            }
            boolean isBlocked = view.evaluationsOfJob(job.key()).stream()
                    .anyMatch(evaluation -> evaluation.status() == Evaluation.Status.BLOCKED);
            check(isBlocked, "PL4 something is missing, and no blocked evaluation says so", job);
            Resources demand = job.spec().groups().get(0).resources();
            for (int ordinal = 0; ordinal < view.nodes().nodeCount(); ordinal++) {
                NodeRow node = view.nodeAt(ordinal);
                Resources used = demand;
                for (Allocation allocation : view.liveAllocationsOn(ordinal)) {
                    used = used.plus(allocation.resources());
                }
                check(!node.isReady() || exceeds(used, node.node().capacity()), "PL13 there is capacity for", job);
            }
        });
    }

    private static boolean isRequested(StateView view, JobVersion job) {
        return view.evaluationsOfJob(job.key()).stream()
                .anyMatch(evaluation -> !evaluation.status().isTerminal());
    }

    /** Whether the desired number of allocations runs, on available nodes, all in the current version. */
    private static boolean isSatisfied(StateView view, JobVersion job) {
        List<Allocation> live = live(view, job);
        return live.size() == (job.stopped() ? 0 : job.spec().totalCount())
                && live.stream()
                        .allMatch(allocation -> allocation.origin().jobVersion() == job.version()
                                && isReady(view, allocation.nodeId()));
    }

    private static boolean isReady(StateView view, String nodeId) {
        NodeRow node = view.node(nodeId);
        return node != null && node.isReady();
    }

    private static List<Allocation> live(StateView view, JobVersion job) {
        List<Allocation> live = new ArrayList<>(view.allocationsOfJob(job.key()));
        live.removeIf(Allocation::isTerminal);
        return live;
    }
}
