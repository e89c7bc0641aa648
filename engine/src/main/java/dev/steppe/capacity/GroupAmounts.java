package dev.steppe.capacity;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Held;
import java.util.function.Function;

/**
 * The named amounts that a new allocation of a group gets at a level of the region
 * ({@link ApplyRule#AMOUNTS_FOLLOW_PHASES}). An allocation keeps the amounts that it was placed with. Stateless.
 */
public final class GroupAmounts {
    private GroupAmounts() {}

    /** The named amounts that the allocation gets of its node. */
    public static NamedAmounts ofNode(TaskGroup group, int level) {
        return ApplyRule.AMOUNTS_FOLLOW_PHASES.holdsAt(level) ? group.amounts() : sum(group, Task::amounts);
    }

    /** The amounts that the allocation gets of the region's limits. */
    public static NamedAmounts ofLimits(TaskGroup group, int level) {
        return ApplyRule.AMOUNTS_FOLLOW_PHASES.holdsAt(level) ? group.limits() : sum(group, Task::limits);
    }

    /** Whether {@code held} has exactly these amounts and limits; {@code followPhases}: whether the rule holds. */
    public static boolean areHeld(Held held, TaskGroup group, boolean followPhases) {
        return held.amounts().equals(followPhases ? group.amounts() : sum(group, Task::amounts))
                && held.limits().equals(followPhases ? group.limits() : sum(group, Task::limits));
    }

    private static NamedAmounts sum(TaskGroup group, Function<Task, NamedAmounts> ofTask) {
        NamedAmounts sum = NamedAmounts.NONE;
        for (int i = 0; i < group.tasks().size(); i++) {
            sum = sum.plus(ofTask.apply(group.tasks().get(i)));
        }
        return sum;
    }
}
