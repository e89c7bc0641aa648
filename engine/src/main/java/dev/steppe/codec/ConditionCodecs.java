package dev.steppe.codec;

import dev.steppe.model.condition.Affinity;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.condition.Preferences;
import dev.steppe.model.condition.Spread;
import java.util.List;

/** Codecs of conditions on nodes: constraints, affinities and spreads. */
final class ConditionCodecs {
    static final ValueCodec<Constraint> CONSTRAINT = ValueCodec.of(
            (constraint, out) -> {
                out.text(constraint.left());
                // An operator that is not in its default spelling is stored as OTHER, with its text.
                Constraint.Operator operator = constraint.operator();
                boolean isDefault =
                        constraint.operand().equals(operator.text()) && operator != Constraint.Operator.OTHER;
                EnumCodec.OPERATOR.put(isDefault ? operator : Constraint.Operator.OTHER, out);
                if (!isDefault) {
                    out.text(constraint.operand());
                }
                out.text(constraint.right());
            },
            in -> {
                String left = in.text();
                Constraint.Operator operator = EnumCodec.OPERATOR.take(in);
                String operand = operator == Constraint.Operator.OTHER ? in.text() : operator.text();
                return new Constraint(left, operand, in.text());
            });

    static final ValueCodec<List<Constraint>> CONSTRAINTS = CONSTRAINT.rows();

    static final ValueCodec<List<Affinity>> AFFINITIES = ValueCodec.<Affinity>of(
                    (affinity, out) -> {
                        CONSTRAINT.put(affinity.condition(), out);
                        out.var(affinity.weight());
                    },
                    in -> new Affinity(CONSTRAINT.take(in), in.number()))
            .rows();

    private static final ValueCodec<List<Spread.Share>> SHARES = ValueCodec.<Spread.Share>of(
                    (share, out) -> out.text(share.value()).var(share.percent()),
                    in -> new Spread.Share(in.text(), in.number()))
            .rows();

    private static final ValueCodec<List<Spread>> SPREADS = ValueCodec.<Spread>of(
                    (spread, out) -> {
                        out.text(spread.attribute()).var(spread.weight());
                        SHARES.put(spread.shares(), out);
                    },
                    in -> new Spread(in.text(), in.number(), SHARES.take(in)))
            .rows();

    static final ValueCodec<Preferences> PREFERENCES = ValueCodec.<Preferences>of(
                    (preferences, out) -> {
                        AFFINITIES.put(preferences.affinities(), out);
                        SPREADS.put(preferences.spreads(), out);
                    },
                    in -> new Preferences(AFFINITIES.take(in), SPREADS.take(in)))
            .unless(Preferences.NONE);

    private ConditionCodecs() {}

    /** Moves past what {@link #CONSTRAINTS} wrote. */
    static void skipConstraints(WireReader in) throws MalformedBytes {
        for (int count = in.count(1); count > 0; count--) {
            in.skipTexts(1);
            in.skipTexts(EnumCodec.OPERATOR.take(in) == Constraint.Operator.OTHER ? 2 : 1);
        }
    }
}
