package dev.steppe.feasible;

import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;

/**
 * The node classes recorded with a blocked evaluation: for each computed class, whether its nodes are feasible for the
 * unplaced groups ({@code engine/docs/internals/queue.md#blocked-evaluations}). A class is eligible if it is feasible
 * for some group, and ineligible if the job's own constraints exclude it. Constraints on properties that differ within
 * a class do not decide about classes.
 *
 * <p>The verdicts are only shown. A fleet may have as many classes as nodes, so only the oldest {@link #CLASSES_MAX}
 * are recorded.
 */
public final class ClassVerdicts {
    /** The most classes that one evaluation records. */
    static final int CLASSES_MAX = 16;

    private final SortedMap<String, Boolean> ofJob = new TreeMap<>();
    private final SortedMap<String, Boolean> ofGroups = new TreeMap<>();

    private ClassVerdicts() {}

    /**
     * The verdicts for the groups of one job that were to be placed (at least one), over all ready candidates.
     *
     * @param className name of a class by its number
     */
    public static SortedMap<String, Boolean> of(List<GroupFeasibility> groups, IntFunction<String> className) {
        BitSet seen = new BitSet();
        for (GroupFeasibility group : groups) {
            seen.or(group.survey().seenByJob());
            seen.or(group.survey().seenByGroup());
        }
        int[] listed = new int[Math.min(seen.cardinality(), CLASSES_MAX)];
        for (int i = 0; i < listed.length; i++) {
            listed[i] = seen.nextSetBit(i == 0 ? 0 : listed[i - 1] + 1);
        }
        ClassVerdicts verdicts = new ClassVerdicts();
        for (GroupFeasibility group : groups) {
            FleetFeasibility fleet = group.survey();
            for (int number : listed) {
                if (fleet.seenByJob().get(number)) {
                    verdicts.ofJob.merge(
                            className.apply(number), fleet.metForJob().get(number), Boolean::logicalOr);
                }
                if (fleet.seenByGroup().get(number)) {
                    verdicts.ofGroups.merge(
                            className.apply(number), fleet.metForGroup().get(number), Boolean::logicalOr);
                }
            }
        }
        return verdicts.merged();
    }

    private SortedMap<String, Boolean> merged() {
        SortedMap<String, Boolean> all = new TreeMap<>(ofGroups);
        ofJob.forEach((name, isEligible) -> {
            if (isEligible) {
                all.putIfAbsent(name, true);
            } else {
                all.put(name, false);
            }
        });
        return all;
    }
}
