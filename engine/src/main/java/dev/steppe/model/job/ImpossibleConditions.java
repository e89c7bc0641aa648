package dev.steppe.model.job;

import dev.steppe.base.Internal;
import dev.steppe.model.condition.Constraint;
import org.jspecify.annotations.Nullable;

/**
 * Finds conditions that no node can satisfy. Used only when a job is submitted: apply does not use it, so stored jobs
 * remain valid.
 */
@Internal
public interface ImpossibleConditions {
    /** Finds nothing. */
    ImpossibleConditions NONE = new ImpossibleConditions() {
        @Override
        public @Nullable Violation ofCondition(Constraint condition, Subject subject) {
            return null;
        }

        @Override
        public String ofTarget(String target) {
            return "";
        }
    };

    /** What a condition applies to. */
    enum Subject {
        NODE,
        /** A node that a task runs on; constraints that concern other allocations are ignored. */
        NODE_OF_TASK,
        DEVICE
    }

    /**
     * Why a condition can never be satisfied.
     *
     * @param member the field of the condition that is wrong
     * @param sentence the rest of a message that begins with the field
     */
    record Violation(String member, String sentence) {}

    /** Why no node or device could satisfy the condition; null if one could. */
    @Nullable
    Violation ofCondition(Constraint condition, Subject subject);

    /** Why the target has no value on any node; empty if it may have one. */
    String ofTarget(String target);
}
