package dev.steppe.oracle;

import dev.steppe.model.condition.Constraint;
import dev.steppe.model.node.Node;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Conditions on nodes as {@code engine/docs/jobs/constraints.md#operators} tells them, one after the other. */
final class SlowConditions {
    private SlowConditions() {}

    /** What a side of a condition stands for on the node; null if it is not found. */
    static @Nullable String value(String side, Node node) {
        if (!side.startsWith("${")) {
            return side;
        }
        String name = side.substring(2, side.length() - 1);
        if (name.startsWith("attr.")) {
            return node.attributes().get(name.substring(5));
        }
        if (name.startsWith("meta.")) {
            return node.meta().get(name.substring(5));
        }
        return switch (name) {
            case "node.unique.id" -> node.id();
            case "node.unique.name" -> node.name();
            case "node.datacenter" -> node.datacenter();
            case "node.class" -> node.nodeClass();
            case "node.pool" -> node.nodePool();
            default -> null;
        };
    }

    static boolean holds(Constraint condition, Node node) {
        String left = value(condition.left(), node);
        String right = value(condition.right(), node);
        return switch (condition.operator()) {
            case IS_SET -> left != null;
            case IS_NOT_SET -> left == null;
            case NOT_EQUAL -> !(left == null ? "" : left).equals(right == null ? "" : right);
            case DISTINCT_HOSTS, DISTINCT_PROPERTY -> true;
            default -> left != null && right != null && compare(condition.operator(), left, right);
        };
    }

    private static boolean compare(Constraint.Operator operator, String left, String right) {
        return switch (operator) {
            case EQUAL -> left.equals(right);
            case LESS -> order(left, right) < 0;
            case LESS_OR_EQUAL -> order(left, right) <= 0;
            case GREATER -> order(left, right) > 0;
            case GREATER_OR_EQUAL -> order(left, right) >= 0;
            case REGEXP -> Pattern.compile(right).matcher(left).find();
            case SET_CONTAINS -> items(left).containsAll(items(right));
            case SET_CONTAINS_ANY -> items(right).stream().anyMatch(items(left)::contains);
            case VERSION -> Arrays.stream(right.split(",")).allMatch(bound -> isWithin(left, bound.trim(), false));
            case SEMVER -> Arrays.stream(right.split(",")).allMatch(bound -> isWithin(left, bound.trim(), true));
            default -> throw new AssertionError(operator);
        };
    }

    private static int order(String left, String right) {
        try {
            return Double.compare(Double.parseDouble(left), Double.parseDouble(right));
        } catch (NumberFormatException notNumbers) {
            return left.compareTo(right);
        }
    }

    private static List<String> items(String list) {
        return Arrays.stream(list.split(",")).map(String::trim).toList();
    }

    private static boolean isWithin(String version, String bound, boolean isSemantic) {
        int space = bound.indexOf(' ');
        String operator = bound.substring(0, space);
        String wanted = bound.substring(space + 1);
        String[] parts = version.split("-", 2);
        if (!parts[0].matches("[0-9]+(\\.[0-9]+)*")) {
            return false;
        }
        boolean isEarly = parts.length > 1;
        int order = 0;
        List<Integer> have = segments(parts[0]);
        List<Integer> want = segments(wanted);
        for (int i = 0; i < 3 && order == 0; i++) {
            order = Integer.compare(at(have, i), at(want, i));
        }
        if (isSemantic) {
            order = order == 0 && isEarly ? -1 : order;
        } else if (isEarly) {
            return false; // no bound here names a prerelease
        }
        return switch (operator) {
            case ">=" -> order >= 0;
            case "<" -> order < 0;
            case "~>" -> order >= 0 && have.subList(0, want.size() - 1).equals(want.subList(0, want.size() - 1));
            default -> throw new AssertionError(operator);
        };
    }

    private static int at(List<Integer> segments, int place) {
        return place < segments.size() ? segments.get(place) : 0;
    }

    private static List<Integer> segments(String version) {
        List<Integer> segments = new ArrayList<>();
        for (String segment : version.split("\\.", -1)) {
            segments.add(Integer.parseInt(segment));
        }
        return segments;
    }
}
