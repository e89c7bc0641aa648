package dev.steppe.model.condition;

import dev.steppe.base.Required;

/**
 * A soft condition: raises or lowers the score of a node, but never rules it out
 * ({@code engine/docs/reference/scoring.md#terms}).
 *
 * @param condition has the same syntax and meaning as a constraint
 * @param weight -100..100, not 0; negative = avoid matching nodes
 */
public record Affinity(Constraint condition, int weight) {
    /** Refuses null. */
    public Affinity {
        Required.value("Affinity.condition", condition);
    }
}
