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
}
