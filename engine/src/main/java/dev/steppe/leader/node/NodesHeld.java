package dev.steppe.leader.node;

import jdk.jfr.Category;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;

/** Recorded and logged when a large part of a datacenter falls silent, whose nodes are then not replaced at once. */
@Name("dev.steppe.NodesHeld")
@Label("Nodes held")
@Description("A large part of a datacenter fell silent; its nodes are declared down later, a few at a time")
@Category("Steppe")
final class NodesHeld extends Event {
    @Label("Datacenter")
    String datacenter = "";

    @Label("Silent nodes")
    int silentCount;

    @Label("Nodes heard lately")
    int heardCount;

    static void note(ZoneSilence.Zone zone, HeartbeatConfig config) {
        NodesHeld event = new NodesHeld();
        event.datacenter = zone.name;
        event.silentCount = zone.lateCount;
        event.heardCount = zone.heardCount;
        event.commit();
        System.getLogger("dev.steppe")
                .log(
                        System.Logger.Level.WARNING,
                        "many nodes fell silent together, " + zone.lateCount + " of them in datacenter " + zone.name
                                + ", and are not replaced yet: those that stay silent go down within "
                                + config.holdMs() / 1_000 + " to " + config.holdMaxMs() / 1_000
                                + " s; check the network of the datacenter");
    }
}
