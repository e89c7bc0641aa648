package dev.steppe.feasible;

import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;

/**
 * The node classes recorded with a blocked evaluation: for each computed class, whether its nodes are feasible for the
 * unplaced groups ({@code engine/docs/jobs/queue.md#blocked-evaluations}). A class is eligible if it is feasible for
 * some group, and ineligible if the job's own constraints exclude it. Constraints on properties that differ within a
 * class do not decide about classes.
 */
public final class ClassVerdicts {
    private final SortedMap<String, Boolean> ofJob = new TreeMap<>();
    private final SortedMap<String, Boolean> ofGroups = new TreeMap<>();

    private ClassVerdicts() {}

    /**
     * The verdicts for the groups of one job that were to be placed (at least one), over all ready candidates.
     *
     * @param className name of a class by its number
     */
    public static SortedMap<String, Boolean> of(List<GroupFeasibility> groups, IntFunction<String> className) {
        ClassVerdicts verdicts = new ClassVerdicts();
        for (GroupFeasibility group : groups) {
            FleetFeasibility fleet = group.survey();
            add(fleet.seenByJob(), fleet.metForJob(), className, verdicts.ofJob);
            add(fleet.seenByGroup(), fleet.metForGroup(), className, verdicts.ofGroups);
        }
        return verdicts.merged();
    }

    private static void add(BitSet seen, BitSet met, IntFunction<String> className, SortedMap<String, Boolean> into) {
        for (int index = seen.nextSetBit(0); index >= 0; index = seen.nextSetBit(index + 1)) {
            into.merge(className.apply(index), met.get(index), Boolean::logicalOr);
        }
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
