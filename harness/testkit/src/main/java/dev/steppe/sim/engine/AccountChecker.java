package dev.steppe.sim.engine;

import dev.steppe.keyvalue.Quota;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * Checks that no entry takes a quota (PL16) or a limit of the region (PL24) beyond its bound, and that the state has
 * the same sums as the rows (H5). A usage that was above a lowered bound may stay as high.
 */
final class AccountChecker {
    private final Findings findings;
    /** The greatest amount that each limit has had. Look-up only. */
    private final Map<String, Long> amountsMax = new HashMap<>();

    AccountChecker(Findings findings) {
        this.findings = findings;
    }

    void check(AppliedEntry entry) {
        StateView view = entry.after();
        for (String quota : Quota.TABLE.keys(view)) {
            if (!isUntouched(entry, quota)) {
                checkQuota(entry, quota);
            }
        }
        for (String key : view.journal().keys()) {
            String name = RegionLimits.TABLE.keyOf(key);
            if (name != null) {
                amountsMax.merge(name, RegionLimits.TABLE.valueOr(view, name, 0L), Math::max);
                findings.metIf(view.limitUsage().get(name) > 0, EngineMark.LIMIT_CHANGED_IN_USE);
            }
        }
        if (view.journal().allocationRows().stream()
                .anyMatch(row -> !row.held().limits().isEmpty())) {
            checkLimits(entry);
        }
    }

    /** Whether the result is that of the entry before. {@link ReadsChecker} holds the journal to be complete. */
    private static boolean isUntouched(AppliedEntry entry, String quota) {
        StateView view = entry.after();
        for (Allocation row : view.journal().allocationRows()) {
            Allocation old = entry.before().allocation(row.id());
            if ((old == null || old.isTerminal() != row.isTerminal())
                    && isUnder(quota, row.slot().job().namespace(), view)) {
                return false;
            }
        }
        return view.journal().keys().stream().noneMatch(Quota::isStoredUnder)
                && view.quotaUsage(quota).equals(entry.before().quotaUsage(quota));
    }

    private static boolean isUnder(String quota, String namespace, StateView view) {
        return Quota.ASSIGNMENTS.valueOr(view, namespace, "").equals(quota);
    }

    private void checkQuota(AppliedEntry entry, String quota) {
        StateView view = entry.after();
        List<String> namespaces = Quota.ASSIGNMENTS.keys(view).stream()
                .filter(namespace -> isUnder(quota, namespace, view))
                .toList();
        Tally used = liveIn(namespaces, view);
        boolean isWithin = Accounts.boundsOf(view, quota).entrySet().stream()
                .filter(bound -> used.get(bound.getKey()) > bound.getValue())
                .map(Map.Entry::getKey)
                .allMatch(name ->
                        used.get(name) <= liveIn(namespaces, entry.before()).get(name));
        findings.check(isWithin, "PL16", "the quota " + quota + " is exceeded by", used);
        boolean isCounted = view.quotaUsage(quota).cpuMhz() == used.get(Tally.CPU)
                && view.quotaUsage(quota).memoryMb() == used.get(Tally.MEMORY);
        findings.check(isCounted, "H5", "the state has another usage of the quota " + quota + " than", used);
    }

    private static Tally liveIn(List<String> namespaces, StateView view) {
        Tally used = new Tally();
        for (int ordinal = 0; ordinal < view.nodeCount(); ordinal++) {
            for (AllocationCursor row = view.liveCursorOn(ordinal); row.next(); ) {
                if (namespaces.contains(row.job().namespace())) {
                    used.addOfNode(row.resources(), row.held());
                }
            }
        }
        return used;
    }

    private void checkLimits(AppliedEntry entry) {
        StateView view = entry.after();
        Tally all = limitsIn(view, row -> true);
        // A successor inherits its part, and a job that may preempt takes over what is shutting down.
        boolean takesOver = false;
        for (Allocation row : view.journal().allocationRows()) {
            Allocation old = entry.before().allocation(row.id());
            takesOver |= old == null && mayTakeOver(row, entry.before());
            if (old != null && isRunning(row) && old.status().client() == ClientStatus.PENDING) {
                checkStarted(view, row);
            }
        }
        Predicate<Allocation> isOwner =
                takesOver ? row -> false : row -> row.history().next() == null;
        Tally owned = limitsIn(view, isOwner);
        for (String name : RegionLimits.TABLE.keys(view)) {
            String dimension = Tally.limit(name);
            boolean isCounted = all.get(dimension) == view.limitUsage().get(name);
            findings.check(isCounted, "H5", "the state has another usage of the limit " + name + " than", all);
            long bound = RegionLimits.TABLE.valueOr(view, name, 0L);
            boolean isWithin = owned.get(dimension) <= bound
                    || owned.get(dimension) <= limitsIn(entry.before(), isOwner).get(dimension);
            findings.check(isWithin, "PL24", "the limit " + name + " of " + bound + " is passed by", owned);
            findings.metIf(owned.get(dimension) == bound, EngineMark.LIMIT_REACHED);
        }
    }

    private static boolean mayTakeOver(Allocation placed, StateView before) {
        JobVersion job = before.job(placed.slot().job());
        return job != null
                && !placed.held().limits().isEmpty()
                && before.config().preemption().isAllowedFor(job.spec().type());
    }

    /** Work on a node that was out of reach since the placement is not awaited. */
    private void checkStarted(StateView view, Allocation started) {
        if (started.held().limits().isEmpty()) {
            return;
        }
        Tally running = new Tally();
        for (Allocation row : new Census(view).all()) {
            NodeRow node = Objects.requireNonNull(view.node(row.nodeId()));
            if (isRunning(row) && node.status() == NodeStatus.READY && node.modifyIndex() < started.createIndex()) {
                running.addLimits(row.held());
            }
        }
        for (String name : started.held().limits().toMap().keySet()) {
            boolean isWithin = running.get(Tally.limit(name)) <= amountsMax.getOrDefault(name, 0L);
            findings.check(isWithin, "PL24", "starts before the limit " + name + " has room for", started);
        }
    }

    private static boolean isRunning(Allocation row) {
        return row.status().client() == ClientStatus.RUNNING;
    }

    /** Of the live allocations, and of those that are shutting down and counted. */
    private static Tally limitsIn(StateView view, Predicate<Allocation> isCounted) {
        Tally used = new Tally();
        for (int ordinal = 0; ordinal < view.nodeCount(); ordinal++) {
            for (AllocationCursor row = view.liveCursorOn(ordinal); row.next(); ) {
                used.addLimits(row.held());
            }
            view.shuttingDownOn(ordinal).stream().filter(isCounted).forEach(row -> used.addLimits(row.held()));
        }
        return used;
    }
}
