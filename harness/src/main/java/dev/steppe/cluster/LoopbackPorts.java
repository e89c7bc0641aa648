package dev.steppe.cluster;

import dev.steppe.base.OperatingFault;
import dev.steppe.transport.tcp.PortReservations;
import java.util.ArrayList;
import java.util.List;

/** Loopback addresses for the servers of one machine, from {@link PortReservations}. */
public final class LoopbackPorts {
    /** The address that the ports belong to. */
    public static final String HOST = "127.0.0.1";

    private LoopbackPorts() {}

    /** {@code count} different ports. The port after each is reserved too: a server takes requests there. */
    public static List<Integer> draw(int count) throws OperatingFault {
        List<Integer> ports = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            ports.add(PortReservations.reserve(2));
        }
        return List.copyOf(ports);
    }
}
