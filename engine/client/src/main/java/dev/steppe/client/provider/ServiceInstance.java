package dev.steppe.client.provider;

import dev.steppe.jobspec.ConsulOptions;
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

    /** A check of the service, with the client's latest result. */
    public record CheckState(ResolvedCheck resolved, Health health, String output) {}

    /** The same without the results of its checks, which do not make another registration. */
    public ServiceInstance withoutResults() {
        List<CheckState> pending = checks.stream()
                .map(state -> new CheckState(state.resolved(), Health.PENDING, ""))
                .toList();
        return new ServiceInstance(id, name, task, address, port, tags, meta, pending, consul);
    }
}
