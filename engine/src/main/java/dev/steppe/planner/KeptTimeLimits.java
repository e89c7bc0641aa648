package dev.steppe.planner;

import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Blockage;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.Restriction.Claim;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.model.reason.ReleasedSpelling;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** How an evaluation records that {@link TimeExtensions} has held updates back. Stateless. */
public final class KeptTimeLimits {
    /** The key among the missing resources of a blockage. */
    private static final String KEY = ReleasedSpelling.MISSING.spell(ReasonCode.TIME_LIMIT_KEPT.reason());

    private KeptTimeLimits() {}

    /** Whether allocations of the job keep their time limit while this evaluation is blocked. */
    public static boolean isWaitOf(Evaluation blocked) {
        return blocked.blockage().missing().contains(KEY);
    }

    /** Whether the job waits for nothing else, and so has no place in the queue. */
    public static boolean isOnlyWaitOf(Evaluation blocked) {
        return isWaitOf(blocked) && blocked.failures().stream().allMatch(KeptTimeLimits::isOnlyReasonOf);
    }

    /** Whether the group lacks no allocation. */
    public static boolean isOnlyReasonOf(GroupFailure failure) {
        return failure.unplacedCount() == 0 && failure.restrictions().contains(Claim.TIME_LIMIT);
    }

    static Blockage noted(Blockage blockage) {
        List<String> missing = Stream.concat(blockage.missing().stream(), Stream.of(KEY))
                .sorted()
                .toList();
        return new Blockage(blockage.classes(), blockage.escaped(), missing, blockage.least());
    }

    /**
     * {@code failures} by group name, with the kept time limit as a reason of each group that has a {@code held}
     * allocation.
     */
    static List<GroupFailure> noted(List<GroupFailure> failures, List<AllocationId> held, StateView view) {
        SortedMap<String, GroupFailure> byGroup = new TreeMap<>();
        failures.forEach(failure -> byGroup.put(failure.group(), failure));
        held.stream()
                .map(id -> Objects.requireNonNull(view.cursorAt(id)).group())
                .distinct()
                .forEach(group -> byGroup.put(
                        group,
                        noted(byGroup.getOrDefault(
                                group, new GroupFailure(group, 0, 0, 0, 0, new TreeMap<>(), new TreeMap<>())))));
        return List.copyOf(byGroup.values());
    }

    private static GroupFailure noted(GroupFailure failure) {
        SortedMap<CodedReason, Integer> reasons = failure.exhaustedReasons();
        reasons.put(ReasonCode.TIME_LIMIT_KEPT.reason(), 0);
        return GroupFailure.of(
                failure.group(),
                failure.unplacedCount(),
                failure.nodesEvaluated(),
                failure.filteredReasons(),
                reasons,
                failure.detail());
    }
}
