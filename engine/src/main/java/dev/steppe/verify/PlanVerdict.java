package dev.steppe.verify;

import dev.steppe.base.Invariant;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.NodeRow;
import java.util.BitSet;
import java.util.List;

/** The result of verifying a plan. */
public sealed interface PlanVerdict {
    /** Whether row {@code row} of the plan's places is accepted. */
    boolean acceptsPlace(int row);

    /** The node of row {@code row} of the plan's places, which must be accepted. */
    NodeRow nodeOf(int row);

    /** The resources that row {@code row} of the plan's places, which must be accepted, takes from its node. */
    Resources amountOf(int row);

    /** Whether row {@code row} of the plan's stops is accepted. */
    boolean acceptsStop(int row);

    /** Whether row {@code row} of the plan's updates is accepted. */
    boolean acceptsUpdate(int row);

    /** Whether row {@code row} of the plan's marks is accepted. Evictions are accepted together with their place. */
    boolean acceptsMark(int row);

    /**
     * The refused rows, if single rows were refused: stops first, then updates, marks and places, each in order of
     * rows.
     */
    List<RowRefusal> refusals();

    /** The whole plan is accepted. */
    final class Accepted implements PlanVerdict {
        private final AcceptedPlacements nodes;

        Accepted(AcceptedPlacements nodes) {
            this.nodes = nodes;
        }

        @Override
        public NodeRow nodeOf(int row) {
            return nodes.at(row);
        }

        @Override
        public Resources amountOf(int row) {
            return nodes.amountAt(row);
        }

        @Override
        public List<RowRefusal> refusals() {
            return List.of();
        }

        @Override
        public boolean acceptsPlace(int row) {
            return true;
        }

        @Override
        public boolean acceptsStop(int row) {
            return true;
        }

        @Override
        public boolean acceptsUpdate(int row) {
            return true;
        }

        @Override
        public boolean acceptsMark(int row) {
            return true;
        }
    }

    /** Some rows are refused, all others are accepted. */
    final class Partial implements PlanVerdict {
        private final List<RowRefusal> refusals;
        private final AcceptedPlacements nodes;
        private final BitSet places = new BitSet();
        private final BitSet stops = new BitSet();
        private final BitSet updates = new BitSet();
        private final BitSet marks = new BitSet();

        Partial(List<RowRefusal> refusals, AcceptedPlacements nodes) {
            this.refusals = List.copyOf(refusals);
            this.nodes = nodes;
            for (RowRefusal refusal : refusals) {
                bits(refusal.kind()).set(refusal.row());
            }
        }

        @Override
        public List<RowRefusal> refusals() {
            return refusals;
        }

        @Override
        public boolean acceptsPlace(int row) {
            return !places.get(row);
        }

        @Override
        public NodeRow nodeOf(int row) {
            return nodes.at(row);
        }

        @Override
        public Resources amountOf(int row) {
            return nodes.amountAt(row);
        }

        @Override
        public boolean acceptsStop(int row) {
            return !stops.get(row);
        }

        @Override
        public boolean acceptsUpdate(int row) {
            return !updates.get(row);
        }

        @Override
        public boolean acceptsMark(int row) {
            return !marks.get(row);
        }

        private BitSet bits(RowKind kind) {
            return switch (kind) {
                case STOP -> stops;
                case UPDATE -> updates;
                case MARK -> marks;
                case PLACE -> places;
            };
        }
    }

    /**
     * The whole plan is refused.
     *
     * @param reason a message with the numbers
     * @param refusals the rows that caused it; empty if the basis of the plan is outdated
     */
    record Refused(String reason, List<RowRefusal> refusals) implements PlanVerdict {
        /** A refusal that no single row caused. */
        public Refused(String reason) {
            this(reason, List.of());
        }

        /** Takes an ordered copy. */
        public Refused {
            refusals = List.copyOf(refusals);
        }

        @Override
        public boolean acceptsPlace(int row) {
            return false;
        }

        @Override
        public NodeRow nodeOf(int row) {
            throw Invariant.broken("the node of a placement in a refused plan was requested: row", row);
        }

        @Override
        public Resources amountOf(int row) {
            throw Invariant.broken("the resources of a placement in a refused plan were requested: row", row);
        }

        @Override
        public boolean acceptsStop(int row) {
            return false;
        }

        @Override
        public boolean acceptsUpdate(int row) {
            return false;
        }

        @Override
        public boolean acceptsMark(int row) {
            return false;
        }
    }

    /** The list of the plan that contains a row. */
    enum RowKind {
        STOP,
        UPDATE,
        MARK,
        PLACE
    }

    /**
     * A refused row.
     *
     * @param row its position in its list, from 0
     * @param reason a message with the numbers
     */
    record RowRefusal(RowKind kind, int row, String reason) {}
}
