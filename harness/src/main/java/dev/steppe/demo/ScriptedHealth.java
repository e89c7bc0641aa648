package dev.steppe.demo;

import dev.steppe.client.link.GatewayClient;
import dev.steppe.cluster.SimulatedFleet;
import dev.steppe.cluster.SimulatedFleet.Behaviour;
import dev.steppe.gateway.GatewayMessage.Assignment;
import dev.steppe.model.node.Node;
import dev.steppe.server.ServerWorld;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;

/** What the simulated nodes of one region report about health, which a script changes while they run. Any thread. */
final class ScriptedHealth {
    private static final SimulatedFleet.Pace PACE = new SimulatedFleet.Pace(20, 2_000);

    private final SimulatedFleet fleet;
    private final LongFunction<String> releases;
    private final Set<String> broken = ConcurrentHashMap.newKeySet();
    private volatile boolean isMute;

    /** @param releases name of the release that a version has; empty if the version is not known yet */
    ScriptedHealth(
            GatewayClient client, String region, List<Node> nodes, ServerWorld world, LongFunction<String> releases) {
        this.releases = releases;
        fleet = new SimulatedFleet(client, region, nodes, PACE, world, this::behaviourOf);
    }

    /** To be run on the thread of its {@link GatewayClient}. */
    SimulatedFleet fleet() {
        return fleet;
    }

    boolean isRegistered() {
        return fleet.isRegistered();
    }

    /** From now on {@code release} is unhealthy. */
    void breakRelease(String release) {
        broken.add(release);
        fleet.reconsider();
    }

    /** From now on every release is healthy. */
    void mend() {
        broken.clear();
        fleet.reconsider();
    }

    /** From now on no change of health is reported, or changes are reported again. */
    void mute(boolean newMute) {
        isMute = newMute;
        fleet.reconsider();
    }

    private Behaviour behaviourOf(Assignment assignment) {
        String release = releases.apply(assignment.specVersion());
        if (release.isEmpty()) {
            fleet.reconsider(); // The script's view of the region is a moment behind the leader's.
        }
        if (isMute || release.isEmpty()) {
            return Behaviour.RUNS_UNCHECKED;
        }
        return broken.contains(release) ? Behaviour.IS_UNHEALTHY : Behaviour.RUNS;
    }
}
