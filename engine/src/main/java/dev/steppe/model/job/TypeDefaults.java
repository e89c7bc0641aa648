package dev.steppe.model.job;

import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.job.policy.Update;
import java.util.ArrayList;
import java.util.List;

/**
 * Fills in the policies that a group leaves out with the defaults of its job's type
 * ({@code engine/docs/jobs/jobs.md#job-types}), whether the type or the groups are set first. Explicit policies stay,
 * even if they equal a default; so the defaults here are distinct objects, recognized by identity. Policies that were
 * stored and read again count as explicit.
 */
final class TypeDefaults {
    /** Marks an update policy that was left out. */
    static final Update UPDATE = copy(Update.DEFAULT);

    private static final Update NO_UPDATE = copy(Update.NONE);
    private static final Reschedule OF_SERVICE = copy(Reschedule.OF_SERVICE);
    private static final Reschedule OF_BATCH = copy(Reschedule.OF_BATCH);
    private static final Reschedule NEVER = copy(Reschedule.NEVER);

    /** Marks the other policies as left out. */
    static final GroupPolicies POLICIES = GroupPolicies.OF_SERVICE.withReschedule(OF_SERVICE);

    private TypeDefaults() {}

    private static Update copy(Update update) {
        return update.withCanary(update.canary(), update.autoPromote());
    }

    private static Reschedule copy(Reschedule reschedule) {
        return new Reschedule(
                reschedule.attempts(),
                reschedule.intervalMs(),
                reschedule.delayMs(),
                reschedule.growth(),
                reschedule.maxDelayMs(),
                reschedule.unlimited());
    }

    /** An immutable copy of {@code groups} with the defaults of this type. */
    @SuppressWarnings("ReferenceEquality") // Returns the same object if nothing changes.
    static List<TaskGroup> of(JobType type, List<TaskGroup> groups) {
        List<TaskGroup> changed = null;
        for (int i = 0; i < groups.size(); i++) {
            TaskGroup before = groups.get(i);
            TaskGroup after = of(type, before);
            if (after != before) {
                changed = changed == null ? new ArrayList<>(groups) : changed;
                changed.set(i, after);
            }
        }
        return List.copyOf(changed == null ? groups : changed);
    }

    @SuppressWarnings("ReferenceEquality") // The defaults are recognized by identity.
    private static TaskGroup of(JobType type, TaskGroup group) {
        Update update = group.update();
        if (update == UPDATE || update == NO_UPDATE) {
            update = type.runsToCompletion() ? NO_UPDATE : UPDATE;
        }
        Reschedule reschedule = group.policies().reschedule();
        if (reschedule == OF_SERVICE || reschedule == OF_BATCH || reschedule == NEVER) {
            reschedule = type == JobType.SERVICE ? OF_SERVICE : type == JobType.BATCH ? OF_BATCH : NEVER;
        }
        return update == group.update() && reschedule == group.policies().reschedule()
                ? group
                : group.withUpdate(update)
                        .with(group.preferences(), group.policies().withReschedule(reschedule), group.needs());
    }
}
