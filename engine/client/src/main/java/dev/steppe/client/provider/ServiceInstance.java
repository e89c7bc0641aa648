package dev.steppe.client.provider;

import dev.steppe.jobspec.ConsulOptions;
import dev.steppe.jobspec.GroupSettings.Check;
import java.util.List;
import java.util.SortedMap;

/**
 * One service of a running allocation, with all variables replaced.
 *
 * @param id unique in the region, and the same after a restart of the client
 * @param task empty for a service of the group
 * @param port 0 = none
 * @param tags the canary tags while the allocation is a canary; likewise {@code meta}
 */
public record ServiceInstance(
        String id,
        String name,
        String task,
        String address,
        int port,
        List<String> tags,
        SortedMap<String, String> meta,
        List<CheckState> checks,
        ConsulOptions consul) {
    /** The result of a check. */
    public enum Health {
        /** It has not run yet. */
        PENDING,
        PASSING,
        WARNING,
        CRITICAL
    }

    /**
     * A check of the service, with the target that it probes and the client's latest result.
     *
     * @param port 0 for a script
     */
    public record CheckState(Check check, String address, int port, Health health, String output) {}
}
