package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.endtoend.ApiHistory.Call;
import dev.steppe.endtoend.ApiHistory.Event;
import dev.steppe.endtoend.ApiHistory.Kind;
import dev.steppe.endtoend.ApiHistory.Operation;
import dev.steppe.endtoend.ApiHistory.Rule;
import dev.steppe.endtoend.ApiHistory.Value;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Plants one mistake at a time in a sound history. */
final class ApiHistoryTest {
    private static final String KEY = "job/a";
    private static final Value FIRST = new Value(KEY, 1, 101, 10);
    private static final Value SECOND = new Value(KEY, 2, 102, 20);

    private static Operation operation(Kind kind, Value value, long beganNs, long afterIndex, long index) {
        return new Operation(kind, value, new Call(1, beganNs, beganNs + 5, afterIndex, index));
    }

    private static ApiHistory sound() {
        ApiHistory history = new ApiHistory();
        history.add(operation(Kind.WRITE, FIRST, 0, 0, 10));
        history.add(operation(Kind.UNKNOWN_WRITE, new Value(KEY, 2, 102, 0), 10, 0, 0));
        history.add(operation(Kind.REFUSED_WRITE, new Value(KEY, 2, 103, 0), 20, 0, 0));
        history.add(operation(Kind.READ, SECOND, 20, 0, 20));
        history.add(operation(Kind.READ, FIRST, 22, 0, 10));
        history.add(operation(Kind.STALE_READ, FIRST, 30, 15, 15));
        history.add(1, new Event(10, FIRST));
        history.add(1, new Event(20, SECOND));
        history.add(2, new Event(15, null));
        history.add(2, new Event(20, SECOND));
        return history;
    }

    private static void assertFinds(Rule rule, Operation mistake) {
        ApiHistory history = sound();
        history.add(mistake);
        assertTrue(history.violations(KEY).containsKey(rule), mistake::toString);
    }

    private static void assertFinds(Rule rule, Event... stream) {
        ApiHistory history = sound();
        List.of(stream).forEach(event -> history.add(3, event));
        assertEquals(Set.of(rule), history.violations(KEY).keySet());
    }

    @Test
    void acceptsOverlappingReadsStaleReadsAndAnnouncedGaps() {
        assertEquals(Map.of(), sound().violations(KEY));
    }

    @Test
    void findsReadsOfThePast() {
        assertFinds(Rule.LINEARIZABLE, operation(Kind.READ, FIRST, 40, 0, 20));
        assertFinds(Rule.LINEARIZABLE, operation(Kind.BLOCKING_READ, FIRST, 40, 10, 10));
        assertFinds(Rule.INDEX_MONOTONIC, operation(Kind.READ, SECOND, 40, 0, 19));
        assertFinds(Rule.NOT_OLDER_THAN_REQUEST, operation(Kind.STALE_READ, FIRST, 40, 20, 20));
        assertFinds(Rule.NOT_OLDER_THAN_REQUEST, operation(Kind.STALE_READ, SECOND, 40, 25, 20));
    }

    @Test
    void findsWrongOutcomesOfWrites() {
        assertFinds(Rule.LINEARIZABLE, operation(Kind.WRITE, new Value(KEY, 3, 104, 30), 12, 0, 30));
        assertFinds(Rule.ONE_VALUE_FOR_A_VERSION, operation(Kind.WRITE, new Value(KEY, 2, 104, 20), 20, 0, 20));
        assertFinds(Rule.ONE_VALUE_FOR_A_VERSION, operation(Kind.READ, new Value(KEY, 2, 102, 21), 40, 0, 21));
        assertFinds(Rule.ONLY_WRITTEN_VALUES, operation(Kind.STALE_READ, new Value(KEY, 2, 103, 20), 40, 0, 20));
        assertFinds(Rule.REFUSED_FOR_A_RIVAL, operation(Kind.REFUSED_WRITE, new Value(KEY, 3, 104, 0), 40, 0, 0));
    }

    @Test
    void findsMissingAndRepeatedEvents() {
        assertFinds(Rule.EVENTS_COMPLETE, new Event(20, SECOND));
        assertFinds(Rule.EVENTS_COMPLETE, new Event(10, FIRST));
        assertFinds(Rule.EVENTS_COMPLETE, new Event(5, null), new Event(20, SECOND));
        assertFinds(Rule.EVENTS_ORDERED, new Event(10, FIRST), new Event(10, FIRST), new Event(20, SECOND));
    }
}
