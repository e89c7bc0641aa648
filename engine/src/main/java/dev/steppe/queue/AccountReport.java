package dev.steppe.queue;

import dev.steppe.capacity.GroupAmounts;
import dev.steppe.capacity.GroupUsage;
import dev.steppe.claim.Claims;
import dev.steppe.claim.QuotaClaim;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Usage;
import dev.steppe.model.quota.QuotaBudget;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.queue.QueueEntry.WaitingGroup;
import dev.steppe.queue.WaitKind.Wait;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What quotas and limits mean for waiting jobs in one view. A blocked evaluation does not show that: a job is planned
 * again only when both its accounts and a node have room. Used by one thread.
 */
final class AccountReport {
    private final StateView view;
    private final @Nullable Claims claims;
    private final long nowMs;
    private final Map<AccountId, QuotaBudget> budgets = new HashMap<>(); // look-up only
    private final Map<AccountId, Usage> admitted = new HashMap<>(); // look-up only

    /** {@code claims}: null on a server that does not lead. {@code nowMs} is the present log time. */
    AccountReport(StateView view, @Nullable Claims claims, long nowMs) {
        this.view = view;
        this.claims = claims;
        this.nowMs = nowMs;
    }

    boolean knowsClaims() {
        return claims != null;
    }

    /** The accounts in which live allocations leave too little for a waiting group of the job. */
    Collection<Wait> usedUp(QueueEntry entry, Evaluation blocked) {
        return shortages(entry, entry.groups(), blocked, this::budgetOf).values();
    }

    /** The accounts in which live allocations and the known claims of the jobs ahead leave too little for the job. */
    Collection<Wait> usedUpOrClaimed(QueueEntry entry, Evaluation blocked) {
        return shortages(entry, entry.groups(), blocked, account -> budgetBehindClaims(account, entry))
                .values();
    }

    /**
     * The accounts of {@link #usedUpOrClaimed} that hold up one group. All groups of a gang wait for the same accounts.
     */
    Collection<Wait> inTheWayOf(String group, QueueEntry entry, Evaluation blocked) {
        List<WaitingGroup> groups = entry.groups().stream()
                .filter(waiting ->
                        entry.job.allAtOnce() || waiting.group().name().equals(group))
                .toList();
        return shortages(entry, groups, blocked, account -> budgetBehindClaims(account, entry))
                .values();
    }

    private Map<AccountId, Wait> shortages(
            QueueEntry entry,
            List<WaitingGroup> groups,
            Evaluation blocked,
            Function<AccountId, QuotaBudget> budgetOf) {
        Map<AccountId, Wait> reasons = new LinkedHashMap<>();
        Map<AccountId, Usage> totals = new HashMap<>(); // look-up only
        for (WaitingGroup waiting : groups) {
            partsOf(entry.job, waiting.group(), null, view).forEach((account, each) -> {
                Usage need =
                        entry.job.allAtOnce() ? totals.merge(account, each.times(waiting.count()), Usage::plus) : each;
                CodedReason shortage = mayReplace(account, entry.job, blocked)
                        ? recordedShortage(blocked)
                        : budgetOf.apply(account).shortage(need);
                // Only a planner knows the speed of cores, and the models of devices.
                if (shortage == null
                        && !entry.job.allAtOnce()
                        && (each.coreCount() > 0 || !each.devices().isEmpty())) {
                    shortage = recordedShortage(blocked);
                }
                if (shortage != null && (entry.job.allAtOnce() || !reasons.containsKey(account))) {
                    reasons.put(
                            account,
                            account.isLimit()
                                    ? WaitKind.LIMIT.of(RegionLimits.reasonOf(account.name()))
                                    : WaitKind.QUOTA.of(shortage.text()));
                }
            });
        }
        return reasons;
    }

    /**
     * Returns the waiting allocations of the job for which its accounts have room, beside the allocations that earlier
     * calls have admitted. More nodes would help only the admitted allocations.
     */
    List<WaitingGroup> admit(QueueEntry entry, Evaluation blocked) {
        List<WaitingGroup> fitting = new ArrayList<>(1);
        Map<AccountId, Usage> taken = new LinkedHashMap<>();
        for (WaitingGroup waiting : entry.groups()) {
            Map<AccountId, Usage> parts = new LinkedHashMap<>(partsOf(entry.job, waiting.group(), null, view));
            int count = waiting.count();
            for (Map.Entry<AccountId, Usage> part : List.copyOf(parts.entrySet())) {
                AccountId account = part.getKey();
                if (mayReplace(account, entry.job, blocked)) {
                    count = recordedShortage(blocked) == null ? count : 0;
                    parts.remove(account);
                } else {
                    Usage before =
                            admitted.getOrDefault(account, Usage.NONE).plus(taken.getOrDefault(account, Usage.NONE));
                    count = budgetOf(account).after(before).fittingCount(part.getValue(), count);
                    count = budgetBehindClaims(account, entry).fittingCount(part.getValue(), count);
                }
            }
            if (entry.job.allAtOnce() && count < waiting.count()) {
                return List.of();
            }
            if (count > 0) {
                WaitingGroup allowed = new WaitingGroup(waiting.group(), count);
                parts.forEach((account, each) -> taken.merge(account, each.times(allowed.count()), Usage::plus));
                fitting.add(allowed);
            }
        }
        taken.forEach((account, sum) -> admitted.merge(account, sum, Usage::plus));
        return Collections.unmodifiableList(fitting);
    }

    /** What one allocation of the group takes from each of its accounts on {@code node}; null = the least on any. */
    static Map<AccountId, Usage> partsOf(Job job, TaskGroup group, @Nullable Node node, StateView view) {
        NamedAmounts limits = GroupAmounts.ofLimits(group, view.level());
        List<AccountId> accounts = AccountId.of(job.key().namespace(), limits, view);
        if (accounts.isEmpty()) {
            return Map.of();
        }
        GroupUsage each = GroupUsage.of(group, view.config().in(view.pool(job.nodePool())), view.level());
        Usage usage = node == null ? each.least() : each.on(node);
        Map<AccountId, Usage> parts = new LinkedHashMap<>();
        accounts.forEach(account -> parts.put(account, account.partOf(usage, limits)));
        return Collections.unmodifiableMap(parts);
    }

    /** Only a planner knows how much of a quota an update gets back from the allocations that it replaces. */
    private boolean mayReplace(AccountId account, Job job, Evaluation blocked) {
        return !account.isLimit()
                && (job.allAtOnce() || blocked.blockage().least().equals(Resources.NONE))
                && view.cursorOfJob(job.key()).hasLive(row -> true);
    }

    private QuotaBudget budgetOf(AccountId account) {
        return budgets.computeIfAbsent(
                account, _ -> new QuotaBudget(account.name(), account.limitIn(view), account.usageIn(view)));
    }

    private QuotaBudget budgetBehindClaims(AccountId account, QueueEntry entry) {
        if (claims == null) {
            return budgetOf(account);
        }
        Usage claimed = claims.metBy(entry.job.type())
                .onQuota(account.claimName(), entry.key(), entry.positionAt(nowMs), QuotaClaim.runMsOf(entry.job));
        return budgetOf(account).after(account.partOf(claimed, claimed.amounts()));
    }

    private static @Nullable CodedReason recordedShortage(Evaluation blocked) {
        return blocked.failures().stream()
                .flatMap(failure -> failure.exhaustedReasons().keySet().stream())
                .filter(reason -> reason.code() == ReasonCode.QUOTA)
                .findFirst()
                .orElse(null);
    }
}
