package dev.steppe.transport.tcp;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class PortReservationsTest {
    /** Without leases, so many processes that begin at random blocks would nearly always meet. */
    @Test
    void neverGivesTwoProcessesTheSamePortAlthoughNeitherListens() throws Exception {
        List<PortReservations> processes =
                Stream.generate(PortReservations::new).limit(30).toList();
        Set<Integer> reserved = new HashSet<>();
        try {
            for (int round = 0; round < 3; round++) {
                for (PortReservations process : processes) {
                    int first = process.next(30);
                    for (int port = first; port < first + 30; port++) {
                        assertTrue(reserved.add(port), "reserved twice: " + port);
                        assertTrue(port > PortReservations.FIRST_PORT && port < PortReservations.END_PORT, "" + port);
                    }
                }
            }
        } finally {
            processes.forEach(PortReservations::release);
        }
    }

    @Test
    void refusesMorePortsThanABlockHas() {
        assertThrows(IllegalArgumentException.class, () -> PortReservations.reserve(PortReservations.BLOCK_SIZE));
    }
}
