package dev.steppe.planner;

import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What a {@link PlanDraft} notes about a group that lacked a node. */
final class GroupTally {
    /** The versions that found no node. Never iterated. */
    final Set<Long> failedVersions = new HashSet<>();

    int unplacedCount;

    /** The number of allocations that had a node, but were dropped because the all-at-once plan is incomplete. */
    int droppedCount;

    /** The number of allocations that were known to find no node before any was tried. */
    int expectedCount;

    /** The group's first failure; null until an allocation has found no node. */
    @Nullable
    Failure failure;

    /** Why the accounts first refused an allocation; null if they have not. */
    AccountBudget.@Nullable Shortage shortage;

    /**
     * The terms and the nodes when the first allocation of the group found no node.
     *
     * @param verdicts null if the nodes were only counted
     */
    record Failure(
            GroupContext terms,
            Supplier<FleetCounts> counts,
            @Nullable FleetVerdicts verdicts) {}

    /** The group's failure report; null if every allocation has a node. */
    @Nullable
    GroupFailure report() {
        return failure == null
                ? null
                : failure.counts().get().failure(Math.max(unplacedCount, expectedCount), reasons());
    }

    private List<CodedReason> reasons() {
        List<CodedReason> reasons = new ArrayList<>();
        if (shortage != null) {
            if (shortage.quota() != null) {
                reasons.add(shortage.quota());
            }
            shortage.limits().forEach(name -> reasons.add(ReasonCode.LIMIT.with(name)));
            if (shortage.isClaimed()) {
                reasons.add(ReasonCode.ACCOUNT_CLAIMED.reason());
            }
        }
        return reasons;
    }

    /** Whether the quota or a limit was in the way, which no other node would change. */
    boolean lacksBudget() {
        return shortage != null;
    }
}
