package dev.steppe.feasible;

import dev.steppe.model.condition.Constraint;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.agrona.collections.Int2IntCounterMap;

/**
 * A constraint on the nodes of a job's allocations relative to each other. Counts the relevant allocations, and decides
 * whether a node can take another one.
 */
interface DistinctRule {
    /** Adds {@code by} (1 or -1) to the number of live allocations on the node. */
    void count(NodeRow node, int by);

    /** Whether allocations on these two nodes count towards the same limit. */
    default boolean joins(NodeRow node, NodeRow other) {
        return false;
    }

    /** Forgets all allocations. */
    void clear();

    /** Whether the node can take another allocation. Allocates nothing. */
    boolean admits(NodeRow node);

    /** The reason why the node was rejected. */
    CodedReason reason(NodeRow node);

    /** The constraint as the job has it. */
    Constraint written();

    /** At most one allocation per node ({@code engine/docs/reference/feasibility.md#distinct-hosts-and-properties}). */
    final class Hosts implements DistinctRule {
        private final Int2IntCounterMap counts = new Int2IntCounterMap(0); // by ordinal; never iterated
        private final Constraint written;

        Hosts(Constraint written) {
            this.written = written;
        }

        @Override
        public Constraint written() {
            return written;
        }

        @Override
        public void count(NodeRow node, int by) {
            counts.addAndGet(node.ordinal(), by);
        }

        @Override
        public void clear() {
            counts.clear();
        }

        @Override
        public boolean admits(NodeRow node) {
            return counts.get(node.ordinal()) == 0;
        }

        @Override
        public CodedReason reason(NodeRow node) {
            return ReasonCode.DISTINCT_HOSTS.reason();
        }
    }

    /**
     * Limits the number of allocations on nodes with the same value of a property
     * ({@code engine/docs/reference/feasibility.md#distinct-hosts-and-properties}).
     */
    final class Property implements DistinctRule {
        private static final int MOST_DIGITS = 9;

        private final Constraint written;
        private final NodeTarget property;
        private final int most;
        private final Map<String, int[]> counts = new HashMap<>(); // look-up only, never iterated

        Property(Constraint written) {
            this.written = written;
            property = NodeTarget.of(written.left());
            most = mostOf(written.right());
        }

        @Override
        public Constraint written() {
            return written;
        }

        @Override
        public boolean joins(NodeRow node, NodeRow other) {
            return Objects.equals(property.valueOn(node.node()), property.valueOn(other.node()));
        }

        /** The limit of allocations that the text states; 1 if it is empty, -1 if it is not a number. */
        static int mostOf(String text) {
            if (text.isEmpty()) {
                return 1;
            }
            boolean isNumber = text.length() <= MOST_DIGITS && text.chars().allMatch(c -> c >= '0' && c <= '9');
            return isNumber ? Integer.parseInt(text) : -1;
        }

        @Override
        public void count(NodeRow node, int by) {
            String value = property.valueOn(node.node());
            if (value != null) {
                counts.computeIfAbsent(value, _ -> new int[1])[0] += by;
            }
        }

        @Override
        public void clear() {
            counts.clear();
        }

        @Override
        public boolean admits(NodeRow node) {
            String value = property.valueOn(node.node());
            return value != null && countOf(value) < most;
        }

        @Override
        public CodedReason reason(NodeRow row) {
            if (most < 0) {
                return ReasonCode.PROPERTY_LIMIT_INVALID.with(written.left(), written.right());
            }
            String value = property.valueOn(row.node());
            return value == null
                    ? ReasonCode.PROPERTY_MISSING.with(written.left())
                    : ReasonCode.PROPERTY_USED_UP.with(written.left(), value, countOf(value));
        }

        private int countOf(String value) {
            int[] count = counts.get(value);
            return count == null ? 0 : count[0];
        }
    }
}
