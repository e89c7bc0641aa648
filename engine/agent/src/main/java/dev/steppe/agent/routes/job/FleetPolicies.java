package dev.steppe.agent.routes.job;

import dev.steppe.client.DriverPolicies;
import dev.steppe.model.node.Node;
import dev.steppe.state.StateView;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * What the nodes of each region allow, which every submitted job is checked against. Some node of a large fleet changes
 * all the time, and only warnings depend on the result, so such a fleet is read once a second at most. Any thread.
 */
final class FleetPolicies {
    static final int SMALL_FLEET_MAX = 256;
    static final long LARGE_FLEET_PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    private final Map<String, Reading> byRegion = new ConcurrentHashMap<>(); // look-up only

    private record Reading(long nodeHash, long atNs, DriverPolicies policies) {}

    /** The same instance while the policies are equal, since checks are cached by it. */
    DriverPolicies of(String region, StateView view, long nowNs) {
        Reading known = byRegion.get(region);
        if (known != null
                && (known.nodeHash == view.nodeHash()
                        || (view.nodeCount() > SMALL_FLEET_MAX && nowNs - known.atNs < LARGE_FLEET_PAUSE_NS))) {
            return known.policies;
        }
        DriverPolicies read = read(view);
        DriverPolicies policies = known != null && known.policies.isLike(read) ? known.policies : read;
        byRegion.put(region, new Reading(view.nodeHash(), nowNs, policies));
        return policies;
    }

    private static DriverPolicies read(StateView view) {
        DriverPolicies.Builder policies = new DriverPolicies.Builder();
        for (int ordinal = 0; ordinal < view.nodeCount(); ordinal++) {
            Node node = view.nodeAt(ordinal).node();
            if (node.equipment().drivers().isEmpty()) {
                return DriverPolicies.UNKNOWN; // A simulated node takes every task.
            }
            policies.add(node);
        }
        return policies.build();
    }
}
