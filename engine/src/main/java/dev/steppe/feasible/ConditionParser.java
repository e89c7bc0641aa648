package dev.steppe.feasible;

import dev.steppe.model.config.ApplyRule;
import java.util.function.Predicate;

/**
 * Versions of the syntax of conditions. Apply depends on it, so the level of the state determines which one is used.
 */
public enum ConditionParser {
    /** The syntax of level 0. */
    FIRST,
    /**
     * With {@link ApplyRule#READS_VERSIONS_OF_MACHINES} and {@link ApplyRule#EXACT_DEVICES}, which have the same level.
     */
    SECOND,
    /** With {@link ApplyRule#DRIVERS_PROVIDE_BRIDGES}. */
    NEWEST;

    /** The syntax in a state that follows these rules. */
    public static ConditionParser in(Predicate<ApplyRule> follows) {
        return of(follows.test(ApplyRule.READS_VERSIONS_OF_MACHINES), follows.test(ApplyRule.DRIVERS_PROVIDE_BRIDGES));
    }

    /** The syntax in a state that does or does not follow each of these rules. */
    public static ConditionParser of(boolean readsVersionsOfMachines, boolean driversProvideBridges) {
        if (driversProvideBridges) {
            return NEWEST;
        }
        return readsVersionsOfMachines ? SECOND : FIRST;
    }
}
