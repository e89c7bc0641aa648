package dev.steppe.feasible;

import dev.steppe.model.condition.Constraint.Operator;
import org.jspecify.annotations.Nullable;

/** Detects lists of bounds that no version satisfies. */
final class VersionBoundsCheck {
    private VersionBoundsCheck() {}

    /** The rest of a message about the list; empty if some version satisfies it. */
    static String violation(Operator operator, String list) {
        boolean isSemantic = operator == Operator.SEMVER;
        VersionBounds bounds = read(list, isSemantic, ConditionParser.NEWEST);
        VersionBounds before = read(list, isSemantic, ConditionParser.FIRST);
        if (bounds != null || before != null) {
            return bounds != null && bounds.areContrary()
                    ? "is " + TargetNames.shown(list)
                            + ", and no version meets all of that; write bounds such as >= 1.2, < 2"
                    : "";
        }
        if (isSemantic && read(list, false, ConditionParser.NEWEST) != null) {
            return "is " + TargetNames.shown(list) + ", which semver does not know; write "
                    + (list.contains("~>") ? "it with the operator version, or " : "prereleases with a hyphen, ")
                    + "bounds such as >= 1.2, < 2";
        }
        return "is " + (list.isBlank() ? "empty" : TargetNames.shown(list) + ", which is no bound of versions")
                + "; write >= 1.2, or several with commas between them: >= 1.2, < 2";
    }

    private static @Nullable VersionBounds read(String list, boolean isSemantic, ConditionParser conditionParser) {
        return isSemantic
                ? VersionBounds.semantic(list, conditionParser)
                : VersionBounds.lenient(list, conditionParser);
    }
}
