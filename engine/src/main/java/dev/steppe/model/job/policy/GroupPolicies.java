package dev.steppe.model.job.policy;

import dev.steppe.base.Required;
import org.jspecify.annotations.Nullable;

/**
 * How a group's allocations are handled after a failure, a drain or a disconnect. A change never replaces allocations.
 *
 * @param reschedule after a failure
 * @param migrate when a node is drained
 * @param disconnect when a node is disconnected
 * @param maxRunDurationMs the client stops an allocation after this long; 0 = never; batch and sysbatch only
 * @param scaling bounds of the count; null = unbounded
 */
public record GroupPolicies(
        Reschedule reschedule,
        Migrate migrate,
        Disconnect disconnect,
        long maxRunDurationMs,
        @Nullable Scaling scaling) {
    /** Refuses null. */
    public GroupPolicies {
        Required.value("GroupPolicies.reschedule", reschedule);
        Required.value("GroupPolicies.migrate", migrate);
        Required.value("GroupPolicies.disconnect", disconnect);
    }

    /** Defaults of a service. */
    public static final GroupPolicies OF_SERVICE =
            new GroupPolicies(Reschedule.OF_SERVICE, Migrate.DEFAULT, Disconnect.DEFAULT, 0, null);

    /** A copy with another reschedule policy. */
    public GroupPolicies withReschedule(Reschedule newReschedule) {
        return new GroupPolicies(newReschedule, migrate, disconnect, maxRunDurationMs, scaling);
    }

    /** A copy with another disconnect policy. */
    public GroupPolicies withDisconnect(Disconnect newDisconnect) {
        return new GroupPolicies(reschedule, migrate, newDisconnect, maxRunDurationMs, scaling);
    }
}
