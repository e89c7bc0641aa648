package dev.steppe.feasible;

import dev.steppe.model.condition.Constraint;
import dev.steppe.model.condition.Constraint.Operator;
import dev.steppe.model.node.Node;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A parsed constraint or affinity on nodes ({@code engine/docs/jobs/constraints.md#operators}). Immutable.
 *
 * <p>{@code distinct_hosts} and {@code distinct_property} hold on every node, because they concern other allocations of
 * the job.
 */
public final class NodeCondition {
    /** A client withdraws these attributes while their service does not respond. */
    private static final List<String> SERVICE_TARGETS =
            List.of("${attr.consul.", "${attr.unique.consul.", "${attr.driver.");

    private final Constraint written;
    private final Operator operator;
    private final NodeTarget left;
    private final NodeTarget right;
    /** The operator with its right side, prepared if that is a literal. */
    private final @Nullable ValuePredicate predicate;

    private final ConditionParser conditionParser;

    private NodeCondition(Constraint written, ConditionParser reading) {
        this.written = written;
        this.conditionParser = reading;
        operator = written.operator();
        left = NodeTarget.of(written.left());
        right = NodeTarget.of(written.right());
        predicate = right.isLiteral() ? ValuePredicate.of(operator, right.text(), reading) : null;
    }

    /** Parses the constraint with the syntax of {@code reading}. */
    public static NodeCondition of(Constraint written, ConditionParser reading) {
        return new NodeCondition(written, reading);
    }

    /** The original constraint, which is the reason if it does not hold. */
    Constraint written() {
        return written;
    }

    /**
     * Whether the result may differ between nodes of one class ({@code engine/docs/operate/nodes.md#computed-class}).
     */
    boolean isUnique() {
        return left.isUnique() || right.isUnique();
    }

    /** The target and the literal, in this order, if the condition demands that the two are equal; else empty. */
    List<String> equation() {
        if (operator != Operator.EQUAL || left.isLiteral() == right.isLiteral()) {
            return List.of();
        }
        return right.isLiteral() ? List.of(written.left(), written.right()) : List.of(written.right(), written.left());
    }

    public boolean holdsOn(Node node) {
        return ValuePredicate.holds(operator, left.valueOn(node), right.valueOn(node), predicate, conditionParser);
    }

    /** Whether it reads an attribute of Consul or of a driver that the node lacks. */
    boolean readsSilentService(Node node) {
        return (isOfService(written.left()) && left.valueOn(node) == null)
                || (isOfService(written.right()) && right.valueOn(node) == null);
    }

    private static boolean isOfService(String target) {
        return SERVICE_TARGETS.stream().anyMatch(target::startsWith);
    }

    /** False for {@code distinct_hosts} and {@code distinct_property}, which concern other allocations of the job. */
    boolean isAboutNode() {
        return operator != Operator.DISTINCT_HOSTS && operator != Operator.DISTINCT_PROPERTY;
    }
}
