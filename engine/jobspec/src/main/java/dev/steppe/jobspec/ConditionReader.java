package dev.steppe.jobspec;

import dev.steppe.model.condition.Affinity;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.condition.Preferences;
import dev.steppe.model.condition.Spread;
import java.util.ArrayList;
import java.util.List;

/** Reads constraints, affinities and spreads of a job, group, task or device. */
final class ConditionReader {
    private static final int WEIGHT_DEFAULT = 50;
    private static final int WEIGHT_LEAST = -100;

    private ConditionReader() {}

    static List<Constraint> constraints(ObjectReader owner) {
        List<Constraint> constraints = new ArrayList<>();
        for (ObjectReader constraint : owner.objects("Constraints")) {
            constraints.add(condition(constraint));
            constraint.refuseRest();
        }
        return constraints;
    }

    static List<Affinity> affinities(ObjectReader owner) {
        List<Affinity> affinities = new ArrayList<>();
        for (ObjectReader affinity : owner.objects("Affinities")) {
            affinities.add(new Affinity(condition(affinity), affinity.integer("Weight", WEIGHT_DEFAULT, WEIGHT_LEAST)));
            affinity.refuseRest();
        }
        return affinities;
    }

    static Preferences preferences(ObjectReader owner) {
        List<Affinity> affinities = affinities(owner);
        List<Spread> spreads = new ArrayList<>();
        for (ObjectReader spread : owner.objects("Spreads")) {
            List<Spread.Share> shares = new ArrayList<>();
            for (ObjectReader target : spread.objects("SpreadTarget")) {
                shares.add(new Spread.Share(target.text("Value", ""), target.count("Percent", 0)));
                target.refuseRest();
            }
            spreads.add(new Spread(spread.text("Attribute", ""), spread.count("Weight", WEIGHT_DEFAULT), shares));
            spread.refuseRest();
        }
        return affinities.isEmpty() && spreads.isEmpty() ? Preferences.NONE : new Preferences(affinities, spreads);
    }

    private static Constraint condition(ObjectReader condition) {
        String operand = condition.keyword("Operand", "=");
        return new Constraint(
                condition.text("LTarget", ""), operand.isEmpty() ? "=" : operand, condition.text("RTarget", ""));
    }
}
