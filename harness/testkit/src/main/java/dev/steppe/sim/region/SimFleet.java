package dev.steppe.sim.region;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.model.node.Node;
import java.util.List;
import java.util.SortedSet;

/** The nodes of all regions, and how their tasks behave. */
interface SimFleet {
    /** The nodes of a region, as their operator declares them. */
    List<Node> nodes(String region);

    /** The names under which every node has the fake driver. */
    SortedSet<String> driverNames();

    /** The shortest interval between the heartbeats of a node. */
    long heartbeatMs();

    /** What becomes of a run that starts now; throws if it cannot start. {@code release} may be empty. */
    SimTask.Fate fate(SimRegion region, String release) throws DriverFault;

    /** Whether a task of {@code release} was started in the region, and no such task can work there. */
    default boolean isBroken(SimRegion region, String release) {
        return false;
    }

    /** From now on the checks of {@code release} fail in the region, if the fleet leaves that to operators. */
    default void breakRelease(SimRegion region, String release) {}

    /** The checks of all tasks that start in the region before {@code untilMs} fail, likewise. */
    default void breakStarts(SimRegion region, long untilMs) {}
}
