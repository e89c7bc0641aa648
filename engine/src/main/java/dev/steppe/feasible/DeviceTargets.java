package dev.steppe.feasible;

import dev.steppe.model.condition.Constraint;
import dev.steppe.model.node.DeviceGroup;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The targets that conditions on devices can use ({@code engine/docs/reference/feasibility.md#devices}). Any other
 * target has no value on any device.
 */
final class DeviceTargets {
    private static final String START = "${";
    private static final String ATTRIBUTE = "device.attr.";
    private static final SortedMap<String, Function<DeviceGroup, String>> BY_NAME = new TreeMap<>(Map.of(
            "device.ids",
            DeviceTargets::idsOf,
            "device.model",
            DeviceGroup::name,
            "device.type",
            DeviceGroup::type,
            "device.vendor",
            DeviceGroup::vendor));

    /** All targets. */
    static final TargetNames NAMES = new TargetNames("device", List.copyOf(BY_NAME.keySet()), List.of("device.attr"));

    private DeviceTargets() {}

    /**
     * The value of a target for devices of the group, or the text itself if it is a literal; null if the target does
     * not resolve.
     */
    static @Nullable String valueOf(String text, DeviceGroup group) {
        if (!text.startsWith(START)) {
            return text;
        }
        String name = nameOf(text);
        Function<DeviceGroup, String> named = BY_NAME.get(name);
        if (named != null) {
            return named.apply(group);
        }
        return name.startsWith(ATTRIBUTE) ? group.attributes().get(name.substring(ATTRIBUTE.length())) : null;
    }

    /** Whether the text is a target that no device can have a value for. */
    static boolean isUnknown(String text) {
        String name = nameOf(text);
        boolean isAttribute = name.startsWith(ATTRIBUTE) && name.length() > ATTRIBUTE.length();
        return text.startsWith(START) && !isAttribute && !BY_NAME.containsKey(name);
    }

    /** Whether the text is a number, with or without a unit; other values have no order. */
    static boolean isAmount(String text) {
        return DeviceValue.of(text) instanceof DeviceValue.Amount;
    }

    /** Whether the condition holds for devices of the group. */
    static boolean holds(Constraint condition, DeviceGroup group, ConditionParser conditionParser) {
        return new DeviceCondition(condition, conditionParser).holdsOn(group);
    }

    /** The name inside the braces; empty if they are not closed. */
    private static String nameOf(String target) {
        return target.startsWith(START) && target.endsWith("}")
                ? target.substring(START.length(), target.length() - 1)
                : "";
    }

    private static String idsOf(DeviceGroup group) {
        return group.instances().stream().map(DeviceGroup.Instance::id).collect(Collectors.joining(","));
    }
}
