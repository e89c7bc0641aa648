package dev.steppe.oracle;

import dev.steppe.model.condition.Constraint;
import dev.steppe.model.condition.Constraint.Operator;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.node.DeviceGroup;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Which devices are what a task requests, and how much it likes them
 * ({@code engine/docs/reference/feasibility.md#devices}).
 */
final class SlowDevices {
    private static final String IDS = "${device.ids}";
    private static final Pattern AMOUNT = Pattern.compile("([0-9]+) ?([A-Za-z]*)");
    private static final Map<String, Double> BYTES = Map.of("MB", 1e6, "GB", 1e9, "GiB", 1024.0 * 1024 * 1024);

    private SlowDevices() {}

    /** Whether the group is called so, and meets all conditions. */
    static boolean isRequested(DeviceGroup group, DeviceAsk request) {
        return List.of(group.type(), group.vendor() + "/" + group.type(), group.id())
                        .contains(request.name())
                && request.constraints().stream().allMatch(constraint -> holds(constraint, group));
    }

    /** Whether it may be this one of them. */
    static boolean isAllowed(DeviceGroup.Instance instance, DeviceAsk request) {
        return instance.healthy()
                && request.constraints().stream()
                        .filter(constraint -> constraint.left().equals(IDS))
                        .allMatch(constraint -> items(constraint.right()).contains(instance.id()));
    }

    static int liked(DeviceGroup group, DeviceAsk request) {
        return request.affinities().stream()
                .filter(affinity -> holds(affinity.condition(), group))
                .mapToInt(affinity -> affinity.weight())
                .sum();
    }

    private static boolean holds(Constraint condition, DeviceGroup group) {
        String left = value(condition.left(), group);
        String right = condition.right();
        if (condition.operator() == Operator.IS_NOT_SET) {
            return left == null;
        }
        if (left == null) {
            return condition.operator() == Operator.NOT_EQUAL;
        }
        return switch (condition.operator()) {
            case REGEXP -> Pattern.compile(right).matcher(left).find();
            case SET_CONTAINS -> items(left).containsAll(items(right));
            case SET_CONTAINS_ANY -> items(right).stream().anyMatch(items(left)::contains);
            default -> compare(condition.operator(), left, right);
        };
    }

    private static boolean compare(Operator operator, String left, String right) {
        Matcher first = AMOUNT.matcher(left);
        Matcher second = AMOUNT.matcher(right);
        if (!first.matches() || !second.matches()) {
            boolean isSame = left.equals(right);
            return operator == Operator.EQUAL ? isSame : operator == Operator.NOT_EQUAL && !isSame;
        }
        if (first.group(2).isEmpty() != second.group(2).isEmpty()) {
            return false; // so many, and so many bytes
        }
        int order = Double.compare(amount(first), amount(second));
        return switch (operator) {
            case EQUAL -> order == 0;
            case NOT_EQUAL -> order != 0;
            case LESS -> order < 0;
            case GREATER -> order > 0;
            case GREATER_OR_EQUAL -> order >= 0;
            default -> throw new AssertionError(operator);
        };
    }

    private static double amount(Matcher written) {
        return Double.parseDouble(written.group(1)) * BYTES.getOrDefault(written.group(2), 1.0);
    }

    private static @Nullable String value(String target, DeviceGroup group) {
        return switch (target) {
            case "${device.model}" -> group.name();
            case "${device.vendor}" -> group.vendor();
            case IDS ->
                String.join(
                        ",",
                        group.instances().stream().map(DeviceGroup.Instance::id).toList());
            default -> group.attributes().get(target.substring("${device.attr.".length(), target.length() - 1));
        };
    }

    private static List<String> items(String list) {
        return Arrays.stream(list.split(",")).map(String::trim).toList();
    }
}
