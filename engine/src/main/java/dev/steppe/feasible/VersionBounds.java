package dev.steppe.feasible;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A list of bounds such as {@code >= 1.2, < 2} ({@code engine/docs/jobs/constraints.md#versions}). Accepts only
 * versions.
 */
final class VersionBounds implements ValuePredicate {
    private static final List<String> OPERATORS = List.of(">=", "<=", "!=", "~>", ">", "<", "=");

    private final List<Bound> bounds;
    private final boolean isSemantic;
    private final ConditionParser conditionParser;

    private record Bound(String operator, Version version) {
        /** Whether the bound accepts a version that compares to it with this result. */
        private boolean allows(int order) {
            return switch (operator) {
                case ">=", ">", "~>" -> order > 0;
                case "<=", "<" -> order < 0;
                case "!=" -> true;
                default -> false;
            };
        }

        private boolean allowsEqual() {
            return !operator.equals(">") && !operator.equals("<") && !operator.equals("!=");
        }
    }

    private VersionBounds(List<Bound> bounds, boolean isSemantic, ConditionParser reading) {
        this.bounds = bounds;
        this.isSemantic = isSemantic;
        this.conditionParser = reading;
    }

    /** Bounds of the operator {@code version}; null if the list is invalid. */
    static @Nullable VersionBounds lenient(String list, ConditionParser reading) {
        return read(list, false, reading);
    }

    /**
     * Bounds of the operator {@code semver}, which has no {@code ~>} and treats prereleases like other versions. Null
     * if the list is invalid.
     */
    static @Nullable VersionBounds semantic(String list, ConditionParser reading) {
        return read(list, true, reading);
    }

    private static @Nullable VersionBounds read(String list, boolean isSemantic, ConditionParser reading) {
        List<Bound> bounds = new ArrayList<>();
        for (String text : CommaSeparatedList.inOrder(list)) {
            Bound bound = bound(text, isSemantic, reading);
            if (bound == null) {
                return null;
            }
            bounds.add(bound);
        }
        return new VersionBounds(bounds, isSemantic, reading);
    }

    private static @Nullable Bound bound(String text, boolean isSemantic, ConditionParser reading) {
        String operator =
                OPERATORS.stream().filter(text::startsWith).findFirst().orElse("");
        String written = text.substring(operator.length()).strip();
        Version version = reading == ConditionParser.FIRST
                ? Version.parse(written, isSemantic)
                : Version.ofBound(written, isSemantic);
        return version == null || (isSemantic && operator.equals("~>"))
                ? null
                : new Bound(operator.isEmpty() ? "=" : operator, version);
    }

    /** Whether two of the bounds exclude each other. Considers only bounds without a suffix. */
    boolean areContrary() {
        for (Bound bound : bounds) {
            for (Bound other : bounds) {
                int order = other.version().compare(bound.version());
                boolean isPlain =
                        !bound.version().hasSuffix() && !other.version().hasSuffix();
                boolean isApart = order > 0 && !bound.allows(1) && !other.allows(-1);
                boolean isEqual = order == 0
                        && !(bound.allowsEqual() && other.allowsEqual())
                        && !(bound.allows(1) && other.allows(1))
                        && !(bound.allows(-1) && other.allows(-1));
                if (isPlain && (isApart || isEqual)) {
                    return true;
                }
            }
        }
        return false;
    }

    @Override
    public boolean accepts(String left) {
        String text = left.strip();
        Version candidate =
                conditionParser == ConditionParser.FIRST ? Version.parse(text, false) : Version.ofMachine(text);
        if (candidate == null) {
            return false;
        }
        for (Bound bound : bounds) {
            if (!(isSemantic || isComparable(candidate, bound)) || !holds(candidate, bound)) {
                return false;
            }
        }
        return true;
    }

    /** A prerelease is only compared with bounds of the same release, unless only the bound is a prerelease. */
    private static boolean isComparable(Version candidate, Bound bound) {
        Version limit = bound.version();
        if (bound.operator().equals("=") || bound.operator().equals("!=")) {
            return true;
        }
        if (candidate.isPrerelease() || (bound.operator().equals("~>") && limit.hasSuffix())) {
            int longest = Math.max(candidate.segments().size(), limit.segments().size());
            return candidate.hasSuffix() && limit.hasSuffix() && candidate.compareSegments(limit, longest) == 0;
        }
        return true;
    }

    private static boolean holds(Version candidate, Bound bound) {
        int order = candidate.compare(bound.version());
        return switch (bound.operator()) {
            case "=" -> order == 0;
            case "!=" -> order != 0;
            case "<" -> order < 0;
            case "<=" -> order <= 0;
            case ">" -> order > 0;
            case ">=" -> order >= 0;
            // ~> 1.2.3 is >= 1.2.3 and < 1.3: all written segments but the last are fixed.
            default ->
                order >= 0
                        && candidate.compareSegments(
                                        bound.version(),
                                        bound.version().segments().size() - 1)
                                == 0;
        };
    }
}
