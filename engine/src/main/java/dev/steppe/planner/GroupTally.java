package dev.steppe.planner;

import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.QuotaShortage;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a {@link PlanDraft} notes about a group that lacked a node. */
final class GroupTally {
    /** The versions that found no node. Never iterated. */
    final Set<Long> failedVersions = new HashSet<>();

    int unplacedCount;

    /** Had a node, but the plan is all-at-once and incomplete. */
    int droppedCount;

    /** Known to find no node before any was tried. */
    int expectedCount;

    /** Null until an allocation has found no node. */
    @Nullable
    Failure failure;

    /** The first limit of the quota that was in the way; null if none. */
    @Nullable
    QuotaShortage quotaShortage;

    /** The same for a limit of the region. */
    @Nullable
    String limitShortage;

    /** The terms and the verdicts of all nodes when the first allocation of the group found no node. */
    record Failure(GroupContext terms, FleetVerdicts verdicts) {}

    /** Null if every allocation has a node. */
    @Nullable
    GroupFailure report() {
        return failure == null
                ? null
                : failure.verdicts()
                        .failure(
                                Math.max(unplacedCount, expectedCount),
                                Stream.of(quotaShortage == null ? null : quotaShortage.reason(), limitShortage)
                                        .filter(Objects::nonNull)
                                        .toList());
    }

    /** Whether the quota or a limit was in the way, which no other node would change. */
    boolean lacksBudget() {
        return quotaShortage != null || limitShortage != null;
    }
}
