package dev.steppe.feasible;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.condition.Constraint.Operator;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class WeakPredicateTest {
    @Test
    void preparesOnceAndAgainAfterACollection() {
        AtomicInteger preparedCount = new AtomicInteger();
        WeakPredicate predicate = new WeakPredicate(() -> {
            preparedCount.incrementAndGet();
            return "a"::equals;
        });

        assertTrue(predicate.accepts("a"));
        assertFalse(predicate.accepts("b"));
        assertEquals(1, preparedCount.get());
        predicate.drop();
        assertTrue(predicate.accepts("a"));
        assertEquals(2, preparedCount.get());
    }

    @Test
    void patternsAndLongListsDoNotPinTheirPreparedForms() {
        ValuePredicate pattern = ValuePredicate.of(Operator.REGEXP, "b|[a-z]{200}", ConditionParser.FIRST);
        ValuePredicate list =
                ValuePredicate.of(Operator.SET_CONTAINS_ANY, "a,".repeat(200) + "b", ConditionParser.FIRST);

        assertInstanceOf(WeakPredicate.class, pattern);
        assertInstanceOf(WeakPredicate.class, list);
        assertTrue(pattern.accepts("b") && list.accepts("b"));
    }

    @Test
    void patternsWithTheSameHashKeepTheirOwnMeanings() {
        assertEquals("Aa".hashCode(), "BB".hashCode());

        assertTrue(SearchPattern.of("Aa", ConditionParser.NEWEST).accepts("Aa"));
        assertFalse(SearchPattern.of("BB", ConditionParser.NEWEST).accepts("Aa"));
    }
}
