package dev.steppe.gate.run;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;

final class MachineLoadTest {
    private static final String OWN = "7 (a (b) c) S 1 2 3 4 5 6 7 8 9 10 %s 1 1 1 20 0\n";

    @Test
    void countsWhatNeitherIdlesNorIsOwn() {
        ConcurrentLinkedQueue<MachineLoad.Ticks> times = new ConcurrentLinkedQueue<>(List.of(
                MachineLoad.ticks("cpu  100 10 10 500 80 0 0 0 0 0\ncpu0 1\n", String.format(OWN, 40)),
                MachineLoad.ticks("cpu  150 10 10 530 90 0 0 10 0 0\ncpu0 1\n", String.format(OWN, 70))));
        MachineLoad load = new MachineLoad(times::poll);
        assertEquals(30, load.othersPct(), 1e-9, "of 100, 40 were idle, and 30 own");
        assertEquals(0, load.othersPct(), "unknown");
    }
}
