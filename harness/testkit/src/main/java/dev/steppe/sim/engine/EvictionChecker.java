package dev.steppe.sim.engine;

import dev.steppe.command.Command;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.Topology;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.DesiredStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Checks PL11 and PL22 without the planner's code. A planner answers for the view that it has read, which the log names
 * only if the plan concludes its evaluation. Otherwise an eviction is needless if it is so in every view that the
 * planner can have read.
 */
final class EvictionChecker {
    /** The priority of an allocation whose job is gone. */
    private static final int PURGED_PRIORITY = 50;

    /** A victim's priority is lower by at least this much. */
    static final int PRIORITY_GAP = 10;

    private final Findings findings;
    private final NavigableMap<Long, AppliedEntry> history;

    /** {@code history}: the latest entries by index, which the caller keeps up to date. */
    EvictionChecker(Findings findings, NavigableMap<Long, AppliedEntry> history) {
        this.findings = findings;
        this.history = history;
    }

    void check(AppliedEntry entry) {
        for (Allocation row : entry.after().journal().allocationRows()) {
            Allocation old = entry.before().allocation(row.id());
            if (old != null
                    && row.status().desired() == DesiredStatus.EVICT
                    && old.status().desired() != DesiredStatus.EVICT) {
                checkVictim(entry, row);
            }
        }
        if (entry.command() instanceof Command.CommitPlans plans) {
            plans.plans().stream()
                    .map(Command.CommitPlans.Numbered::plan)
                    .filter(plan -> !plan.evictions().isEmpty())
                    .forEach(plan -> checkPlan(entry, plan));
        }
    }

    private void checkGivenUp(StateView view, Allocation row) {
        NodeRow node = Objects.requireNonNull(view.node(row.nodeId()));
        NodeUsage usage = new NodeUsage(node.node());
        usage.addAmounts(row);
        view.liveAllocationsOn(node.ordinal()).forEach(usage::addAmounts);
        boolean hasItsParts = new NodeUsage(node.node()).addCoresAndDevices(row.held());
        findings.check(usage.isOvercommitted() || !hasItsParts, "PL22", "its node may still have room for", row);
        findings.met(EngineMark.NODE_SHRUNK);
    }

    private void checkVictim(AppliedEntry entry, Allocation row) {
        if (entry.command() instanceof Command.RegisterNodes) {
            checkGivenUp(entry.after(), row);
            return;
        }
        StateView before = entry.before();
        JobKey job = row.slot().job();
        AllocationId winnerId = row.history().preemptedBy();
        Allocation winner = winnerId == null ? null : entry.after().allocation(winnerId);
        boolean isWhole = isGang(job, before) && before.follows(ApplyRule.EVICTIONS_FREE_AT_ONCE);
        boolean isJustified = winner != null
                && (winner.nodeId().equals(row.nodeId()) || isWhole || shareAccount(winner, row, before))
                && mayEvict(priorityOf(winner, before), row, before);
        findings.check(isJustified, "PL11", "evicted for " + Descriptions.describe(winner), row);
        findings.metIf(
                winner != null && !winner.nodeId().equals(row.nodeId()) && shareLimit(winner, row),
                EngineMark.EVICTED_FOR_LIMIT);
        for (Allocation member : isWhole ? entry.after().allocationsOfJob(job) : List.<Allocation>of()) {
            findings.check(member.isTerminal(), "PL22", "stays although its gang is evicted", member);
        }
        findings.met(EngineMark.ALLOCATION_EVICTED);
    }

    static boolean mayEvict(int priority, Allocation victim, StateView view) {
        return priorityOf(victim, view) + PRIORITY_GAP <= priority;
    }

    /** All versions of a simulated job have the same priority. */
    private static int priorityOf(Allocation row, StateView view) {
        JobVersion job = view.job(row.slot().job());
        return job == null ? PURGED_PRIORITY : job.spec().priority();
    }

    private static boolean isGang(JobKey key, StateView view) {
        JobVersion job = view.job(key);
        return job != null && job.spec().allAtOnce() && !job.spec().type().isOnEveryNode();
    }

    private static boolean shareAccount(Allocation row, Allocation other, StateView view) {
        String namespace = row.slot().job().namespace();
        return shareLimit(row, other)
                || new Accounts(view).shareQuota(namespace, other.slot().job().namespace());
    }

    private static boolean shareLimit(Allocation row, Allocation other) {
        return !Collections.disjoint(
                row.held().limits().toMap().keySet(),
                other.held().limits().toMap().keySet());
    }

