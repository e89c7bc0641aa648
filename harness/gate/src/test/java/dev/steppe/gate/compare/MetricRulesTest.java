package dev.steppe.gate.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Which rules apply to a metric that no rule names. */
final class MetricRulesTest {
    private static final MetricName ALLOCATED = new MetricName("a.B.c", MetricName.ALLOCATED);
    private static final String TIMED = "*:gc.alloc.rate.norm";

    private static MetricRules rules(Map<String, Double> thresholds, String... ignored) {
        return new MetricRules(new TreeMap<>(thresholds), List.of(), List.of(ignored), List.of(), new TreeMap<>(), 0);
    }

    @Test
    void rulesForTimedAllocationCoverCountedAllocation() {
        assertTrue(rules(Map.of("*", 0.02), TIMED).isIgnored(ALLOCATED));
        assertEquals(0.5, rules(Map.of("*", 0.02, TIMED, 0.5)).threshold(ALLOCATED, "B/op"));
        assertFalse(rules(Map.of(), TIMED).isIgnored(new MetricName("a.B.c", MetricName.BYTECODES)));
    }

    @Test
    void rulesForATimeCoverItsMeanAndItsFarTail() {
        MetricRules rules = rules(Map.of("*:avgt", 0.3, "*:p50", 0.4, "*:p99", 0.5), "*:cpu", "*:write");
        Map.of("avgt:mean", 0.3, "mean", 0.4, "p99.9", 0.5, "read:p99.9", 0.5, "read:mean", 0.05)
                .forEach((part, threshold) ->
                        assertEquals(threshold, rules.threshold(new MetricName("a", part), "ms/op"), part));
        assertTrue(rules.isIgnored(new MetricName("a", "cpu:mean")));
        assertTrue(rules.isIgnored(new MetricName("a", "write:p50")));
    }

    @Test
    void aRuleOfItsOwnComesFirst() {
        MetricRules rules = rules(Map.of("a.*:allocated", 0.1, TIMED, 0.5), TIMED);
        assertFalse(rules.isIgnored(ALLOCATED));
        assertEquals(0.1, rules.threshold(ALLOCATED, "B/op"));
        assertTrue(rules.isIgnored(new MetricName("b.B.c", MetricName.ALLOCATED)));
        assertTrue(rules(Map.of(TIMED, 0.5), "*:allocated").isIgnored(ALLOCATED));
    }
}
