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

    static boolean conflict(Held left, Held right) {
        Set<Integer> cores = new HashSet<>(left.cores());
        cores.retainAll(right.cores());
        return !cores.isEmpty()
                || left.ports().stream().anyMatch(port -> right.ports().stream().anyMatch(its -> isSame(port, its)))
                || left.devices().stream()
                        .anyMatch(device -> right.devices().stream().anyMatch(its -> isSame(device, its)));
    }

    private static boolean isSame(Held.Port left, Held.Port right) {
        boolean isSameAddress = left.address().equals(right.address())
                || left.address().isEmpty()
                || right.address().isEmpty();
        return left.number() == right.number() && isSameAddress && !(left.shared() && right.shared());
    }

    /** Fractions of one instance fit beside each other, as the server has made sure. */
    private static boolean isSame(Held.Device left, Held.Device right) {
        boolean areWhole = left.thousandths() == 0 || right.thousandths() == 0;
        return areWhole
                && left.group().equals(right.group())
                && left.instances().stream().anyMatch(right.instances()::contains);
    }
}
