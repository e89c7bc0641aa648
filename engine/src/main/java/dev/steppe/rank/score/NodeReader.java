package dev.steppe.rank.score;

import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Node;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Parses the constraints and targets of jobs once, to evaluate them on many nodes; see
 * {@code engine/docs/jobs/constraints.md}, Operators.
 */
public interface NodeReader {
    /** Whether the constraint holds on a node. */
    Predicate<Node> condition(Constraint condition);

    /** The value of a target on a node. */
    Value target(String text);

    /** A parsed target. */
    @FunctionalInterface
    interface Value {
        /** The text on this node; null if the target does not resolve. */
        @Nullable
        String on(Node node);
    }

    /** Whether devices match the request, by name and by constraints. */
    Predicate<DeviceGroup> devices(DeviceAsk request);

    /** Whether an instance of matching devices may be assigned, as constraints may refer to single instances. */
    default Predicate<DeviceGroup.Instance> instances(DeviceAsk request) {
        return DeviceGroup.Instance::healthy;
    }

    /** Whether a constraint on device attributes holds. */
    Predicate<DeviceGroup> deviceCondition(Constraint condition);
}
