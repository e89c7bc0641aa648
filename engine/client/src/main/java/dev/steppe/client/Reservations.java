package dev.steppe.client;

import dev.steppe.model.placement.Held;
import java.util.HashSet;
import java.util.Set;

/**
 * Whether two allocations can hold their ports, cores and devices at the same time. Servers free them as soon as an
 * allocation is to stop; on its machine it needs them until it has ended.
 */
final class Reservations {
    private Reservations() {}

    static boolean conflict(Held one, Held other) {
        Set<Integer> cores = new HashSet<>(one.cores());
        cores.retainAll(other.cores());
        return !cores.isEmpty()
                || one.ports().stream().anyMatch(port -> other.ports().stream().anyMatch(its -> isSame(port, its)))
                || one.devices().stream()
                        .anyMatch(device -> other.devices().stream().anyMatch(its -> isSame(device, its)));
    }

    private static boolean isSame(Held.Port one, Held.Port other) {
        boolean isSameAddress = one.address().equals(other.address())
                || one.address().isEmpty()
                || other.address().isEmpty();
        return one.number() == other.number() && isSameAddress && !(one.shared() && other.shared());
    }

    /** Fractions of one instance fit beside each other, as the server has made sure. */
    private static boolean isSame(Held.Device one, Held.Device other) {
        boolean areWhole = one.thousandths() == 0 || other.thousandths() == 0;
        return areWhole
                && one.group().equals(other.group())
                && one.instances().stream().anyMatch(other.instances()::contains);
    }
}
