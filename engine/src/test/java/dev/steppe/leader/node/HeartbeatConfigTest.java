package dev.steppe.leader.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HeartbeatConfigTest {
    @ParameterizedTest
    @CsvSource({"0, 1, 1, 1", "1, 0, 1, 1", "1, 1, 0, 1", "1, 1, 1, 0"})
    void refusesATimeBelowOne(long intervalMs, long spacingNs, long graceMs, long failoverMs) {
        assertThrows(
                IllegalArgumentException.class, () -> new HeartbeatConfig(intervalMs, spacingNs, graceMs, failoverMs));
    }

    @Test
    void derivesItsTimesFromTheInterval() {
        HeartbeatConfig config = new HeartbeatConfig(1, 1, 1, 1);

        assertEquals(
                List.of(12L, 60L, 360L, 6L),
                List.of(config.holdMs(), config.holdMaxMs(), config.forgivingMs(), config.syncMs()));
        HeartbeatConfig longer = HeartbeatConfig.every(2);
        assertEquals(
                List.of(24L, 120L, 720L, 12L),
                List.of(longer.holdMs(), longer.holdMaxMs(), longer.forgivingMs(), longer.syncMs()));
    }
}
