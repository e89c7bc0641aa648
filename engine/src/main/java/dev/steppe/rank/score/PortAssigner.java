package dev.steppe.rank.score;

import dev.steppe.capacity.Occupancy;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Held;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Assigns host ports of one node to one allocation; see {@code engine/docs/reference/feasibility.md#ports}. A static
 * port gets the first address of its alias where it is free; a dynamic port gets the first free number from a start
 * given by the seed, wrapping around the inclusive range, so that a single free port is found.
 */
final class PortAssigner {
    private static final int SAME_AS_HOST = -1;

    private final Node node;
    private final IntPredicate mayBeHeld;
    private final Supplier<Occupancy> occupancy;
    private final NodeReader reader;
    private @Nullable Occupancy taken; // created at the first port that may be in use

    /** The arguments are those of {@link GroupRequest#on(Node, IntPredicate, Supplier, int)}. */
    PortAssigner(Node node, IntPredicate mayBeHeld, Supplier<Occupancy> occupancy, NodeReader reader) {
        this.node = node;
        this.mayBeHeld = mayBeHeld;
        this.occupancy = occupancy;
        this.reader = reader;
    }

    /** Assigns a port for each request and adds it to {@code into}; returns what is missing, or null. */
    @Nullable
    CodedReason pick(List<NetworkAsk.Port> requests, int seed, List<Held.Port> into) {
        for (NetworkAsk.Port request : requests) {
            if (request.staticPort() < 0 || request.staticPort() > Occupancy.PORT_MAX) {
                return ReasonCode.PORT_INVALID.with(request.label(), request.staticPort());
            }
            List<String> addresses = HostAddresses.of(request, node, reader);
            if (addresses.isEmpty()) {
                return ReasonCode.ADDRESS_MISSING.with(HostAddresses.alias(request, node, reader));
            }
            Held.Port port = request.isStatic()
                    ? staticPort(request, addresses, into)
                    : dynamicPort(request, addresses, seed, into);
            if (port == null) {
                return request.isStatic()
                        ? ReasonCode.PORT_TAKEN.with(request.label(), request.staticPort())
                        : ReasonCode.DYNAMIC_PORTS_USED_UP.reason();
            }
            into.add(port);
        }
        return null;
    }

    private Held.@Nullable Port staticPort(NetworkAsk.Port request, List<String> addresses, List<Held.Port> own) {
        int number = request.staticPort();
        for (String address : addresses) {
            if (request.ignoreCollision()
                    || (!has(own, number, address)
                            && (isUnused(number) || taken().isPortFree(address, number, false)))) {
                return held(request, number, address);
            }
        }
        return null;
    }

    private Held.@Nullable Port dynamicPort(
            NetworkAsk.Port request, List<String> addresses, int seed, List<Held.Port> own) {
        Equipment.Ports ports = node.equipment().ports();
        int first = Math.max(1, ports.dynamicMin());
        int last = Math.min(Occupancy.PORT_MAX, ports.dynamicMax());
        if (last < first) {
            return null;
        }
        int start = first + Math.floorMod(seed, last - first + 1);
        for (String address : addresses) {
            int number = freePort(address, start, last, own);
            number = number == Occupancy.NO_PORT ? freePort(address, first, start - 1, own) : number;
            if (number != Occupancy.NO_PORT) {
                return held(request, number, address);
            }
        }
        return null;
    }

    /** The first free port that this allocation has on no address. */
    private int freePort(String address, int first, int last, List<Held.Port> own) {
        int number = first;
        while (has(own, number, null)) {
            number++;
        }
        if (number <= last && isUnused(number)) {
            return number;
        }
        number = taken().freePort(address, number, last);
        while (number != Occupancy.NO_PORT && has(own, number, null)) {
            number = taken().freePort(address, number + 1, last);
        }
        return number;
    }

    /** Whether the port is certainly free on every address. */
    private boolean isUnused(int number) {
        return taken == null && !mayBeHeld.test(number) && Occupancy.isAssignable(node, number);
    }

    private Occupancy taken() {
        if (taken == null) {
            taken = occupancy.get();
        }
        return taken;
    }

    /** Whether {@code own} has the port on this address; null = on any address. */
    private static boolean has(List<Held.Port> own, int number, @Nullable String address) {
        for (Held.Port port : own) {
            if (port.number() == number && (address == null || address.equals(port.address()))) {
                return true;
            }
        }
        return false;
    }

    private static Held.Port held(NetworkAsk.Port request, int number, String address) {
        int to = request.to() == SAME_AS_HOST ? number : request.to();
        return new Held.Port(request.label(), number, to, address, request.ignoreCollision());
    }
}