    /** Judges only plans whose placements are all committed. */
    private void checkPlan(AppliedEntry entry, Plan plan) {
        List<Allocation> placed = entry.after().allocationsOfJob(plan.job()).stream()
                .filter(row -> row.createIndex() == entry.index())
                .toList();
        Evaluation evaluation = entry.before().evaluation(plan.evalId());
        boolean isCommitted = placed.size() == plan.places().size()
                && IntStream.range(0, placed.size())
                        .allMatch(i -> isOf(placed.get(i), plan.places().get(i)));
        if (evaluation == null || !isCommitted) {
            return;
        }
        long from = Math.max(evaluation.createIndex(), plan.basis().placementIndex());
        Long first = history.floorKey(plan.concludesAt() == 0 ? from : plan.concludesAt());
        if (first == null) {
            return;
        }
        long last = plan.concludesAt() == 0 ? entry.before().index() : first;
        List<PlanInView> readings = history.subMap(first, true, last, true).values().stream()
                .map(AppliedEntry::after)
                .filter(view -> canHaveRead(view, plan))
                .map(view -> new PlanInView(view, plan, placed))
                .toList();
        for (Plan.Eviction eviction : readings.isEmpty() ? List.<Plan.Eviction>of() : plan.evictions()) {
            boolean isNeedless = readings.stream().allMatch(reading -> reading.canStay(eviction.id()));
            findings.check(!isNeedless, "PL22", "evicts " + eviction.id() + " needlessly", plan);
            findings.metIf(!Topology.of(readings.get(0).job).isNone(), EngineMark.GANG_EVICTED_FOR_DOMAIN);
        }
    }

    private static boolean isOf(Allocation row, Plan.Place place) {
        return row.nodeId().equals(place.nodeId()) && row.held().equals(place.held());
    }

    private static boolean canHaveRead(StateView view, Plan plan) {
        JobVersion job = view.job(plan.job());
        return job != null
                && job.version() == plan.basis().jobVersion()
                && plan.places().stream().allMatch(place -> view.node(place.nodeId()) != null)
                && plan.evictions().stream()
                        .map(eviction -> view.allocation(eviction.id()))
                        .allMatch(victim -> victim != null && !victim.isTerminal());
    }

    /** A plan on top of one view, in which allocations that are shutting down hold nothing. */
    private static final class PlanInView {
        private final StateView view;
        private final Census census;
        private final Plan plan;
        private final List<Allocation> placed;
        private final Job job;

        PlanInView(StateView view, Plan plan, List<Allocation> placed) {
            this.view = view;
            census = new Census(view);
            this.plan = plan;
            this.placed = placed;
            job = Objects.requireNonNull(view.job(plan.job())).spec();
        }

        /** Whether the placements fit without evicting this victim and its gang. Volumes are not modelled. */
        boolean canStay(AllocationId victimId) {
            boolean isJudged = view.follows(ApplyRule.EVICTIONS_FREE_AT_ONCE)
                    && placed.stream()
                            .allMatch(row ->
                                    row.origin().jobVersion() == plan.basis().jobVersion())
                    && job.groups().stream()
                            .allMatch(group -> group.needs().volumes().isEmpty());
            if (!isJudged) {
                return false;
            }
            if (hasFreeDomain()) {
                return true;
            }
            Allocation victim = Objects.requireNonNull(view.allocation(victimId));
            JobKey owner = victim.slot().job();
            List<Allocation> staying = isGang(owner, view)
                    ? view.allocationsOfJob(owner).stream()
                            .filter(row -> !row.isTerminal())
                            .toList()
                    : List.of(victim);
            Set<AllocationId> gone = new HashSet<>(); // look-up only
            plan.stops().forEach(stop -> gone.add(stop.id()));
            plan.evictions().forEach(eviction -> gone.add(eviction.id()));
            staying.forEach(row -> gone.remove(row.id()));
            Accounts accounts = census.accounts();
            if (staying.stream().anyMatch(member -> accounts.compete(job, member))
                    && (mayYieldTo(other -> accounts.compete(job, other)) || !accountsAllow(gone))) {
                return false;
            }
            // The last placement on each of its nodes may take other parts there, or else another node.
            Map<String, Allocation> lastOn = new LinkedHashMap<>();
            placed.stream()
                    .filter(row ->
                            staying.stream().anyMatch(member -> member.nodeId().equals(row.nodeId())))
                    .forEach(row -> lastOn.put(row.nodeId(), row));
            boolean fitsInPlace = lastOn.values().stream()
                    .allMatch(row -> fits(row, Objects.requireNonNull(view.node(row.nodeId())), gone));
            return fitsInPlace
                    || (lastOn.size() == 1 && canMove(lastOn.values().iterator().next(), gone));
        }

