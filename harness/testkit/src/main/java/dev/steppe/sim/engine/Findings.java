package dev.steppe.sim.engine;

import dev.steppe.check.InvariantViolated;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The coverage of a run, and its first violation. Checkers record a violation instead of throwing it: many run inside a
 * callback, whose exceptions the server would only log.
 */
final class Findings {
    private final Map<EngineMark, Long> marks = new EnumMap<>(EngineMark.class);
    private final Map<Step, Long> faultsAfter = new EnumMap<>(Step.class);
    private @Nullable InvariantViolated violation;

    void met(EngineMark mark) {
        marks.merge(mark, 1L, Long::sum);
    }

    void metIf(boolean isMet, EngineMark mark) {
        if (isMet) {
            met(mark);
        }
    }

    void leaderFailedAfter(Step step) {
        faultsAfter.merge(step, 1L, Long::sum);
    }

    /** Records a violation of {@code rule} unless it {@code holds}. */
    void check(boolean holds, String rule, String problem, @Nullable Object subject) {
        if (!holds) {
            violate(rule, problem + ": " + Descriptions.describe(subject));
        }
    }

    void violate(String rule, String detail) {
        if (violation == null) {
            violation = new InvariantViolated(rule, detail);
        }
    }

    boolean hasViolation() {
        return violation != null;
    }

    InvariantViolated violationOr(InvariantViolated other) {
        return violation == null ? other : violation;
    }

    void throwViolation() {
        if (violation != null) {
            throw violation;
        }
    }

    /** All counts by label, including those that are 0. */
    SortedMap<String, Long> coverage() {
        SortedMap<String, Long> coverage = new TreeMap<>();
        for (EngineMark mark : EngineMark.values()) {
            coverage.put(label(mark), marks.getOrDefault(mark, 0L));
        }
        for (Step step : Step.values()) {
            coverage.put("leader-failed-after-" + label(step), faultsAfter.getOrDefault(step, 0L));
        }
        return coverage;
    }

    static String label(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
