package dev.steppe.leader.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class BrokerConfigTest {
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6})
    void refusesEachValueBelowItsLeast(int position) {
        int[] least = {1, 1, 0, 0, 0, 0, 1};
        assertEquals(0, config(least).followUpWaitMs(7));

        least[position]--;

        assertThrows(IllegalArgumentException.class, () -> config(least));
    }

    @Test
    void waitsAStepLongerBeforeEachRedelivery() {
        assertEquals(
                List.of(1_000L, 20_000L, 40_000L),
                Stream.of(1, 2, 3).map(BrokerConfig.DEFAULT::redeliveryAfterMs).toList());
    }

    private static BrokerConfig config(int... values) {
        return new BrokerConfig(values[0], values[1], values[2], values[3], values[4], values[5], values[6]);
    }
}