        /** Whether the plan only adds the missing members of a gang with a topology, which fit without any victim. */
        private boolean hasFreeDomain() {
            if (Topology.of(job).isNone() || !plan.stops().isEmpty() || mayYieldTo(other -> true)) {
                return false;
            }
            JobDemand demand = new JobDemand(view, job.key());
            Outlook besideMoves = new MoveClaims(view).restrict(Outlook.present(census), job.key());
            Outlook besideHolds = new RetryClaims(view).restrict(besideMoves, job.key(), view.logTimeMs());
            return demand.due(view.logTimeMs()).size() == placed.size()
                    && demand.unusedNode(besideHolds, view.logTimeMs()) != null;
        }

        /** A usage that is above a lowered bound may stay as high. */
        private boolean accountsAllow(Set<AllocationId> gone) {
            Accounts accounts = census.accounts();
            String namespace = job.key().namespace();
            List<Allocation> rows = new ArrayList<>(census.all());
            rows.removeIf(this::isComingFree);
            Tally before = accounts.usedBy(rows, namespace);
            rows.removeIf(row -> gone.contains(row.id()) && (row.held().limits().isEmpty() || !isOutOfReach(row)));
            rows.addAll(placed);
            Tally after = accounts.usedBy(rows, namespace);
            Tally kept = new RetryClaims(view).keptOf(accounts, job.key(), view.logTimeMs());
            return after.dimensions()
                    .allMatch(name -> after.get(name)
                            <= Math.max(accounts.bound(namespace, name) - kept.get(name), before.get(name)));
        }

        private boolean isComingFree(Allocation row) {
            return row.isTerminal() && !isOutOfReach(row);
        }

        /** Whether nobody can count on the report of its end. */
        private boolean isOutOfReach(Allocation row) {
            return row.status().overdue()
                    || Objects.requireNonNull(view.node(row.nodeId())).status() != NodeStatus.READY;
        }

        /** The queue may keep nodes and accounts for such waiting jobs, which the log does not show. */
        private boolean mayYieldTo(Predicate<Job> competes) {
            List<Evaluation> open = new ArrayList<>();
            view.forEachOpenEvaluation(open::add);
            return open.stream()
                    .filter(row -> row.status() == Evaluation.Status.BLOCKED
                            && !row.job().equals(job.key())
                            && row.priority() >= job.priority())
                    .map(row -> view.job(row.job()))
                    .anyMatch(other -> other == null || competes.test(other.spec()));
        }

        private boolean canMove(Allocation row, Set<AllocationId> gone) {
            TaskGroup group = job.group(row.slot().group()).orElseThrow();
            boolean isFree = !job.type().isOnEveryNode()
                    && !NodeUsage.wantsDistinctHosts(group)
                    && census.accounts().quotaOf(job.key().namespace()).isEmpty()
                    && !mayYieldTo(other -> true)
                    && usageWithout(row, Objects.requireNonNull(view.node(row.nodeId())), gone) != null;
            MoveClaims moves = new MoveClaims(view);
            RetryClaims retries = new RetryClaims(view);
            return isFree
                    && IntStream.range(0, view.nodeCount())
                            .mapToObj(view::nodeAt)
                            .anyMatch(node -> NodeUsage.acceptsWork(node)
                                    && NodeUsage.admits(node.node(), job, group)
                                    && !moves.mayKeepRoom(node.node().id(), job.key())
                                    && !retries.mayKeepRoom(node.node().id(), job.key(), view.logTimeMs())
                                    && isInDomainOf(row, node.node())
                                    && fits(row, node, gone));
        }

        private boolean isInDomainOf(Allocation row, Node node) {
            return !GangDomains.isRequired(job)
                    || GangDomains.valueOn(node, job).equals(GangDomains.valueOf(row, job, view));
        }

        private boolean fits(Allocation row, NodeRow node, Set<AllocationId> gone) {
            NodeUsage usage = usageWithout(row, node, gone);
            return usage != null
                    && usage.fittingCount(job.group(row.slot().group()).orElseThrow()) > 0;
        }

        /** What stays on the node and what the plan places there besides {@code row}; null if these conflict. */
        private @Nullable NodeUsage usageWithout(Allocation row, NodeRow node, Set<AllocationId> gone) {
            List<Allocation> there = new ArrayList<>(view.liveAllocationsOn(node.ordinal()));
            there.removeIf(other -> gone.contains(other.id()));
            placed.stream()
                    .filter(other -> !other.equals(row)
                            && other.nodeId().equals(node.node().id()))
                    .forEach(there::add);
            NodeUsage usage = new NodeUsage(node.node());
            boolean isValid = true;
            for (Allocation other : there) {
                usage.addAmounts(other);
                isValid &= usage.addPorts(other.held()) && usage.addCoresAndDevices(other.held());
            }
            return isValid && usage.free().stream().allMatch(amount -> amount >= 0) ? usage : null;
        }
    }
}
